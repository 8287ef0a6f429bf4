/* Measures the waiting for a core.
 *
 * Linux sums up for each thread how long it was ready to run and did not (`schedstat`).  A thread
 * that is stopped or sleeps is not ready.  A reading visits our process and all its descendants:
 * nodes and all that runs beside them.  A process that has begun since the last reading counts
 * with all its waiting; one that has also ended since then is missed, and cannot have waited long.
 *
 * Our processes also wait for each other, whenever more of them wake than there are cores.  That is
 * part of what a cluster costs on this machine, so waiting counts only while the machine is
 * "crowded": others take a good part of our cores, a hypervisor or a quota withholds them, or our
 * own processes have starved each other for seconds.
 *
 * Where the kernel does not tell, the lateness of our own timer stands for everybody's waiting. */
#include "runtime/threads/cpu_meter.h"

#include <dirent.h>
#include <inttypes.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/thread_files.h"

#define STARVED_NS (2 * NS_PER_S)      /* longer than the burst in which nodes start */
#define BACKLOG_NS NS_PER_S            /* cores that are full for so long do not catch up */
#define TIMER_SLACK_NS (5 * NS_PER_MS) /* a timer is this late on a quiet machine, too */
#define SUSPENDED_NS (2 * NS_PER_S)    /* a timer that is later than this was stopped */
#define INTERVAL_MIN_NS                                                                            \
    (50 * NS_PER_MS) /* CPU time comes in ticks, which say nothing of less time */
enum {
    CONTENDED_PERCENT = 35, /* of our cores, taken by others */
    SATURATED_PERCENT = 95, /* taken by everybody, where others are expected */
    WITHHELD_PERCENT = 25,  /* of the time, by a hypervisor or a quota */
    DEPTH_MAX = 64,         /* of the tree of processes */
};

static bool expects_neighbours; /* set before any thread starts */

/* What the `stat` of a process says. */
struct process_stat {
    int64_t cpu_ns; /* with that of the children which it has reaped */
    int64_t resident_bytes;
    size_t threads;
};

struct metered_thread {
    struct thread_files files;
    struct process_stat process;
    int64_t ran_ns, waited_ns; /* as the kernel has summed them up */
    int64_t unaccounted_ns;    /* of a wait that lasts: counted here, but not yet by the kernel */
    bool is_runnable;          /* it was seen to be ready, and has not run since */
    bool has_run;              /* between the last two readings */
    bool is_parent;            /* it had children at the last look */
};

/* What one reading finds. */
struct reading {
    struct cpu_totals totals;
    int64_t elapsed_ns; /* since the last one */
    int64_t ran_ns;     /* the CPU time of the threads that it has found, in that time */
    int64_t waited_ns;  /* all that can have held up a message on its way: see read_process() */
    int64_t longest_ns; /* the longest that any one thread waited */
};

/* ---- the files of the kernel ---- */

/* Returns the number that follows `key` in a text, or 0. */
static int64_t number_after(const char *text, const char *key) {
    const char *at = strstr(text, key);
    return at != NULL ? strtoll(at + strlen(key), NULL, 10) : 0;
}

/* Returns the sum of `count` numbers of a line, after `skipped` of its words. */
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

/* The same for ticks of the kernel's accounts, as nanoseconds. */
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
    enum { USER = 1, INTERRUPTS = 6, STOLEN = 8 }; /* the places of words in a line */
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

/* Returns for how long a quota has held the cgroup back.  Its two versions differ in the unit. */
static int64_t read_throttled_ns(const char *path) {
    char stat[1024];
    if (path[0] == '\0' || !sys_read_file(path, stat, sizeof stat))
        return 0;
    return number_after(stat, "throttled_time ") + 1000 * number_after(stat, "throttled_usec ");
}

/* Looks for a quota in the cgroup that follows `key` in the list of ours, and in those above it,
 * up to `root`.  A container sees only some of them. */
