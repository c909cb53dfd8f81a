# SPDX-License-Identifier: Apache-2.0
unit_diag = [
	'doctor_words',
	'explain',
	'explain_cmd',
	'fact_record',
	'flags',
	'kube_objects',
	'kube_ref',
	'kubelet_config',
	'runtime',
	'suggest',
	'toml',
	'unit',
	'why_ask',
	'why_packets',
	'why_keywords',
	'why_service',
]
