/* libc/zstd.h without zstd, which would be a tenth of the page. */
#include <stdint.h>
#include <string.h>
#include <zstd.h>

struct pack_context {
    char unused;
};
static struct pack_context none;

ZSTD_CCtx *ZSTD_createCCtx(void) {
    return &none;
}
ZSTD_DCtx *ZSTD_createDCtx(void) {
    return &none;
}
void ZSTD_freeCCtx(ZSTD_CCtx *self) {
    (void)self;
}
void ZSTD_freeDCtx(ZSTD_DCtx *self) {
    (void)self;
}

/* Pairs of (zeros, others), each count a byte, then the others. */
size_t ZSTD_compressBound(size_t bytes) {
    return bytes + 2 * (bytes / 255 + 2) + bytes / 2;
}

size_t ZSTD_compressCCtx(ZSTD_CCtx *self, void *out, size_t room, const void *data, size_t bytes,
                         int level) {
    const uint8_t *from = data;
    uint8_t *to = out;
    (void)self, (void)level, (void)room;
    for (size_t at = 0; at < bytes;) {
        size_t zeros = 0, others = 0;
        while (at + zeros < bytes && zeros < 255 && from[at + zeros] == 0) zeros++;
        at += zeros;
        /* one zero among others costs less than a new pair */
        while (at + others < bytes && others < 255 &&
               (from[at + others] != 0 || (at + others + 2 < bytes && from[at + others + 1] != 0)))
            others++;
        *to++ = (uint8_t)zeros;
        *to++ = (uint8_t)others;
        memcpy(to, from + at, others);
        to += others;
        at += others;
    }
    return (size_t)(to - (uint8_t *)out);
}

size_t ZSTD_decompressDCtx(ZSTD_DCtx *self, void *out, size_t room, const void *data,
                           size_t bytes) {
    const uint8_t *from = data, *const end = from + bytes;
    uint8_t *to = out, *const last = to + room;
    (void)self;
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
