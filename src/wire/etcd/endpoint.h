/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_ETCD_ENDPOINT_H
#define WIRE_ETCD_ENDPOINT_H
/* The value of --etcd-endpoints: "https://etcd-1:2379,https://[fd00::1]:2379".
 *
 * Loden tries the endpoints in this order. Commas or line ends separate them; blanks around them
 * are ignored. The default port is 2379 (IANA: etcd-client). The scheme of the first endpoint
 * decides for all whether Loden uses TLS, as in flannel; `mixed` is only for a warning.
 */

#include "wire/server_url.h"

#define ETCD_ENDPOINTS_MAX 16

struct etcd_endpoint {
	char host[SERVER_URL_HOST_SIZE]; /* without brackets */
	struct ip ip;			 /* unset = the host is a name */
	char zone[LINK_NAME_SIZE];	 /* of a link-local address; "" = none */
	uint16_t port;
	char authority[SERVER_URL_AUTHORITY_SIZE]; /* "10.0.0.1:2379": for messages and HTTP */
};

struct etcd_endpoints {
	struct etcd_endpoint of[ETCD_ENDPOINTS_MAX];
	size_t n;		       /* > 0 */
	enum server_url_scheme scheme; /* of the first */
	bool mixed;		       /* another endpoint has another scheme */
};

/* Returns 0, or -EINVAL with the invalid endpoint named in `err`. */
int etcd_endpoint_parse_list(const char *list, struct etcd_endpoints *ret, struct err *err);

#endif
