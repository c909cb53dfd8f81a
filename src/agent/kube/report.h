/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_REPORT_H
#define AGENT_KUBE_REPORT_H
/* Keeps this node's report (model/health/status_report.h) current. The report is written within
 * seconds when a condition or an outcome changes. Changes of texts and settings wait for the next
 * renewal.
 *
 * An agent outside of a pod writes no report. An agent without the RBAC permission logs the refusal
 * once, and tries again every few minutes. */

#include "agent/kube/client.h"
#include "agent/source.h"

struct kube_report;

/* The arguments are borrowed. Never returns NULL. */
struct kube_report *kube_report_new(const struct source_conf *conf, struct kube_client *client);
/* Frees `r`. Call it before the Kubernetes client is freed. */
void kube_report_free(struct kube_report *r);

/* Sets the Node that owns the report. NULL = the Node is deleted, or the connection is lost. */
void kube_report_set_node(struct kube_report *r, const struct kube_node *n);
/* Writes the status into the report, if a write is due. */
void kube_report_take(struct kube_report *r, const struct status *s);

#endif
