/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_MERGE_H
#define CLI_MERGE_H
/* `loden cluster merge`: joins the tagged output of several nodes (diag/cmd/tags.h). */

int merge_main(void);

#endif
