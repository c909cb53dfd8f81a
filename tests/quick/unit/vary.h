/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_UNIT_VARY_H
#define TESTS_UNIT_VARY_H
/* For tests that change one input at a time. Include it after cmocka.h. */

#include "model/ip.h"

/* Evaluates `result` while `field` has this value, and then restores the field. */
#define WITH(field, value, result)                                         \
	({                                                                 \
		const __auto_type before_ = (field);                       \
		const __auto_type result_ = ((field) = (value), (result)); \
		(field) = before_;                                         \
		result_;                                                   \
	})

/* Asserts that `condition` holds, but not while `field` has this value. */
#define assert_unless(condition, field, value)               \
	({                                                   \
		assert_true(condition);                      \
		assert_false(WITH(field, value, condition)); \
	})

static inline struct ip as_ip(const char *text)
{
	struct ip ret;

	assert_true(ip_parse(text, &ret));
	return ret;
}

static inline struct cidr as_cidr(const char *text)
{
	struct cidr ret;

	assert_true(cidr_parse(text, &ret));
	return ret;
}

#endif
