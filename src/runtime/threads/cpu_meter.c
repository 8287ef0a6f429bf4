/* Measures the time spent waiting for a CPU.
 *
 * Linux accounts the time for which each thread was runnable but not running (`schedstat`).  A
 * reading visits the root process and all its descendants.  A process started since the last
 * reading counts with all its waiting; one that has also exited is missed, but cannot have waited
 * long.
 *
 * The measured processes also wait for each other whenever more of them wake than there are cores.
 * That is a normal cost of the cluster, so waiting counts only under contention: other processes
 * use a large share of the cores, a hypervisor or a quota withholds them, or the measured processes
 * have starved each other for seconds.
 *
 * Without `schedstat`, the lateness of a timer is used instead.
 */
#include "runtime/threads/cpu_meter.h"

#include <dirent.h>
#include <inttypes.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/cgroup.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/thread_files.h"

#define STARVED_NS (2 * NS_PER_S)        /* longer than the burst in which nodes start */
#define BACKLOG_NS NS_PER_S              /* saturation for this long means a growing backlog */
#define TIMER_SLACK_NS (5 * NS_PER_MS)   /* normal timer lateness on an idle machine */
#define SUSPENDED_NS (2 * NS_PER_S)      /* greater lateness means that the process was suspended */
#define INTERVAL_MIN_NS (50 * NS_PER_MS) /* CPU ticks are too coarse for shorter intervals */
enum {
    CONTENDED_PERCENT = 35, /* share of the cores used by other processes */
    SATURATED_PERCENT = 95, /* total share, if other clusters share the cores */
    WITHHELD_PERCENT = 25,  /* share of the time lost to a hypervisor or a quota */
    DEPTH_MAX = 64,         /* of the tree of processes */
};

static bool expects_shared_cores; /* set before any thread starts */

/* Fields of /proc/PID/stat. */
struct process_stat {
    int64_t cpu_ns; /* including reaped children */
    int64_t resident_bytes;
    size_t threads;
};

struct metered_thread {
    struct thread_files files;
    struct process_stat process;
    int64_t ran_ns, waited_ns; /* the kernel's totals */
    int64_t unaccounted_ns;    /* ongoing wait, counted here but not yet by the kernel */
    bool is_runnable;          /* was seen runnable, and has not run since */
    bool has_run;              /* between the last two readings */
    bool is_parent;            /* had children at the last reading */
};

/* The result of one reading. */
struct reading {
    struct cpu_totals totals;
    int64_t elapsed_ns; /* since the previous reading */
    int64_t ran_ns;     /* CPU time of the threads found, in that interval */
    int64_t waited_ns;  /* waits that can have delayed a message; see read_process() */
    int64_t longest_ns; /* longest wait of a single thread */
};

/* ---- kernel files ---- */

static int64_t number_after(const char *text, const char *key) {
    const char *at = strstr(text, key);
    return at != NULL ? strtoll(at + strlen(key), NULL, 10) : 0;
}

/* Returns the sum of `count` numeric fields of a line, after skipping `skipped` fields. */
static int64_t sum_of_fields(const char *line, int skipped, int count) {
    int64_t sum = 0;
    for (int i = 0; i < skipped + count; i++) {
        line += strspn(line, " ");
        if (i >= skipped)
            sum += strtoll(line, NULL, 10);
        line += strcspn(line, " \n");
    }

    return sum;
}

/* Like sum_of_fields(), converting clock ticks to nanoseconds. */
static int64_t sum_of_ticks_ns(const char *line, int skipped, int count) {
    return sum_of_fields(line, skipped, count) * (NS_PER_S / sysconf(_SC_CLK_TCK));
}

/* Returns the fields of a `stat` file from the state on.  The name before them may have blanks. */
static const char *stat_fields(const char *stat) {
    const char *name_end = strrchr(stat, ')');
    return name_end != NULL && name_end[1] == ' ' ? name_end + 2 : "";
}

