/* Computes and formats the metrics of a run. */
#include "core/trace/summary.h"

#include <stddef.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/availability.h"
#include "core/trace/busy.h"
#include "core/trace/failovers.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/subject_trace.h"
#include "core/trace/summary_source.h"

const struct summary_info summary_info[SUMMARY_METRIC_COUNT] = {
    [SUMMARY_FAILOVER] = { "failover", "failover_us" },
    [SUMMARY_DOWNTIME] = { "downtime", "downtime_us" },
    [SUMMARY_SPLIT_BRAIN] = { "split brain", "split_brain_us" },
    [SUMMARY_LOST_WRITES] = { "lost writes", "lost_writes" },
};

/* ---- metrics ---- */

struct summary summary_unmeasured(void) {
    return (struct summary){ .failover_us = SUMMARY_UNMEASURED,
                             .downtime_us = SUMMARY_UNMEASURED,
                             .split_brain_us = SUMMARY_UNMEASURED,
                             .lost_writes = SUMMARY_UNMEASURED,
                             .repeated_writes = SUMMARY_UNMEASURED };
}

static void fill_failovers(struct summary *self, const struct availability *availability,
                           int64_t now_us) {
    const struct failovers *failovers = &availability->failovers;
    self->failover_count = failovers->count;
    if (failovers->count > 0)
        self->failover_us = failovers->longest.length_us;

    const int64_t due_us = failovers_pending_since_us(failovers);
    if (due_us != TIME_DISTANT_PAST)
        self->failover_pending_us = now_us - due_us;
    if (failovers_is_reopened(failovers, now_us)) {
        self->failover_pending_us = now_us - failovers->last.from_us;
        if (self->failover_pending_us >= self->failover_us)
            self->failover_us = SUMMARY_UNMEASURED;
    }

    if (failovers->lost_us != TIME_DISTANT_PAST)
        self->leadership = LEADERSHIP_VACANT;
    else if (failovers->count > 0)
        self->leadership = LEADERSHIP_FAILED_OVER;
    else if (set_has(availability->leaders, failovers->first_leader))
        self->leadership = LEADERSHIP_UNCHANGED;
    else
        self->leadership = LEADERSHIP_UNKNOWN; /* its successor led before it had stopped */
}

/* Computes the metrics, without considering machine load. */
static struct summary measure(const struct summary_source *source, const struct state *state,
                              const struct availability *availability, int64_t now_us) {
    struct summary self = summary_unmeasured();
    self.is_multi_primary = availability->failovers.is_multi_primary;
    self.source = source;
    self.leadership = LEADERSHIP_NEVER;

    if (state_is_ready(state) && availability->failovers.leader != NODE_NONE) {
        fill_failovers(&self, availability, now_us);
        if (self.is_multi_primary && self.leadership != LEADERSHIP_VACANT)
            self.leadership = LEADERSHIP_SHARED;
        self.claim_overlap_us = availability->overlap_us;
        self.is_ongoing[SUMMARY_SPLIT_BRAIN] = !set_is_empty(source->split_brain_at(state, now_us));
    }

    self.source->measure(&self, state, now_us);
    return self;
}

/* CPU wait time within the known intervals of each time metric. */
struct cpu_waits {
    const struct busy *busy;
    int64_t ready_us; /* the cluster was healthy then, so earlier waits are irrelevant */
    int64_t length_us[SUMMARY_TIME_METRIC_COUNT], waited_us[SUMMARY_TIME_METRIC_COUNT];
};

/* Adds an interval.  Waits in the lookback_us before it also count, because they may have caused
 * it. */
static void add_cpu_wait(struct cpu_waits *self, enum summary_metric metric, int64_t from_us,
                         int64_t length_us, int64_t lookback_us) {
    if (length_us <= 0)
        return;

    const int64_t cause_us = time_min(from_us, time_max(from_us - lookback_us, self->ready_us));
    const int64_t waited_us = busy_waited_us(self->busy, cause_us, from_us + length_us);
    self->length_us[metric] += length_us;
    self->waited_us[metric] = time_plus(self->waited_us[metric], waited_us);
}

static void on_interval(void *context, bool is_downtime, int64_t from_us, int64_t until_us) {
    add_cpu_wait(context, is_downtime ? SUMMARY_DOWNTIME : SUMMARY_SPLIT_BRAIN, from_us,
                 until_us - from_us, 0);
}

