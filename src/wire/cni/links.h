/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_LINKS_H
#define WIRE_CNI_LINKS_H
/* Configurations of the plugins that give a pod a link without a bridge: keys, defaults and error
 * texts of the reference plugins. Results point into `root`. All functions return 0, or -EINVAL and
 * `err`.
 */

#include "model/cni.h"
#include "wire/gojson.h"

struct cni_ptp_conf {
	bool ip_masq;
	uint32_t mtu_bytes; /* 0 = the kernel's default */
	bool has_dns;
	struct cni_dns dns; /* replaces the IPAM plugin's DNS settings if has_dns is set */
};

int cni_links_ptp(const json_t *root, struct arena *a, struct cni_ptp_conf *ret, struct err *err);

/* The configuration of a macvlan, ipvlan or vlan link, which is stacked on a master link. */
struct cni_upper_conf {
	const char *master; /* the parent interface; "" = the default route's interface */
	bool in_pod;	    /* the master interface is in the pod's network namespace */
	/* The configured MTU; 0 = the MTU of the master interface. The decoder does not check the
	 * value against the master's MTU. */
	int32_t mtu_bytes;
	/* The name of the configured or default mode. For a VLAN, the VLAN ID. */
	const char *mode_text;
	uint32_t mode, queue_len; /* as in struct nl_pod_new (wire/nl/pod.h) */
	struct mac mac;		  /* unset = a random MAC address */
	struct cni_dns dns;
};

/* `args` is the value of CNI_ARGS. */
int cni_links_macvlan(const json_t *root, const char *args, struct arena *a,
		      struct cni_upper_conf *ret, struct err *err);
int cni_links_ipvlan(const json_t *root, struct arena *a, struct cni_upper_conf *ret,
		     struct err *err);
int cni_links_vlan(const json_t *root, struct arena *a, struct cni_upper_conf *ret,
		   struct err *err);

/* ---- host-device ---- */

/* Selects the host interface to move into the pod. The first member that is given is used. A member
 * that is "" or unset is not given. */
struct cni_device_conf {
	const char *device; /* the interface name */
	struct mac mac;
	const char *kernel_path;  /* the device's path below /sys/devices */
	const char *pci_id;	  /* the PCI address, such as "0000:00:1f.6" */
	const char *auxiliary_id; /* runtimeConfig.deviceID: an auxiliary or a PCI device */
	struct cni_dns dns;
};

int cni_links_device(const json_t *root, struct arena *a, struct cni_device_conf *ret,
		     struct err *err);

/* ---- tap ---- */

struct cni_tap_conf {
	bool multi_queue, has_owner, has_group;
	int32_t owner, group; /* the user and the group that may open the tap device */
	const char *bridge;   /* the bridge in the pod to attach the tap to; "" = none */
	uint32_t mtu_bytes;   /* 0 = the kernel's default */
	struct mac mac;	      /* unset = a random MAC address */
	struct cni_dns dns;
};

/* `args` is the value of CNI_ARGS. */
int cni_links_tap(const json_t *root, const char *args, struct arena *a, struct cni_tap_conf *ret,
		  struct err *err);

#endif
