/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_PREVIEW_H
#define CLI_PREVIEW_H
/* `loden plan`: shows what the agent would change. If another configuration is given, it first runs
 * doctor's checks as if the node had that configuration. */

int preview_main(int argc, char *argv[]);

#endif
