# SPDX-License-Identifier: Apache-2.0
unit_model = [
	'fw',
	'fw_fate',
	'fw_walk',
	'condition',
	'hostport',
	'ip',
	'kube',
	'lease',
	'link',
	'module',
	'netconf',
	'netstate',
	'object',
	'plan',
	'port',
	'uplink',
]
