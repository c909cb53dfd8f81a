# SPDX-License-Identifier: Apache-2.0
unit_view = [
	'anonymize',
	'flow_query',
	'merge',
	'overview',
	'report',
	'table',
]
