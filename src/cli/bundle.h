/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_BUNDLE_H
#define CLI_BUNDLE_H
/* `loden bundle`: prints the output of the diagnostic commands as one text, to attach to a bug
 * report. The text has no keys, tokens or passwords, because no command prints any. */

int bundle_main(int argc, char *argv[]);

#endif
