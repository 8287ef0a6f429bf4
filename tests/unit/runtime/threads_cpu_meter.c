/* real time: it runs on threads. */
/* threads: it runs under ThreadSanitizer, too. */
/* Tests that the CPU meter, which keeps files open between readings, still notices new and ended
 * threads and processes, and closes all its descriptors. */
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include "runtime/threads/buffer.h"
#include "runtime/threads/cpu_meter.h"
#include "runtime/threads/sys.h"

#include "unit/threads_fixture.h"

static struct cpu_meter meter;

/* Takes a reading, and returns the size of its list of threads. */
static size_t listed_bytes(void) {
    (void)cpu_meter_read_contention_ns(&meter);
    return buffer_bytes(&meter.threads);
}

/* Avoids a plain fork, whose child would have a second thread under ThreadSanitizer. */
static pid_t start_idle_child(void) {
    char *const arguments[] = { (char[]){ "sleep" }, (char[]){ "60" }, NULL };
    pid_t child;
    assert_int_equal(posix_spawnp(&child, "sleep", NULL, NULL, arguments, (char *[]){ NULL }), 0);
    return child;
}

static void end_child(pid_t child) {
    assert_int_equal(kill(child, SIGKILL), 0);
    assert_int_equal(waitpid(child, NULL, 0), child);
}

static void *wait_for_lock(void *lock) {
    pthread_mutex_lock(lock);
    pthread_mutex_unlock(lock);
    return NULL;
}

TEST(the_meter_follows_threads_and_processes_and_leaks_no_descriptor) {
    const struct resources before = resources_now();
    cpu_meter_open_process(&meter, getpid());
    if (!meter.has_schedstat)
        skip();

    const size_t alone = listed_bytes();
    const pid_t first = start_idle_child();
    const size_t each = listed_bytes() - alone;
    assert_true(each > 0);

    const pid_t second = start_idle_child();
    pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    pthread_t thread;
    pthread_mutex_lock(&lock);
    assert_true(sys_start_thread(&thread, wait_for_lock, &lock));
    assert_int_equal(listed_bytes(), alone + 3 * each);

    end_child(first);
    assert_int_equal(listed_bytes(), alone + 2 * each);

    cpu_meter_close(&meter);
    end_child(second);
    pthread_mutex_unlock(&lock);
    assert_int_equal(pthread_join(thread, NULL), 0);
    assert_no_leak(before);
}