/* Adds up the lines of /proc/stat for the cores that we may use. */
static void read_cores(struct cpu_totals *out) {
#ifdef __linux__
    enum { USER = 1, INTERRUPTS = 6, STOLEN = 8 }; /* field indexes */
    char line[256];
    cpu_set_t affinity;
    FILE *file =
        sched_getaffinity(0, sizeof affinity, &affinity) == 0 ? fopen("/proc/stat", "re") : NULL;
    if (file == NULL)
        return;

    while (fgets(line, sizeof line, file) != NULL && text_starts_with(line, "cpu")) {
        const size_t core = strtoul(line + strlen("cpu"), NULL, 10);
        if (text_starts_with(line, "cpu ") || !CPU_ISSET(core, &affinity))
            continue;

        out->cores++;
        out->used_ns += sum_of_ticks_ns(line, USER, 3) + sum_of_ticks_ns(line, INTERRUPTS, 2);
        out->stolen_ns += sum_of_ticks_ns(line, STOLEN, 1);
    }

    fclose(file);
#else
    (void)out;
#endif
}

/* Returns how long the cgroup has been throttled.  cgroup v1 and v2 use different units. */
static int64_t read_throttled_ns(const char *path) {
    char stat[1024];
    if (path[0] == '\0' || !sys_read_file(path, stat, sizeof stat))
        return 0;
    return number_after(stat, "throttled_time ") + 1000 * number_after(stat, "throttled_usec ");
}

/* Remembers the first cgroup that has a CPU quota. */
static void find_quota(void *context, const char *group) {
    struct cpu_meter *self = context;
    char path[sizeof self->cgroup_stat_path], stat[1024];
    if (self->cgroup_stat_path[0] == '\0' &&
        text_format_exact(path, sizeof path, "%s/cpu.stat", group) &&
        sys_read_file(path, stat, sizeof stat) && number_after(stat, "nr_periods ") > 0)
        memcpy(self->cgroup_stat_path, path, sizeof path);
}

/* ---- threads and processes ---- */

static int compare_threads(const void *a, const void *b) {
    const struct thread_files *one = &((const struct metered_thread *)a)->files,
                              *other = &((const struct metered_thread *)b)->files;
    if (one->process != other->process)
        return one->process > other->process ? 1 : -1;
    return (one->thread > other->thread) - (one->thread < other->thread);
}

static size_t thread_count(const struct buffer *threads) {
    return buffer_bytes(threads) / sizeof(struct metered_thread);
}

/* The pointer is valid until a thread is added. */
static struct metered_thread *thread_at(const struct buffer *threads, size_t index) {
    return (struct metered_thread *)threads->data + index;
}

/* Empties a list, and closes the files that it still owns. */
static void clear_threads(struct buffer *threads) {
    for (size_t i = 0; i < thread_count(threads); i++)
        thread_files_close(&thread_at(threads, i)->files);
    threads->end = 0;
}

/* Returns the index of a process's first thread in a sorted list, or its insertion point. */
static size_t find_process(const struct buffer *threads, long process) {
    size_t low = 0, high = thread_count(threads);
    while (low < high) {
        const size_t middle = (low + high) / 2;
        if (thread_at(threads, middle)->files.process < process)
            low = middle + 1;
        else
            high = middle;
    }

    return low;
}

/* The result of a reading for one process. */
struct process_reading {
    long process;
    size_t first;               /* index of its first thread in the meter */
    bool has_changed;           /* a thread has run or exited */
    int64_t ran_ns;             /* CPU time since the last reading */
    int64_t sum_ns, longest_ns; /* of the threads' waits */
};

/* Adds a thread's waiting time since `before` to *out, and stores the thread for the next reading.
 * Takes ownership of its files.
 *
 * The kernel accounts a wait only when it ends, so a thread that was runnable at the last reading
 * and has not run since has waited for the whole interval.
 */
