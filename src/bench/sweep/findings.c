/* Moves each finding from stage to stage, and folds those of one kind into one. */
#include "bench/sweep/findings.h"

#include "bench/faults/schedule.h"
#include "bench/faults/schedule_shrink.h"
#include "bench/sweep/harm.h"

struct schedule finding_schedule(const struct finding *self) {
    return schedule_part(&self->found, self->shrinker.best);
}

static uint64_t causes_of(const struct finding *finding) {
    const struct schedule schedule = finding_schedule(finding);
    return schedule_causes(&schedule);
}

/* Frees a finding, and returns true, if one whose kind is settled explains it. */
static bool fold_into_known(struct findings *self, struct finding *finding) {
    for (struct finding *known = self->finding; known < self->finding + FINDINGS_MAX; known++) {
        if (known->stage < FINDING_REPEATING || known->harm != finding->harm ||
            (causes_of(known) & ~causes_of(finding)) != 0)
            continue;

        known->alike++;
        finding->stage = FINDING_FREE;
        return true;
    }

    return false;
}

static bool resembles_shrinking(const struct findings *self, const struct finding *finding) {
    for (int i = 0; i < FINDINGS_MAX; i++) {
        const struct finding *other = &self->finding[i];
        if (other->stage == FINDING_SHRINKING && other->harm == finding->harm &&
            (causes_of(other) & causes_of(finding)) != 0)
            return true;
    }

    return false;
}

static bool is_unsettled(const struct finding *finding) {
    return finding->stage == FINDING_WAITING || finding->stage == FINDING_SHRINKING;
}

/* Returns true if the finding has reached another stage. */
static bool advance(struct findings *self, struct finding *finding) {
    if (!is_unsettled(finding))
        return false;
    if (fold_into_known(self, finding))
        return true;

    if (self->as_found) {
        finding->stage = FINDING_COMPLETE;
    } else if (shrinker_is_done(&finding->shrinker)) {
        finding->stage = FINDING_REPEATING;
        finding->is_shrunk = !finding->has_open_part || finding_schedule(finding).count < 2;
    } else if (finding->stage == FINDING_WAITING && !resembles_shrinking(self, finding)) {
        finding->stage = FINDING_SHRINKING;
    } else {
        return false;
    }

    return true;
}

static void advance_all(struct findings *self) {
    for (bool has_moved = true; has_moved;) {
        has_moved = false;
        for (int i = 0; i < FINDINGS_MAX; i++)
            has_moved |= advance(self, &self->finding[i]);
    }
}

int findings_add(struct findings *self, uint64_t seed, enum harm harm,
                 const struct schedule *found) {
    struct finding finding = { FINDING_WAITING, seed, harm, .found = *found };
    /* The last step is a fault itself. */
    shrinker_begin(&finding.shrinker, found, harm == HARM_NO_TAKEOVER);
    if (fold_into_known(self, &finding))
        return -1;

    for (int i = 0; i < FINDINGS_MAX; i++) {
        if (self->finding[i].stage == FINDING_FREE) {
            self->finding[i] = finding;
            advance_all(self);
            return i;
        }
    }

    return -1;
}

bool findings_next(struct findings *self, enum finding_stage stage, struct finding_run *out) {
    for (int i = 0; i < FINDINGS_MAX; i++) {
        struct finding *finding = &self->finding[i];
        if (finding->stage != stage)
            continue;

        *out = (struct finding_run){ i, finding->shrinker.best, stage == FINDING_REPEATING };
        if (!out->is_repeat && shrinker_next(&finding->shrinker, &out->part))
            return true;
        if (out->is_repeat && finding->repeats_begun < FINDING_REPEATS) {
            finding->repeats_begun++;
            return true;
        }
    }

    return false;
}

bool findings_result(struct findings *self, struct finding_run run, enum rerun_result result) {
    struct finding *finding = &self->finding[run.index];
    if (!run.is_repeat) {
        const bool is_best = shrinker_result(&finding->shrinker, run.part, result == RERUN_FAILED);
        finding->has_open_part |= result == RERUN_OPEN;
        advance_all(self);
        return is_best;
    }

    finding->repeats += result != RERUN_OPEN;
    finding->recurrences += result == RERUN_FAILED;
    if (++finding->repeats_ended == FINDING_REPEATS)
        finding->stage = FINDING_COMPLETE;
    return result == RERUN_FAILED;
}

bool findings_need(const struct findings *self, struct finding_run run) {
    const struct finding *finding = &self->finding[run.index];
    if (run.is_repeat)
        return finding->stage == FINDING_REPEATING;
    return finding->stage == FINDING_SHRINKING && shrinker_wants(&finding->shrinker, run.part);
}

void findings_end(struct findings *self) {
    /* Those with few causes come first, because they explain most. */
    for (int causes = 0; causes <= SCHEDULE_FAULTS_MAX; causes++) {
        for (int i = 0; i < FINDINGS_MAX; i++) {
            struct finding *finding = &self->finding[i];
            if (finding->stage == FINDING_FREE ||
                __builtin_popcountll(causes_of(finding)) != causes)
                continue;
            if (!is_unsettled(finding) || !fold_into_known(self, finding))
                finding->stage = FINDING_COMPLETE;
        }
    }
}
