# SPDX-License-Identifier: Apache-2.0
backend_sources = files(
	'alloc.c',
	'backend.c',
	'extension.c',
	'host_gw.c',
	'ipip.c',
	'node_of.c',
	'udp.c',
	'vxlan.c',
	'wireguard.c',
)
