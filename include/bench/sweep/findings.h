/* The failures of a sweep in real time, from the run that shows one until it can be told.
 *
 * A failure is shrunk, and then repeated to see how often it comes.  That takes many runs, so it is
 * done once for each kind: a harm, and the causes in the last episode of the shrunk schedule.  A
 * later failure with that harm after such faults is only counted.
 *
 * This module does no I/O: it hands out the runs that it needs, and takes their results.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/faults/schedule.h"
#include "bench/faults/schedule_shrink.h"
#include "bench/sweep/harm.h"

enum { FINDINGS_MAX = 64, FINDING_REPEATS = 5 };

enum finding_stage {
    FINDING_FREE,    /* the slot is unused */
    FINDING_WAITING, /* one that is being shrunk may turn out to be of the same kind */
    FINDING_SHRINKING,
    FINDING_REPEATING,
    FINDING_COMPLETE,
};

struct finding {
    enum finding_stage stage;
    uint64_t seed;
    enum harm harm;
    struct schedule found; /* up to the harm */
    struct schedule_shrinker shrinker;
    bool has_open_part; /* a part was played without a verdict, and might have failed */
    bool is_shrunk;     /* to the end */
    uint64_t alike;     /* how many other seeds have failed in this way */

    int repeats_begun, repeats_ended;
    int repeats, recurrences; /* those that had a verdict, and those that showed the harm */
};

/* It begins as zeroes. */
struct findings {
    bool as_found; /* they are neither shrunk nor repeated */
    struct finding finding[FINDINGS_MAX];
};

/* A run that a finding needs. */
struct finding_run {
    int index;     /* of the finding */
    unsigned part; /* of the schedule that it was found with */
    bool is_repeat;
};

enum rerun_result { RERUN_FAILED, RERUN_PASSED, RERUN_OPEN };

/* Returns the smallest schedule that has shown it. */
struct schedule finding_schedule(const struct finding *self);

/* Takes the failure of a seed.  Returns the index of its finding, or -1 if it is of a known kind or
 * there is no room.  A slot is free again if its finding turns out to be of a known kind. */
int findings_add(struct findings *self, uint64_t seed, enum harm harm,
                 const struct schedule *found);

/* Hands out a run for a finding at this stage, SHRINKING or REPEATING.  False: none is due now. */
bool findings_next(struct findings *self, enum finding_stage stage, struct finding_run *out);
/* Takes its result.  Returns true if it has shown the harm with the finding's best schedule. */
bool findings_result(struct findings *self, struct finding_run run, enum rerun_result result);
/* Is a run that was handed out still of use?  Ask after each result, and drop it if not. */
bool findings_need(const struct findings *self, struct finding_run run);

/* There is no more time: all become complete as they are. */
void findings_end(struct findings *self);
