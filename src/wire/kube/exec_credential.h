/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_EXEC_CREDENTIAL_H
#define WIRE_KUBE_EXEC_CREDENTIAL_H
/* ExecCredential: the input and the output of a credential plugin.
 *
 * Versions v1 and v1beta1 of client.authentication.k8s.io have the same JSON (k8s.io/client-go,
 * pkg/apis/clientauthentication).
 */

#include "base/arena.h"
#include "base/err.h"
#include "wire/kube/kubeconfig.h"

#define LIMIT_EXEC_CREDENTIAL_BYTES (1 << 20) /* a token or a certificate chain has a few kB */

struct exec_credential {
	const char *token;	/* "" = none */
	const char *cert, *key; /* client certificate and key in PEM; both "" = none */
	int64_t expires_s;	/* Unix time; INT64_MAX = not known */
};

/* Decodes a credential plugin's output. `want` is the API version that the kubeconfig names. The
 * strings are copied into `a`. Returns 0 or -EINVAL. The message in `err` never shows a value that
 * may be secret. */
int exec_credential_decode(const char *json, size_t n, enum kubeconfig_version want,
			   struct arena *a, struct exec_credential *ret, struct err *err);

/* Encodes a credential plugin's input, the value of KUBERNETES_EXEC_INFO. `ca` has the CA
 * certificates in PEM, from the kubeconfig or from a file that the kubeconfig names. */
const char *exec_credential_info(const struct kubeconfig *c, const struct kubeconfig_data *ca,
				 struct arena *a);

#endif
