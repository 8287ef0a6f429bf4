/* Formats job findings.  A job that never began has no name, so it is identified by its
 * predecessor. */
#include "systems/subject/trace/job_describe.h"

#include <inttypes.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "systems/subject/trace/job_exemptions.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/work_describe.h"

enum {
    SKIP_LINES_MAX = 5,
    HANDOVERS_MIN = 2, /* fewer changes of worker may be due to startup */
};

void job_repeat_describe(const struct job_repeat *self, struct text *out) {
    text_appendf(out, "the job `%s`", self->job.name);
    work_describe_lock(self->job.lock, out);
    text_appendf(out, " was finished %s",
                 self->times == 2 ? "twice" : text_temp("%" PRIu32 " times", self->times));
    if (!set_is_empty(self->nodes))
        text_appendf(out, ", by %s", short_names(self->nodes).data);
}

struct job_id job_skip_first_job(const struct job_skip *self) {
    struct job_id first = self->job;
    if (self->periods > 0)
        first.name[0] = '\0';
    if (self->timestamp.unit_us > 0 && self->count == self->periods)
        text_format(first.name, sizeof first.name, "%" PRId64,
                    self->timestamp.time_us / self->timestamp.unit_us);
    return first;
}

static void append_skipped(const struct job_skip *self, struct text *out) {
    const struct job_id first = job_skip_first_job(self);
    const struct short_text due = short_seconds(self->from_us);

    if (self->count == 1 && first.name[0] != '\0')
        text_appendf(out, "the job `%s`", first.name);
    else if (self->count == 1)
        text_appendf(out, "the job that was due at %s", due.data);
    else
        text_appendf(out, "%s jobs starting from %s", short_count((uint64_t)self->count).data,
                     first.name[0] != '\0' ? text_temp("`%s`", first.name) : due.data);

    work_describe_lock(first.lock, out);
    text_append(out, self->count == 1 ? " was skipped" : " were skipped");
}

void job_skip_describe(const struct job_skip *self, struct text *out) {
    static const char *const exemptions[EXEMPTION_KIND_COUNT] = {
        [EXEMPTION_STORE] = "a node of the store had a fault",
        [EXEMPTION_CLOCK] = "a clock was stepped",
        [EXEMPTION_HOLDER] = "an instance that could have run it was down, paused or partitioned",
    };

    append_skipped(self, out);
    if (self->periods == 0)
        text_appendf(out, ": %s began it, but no node finished it", node_name(self->node));
    else
        text_appendf(out, " after %s had run `%s`", node_name(self->node), self->job.name);
    if (self->exemption != EXEMPTION_NONE)
        text_appendf(out, " (not a failure, because %s)", exemptions[self->exemption]);
}

void jobs_describe(const struct jobs *self, struct text *out) {
    for (int i = 0; i < self->repeated && i < JOB_REPEATS_MAX; i++) {
        job_repeat_describe(&self->repeat[i], out);
        text_append_char(out, '\n');
    }

    for (int i = 0, lines = 0; i < self->skip_count && lines < SKIP_LINES_MAX; i++) {
        if (job_skip_is_decided(&self->skip[i])) {
            job_skip_describe(&self->skip[i], out);
            text_append_char(out, '\n');
            lines++;
        }
    }
}

void jobs_describe_method(const struct jobs *self, struct text *out) {
    text_appendf(out, "Jobs were checked: %s %s finished.",
                 short_count((uint64_t)self->finished).data, self->finished == 1 ? "was" : "were");
    if (self->finished > JOB_HISTORY_MAX)
        text_appendf(out, " Each was compared with the last %s.",
                     short_count(JOB_HISTORY_MAX).data);
}

static void describe_job_group_advice(const struct work *work, struct text *out) {
    bool is_alternating = false;
    for (uint8_t i = 0; i < work->lock_count && !work->nodes_elect_leader; i++)
        is_alternating |= work->lock[i].handover_count >= HANDOVERS_MIN;

    if (is_alternating || work->every_us > 0 ||
        (!work->nodes_elect_leader && work_lock_is_intermittent(work, 0)))
        text_appendf(out,
                     "%s add a capture group `job` to %s, as in 'tick (?P<job>\\d+)', to check "
                     "that each job runs once.",
                     is_alternating ? "Several instances worked. If they share jobs,"
                                    : "Jobs were not counted:",
                     work->uses_begin_end ? "--begins and --ends" : "--works");
}

static bool has_more_jobs_than_periods(const struct jobs *self, const struct work *work) {
    int64_t periods = 0;
    for (uint8_t i = 0; i < work->lock_count; i++)
        periods += (self->now_us - work->lock[i].first_us) / self->every_us + 2;
    return self->finished > periods + periods / 4;
}

void jobs_describe_caveat(const struct jobs *self, const struct work *work, struct text *out) {
    if (!work->groups.has_job)
        describe_job_group_advice(work, out);
    else if (self->every_us == 0)
        text_append(out, "To also detect skipped jobs, use --every.");
    else if (has_more_jobs_than_periods(self, work))
        text_append(out, "There were more jobs than periods, which can hide repeated and skipped "
                         "jobs. A job must have the same name on every instance, and each schedule "
                         "needs its own value of the capture group `lock`.");
}