/* An outage without a kill or pause may have been caused by a delayed leader. */
static void add_outage_cpu_wait(struct cpu_waits *self, const struct outage *outage,
                                int64_t failover_us) {
    const bool is_spontaneous = outage->cause == OUTAGE_ROLE || outage->cause == OUTAGE_SILENT ||
                                outage->cause == OUTAGE_LEASE;
    add_cpu_wait(self, SUMMARY_DOWNTIME, outage->from_us, outage->length_us,
                 is_spontaneous ? failover_us : 0);
}

/* Sums the CPU waits within the intervals that the state still records. */
static struct cpu_waits find_cpu_waits(const struct summary_source *source,
                                       const struct state *state, const struct availability *now,
                                       int64_t now_us) {
    const int64_t failover_us = state->cluster.timers.vote_timeout_us;
    const struct failover *longest = &now->failovers.longest;
    struct cpu_waits found = { .busy = &state->busy };
    found.ready_us = state_is_ready(state) ? state->ready_us : 0;

    add_cpu_wait(&found, SUMMARY_FAILOVER, longest->from_us, longest->length_us,
                 longest->is_caused_by_fault ? 0 : failover_us);

    if (source->list_intervals != NULL) {
        source->list_intervals(state, now_us, &(struct interval_listener){ on_interval, &found });
        return found;
    }

    add_outage_cpu_wait(&found, &now->longest_outage, failover_us);
    if (now->last_outage.from_us != now->longest_outage.from_us)
        add_outage_cpu_wait(&found, &now->last_outage, failover_us);
    add_cpu_wait(&found, SUMMARY_SPLIT_BRAIN, now->last_split_brain_from_us,
                 now->last_split_brain_until_us - now->last_split_brain_from_us, 0);
    return found;
}

/* Marks the times that CPU waits may have lengthened.  Intervals that are no longer recorded are
 * assumed to have the run's average load. */
static void mark_busy(struct summary *self, const struct state *state,
                      const struct availability *now, int64_t now_us) {
    const struct cpu_waits found = find_cpu_waits(self->source, state, now, now_us);
    const int64_t run_us = now_us - found.ready_us;
    const int64_t in_run_us = busy_waited_us(&state->busy, found.ready_us, now_us);
    self->cpu_wait_us = busy_waited_us(&state->busy, TIME_DISTANT_PAST, now_us);

    bool has_times = false;
    for (enum summary_metric metric = 0; metric < SUMMARY_TIME_METRIC_COUNT; metric++) {
        const int64_t value_us = summary_value(self, metric);
        const int64_t unknown_us = time_max(value_us - found.length_us[metric], 0);
        const int64_t waited_us =
            time_plus(found.waited_us[metric], busy_share_us(in_run_us, unknown_us, run_us));
        self->waited_us[metric] = waited_us;
        self->is_busy[metric] = value_us > 0 && busy_is_significant(waited_us, value_us);
        self->machine_busy |= self->is_busy[metric];
        has_times |= value_us > 0;
    }

    /* If all times are 0, that result depends on the whole run. */
    self->machine_busy |= !has_times && busy_is_significant(in_run_us, run_us);
}

struct summary summary_from_source(const struct summary_source *source, const struct state *state,
                                   const struct availability *availability, int64_t now_us) {
    struct summary self = measure(source, state, availability, now_us);
    self.has_load_data = true;
    if (state->busy.span_count > 0)
        mark_busy(&self, state, availability, now_us);
    return self;
}

struct summary summary_of(const struct state *state, int64_t now_us) {
    const struct availability availability = state_availability(state, now_us);
    struct summary self =
        summary_from_source(summary_source_of(state), state, &availability, now_us);
    self.is_split_instantaneous = self.split_brain_us == 0 &&
                                  !self.is_ongoing[SUMMARY_SPLIT_BRAIN] &&
                                  (state->violation_counts[PROPERTY_SINGLE_LEADER] > 0 ||
                                   !set_is_empty(self.split_brain_nodes));

    if (subject_trace_of(state->subject)->measure_app != NULL)
        self.app = subject_trace_of(state->subject)->measure_app(state);
    self.machine_busy |= self.app.is_busy;
    return self;
}

bool summary_of_store(const struct state *state, int64_t now_us, struct summary *out) {
    const struct summary_source *source = summary_source_of(state);
    *out = summary_unmeasured();
    return source->measure_store != NULL && source->measure_store(state, now_us, out);
}

struct node_set summary_split_brain_at(const struct state *state, int64_t now_us) {
    return summary_source_of(state)->split_brain_at(state, now_us);
}

