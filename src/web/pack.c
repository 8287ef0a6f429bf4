/* The past, packed without zstd (libc/zstd.h), of which no build for WASI is to be had.  Packed
 * bytes are pairs of counts, (zeros, others), each followed by those others. */
#include <stdint.h>
#include <string.h>
#include <zstd.h>

#pragma clang diagnostic ignored "-Wunused-parameter"

enum { RUN_MAX = UINT8_MAX };

size_t ZSTD_compressBound(size_t bytes) {
    return 2 * bytes + 2;
}

/* A single zero among others costs less than a new pair. */
static size_t count_others(const uint8_t *from, size_t bytes) {
    size_t count = 0;
    while (count < bytes && count < RUN_MAX &&
           (from[count] != 0 || (count + 1 < bytes && from[count + 1] != 0)))
        count++;
    return count;
}

size_t ZSTD_compressCCtx(ZSTD_CCtx *self, void *out, size_t room, const void *data, size_t bytes,
                         int level) {
    const uint8_t *from = data, *const end = from + bytes;
    uint8_t *to = out;
    while (from < end) {
        uint8_t zeros = 0;
        for (; from < end && zeros < RUN_MAX && *from == 0; from++) zeros++;
        const size_t others = count_others(from, (size_t)(end - from));
        *to++ = zeros;
        *to++ = (uint8_t)others;
        memcpy(to, from, others);
        to += others;
        from += others;
    }
    return (size_t)(to - (uint8_t *)out);
}

size_t ZSTD_decompressDCtx(ZSTD_DCtx *self, void *out, size_t room, const void *data,
                           size_t bytes) {
    const uint8_t *from = data, *const end = from + bytes;
    uint8_t *to = out, *const last = to + room;
    while (from < end) {
        const size_t zeros = from[0], others = from[1];
        if ((size_t)(last - to) < zeros + others) return 0;
        memset(to, 0, zeros);
        memcpy(to + zeros, from + 2, others);
        to += zeros + others;
        from += 2 + others;
    }
    return (size_t)(to - (uint8_t *)out);
}
