# SPDX-License-Identifier: Apache-2.0
diag_model_sources = files(
	'facts_table.c',
	'flow_words.c',
	'kube_facts.c',
	'kube_ref.c',
	'record.c',
)
