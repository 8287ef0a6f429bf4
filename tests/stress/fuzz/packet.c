/* Fuzzes the packet parser with frames between two members, each preceded by a two-byte length.  It
 * must not read past a frame, and packet names must be safe to print. */
#include <stdlib.h>
#include <string.h>

#include "unit/all_subjects.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "systems/network/traffic.h"

#include "stress/fuzz/fuzz.h"

static bool is_plain(const char *text) {
    for (const char *at = text; *at != '\0'; at++) {
        if (*at < ' ' || *at > '~')
            return false;
    }
    return *text != '\0';
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static struct traffic_sampler traffic;
    const bool ready = traffic_init(&traffic, "6379=redis 7000=the-longest-word-of-all");
    REQUIRE(ready);
    struct payload rest = { .data = data, .length = size };
    for (int64_t now_us = 0; rest.length > 2; now_us += US_PER_S) {
        size_t length = payload_read_number(rest, 0, 2);
        if (length == 0 || length > rest.length - 2)
            length = rest.length - 2;
        uint8_t *frame = malloc(length);
        struct packet_summary reported;
        if (frame == NULL)
            break;
        memcpy(frame, rest.data + 2, length);
        const uint8_t from = frame[0] & 1;
        if (traffic_sample_packet(&traffic, now_us, from, !from, frame, length, &reported)) {
            ENSURE(is_plain(reported.name) && is_plain(reported.detail));
            ENSURE(reported.packets > 0 && reported.bytes >= length);
        }
        free(frame);
        rest = payload_from(rest, 2 + length);
    }
    return 0;
}
