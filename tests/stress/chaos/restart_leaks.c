/* real time: it runs on threads. */
/* threads: it runs under ThreadSanitizer, too. */
/* Tests that ten thousand kills and revivals leak no threads, descriptors or memory. */
#include <unistd.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/cluster_clock.h"

#include "unit/threads_fixture.h"

#if defined(__has_feature)
#if __has_feature(thread_sanitizer) || __has_feature(address_sanitizer)
#define SANITIZED 1
#endif
#endif
#if defined(__SANITIZE_THREAD__) || defined(__SANITIZE_ADDRESS__)
#define SANITIZED 1
#endif
#ifndef SANITIZED
#define SANITIZED 0
#endif

enum { NODES = 4, CYCLES = 10000, WARM_UP = 500, GROWTH_KB_MAX = 1024 };

/* Returns the resident memory in KB, or -1 if it is unknown or a sanitizer retains freed memory. */
static long resident_kb(void) {
    long whole, resident;
    FILE *file = SANITIZED ? NULL : fopen("/proc/self/statm", "r");
    if (file == NULL)
        return -1;
    const int got = fscanf(file, "%ld %ld", &whole, &resident);
    fclose(file);
    return got == 2 ? resident * (sysconf(_SC_PAGESIZE) / 1024) : -1;
}

TEST(restarts_leak_no_thread_no_descriptor_and_no_memory) {
    const struct resources before = resources_now();
    start(NODES);
    cluster_set_speed(cluster, SPEED_PERMILLE_MAX, TIME_NEVER, 0);
    const struct resources running = resources_now();
    long kb = -1;
    for (int i = 0; i < CYCLES; i++) {
        submit(text_temp("kill %s", node_name((uint8_t)(i % NODES))));
        submit(text_temp("revive %s", node_name((uint8_t)(i % NODES))));
        run_for(0);
        if (i == WARM_UP)
            kb = resident_kb();
    }
    assert_no_leak(running);
    if (kb >= 0)
        assert_uint_in_range(resident_kb(), 1, kb + GROWTH_KB_MAX);
    RUN_UNTIL(all_agree());
    finish();
    assert_int_equal(TOTAL(EVENT_STOP), CYCLES);
    assert_int_equal(TOTAL(EVENT_START), NODES + CYCLES);
    assert_no_leak(before);
}
