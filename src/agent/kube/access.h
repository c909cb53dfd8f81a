/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_ACCESS_H
#define AGENT_KUBE_ACCESS_H
/* How to reach the Kubernetes API server, and how to log in.
 *
 *	--kubeconfig-file     its current-context; --kube-api-url replaces the server in it
 *	--kube-api-url alone  that URL, without credentials
 *	neither               in a pod: KUBERNETES_SERVICE_HOST and _PORT, the mounted token and CA
 *
 * In a pod there are several endpoints, tried in this order. The agent makes the network that the
 * first one needs, so it must also start without it.
 *
 *	1. the address of the service
 *	2. the server in the kubeconfig of the node's kubelet: its address alone, no credentials
 *	3. the API servers' own addresses, remembered on disk (kube/servers.h)
 *
 * The certificate of a remembered server must be for KUBERNETES_SERVICE_HOST. Each API server that
 * pods can use has that name in its certificate: the address of the service (kubeadm, k3s, the API
 * server's own certificate), or the name of a load balancer that somebody has set there.
 *
 * Loden uses no proxy, whatever HTTPS_PROXY says. Over http:// it sends no credentials, as
 * client-go: others on the network could read them. No secret is logged, or part of an error
 * message.
 */

#include "agent/kube/exec.h"
#include "agent/kube/servers.h"
#include "agent/options/opts.h"
#include "base/arena.h"
#include "base/sha512.h"
#include "model/ip.h"
#include "os/file.h"
#include "os/net/tls.h"
#include "wire/kube/kubeconfig.h"

#define KUBE_ACCOUNT_DIR "/var/run/secrets/kubernetes.io/serviceaccount"

#define KUBE_ENDPOINTS_MAX	(1 + KUBE_SERVERS_MAX + 1)
/* "Bearer " and a token: 1 kB in a pod, up to 12 kB if it contains groups. */
#define KUBE_AUTHORIZATION_SIZE 16384

struct kube_endpoint {
	const char *name;      /* for messages: "10.96.0.1:443 (KUBERNETES_SERVICE_HOST)" */
	const char *authority; /* for HTTP: "10.96.0.1:443" */
	const char *host;      /* without brackets */
	struct ip ip;	       /* unset = the host is a name */
	const char *zone;      /* the link of a link-local address; "" = none */
	uint16_t port;
	const char *path; /* of the server's URL, in front of each request's path: "", "/k8s/c-1" */
	bool with_tls;
	/* Only with TLS: */
	struct tls_conf tls;
	const char *tls_name; /* the name that the server's certificate must have */
};

/* The credentials, besides a client certificate in the endpoints' tls. */
enum kube_auth {
	KUBE_AUTH_NONE,
	KUBE_AUTH_TOKEN,
	KUBE_AUTH_TOKEN_FILE,
	KUBE_AUTH_BASIC,
	KUBE_AUTH_EXEC,
	KUBE_AUTH__COUNT,
};

struct kube_access {
	struct kube_endpoint endpoints[KUBE_ENDPOINTS_MAX];
	size_t n_endpoints;	    /* > 0 */
	size_t n_fixed;		    /* without the remembered ones, which come last */
	const char *state_dir;	    /* where they are remembered; NULL = they are not: no pod */
	struct err servers_trouble; /* with that file; "" = none */
	const char *from;	    /* for messages: the path of the kubeconfig; "" = none */
	const char *proxy;	    /* the setting that names a proxy; "" = there is none */

	enum kube_auth auth;
	const char *token_file;
	struct kubeconfig config; /* texts are "" if there is none */
	/* The last token that could be read; which version of the file it is from; what is wrong
	 * with the file now. */
	char *token;
	struct file_id token_id;
	struct err token_trouble;

	/* Set by kube_access_start(): */
	struct kube_exec *exec; /* NULL = no credential plugin */
	struct loop *loop;
	struct loop_watch *again;	/* runs the plugin before its last answer expires */
	uint64_t exec_trouble;		/* hash of its last problem; 0 = it had none */
	uint8_t cert_sum[SHA512_BYTES]; /* of its last client certificate */
	void (*changed)(void *arg);
	void *arg;

	struct arena arena;	 /* all texts above, except: */
	struct arena remembered; /* those of remembered servers */
};

/* Where things are: the environment and the usual paths, or what a test says. */
struct kube_host {
	char *const *environment;
	const char *account_dir;	    /* of token and ca.crt */
	const char *const *kubelet_configs; /* NULL behind the last */
};

/* Reads the configuration; connects to nothing. 0; or -errno, and `err` names the flag, variable or
 * file. Free `ret` when nothing borrows from it any more; not after an error. Only the files that
 * the endpoints' tls and `token_file` name are read again later; for a changed kubeconfig or
 * environment, load again. */
int kube_access_from_opts(const struct opts *o, struct kube_access *ret, struct err *err);
int kube_access_load(const struct opts *o, const struct kube_host *host, struct kube_access *ret,
		     struct err *err);
void kube_access_fini(struct kube_access *a);
/* To be called when no endpoint works and nothing borrows them: reads the remembered servers
 * again. */
void kube_access_look_again(struct kube_access *a);
/* Logs what is dangerous in the configuration. */
void kube_access_warn(const struct kube_access *a);

/* If the kubeconfig names a credential plugin (KUBE_AUTH_EXEC), runs `exec` now, and again before
 * each answer expires. Calls `changed` from the loop when the client certificate is another one:
 * only a new connection uses it. Both are borrowed until kube_access_fini(). Without a plugin
 * nothing happens. */
void kube_access_start(struct kube_access *a, struct kube_exec *exec, struct loop *loop,
		       void (*changed)(void *arg), void *arg);
/* False = the credential plugin has given no credentials yet: a connection would be useless. `ret`
 * gets the reason. */
bool kube_access_is_ready(const struct kube_access *a, struct text *ret);
/* The server has answered 401: reads the token's file again, and runs the plugin again. */
void kube_access_renew(struct kube_access *a);

/* The value of the header "authorization"; "" = none. A token's file is read again if it has
 * changed. If that fails, the last token is used. */
void kube_access_authorization(struct kube_access *a, char ret[KUBE_AUTHORIZATION_SIZE]);

/* The server has answered 401 or 403: appends which credentials were sent, and what to do. Appends
 * nothing for other codes. */
void kube_access_explain(const struct kube_access *a, unsigned http_status, struct text *ret);
/* No endpoint works: appends that a proxy is set and not used, if so. */
void kube_access_explain_proxy(const struct kube_access *a, struct text *ret);

/* Does it fit into a header, and is it one word? */
bool kube_access_is_token(const char *token);

#endif
