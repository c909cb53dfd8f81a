/* SPDX-License-Identifier: Apache-2.0 */
#include "view/anonymize.h"

#include <string.h>

#include "base/hash.h"
#include "base/text.h"

#define DIGITS		"0123456789"
#define HEX_DIGITS	DIGITS "abcdefABCDEF"
#define JOINERS		"-_." /* they are part of a word, except at its ends */
#define WORD_SIZE	128   /* a longer word is always replaced */
/* A longer hexadecimal number could be an IPv4 address. */
#define MARK_DIGITS_MAX 6

/* The lists have a space after each word. */

static const char vocabulary[] =
#include "view/vocabulary.h"
	;

/* These words stay even as names. All clusters have them, or a bundle is unreadable without
 * them. */
static const char standard_words[] =
	"default kube-system kube-flannel kube-flannel-ds kube-dns coredns kube-proxy kubernetes "
	"loden loden-canary flannel status history flows doctor backend name namespace node pod "
	"policy dns tcp udp sctp icmp deploy sts ds rs job cronjob svc "
	/* The schemas of NetworkPolicy and ClusterNetworkPolicy, and well-known labels. */
	"apiVersion items kind List metadata creationTimestamp generation resourceVersion uid "
	"labels spec networking.k8s.io policy.networking.k8s.io v1 v1alpha2 v1beta1 NetworkPolicy "
	"ClusterNetworkPolicy podSelector namespaceSelector matchLabels matchExpressions key "
	"operator values In NotIn Exists DoesNotExist policyTypes Ingress Egress ingress egress "
	"from to ports port endPort protocol TCP UDP SCTP ipBlock cidr except tier Admin Baseline "
	"priority subject namespaces pods nodes networks domainNames action Accept Deny Pass "
	"protocols destinationPort destinationNamedPort number range start end true false app "
	"k8s-app app.kubernetes.io kubernetes.io metadata.name loden-policy suggested ";

/* The letters that a number may have: units, and those of a time in ISO 8601. */
static const char units[] = "ns us ms s m min h d x k K M G Ki Mi Gi KiB MiB GiB T Z ";
/* An interface name is one of these, and a number. */
static const char interface_kinds[] = "eth eno ens enp wlan bond vlan br cni cbr docker tun tunl "
				      "wg tailscale flannel. flannel ";

struct word {
	uint64_t hash;
	bool is_own;	  /* it is in `vocabulary` */
	bool is_standard; /* it is in `standard_words` */
	bool is_name;	  /* a text has it in the place of a name */
	unsigned number;  /* the N of its replacement; 0 = it has none yet */
};

/* The state of a pass over one line. */
struct pass {
	struct anonymize *an;
	enum anonymize_format format;
	struct buffer *out; /* NULL = the pass only learns */
	const char *line;
	bool in_names; /* the next word is a name, as in "NAMESPACE/POD" */
};

void anonymize_fini(struct anonymize *an)
{
	map_fini(&an->words);
	anonymize_ip_fini(&an->addresses);
}

/* ---- words ---- */

static struct word *get_word(struct anonymize *an, const char *text, size_t n)
{
	const uint64_t hash = hash_bytes(HASH_SEED, text, n);

	return MAP_GET(&an->words, struct word, &hash);
}

static void load_lists(struct anonymize *an)
{
	if (get_word(an, "loden", strlen("loden"))->is_standard)
		return;
	for (const char *w = vocabulary; *w; w += strcspn(w, " ") + 1)
		get_word(an, w, strcspn(w, " "))->is_own = true;
	for (const char *w = standard_words; *w; w += strcspn(w, " ") + 1)
		get_word(an, w, strcspn(w, " "))->is_standard = true;
}

static bool is_listed(const char *list, const char *text, size_t n)
{
	for (const char *w = list; *w; w += strcspn(w, " ") + 1) {
		if (strcspn(w, " ") == n && memcmp(w, text, n) == 0)
			return true;
	}
	return false;
}

/* Returns whether the vocabulary has these bytes, in any case. */
static bool is_own(struct anonymize *an, const char *text, size_t n)
{
	char lower[WORD_SIZE];

	if (n > sizeof(lower))
		return false;
	for (size_t i = 0; i < n; i++)
		lower[i] = text[i] >= 'A' && text[i] <= 'Z' ? (char)(text[i] | 0x20) : text[i];
	return get_word(an, lower, n)->is_own;
}

/* Returns whether the word is a number with its unit, a version or a date. A word with more parts
 * could be an address, as in 192-0-2-1. */
