/* Decides when a cluster may start.
 *
 * The cores are never planned in full, since a failover or a restart needs more than a cluster at
 * rest.  A start is the dearest part of a run, so starts follow each other no faster than the idle
 * cores can work them off. */
#include "bench/pool/capacity.h"

#include "bench/pool/machine.h"
#include "core/base/time.h"

/* Parts of the cores. */
#define SHARE_MOST 0.75 /* for clusters that run; each disturbed run lowers it */
#define SHARE_LEAST 0.5
#define SHARE_STEP 0.04
#define SHARE_WITH_STARTS 0.9 /* with those that start */

#define RECENT_US (400 * US_PER_MS)
#define LASTING_US (5 * US_PER_S)
#define TELLING_RUN_US (2 * US_PER_S) /* less running says nothing about its cost */
#define GUESSED_START_CPU_US US_PER_S /* until one start has been seen */
#define LEAST_GAP_US (100 * US_PER_MS)

#define MIB (INT64_C(1) << 20)
#define MEMORY_FLOOR_BYTES (32 * MIB)
#define DISK_FLOOR_BYTES (4 * MIB)
#define GUESSED_BYTES (1024 * MIB) /* of memory and of disk, until one start has been seen */

/* Parts of the clusters that the cores carry. */
enum {
    LAST_FEW_PART = 8, /* so many more may run, if that saves a round */
    SPARED_PART = 4,   /* so many fewer, if that costs no round */
};

void capacity_init(struct capacity *self, int jobs, bool assumes_quiet, struct machine machine,
                   int64_t now_us) {
    *self = (struct capacity){ .jobs = jobs,
                               .assumes_quiet = assumes_quiet,
                               .first = machine,
                               .latest = machine,
                               .read_us = now_us,
                               .share = SHARE_MOST };
}

/* ---- what is learnt ---- */

/* Adds the CPU time of the last elapsed_us to a moving average over about window_us. */
static void average(double *load, int64_t cpu_us, int64_t elapsed_us, int64_t window_us) {
    *load = (*load * (double)window_us + (double)cpu_us) / (double)(window_us + elapsed_us);
}

void capacity_read(struct capacity *self, struct machine machine, struct cluster_count clusters,
                   int64_t own_cpu_us, int64_t now_us) {
    const int64_t elapsed_us = now_us - self->read_us;
    const int64_t cpu_us = time_max(machine.used_us - self->latest.used_us, 0);
    average(&self->recent_load, cpu_us, elapsed_us, RECENT_US);
    average(&self->lasting_load, cpu_us, elapsed_us, LASTING_US);
    average(&self->own_load, own_cpu_us, elapsed_us, LASTING_US);

    const int ready = clusters.running - clusters.starting;
    if (clusters.running == 0)
        self->first = machine;
    if (ready > 0 && machine.free_disk_bytes < self->first.free_disk_bytes)
        self->disk_bytes = (self->first.free_disk_bytes - machine.free_disk_bytes) / ready;

    self->has_killed = machine.memory_kills > self->latest.memory_kills;
    self->latest = machine;
    self->read_us = now_us;
}

void capacity_note_launch(struct capacity *self, int64_t cpu_us, int64_t length_us) {
    self->launch_cpu_us += cpu_us;
    self->launch_us += length_us;
}

void capacity_note_start(struct capacity *self, int64_t cpu_us, int64_t length_us) {
    self->starts++;
    self->start_cpu_us += cpu_us;
    self->start_us += length_us;
}

void capacity_note_run(struct capacity *self, int64_t cpu_us, int64_t length_us, bool is_first) {
    self->run_cpu_us += cpu_us;
    self->run_us += length_us;
    if (is_first) {
        self->whole_cpu_us += cpu_us;
        self->whole_us += length_us;
    }
}

void capacity_note_memory(struct capacity *self, int64_t bytes) {
    if (bytes > self->memory_bytes)
        self->memory_bytes = bytes;
}

void capacity_note_end(struct capacity *self, bool was_busy) {
    self->share += was_busy ? -SHARE_STEP : SHARE_STEP / 4;
    if (self->share < SHARE_LEAST)
        self->share = SHARE_LEAST;
    if (self->share > SHARE_MOST)
        self->share = SHARE_MOST;
}

/* ---- what follows from it ---- */

/* Returns how many cores our clusters may keep busy, if the machine is to be so full. */
static double cores_for_us(const struct capacity *self, double share) {
    const bool has_strangers = !self->assumes_quiet && self->lasting_load > self->own_load;
    const double left =
        share * self->latest.cores - (has_strangers ? self->lasting_load - self->own_load : 0);
    return left < share * self->latest.quota_cores ? left : share * self->latest.quota_cores;
}

static double load_of(int64_t cpu_us, int64_t length_us) {
    return length_us < TELLING_RUN_US ? 0 : (double)(cpu_us + 1) / (double)length_us;
}

/* Returns the load of one cluster that has started, or 0 while that is not known.  A cluster whose
 * leader is down costs less, but only until the repair. */
