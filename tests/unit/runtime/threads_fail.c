/* threads: it runs under ThreadSanitizer, too. */
/* Tests that a failure to get a thread, memory or a descriptor gives a clear error and leaks
 * nothing. */
#include <errno.h>
#include <stdatomic.h>
#include <sys/resource.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/node_threads.h"

#include "unit/threads_fixture.h"

/* tests/tests.mk makes the linker wrap these calls.  The call that counts down to 0 fails. */
static atomic_int countdown;
static atomic_bool no_thread; /* makes the next pthread_create() fail */

int __real_pthread_create(pthread_t *, const pthread_attr_t *, void *(*)(void *), void *);
void *__real_calloc(size_t, size_t), *__real_realloc(void *, size_t);
typeof(__real_pthread_create) __wrap_pthread_create;
typeof(__real_calloc) __wrap_calloc;
typeof(__real_realloc) __wrap_realloc;

int __wrap_pthread_create(pthread_t *out, const pthread_attr_t *how, void *(*run)(void *),
                          void *arg) {
    if (atomic_exchange(&no_thread, false))
        return EAGAIN;
    return --countdown == 0 ? EAGAIN : __real_pthread_create(out, how, run, arg);
}

void *__wrap_calloc(size_t count, size_t bytes) {
    return --countdown == 0 ? NULL : __real_calloc(count, bytes);
}

void *__wrap_realloc(void *old, size_t bytes) {
    return --countdown == 0 ? NULL : __real_realloc(old, bytes);
}

static struct err_info info;

/* Some calls happen later on other threads, so the loop ends with the first run in which no call
 * failed. */
TEST(each_thread_creation_and_each_allocation_may_fail) {
    static const char *const message[ERR_COUNT] = {
        [ERR_NO_THREAD] = "cannot start a thread for [...]fewer nodes (-n)[...]",
        [ERR_NO_MEMORY] = "out of memory for the cluster[...]ulimit -v[...]",
    };
    const struct trace_header header = header_of(4, QUORUM_ACTIVE, (struct timers){});
    const struct resources before = resources_now();
    bool seen[ERR_COUNT] = { false };
    int nth = 1;
    for (bool refused = true; refused; nth++) {
        assert_true(nth < 200);
        watch(&header);
        countdown = nth;
        enum err err = threads_open(&header, &cluster, &info);
        assert_int_equal(cluster == NULL, err != ERR_NONE);
        if (cluster != NULL) {
            while (TOTAL(EVENT_PRE_VOTE) == 0 && next_before(TIME_NEVER))
                continue;
            cluster_stop(cluster);
            run_to(TIME_NEVER);
            err = cluster->network->err;
            info = cluster->network->info;
            close_cluster();
        }
        refused = atomic_exchange(&countdown, 0) <= 0;
        if (err != ERR_NONE) { /* a failure after the last event is harmless */
            assert_true(refused && message[err] != NULL);
            EXPECT_TEXT(info.text, message[err]);
        }
        seen[err] = true;
        assert_no_leak(before);
    }
    assert_true(nth > 4 + 3); /* a thread for each node, the housekeeper, the cluster, its queue */
    assert_true(seen[ERR_NO_THREAD] && seen[ERR_NO_MEMORY]);
}

TEST(too_few_descriptors_are_an_error_that_names_the_limit) {
    const struct trace_header header = header_of(10, QUORUM_ACTIVE, (struct timers){});
    const struct resources before = resources_now();
    const int open = before.fds - 3; /* without ., .. and the directory itself */
    struct rlimit limit;
    if (before.fds < 0)
        skip();
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
    int most = open;
    for (;; most++) {
        assert_false(setrlimit(RLIMIT_NOFILE, &(struct rlimit){ (rlim_t)most, limit.rlim_max }));
        const enum err err = threads_open(&header, &cluster, &info);
        assert_false(setrlimit(RLIMIT_NOFILE, &limit));
        if (err == ERR_NONE)
            break;
        assert_int_equal(err, ERR_NO_FD);
        EXPECT_TEXT(info.text, "no file descriptor left for [...]ulimit -n[...]");
        EXPECT_TEXT(info.text, text_temp("[...]the limit is %d)[...]", most));
    }
    close_cluster();
    assert_uint_in_range(most - open, 1, 44); /* the number in the message */
    assert_no_leak(before);
}

TEST(a_revival_without_a_thread_ends_the_run_and_loses_no_event) {
    const struct resources before = resources_now();
    start(3);
    submit("kill B");
    no_thread = true;
    submit("revive B");
    run_to(TIME_NEVER);
    assert_int_equal(cluster->network->err, ERR_NO_THREAD);
    EXPECT_TEXT(cluster->network->info.text, "cannot start a thread for node B[...]");
    assert_int_equal(TOTAL(EVENT_COMMAND), 2);
    assert_int_equal(counts[EVENT_START][B], 1);
    submit("revive B"); /* too late, and harmless */
    close_cluster();
    assert_no_leak(before);
}
