/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BASE_BASE64_H
#define BASE_BASE64_H
/* Base64 with padding (RFC 4648, section 4), for keys, kubeconfigs and HTTP basic
 * authentication. */

#include "base/base.h"

/* Buffer sizes in bytes: for decoding n characters of base64, and for encoding n bytes as base64
 * with a terminating NUL. */
#define BASE64_DECODED_SIZE(n) ((n) / 4 * 3 + 3)
#define BASE64_ENCODED_SIZE(n) (((n) + 2) / 3 * 4 + 1)

/* Decodes base64, and ignores white space. Returns false if `text` is not base64. The content of
 * `ret` is then undefined. */
bool base64_decode(const char *text, size_t n, uint8_t *ret, size_t *ret_n);

/* Writes `bytes` to `ret` as NUL-terminated base64. Returns the length without the NUL. */
size_t base64_encode(const void *bytes, size_t n, char *ret);

#endif
