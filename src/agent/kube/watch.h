/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_WATCH_H
#define AGENT_KUBE_WATCH_H
/* Lists and then watches all Nodes, one Node, or the objects of another kind.
 *
 *	LIST     then WATCH from its version on
 *	WATCH    ─▶ WATCH when the server ends it, from the last version on
 *		 ─▶ LIST after 410 Gone, or if a list is asked for
 *	After any other failure, a watch of Nodes tries the next endpoint.
 *
 * The server answers a list of all Nodes from its cache, with a version that is not older than
 * ours. That is the cheapest request for both sides (docs/design/kubernetes.md). If the cache lags
 * behind (504), the server is made to read the list from etcd. Until a list arrives, all known
 * Nodes stay as they are.
 *
 * A list of one Node is always read from etcd, with a quorum of its members. So each connection
 * begins with such a list. It shows a server whose etcd does not answer, and an etcd that was
 * restored from a backup (`back`). A watch shows neither: it is silent until the server has caught
 * up.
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
	KUBE_WATCH_STALLED, /* changes do not arrive, although the server is connected */
	KUBE_WATCH_LOST,
};

/* Describes a kind of object other than Node. */
struct kube_watch_resource {
	const char *kind, *plural, *path;
	const char *selector; /* ends the query: "&fieldSelector=…", or "" */
	/* Called for each object, in place of `node` and `gone`. */
	void (*object)(void *arg, const struct kube_read *r);
	/* Called for a refused request. The watch tries again later, over the same connection. */
	void (*refused)(void *arg, const struct kube_status *s, const char *problem);
	bool urgent; /* retry after status 403 within 40 s; false = within 20 minutes */
	/* The newest version that any watch of these objects has passed on, in KUBE_VERSION_SIZE
	 * bytes. No list is older, so one watch can replace another. */
	char *newest;
	/* A custom resource. It is read as JSON, and listed again after each watch: a change of its
	 * CRD ends the watch, and may change objects without an event. */
	bool is_custom;
	/* Called when the state changes, except that `listed` implies KUBE_WATCH_CURRENT. If this
	 * is set, status 429 counts as a refusal after 10 s. May be NULL. */
	void (*changed)(void *arg, enum kube_watch_state state);
};

/* All borrowed for the life of the watch. */
struct kube_watch_conf {
	struct loop *loop;
	struct kube_client *client;
	const struct kube_watch_resource *resource; /* NULL = Nodes */
	const char *name;			    /* the name of one Node; NULL = all Nodes */
	bool metadata;
	const size_t *n_agents; /* more agents spread repeated lists over more time; may be NULL */
	uint64_t seed;
	uint64_t *n_restarts; /* counts restarts, by enum status_restart; may be NULL */
	/* Called when a complete list begins. Objects that it does not contain no longer exist. */
	void (*begin)(void *arg);
	void (*node)(void *arg, const struct kube_node *n);
	/* Called for a deleted Node, possibly during a list. */
	void (*gone)(void *arg, const struct kube_node *n);
	void (*listed)(void *arg);
	/* Called when a watch has begun that continues the list, or an earlier watch. May be
	 * NULL. */
	void (*watching)(void *arg);
	/* Called after `listed` if the list is older than what was known, which means that etcd was
	 * restored from a backup. May be NULL. */
	void (*back)(void *arg);
	/* Called for a malformed Node. `n` has what was read, `problem` one line. May be NULL. */
	void (*bad)(void *arg, const struct kube_node *n, const char *problem);
	void *arg;
};

struct kube_watch;

/* Creates a watch, never NULL. `first` selects how to read the first list. */
struct kube_watch *kube_watch_new(const struct kube_watch_conf *conf, enum kube_watch_list first);
/* Creates a watch of whole Pods. It copies `conf->resource`, and sets its names and `newest`. */
struct kube_watch *kube_watch_new_pods(const struct kube_watch_conf *conf);
/* To be called before the client is freed. NULL is fine. */
void kube_watch_free(struct kube_watch *w);

/* Call these when the client is up, which may be repeated, and when the connection is lost. */
void kube_watch_up(struct kube_watch *w);
void kube_watch_lost(struct kube_watch *w);
/* Lists again, later, from the loop: may be called from any callback. The list begins at a random
 * time within `spread_ms`, for causes that make all agents of a cluster list at once. */
void kube_watch_relist(struct kube_watch *w, enum kube_watch_list how, uint64_t spread_ms);
/* Lists again after `delay_ms` and the jitter, and keeps watching until then. Any list that
 * begins earlier satisfies it. May be called from any callback. */
void kube_watch_refresh(struct kube_watch *w, uint64_t delay_ms);
/* Repeats the request that is under way, because its selector has become narrower. */
void kube_watch_narrow(struct kube_watch *w);
/* Delays each list by a random time of up to `ms`, on top of any backoff. 0 also ends a delay that
 * is under way. */
void kube_watch_set_jitter(struct kube_watch *w, uint64_t ms);
/* Returns the time since the watch broke off, if it needs a new list; else 0. */
uint64_t kube_watch_stale_ms(const struct kube_watch *w);
/* Returns whether the server's last answer was kube_is_denied(). */
bool kube_watch_is_denied(const struct kube_watch *w);
/* Makes the watch resume with a list, and call `back` if that list is older than what `w` or
 * `other` has seen. Call it after a lost connection. */
void kube_watch_check(struct kube_watch *w, const struct kube_watch *other);
/* Makes the first list at least as new as `version`. Does nothing if the watch has a version. */
void kube_watch_since(struct kube_watch *w, const char *version);
/* Discards the version of `w`, and lists again, not older than what `other` has seen. */
void kube_watch_restart(struct kube_watch *w, const struct kube_watch *other);

#endif
