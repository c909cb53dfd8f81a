/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_NETPOL_PORT_MISTAKES_H
#define DIAG_CORE_NETPOL_PORT_MISTAKES_H
/* Finds mistakes in a rule's ports: a port name that no container has, or a Service's port in place
 * of its targetPort. */

#include "diag/core/netpol/inspection.h"

void port_mistakes_find(struct inspection *p);

#endif