static bool is_number(const char *word)
{
	size_t n_joiners = 0;

	if (text_begins(word, "0x")) {
		word += 2 + strspn(word + 2, "0");
		return strlen(word) <= MARK_DIGITS_MAX && !word[strspn(word, HEX_DIGITS)];
	}
	word += *word == 'v';
	while (strspn(word, DIGITS)) {
		size_t n_letters;

		word += strspn(word, DIGITS);
		n_letters = strcspn(word, DIGITS JOINERS);
		if (n_letters && !is_listed(units, word, n_letters))
			return false;
		word += n_letters;
		if (!*word)
			return n_joiners <= 2;
		n_joiners += strspn(word, JOINERS);
		word += strspn(word, JOINERS);
	}
	return false;
}

static bool is_interface(const char *word)
{
	const size_t n_kind = strcspn(word, DIGITS);
	const char *number = word + n_kind;

	if (text_begins(word, "veth"))
		return !word[4 + strspn(word + 4, HEX_DIGITS)];
	if (text_begins(word, "flannel-v6."))
		return is_number(word + strlen("flannel-v6."));
	/* The letters are those of a PCI slot, as in enp3s0f1np0. */
	return is_listed(interface_kinds, word, n_kind) && !number[strspn(number, DIGITS "sfnp.")];
}

/* Returns whether the word has the form of a number, an interface or a single character. */
static bool has_plain_form(const char *text, size_t n)
{
	char word[WORD_SIZE] = "";

	if (n >= sizeof(word))
		return false;
	memcpy(word, text, n);
	return n == 1 || is_number(word) || is_interface(word);
}

/* Returns whether Loden may have written the word: as it is, as a plural, or joined from parts. */
static bool is_own_wording(struct anonymize *an, const char *text, size_t n)
{
	const char *joiner = text_begins(text, "net.") ? "." : "_"; /* a sysctl, or an identifier */

	if (is_own(an, text, n) || (text[n - 1] == 's' && is_own(an, text, n - 1)))
		return true;
	for (size_t at = 0, n_part; at < n; at += n_part + 1) {
		const char *end = memchr(text + at, *joiner, n - at);

		n_part = end ? (size_t)(end - text) - at : n - at;
		if (!is_own(an, text + at, n_part) && !has_plain_form(text + at, n_part))
			return false;
	}
	return true;
}

static bool may_stay(const struct pass *p, const char *text, size_t n)
{
	const struct word w = *get_word(p->an, text, n);

	if (w.is_standard || w.is_name)
		return w.is_standard;
	if (p->format == ANONYMIZE_TEXT)
		return is_own_wording(p->an, text, n);
	/* YAML quotes a name that looks like a number. Times are quoted, too. */
	if (text > p->line && text[-1] == '"' && text[n] != ':')
		return false;
	return has_plain_form(text, n);
}

static void write_word(struct pass *p, const char *text, size_t n)
{
	struct word *w;

	if (may_stay(p, text, n)) {
		buffer_add(p->out, text, n);
		return;
	}
	w = get_word(p->an, text, n);
	w->number = w->number ?: ++p->an->n_replaced;
	buffer_printf(p->out, "name-%u", w->number);
}

/* Returns whether the word is the first of "NAMESPACE/NAME", and not of a path or a port. */
static bool is_namespace(const struct pass *p, const char *text, size_t n)
{
	if (text[n] != '/' || (text > p->line && text[-1] == '/') || has_plain_form(text, n))
		return false;
	if (is_listed("default kube-system ", text, n))
		return true;
	return !memchr(text, '.', n) && !is_own(p->an, text, n + 1);
}

static void learn_word(struct pass *p, const char *text, size_t n)
{
	if (p->format == ANONYMIZE_TEXT && is_namespace(p, text, n))
		p->in_names = true;
	if (p->in_names && n > 1 && (p->format == ANONYMIZE_POLICIES || !has_plain_form(text, n)))
		get_word(p->an, text, n)->is_name = true;
	p->in_names &= text[n] == '/';
}

void anonymize_add_name(struct anonymize *an, const char *name)
{
	if (strlen(name) > 1)
		get_word(an, name, strlen(name))->is_name = true;
}

/* Returns whether the byte is a letter or a digit. Each byte outside ASCII counts as a letter. */
static bool is_letter(char c)
{
	const char lower = (char)(c | 0x20);

	return (uint8_t)c >= 0x80 || (lower >= 'a' && lower <= 'z') || (c >= '0' && c <= '9');
}

