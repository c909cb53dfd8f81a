# SPDX-License-Identifier: Apache-2.0
# Each test is named <suite>/<name>, which is also how `./dev check <suite>/<name>` finds it. Suites
# that need no root: unit, trace, doctor, kubectl, model, fuzz (corpus replay), lint. Those that do and
# the build suite are run by tests/run.
subdir('sim')
foreach suite : ['unit', 'trace', 'doctor', 'model', 'fuzz', 'assume', 'guest', 'netns', 'fast', 'cluster', 'bench']
	if fs.exists(suite / 'meson.build')
		subdir(suite)
	endif
endforeach
subdir('soak')
if find_program('python3', required: false).found()
	subdir('kubectl')
endif
if get_option('lint')
	subdir('lint')
endif
