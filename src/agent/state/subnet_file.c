/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/state/subnet_file.h"

#include "agent/options/conf.h"
#include "base/log.h"
#include "os/subnet_env.h"

enum match {
	MATCH_NONE, /* there is no file, or no subnet in it */
	MATCH_SAME,
	MATCH_OTHER,
};

static enum match compare(const struct opts *o, const struct lease *l)
{
	struct envfile_previous now;

	conf_previous(o, &now);
	if (cidr_is_set(&now.subnet) && !cidr_eq(&now.subnet, &l->half[IPV4].subnet))
		return MATCH_OTHER;
	/* Compare IPv6 subnets only if both the file and the lease have one. If only one of them
	 * has, IPv6 was switched on or off since the file was written. */
	if (cidr_is_set(&now.subnet6) && cidr_is_set(&l->half[IPV6].subnet) &&
	    !cidr_eq(&now.subnet6, &l->half[IPV6].subnet))
		return MATCH_OTHER;
	return cidr_is_set(&now.subnet) || cidr_is_set(&now.subnet6) ? MATCH_SAME : MATCH_NONE;
}

static void withdraw(const struct opts *o, const char *why)
{
	struct err err = {0};

	if (subnet_env_write(o->subnet_file, "", &err) < 0)
		log_warn("subnet_file.stays", "why=\"%s\"", err.text);
	else
		log_warn("subnet_file.withdrawn", "file=%s why=\"%s\"", o->subnet_file, why);
}

void subnet_file_withdraw(const struct opts *o, const struct lease *was, const char *why)
{
	if (compare(o, was) == MATCH_SAME)
		withdraw(o, why);
}

void subnet_file_check(const struct opts *o, const struct lease *own)
{
	if (compare(o, own) == MATCH_OTHER)
		withdraw(o, "it names another subnet than this node's lease");
}