int64_t summary_value(const struct summary *self, enum summary_metric metric) {
    REQUIRE(metric < SUMMARY_METRIC_COUNT);

    const int64_t values[] = { self->failover_us, self->downtime_us, self->split_brain_us,
                               self->lost_writes };
    return values[metric];
}

struct summary summary_of_app(const struct summary *self) {
    struct summary app = summary_unmeasured();
    app.downtime_us = self->app.is_measured ? self->app.downtime_us : SUMMARY_UNMEASURED;
    app.is_ongoing[SUMMARY_DOWNTIME] = self->app.is_ongoing;
    app.is_busy[SUMMARY_DOWNTIME] = self->app.is_busy;
    app.is_lower_bound = self->app.is_lower_bound;
    app.is_upper_bound = self->app.is_upper_bound;
    return app;
}

bool summary_needed_no_failover(const struct summary *self) {
    return self->leadership == LEADERSHIP_UNCHANGED || self->leadership == LEADERSHIP_SHARED;
}

bool summary_has_excess_claims(const struct summary *self) {
    return self->claim_overlap_us - time_max(self->split_brain_us, 0) >= US_PER_S;
}

int64_t summary_stale_leader_us(const struct summary *self) {
    return summary_has_excess_claims(self) && !self->is_multi_primary ? self->claim_overlap_us : 0;
}

bool summary_downtime_is_provisional(const struct summary *self) {
    return self->counts_writes && !self->stores_nothing &&
           self->lost_writes == SUMMARY_UNMEASURED && self->downtime_us != SUMMARY_UNMEASURED;
}

/* ---- formatting ---- */

struct short_text summary_time(int64_t us) {
    if (us == 0)
        return short_format("0 s");
    if (us < 100)
        return short_format("<0.1 ms");
    return us < US_PER_S ? short_time(us) : short_seconds(us);
}

struct short_text summary_longest_outage(const struct summary *self) {
    return short_format("%s%s", self->is_longest_outage_ongoing ? "at least " : "",
                        summary_time(self->longest_outage.length_us).data);
}

static bool has_busy_mark(const struct summary *self, enum summary_metric metric) {
    return metric < SUMMARY_TIME_METRIC_COUNT && self->is_busy[metric];
}

static bool is_ongoing(const struct summary *self, enum summary_metric metric) {
    return metric < SUMMARY_TIME_METRIC_COUNT && self->is_ongoing[metric];
}

/* Returns the prefix of a value that is only a bound, or "". */
static const char *bound_mark(const struct summary *self, enum summary_metric metric) {
    if (metric != SUMMARY_DOWNTIME || is_ongoing(self, metric))
        return "";
    return self->is_upper_bound ? SUMMARY_LESS_THAN : self->is_lower_bound ? SUMMARY_MORE_THAN : "";
}

struct short_text summary_cell(const struct summary *self, enum summary_metric metric) {
    const int64_t value = summary_value(self, metric);
    if (has_busy_mark(self, metric) || is_ongoing(self, metric) ||
        *bound_mark(self, metric) != '\0')
        return short_format("%s%s%s%s", bound_mark(self, metric), summary_time(value).data,
                            has_busy_mark(self, metric) ? SUMMARY_BUSY_MARK : "",
                            is_ongoing(self, metric) ? SUMMARY_ONGOING_MARK : "");
    if (value != SUMMARY_UNMEASURED) {
        const bool is_time = metric < SUMMARY_TIME_METRIC_COUNT && value > 0;
        return is_time ? summary_time(value) : short_count((uint64_t)value);
    }

    if (metric == SUMMARY_FAILOVER && summary_needed_no_failover(self))
        return short_format("none");
    if (metric == SUMMARY_FAILOVER && self->leadership == LEADERSHIP_VACANT)
        return short_format(SUMMARY_MORE_THAN "%s", summary_time(self->failover_pending_us).data);
    return short_format("-");
}

