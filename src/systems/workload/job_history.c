/* A hash table of jobs in a ring buffer.  A chain ends where its next record has been
 * overwritten. */
#include "systems/workload/job_history.h"

#include "core/base/hash.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/open_jobs.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/work.h"
#include "systems/workload/patterns.h"

/* An application may print a job's line this long before it tells the cluster. */
#define COMMIT_DELAY_US US_PER_S

static bool matches_if_set(const char *filter, const char *name) {
    return filter[0] == '\0' || text_equal(filter, name);
}

/* Fills in the job and lock that an --ends line omits, from the instance's oldest matching job. */
static void name_ended_job(const struct work *work, struct event *event) {
    char *name = work_line(event)->job;
    for (int i = 0; i < work->open_jobs.count; i++) {
        const struct open_job *job = &work->open_jobs.job[i];
        const char *lock = work->lock[job->lock_index].name;
        if (job->node == event->node && job->aborted_us >= system_event(event)->printed_us &&
            matches_if_set(name, job->name) && matches_if_set(event->custom_name, lock)) {
            text_copy(name, WORK_JOB_BYTES, job->name);
            text_copy(event->custom_name, sizeof event->custom_name, lock);
            return;
        }
    }
}

static bool is_open(const struct job_record *record) {
    return record->begin_number > 0 && record->progress == JOB_BEGUN;
}

static struct job_record *append(struct job_history *self, struct job_record contents) {
    uint64_t *newest = &self->bucket_heads[contents.hash % JOB_BUCKETS];
    struct job_record *record = &self->records[++self->count % JOB_HISTORY_MAX];
    contents.older = *newest;
    *record = contents;
    *newest = self->count;
    return record;
}

/* Returns the record with this hash, which may be a new one. */
static struct job_record *record_of(struct job_history *self, uint64_t hash) {
    for (uint64_t number = self->bucket_heads[hash % JOB_BUCKETS];
         number > 0 && self->count - number < JOB_HISTORY_MAX;) {
        struct job_record *record = &self->records[number % JOB_HISTORY_MAX];
        if (record->hash == hash)
            return record;
        number = record->older;
    }

    const struct job_record *oldest;
    while (is_open(oldest = &self->records[(self->count + 1) % JOB_HISTORY_MAX]) &&
           self->open_count < JOB_HISTORY_MAX / 2)
        (void)append(self, *oldest);

    self->open_count -= is_open(oldest);
    return append(self, (struct job_record){ .hash = hash });
}

/* Copies the job's previous progress into the event, then updates the record. */
static struct job_record *remember(struct job_history *self, struct event *event) {
    struct system_event *fields = system_event(event);
    struct job_record *record = record_of(
        self, hash_string(text_temp("%s\t%s", event->custom_name, work_line(event)->job)));

    fields->job_status = record->progress;
    if (fields->work_kind != WORK_BEGINS)
        record->progress = record->progress < JOB_FINISHED ? JOB_FINISHED : JOB_REPEATED;
    else if (record->progress == JOB_NEW)
        record->progress = JOB_BEGUN;
    if (record->progress != fields->job_status)
        record->changed_us = event->t_us;
    return record;
}

void job_history_annotate(struct job_history *self, const struct system_setup *setup,
                          const struct work *work, struct event *event) {
    struct system_event *fields = system_event(event);
    char *name = work_line(event)->job;
    if (fields->work_kind == WORK_ENDS && !work->uses_begin_end)
        name[0] = '\0';
    else if (fields->work_kind == WORK_ENDS && (name[0] != '\0' || !setup->groups.ends_have_job))
        name_ended_job(work, event);
    if (name[0] == '\0')
        return;

    struct job_record *record = remember(self, event);
    fields->finished_by = record->finished_by;
    if (fields->work_kind != WORK_BEGINS)
        record->finished_by = set_with(record->finished_by, event->node);
}

void job_history_annotate_app(struct job_history *self, struct event *event) {
    struct system_event *fields = system_event(event);
    struct job_record *record = remember(self, event);

    if (fields->work_kind == WORK_BEGINS && fields->job_status == JOB_NEW) {
        record->begin_number = ++self->begun_count;
        text_copy(record->name, sizeof record->name, work_line(event)->job);
        self->open_count++;
    } else if (fields->work_kind != WORK_BEGINS && fields->job_status == JOB_BEGUN) {
        self->open_count--;
    }

    fields->job_number = record->begin_number;
}

uint32_t job_history_roll_back(struct job_history *self, int64_t backup_us) {
    const uint32_t open_count = self->open_count;
    for (uint64_t i = 0; i <= self->count && i < JOB_HISTORY_MAX; i++) {
        struct job_record *record = &self->records[i];
        if (record->changed_us < backup_us - COMMIT_DELAY_US)
            continue;

        self->open_count -= is_open(record);
        *record = (struct job_record){ .hash = record->hash, .older = record->older };
    }

    return open_count - self->open_count;
}

const char *job_history_oldest_open(const struct job_history *self) {
    const struct job_record *oldest = NULL;
    for (uint64_t i = 0; self->open_count > 0 && i <= self->count && i < JOB_HISTORY_MAX; i++) {
        const struct job_record *record = &self->records[i];
        if (is_open(record) && (oldest == NULL || record->begin_number < oldest->begin_number))
            oldest = record;
    }

    return oldest != NULL ? oldest->name : "";
}
