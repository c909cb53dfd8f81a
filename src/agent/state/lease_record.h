/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_STATE_LEASE_RECORD_H
#define AGENT_STATE_LEASE_RECORD_H
/* Records which lease this node holds in etcd, and how to reach that etcd. The agent writes this
 * record to <state-dir>/lease.env, so that `loden uninstall --lease` needs no flags, even after a
 * reboot.
 *
 *	FLANNELD_ETCD_ENDPOINTS='http://10.0.0.1:2379'	the agent's flags
 *	FLANNELD_ETCD_PREFIX='/coreos.com/network'
 *	FLANNELD_ETCD_CAFILE='' …			paths of secrets, but no secrets
 *	LEASE='10.244.7.0-24&fd00:10:244:7::-64'	the key, without <prefix>/subnets/
 *	PUBLIC_IP='192.168.0.7'				the key's address while it is ours
 *	ETCD_LEASE_ID='694d8c1f0a2b3c04'		the etcd lease that the key is attached to
 *	BOOT_ID='0b1e…'					the boot in which that lease was granted
 *
 * A shell can source the file. Values without quotes are read, too.
 */

#include "agent/options/opts.h"
#include "model/lease.h"

#define LEASE_RECORD_NAME "lease.env"

/* Brings the record up to date; a failure is logged. Does nothing for the lease of a Kubernetes
 * Node. */
void lease_record_save(const struct opts *o, const struct lease *l, int64_t etcd_id);

struct lease_record {
	/* The file's content. lease_record_load() may make options point into this buffer. */
	char text[4096];
	const char *key; /* "10.244.7.0-24" */
	struct ip public_ip;
	int64_t etcd_id; /* the etcd lease's id; 0 = none, or from another boot */
};

/* Reads the record in o->state_dir, and uses it for the options in `o` that no flag or variable has
 * set. Returns -ENOENT if there is no record. */
int lease_record_load(struct opts *o, struct lease_record *ret, struct err *err);
/* Returns the etcd lease that an agent of this node held last; 0 = unknown. A record from another
 * boot is ignored, because a cloned disk has the record, too. */
int64_t lease_record_etcd_id(const struct opts *o);

#endif
