/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HEALTH_STATUS_REPORT_H
#define MODEL_HEALTH_STATUS_REPORT_H
/* A report is the summary of one agent's status (wire/status/status_summary.h), in a Lease of the
 * agents' namespace. No agent watches these Leases (docs/design/kubernetes.md). */

#define STATUS_REPORT_PATH	 "/apis/coordination.k8s.io/v1/namespaces/%s/leases"
/* A Lease is named with this prefix and the Node's name. */
#define STATUS_REPORT_PREFIX	 "loden-"
#define STATUS_REPORT_ANNOTATION "loden-status"
#define STATUS_REPORT_MANAGER	 "loden" /* the field manager's name in managedFields */

#define STATUS_REPORT_RENEW_S 45
#define STATUS_REPORT_VALID_S 80 /* long enough for two retries of a failed renewal */

#endif
