/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_PEERS_FILE_H
#define WIRE_PEERS_FILE_H
/* The saved state: the file from which the agent starts while its lease source is unreachable.
 *
 * It contains the cluster's configuration, this node's lease and all other leases, as they were
 * when they were last verified. It also names the source and the machine, so that an agent never
 * uses the leases of another cluster or node.
 *
 *	bytes	what
 *	8	PEERS_FILE_MAGIC
 *	4	version, big-endian
 *	…	protocol buffers: the head (field 1), then each lease (field 2): 33 bytes for a peer
 *	4	CRC-32 (IEEE 802.3) of everything before it, big-endian
 *
 * A file is used as a whole or not at all. Readers skip fields that they do not know, so
 * PEERS_FILE_VERSION grows only if older readers would go wrong without a new field. The format
 * does not depend on the layout of structs: a backend is stored as its number (backend/backend.h),
 * an address as 4 or 16 bytes.
 */

#include "base/err.h"
#include "model/lease.h"
#include "wire/pb.h"

#define PEERS_FILE_MAGIC       "LodenPf\n"
#define PEERS_FILE_VERSION     1
/* The maximum file size, which readers must enforce. It is enough for 65,536 dual-stack leases of
 * 111 bytes each, their offers, and a configuration of 64 KiB. */
#define LIMIT_PEERS_FILE_BYTES (32 << 20)

struct peers_file {
	struct pb_bytes source;	 /* where the leases came from, as configured */
	struct pb_bytes machine; /* /etc/machine-id; "" = there is none */
	uint64_t store_id;	 /* the id of the etcd or cluster; 0 = not known */
	int64_t written_s;	 /* Unix time */
	struct pb_bytes netconf; /* JSON */
	struct pb_bytes second; /* JSON of the second transport (core/change/change.h); "" = none */
	/* The MTU that pods still have from an earlier backend; 0 = none. */
	uint32_t pods_mtu_bytes;
	/* The public addresses that an administrator has set for this node in the lease source;
	 * unset = none. */
	struct ip told_ip, told_ip6;
	struct lease own;
	int64_t own_expires_s; /* Unix time; -1 = never */
	uint64_t n_leases;

	struct pb_bytes rest; /* the encoded leases that peers_file_next() has not yet read */
};

enum peers_file_outcome {
	PEERS_FILE_NEWER = 1, /* a later version of Loden has written the file */
};

/* Validates the whole file, including each lease, in O(n). Returns 0 and sets `ret`, which points
 * into `bytes`. Otherwise returns PEERS_FILE_NEWER, or -EBADMSG if the file is truncated, damaged
 * or of another format; `err` has the details. */
int peers_file_decode(struct pb_bytes bytes, struct peers_file *ret, struct err *err);
/* Decodes the next lease of the file. Returns false if no lease is left. `ret_offer` may be
 * NULL. */
bool peers_file_next(struct peers_file *f, struct lease *ret, struct offer *ret_offer);

/* Writes `n` bytes to the file; `n` is at most 4 KiB. Returns 0 or -errno. */
typedef int peers_file_write_fn(void *arg, const void *bytes, size_t n);

struct peers_file_out {
	peers_file_write_fn *fn;
	void *arg;
	int code; /* the first error of `fn`, after which nothing more is written */
	uint32_t crc;
	size_t n_leases; /* number of leases that the caller must still add */
	uint8_t backend; /* the backend of this node's lease */
	size_t n;
	uint8_t buf[4096];
};

/* Starts a file with head->n_leases leases. Then call peers_file_add() for each lease, and finally
 * peers_file_end(). peers_file_end() returns 0, or the first failure of `fn`. */
void peers_file_begin(struct peers_file_out *o, const struct peers_file *head,
		      peers_file_write_fn *fn, void *arg);
void peers_file_add(struct peers_file_out *o, const struct lease *l, const struct offer *offer);
int peers_file_end(struct peers_file_out *o);

#endif
