# SPDX-License-Identifier: Apache-2.0
unit_diag = [
	'doctor_words',
	'explain',
	'explain_cmd',
	'flags',
	'kubelet_config',
	'runtime',
	'thing',
	'things',
	'toml',
	'unit',
	'why_ask',
	'why_packets',
	'why_service',
]
