/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/fields.h"

#include <linux/netfilter/nf_tables.h>
#include <netinet/in.h>
#include <string.h>

/* One field of a header. The tables below list the fields in wire order, and end with {0}. */
struct field {
	const char *name; /* the field's name in nft syntax */
	unsigned n_bits;
	enum fw_field group; /* 0 = no permit can record this field */
};

static const struct field ethernet[] = {
	{"ether addr", 96, FW_FIELD_MACS},
	{"ether type", 16, FW_FIELD_FLOW},
	{0},
};

/* The fields of the IPv4 header (RFC 791 3.1). Fragments and packets with IP options are never
 * accelerated. */
static const struct field ipv4[] = {
	{"hdrlength", 8, FW_FIELD_FLOW},
	{"dscp", 6, FW_FIELD_DSCP},
	{"ecn", 2},
	{"length", 16},
	{"id", 16},
	{"frag-off", 2}, /* the reserved bit, and "don't fragment" */
	{"frag-off", 14, FW_FIELD_FLOW},
	{"ttl", 8, FW_FIELD_TTL},
	{"protocol", 8, FW_FIELD_FLOW},
	{"checksum", 16},
	{"addr", 64, FW_FIELD_FLOW},
	{0},
};

/* The fields of the IPv6 header (RFC 8200 3). */
static const struct field ipv6[] = {
	{"version", 4, FW_FIELD_FLOW},
	{"dscp", 6, FW_FIELD_DSCP},
	{"ecn", 2},
	{"flowlabel", 20},
	{"length", 16},
	{"nexthdr", 8, FW_FIELD_FLOW},
	{"hoplimit", 8, FW_FIELD_TTL},
	{"addr", 256, FW_FIELD_FLOW},
	{0},
};

/* The fields of the TCP header (RFC 9293 3.1). */
static const struct field tcp[] = {
	{"sport", 16, FW_FIELD_SOURCE_PORT},
	{"dport", 16, FW_FIELD_FLOW},
	{"sequence", 32},
	{"ackseq", 32},
	{"doff", 8},
	{"tcp flags", 3},		      /* CWR, ECE, URG */
	{"tcp flags", 1, FW_FIELD_TCP_STATE}, /* ACK */
	{"tcp flags", 1},		      /* PSH */
	{"tcp flags", 3, FW_FIELD_TCP_STATE}, /* RST, SYN, FIN */
	{"window", 16},
	{"checksum", 16},
	{"urgptr", 16},
	{0},
};

/* The fields of the UDP header (RFC 768). */
static const struct field udp[] = {
	{"sport", 16, FW_FIELD_SOURCE_PORT},
	{"dport", 16, FW_FIELD_FLOW},
	{"length", 16},
	{"checksum", 16},
	{0},
};

static const struct field *header_of(const struct fw_packet *p, uint32_t base)
{
	static const struct field unknown[] = {{0}};

	if (base == NFT_PAYLOAD_LL_HEADER)
		return ethernet;
	if (base == NFT_PAYLOAD_NETWORK_HEADER)
		return p->v6 ? ipv6 : ipv4;
	if (base == NFT_PAYLOAD_TRANSPORT_HEADER)
		return p->protocol == IPPROTO_TCP ? tcp : udp;
	return unknown;
}

static const struct field *field_at(const struct field *header, uint64_t bit)
{
	static const struct field beyond = {"payload"};

	for (const struct field *f = header; f->n_bits; f++) {
		if (bit < f->n_bits)
			return f;
		bit -= f->n_bits;
	}
	return &beyond;
}

const char *nft_fields_unrecorded(const struct fw_packet *p, struct nft_fields_bytes bytes,
				  uint8_t *ret_mask)
{
	const struct field *header = header_of(p, bytes.base);
	const char *first = NULL;

	memset(ret_mask, 0, bytes.len);
	for (size_t bit = 0; p->recorded && bit < 8 * (size_t)bytes.len; bit++) {
		const struct field *f = field_at(header, 8ull * bytes.offset + bit);

		if (f->group & p->recorded)
			continue;
		ret_mask[bit / 8] |= 0x80 >> bit % 8;
		first = first ?: f->name;
	}
	return first;
}

bool nft_fields_lacks_source_port(const struct fw_packet *p)
{
	return p->recorded && !(p->recorded & FW_FIELD_SOURCE_PORT);
}

bool nft_fields_option_varies(unsigned kind)
{
	enum {
		MSS = 2,
		WINDOW_SCALE = 3,
		SACK_PERMITTED = 4
	};

	return kind != MSS && kind != WINDOW_SCALE && kind != SACK_PERMITTED;
}

bool nft_fields_xt_is_repeatable(const struct fw_packet *p, const char *name)
{
	static const struct {
		enum fw_field needs;
		const char *names;
	} rows[] = {
		/* Extensions that use addresses, ports, interfaces, marks or conntrack state. */
		{FW_FIELD_FLOW,
		 "addrtype\ncgroup\ncomment\nconnlabel\nconnmark\nconntrack\ndevgroup\nhelper\n"
		 "iprange\nipvs\nmark\nmark_m\nmultiport\nowner\nphysdev\npkttype\npolicy\n"
		 "realm\nrpfilter\nset\nsocket\nstate\ntcp\ntime\nudp\n"
		 "CLASSIFY\nCONNMARK\nCONNSECMARK\nCT\nDNAT\nDROP\nMARK\nMASQUERADE\nNETMAP\n"
		 "NOTRACK\nREDIRECT\nREJECT\nSECMARK\nSNAT\nTPROXY"},
		/* Extensions for packets that are never accelerated: other protocols, IPv6
		 * extension headers, and the TCP handshake. */
		{FW_FIELD_FLOW,
		 "ah\ndccp\ndst\nesp\nfrag\nhbh\nicmp\nicmp6\nipcomp\nipv6header\nmh\n"
		 "osf\nrt\nsctp\nsrh\ntcpmss\nudplite\nSYNPROXY\nTCPMSS"},
		{FW_FIELD_SOURCE_PORT, "connlimit\nHMARK"},
		{FW_FIELD_MACS, "mac"},
		{FW_FIELD_DSCP, "dscp\nDSCP"},
		{FW_FIELD_TTL, "hl\nttl\nHL\nTTL"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		if (text_has_line(rows[i].names, name, strlen(name)))
			return rows[i].needs & p->recorded;
	}
	return false;
}
