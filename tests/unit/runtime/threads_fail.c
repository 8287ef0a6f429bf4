/* real time: it runs on threads. */
/* threads: it runs under ThreadSanitizer, too. */
/* Tests that a failure to get a thread or a descriptor gives a clear error and leaks nothing. */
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

/* tests/tests.mk makes the linker wrap pthread_create().  The call that counts down to 0 fails. */
static atomic_int countdown;
static atomic_bool no_thread; /* makes the next pthread_create() fail */

int __real_pthread_create(pthread_t *, const pthread_attr_t *, void *(*)(void *), void *);
typeof(__real_pthread_create) __wrap_pthread_create;

int __wrap_pthread_create(pthread_t *out, const pthread_attr_t *how, void *(*run)(void *),
                          void *arg) {
    if (atomic_exchange(&no_thread, false))
        return EAGAIN;
    return --countdown == 0 ? EAGAIN : __real_pthread_create(out, how, run, arg);
}

static struct err_info info;

TEST(each_thread_creation_may_fail) {
    const struct trace_header header = header_of(4, QUORUM_ACTIVE, (struct timers){});
    const struct resources before = resources_now();
    for (int nth = 1; nth <= 4 + 1; nth++) { /* a thread for each node, and the housekeeper */
        countdown = nth;
        assert_int_equal(threads_open(&header, &cluster, &info), ERR_NO_THREAD);
        assert_null(cluster);
        EXPECT_TEXT(info.text, "cannot start a thread for [...]fewer nodes (-n)[...]");
        assert_no_leak(before);
    }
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
