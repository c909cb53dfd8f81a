/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/conntest/output.h"

#include <string.h>

#include "model/health/facts.h"
#include "wire/lines_json.h"

/* The lifetime of the test's objects. It allows for slow image pulls, and for all runs of `why`. */
#define DEADLINE_S 900

/* ---- manifests ---- */

/* Writes an object's kind and metadata, and leaves the outer mapping open. */
static void begin(const struct conntest_input *in, const char *version, const char *kind,
		  const char *name, struct text *t)
{
	text_add(t, "---\n{apiVersion: %s, kind: %s, metadata: {name: %s, namespace: \"%s\"",
		 version, kind, name, in->space);
	text_add(t, ", labels: {name: %s, role: %.*s}", name, (int)strcspn(name, "-"), name);
	if (*in->owner_uid)
		text_add(t,
			 ",\n ownerReferences: [{apiVersion: batch/v1, kind: Job, name: owner, "
			 "uid: \"%s\"}]",
			 in->owner_uid);
	text_add(t, "},\n ");
}

/* Writes a pod's spec, and leaves its mapping open. The pod requests no resources, so a full node
 * accepts the pod without evicting another pod. */
static void add_pod_spec(const struct conntest_input *in, const char *name, struct text *t)
{
	text_add(t,
		 "spec: {restartPolicy: Never, terminationGracePeriodSeconds: 0,\n"
		 " serviceAccountName: test, automountServiceAccountToken: false,\n"
		 " tolerations: [{operator: Exists}], securityContext: {runAsNonRoot: true,\n"
		 " runAsUser: 65534, runAsGroup: 65534, seccompProfile: {type: RuntimeDefault}},\n"
		 " containers: [{name: loden, image: \"%s\", imagePullPolicy: IfNotPresent,\n"
		 " command: [/loden, connectivity, serve, %s],\n"
		 " resources: {requests: {cpu: 0, memory: 0}, limits: {cpu: 1, memory: 128Mi}},\n"
		 " securityContext: {allowPrivilegeEscalation: false,\n"
		 " readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}}],\n"
		 " imagePullSecrets: [",
		 in->image, name);
	for (size_t i = 0; i < in->n_secrets; i++)
		text_add(t, "{name: \"%s\"},", in->secrets[i]);
	text_add(t, "]");
}

static void add_namespace(const struct conntest_input *in, struct text *t)
{
	text_add(t,
		 "---\n{apiVersion: v1, kind: Namespace, metadata: {name: \"%s\",\n"
		 " labels: {loden-part: test, pod-security.kubernetes.io/enforce: restricted}}}\n",
		 in->space);
	/* Create a ServiceAccount, because the ServiceAccount "default" appears only a moment after
	 * the namespace. */
	begin(in, "v1", "ServiceAccount", "test", t);
	text_add(t, "automountServiceAccountToken: false}\n");
	begin(in, "batch/v1", "Job", "owner", t);
	text_add(t, "spec: {parallelism: 0, activeDeadlineSeconds: %d,\n", DEADLINE_S);
	text_add(t, " ttlSecondsAfterFinished: 0, template: {");
	add_pod_spec(in, "owner", t);
	text_add(t, "}}}}\n");
}

static void add_pod(const struct conntest_input *in, const char *name, const char *node,
		    struct text *t)
{
	begin(in, "v1", "Pod", name, t);
	add_pod_spec(in, name, t);
	text_add(t, ", nodeName: \"%s\"}}\n", node);
}

static void add_service(const struct conntest_input *in, const char *name, const char *type,
			const char *pod, struct text *t)
{
	begin(in, "v1", "Service", name, t);
	text_add(t,
		 "spec: {type: %s, ipFamilyPolicy: PreferDualStack, selector: {name: %s},\n"
		 " ports: [{port: %d}]}}\n",
		 type, pod, CONNTEST_PORT);
}

void conntest_output_open_policy(const struct conntest_input *in, struct text *t)
{
	begin(in, "networking.k8s.io/v1", "NetworkPolicy", "open", t);
	text_add(t, "spec: {podSelector: {matchExpressions: [{key: role, operator: In,\n"
		    " values: [client, server]}]}, policyTypes: [Ingress, Egress],\n"
		    " ingress: [{}], egress: [{}]}}\n");
}

void conntest_output_manifests(const struct conntest_input *in, const struct conntest *test,
			       struct text *t)
{
	static const char *const roles[] = {"client", "server", "isolated"};

	if (!*in->owner_uid) {
		add_namespace(in, t);
		return;
	}
	/* The policy and the Services come first, so that they are in place when the pods start. */
	if (test->has_policy) {
		begin(in, "networking.k8s.io/v1", "NetworkPolicy", "isolated", t);
		text_add(t,
			 "spec: {podSelector: {matchLabels: {role: isolated}},\n"
			 " ingress: [{from: [{podSelector: {matchLabels: {role: client}}}],\n"
			 " ports: [{port: %d}]}]}}\n",
			 CONNTEST_PORT);
	}
	/* Create the open policy, because a pod that a NetworkPolicy isolates is exempt from
	 * ClusterNetworkPolicies of the tier Baseline. */
	if (test->has_policy && test->has_cluster_policies)
		conntest_output_open_policy(in, t);
	add_service(in, "node-port", "NodePort", "server-0", t);
	for (size_t i = 0; i < test->n_nodes * 2; i++) {
		const char *name = FACT_NAME("%s-%zu", roles[i % 2], i / 2);

		add_service(in, name, "ClusterIP", name, t);
	}
	for (size_t role = 0; role < (test->has_policy ? 3 : 2); role++) {
		for (size_t i = 0; i < test->n_nodes; i++)
			add_pod(in, FACT_NAME("%s-%zu", roles[role], i), test->nodes[i], t);
	}
}

/* ---- the result ---- */

static json_t *check_json(const struct conntest_check *c)
{
	static const char *const families[IPV__COUNT + 1] = {"IPv4", "IPv6", NULL};
	static const struct conntest_cause none = {"", "", "", ""};
	const struct conntest_cause *cause = c->cause ?: &none;

	return json_pack("{s:s, s:s?, s:s, s:o, s:s, s:o, s:o, s:o, s:o, s:o}", "id", c->id,
			 "family", families[c->family], "from", c->from, "to",
			 lines_json_or_null(c->to), "result", conntest_results[c->result], "detail",
			 lines_json_or_null(c->detail), "cause", lines_json_or_null(cause->id),
			 "headline", lines_json_or_null(cause->headline), "evidence",
			 lines_json_or_null(cause->evidence), "fix", lines_json(cause->fix));
}

char *conntest_output_json(const struct conntest *test)
{
	json_t *nodes = json_array(), *checks = json_array();

	for (size_t i = 0; i < test->n_nodes; i++)
		json_array_append_new(nodes, json_string(test->nodes[i]));
	for (size_t i = 0; i < test->n_checks; i++)
		json_array_append_new(checks, check_json(&test->checks[i]));
	return lines_json_print(json_pack("{s:i, s:s, s:o, s:b, s:o}", "version", 1, "result",
					  conntest_results[test->result], "nodes", nodes, "sampled",
					  test->n_usable > test->n_nodes, "checks", checks));
}
