/* A node for tests/systems/clocks.txt.  It waits for a time of day in every way that Linux
 * has, and reads the time in every way.  It writes its results to its log, and its progress to
 * the file `role`.  Nothing here depends on speed: a wait must only end, and never too early. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <mqueue.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define MS INT64_C(1000000)
#define HOUR (3600000 * MS)

/* A running timer of timer_create() does not follow a step, so that one comes last. */
enum way { CONDITION, SEMAPHORE, PI_MUTEX, WAITV, QUEUE, SLEEP, TIMERFD, POSIX_TIMER, WAYS };
static const char *const names[WAYS] = { "condition", "semaphore", "pi-mutex", "futex_waitv",
                                         "mq",        "sleep",     "timerfd",  "timer_create" };

static int64_t deadline_ns;
static pthread_mutex_t held;
static pthread_t threads[WAYS];

static int64_t now_ns(clockid_t clock) {
    struct timespec now;
    clock_gettime(clock, &now);
    return now.tv_sec * 1000 * MS + now.tv_nsec;
}

static struct timespec timespec_of(int64_t ns) {
    return (struct timespec){ ns / (1000 * MS), ns % (1000 * MS) };
}

static void wait_for_timerfd(clockid_t clock, int64_t until_ns) {
    uint64_t expirations;
    const int fd = timerfd_create(clock, 0);
    timerfd_settime(fd, TFD_TIMER_ABSTIME,
                    &(struct itimerspec){ .it_value = timespec_of(until_ns) }, NULL);
    (void)!read(fd, &expirations, sizeof expirations);
    close(fd);
}

static void *waiter(void *argument) {
    const enum way way = (enum way)(intptr_t)argument;
    const struct timespec until = timespec_of(deadline_ns);
    pthread_cond_t condition = PTHREAD_COND_INITIALIZER;
    pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    uint32_t word = 0;
    const uint64_t futex[3] = { 0, (uintptr_t)&word, 2 /* 32 bits */ };
    char message[8192];
    sem_t semaphore;
    sigset_t alarm;
    timer_t timer;

    if (way == CONDITION) {
        pthread_mutex_lock(&mutex);
        while (pthread_cond_timedwait(&condition, &mutex, &until) == 0)
            continue;
    } else if (way == SEMAPHORE) {
        sem_init(&semaphore, 0, 0);
        sem_timedwait(&semaphore, &until);
    } else if (way == PI_MUTEX) {
        pthread_mutex_timedlock(&held, &until);
    } else if (way == WAITV && syscall(449, NULL, 0, 0, NULL, 0) < 0 && errno != ENOSYS) {
        syscall(449, futex, 1, 0, &until, CLOCK_REALTIME);
    } else if (way == QUEUE && mq_open("/waits", O_RDONLY | O_CREAT, 0600, NULL) >= 0) {
        mq_timedreceive(mq_open("/waits", O_RDONLY), message, sizeof message, NULL, &until);
    } else if (way == TIMERFD) {
        wait_for_timerfd(CLOCK_REALTIME, deadline_ns);
    } else if (way == POSIX_TIMER) {
        sigemptyset(&alarm);
        sigaddset(&alarm, SIGALRM);
        timer_create(CLOCK_REALTIME, NULL, &timer);
        timer_settime(timer, TIMER_ABSTIME, &(struct itimerspec){ .it_value = until }, NULL);
        sigwait(&alarm, &(int){ 0 });
    } else { /* also for what this kernel lacks */
        clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &until, NULL);
    }

    /* A timerfd is rearmed at a step, which may cost it some microseconds. */
    if (now_ns(CLOCK_REALTIME) < deadline_ns - MS)
        printf("%s ended too early\n", names[way]);
    return NULL;
}

static void *monotonic_waiter(void *unused) {
    wait_for_timerfd(CLOCK_MONOTONIC, now_ns(CLOCK_MONOTONIC) + HOUR);
    printf("the monotonic clock has jumped\n");
    return unused;
}

static void set_role(const char *role) {
    FILE *file = fopen("role.new", "w");
    fprintf(file, "%s\n", role);
    fclose(file);
    rename("role.new", "role");
}

/* Waits in each of the first `ways` ways, and meanwhile reports `role`, unless it is NULL. */
static void wait_in(int ways, int64_t span_ns, const char *role) {
    deadline_ns = now_ns(CLOCK_REALTIME) + span_ns;
    for (intptr_t way = 0; way < ways; way++)
        pthread_create(&threads[way], NULL, waiter, (void *)way);
    if (role != NULL)
        set_role(role);
    for (int way = 0; way < ways; way++)
        pthread_join(threads[way], NULL);
}

/* Prints the hours by which each reading is ahead of a new file's time, which stays true. */
static void print_readings(const char *who) {
    struct timespec raw;
    struct timeval fine, raw_fine;
    struct stat file;
    fstat(fileno(tmpfile()), &file);
    gettimeofday(&fine, NULL);
    syscall(SYS_clock_gettime, CLOCK_REALTIME, &raw);
    syscall(SYS_gettimeofday, &raw_fine, NULL);

    const int64_t seconds[] = { now_ns(CLOCK_REALTIME) / 1000 / MS,
                                now_ns(CLOCK_REALTIME_COARSE) / 1000 / MS,
                                fine.tv_sec,
                                time(NULL),
                                raw.tv_sec,
                                raw_fine.tv_sec,
                                syscall(SYS_time, NULL) };
    printf("%s:", who);
    for (size_t i = 0; i < sizeof seconds / sizeof seconds[0]; i++)
        printf(" %+.0f", (double)(seconds[i] - file.st_mtime + 600) / 3600);
    printf("\n");
}

int main(void) {
    pthread_mutexattr_t inherits;
    pthread_t monotonic;
    sigset_t alarm;
    setvbuf(stdout, NULL, _IOLBF, 0);
    if (chdir(getenv("NODE_DIR")) != 0)
        return 1;

    print_readings("at the start");
    if (access("role", F_OK) == 0) {
        set_role(mkdir("revived", 0700) == 0 ? "again" : "last");
        return pause();
    }

    /* Like a daemon that guards secrets, it closes its /proc/PID/mem.  Its child does the work. */
    prctl(PR_SET_DUMPABLE, 0);
    if (fork() > 0)
        return wait(NULL);

    sigemptyset(&alarm);
    sigaddset(&alarm, SIGALRM);
    sigprocmask(SIG_BLOCK, &alarm, NULL);
    pthread_mutexattr_init(&inherits);
    pthread_mutexattr_setprotocol(&inherits, PTHREAD_PRIO_INHERIT);
    pthread_mutex_init(&held, &inherits);
    pthread_mutex_lock(&held);
    pthread_create(&monotonic, NULL, monotonic_waiter, NULL);

    wait_in(POSIX_TIMER, HOUR, "first");
    print_readings("after a step forward");
    wait_in(WAYS, 100 * MS, NULL);

    /* A step back makes these longer.  They end with the next step forward. */
    wait_in(POSIX_TIMER, 1000 * MS, "second");
    wait_in(1, deadline_ns + HOUR / 2 - now_ns(CLOCK_REALTIME), NULL);
    set_role("third");
    while (now_ns(CLOCK_REALTIME) > deadline_ns - 3 * HOUR)
        nanosleep(&(struct timespec){ 0, 10 * MS }, NULL);

    print_readings("behind");
    wait_in(WAYS, 100 * MS, NULL);
    set_role("done");
    return pause();
}
