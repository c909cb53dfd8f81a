/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_ETCD_ENDPOINT_H
#define WIRE_ETCD_ENDPOINT_H
/* The value of --etcd-endpoints: "https://etcd-1:2379,https://[fd00::1]:2379".
 *
 * Loden tries the endpoints in this order. Commas or line ends separate them; blanks around them
 * are ignored. The default port is 2379 (IANA: etcd-client). The scheme of the first endpoint
 * decides whether Loden uses TLS for all endpoints, as in flannel. Mixed schemes only cause a
 * warning. */

#include "wire/server_url.h"

#define ETCD_ENDPOINTS_MAX 16

struct etcd_endpoint {
	char host[SERVER_URL_HOST_SIZE]; /* an IPv6 address has no brackets */
	struct ip ip;			 /* unset = the host is a name */
	char zone[LINK_NAME_SIZE];	 /* zone of a link-local address; "" = none */
	uint16_t port;
	/* The host and port, such as "10.0.0.1:2379", for error messages and HTTP requests. */
	char authority[SERVER_URL_AUTHORITY_SIZE];
};

struct etcd_endpoints {
	struct etcd_endpoint of[ETCD_ENDPOINTS_MAX];
	size_t n;		       /* number of endpoints, at least 1 */
	enum server_url_scheme scheme; /* the scheme of the first endpoint */
	bool mixed;		       /* not all endpoints have the same scheme */
};

/* Returns 0, or -EINVAL with the invalid endpoint named in `err`. */
int etcd_endpoint_parse_list(const char *list, struct etcd_endpoints *ret, struct err *err);

#endif
