/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/doctor/kubelet.h"

#include <errno.h>
#include <openssl/pem.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "diag/os/doctor/certificate.h"
#include "diag/wire/flags.h"
#include "os/file.h"

#define FILE_BYTES (256u << 10)

/* ---- kubelet's settings ---- */

static const char *path_flag(const struct program *p, const char *name)
{
	const char *path = program_path(p, flags_value(p->args, name));

	return path && *path ? path : NULL;
}

static int read_file(struct kubelet *k, const char *path, struct arena *a)
{
	uint8_t *text;
	size_t n;
	int r = file_load(path, FILE_BYTES, &text, &n, &k->err);

	k->has_files |= r != -ENOENT;
	if (r < 0)
		return r;
	if (memchr(text, '\0', n))
		r = err_set(&k->err, -EINVAL, "%s is no text in UTF-8", path);
	else if (n > 0)
		r = kubelet_config_file(&k->settings, (const char *)text, path, a, &k->err);
	free(text);
	return r;
}

static void read_settings(struct kubelet *k, struct arena *a)
{
	const struct program *p = &k->of.kubelet;
	const char *config = path_flag(p, "config"), *dir = path_flag(p, "config-dir");
	struct kubelet_config_value *resolv = &k->settings.of[KUBELET_CONFIG_RESOLV_CONF];
	struct program_files files = {.n = 0};
	int r = 0;

	kubelet_config_init(&k->settings);
	if (config)
		program_files_add(&files, config, a);
	if (dir)
		program_files_walk(&files, dir, ".conf", a);
	for (size_t i = 0; i < files.n && r == 0; i++)
		r = read_file(k, files.paths[i], a);
	if (dir && r == 0 && (files.partial || access(dir, F_OK) < 0))
		r = err_set(&k->err, -EIO, "the files in %s cannot be listed", dir);
	if (r < 0)
		kubelet_config_forget(&k->settings);
	kubelet_config_flags(&k->settings, p->args, a);
	if (resolv->text)
		resolv->text = resolv->file ? program_beside(resolv->file, resolv->text, a)
					    : program_path(p, resolv->text);
}

/* ---- kubelet's kubeconfig ---- */

/* Uses kubelet's renewed client certificate instead of a certificate that is embedded in the
 * kubeconfig. kubelet does the same. */
static void prefer_renewed(struct kubelet *k, struct arena *a)
{
	const char *dir = path_flag(&k->of.kubelet, "cert-dir");
	const char *path = arena_printf(a, "%s/kubelet-client-current.pem",
					dir ? dir : "/var/lib/kubelet/pki");
	struct kubeconfig *c = &k->conf;

	if (!c->cert_data.bytes || access(path, F_OK) < 0)
		return;
	c->cert_data = c->key_data = (struct kubeconfig_data){0};
	c->cert_file = c->key_file = path;
}

/* Removes the credentials from a URL such as "https://user:password@host". */
static const char *without_user(const char *url, struct arena *a)
{
	const char *at = strrchr(url, '@'), *scheme = strstr(url, "://");

	if (!at)
		return url;
	return arena_printf(a, "%.*s%s", scheme && scheme < at ? (int)(scheme + 3 - url) : 0, url,
			    at + 1);
}

int kubelet_read(struct arena *a, struct kubelet *ret, struct err *err)
{
	uint8_t *bytes;
	size_t n;
	int r;

	*ret = (struct kubelet){0};
	distribution_find(a, &ret->of);
	read_settings(ret, a);
	r = file_load(ret->of.kubeconfig, LIMIT_KUBECONFIG_BYTES, &bytes, &n, err);
	if (r < 0)
		return r == -ENOENT && !ret->of.kubelet.process.pid ? KUBELET_NONE : r;
	r = kubeconfig_decode((const char *)bytes, n, ret->of.kubeconfig, a, &ret->conf, err);
	free(bytes);
	if (r < 0)
		return r;
	ret->conf.server = without_user(ret->conf.server, a);
	prefer_renewed(ret, a);
	return 0;
}

/* ---- kubelet's certificate ---- */

const char *kubelet_identity(const struct kubelet *k, struct arena *a, struct text *facts)
{
	const struct kubeconfig_data *data = &k->conf.cert_data;
	BIO *pem = data->bytes ? BIO_new_mem_buf(data->bytes, (int)data->n)
			       : BIO_new_file(k->conf.cert_file, "r");
	X509 *cert = pem ? PEM_read_bio_X509(pem, NULL, NULL, NULL) : NULL;
	char name[256] = "";

	BIO_free(pem);
	if (cert)
		X509_NAME_get_text_by_NID(X509_get_subject_name(cert), NID_commonName, name,
					  sizeof(name));
	if (cert && facts)
		certificate_fact(facts, "kubelet/certificate", cert);
	else if (facts)
		facts_unknown(facts, "kubelet/certificate", "no certificate can be read");
	X509_free(cert);
	return arena_strdup(a, name);
}
