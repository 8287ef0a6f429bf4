/* The records form a ring, so a chain ends where its next record has been overwritten. */
#include "systems/workload/job_history.h"

#include <stdbool.h>

#include "core/base/hash.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/open_jobs.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/work.h"
#include "systems/workload/patterns.h"

static bool fits(const char *given, const char *name) {
    return given[0] == '\0' || text_equal(given, name);
}

/* Fills in what a line of --ends leaves out, from the oldest job of its copy that fits. */
static void name_ended_job(const struct work *work, struct event *event) {
    char *name = work_line(event)->job;
    for (int i = 0; i < work->open_jobs.count; i++) {
        const struct open_job *job = &work->open_jobs.job[i];
        const char *lock = work->lock[job->lock].name;
        if (job->node == event->node && job->broken_us >= system_event(event)->printed_us &&
            fits(name, job->name) && fits(event->own_name, lock)) {
            text_copy(name, WORK_JOB_BYTES, job->name);
            text_copy(event->own_name, sizeof event->own_name, lock);
            return;
        }
    }
}

/* Returns the record with this hash, which may be a new one. */
static struct job_record *record_of(struct job_history *self, uint64_t hash) {
    uint64_t *newest = &self->newest[hash % JOB_CHAINS];
    for (uint64_t number = *newest; number > 0 && self->count - number < JOBS_REMEMBERED;) {
        struct job_record *record = &self->record[number % JOBS_REMEMBERED];
        if (record->hash == hash)
            return record;
        number = record->older;
    }

    struct job_record *record = &self->record[++self->count % JOBS_REMEMBERED];
    *record = (struct job_record){ .hash = hash, .older = *newest };
    *newest = self->count;
    return record;
}

void job_history_complete(struct job_history *self, const struct system_setup *setup,
                          const struct work *work, struct event *event) {
    struct system_event *own = system_event(event);
    char *name = work_line(event)->job;
    if (own->work_kind == WORK_ENDS && !work->is_belief)
        name[0] = '\0';
    else if (own->work_kind == WORK_ENDS && (name[0] != '\0' || !setup->groups.ends_have_job))
        name_ended_job(work, event);
    if (name[0] == '\0')
        return;

    struct job_record *record =
        record_of(self, hash_string(text_temp("%s\t%s", event->own_name, name)));
    own->job_past = record->past;
    own->finished_by = record->finished_by;

    if (own->work_kind != WORK_BEGINS) {
        record->past = record->past < JOB_FINISHED ? JOB_FINISHED : JOB_REPEATED;
        record->finished_by = set_with(record->finished_by, event->node);
    } else if (record->past == JOB_NEW) {
        record->past = JOB_BEGUN;
    }
}
