/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_KUBE_H
#define MODEL_KUBE_H
/* The parts of a Kubernetes Node that we need, and flannel's annotations (docs/design/flannel.md).
 *
 * A Node has 13 kB, and we need 300 bytes of it. wire/kube/read.h reads one Node at a time into a
 * struct kube_node, so only one such struct exists. Texts are stored unchanged, but cut to the size
 * of their field; wire/kube/lease.h parses them. Anybody can write them: escape them before you
 * print them.
 */

#include "base/err.h"
#include "model/netpol/netpol.h"

/* The default ports: k8s.io/kubernetes, pkg/cluster/ports. */
#define KUBE_PORT_API	  6443
#define KUBE_PORT_KUBELET 10250

/* The annotations, by the last part of their key. */
enum kube_ann {
	KUBE_ANN_SUBNET_MANAGER, /* "true": the node is part of flannel's network */
	KUBE_ANN_BACKEND_TYPE,
	KUBE_ANN_BACKEND_DATA,
	KUBE_ANN_BACKEND_V6_DATA,
	KUBE_ANN_PUBLIC_IP,
	KUBE_ANN_PUBLIC_IPV6,
	/* Set by an operator: the address to publish. */
	KUBE_ANN_PUBLIC_IP_OVERWRITE,
	KUBE_ANN_PUBLIC_IPV6_OVERWRITE,
	/* Set by an operator: as --public-ip and --public-ipv6. */
	KUBE_ANN_NODE_PUBLIC_IP,
	KUBE_ANN_NODE_PUBLIC_IPV6,
	/* Only Loden's: the podCIDRs, "10.244.1.0/24,fd00:244:1::/64". A watch that gets only the
	 * metadata of Nodes would not show them otherwise. */
	KUBE_ANN_POD_CIDRS,
	KUBE_ANN_VERSION, /* only Loden's: "0.2.0, commit 0123456789ab" */
	KUBE_ANN_ALSO,	  /* only Loden's: the other backend during a change, as JSON; else {} */
	/* Only Loden's, with LodenIPv6FromIPv4: the derived subnet, or KUBE_IPV6_PENDING. It is ""
	 * after LodenIPv6FromIPv4 was turned off again. */
	KUBE_ANN_IPV6_SUBNET,
	KUBE_ANN__COUNT,
};

extern const char *const kube_ann_suffixes[KUBE_ANN__COUNT];

#define KUBE_IPV6_PENDING "pending"

#define KUBE_NEW_PODS "loden-new-pods" /* too long for kube_anns, and no part of the lease */

#define KUBE_ANN_BIT(ann) (1u << (ann))
#define KUBE_ANN_SIZE	  256 /* of a value; flannel writes up to 80 bytes (wireguard) */

/* The annotations that a Node has, or those that this node's Node should have. */
struct kube_anns {
	unsigned present; /* KUBE_ANN_BIT()s; an empty value counts as present */
	unsigned cut;	  /* those that are too long: never use them */
	char value[KUBE_ANN__COUNT][KUBE_ANN_SIZE];
};

/* Returns an annotation's value; NULL = it is missing or was cut. */
const char *kube_anns_get(const struct kube_anns *a, enum kube_ann ann);
/* Sets an annotation. A value that is too long is marked as cut. */
void kube_anns_set(struct kube_anns *a, enum kube_ann ann, const char *value);
/* Returns the bits of the annotations in `want` that `have` lacks or that differ: what to patch. */
unsigned kube_anns_differ(const struct kube_anns *want, const struct kube_anns *have);
/* Returns a hash of all annotations that are present, including cut ones; never 0. */
uint64_t kube_anns_hash(const struct kube_anns *a);

/* The Node condition NetworkUnavailable. Loden's own texts fit, so a cut text is another
 * program's. */
struct kube_condition {
	bool present;
	char status[8]; /* "True", "False", "Unknown" */
	char reason[64];
	char message[400];
};

/* The condition's reason and message while the network works. Other software expects these texts of
 * flannel. */
#define KUBE_UP_REASON	"FlannelIsUp"
#define KUBE_UP_MESSAGE "Flannel is running on this node"

#define KUBE_NAME_SIZE	  254 /* DNS subdomain: 253 (k8s.io/apimachinery validation) */
#define KUBE_UID_SIZE	  64  /* RFC 4122 text in practice: 36 */
#define KUBE_VERSION_SIZE 32  /* a decimal uint64 in practice */
#define KUBE_CIDR_SIZE	  64  /* the longest CIDR has 49; a cut one is invalid */

/* The agent sets this label while its Node has no room for the canary. */
#define KUBE_NO_CANARY_LABEL "loden-no-canary"

struct kube_node {
	char name[KUBE_NAME_SIZE];
	char uid[KUBE_UID_SIZE];
	char resource_version[KUBE_VERSION_SIZE];
	int64_t created_s;	       /* since 1970; 0 = unknown */
	bool metadata_only;	       /* podCIDRs, conditions and addresses were not requested */
	char pod_cidr[KUBE_CIDR_SIZE]; /* "" = none; spec.podCIDRs takes precedence */
	unsigned n_pod_cidrs;	       /* there may be more than two */
	char pod_cidrs[2][KUBE_CIDR_SIZE];
	/* With metadata_only: the podCIDRs in metadata.managedFields, with commas; "" = unknown. */
	char managed_cidrs[2 * KUBE_CIDR_SIZE];
	struct kube_anns anns;
	char new_pods[NETPOL_EARLY_SIZE]; /* the annotation KUBE_NEW_PODS; "" = none, or too long */
	struct kube_condition network_unavailable;
	bool windows;		    /* by the label kubernetes.io/os */
	bool ready;		    /* the condition Ready is "True" */
	bool not_ready;		    /* it is "False" or "Unknown" */
	bool runtime_lacks_network; /* that condition quotes the CRI status NetworkReady=false */
	bool admits_only_critical;  /* the condition DiskPressure or PIDPressure is "True" */
	bool has_no_canary_label;   /* KUBE_NO_CANARY_LABEL */
	uint32_t max_pods;	    /* status.allocatable.pods; 0 = unknown */
	/* status.addresses: the first InternalIP of each family, IPv4 and IPv6; unset = none. */
	struct ip internal_ip[2];
	struct ip external_ip[2]; /* the same for ExternalIP */
};

/* Returns whether `version` is older than `than`, and false if one is not a number. Resource
 * versions of one server are growing numbers (KEP-5504). */
bool kube_version_is_older(const char *version, const char *than);

/* Returns whether the text has only the characters of an object's name, so it is safe in a URL. */
bool kube_is_name(const char *text);

/* Stores an address of a Node or Pod, unless it is not valid or `ips` has one of its family. The
 * kubelet puts the primary addresses first, such as those of --node-ip. */
void kube_keep_first_ip(struct ip ips[IPV__COUNT], const char *text);

/* Returns a stable number for a UID; never 0. */
uint64_t kube_uid_id(const char *uid);

#define KUBE_PREFIX_SIZE 297 /* 253, a slash, a name of 63 less the longest suffix, a terminator */

/* Reads --kube-annotation-prefix as flannel does: "flannel.alpha.coreos.com" becomes
 * "flannel.alpha.coreos.com/", "org.com/x" becomes "org.com/x-". Returns 0, or -EINVAL with
 * flannel's error text. */
int kube_prefix_parse(const char *text, char ret[KUBE_PREFIX_SIZE], struct err *err);

#endif