void summary_describe_metric(const struct summary *self, enum summary_metric metric,
                             struct text *out) {
    const char *name = summary_info[metric].name;
    const int64_t value = summary_value(self, metric);
    const bool is_failover = metric == SUMMARY_FAILOVER;

    if (value > 0 && metric == SUMMARY_LOST_WRITES)
        text_appendf(out, "%s lost write%s", summary_cell(self, metric).data,
                     plural((uint64_t)value));
    else if (value > 0 || (value == 0 && is_failover) || is_ongoing(self, metric))
        text_appendf(out, "%s %s%s%s", name, bound_mark(self, metric), summary_time(value).data,
                     has_busy_mark(self, metric) ? SUMMARY_BUSY_MARK : "");
    else if (metric == SUMMARY_SPLIT_BRAIN && self->is_split_instantaneous)
        text_appendf(out, "%s 0 s (%s)", name,
                     set_is_empty(self->split_brain_nodes) ? "two claimed to lead"
                                                           : "for an instant");
    else if (value == 0 || (is_failover && summary_needed_no_failover(self)))
        text_appendf(out, "no %s", name);
    else if (is_failover && self->leadership == LEADERSHIP_VACANT && self->failover_count > 0)
        text_appendf(out, "%s %s", name, summary_cell(self, metric).data); /* none has lasted */
    else if (is_failover && self->leadership == LEADERSHIP_VACANT)
        text_append(out, "no new leader");
    else
        text_appendf(out, "%s not measured", name);
}

/* Writes a metric in compact form: "down 3.3s". */
static void describe_briefly(const struct summary *self, enum summary_metric metric,
                             struct text *out) {
    static const char *const names[SUMMARY_METRIC_COUNT] = { "failover", "down", "split", "lost" };
    const struct short_text cell = summary_cell(self, metric);
    text_appendf(out, "%s ", names[metric]);

    for (const char *at = cell.data; *at != '\0'; at++) {
        if (*at != ' ')
            text_append_char(out, *at);
    }
}

static void describe_in_full(const struct summary *self, enum summary_metric metric,
                             struct text *out) {
    if (metric == SUMMARY_DOWNTIME && is_ongoing(self, metric) && self->downtime_us == 0) {
        text_append(out, "no leader at the end");
        return;
    }

    summary_describe_metric(self, metric, out);
    if (metric == SUMMARY_DOWNTIME && summary_downtime_is_provisional(self))
        text_append(out, " so far");
    if (is_ongoing(self, metric))
        text_append(out, " (" SUMMARY_ONGOING ")");
}

static struct short_text format_app_downtime(const struct app_summary *app) {
    const char *mark = app->is_upper_bound   ? SUMMARY_LESS_THAN
                       : app->is_lower_bound ? SUMMARY_MORE_THAN
                                             : "";
    return short_format("%s%s%s", mark, summary_time(app->downtime_us).data,
                        app->is_busy ? SUMMARY_BUSY_MARK : "");
}

static void describe_app(const struct app_summary *app, struct text *out) {
    if (app->downtime_us == 0)
        text_append(out, "no " SUMMARY_APP_NAME);
    else
        text_appendf(out, SUMMARY_APP_NAME " %s%s", format_app_downtime(app).data,
                     app->is_ongoing ? " (" SUMMARY_ONGOING ")" : "");
}

static void append_job_count(int64_t count, const char *adjective, const char *separator,
                             struct text *out) {
    if (count >= 0 && out->length > 0)
        text_append(out, separator);
    if (count == 0)
        text_appendf(out, "no %s job", adjective);
    else if (count > 0)
        text_appendf(out, "%s %s job%s", short_count((uint64_t)count).data, adjective,
                     plural((uint64_t)count));
}

void summary_describe_jobs(const struct summary *self, const char *separator, struct text *out) {
    if (self->jobs.applies) {
        append_job_count(self->jobs.repeated, "repeated", separator, out);
        append_job_count(self->jobs.skipped, "skipped", separator, out);
    } else if (self->app.has_jobs) {
        append_job_count(self->app.lost_jobs, "lost", separator, out);
        append_job_count(self->app.duplicate_jobs, "duplicate", separator, out);
    }
}

void summary_describe_app(const struct app_summary *self, struct text *out) {
    if (self->is_ongoing)
        text_append(out, "your application had not recovered");
    else if (self->downtime_us == 0)
        text_append(out, "your application had no downtime");
    else
        text_appendf(out, "your application had %s of downtime", format_app_downtime(self).data);

    if (self->lost_jobs > 0)
        append_job_count(self->lost_jobs, "lost", ", ", out);
    if (self->duplicate_jobs > 0)
        append_job_count(self->duplicate_jobs, "duplicate", ", ", out);
}

