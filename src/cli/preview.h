/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_PREVIEW_H
#define CLI_PREVIEW_H
/* `loden plan`: asks the agent what it would change. With another configuration it first makes
 * doctor's checks as if the node had that. */

int preview_main(int argc, char *argv[]);

#endif
