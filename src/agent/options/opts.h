/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_OPTIONS_OPTS_H
#define AGENT_OPTIONS_OPTS_H
/* Parses the agent's flags and their FLANNELD_ variables: those of flannel, and our own.
 *
 * The table in opts.c is the only list of the flags. The parser, the variables, --help, the man
 * page and loden.conf.example are made from that table.
 *
 * The syntax is that of Go's flag package, because unit files and manifests written for flanneld
 * must work: one or two dashes, "-x=v" or "-x v", booleans as "-x" or "-x=true". Parsing stops at
 * the first word that is not a flag, or at "--"; the agent ignores what follows.
 *
 * Three things differ from flanneld on purpose:
 *	- a bad flag ends the agent with exit code 2. flanneld exits with 0, so that a typing
 *	  error looks like a normal end
 *	- every bad variable is reported, not only one
 *	- an empty value means the default, also for numbers and booleans, where flanneld refuses it
 */

#include "base/err.h"
#include "base/text.h"

#define OPTS_LIST_MAX 16

struct opts_list {
	const char *values[OPTS_LIST_MAX];
	size_t n;
};

/* Strings are borrowed from argv, the environment or the table. */
struct opts {
	const char *etcd_endpoints, *etcd_prefix;
	const char *etcd_keyfile, *etcd_certfile, *etcd_cafile, *etcd_username, *etcd_password;
	const char *etcd_password_file;
	int64_t etcd_lease_ttl_s, subnet_lease_renew_margin_min;

	struct opts_list iface, iface_regex;
	const char *iface_can_reach, *public_ip, *public_ipv6;

	struct opts_list no_masq;
	bool ip_masq, ipv6_masq, ip_masq_fully_random_disable;
	bool iptables_forward_rules, ip_blackhole_route;
	int64_t iptables_resync_s;

	bool kube_subnet_mgr, set_node_network_unavailable, canary_node_label;
	const char *kube_api_url, *kube_annotation_prefix, *kubeconfig_file, *net_config_path;
	const char *network_policy;

	const char *subnet_file, *run_dir, *state_dir, *instance, *bridge;
	bool install_cni, cni_replace;
	const char *cni_bin_dir, *cni_conf_dir, *cni_conf_file, *proc_sys;
	const char *healthz_ip;
	int64_t healthz_port;
	int64_t vxlan_source_ports;
	int64_t spread_threshold, audit_interval_s, fast_path_packets;
	bool allow_extension;
	int64_t extension_timeout_s;
	bool healthz_details, sandbox, vxlan_guard, vxlan_guard_stays, probe;
	const char *probe_name, *probe_address;
	bool shortcut, fast_path, fast_path_external;

	int64_t verbosity;
	const char *vmodule, *log_backtrace_at;
	bool version, help;

	/* Lines for `loden status`: flags and variables that have no effect. */
	char notes[1000];
	/* Bit i is set if a flag or a variable has set the option in row i of opts_table. */
	uint64_t given;
	/* Bit i is set if the flag in row i of opts_table has an empty value. As in flannel, its
	 * variable is then ignored. */
	uint64_t emptied;
	/* Bit i is set if opts_env() has skipped the variable for row i of opts_table because of a
	 * flag. */
	uint64_t by_flag;
	/* argv[n_read] is the first word that was not read. */
	int n_read;
};

enum opts_type {
	OPTS_STRING,
	OPTS_LIST, /* may be repeated */
	OPTS_INT,
	OPTS_BOOL,
	OPTS__COUNT,
};

enum opts_effect {
	OPTS_WORKS,
	OPTS_NO_EFFECT, /* the flag is accepted only because flannel has it */
	OPTS_EFFECT__COUNT,
};

struct opts_row {
	const char *section; /* title of the group that begins with this row; else NULL */
	const char *name;
	enum opts_type type;
	enum opts_effect effect;
	uint16_t offset;      /* the offset of the option's member in struct opts */
	bool secret;	      /* the value is never printed */
	bool ours;	      /* flannel does not have this flag */
	bool follows;	      /* the default depends on another flag, as `help` explains */
	int64_t min, max;     /* the inclusive bounds of an OPTS_INT */
	const char *fallback; /* the default as text; NULL = empty, 0 or false */
	const char *arg;      /* the value's name in --help; NULL for booleans */
	const char *help;     /* the help text; its last sentence has no full stop */
};

#define OPTS_ROWS_MAX 64 /* the number of bits in struct opts.given */
extern const struct opts_row opts_table[];
extern const size_t opts_table_n;

/* Sets `ret` to the defaults, then to the flags in argv[1…]. Returns 0, or -EINVAL with a
 * message. */
int opts_parse(int argc, char *const argv[], struct opts *ret, struct err *err);

/* Like opts_parse(), for commands other than the agent. It refuses words that are not flags: in
 * "uninstall --lease yes --instance=b" the word "yes" would hide --instance, and the wrong agent's
 * network would be removed. If `ret_file` is given, one such word is accepted, before or after the
 * flags; *ret_file is NULL if there is none. */
int opts_parse_command(int argc, char *const argv[], const char **ret_file, struct opts *ret,
		       struct err *err);

/* Moves the flags in argv, with their values, in front of the other words. opts_parse() then reads
 * all flags, and n_read is the index of the first other word. */
void opts_flags_first(int argc, char *argv[]);

/* Removes a boolean flag that only one command has, "--name" or "--name=false", from anywhere in
 * argv. Returns its value; false if it is not there. */
bool opts_take(int *argc, char *argv[], const char *name);

/* Removes a flag with a value, "--name=value" or "--name value", like opts_take(). Returns the
 * value; NULL = the flag is not there. */
const char *opts_take_value(int *argc, char *argv[], const char *name);

/* Sets the options that no flag has set, from the FLANNELD_ variables in `environment`
 * ("NAME=value", NULL at the end). An empty variable counts as unset. A bad value leaves the
 * default and adds a line to `complaints`. Returns the number of bad values. */
int opts_env(char *const environment[], struct opts *o, struct text *complaints);

/* Returns the row of a flag, or NULL if there is none. `name` has n bytes, without dashes. */
const struct opts_row *opts_find(const char *name, size_t n);

/* Returns whether a flag or a variable has given this option its value. */
bool opts_is_given(const struct opts *o, const char *name);

/* Parses a boolean as Go's strconv.ParseBool does. Returns false if `text` is not one. */
bool opts_bool(const char *text, bool *ret);

#define OPTS_ENV_PREFIX	   "FLANNELD_"
#define OPTS_ENV_NAME_SIZE 80
/* Writes the name of a row's variable: FLANNELD_ETCD_PREFIX for "etcd-prefix". */
void opts_env_name(const struct opts_row *row, char ret_name[OPTS_ENV_NAME_SIZE]);

/* Adds " --name=value" for every option that is set, in quotes if needed. Secrets are shown as
 * ***. */
void opts_format(const struct opts *o, struct text *t);

#endif