void summary_describe(const struct summary *self, unsigned style, struct text *out) {
    if (self->leadership == LEADERSHIP_NEVER) {
        text_append(out, (style & SUMMARY_SHORT) != 0 ? "no leader yet" : "no leader was elected");
        return;
    }

    const char *separator = (style & SUMMARY_ASCII) != 0 ? ", " : " · ";
    const bool with_lost = (style & SUMMARY_WITH_LOST) != 0 && self->counts_writes;
    const enum summary_metric end = with_lost ? SUMMARY_METRIC_COUNT : SUMMARY_TIME_METRIC_COUNT;
    for (enum summary_metric metric = 0; metric < end; metric++) {
        if (metric > 0)
            text_append(out, separator);
        if ((style & SUMMARY_SHORT) != 0) {
            describe_briefly(self, metric, out);
            continue;
        }

        describe_in_full(self, metric, out);
        if (metric == SUMMARY_DOWNTIME && self->app.is_measured) {
            text_append(out, separator);
            describe_app(&self->app, out);
        }
    }

    if ((style & SUMMARY_SHORT) == 0)
        summary_describe_jobs(self, separator, out);
}

void summary_describe_writes(const struct summary *self, struct text *out) {
    if (!self->counts_writes)
        return;

    const struct short_text all = short_count(self->acknowledged_writes);
    const char *suffix = plural(self->acknowledged_writes);
    if (self->acknowledged_writes == 0)
        text_append(out, "no write was acknowledged");
    else if (self->stores_nothing)
        text_appendf(out, "%s request%s answered, no data stored", all.data, suffix);
    else if (self->lost_writes == SUMMARY_UNMEASURED)
        text_appendf(out, "%s acknowledged write%s, not read back", all.data, suffix);
    else
        text_appendf(out, "%s of %s acknowledged write%s lost",
                     self->lost_writes == 0 ? "none" : summary_cell(self, SUMMARY_LOST_WRITES).data,
                     all.data, suffix);
}

void summary_describe_store(const struct summary *self, unsigned style, struct text *out) {
    text_append(out, "the store: ");
    summary_describe(self, style, out);
    text_append(out, (style & SUMMARY_ASCII) != 0 ? ", " : " · ");
    if (self->lost_writes == SUMMARY_UNMEASURED)
        text_append(out, "lost writes not checked");
    else
        summary_describe_writes(self, out);
}

void summary_describe_claims(const struct summary *self, struct text *out) {
    if (self->claim_overlap_us == 0)
        return;

    text_appendf(out, "%s for %s",
                 self->is_multi_primary ? "primaries were partitioned"
                                        : "two nodes claimed to lead",
                 summary_time(self->claim_overlap_us).data);
    if (!summary_has_excess_claims(self) || !self->counts_writes)
        return;

    text_append(out, self->split_brain_us > 0 ? ", longer than both were seen to acknowledge writes"
                                              : ", but were not both seen to acknowledge writes");
}

void summary_describe_busy(const struct summary *self, struct text *out) {
    if (!self->machine_busy)
        return;

    /* The simulator does not record the wait time. */
    text_append(out, SUMMARY_BUSY_MARK " The machine was busy: the run waited ");
    if (self->cpu_wait_us > 0)
        text_appendf(out, "up to %s ", summary_time(self->cpu_wait_us).data);
    text_append(out, "for a CPU. Repeat it on an idle machine.");
}

/* ---- intervals ---- */

/* Emits the open interval of this metric, if there is one. */
static void close_interval(struct summary_intervals *self, enum summary_metric metric) {
    struct summary_interval *open = &self->open[metric];
    if (open->until_us > open->from_us)
        self->put(self, open);
    open->from_us = open->until_us;
}

void summary_intervals_add(struct summary_intervals *self, enum summary_metric metric,
                           int64_t from_us, int64_t until_us) {
    struct summary_interval *open = &self->open[metric];
    if (until_us <= from_us)
        return;

    if (from_us != open->until_us)
        close_interval(self, metric);
    if (open->until_us > open->from_us)
        from_us = open->from_us;
    *open = (struct summary_interval){ metric, from_us, until_us };
}

void summary_intervals_advance(struct summary_intervals *self, const struct state *state,
                               int64_t t_us) {
    if (!state_is_ready(state))
        return;

    summary_source_of(state)->collect_intervals(self, state, t_us, false);
    self->now_us = t_us;
}

void summary_intervals_end(struct summary_intervals *self, const struct state *state,
                           int64_t now_us) {
    summary_intervals_advance(self, state, now_us);
    summary_source_of(state)->collect_intervals(self, state, now_us, true);

    close_interval(self, SUMMARY_DOWNTIME);
    close_interval(self, SUMMARY_SPLIT_BRAIN);
}
