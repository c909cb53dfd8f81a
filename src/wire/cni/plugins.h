/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_PLUGINS_H
#define WIRE_CNI_PLUGINS_H
/* The CNI plugins in loden-cni, one row each: PLUGIN(ID, symbol, "name", always, since).
 *
 * All lists of plugins are made from these rows: the functions in src/cni/plugins.h (`symbol`), the
 * manual's (wire/cni/keys.h, `ID`), that of `loden install-cni`, and the links in the folder cni of
 * the build, for which meson reads this file. `always`: installing replaces a foreign plugin of the
 * same name, too, even without --cni-replace. `since`: the oldest version that it supports.
 *
 *	#define NAME(id, symbol, name, always, since) name,
 *	static const char *const names[] = {CNI_PLUGINS(NAME)};
 */

/* clang-format off */
#define CNI_PLUGINS(PLUGIN)                                               \
	PLUGIN(FLANNEL, flannel, "flannel", true, CNI_0_1_0)              \
	PLUGIN(BRIDGE, bridge, "bridge", false, CNI_0_1_0)                \
	PLUGIN(HOST_LOCAL, host_local, "host-local", false, CNI_0_1_0)    \
	PLUGIN(LOOPBACK, loopback, "loopback", false, CNI_0_1_0)          \
	PLUGIN(PORTMAP, portmap, "portmap", false, CNI_0_1_0)             \
	PLUGIN(STATIC, static, "static", false, CNI_0_1_0)                \
	PLUGIN(TUNING, tuning, "tuning", false, CNI_0_1_0)                \
	PLUGIN(SBR, sbr, "sbr", false, CNI_0_1_0)                         \
	PLUGIN(VRF, vrf, "vrf", false, CNI_0_3_1)                         \
	PLUGIN(BANDWIDTH, bandwidth, "bandwidth", false, CNI_0_3_0)       \
	PLUGIN(FIREWALL, firewall, "firewall", false, CNI_0_4_0)          \
	PLUGIN(PTP, ptp, "ptp", false, CNI_0_1_0)                         \
	PLUGIN(DUMMY, dummy, "dummy", false, CNI_0_1_0)                   \
	PLUGIN(MACVLAN, macvlan, "macvlan", false, CNI_0_1_0)             \
	PLUGIN(IPVLAN, ipvlan, "ipvlan", false, CNI_0_1_0)                \
	PLUGIN(VLAN, vlan, "vlan", false, CNI_0_1_0)                      \
	PLUGIN(HOST_DEVICE, host_device, "host-device", false, CNI_0_1_0) \
	PLUGIN(TAP, tap, "tap", false, CNI_0_1_0)
/* clang-format on */

#endif
