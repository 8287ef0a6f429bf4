/* Where two answers of a program differ that should have been the same. */
#pragma once

#include "core/base/text.h"
#include "runtime/program/response.h"

/* Adds the first difference, with both values: `peers[1].id` of its "hello" was 7, and 9.  Of long
 * values it shows the part that differs.  Hidden characters are made visible. */
void response_diff_describe(const struct response *first, const struct response *second,
                            struct text *out);
