# SPDX-License-Identifier: Apache-2.0
diag_wire_sources = files(
	'cni/runtime.c',
	'findings.c',
	'flags.c',
	'kube/kube_objects.c',
	'kube/kubelet_config.c',
	'report/report_input.c',
	'report/report_map.c',
	'report/report_page.c',
	'suggested.c',
	'toml.c',
	'unit.c',
	'why/neighbour.c',
	'why/packet.c',
	'why/reason.c',
	'why/trace.c',
)
