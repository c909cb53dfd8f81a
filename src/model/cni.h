/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_CNI_H
#define MODEL_CNI_H
/* The objects of the Container Network Interface, spec 0.1.0 to 1.1.0.
 *
 * A runtime starts a plugin with a verb and an attachment in the environment (container id, network
 * namespace, interface name), and with the network's configuration as JSON on standard input. It
 * gets a result or an error as JSON on standard output. wire/cni/cni.h reads and writes the JSON. A
 * result has the fields of the newest spec; older ones have fewer.
 *
 * All pointers lead into the invocation's arena, which lives as long as the process.
 */

#include "base/err.h"
#include "model/ip.h"
#include "model/link.h"
#include "model/port.h"

enum cni_version {
	CNI_0_1_0,
	CNI_0_2_0,
	CNI_0_3_0,
	CNI_0_3_1,
	CNI_0_4_0,
	CNI_1_0_0,
	CNI_1_1_0,
	CNI_VERSION__COUNT,
};

extern const char *const cni_version_names[CNI_VERSION__COUNT];
#define CNI_VERSION_NEWEST CNI_1_1_0
/* Parses one of cni_version_names. Returns false for any other text, and leaves *ret unchanged. */
bool cni_version_parse(const char *text, enum cni_version *ret);
/* Returns whether results of both versions have the same form. A plugin accepts a prevResult only
 * if this is true. */
bool cni_version_same_family(enum cni_version a, enum cni_version b);
/* Converts any version, also an unknown one, to a comparable number. Returns 0 or -EINVAL. */
int cni_version_number(const char *text, uint64_t *ret, struct err *err);

enum cni_verb {
	CNI_ADD,
	CNI_DEL,
	CNI_CHECK,
	CNI_GC,
	CNI_STATUS,
	CNI_VERSION,
	CNI_VERB__COUNT,
};

extern const char *const cni_verb_names[CNI_VERB__COUNT];
/* Parses one of cni_verb_names. Returns false for any other text, and leaves *ret unchanged. */
bool cni_verb_parse(const char *text, enum cni_verb *ret);

/* The plugin's environment variables. No pointer is NULL; "" = the variable is not set. */
struct cni_env {
	enum cni_verb verb;
	const char *container_id, *netns, *ifname, *args, *path;
	bool netns_override; /* CNI_NETNS may be the plugin's own namespace */
};

/* The error codes of the CNI spec and of the reference plugins. */
enum cni_code {
	CNI_CODE_UNKNOWN = 0,
	CNI_CODE_VERSION = 1,
	CNI_CODE_UNSUPPORTED_FIELD = 2,
	CNI_CODE_ENVIRONMENT = 4,
	CNI_CODE_IO = 5,
	CNI_CODE_DECODE = 6,
	CNI_CODE_CONFIG = 7,
	CNI_CODE_NETNS = 8,
	CNI_CODE_TRY_AGAIN = 11,
	CNI_CODE_NOT_AVAILABLE = 50, /* the answer to STATUS while ADD cannot work */
	CNI_CODE_PLAIN = 999,	     /* all other errors */
};

/* An error for the runtime. Long texts are cut. */
struct cni_error {
	uint32_t code;
	char msg[1024], details[512];
};

/* Sets code and message, and clears the details. Always returns -EINVAL, for `return
 * cni_fail(e, …)`. */
int cni_fail(struct cni_error *e, enum cni_code code, const char *fmt, ...) _printf_(3, 4);

/* Returns whether a container id or network name is safe as a file name. It must match
 * [a-zA-Z0-9][a-zA-Z0-9_.-]*. */
bool cni_name_ok(const char *name);
/* Returns whether the kernel accepts this interface name (dev_valid_name). */
bool cni_ifname_ok(const char *name);

struct cni_strings {
	const char **v;
	size_t n, room; /* room 0 = the array cannot grow */
};

struct cni_dns {
	struct cni_strings nameservers, search, options;
	const char *domain; /* NULL = none */
};

struct cni_route {
	struct cidr dst; /* host bits are not cleared; unset = ::/0 */
	struct ip gw;	 /* unset = none */
	int32_t mtu_bytes, advmss, priority;
	bool has_table, has_scope;
	int32_t table, scope;
};

struct cni_iface {
	const char *name, *mac;			    /* unparsed text; `mac` may be NULL */
	const char *sandbox, *socket_path, *pci_id; /* NULL = none */
	int32_t mtu_bytes;			    /* 0 = unknown */
};

