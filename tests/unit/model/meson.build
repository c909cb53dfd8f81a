# SPDX-License-Identifier: Apache-2.0
unit_model = [
	'condition',
	'fw',
	'fw_verdict',
	'fw_walk',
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
