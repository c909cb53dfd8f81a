/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BASE_BASE64_H
#define BASE_BASE64_H
/* Base64 with padding (RFC 4648, section 4), for keys, kubeconfigs and HTTP basic
 * authentication. */

#include "base/base.h"

/* Buffer sizes: for the bytes in n characters of base64, and for n bytes as base64, terminated. */
#define BASE64_DECODED_SIZE(n) ((n) / 4 * 3 + 3)
#define BASE64_ENCODED_SIZE(n) (((n) + 2) / 3 * 4 + 1)

/* Ignores white space. False: `text` is not base64, and the content of `ret` is undefined. */
bool base64_decode(const char *text, size_t n, uint8_t *ret, size_t *ret_n);

/* Terminates `ret`. Returns its length without the terminator. */
size_t base64_encode(const void *bytes, size_t n, char *ret);

#endif
