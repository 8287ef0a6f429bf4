/* Describes the difference between two responses that should have been identical. */
#pragma once

#include "core/base/text.h"
#include "runtime/program/response.h"

/* Appends the first difference with both values, such as: `peers[1].id` of its "hello" was 7, and
 * 9.  Long values are trimmed to the differing part, and control characters are made visible. */
void response_diff_describe(const struct response *first, const struct response *second,
                            struct text *out);
