/* What every fuzz target defines.
 *
 * Returns 0.  Must not keep data, nor depend on an earlier call; it fails by
 * crashing (must, REQUIRE, ENSURE, a sanitizer).
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static inline void must(bool holds, const char *message) {
    if (holds)
        return;
    fprintf(stderr, "%s\n", message);
    abort();
}