static void find_quota(struct cpu_meter *self, const char *list, const char *key,
                       const char *root) {
    const char *group = strstr(list, key);
    if (group == NULL || self->cgroup_stat[0] != '\0')
        return;

    group += strlen(key);
    for (int length = (int)strcspn(group, "\n"); length >= 0; length--) {
        char path[sizeof self->cgroup_stat], stat[1024];
        if (group[length] != '/' && group[length] != '\n')
            continue;

        text_format(path, sizeof path, "%s%.*s/cpu.stat", root, length, group);
        if (sys_read_file(path, stat, sizeof stat) && number_after(stat, "nr_periods ") > 0) {
            text_copy(self->cgroup_stat, sizeof self->cgroup_stat, path);
            return;
        }
    }
}

/* ---- threads and processes ---- */

/* Orders threads by process, and then by their own number. */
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

/* The pointer holds until a thread is added. */
static struct metered_thread *thread_at(const struct buffer *threads, size_t index) {
    return (struct metered_thread *)(void *)threads->data + index;
}

/* Empties a list, and closes the files that it still owns. */
static void clear_threads(struct buffer *threads) {
    for (size_t i = 0; i < thread_count(threads); i++)
        thread_files_close(&thread_at(threads, i)->files);
    threads->end = 0;
}

/* Returns where the threads of a process begin in a sorted list, or would. */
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

/* What a reading finds in one process. */
struct visit {
    long process;
    size_t first;               /* its threads are those of the meter from this index on */
    bool has_changed;           /* one of them has run, or ended */
    int64_t ran_ns;             /* their CPU time since the last reading */
    int64_t sum_ns, longest_ns; /* of their waits */
};

/* Adds how long a thread has waited since it was as in `before`, and remembers it for the next
 * reading.  It takes over the thread's files.
 *
 * The kernel adds a wait to its sum when the wait is over.  A thread that was ready at the last
 * reading and has not run since has waited all that time. */
static void read_thread(struct cpu_meter *self, struct metered_thread *before, int64_t elapsed_ns,
                        struct visit *out) {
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

    /* Without memory it is left out, or the next reading would take all its past for new. */
    if (!exists || !buffer_add(&self->threads, &now, sizeof now)) {
        thread_files_close(&now.files);
        out->has_changed = true;
        return;
    }

    out->has_changed |= now.has_run;
    out->ran_ns += time_max(now.ran_ns - before->ran_ns, 0);
    out->sum_ns += time_max(waited_ns, 0);
    out->longest_ns = time_max(out->longest_ns, waited_ns);
}

/* Lists the threads of a process, and reads those that the visit lacks so far. */
static void read_new_threads(struct cpu_meter *self, int64_t elapsed_ns, struct visit *out) {
    char path[40];
    snprintf(path, sizeof path, "/proc/%ld/task", out->process);
    DIR *folder = opendir(path);
    if (folder == NULL)
        return;

    /* Open files pay for our many descendants.  Meters of other processes are seldom read. */
    const bool keeps_open = self->process == getpid() && out->process != self->process;
    const size_t known = thread_count(&self->threads) - out->first;
    for (const struct dirent *entry; (entry = readdir(folder)) != NULL;) {
        const long id = strtol(entry->d_name, NULL, 10);
        struct metered_thread thread = { .files = thread_files_init(out->process, id, keeps_open) };
        const bool is_known = known > 0 && bsearch(&thread, thread_at(&self->threads, out->first),
                                                   known, sizeof thread, compare_threads) != NULL;
        if (id > 0 && !is_known)
            read_thread(self, &thread, elapsed_ns, out);
    }

    closedir(folder);
}

/* Returns zeroes if the thread's process is gone. */
static struct process_stat read_process_stat(struct metered_thread *thread) {
    enum { CPU_TIMES = 11, THREADS = 17, RESIDENT_PAGES = 21 }; /* places after the state */
    char stat[512];
    (void)thread_files_read(&thread->files, THREAD_PROCESS_STAT, stat, sizeof stat);

    const char *fields = stat_fields(stat);
    return (struct process_stat){
        .cpu_ns = sum_of_ticks_ns(fields, CPU_TIMES, 4),
        .resident_bytes = sum_of_fields(fields, RESIDENT_PAGES, 1) * sysconf(_SC_PAGESIZE),
        .threads = (size_t)sum_of_fields(fields, THREADS, 1),
    };
}

/* Reads all threads of a process, and returns its `stat`.  That cannot have changed unless one of
 * them has run, and it tells whether there are new ones to look for. */
