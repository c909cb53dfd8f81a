/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/suggest/draft.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/flows/replay.h"
#include "diag/core/suggest/instances.h"
#include "diag/core/suggest/labels.h"
#include "diag/core/suggest/notes.h"
#include "diag/model/flow_words.h"

#define NOTE_SIZE 1200 /* bytes for a note, enough for two names of maximum length */

static const char *const headings[DRAFT_LIST__COUNT] = {
	[DRAFT_LOST_RULES] =
		"This file replaces existing policies, and narrows or changes these parts. Check "
		"that no rare connection needs them",
	[DRAFT_OTHER_POLICIES] =
		"These NetworkPolicies are not in this file, and what they allow stays allowed",
	[DRAFT_OTHER_NAMESPACES] =
		"Policies at the other end deny some of these connections. Run this command "
		"also for the namespaces",
	[DRAFT_HOST_CLIENTS] =
		"The pod's own node connected to these ports, which have no probe. Such a "
		"client, for example a hostNetwork pod, is denied once it runs on another node. "
		"They get no rule, because a policy denies the other nodes, or because the rule "
		"would admit all clients of a NodePort. If you need it, allow the nodes with "
		"ipBlocks",
	[DRAFT_HIDDEN_HOST_CLIENTS] =
		"These probed ports share a node with hostNetwork pods, whose connections look "
		"like kubelet's probes. If one is a client, allow the nodes with ipBlocks, or it "
		"is denied once it runs on another node",
	[DRAFT_VARYING_PORTS] =
		"These workloads were reached on several ports that they do not declare, or on "
		"an ephemeral one. If their ports vary, allow a range with endPort",
	[DRAFT_ONE_WAY] =
		"These UDP flows got no reply, but have a rule because the target declares the "
		"port",
	[DRAFT_PUBLIC_TARGETS] =
		"A NetworkPolicy cannot name a domain, so these rules name public addresses, "
		"which may change. To allow the internet on their ports, use the flag --internet "
		"of policy suggest or policy allow",
	[DRAFT_PUBLIC_CLIENTS] = "These rules name clients by public addresses, which may change",
	[DRAFT_RANGES] = "These ports had many peers, so their rules allow a range of addresses",
	[DRAFT_OPEN_PORTS] =
		"These ports are open to all addresses outside the pod network, because their "
		"masqueraded clients keep their own address when they enter at the pod's node. "
		"To restrict them, set externalTrafficPolicy: Local",
	[DRAFT_MASQUERADED_PORTS] =
		"These ports admit every client of their NodePort or load balancer, because the "
		"other nodes masquerade it. To admit only chosen clients, set "
		"externalTrafficPolicy: Local in the Service, and allow those in place of the "
		"nodes",
	[DRAFT_ONLY_OTHER_ENTRIES] =
		"These ports admit every client of their NodePort or load balancer that another "
		"node masquerades. A client that enters at the pod's node keeps its address, and "
		"is denied unless it was recorded. To admit all clients, use the flag --ranges. To "
		"admit only chosen ones, set externalTrafficPolicy: Local, and record again",
	[DRAFT_ONLY_OWN_ENTRY] =
		"The recorded clients of these ports entered at the pod's node. Another node "
		"would masquerade them, and they would be denied. To keep their addresses, set "
		"externalTrafficPolicy: Local. To admit every client through the other nodes, use "
		"the flag --ranges",
	[DRAFT_TWINS] =
		"No stable label tells these workloads apart, so each gets the rules of all. "
		"If they have different jobs, give them different app labels",
	[DRAFT_DOUBTFUL_LABELS] =
		"These workloads are selected by a label that their next run or a failover may "
		"change. Give their pods a label such as app",
	[DRAFT_SHARED_LABELS] =
		"These workloads have only labels that other applications use, too, so later "
		"pods may get their rules. Give their pods a label such as app",
	[DRAFT_GENERAL_LABELS] =
		"The selectors of these workloads do not name them, so every later pod of the "
		"namespace with these labels gets their rules. If that is too wide, give their "
		"pods a label such as app",
	[DRAFT_NO_LABELS] =
		"These workloads have no stable label, so their rules apply to every pod of the "
		"namespace that the selector does not exclude. Give their pods a label such as app",
	[DRAFT_JOBS_WITHOUT_LABELS] =
		"These workloads have no stable label, so their rules apply to every Job of the "
		"namespace that the selector does not exclude. Give their pods a label such as app",
	[DRAFT_NEWLY_ISOLATED] =
		"The new rules isolate all pods of these workloads, but the existing policies may "
		"isolate only some. The others would lose the connections that have no rule",
};

static int by_name(const void *a, const void *b)
{
	const struct draft_workload *x = a, *y = b;

	return flow_words_compare_workloads(x->of, y->of);
}

void draft_add_workloads(struct draft *d, const struct flow_history *h)
{
	d->workloads = arena_array(d->a, struct draft_workload, h->n_workloads);
	d->n_workloads = h->n_workloads;
	for (size_t i = 0; i < h->n_workloads; i++) {
		d->workloads[i].of = h->workloads[i];
		d->workloads[i].labels =
			labels_without_nodes(h->workloads[i]->labels, d->cluster, d->a);
		d->workloads[i].newest = templates_find(d->cluster->templates, h->workloads[i]);
	}
	qsort(d->workloads, d->n_workloads, sizeof(*d->workloads), by_name);
	instances_mark_labels(d);
}

struct draft_workload *draft_find(const struct draft *d, const struct flow_end *e)
{
	const struct draft_workload key = {e->workload};

	return e->workload ? bsearch(&key, d->workloads, d->n_workloads, sizeof(key), by_name)
			   : NULL;
}

bool draft_covers(const struct draft *d, const struct draft_workload *w)
{
	return w && strcmp(w->of->namespace, d->result->namespace) == 0;
}

const struct netpol_item *draft_pod(struct draft *d, struct draft_workload *w)
{
	if (!w->pod) {
		w->pod = replay_pod(d->cluster->store, w->of, d->a);
		w->judged = judge_pod(&d->policies, w->pod, d->a);
	}
	return w->pod;
}

void draft_note(struct draft *d, enum suggestion_topic topic, const char *fmt, ...)
{
	char text[NOTE_SIZE];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	notes_add(&d->result->notes[topic], text, d->a);
}

void draft_note_record(struct draft *d, enum suggestion_topic topic, const struct flow_record *r,
		       const char *remark)
{
	_cleanup_(arena_fini) struct arena words = {0};

	draft_note(d, topic, "%s -> %s %s (%llux, last %s)%s%s.", flow_words_end(&r->from, &words),
		   flow_words_end(&r->to, &words), flow_words_port(r, &words),
		   (unsigned long long)r->count, TEXT_TIME(r->last_s), remark ? ": " : "",
		   remark ?: "");
}

void draft_list(struct draft *d, enum draft_list list, const char *fmt, ...)
{
	char text[NOTE_SIZE];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	notes_add(&d->lists[list], text, d->a);
}

void draft_warn_of_lists(struct draft *d)
{
	for (size_t i = 0; i < DRAFT_LIST__COUNT; i++) {
		if (d->lists[i].n)
			notes_add(&d->result->notes[SUGGESTION_WARNINGS],
				  arena_printf(d->a, "%s: %s.", headings[i],
					       notes_join(&d->lists[i], d->a)),
				  d->a);
	}
}
