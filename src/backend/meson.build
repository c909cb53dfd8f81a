# SPDX-License-Identifier: Apache-2.0
backend_sources = files(
	'backend.c',
	'host_gw.c',
	'ipip.c',
	'node_of.c',
	'vxlan.c',
)
