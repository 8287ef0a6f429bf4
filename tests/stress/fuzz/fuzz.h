/* The entry point that every fuzz target defines.
 *
 * It returns 0, and must neither retain `data` nor depend on earlier calls.  It reports a failure
 * by crashing (must(), REQUIRE, ENSURE or a sanitizer).
 */
#pragma once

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
