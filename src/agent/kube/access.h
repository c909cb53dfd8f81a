/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_ACCESS_H
#define AGENT_KUBE_ACCESS_H
/* How to reach the Kubernetes API server, and how to log in.
 *
 *	--kubeconfig-file     its current-context; --kube-api-url replaces the server in it
 *	--kube-api-url alone  that URL, without credentials
 *	neither               in a pod: KUBERNETES_SERVICE_HOST and _PORT, the mounted token and CA
 *
 * In a pod there are several endpoints, tried in this order. The first endpoint may need the pod
 * network, which the agent sets up. So the agent must be able to start without that endpoint.
 *
 *	1. the address of the service
 *	2. the server in the kubeconfig of the node's kubelet: its address alone, no credentials
 *	3. the API servers' own addresses, remembered on disk (kube/servers.h)
 *
 * The certificate of a remembered server must be for KUBERNETES_SERVICE_HOST. Each API server that
 * pods can use has that name in its certificate: the address of the service (kubeadm, k3s, the API
 * server's own certificate), or the name of a load balancer that somebody has set there.
 *
 * Loden uses no proxy, whatever HTTPS_PROXY says. Like client-go, it sends no credentials over
 * http://, because others on the network could read them. No secret is logged, or part of an error
 * message. */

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
/* Room for "Bearer " and a token. A token has 1 kB in a pod, and up to 12 kB if it contains
 * groups. */
#define KUBE_AUTHORIZATION_SIZE 16384

struct kube_endpoint {
	const char *name;      /* for messages: "10.96.0.1:443 (KUBERNETES_SERVICE_HOST)" */
	const char *authority; /* for HTTP: "10.96.0.1:443" */
	const char *host;      /* without brackets */
	struct ip ip;	       /* unset = the host is a name */
	const char *zone;      /* the interface of a link-local address; "" = none */
	uint16_t port;
	const char *path; /* the URL's path, a prefix for each request: "", "/k8s/c-1" */
	bool with_tls;
	/* Only with TLS: */
	struct tls_conf tls;
	const char *tls_name; /* the name that the server's certificate must have */
};

/* The kind of credentials that are sent. An endpoint's `tls` may also have a client certificate. */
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
	size_t n_endpoints; /* > 0 */
	/* The number of endpoints that are not remembered servers. Remembered servers come last. */
	size_t n_fixed;
	const char *state_dir; /* where servers are remembered; NULL outside a pod */
	/* The problem with the file of remembered servers; "" = none. */
	struct err servers_trouble;
	const char *from;  /* for messages: the path of the kubeconfig; "" = none */
	const char *proxy; /* the setting that names a proxy; "" = there is none */

	enum kube_auth auth;
	const char *token_file;
	struct kubeconfig config; /* the parsed kubeconfig; without one, all strings are "" */
	/* `token` is the last token that could be read from `token_file`, and `token_id` identifies
	 * that version of the file. `token_trouble` is the file's current problem. */
	char *token;
	struct file_id token_id;
	struct err token_trouble;

	/* Set by kube_access_start(): */
	struct kube_exec *exec; /* NULL = no credential plugin */
	struct loop *loop;
	/* A timer that runs the credential plugin again before the credentials expire. */
	struct loop_watch *again;
	uint64_t exec_trouble;		/* hash of the plugin's last problem; 0 = none */
	uint8_t cert_sum[SHA512_BYTES]; /* hash of the plugin's last client certificate */
	void (*changed)(void *arg);
	void *arg;

	struct arena arena;	 /* holds all strings above, except those of remembered servers */
	struct arena remembered; /* holds the strings of remembered servers */
};

/* The environment and the paths to read. Tests pass their own values. */
struct kube_host {
	char *const *environment;
	const char *account_dir;	    /* the directory with the files token and ca.crt */
	const char *const *kubelet_configs; /* NULL-terminated */
};

/* These two functions read the configuration, and connect to nothing. They return 0, or -errno with
 * the flag, variable or file in `err`. After a success, call kube_access_fini() once nothing
 * borrows from `ret`. Only the endpoints' TLS files and `token_file` are read again later. If the
 * kubeconfig or the environment changes, load again. */
int kube_access_from_opts(const struct opts *o, struct kube_access *ret, struct err *err);
int kube_access_load(const struct opts *o, const struct kube_host *host, struct kube_access *ret,
		     struct err *err);
void kube_access_fini(struct kube_access *a);
/* Reads the remembered servers again. Call it when no endpoint works, and nothing borrows the
 * endpoints. */
void kube_access_look_again(struct kube_access *a);
/* Logs what is dangerous in the configuration. */
void kube_access_warn(const struct kube_access *a);

/* If the kubeconfig names a credential plugin (KUBE_AUTH_EXEC), runs `exec` now, and again before
 * each answer expires. Calls `changed` from the loop when the client certificate has changed,
 * because only a new connection uses the new certificate. `exec` and `loop` are borrowed until
 * kube_access_fini(). Without a plugin nothing happens. */
void kube_access_start(struct kube_access *a, struct kube_exec *exec, struct loop *loop,
		       void (*changed)(void *arg), void *arg);
/* Returns false if the credential plugin has given no valid credentials yet, so that a connection
 * would be useless. `ret` then gets the reason. */
bool kube_access_is_ready(const struct kube_access *a, struct text *ret);
/* Reads the token file again, and runs the plugin again. Call it after status 401. */
void kube_access_renew(struct kube_access *a);

/* Returns the value of the "authorization" header; "" = none. A token file is read again if it has
 * changed. If that fails, the last token is used. */
void kube_access_authorization(struct kube_access *a, char ret[KUBE_AUTHORIZATION_SIZE]);

/* For status 401 or 403, appends which credentials were sent, and what to do. Appends nothing for
 * other codes. */
void kube_access_explain(const struct kube_access *a, unsigned http_status, struct text *ret);
/* If a proxy is configured, appends that Loden does not use it. Call it when no endpoint works. */
void kube_access_explain_proxy(const struct kube_access *a, struct text *ret);

/* Returns whether the token fits into a header, and is one word of printable ASCII. */
bool kube_access_is_token(const char *token);

#endif
