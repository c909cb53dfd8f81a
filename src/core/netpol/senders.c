/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/senders.h"

#include <string.h>

#include "core/netpol/packets.h"

/* The longest text for one pod: two names, an address, and their punctuation. */
#define POD_CHARS  (NETPOL_NAMESPACE_SIZE + 60 + IP_STRLEN + 10)
#define REST_CHARS 20

struct sender {
	uint32_t ifindex;
	struct ip source; /* the first source that was denied; unset = the frame was not IP */
	uint64_t id, last_ms;
};

void senders_fini(struct senders *s)
{
	map_fini(&s->by_port);
}

/* Returns the pod of a record, or NULL if the status no longer shows the record. */
static const struct netpol_item *shown_pod(const struct sender *one, const struct local_pods *own,
					   uint64_t now_ms)
{
	const struct local_pod *p = local_pods_find(own, one->id, one->ifindex);

	if (!p || p->ifindex != one->ifindex || p->routes ||
	    now_ms - one->last_ms >= SENDERS_SHOWN_MS)
		return NULL;
	return p->pod.item;
}

void senders_see(struct senders *s, const struct local_pods *own, const struct netpol_packet *p,
		 uint64_t now_ms)
{
	const struct local_pod *pod = local_pods_at_port(own, p->ifindex);
	struct sender *one;

	if (!pod || p->to_pod || packets_may_send(pod, &p->flow))
		return;
	for (size_t at = MAP_END; (one = map_previous(&s->by_port, &at));) {
		if (!shown_pod(one, own, now_ms))
			map_remove(&s->by_port, one);
	}
	one = MAP_GET(&s->by_port, struct sender, &p->ifindex);
	if (!one->id)
		*one = (struct sender){p->ifindex, p->flow.from, pod->id};
	one->last_ms = now_ms;
}

static void append(struct condition *c, const char *separator, const char *text)
{
	struct text t = TEXT_MORE(c->text);

	text_add(&t, "%s%s", separator, text);
}

void senders_conditions(const struct senders *s, const struct local_pods *own, bool enforced,
			uint64_t now_ms, struct conditions *ret)
{
	struct condition *c = NULL;
	char rest[REST_CHARS];
	size_t n_conditions = 0, n_left_out = 0;

	for (size_t i = 0; i < s->by_port.n; i++) {
		const struct sender *one = map_at(&s->by_port, i);
		const struct netpol_item *pod = shown_pod(one, own, now_ms);
		char buf[IP_STRLEN], name[POD_CHARS];

		if (!pod)
			continue;
		text_add(&TEXT(name), "%s/%.60s (%s)", pod->profile->namespace, pod->name,
			 ip_is_set(&one->source) ? ip_format(&one->source, buf) : "no address");
		if (c && strlen(c->text) + strlen(name) + REST_CHARS < sizeof(c->text))
			append(c, ", ", name);
		else if (n_conditions++ < LIMIT_CONDITIONS_OF_KIND)
			c = conditions_add(
				ret, FAULT_SOURCE_SPOOFED,
				"pods have sent packets from an address that is not their "
				"own, which %s: %s",
				enforced ? "Loden drops" : "the mode on would drop", name);
		else
			n_left_out++;
	}
	text_add(&TEXT(rest), "%zu more", n_left_out);
	if (n_left_out)
		append(c, " and ", rest);
}
