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
    for (int64_t now_us = 0; size > 2; now_us += US_PER_S) {
        size_t length = (size_t)data[0] << 8 | data[1];
        if (length == 0 || length > size - 2)
            length = size - 2;
        uint8_t *frame = malloc(length);
        struct packet_summary reported;
        if (frame == NULL)
            break;
        memcpy(frame, data + 2, length);
        const uint8_t from = frame[0] & 1;
        if (traffic_sample_packet(&traffic, now_us, from, !from, frame, length, &reported)) {
            ENSURE(is_plain(reported.name) && is_plain(reported.detail));
            ENSURE(reported.packets > 0 && reported.bytes >= length);
        }
        free(frame);
        data += 2 + length;
        size -= 2 + length;
    }
    return 0;
}