static void read_thread(struct cpu_meter *self, struct metered_thread *before, int64_t elapsed_ns,
                        struct process_reading *out) {
    struct metered_thread now = { .files = before->files, .is_parent = before->is_parent };
    char text[512], *rest;
    const bool exists = thread_files_read(&now.files, THREAD_SCHEDSTAT, text, sizeof text);
    before->files = thread_files_init(now.files.process, now.files.thread, false);

    now.ran_ns = strtoll(text, &rest, 10);
    now.waited_ns = strtoll(rest, NULL, 10);
    now.has_run = now.ran_ns != before->ran_ns || now.waited_ns != before->waited_ns;
    int64_t waited_ns = now.waited_ns - before->waited_ns - before->unaccounted_ns;
    if (!now.has_run && before->is_runnable) {
        waited_ns = elapsed_ns;
        now.unaccounted_ns = before->unaccounted_ns + waited_ns;
        now.is_runnable = true;
    } else if (!now.has_run && self->was_contended) {
        now.is_runnable = thread_files_read(&now.files, THREAD_STAT, text, sizeof text) &&
                          stat_fields(text)[0] == 'R';
    }

    if (!exists) {
        thread_files_close(&now.files);
        out->has_changed = true;
        return;
    }

    buffer_add(&self->threads, &now, sizeof now);
    out->has_changed |= now.has_run;
    out->ran_ns += time_max(now.ran_ns - before->ran_ns, 0);
    out->sum_ns += time_max(waited_ns, 0);
    out->longest_ns = time_max(out->longest_ns, waited_ns);
}

/* Reads the threads of a process that are not in the visit yet. */
static void read_new_threads(struct cpu_meter *self, int64_t elapsed_ns,
                             struct process_reading *out) {
    char path[40];
    ENSURE(text_format_exact(path, sizeof path, "/proc/%ld/task", out->process));
    DIR *dir = opendir(path);
    if (dir == NULL)
        return;

    /* Caching descriptors pays off for this process's many descendants.  Other meters are seldom
     * read. */
    const bool keeps_open = self->root_pid == getpid() && out->process != self->root_pid;
    const size_t known = thread_count(&self->threads) - out->first;
    for (const struct dirent *entry; (entry = readdir(dir)) != NULL;) {
        const long id = strtol(entry->d_name, NULL, 10);
        struct metered_thread thread = { .files = thread_files_init(out->process, id, keeps_open) };
        const bool is_known = known > 0 && bsearch(&thread, thread_at(&self->threads, out->first),
                                                   known, sizeof thread, compare_threads) != NULL;
        if (id > 0 && !is_known)
            read_thread(self, &thread, elapsed_ns, out);
    }

    closedir(dir);
}

/* Returns zeroes if the thread's process is gone. */
static struct process_stat read_process_stat(struct metered_thread *thread) {
    enum { CPU_TIMES = 11, THREADS = 17, RESIDENT_PAGES = 21 }; /* field indexes after the state */
    char stat[512];
    (void)thread_files_read(&thread->files, THREAD_PROCESS_STAT, stat, sizeof stat);

    const char *fields = stat_fields(stat);
    return (struct process_stat){
        .cpu_ns = sum_of_ticks_ns(fields, CPU_TIMES, 4),
        .resident_bytes = sum_of_fields(fields, RESIDENT_PAGES, 1) * sysconf(_SC_PAGESIZE),
        .threads = (size_t)sum_of_fields(fields, THREADS, 1),
    };
}

/* Reads all threads of a process, and returns its `stat`, which is reread only if a thread has run.
 * Its thread count reveals new threads. */
static struct process_stat read_threads(struct cpu_meter *self, int64_t elapsed_ns,
                                        struct process_reading *out) {
    const size_t from = find_process(&self->previous_threads, out->process),
                 until = find_process(&self->previous_threads, out->process + 1);
    for (size_t i = from; i < until; i++)
        read_thread(self, thread_at(&self->previous_threads, i), elapsed_ns, out);

    if (thread_count(&self->threads) == out->first)
        read_new_threads(self, elapsed_ns, out);
    if (thread_count(&self->threads) == out->first)
        return (struct process_stat){};

    struct metered_thread *first = thread_at(&self->threads, out->first);
    const size_t count = thread_count(&self->threads) - out->first;
    qsort(first, count, sizeof *first, compare_threads);
    const struct process_stat stat = from == until || out->has_changed
                                         ? read_process_stat(first)
                                         : thread_at(&self->previous_threads, from)->process;
    if (stat.threads != count)
        read_new_threads(self, elapsed_ns, out);

    return stat;
}

