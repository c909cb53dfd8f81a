/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/firewall_paths.h"

#include <netinet/in.h>
#include <string.h>

/* ---- the packets ---- */

struct fw_packet firewall_paths_to_internet(const struct firewall_ends *e)
{
	struct fw_packet p = {
		.hook = FW_HOOK_FORWARD,
		.v6 = !ip_is_v4(&e->subnet.ip),
		.no_service = true,
		.saddr = e->subnet.ip,
		.saddr_len = e->subnet.len,
		.daddr = e->internet.to,
		.protocol = IPPROTO_TCP,
	};

	text_copy(p.iif, sizeof(p.iif), e->pod_link);
	text_copy(p.oif, sizeof(p.oif), e->internet.lookup.dev);
	return p;
}

struct fw_packet firewall_paths_to_port(const struct firewall_ends *e,
					const struct published_port *port)
{
	struct fw_packet p = {
		.hook = FW_HOOK_INPUT,
		.v6 = !ip_is_v4(&e->address),
		.no_service = true,
		.daddr = e->address,
		.protocol = port->is_udp ? IPPROTO_UDP : IPPROTO_TCP,
		.port = port->number,
	};

	text_copy(p.iif, sizeof(p.iif), e->uplink);
	return p;
}

struct fw_packet firewall_paths_to_pods(const struct firewall_ends *e,
					const struct published_port *port)
{
	struct fw_packet p = firewall_paths_to_port(e, port);

	p.hook = FW_HOOK_FORWARD;
	p.after_dnat = p.to_node = true;
	p.daddr = e->subnet.ip;
	p.daddr_len = e->subnet.len;
	p.port = 0;
	p.notes[FW_NOTE_MARK].unknown = UINT32_MAX; /* the NAT rules mark it for masquerading */
	text_copy(p.oif, sizeof(p.oif), e->pod_link);
	return p;
}

/* ---- the ports ---- */

static void add_port(struct published_ports *ports, struct published_port port, size_t limit)
{
	for (size_t i = 0; i < ports->n; i++) {
		if (ports->v[i].number == port.number && ports->v[i].is_udp == port.is_udp)
			return;
	}
	if (port.number && ports->n < limit)
		ports->v[ports->n++] = port;
}

/* Returns the port at the start of the line; its number is 0 if there is none. */
static struct published_port parse_port(const char *line)
{
	const size_t n_digits = strspn(line, "0123456789");
	const bool is_udp = text_begins(line + n_digits, "/udp");
	unsigned number = 0;

	if (!is_udp && !text_begins(line + n_digits, "/tcp"))
		return (struct published_port){0};
	for (size_t i = 0; i < n_digits && number <= UINT16_MAX; i++)
		number = number * 10 + (unsigned)(line[i] - '0');
	return (struct published_port){number <= UINT16_MAX ? (uint16_t)number : 0, is_udp,
				       .has_worked = true};
}

void firewall_paths_parse_ports(const char *text, struct published_ports *ret)
{
	while (*text) {
		add_port(ret, parse_port(text), FIREWALL_PATHS_PORTS);
		text += strcspn(text, "\n");
		text += *text == '\n';
	}
}

void firewall_paths_add_connection(const struct firewall_ends *e, const struct service_attempt *a,
				   struct published_ports *ret)
{
	const bool is_from_outside =
		!cidr_contains(&e->network, &a->from.ip) && !ip_eq(&a->from.ip, &e->address);
	const bool is_udp = a->protocol == IPPROTO_UDP;

	if (is_from_outside && ip_eq(&a->to.ip, &e->address) &&
	    (is_udp || a->protocol == IPPROTO_TCP))
		add_port(ret, (struct published_port){a->to.port, is_udp}, ARRAY_SIZE(ret->v));
}

static bool is_open(const struct published_port *p)
{
	return p->has_rule && !p->drop.place[0];
}

