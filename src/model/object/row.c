/* SPDX-License-Identifier: Apache-2.0 */
#include "model/object/row.h"

#include <string.h>

int row_cmp_number(uint64_t a, uint64_t b)
{
	return (a > b) - (a < b);
}

void row_format_ip(const char *what, const struct ip *ip, struct text *t)
{
	char buf[IP_STRLEN];

	text_add(t, "%s%s", what, ip_format(ip, buf));
}

void row_format_cidr(const struct cidr *c, struct text *t)
{
	char buf[CIDR_STRLEN];

	text_add(t, "%s", cidr_format(c, buf));
}

void row_format_mac(const char *what, const struct mac *mac, struct text *t)
{
	char buf[MAC_STRLEN];

	text_add(t, "%s%s", what, mac_format(mac, buf));
}

void row_format_escaped(const char *what, const char *s, struct text *t)
{
	text_add(t, "%s", what);
	text_add_escaped(t, s, strlen(s));
}

enum ip_family row_dev_family(enum dev dev)
{
	return dev_is_ipv6(dev) ? FAMILY_V6 : dev_is_overlay(dev) ? FAMILY_V4 : FAMILY_BOTH;
}

enum ip_family row_ip_family(const struct ip *ip)
{
	return ip_is_v4(ip) ? FAMILY_V4 : FAMILY_V6;
}

enum ip_family row_table_family(enum fw_family family)
{
	return family == FW_IP ? FAMILY_V4 : family == FW_IP6 ? FAMILY_V6 : FAMILY_BOTH;
}
