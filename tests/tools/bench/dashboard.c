/* Benchmarks the dashboard against htop and btop on a 120 x 40 terminal: CPU share, bytes per
 * second, time to first paint, and key-to-paint latency.
 *
 * The idle measurement has an elected leader, heartbeats and no key presses.  A paint ends at the
 * last byte before the first pause of QUIET_MS.  Keys are timed with the cluster's clock paused,
 * because an animation frame would otherwise count as the response.  htop repaints every 1.5 s
 * regardless of keys, and btop every 2 s.  Programs that are not installed are skipped.
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "tty/lib_pty.h"

enum {
    STARTS = 5,
    REST_MS = 10000,
    PRESSES = 20,
    QUIET_MS = 15,          /* shorter than the gap between frames */
    FRAME_BYTES_MIN = 1000, /* more than any terminal setup sequence */
    RESPONSE_MS = 2000,     /* timeout for the response to a key */
    SETTLE_MS = 10000,      /* ten nodes take 8 s to elect at display speed */
};

struct cost {
    double cpu_percent, bytes_per_s, first_ms, key_ms; /* negative: not measured */
};

static struct pty pty;

static int64_t clock_ns(clockid_t clock) {
    struct timespec now;
    if (clock_gettime(clock, &now) != 0)
        return -1;
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

static int64_t now_ns(void) {
    return clock_ns(CLOCK_MONOTONIC);
}

/* Returns the user and system time of all threads of the process, or -1 if unavailable. */
static int64_t cpu_ns(pid_t process) {
    clockid_t clock;
    return clock_getcpuclockid(process, &clock) == 0 ? clock_ns(clock) : -1;
}

/* Returns the number of bytes read within `ms`, or -1 if the terminal is closed. */
static ssize_t read_output(int ms) {
    char bytes[1 << 16];
    struct pollfd wait = { .fd = pty.master, .events = POLLIN };
    if (poll(&wait, 1, ms) <= 0)
        return 0;
    const ssize_t count = read(pty.master, bytes, sizeof bytes);
    if (count < 0 && (errno == EAGAIN || errno == EINTR))
        return 0;
    return count > 0 ? count : -1;
}

/* Reads output for `ms` and returns the number of bytes. */
static int64_t read_output_for(int64_t ms) {
    const int64_t end = now_ns() + ms * 1000000;
    int64_t total = 0;
    for (int64_t left = ms; left > 0; left = (end - now_ns()) / 1000000) {
        const ssize_t count = read_output((int)left);
        if (count < 0)
            break;
        total += count;
    }
    return total;
}

/* Returns the milliseconds from `start` to the end of a frame of at least bytes_min bytes, or a
 * negative value on timeout. */
static double frame_ms(int64_t start, int64_t bytes_min, int64_t timeout_ms) {
    int64_t total = 0, last = -1;
    while (now_ns() - start < timeout_ms * 1000000) {
        const ssize_t count = read_output(QUIET_MS);
        if (count < 0)
            return -1;
        if (count == 0 && total >= bytes_min)
            break;
        if (count > 0)
            last = now_ns();
        total += count;
    }
    return total >= bytes_min ? (double)(last - start) / 1e6 : -1;
}

static int compare_doubles(const void *a, const void *b) {
    const double x = *(const double *)a, y = *(const double *)b;
    return x < y ? -1 : x > y;
}

static double median(double *values, int count) {
    if (count == 0)
        return -1;
    qsort(values, (size_t)count, sizeof values[0], compare_doubles);
    return values[count / 2];
}

/* Starts the program.  Returns the time from the fork to the end of its first frame. */
static double begin(const char *const *args) {
    const struct pty_options setting = { .rows = 40, .cols = 120 };
    const int64_t start = now_ns();
    pty_start(&pty, &setting, args);
    return frame_ms(start, FRAME_BYTES_MIN, PTY_TIMEOUT_MS);
}

static void end(void) {
    (void)kill(pty.child, SIGTERM);
    (void)pty_end(&pty);
    pty_close(&pty);
}

static double first_paint(const char *const *args) {
    double times[STARTS];
    int count = 0;
    for (int i = 0; i < STARTS; i++) {
        const double ms = begin(args);
        if (ms >= 0)
            times[count++] = ms;
        end();
    }
    return median(times, count);
}

static double key_to_paint(const char *pause) {
    double times[PRESSES];
    int count = 0;
    pty_type(&pty, pause);
    (void)read_output_for(500);
    for (int i = 0; i < PRESSES; i++) {
        const int64_t start = now_ns();
        if (write(pty.master, "\t", 1) != 1)
            break;
        const double ms = frame_ms(start, 1, RESPONSE_MS);
        if (ms >= 0)
            times[count++] = ms;
        (void)read_output_for(100);
    }
    /* A median of only the answered key presses would be too optimistic. */
    return count == PRESSES ? median(times, count) : -1;
}

/* `pause` holds the keys that stop the animation. */
static struct cost measure(const char *path, const char *const *args, const char *pause) {
    struct cost cost = { -1, -1, -1, -1 };
    setenv("RINGLEADER", path, 1);
    cost.first_ms = first_paint(args);
    if (cost.first_ms < 0)
        return cost;
    (void)begin(args);
    (void)read_output_for(SETTLE_MS);
    const int64_t from = now_ns(), cpu_from = cpu_ns(pty.child);
    const int64_t bytes = read_output_for(REST_MS);
    const int64_t took = now_ns() - from, cpu_to = cpu_ns(pty.child);
    if (pty_is_alive(&pty)) {
        cost.bytes_per_s = (double)bytes * 1e9 / (double)took;
        if (cpu_from >= 0)
            cost.cpu_percent = (double)(cpu_to - cpu_from) * 100 / (double)took;
        cost.key_ms = key_to_paint(pause);
    }
    end();
    return cost;
}

static bool find(const char *name, char *out, size_t size) {
    const char *path = getenv("PATH");
    while (path != NULL && *path != '\0') {
        const size_t length = strcspn(path, ":");
        const int wrote = snprintf(out, size, "%.*s/%s", (int)length, path, name);
        if (wrote > 0 && (size_t)wrote < size && access(out, X_OK) == 0)
            return true;
        path += length + (path[length] == ':');
    }
    return false;
}

/* ringleader first, then the programs that it is compared with. */
enum { FIVE, TEN, HTOP, BTOP, PROGRAMS };
static const char *const names[PROGRAMS] = { "5 nodes", "10 nodes", "htop", "btop" };

static void row(const char *label, const char *unit, const double value[PROGRAMS],
                const char *how) {
    printf("dashboard, %s |", label);
    for (int i = 0; i < PROGRAMS; i++) {
        printf(" %s ", names[i]);
        if (value[i] < 0)
            printf("not measured,");
        else
            printf(value[i] < 10 ? "%.2f %s," : "%.0f %s,", value[i], unit);
    }
    for (int i = HTOP; i < PROGRAMS; i++) {
        if (value[FIVE] < 0 || value[TEN] < 0 || value[i] <= 0)
            continue;
        printf(" / %s %.2f %.2f", names[i], value[FIVE] / value[i], value[TEN] / value[i]);
    }
    printf(" | %s\n", how);
}

int main(void) {
    const char *const five[] = { "-n", "5", NULL }, *const ten[] = { "-n", "10", NULL };
    const char *const none[] = { NULL };
    const char *program = getenv("RINGLEADER");
    char *ringleader = strdup(program != NULL ? program : "build/ringleader"), path[4096];

    struct cost cost[PROGRAMS];
    cost[FIVE] = measure(ringleader, five, " ");
    cost[TEN] = measure(ringleader, ten, " ");
    for (int i = HTOP; i < PROGRAMS; i++) {
        cost[i] = (struct cost){ -1, -1, -1, -1 };
        if (find(names[i], path, sizeof path))
            cost[i] = measure(path, none, "");
    }
    free(ringleader);
#define COLUMN(field)                                                                              \
    (const double[]){ cost[FIVE].field, cost[TEN].field, cost[HTOP].field, cost[BTOP].field }
    row("CPU at rest", "% of a core", COLUMN(cpu_percent), "10 s, user and system, all threads");
    row("written at rest", "bytes/s", COLUMN(bytes_per_s), "10 s on a terminal of 120x40");
    row("first paint", "ms", COLUMN(first_ms), "fork to the end of the first frame, median of 5");
    row("key to paint", "ms", COLUMN(key_ms), "Tab, paused, to the end of its frame, median of 20");
#undef COLUMN
    return 0;
}