void firewall_paths_format_ports(const struct published_ports *ports, struct text *t)
{
	size_t n_wanted = 0, n_written = 0;

	for (size_t i = 0; i < ports->n; i++)
		n_wanted += ports->v[i].has_worked || is_open(&ports->v[i]);
	for (const struct published_port *p = ports->v; p < ports->v + ports->n; p++) {
		/* A port without a DNAT rule is forgotten only if the file is full, because the
		 * rules are also missing right after a reboot. */
		const bool makes_room =
			p->has_worked && !p->has_rule && n_wanted > FIREWALL_PATHS_PORTS;

		if (makes_room)
			n_wanted--;
		else if ((p->has_worked || is_open(p)) && n_written++ < FIREWALL_PATHS_PORTS)
			text_add(t, "%u/%s\n", p->number, p->is_udp ? "udp" : "tcp");
	}
}

/* ---- the result ---- */

static const struct published_port *find_closed_port(const struct published_ports *ports)
{
	for (const struct published_port *p = ports->v; p < ports->v + ports->n; p++) {
		if (p->has_worked && p->has_rule && p->drop.place[0])
			return p;
	}
	return NULL;
}

void firewall_paths_take(struct firewall_paths *f, const struct firewall_verdicts *v,
			 const struct worked *worked)
{
	const struct published_port *port = find_closed_port(&v->ports);
	const bool is_internet_closed = v->internet.place[0] && worked->has[WORKED_INTERNET_RULES];

	f->internet = v->internet;
	f->n_internet_closed = is_internet_closed ? f->n_internet_closed + 1 : 0;
	f->port = port ? *port : (struct published_port){0};
	f->n_port_closed = port ? f->n_port_closed + 1 : 0;
}

bool firewall_paths_is_failing(const struct firewall_paths *f)
{
	return f->n_internet_closed || f->n_port_closed;
}

/* Returns whether a probe has already found a fault. This module then adds no condition, because
 * tracing that probe identifies the firewall rule more exactly. */
static bool has_failed_probe(const struct status *s)
{
	const unsigned probed = OUTCOME_BIT(OUTCOME_POD_TO_POD) | OUTCOME_BIT(OUTCOME_SERVICES) |
				OUTCOME_BIT(OUTCOME_OUTSIDE);

	for (const struct condition *c = s->conditions.first; c; c = c->next) {
		if (condition_is_fault(c) && (fault_status(c->fault)->fails & probed))
			return true;
	}
	return false;
}

static void advise(struct condition *c, const struct firewall_drop *drop, const char *dir,
		   const char *file)
{
	condition_advise(c, "Allow them in that firewall%s",
			 drop->command[0] ? ". This lists the rules:" : "");
	if (drop->command[0])
		condition_command(c, "%s", drop->command);
	condition_advise(c, "If the drop is intended, delete %s/%s", TEXT_ESCAPED(dir), file);
}

void firewall_paths_status(const struct firewall_paths *f, const struct worked *worked,
			   const char *state_dir, struct status *s)
{
	struct condition *c;

	if (f->n_internet_closed)
		observation_make_unknown(&s->outcomes[OUTCOME_OUTSIDE],
					 "a firewall drops connections to the internet");
	if (has_failed_probe(s))
		return;
	if (f->n_internet_closed >= OBSERVATION_FAILURES) {
		c = conditions_add(&s->conditions, FAULT_INTERNET_BLOCKED,
				   "%s now drops the connections of pods to the internet",
				   f->internet.place);
		advise(c, &f->internet, worked->run_dir, worked_file(WORKED_INTERNET_RULES));
	}
	if (f->n_port_closed >= OBSERVATION_FAILURES) {
		c = conditions_add(&s->conditions, FAULT_PUBLISHED_PORT_BLOCKED,
				   "%s now drops the connections of outside clients to %s %u/%s",
				   f->port.drop.place,
				   f->port.passes_before_dnat ? "this node's pods, as through port"
							      : "port",
				   f->port.number, f->port.is_udp ? "UDP" : "TCP");
		advise(c, &f->port.drop, state_dir, FIREWALL_PATHS_PORTS_FILE);
	}
}
