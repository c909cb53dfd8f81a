/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_MODEL_POD_PORTS_H
#define DIAG_MODEL_POD_PORTS_H

/* The ports in a Pod's spec. Each text has a line for each port. */

struct pod_ports {
	/* The container ports, as "PORT/PROTOCOL-NUMBER\n", such as "8080/6\n". */
	const char *declared;
	const char *probed; /* the ports that kubelet connects to, in the form of `declared` */
	const char *named;  /* the named ports, sorted, in the form of model/netpol/netpol.h */
};

#endif
