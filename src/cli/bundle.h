/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_BUNDLE_H
#define CLI_BUNDLE_H
/* `loden bundle`: the output of the other commands in one text, to attach to a bug report. It has
 * no keys, tokens or passwords, because no command prints any. */

int bundle_main(int argc, char *argv[]);

#endif
