# SPDX-License-Identifier: Apache-2.0
executable('programs', 'programs.c', dependencies: [lib['os'], cmocka])
