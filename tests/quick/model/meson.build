# SPDX-License-Identifier: Apache-2.0
model = executable(
	'model',
	'bench.c',
	'laws.c',
	'world.c',
	sim_sources,
	include_directories: sim_include,
	dependencies: lib['core'],
)

foreach law : [
	'apply',
	'crash',
	'faults',
	'idle',
	'leases',
	'lives',
	'same',
	'strangers',
	'stubborn',
	'war',
]
	test('model' / law, model, args: law, suite: 'model')
endforeach

changes = executable(
	'changes',
	'changes.c',
	'cluster.c',
	sim_sources,
	include_directories: sim_include,
	dependencies: lib['core'],
)
foreach law : ['calm', 'crowd', 'storm']
	test('model' / 'change-' + law, changes, args: law, suite: 'model', timeout: 120)
endforeach

# NetworkPolicies go through the codecs, too.
foreach name : [
	'policies',
	'policy_cases',
	'policy_start',
	'policy_engine',
	'policy_files',
	'policy_limits',
	'policy_memory',
	'policy_overtaking',
	'policy_packets',
	'policy_tiers',
]
	test(
		'model' / name.replace('_', '-'),
		executable(
			name,
			name + '.c',
			'policy_node.c',
			name == 'policies' ? ['policy_world.c'] : [],
			dependencies: [lib['diag/core'], lib['diag/wire'], dependency('cmocka')],
		),
		suite: 'model',
		timeout: 120,
	)
endforeach

foreach name : ['advice', 'rollout', 'suggest']
	test(
		'model/policy-' + name,
		executable(
			'policy_' + name,
			'policy_' + name + '.c',
			dependencies: [lib['diag/core'], lib['diag/wire'], dependency('cmocka')],
		),
		suite: 'model',
		timeout: 120,
	)
endforeach

test(
	'model/policy-phases',
	executable(
		'policy_phases',
		'policy_phases.c',
		sim_sources,
		include_directories: sim_include,
		dependencies: [lib['diag/core'], lib['wire'], dependency('cmocka')],
	),
	suite: 'model',
)