/* A process that is reparented during a reading may be found twice. */
static bool was_visited(const struct cpu_meter *self, long process) {
    for (size_t i = 0; i < thread_count(&self->threads); i++) {
        if (thread_at(&self->threads, i)->files.process == process)
            return true;
    }

    return false;
}

static void read_process(struct cpu_meter *self, long process, int depth, struct reading *out);

/* Reads the child processes of a thread.  A thread that had none and has not run still has none,
 * unless it is the main thread, which inherits those of other threads. */
static void read_children(struct cpu_meter *self, struct metered_thread *thread, int depth,
                          struct reading *out) {
    const bool is_main = thread->files.thread == thread->files.process;
    if (depth == DEPTH_MAX || !(is_main || thread->has_run || thread->is_parent))
        return;

    char list[2048], *at = list;
    thread->is_parent = thread_files_read(&thread->files, THREAD_CHILDREN, list, sizeof list);

    /* Each pid is followed by a blank; one without it was truncated. */
    for (long child; (child = strtol(at, &at, 10)) > 0 && *at == ' ';) {
        if (!was_visited(self, child))
            read_process(self, child, depth + 1, out);
    }
}

/* Adds a process and its descendants to a reading. */
static void read_process(struct cpu_meter *self, long process, int depth, struct reading *out) {
    struct process_reading visit = { .process = process, .first = thread_count(&self->threads) };
    const struct process_stat stat = read_threads(self, out->elapsed_ns, &visit);
    out->totals.tree_cpu_ns += stat.cpu_ns;
    out->totals.resident_bytes += stat.resident_bytes;
    out->ran_ns += visit.ran_ns;

    /* Waits add up as a message passes from node to node.  The threads of one server mostly wait in
     * parallel, but the threads of this process are nodes themselves. */
    out->waited_ns += depth == 0 && process == getpid() ? visit.sum_ns : visit.longest_ns;
    out->longest_ns = time_max(out->longest_ns, visit.longest_ns);

    const size_t end = thread_count(&self->threads);
    for (size_t i = visit.first; i < end; i++) {
        thread_at(&self->threads, i)->process = stat;
        read_children(self, thread_at(&self->threads, i), depth, out);
    }
}

static struct reading read_all(struct cpu_meter *self) {
    struct reading reading = { .totals.real_ns = sys_real_ns() };
    reading.elapsed_ns = reading.totals.real_ns - self->totals.real_ns;
    reading.totals.throttled_ns = read_throttled_ns(self->cgroup_stat_path);
    read_cores(&reading.totals);

    const struct buffer spare = self->previous_threads;
    self->previous_threads = self->threads;
    self->threads = spare;
    read_process(self, self->root_pid, 0, &reading);
    clear_threads(&self->previous_threads);
    if (thread_count(&self->threads) > 0)
        qsort(self->threads.data, thread_count(&self->threads), sizeof(struct metered_thread),
              compare_threads);

    return reading;
}

/* ---- contention ---- */

/* Returns how long each core, on average, was withheld by a hypervisor since the last reading. */
static int64_t stolen_ns(const struct cpu_meter *self, const struct cpu_totals *now) {
    return now->cores > 0 ? (now->stolen_ns - self->totals.stolen_ns) / now->cores : 0;
}

/* Returns true if something else has competed for the cores since the last reading, or if that is
 * unknown. */
