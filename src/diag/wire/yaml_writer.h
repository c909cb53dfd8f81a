/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_YAML_WRITER_H
#define DIAG_WIRE_YAML_WRITER_H
/* Writes a Kubernetes object as YAML with comments, which libyaml cannot do. */

#include <jansson.h>

#include "base/text.h"

/* The key for a comment, whose value is an array of lines. It must be the first key of an
 * object. */
#define YAML_WRITER_COMMENT "#"

/* Writes one document. Values may be objects, strings, integers, or arrays of objects or
 * strings. */
void yaml_writer_document(json_t *o, struct text *t);

#endif
