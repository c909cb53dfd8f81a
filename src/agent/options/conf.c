/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/options/conf.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "agent/control/control.h"
#include "backend/backend.h"
#include "base/encoding.h"
#include "base/text.h"
#include "os/file.h"
#include "os/proc.h"
#include "os/subnet_env.h"
#include "wire/netconf.h"
#include "wire/netpol_mode.h"

/* syscalls: getrandom */

#define DEFAULT_RUN_DIR "/run/loden"
/* The longest instance name. With the prefix "loden-", it must fit into table names and interface
 * aliases. */
#define INSTANCE_MAX	12
#define BETWEEN		", \t\r\n" /* the separators of networks in a list */
#define LETTERS		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

static uint32_t hash(const char *s)
{
	uint32_t h = 2166136261u; /* FNV-1a */

	for (; *s; s++)
		h = (h ^ (unsigned char)*s) * 16777619u;
	return h;
}

static int instance(const struct opts *o, struct planner_conf *ret, struct err *err)
{
	const char *name = o->instance;

	if (!name[0] && strcmp(o->run_dir, DEFAULT_RUN_DIR))
		snprintf(ret->instance, sizeof(ret->instance), "%08x", hash(o->run_dir));
	if (!name[0])
		return 0;
	if (strlen(name) > INSTANCE_MAX ||
	    name[strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789")])
		return err_set(err, -EINVAL,
			       "--instance: must be at most %d lower-case letters and digits: "
			       "\"%s\"",
			       INSTANCE_MAX, TEXT_ESCAPED(name));
	text_copy(ret->instance, sizeof(ret->instance), name);
	return 0;
}

/* Adds a network, or a single address, to those of --no-masq. */
static int add_no_masq(const char *word, size_t n, struct planner_conf *c, struct err *err)
{
	char text[2 * CIDR_STRLEN];
	struct cidr net;
	struct ip ip;

	text_add(&TEXT(text), "%.*s", (int)n, word);
	if (ip_parse(text, &ip))
		net = cidr_host(&ip);
	else if (!cidr_parse(text, &net))
		return err_set(err, -EINVAL,
			       "--no-masq: not a network such as 172.20.0.0/16: \"%s\"",
			       TEXT_ESCAPED(text));
	net = cidr_masked(&net);
	if (net.len > 0 && !cidr_is_set(&net))
		return err_set(err, -EINVAL, "--no-masq: no host has an address in %s", text);
	if (c->n_no_masq == FW_NO_MASQ_MAX)
		return err_set(err, -EINVAL, "--no-masq: more than %d networks: give larger ones",
			       FW_NO_MASQ_MAX);
	c->no_masq[c->n_no_masq++] = net;
	return 0;
}

static int no_masq(const struct opts *o, struct planner_conf *c, struct err *err)
{
	int r = 0;

	for (size_t i = 0; i < o->no_masq.n; i++) {
		const char *word = o->no_masq.values[i];

		for (size_t n; r == 0 && *(word += strspn(word, BETWEEN)); word += n) {
			n = strcspn(word, BETWEEN);
			r = add_no_masq(word, n, c, err);
		}
	}
	return r;
}

/* Returns whether `s` is a host name. A name must have a letter, so that a mistyped address such as
 * 10.0.0 is refused. */
static bool is_host_name(const char *s)
{
	return strpbrk(s, LETTERS) && !s[strspn(s, LETTERS "0123456789.-_")];
}

static bool is_off(const char *value)
{
	return strcasecmp(value, "off") == 0 || strcasecmp(value, "false") == 0;
}

/* Parses IP, IPV4:PORT or [IPV6]:PORT. */
static bool parse_address(const char *text, struct service_address *ret)
{
	const char *port = strrchr(text, ':');
	char host[IP_STRLEN + 1];
	uint32_t number = 0;

	ret->port = SERVICE_DNS_PORT;
	if (ip_parse(text, &ret->ip))
		return true;
	if (!port || port == text)
		return false;
	if (text[0] == '[' && port[-1] == ']')
		text_add(&TEXT(host), "%.*s", (int)(port - text - 2), text + 1);
	else
		text_add(&TEXT(host), "%.*s", (int)(port - text), text);
	port++;
	if (!text_take_number(&port, UINT16_MAX, &number) || *port || !number)
		return false;
	ret->port = (uint16_t)number;
	return ip_parse(host, &ret->ip);
}

int conf_probe_name(const struct opts *o, char ret[ROUND_NAME_SIZE], struct err *err)
{
	const int n = (int)strlen(o->probe_name) - text_ends(o->probe_name, ".");
	char name[ROUND_NAME_SIZE + 1];

	text_add(&TEXT(name), "%.*s", n, is_off(o->probe_name) ? "" : o->probe_name);
	if (name[0] && (!round_is_name(name) || !is_host_name(name)))
		return err_set(
			err, -EINVAL,
			"--probe-name: neither off, nor a DNS name of up to %d characters: %s",
			ROUND_NAME_SIZE - 1, TEXT_VALUE(o->probe_name));
	text_copy(ret, ROUND_NAME_SIZE, name);
	return 0;
}

static int outside(const struct opts *o, struct round_outside *ret, struct err *err)
{
	const int r = conf_probe_name(o, ret->name, err);

	if (r < 0)
		return r;
	ret->has_address = !is_off(o->probe_address);
	if (ret->has_address && o->probe_address[0] &&
	    !parse_address(o->probe_address, &ret->address))
		return err_set(
			err, -EINVAL,
			"--probe-address: neither off, nor an address such as 192.168.0.1:443: %s",
			TEXT_VALUE(o->probe_address));
	return 0;
}

int conf_from_opts(const struct opts *o, struct planner_conf *ret, struct err *err)
{
	struct planner_conf c = {
		.masq = {o->ip_masq, opts_is_given(o, "ipv6-masq") ? o->ipv6_masq : o->ip_masq},
		.masq_fully_random = !o->ip_masq_fully_random_disable,
		.forward_rules = o->iptables_forward_rules,
		.blackhole_route = o->ip_blackhole_route,
		.bridge = strcmp(o->bridge, "none") != 0,
		.vxlan_guard = o->vxlan_guard,
		.kubernetes = o->kube_subnet_mgr,
		.allow_commands = o->allow_extension,
		.spread_threshold = (uint32_t)o->spread_threshold,
		.source_ports =
			link_source_ports((uint16_t)o->vxlan_source_ports, proc_ephemeral_ports()),
		.audit_ms = (uint64_t)o->audit_interval_s * 1000,
		.audit_scales = !opts_is_given(o, "audit-interval"),
	};
	const char *bridge = o->bridge[0] ? o->bridge : CONF_BRIDGE;
	enum netpol_mode mode = NETPOL_OFF;
	struct envfile_previous previous;
	struct ip ip;
	int r = instance(o, &c, err);

	if (r == 0)
		r = no_masq(o, &c, err);
	if (r == 0)
		r = outside(o, &c.outside, err);
	if (r < 0)
		return r;
	if (strpbrk(bridge, "/: ") || !text_copy(c.bridge_name, sizeof(c.bridge_name), bridge))
		return err_set(err, -EINVAL, "--bridge: not a name for an interface: \"%s\"",
			       TEXT_ESCAPED(o->bridge));
	/* Remember cni0 as well, because Loden before 0.1.0 always created that bridge. */
	if (strcmp(bridge, CONF_BRIDGE) != 0)
		text_copy(c.spare_name, sizeof(c.spare_name), CONF_BRIDGE);
	/* --healthz-ip may be a name, which agent/control/control.c resolves. */
	if (!ip_parse(o->healthz_ip, &ip) && !is_host_name(o->healthz_ip))
		return err_set(err, -EINVAL, "--healthz-ip: neither an IP address nor a name: %s",
			       TEXT_VALUE(o->healthz_ip));
	if (o->network_policy[0] &&
	    netpol_mode_decode(o->network_policy, strlen(o->network_policy), &mode, NULL) < 0)
		return err_set(err, -EINVAL, "--network-policy: it must be off, audit or on: %s",
			       TEXT_VALUE(o->network_policy));
	if (mode != NETPOL_OFF && !o->kube_subnet_mgr)
		return err_set(err, -EINVAL,
			       "--network-policy needs --kube-subnet-mgr: only Kubernetes has "
			       "NetworkPolicies");
	text_add(&TEXT(c.socket), "%s/" CONTROL_SOCKET_NAME, o->run_dir);
	conf_previous(o, &previous);
	c.previous_mtu_bytes = previous.mtu_bytes;
	if (getrandom(&c.seed, sizeof(c.seed), 0) != sizeof(c.seed) || !c.seed)
		c.seed = 1;
	*ret = c;
	return 0;
}

int conf_decode_network(const struct opts *o, const char *json, size_t n, struct netconf *ret,
			struct text *complaints)
{
	return (o->kube_subnet_mgr ? netconf_decode_given : netconf_decode)(json, n, ret,
									    complaints);
}

const char *conf_psk_file(void)
{
	const char *path = getenv("WIREGUARD_PSK_FILE");

	return path && path[0] ? path : NULL;
}

/* Returns where the configuration keeps its PSK, or NULL if its backend has none. */
static struct wg_key *psk_of(struct netconf *net)
{
	const struct backend *b = backend_find(net->backend);

	for (size_t i = 0; b && i < b->n_keys; i++) {
		if (b->keys[i].type == NETCONF_SECRET)
			return (void *)((uint8_t *)net->backend_conf + b->keys[i].offset);
	}
	return NULL;
}

static int decode_psk(const char *path, const char *text, size_t n, struct wg_key *ret,
		      struct err *err)
{
	/* Some programs write the key with its terminating NUL byte. */
	const bool is_terminated = n > 0 && strlen(text) == n - 1;
	size_t n_text = n - is_terminated;

	if (encoding_utf8(&text, &n_text, err) < 0)
		return err_wrap(err, -EINVAL, "%s", path);
	if (!wg_key_parse(text, strcspn(text, "\r\n"), ret))
		return err_set(err, -EINVAL, "%s must have %s", path,
			       netconf_type_wants(NETCONF_SECRET));
	return 0;
}

static int read_psk(const char *path, struct wg_key *ret, struct err *err)
{
	uint8_t *bytes = NULL;
	size_t n = 0;
	int r = file_load(path, LIMIT_NETCONF_BYTES, &bytes, &n, err);

	if (r == 0)
		r = decode_psk(path, (const char *)bytes, n, ret, err);
	free(bytes);
	return r;
}

int conf_load_network(const struct opts *o, const char *json, size_t n, struct netconf *ret,
		      struct text *complaints)
{
	const char *path = conf_psk_file();
	struct netconf net;
	struct wg_key *psk;
	struct err err;
	const int n_complaints = conf_decode_network(o, json, n, &net, complaints);

	if (n_complaints)
		return n_complaints;
	psk = psk_of(&net);
	if (path && psk && read_psk(path, psk, &err) < 0) {
		text_add(complaints, "WIREGUARD_PSK_FILE: %s\n", err.text);
		return 1;
	}
	*ret = net;
	return 0;
}

void conf_previous(const struct opts *o, struct envfile_previous *ret)
{
	char text[4096] = "";

	*ret = (struct envfile_previous){0};
	if (subnet_env_read(o->subnet_file, &TEXT(text)) == 0)
		envfile_decode_previous(text, strlen(text), ret);
}

const char *conf_machine_id(char buf[CONF_MACHINE_ID_SIZE])
{
	if (file_read("/etc/machine-id", buf, CONF_MACHINE_ID_SIZE, NULL) != 0)
		buf[0] = '\0';
	buf[strcspn(buf, "\n")] = '\0';
	return buf;
}