/* Returns the length of the word at `text`. A version such as 6.1.0 ends before its suffix. */
static size_t word_length(const char *text)
{
	const size_t n_version = strspn(text, DIGITS ".");
	size_t n = 0;

	if (text[n_version] == '-' && memchr(text, '.', n_version))
		return n_version;
	for (size_t i = 0; is_letter(text[i]) || (text[i] && strchr(JOINERS, text[i])); i++)
		n = is_letter(text[i]) ? i + 1 : n;
	return n;
}

/* ---- addresses ---- */

/* Writes the replacement of an IP address. `rest` follows the address, and may have the length of
 * its prefix. */
static void write_ip(struct pass *p, const struct ip *ip, const char *rest)
{
	struct cidr old = cidr_host(ip), new = {anonymize_ip_address(&p->an->addresses, ip)};
	char buf[IP_STRLEN];

	if (rest[0] == '/' && strspn(rest + 1, DIGITS))
		old.len = (uint8_t)MIN(text_number(rest + 1), (uint64_t)old.len);
	new.len = old.len;
	old = cidr_masked(&old);
	if (ip_eq(&old.ip, ip))
		new = cidr_masked(&new);
	buffer_add_text(p->out, ip_is_set(&new.ip) ? ip_format(&new.ip, buf) : "::");
}

/* Handles the longest address at `text`, and returns its length; 0 = there is none. */
static size_t take_address(struct pass *p, const char *text)
{
	char word[IP_STRLEN] = "";
	struct mac mac;
	struct ip ip;
	size_t n = 0;

	for (; n < sizeof(word) - 1 && text[n] && strchr(HEX_DIGITS ":.", text[n]); n++)
		word[n] = text[n];
	for (; n > 0; word[--n] = '\0') {
		if (is_letter(text[n]))
			continue;
		if (ip_parse(word, &ip)) {
			if (p->out)
				write_ip(p, &ip, text + n);
			return n;
		}
		if (mac_parse(word, &mac)) {
			if (!p->out)
				return n;
			mac = anonymize_ip_mac(&p->an->addresses, &mac);
			buffer_add_text(p->out, mac_format(&mac, word));
			return n;
		}
	}
	return 0;
}

/* ---- lines ---- */

static void pass_over(struct pass *p, const char *at)
{
	for (size_t n; *at; at += n) {
		n = take_address(p, at);
		if (n)
			continue;
		n = is_letter(*at) ? word_length(at) : 0;
		if (n)
			(p->out ? write_word : learn_word)(p, at, n);
		else if (p->out)
			buffer_add(p->out, at, 1);
		n = MAX(n, (size_t)1);
	}
}

/* Returns whether the line belongs to a mapping `annotations` or `managedFields` of YAML. *indent
 * is the indentation of that mapping's key, or 0 outside of it. */
static bool is_annotation(const char *line, size_t *indent)
{
	const size_t n_spaces = strspn(line, " ");

	if (*indent && (!line[n_spaces] || strspn(line, " -") > *indent))
		return true;
	*indent = 0;
	if (text_begins(line + n_spaces, "annotations:") ||
	    text_begins(line + n_spaces, "managedFields:"))
		*indent = n_spaces;
	return *indent;
}

static void learn_line(struct pass *p)
{
	static const char network_fact[] = "network/";
	const char *key = p->line + strspn(p->line, " -");
	const size_t n_key = strcspn(key, ":");
	char word[CIDR_STRLEN];
	struct cidr network;

	if (p->format == ANONYMIZE_POLICIES) {
		p->in_names = is_listed("name namespace kubernetes.io/metadata.name ", key, n_key);
		pass_over(p, key + n_key);
		return;
	}
	if (text_begins(p->line, network_fact)) {
		const char *value = p->line + strlen(network_fact);

		text_add(&TEXT(word), "%.*s", (int)strcspn(value, " "), value);
		if (cidr_parse(word, &network))
			anonymize_ip_keep(&p->an->addresses, &network);
	}
	pass_over(p, p->line);
}

static void pass_over_lines(struct pass start, const char *text)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	size_t annotations_indent = 0;

	load_lists(start.an);
	while ((start.line = buffer_next_line(&copy, &text))) {
		struct pass p = start;

		if (p.format == ANONYMIZE_POLICIES && is_annotation(p.line, &annotations_indent))
			continue;
		if (!p.out) {
			learn_line(&p);
			continue;
		}
		pass_over(&p, p.line);
		if (text[-1] == '\n')
			buffer_add_text(p.out, "\n");
	}
}

void anonymize_learn(struct anonymize *an, enum anonymize_format format, const char *text)
{
	pass_over_lines((struct pass){an, format}, text);
}

void anonymize_write(struct anonymize *an, enum anonymize_format format, const char *text,
		     struct buffer *out)
{
	pass_over_lines((struct pass){an, format, out}, text);
}