static bool is_contended(const struct cpu_meter *self, const struct reading *reading) {
    const struct cpu_totals *before = &self->totals, *now = &reading->totals;
    if (now->cores == 0)
        return true;

    /* The total decreases when a node is killed, and is then meaningless. */
    if (reading->elapsed_ns < INTERVAL_MIN_NS || now->tree_cpu_ns < before->tree_cpu_ns)
        return self->was_contended;

    const int64_t tree_cpu_ns = time_max(now->tree_cpu_ns - before->tree_cpu_ns, reading->ran_ns);
    const int64_t others_ns = now->used_ns - before->used_ns - tree_cpu_ns;
    const int64_t withheld_ns = stolen_ns(self, now) + now->throttled_ns - before->throttled_ns;
    return 100 * others_ns >= CONTENDED_PERCENT * reading->elapsed_ns * now->cores ||
           100 * withheld_ns >= WITHHELD_PERCENT * reading->elapsed_ns;
}

/* Returns true if the cores were nearly saturated since the last reading, or the quota was
 * exhausted. */
static bool is_saturated(const struct cpu_meter *self, const struct reading *reading) {
    const struct cpu_totals *before = &self->totals, *now = &reading->totals;
    const int64_t busy_ns = now->used_ns - before->used_ns + now->stolen_ns - before->stolen_ns;
    return 100 * busy_ns >= SATURATED_PERCENT * reading->elapsed_ns * now->cores ||
           now->throttled_ns > before->throttled_ns;
}

void cpu_meter_expect_shared_cores(void) {
    expects_shared_cores = true;
}

struct cpu_totals cpu_meter_read_cores(void) {
    struct cpu_totals totals = { .real_ns = sys_real_ns() };
    read_cores(&totals);
    return totals;
}

void cpu_meter_open_process(struct cpu_meter *self, long process) {
    char text[128];
    *self = (struct cpu_meter){ .root_pid = process, .was_contended = true };

    /* Without scheduler statistics, the file is missing or holds zeroes. */
    self->has_schedstat = sys_read_file("/proc/self/schedstat", text, sizeof text) &&
                          !text_starts_with(text, "0 0 0") &&
                          access("/proc/thread-self/children", R_OK) == 0;
    if (!self->has_schedstat)
        return;

    cgroup_walk(find_quota, self);
    self->totals = read_all(self).totals;
}

void cpu_meter_close(struct cpu_meter *self) {
    clear_threads(&self->threads);
    free(self->threads.data);
    free(self->previous_threads.data);
    *self = (struct cpu_meter){};
}

void cpu_meter_add_lateness(struct cpu_meter *self, int64_t late_ns) {
    if (late_ns > TIMER_SLACK_NS && late_ns < SUSPENDED_NS)
        self->late_ns += late_ns;
}

int64_t cpu_meter_read_contention_ns(struct cpu_meter *self) {
    const int64_t late_ns = self->late_ns;
    self->late_ns = 0;
    if (!self->has_schedstat)
        return late_ns;

    const struct reading reading = read_all(self);
    const int64_t waited_ns = (expects_shared_cores ? reading.longest_ns : reading.waited_ns) +
                              stolen_ns(self, &reading.totals);
    const bool is_starved = 2 * reading.longest_ns >= reading.elapsed_ns;
    self->starved_ns = is_starved ? self->starved_ns + reading.elapsed_ns : 0;
    self->saturated_ns = is_saturated(self, &reading) ? self->saturated_ns + reading.elapsed_ns : 0;
    self->was_contended = is_contended(self, &reading);
    self->totals = reading.totals;

    const bool is_brief = expects_shared_cores && self->saturated_ns < BACKLOG_NS &&
                          2 * waited_ns < reading.elapsed_ns;
    const bool counts = (self->was_contended && !is_brief) || self->starved_ns >= STARVED_NS;
    return counts ? time_min(waited_ns, reading.elapsed_ns) : 0;
}

int64_t cpu_meter_read_wait_ns(struct cpu_meter *self) {
    if (!self->has_schedstat)
        return 0;

    const struct reading reading = read_all(self);
    self->totals = reading.totals;
    return reading.waited_ns;
}
