# SPDX-License-Identifier: Apache-2.0
cli_sources = files(
	'bundle.c',
	'check.c',
	'cluster.c',
	'commands.c',
	'flow_history.c',
	'flow_input.c',
	'flows.c',
	'help.c',
	'history.c',
	'manual.c',
	'merge.c',
	'nodes.c',
	'preview.c',
	'terminal.c',
	'uninstall.c',
)
