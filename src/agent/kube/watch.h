/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_WATCH_H
#define AGENT_KUBE_WATCH_H
/* Lists and then watches all Nodes, one Node, or the objects of another kind.
 *
 *	LIST     then WATCH from its version on
 *	WATCH    ─▶ WATCH when the server ends it, from the last version on
 *		 ─▶ LIST after 410 Gone, or if a list is asked for
 *	After any other failure except 429, a watch of Nodes tries the next endpoint.
 *
 * The server answers a list of all Nodes from its cache, with a version that is not older than
 * ours. That is the cheapest request for both sides (docs/design/kubernetes.md). If the cache lags
 * behind (504), the server is made to read the list from etcd. Until a list arrives, all known
 * Nodes stay as they are.
 *
 * A list of one Node is always read from etcd, with a quorum of its members. So each connection
 * begins with such a list. The list reveals a server whose etcd does not answer, and an etcd that
 * was restored from a backup (`back`). A watch shows neither: it is silent until the server has
 * caught up.
 *
 * A whole Node has 13 kB; its metadata, with the annotations, 1.4 kB. With `metadata`, whole Nodes
 * are read only in lists that are asked for with KUBE_WATCH_FULL.
 */

#include "agent/kube/client.h"

enum kube_watch_list {
	KUBE_WATCH_META, /* only metadata, if kube_watch_conf.metadata is set */
	KUBE_WATCH_FULL, /* whole Nodes */
};

/* Whether changes of the objects arrive. */
enum kube_watch_state {
	KUBE_WATCH_CURRENT,
	KUBE_WATCH_INTERRUPTED, /* changes do not arrive */
};

/* Describes a kind of object other than Node. */
struct kube_watch_resource {
	const char *kind, *plural, *path;
	const char *selector; /* the end of the URL's query: "&fieldSelector=…", or "" */
	/* Called for each object, in place of `node` and `gone`. */
	void (*object)(void *arg, const struct kube_read *r);
	/* Called for a refused request. The watch tries again later, over the same connection. */
	void (*refused)(void *arg, const struct kube_status *s, const char *problem);
	/* If true, a request is retried within 40 s after status 403. If false, within 20
	 * minutes. */
	bool urgent;
	/* Points to the newest resourceVersion that any watch of these objects has passed on, in a
	 * buffer of KUBE_VERSION_SIZE bytes. No list is older than that version, so one watch can
	 * replace another. */
	char *newest;
	/* True for a custom resource, which is read as JSON, and listed again after each watch: a
	 * change of its CRD ends the watch, and may change objects without an event. */
	bool is_custom;
	/* Called when the watch's state changes. It is not called after a list, because the
	 * callback `listed` implies KUBE_WATCH_CURRENT. If this callback is set, status 429 counts
	 * as a refusal after 10 s. May be NULL. */
	void (*changed)(void *arg, enum kube_watch_state state);
};

/* All pointers are borrowed for the life of the watch. */
struct kube_watch_conf {
	struct loop *loop;
	struct kube_client *client;
	const struct kube_watch_resource *resource; /* NULL = Nodes */
	const char *name;			    /* the name of one Node; NULL = all Nodes */
	bool metadata;
	/* Points to the number of agents, or is NULL. The more agents there are, the longer the
	 * time over which repeated lists are spread. */
	const size_t *n_agents;
	uint64_t seed;
	uint64_t *n_restarts; /* counts restarts, by enum status_restart; may be NULL */
	/* Called when a complete list begins. Objects that the list does not contain no longer
	 * exist. */
	void (*begin)(void *arg);
	void (*node)(void *arg, const struct kube_node *n);
	/* Called for a deleted Node, possibly during a list. */
	void (*gone)(void *arg, const struct kube_node *n);
	void (*listed)(void *arg);
	/* Called when a watch has begun, after a list or after an earlier watch. May be NULL. */
	void (*watching)(void *arg);
	/* Called after `listed` if the list is older than what was known, which means that etcd was
	 * restored from a backup. May be NULL. */
	void (*back)(void *arg);
	/* Called for a malformed Node. `n` has the fields that could be read. `problem` is one line
	 * of text. May be NULL. */
	void (*bad)(void *arg, const struct kube_node *n, const char *problem);
	void *arg;
};

struct kube_watch;

/* Creates a watch, and never returns NULL. `first` selects how to read the first list. */
struct kube_watch *kube_watch_new(const struct kube_watch_conf *conf, enum kube_watch_list first);
/* Creates a watch of whole Pods. It copies `conf->resource`, and sets the names and `newest` in the
 * copy. */
struct kube_watch *kube_watch_new_pods(const struct kube_watch_conf *conf);
/* Frees `w`, which may be NULL. Call it before the Kubernetes client is freed. */
void kube_watch_free(struct kube_watch *w);

/* Call kube_watch_up() when the client is up; the call may be repeated. Call kube_watch_lost() when
 * the connection is lost. */
void kube_watch_up(struct kube_watch *w);
void kube_watch_lost(struct kube_watch *w);
/* Schedules a new list. May be called from any callback. The list begins at a random time within
 * `spread_ms`, because some causes make all agents of a cluster list at once. */
void kube_watch_relist(struct kube_watch *w, enum kube_watch_list how, uint64_t spread_ms);
/* Lists again after `delay_ms` and the jitter, and keeps watching until then. If another list
 * begins earlier, no further list is made. May be called from any callback. */
void kube_watch_refresh(struct kube_watch *w, uint64_t delay_ms);
/* Repeats the request that is under way. Call it when the selector has become narrower. */
void kube_watch_narrow(struct kube_watch *w);
/* Delays each list by a random time of up to `ms`, on top of any backoff. If `ms` is 0, this also
 * ends a delay that is under way. */
void kube_watch_set_jitter(struct kube_watch *w, uint64_t ms);
/* If the watch needs a new list, returns the milliseconds since it broke off. Otherwise returns
 * 0. */
uint64_t kube_watch_stale_ms(const struct kube_watch *w);
/* Returns whether the server's last answer had status 401 or 403 (kube_is_denied()). */
bool kube_watch_is_denied(const struct kube_watch *w);
/* Makes the watch resume with a list, and call `back` if that list is older than what `w` or
 * `other` has seen. Call it after a lost connection. */
void kube_watch_check(struct kube_watch *w, const struct kube_watch *other);
/* Makes the first list at least as new as `version`. Does nothing if the watch has a version. */
void kube_watch_since(struct kube_watch *w, const char *version);
/* Discards the resourceVersion of `w`, and lists again. The new list is not older than the version
 * that `other` has seen. */
void kube_watch_restart(struct kube_watch *w, const struct kube_watch *other);

#endif
