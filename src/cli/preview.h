/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_PREVIEW_H
#define CLI_PREVIEW_H
/* `loden plan`: shows what the agent would change. If a new net-conf.json is given, the command
 * first runs the checks of `loden doctor` as if the node had that configuration. */

int preview_main(int argc, char *argv[]);

#endif
