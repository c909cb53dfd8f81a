/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/proc_net.h"

#include <string.h>

#include "base/text.h"

static const char *next_line(const char *s)
{
	s += strcspn(s, "\n");
	return s + (*s == '\n');
}

/* Skips `n` words, but never moves past the end of the line. */
static const char *skip_words(const char *s, unsigned n)
{
	for (s += strspn(s, " "); n; n--) {
		s += strcspn(s, " \n");
		s += strspn(s, " ");
	}
	return s;
}

static uint64_t hex_number(const char *s, size_t max_digits)
{
	uint64_t n = 0;

	for (; max_digits && text_hex_digit(*s) >= 0; max_digits--)
		n = n << 4 | (unsigned)text_hex_digit(*s++);
	return n;
}

/* Parses an address and a port, such as "0100007F:2118". Each 32 bits of the address are in the
 * host's byte order. */
static bool parse_end(const char *text, struct ip *ret_ip, uint16_t *ret_port)
{
	const size_t n_digits = strspn(text, "0123456789ABCDEF");
	uint32_t words[4];

	if ((n_digits != 8 && n_digits != 32) || text[n_digits] != ':')
		return false;
	for (size_t i = 0; i < n_digits / 8; i++)
		words[i] = (uint32_t)hex_number(text + 8 * i, 8);
	*ret_ip = ip_from_bytes(words, n_digits / 2);
	*ret_port = (uint16_t)hex_number(text + n_digits + 1, 4);
	return true;
}

/* A line such as "12: 0100007F:2118 00000000:0000 07 … 1000 0 5678 …" has a number, the local
 * address and port, the remote address and port, and the state. Later columns are the uid, the
 * timeout, and the inode. */
bool proc_net_parse_socket(const char *line, struct proc_net_socket *ret)
{
	struct proc_net_socket s = {
		.state = (uint8_t)hex_number(skip_words(line, 3), 2),
		.uid = (uint32_t)text_number(skip_words(line, 7)),
		.inode = (unsigned long)text_number(skip_words(line, 9)),
	};

	if (!parse_end(skip_words(line, 1), &s.ip, &s.port))
		return false;
	parse_end(skip_words(line, 2), &s.remote_ip, &s.remote_port);
	*ret = s;
	return true;
}

/* In netstat and snmp, lines of names alternate with lines of decimal numbers, and both begin with
 * a label such as "TcpExt:". A file in stat/ has one line of names, and then a line of hexadecimal
 * numbers for each CPU. */
bool proc_net_parse_counter(const char *table, const char *name, uint64_t *ret)
{
	const bool has_labels = table[strcspn(table, ": \n")] == ':';
	const char *names = table;
	bool found = false;
	uint64_t sum = 0;

	for (const char *line = next_line(table); *line; line = next_line(line)) {
		for (const char *h = names, *v = line; *h && *h != '\n';
		     h = skip_words(h, 1), v = skip_words(v, 1)) {
			if (strcspn(h, " \n") != strlen(name) || !text_begins(h, name))
				continue;
			sum += has_labels ? text_number(v) : hex_number(v, 16);
			found = true;
		}
		if (has_labels)
			names = line = next_line(line);
	}
	if (found)
		*ret = sum;
	return found;
}
