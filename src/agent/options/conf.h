/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_OPTIONS_CONF_H
#define AGENT_OPTIONS_CONF_H
/* Turns options into the planner's configuration. */

#include "agent/options/opts.h"
#include "core/planner/step.h"
#include "wire/envfile.h"

#define CONF_BRIDGE "cni0" /* the default of Loden, and of the bridge plugin */

/* Fills `ret` from the options. Returns 0, or -EINVAL with the name of the wrong option. Without
 * --instance, the instance is "" for the default run directory, and else a hash of the directory's
 * name. So a second agent on the host automatically marks its objects differently. */
int conf_from_opts(const struct opts *o, struct planner_conf *ret, struct err *err);

/* Writes the name in --probe-name without a final dot; "" = off. Returns 0 or -EINVAL. */
int conf_probe_name(const struct opts *o, char ret[ROUND_NAME_SIZE], struct err *err);

/* Decodes net-conf.json for this agent's source of leases; see netconf_decode(). */
int conf_decode_network(const struct opts *o, const char *json, size_t n, struct netconf *ret,
			struct text *complaints);

/* Returns $WIREGUARD_PSK_FILE, or NULL if it is unset or empty. */
const char *conf_psk_file(void);

/* Calls conf_decode_network(). If the backend has a PSK, the file in $WIREGUARD_PSK_FILE overrides
 * that PSK. A file without a valid key is an error, because a node without the PSK would be cut
 * off. */
int conf_load_network(const struct opts *o, const char *json, size_t n, struct netconf *ret,
		      struct text *complaints);

/* Reads subnet.env as an earlier run of Loden or flanneld left it. */
void conf_previous(const struct opts *o, struct envfile_previous *ret);

/* conf_machine_id() reads /etc/machine-id into `buf`, and returns `buf`. The text is "" if the file
 * is missing, as in many containers. */
#define CONF_MACHINE_ID_SIZE 40
const char *conf_machine_id(char buf[CONF_MACHINE_ID_SIZE]);

#endif
