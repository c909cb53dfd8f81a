/* SPDX-License-Identifier: Apache-2.0 */
#include "os/nft/send.h"

#include <errno.h>
#include <string.h>

#include "os/kernel/module.h"
#include "wire/nft/missing.h"

int nft_send(struct nlsock *s, struct nl_buf *b, struct err *err)
{
	char module[NFT_MODULE_SIZE], why[240] = "";
	struct nl_ack ack;
	int r = nlsock_transact(s, b, &ack, err);

	if (ack.code == 0)
		return r;
	if (nft_missing(b, &ack, module)) {
		module_missing(module, &TEXT(why));
		return err_set(err, -EOPNOTSUPP, "%s", why);
	}
	return err_set(err, ack.code, "%s%s%s", strerror(-ack.code), ack.text[0] ? ": " : "",
		       ack.text);
}