static struct process_stat read_threads(struct cpu_meter *self, int64_t elapsed_ns,
                                        struct visit *out) {
    const size_t from = find_process(&self->previous_threads, out->process),
                 until = find_process(&self->previous_threads, out->process + 1);
    for (size_t i = from; i < until; i++)
        read_thread(self, thread_at(&self->previous_threads, i), elapsed_ns, out);

    if (thread_count(&self->threads) == out->first)
        read_new_threads(self, elapsed_ns, out);
    if (thread_count(&self->threads) == out->first)
        return (struct process_stat){ 0 };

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

/* A process that gets another parent during a reading may be come upon twice. */
static bool was_visited(const struct cpu_meter *self, long process) {
    for (size_t i = 0; i < thread_count(&self->threads); i++) {
        if (thread_at(&self->threads, i)->files.process == process)
            return true;
    }

    return false;
}

static void read_process(struct cpu_meter *self, long process, int depth, struct reading *out);

/* Reads the processes that a thread has started.  One that had none and has not run has none now,
 * unless it is the main thread, which inherits those of others. */
static void read_children(struct cpu_meter *self, struct metered_thread *thread, int depth,
                          struct reading *out) {
    const bool is_main = thread->files.thread == thread->files.process;
    if (depth == DEPTH_MAX || !(is_main || thread->has_run || thread->is_parent))
        return;

    char list[2048], *at = list;
    thread->is_parent = thread_files_read(&thread->files, THREAD_CHILDREN, list, sizeof list);

    /* Each is followed by a blank, which the last of a list that is too long may lack. */
    for (long child; (child = strtol(at, &at, 10)) > 0 && *at == ' ';) {
        if (!was_visited(self, child))
            read_process(self, child, depth + 1, out);
    }
}

/* Adds a process and its descendants to a reading. */
static void read_process(struct cpu_meter *self, long process, int depth, struct reading *out) {
    struct visit visit = { .process = process, .first = thread_count(&self->threads) };
    const struct process_stat stat = read_threads(self, out->elapsed_ns, &visit);
    out->totals.tree_cpu_ns += stat.cpu_ns;
    out->totals.resident_bytes += stat.resident_bytes;
    out->ran_ns += visit.ran_ns;

    /* Waits add up on the way from node to node.  The threads of one server mostly wait side by
     * side, but our own are nodes themselves. */
    out->waited_ns += depth == 0 && process == getpid() ? visit.sum_ns : visit.longest_ns;
    out->longest_ns = time_max(out->longest_ns, visit.longest_ns);

    const size_t end = thread_count(&self->threads);
    for (size_t i = visit.first; i < end; i++) {
        thread_at(&self->threads, i)->process = stat;
        read_children(self, thread_at(&self->threads, i), depth, out);
    }
}

/* Takes a reading of the cores and of all our threads. */
static struct reading read_all(struct cpu_meter *self) {
    struct reading reading = { .totals.real_ns = sys_real_ns() };
    reading.elapsed_ns = reading.totals.real_ns - self->totals.real_ns;
    reading.totals.throttled_ns = read_throttled_ns(self->cgroup_stat);
    read_cores(&reading.totals);

    const struct buffer spare = self->previous_threads;
    self->previous_threads = self->threads;
    self->threads = spare;
    read_process(self, self->process, 0, &reading);
    clear_threads(&self->previous_threads);
    if (thread_count(&self->threads) > 0)
        qsort(self->threads.data, thread_count(&self->threads), sizeof(struct metered_thread),
              compare_threads);

    return reading;
}

/* ---- what counts ---- */

/* Returns how long each core, on average, was withheld by a hypervisor since the last reading. */
static int64_t stolen_ns(const struct cpu_meter *self, const struct cpu_totals *now) {
    return now->cores > 0 ? (now->stolen_ns - self->totals.stolen_ns) / now->cores : 0;
}

/* Has anybody but us made the cores scarce since the last reading?  If that is unknown, yes. */
static bool is_contended(const struct cpu_meter *self, const struct reading *reading) {
    const struct cpu_totals *before = &self->totals, *now = &reading->totals;
    if (now->cores == 0)
        return true;

    /* The total of our processes falls when a member is killed, and then says nothing. */
    if (reading->elapsed_ns < INTERVAL_MIN_NS || now->tree_cpu_ns < before->tree_cpu_ns)
        return self->was_contended;

    const int64_t tree_cpu_ns = time_max(now->tree_cpu_ns - before->tree_cpu_ns, reading->ran_ns);
    const int64_t others_ns = now->used_ns - before->used_ns - tree_cpu_ns;
    const int64_t withheld_ns = stolen_ns(self, now) + now->throttled_ns - before->throttled_ns;
    return 100 * others_ns >= CONTENDED_PERCENT * reading->elapsed_ns * now->cores ||
           100 * withheld_ns >= WITHHELD_PERCENT * reading->elapsed_ns;
}

/* Has hardly a core been idle since the last reading, or has our quota been used up? */
static bool is_saturated(const struct cpu_meter *self, const struct reading *reading) {
    const struct cpu_totals *before = &self->totals, *now = &reading->totals;
    const int64_t busy_ns = now->used_ns - before->used_ns + now->stolen_ns - before->stolen_ns;
    return 100 * busy_ns >= SATURATED_PERCENT * reading->elapsed_ns * now->cores ||
           now->throttled_ns > before->throttled_ns;
}

void cpu_meter_expect_neighbours(void) {
    expects_neighbours = true;
}

struct cpu_totals cpu_meter_read_cores(void) {
    struct cpu_totals totals = { .real_ns = sys_real_ns() };
    read_cores(&totals);
    return totals;
}

void cpu_meter_open_process(struct cpu_meter *self, long process) {
    char text[2048];
    *self = (struct cpu_meter){ .process = process, .was_contended = true };

    /* A kernel that keeps no such sums has no file, or one of zeroes. */
    self->has_schedstat = sys_read_file("/proc/self/schedstat", text, sizeof text) &&
                          !text_starts_with(text, "0 0 0") &&
                          access("/proc/thread-self/children", R_OK) == 0;
    if (!self->has_schedstat)
        return;

    (void)sys_read_file("/proc/self/cgroup", text, sizeof text);
    find_quota(self, text, ":cpu,cpuacct:", "/sys/fs/cgroup/cpu");
    find_quota(self, text, ":cpu:", "/sys/fs/cgroup/cpu");
    find_quota(self, text, "0::", "/sys/fs/cgroup");
    self->totals = read_all(self).totals;
}

void cpu_meter_close(struct cpu_meter *self) {
    clear_threads(&self->threads);
    free(self->threads.data);
    free(self->previous_threads.data);
    *self = (struct cpu_meter){ 0 };
}

void cpu_meter_add_lateness(struct cpu_meter *self, int64_t late_ns) {
    if (late_ns > TIMER_SLACK_NS && late_ns < SUSPENDED_NS)
        self->late_ns += late_ns;
}

int64_t cpu_meter_read(struct cpu_meter *self) {
    const int64_t late_ns = self->late_ns;
    self->late_ns = 0;
    if (!self->has_schedstat)
        return late_ns;

    const struct reading reading = read_all(self);
    const int64_t waited_ns = (expects_neighbours ? reading.longest_ns : reading.waited_ns) +
                              stolen_ns(self, &reading.totals);
    const bool is_starved = 2 * reading.longest_ns >= reading.elapsed_ns;
    self->starved_ns = is_starved ? self->starved_ns + reading.elapsed_ns : 0;
    self->saturated_ns = is_saturated(self, &reading) ? self->saturated_ns + reading.elapsed_ns : 0;
    self->was_contended = is_contended(self, &reading);
    self->totals = reading.totals;

    const bool is_brief =
        expects_neighbours && self->saturated_ns < BACKLOG_NS && 2 * waited_ns < reading.elapsed_ns;
    const bool counts = (self->was_contended && !is_brief) || self->starved_ns >= STARVED_NS;
    return counts ? time_min(waited_ns, reading.elapsed_ns) : 0;
}

int64_t cpu_meter_read_process(struct cpu_meter *self) {
    if (!self->has_schedstat)
        return 0;

    const struct reading reading = read_all(self);
    self->totals = reading.totals;
    return reading.waited_ns;
}
