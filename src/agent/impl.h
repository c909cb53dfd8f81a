/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_IMPL_H
#define AGENT_IMPL_H
/* What agent.c, reconcile.c and answers.c share. Not for other files. */

#include "agent/cni/bridge.h"
#include "agent/cni/installer.h"
#include "agent/control/control.h"
#include "agent/dirs.h"
#include "agent/extension.h"
#include "agent/fast/fast.h"
#include "agent/flows/flows.h"
#include "agent/journal.h"
#include "agent/kube/exec.h"
#include "agent/netpol/netpol.h"
#include "agent/options/iface_flags.h"
#include "agent/outcome/add_on_prober.h"
#include "agent/outcome/prober.h"
#include "agent/process.h"
#include "agent/reach/earlier_loss.h"
#include "agent/reach/reach.h"
#include "agent/source.h"
#include "agent/state/private_key.h"
#include "agent/state/protection_file.h"
#include "agent/state/saved.h"
#include "agent/tunnel_entries.h"
#include "os/kernel/kernel.h"
#include "os/nft/list.h"

#define SYSCTLS_MAX 32

struct agent {
	const struct opts *opts;
	struct planner_conf conf;
	struct process process;
	struct dirs *dirs;
	const char *removed_dir; /* the directory whose removal stopped the loop; NULL = none */
	struct iface_flags iface_flags;
	struct loop *loop;
	struct os *os;
	struct sysctl sysctls[SYSCTLS_MAX]; /* borrowed by `os` */
	const struct source_ops *source_ops;
	struct source *source;	     /* NULL = not open */
	struct kube_exec *kube_exec; /* the kubeconfig's credential plugin; NULL = none */
	struct extension *extension; /* NULL = no commands are run */
	bool backend_known;	     /* the source has reported the backend for this run */
	struct planner *planner;
	struct control *control;
	struct saved *saved;
	struct netpol_agent *netpol;
	struct loop_watch *policy_sync;
	uint64_t policy_sync_ms; /* when `policy_sync` fires; 0 = it is not set */
	struct list_elements policy_list;
	struct fast_agent *fast;   /* NULL = the settings rule out eBPF acceleration */
	struct flows_agent *flows; /* NULL while flow history is off */
	struct cni_bridge *cni_bridge;
	/* The CNI configuration is known not to request port isolation. */
	bool no_port_isolation;
	struct cni_installer *cni; /* NULL without --install-cni */
	struct ping ping;	   /* open until `reach` takes ownership of the sockets */
	char no_ping[200];	   /* why `ping` is closed */
	struct probe_veth probe_veth;
	int arp_fd;
	struct reach_agent *reach;
	struct node_pods own_pods;
	struct prober prober;
	struct add_on_prober add_ons;
	struct tunnel_entries *tunnel_entries;
	struct earlier_loss earlier_loss;
	struct protections protections;
	struct private_key key;
	struct journal journal;
	uint64_t hostports_hash; /* hash of the file with the saved host ports */
	struct loop_watch *timer, *signals, *kernel[OS_WATCH_FDS];
	struct arena arena; /* memory for handling one event */

	/* The work that the planner's updates have requested, and that is not done yet. */
	unsigned todo; /* UPDATE_* flags */
	unsigned dump_kinds;
	const struct command *command;
	uint64_t wake_ms;

	struct status_requests requests;
	uint64_t n_restarts[STATUS_RESTART__COUNT], n_unheard;
};

/* reconcile.c: passes an event to the planner, and does all the work that results. */
void reconcile_feed(struct agent *a, struct event ev);
/* Applies a plan, and returns the number of failed ops. The failures are in a->arena. */
size_t reconcile_apply(struct agent *a, const struct plan *plan, const struct op_failure **ret);
/* netpol/sync.c: updates the nftables set elements of NetworkPolicies, for one turn of the event
 * loop. */
void netpol_sync_run(void *agent);
/* Schedules netpol_sync_run(), if there is work to do. */
void netpol_sync_follow(struct agent *a);
/* Sets in `os` which link has which role, and how our objects are marked. Call it before each
 * request to the kernel. */
void reconcile_names(struct agent *a, struct os *os, const struct planner *pl,
		     const struct netconf *net);
/* Calls reconcile_names() for the agent's own planner and sockets. */
void reconcile_own_names(struct agent *a);

/* Calls unbind_all() with this node's lease and pod networks. */
int reconcile_unbind(struct agent *a, bool only_count, size_t *ret_n_outside, struct err *err);

struct reconcile_uplink {
	struct arena arena; /* holds `ifaces`; the caller zeroes and releases it */
	struct ifaces ifaces;
	struct uplink uplink;
};

/* Reads the host's interfaces, and returns the result of planner_choose_uplink(), or -errno. */
int reconcile_find_uplink(struct agent *a, struct os *os, const struct netconf *net,
			  struct reconcile_uplink *ret, struct err *err);

/* answers.c */
struct control_conf answers_control(struct agent *a);
/* Returns the name of the node with this lease.node; "" = unknown. */
const char *answers_name(const struct agent *a, uint64_t node);
/* Returns the name of the node that sends from this address; "" = unknown. */
const char *answers_node_at(void *arg, const struct ip *ip);
/* Returns the remote pod that has this address, as kube_lookup_pod() does. */
const char *answers_pod_at(void *arg, const struct ip *ip);
/* Passes the announcement of new pods (core/netpol/early.h) to the lease source. */
void answers_new_pods(void *arg, const char *new_pods);
uint64_t answers_subjects(void *arg, const struct netpol_subject *subject);

#endif
