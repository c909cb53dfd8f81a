/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_API_SERVER_H
#define DIAG_OS_DOCTOR_API_SERVER_H
/* Finds the addresses of the API server that this node's kubelet uses. */

#include "diag/os/doctor/kubelet.h"
#include "wire/server_url.h"

#define API_SERVER_PLACES_MAX 4

struct api_server_place {
	struct ip ip;
	uint16_t port;
};

struct api_server {
	struct server_url url;
	struct api_server_place places[API_SERVER_PLACES_MAX];
	size_t n;
	/* The name that the server's certificate must be valid for. */
	char host[SERVER_URL_HOST_SIZE];
};

/* Finds the API server's addresses, and writes the fact "api/name". A DNS lookup takes up to 0.7 s.
 * Returns false if there is no address. The caller must zero `s` first. */
bool api_server_find(struct text *facts, const struct kubelet *k, struct api_server *s);

#endif