struct cni_ip {
	struct cidr address; /* the address with its subnet's prefix length */
	struct ip gateway;   /* unset = none */
	int32_t iface;	     /* index into ifaces; -1 = unknown */
};

struct cni_result {
	struct cni_iface *ifaces;
	struct cni_ip *ips;
	struct cni_route *routes;
	size_t n_ifaces, n_ips, n_routes;
	struct cni_dns dns;
};

/* ---- configurations of the plugins ---- */

/* The settings that all plugins have in common. */
struct cni_conf {
	const char *name;      /* the network's name, checked by cni_name_ok() */
	const char *ipam_type; /* "" = none */
	enum cni_version version;
	bool has_prev;
	struct cni_result prev; /* prevResult; valid only if has_prev */
};

/* A range of addresses for host-local, including both ends. ipam_check() completes
 * what is unset. */
struct ipam_range {
	struct cidr subnet;
	struct ip start, end, gateway;
};

/* A pod gets one address from each set. */
struct ipam_set {
	struct ipam_range *ranges;
	size_t n;
};

#define BOOT_ID_SIZE 37

/* Identifies the boot and the network namespace of the pod that has reserved an address. */
struct ipam_origin {
	char boot[BOOT_ID_SIZE]; /* the kernel's boot id at the reservation; "" = unknown */
	uint64_t netns;		 /* inode of the pod's network namespace; 0 = unknown */
};

struct ipam_conf {
	struct ipam_set *sets;
	struct ip *requested;
	struct cni_route *routes;
	size_t n_sets, n_requested, n_routes;
	const char *data_dir;	 /* never NULL */
	const char *resolv_conf; /* "" = none */
};

/* How packets get from pod to pod on one node. */
enum _packed_ local_traffic {
	LOCAL_TRAFFIC_AUTO,    /* routed if the host's firewall does not see bridged packets */
	LOCAL_TRAFFIC_BRIDGED, /* switched by the bridge, as with other bridge plugins */
	LOCAL_TRAFFIC_ROUTED,  /* routed by the node, through the pods' gateway */
	LOCAL_TRAFFIC__COUNT,
};

/* The names of enum local_traffic: "auto", "bridged" and "routed". */
extern const char *const local_traffic_names[LOCAL_TRAFFIC__COUNT];

struct bridge_conf {
	char name[LINK_NAME_SIZE];
	bool is_gateway, is_default_gateway, force_address;
	bool hairpin, promisc, isolated;
	enum local_traffic local_traffic;
	bool disable_iface; /* leave the pod's interface down */
	bool dad;	    /* run duplicate address detection for IPv6 */
	bool mac_check;	    /* drop the pod's packets that have another source MAC */
	bool ip_masq;	    /* masquerade packets that leave the pod subnet */
	uint32_t mtu_bytes; /* 0 = the kernel's default */
	struct mac mac;	    /* the MAC address of the pod's interface; unset = random */
	uint16_t vlan;	    /* the VLAN of the pod's untagged packets; 0 = the bridge's default */
	const struct port_vlans *trunk; /* VLANs of tagged packets, sorted and without overlap */
	size_t n_trunk;
	bool keep_default_vlan;
	bool filter_vlans; /* a new bridge must separate VLANs */
	/* The interface with the gateway address: the bridge, or "<bridge>.<vlan>" in a VLAN. */
	char gateway[LINK_NAME_SIZE];
	bool has_dns;
	struct cni_dns dns; /* replaces the IPAM plugin's DNS settings if has_dns */
};

#define FLANNEL_NETWORKS_MAX 16

#define FLANNEL_ENV_ROUTE_MTU "LODEN_ROUTE_MTU"

/* The content of subnet.env. */
struct flannel_env {
	struct cidr networks[FLANNEL_NETWORKS_MAX];  /* IPv4 networks, without host bits */
	struct cidr networks6[FLANNEL_NETWORKS_MAX]; /* IPv6 networks, without host bits */
	size_t n_networks, n_networks6;
	struct cidr subnet, subnet6; /* this node's pod subnets, without host bits; unset = none */
	uint32_t mtu_bytes;
	/* The MTU for a new pod's routes, while pods with the larger MTU of an earlier backend
	 * still run; else 0. */
	uint32_t route_mtu_bytes;
	bool ip_masq;		 /* the agent masquerades, so the bridge must not */
	char policy_socket[108]; /* the agent's socket; "" = the policy mode is off */
	bool policy_waits;	 /* policies are enforced, so ADD waits for the agent */
};

#endif
