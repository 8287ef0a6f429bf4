/* What every fuzz target defines.
 *
 * Returns 0.  Must not keep data, nor depend on an earlier call; it fails by
 * crashing (REQUIRE, ENSURE, abort, a sanitizer).
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
