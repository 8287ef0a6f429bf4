/* A non-cryptographic hash (FNV-1a) that is the same on every machine. */
#pragma once

#include <ctype.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

static inline uint64_t hash_bytes(const char *bytes, size_t length) {
    uint64_t hash = UINT64_C(0xcbf29ce484222325);
    for (size_t i = 0; i < length; i++)
        hash = (hash ^ (unsigned char)bytes[i]) * UINT64_C(0x100000001b3);
    return hash;
}

static inline uint64_t hash_string(const char *string) {
    return hash_bytes(string, strlen(string));
}

/* Returns a hash of `line` that ignores its decimal and hexadecimal digits, punctuation and blanks.
 */
static inline uint64_t hash_without_numbers(const char *line) {
    uint64_t hash = 0;
    for (const unsigned char *at = (const unsigned char *)line; *at != '\0'; at++)
        hash = isxdigit(*at) || ispunct(*at) || *at == ' ' ? hash : hash * 31 + *at;
    return hash;
}