static double cluster_load(const struct capacity *self) {
    const double mean = load_of(self->run_cpu_us, self->run_us);
    const double whole = load_of(self->whole_cpu_us, self->whole_us);
    return whole > mean ? whole : mean;
}

/* Returns the width while no cluster has started, which for some systems takes long.  Running is
 * seldom dearer than the first seconds of a start, in which all programs are loaded.  Each core
 * may have one cluster in any case. */
static double early_width(const struct capacity *self) {
    const double load = load_of(self->launch_cpu_us, self->launch_us);
    const double least = self->latest.quota_cores;
    const double width = load > 0 ? cores_for_us(self, self->share) / load : 0;
    return width > least ? width : least;
}

static int whole_clusters(double width) {
    if (width < 1)
        return 1;
    return width < CLUSTER_JOBS_MAX ? (int)width : CLUSTER_JOBS_MAX;
}

/* A round of their own for the last few would double the time, so they may use some of the reserve.
 */
static int with_last_few(int width) {
    return width + width / LAST_FEW_PART;
}

/* Ten runs take two rounds, whether five or seven run at once.  But the runs of a round read their
 * writes back together, while the next ones start, and seven may then fill the cores and have to be
 * played again.  Runs differ in length, so only a part of the width is given up. */
static int with_even_rounds(int width, int batch) {
    if (batch <= with_last_few(width))
        return width;

    const int rounds = (batch + width - 1) / width;
    const int even = (batch + rounds - 1) / rounds;
    const int least = width * (SPARED_PART - 1) / SPARED_PART;
    return even > least ? even : least;
}

int capacity_width(const struct capacity *self) {
    if (self->jobs > 0)
        return self->jobs;
    if (cluster_load(self) <= 0)
        return whole_clusters(early_width(self));

    const int most = whole_clusters(cores_for_us(self, self->share) / cluster_load(self));
    return with_even_rounds(most, self->batch);
}

bool capacity_is_crowded(const struct capacity *self) {
    return !self->assumes_quiet && self->lasting_load - self->own_load > self->latest.cores / 2;
}

int64_t capacity_start_us(const struct capacity *self) {
    return self->starts > 0 ? self->start_us / self->starts : 0;
}

/* Returns the time from one start to the next. */
static int64_t gap_us(const struct capacity *self, struct cluster_count clusters) {
    const int64_t cpu_us =
        self->starts > 0 ? self->start_cpu_us / self->starts : GUESSED_START_CPU_US;
    const double least = (SHARE_WITH_STARTS - SHARE_MOST) * self->latest.quota_cores;
    const double idle = self->jobs > 0
                            ? self->latest.quota_cores
                            : cores_for_us(self, SHARE_WITH_STARTS) -
                                  (clusters.running - clusters.starting) * cluster_load(self);

    if (clusters.starting == 0)
        return LEAST_GAP_US;
    return time_max((int64_t)((double)cpu_us / (idle > least ? idle : least)), LEAST_GAP_US);
}

/* Is there enough for those that start, for one more, and for the growth of all? */
static bool has_space(const struct capacity *self, struct cluster_count clusters,
                      int64_t free_bytes, int64_t cluster_bytes) {
    if (self->starts == 0 && cluster_bytes < GUESSED_BYTES)
        cluster_bytes = GUESSED_BYTES;
    return free_bytes / (clusters.starting + 2 + clusters.running / 4) >= cluster_bytes;
}

static bool carries_one_more(const struct capacity *self, struct cluster_count clusters) {
    const struct machine *machine = &self->latest;
    return (self->assumes_quiet || self->recent_load < SHARE_WITH_STARTS * machine->cores) &&
           has_space(self, clusters, machine->free_memory_bytes - MEMORY_FLOOR_BYTES,
                     self->memory_bytes) &&
           has_space(self, clusters, machine->free_disk_bytes - DISK_FLOOR_BYTES, self->disk_bytes);
}

static bool is_within_width(const struct capacity *self, struct cluster_count clusters) {
    const int width = capacity_width(self);
    return clusters.running < width ||
           (self->jobs == 0 && clusters.running + clusters.queued <= with_last_few(width));
}

bool capacity_admit(struct capacity *self, struct cluster_count clusters, int64_t now_us) {
    const bool fits = is_within_width(self, clusters) &&
                      now_us >= self->started_us + gap_us(self, clusters) &&
                      (self->jobs > 0 || carries_one_more(self, clusters));
    if (clusters.running > 0 && !fits)
        return false;

    if (clusters.running == 0)
        self->batch = clusters.queued;
    self->started_us = now_us;
    return true;
}

enum shortage capacity_shortage(const struct capacity *self) {
    if (self->latest.free_disk_bytes < DISK_FLOOR_BYTES)
        return SHORTAGE_DISK;
    if (self->has_killed || self->latest.free_memory_bytes < MEMORY_FLOOR_BYTES)
        return SHORTAGE_MEMORY;
    return SHORTAGE_NONE;
}
