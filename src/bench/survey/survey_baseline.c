/* Tells what went wrong while the copies were left alone, after the restart, or in the last step.
 */
#include "bench/survey/survey_baseline.h"

#include "bench/survey/survey_advice.h"
#include "bench/survey/survey_trial.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/work.h"

enum { RHYTHM_MOVES_LEAST = 3 };

static bool has_rhythm(const struct trial_moves *moves) {
    return moves->count >= RHYTHM_MOVES_LEAST && moves->longest_us <= moves->shortest_us * 3 / 2;
}

/* Has the lock been taken, again and again, from a holder that went on running and working? */
static bool shows_expiry(const struct service_trial *trial) {
    return trial->failure == TRIAL_SPLIT_BRAIN && has_rhythm(&trial->moves) &&
           trial->moves.shortest_us > work_idle_us(&trial->work, 0);
}

static void add_moves(const struct trial_moves *moves, struct text *out) {
    if (has_rhythm(moves))
        text_addf(out, "the lock moved every %s",
                  summary_time((moves->shortest_us + moves->longest_us) / 2).data);
    else
        text_addf(out, "the lock moved %u time%s", (unsigned)moves->count, plural(moves->count));
}

static void describe_pass(const struct service_trial *trial, struct advice *out) {
    const int64_t quiet_us = trial->began_us[TRIAL_FAULT] - trial->work.ready_us;
    if (trial->moves.count > 0) {
        add_moves(&trial->moves, &out->remarks);
        text_add(&out->remarks, " without any fault\n");
    }

    if (trial->summary.split_brain_us > 0)
        text_add(&out->remarks, "copies worked at once without any fault, but within --overlap\n");
    if (quiet_us < TRIAL_QUIET_US)
        text_addf(&out->remarks, "the copies were left alone for only %s (--set fault-time)\n",
                  summary_time(quiet_us).data);
}

/* Other rows have shown that young standbys do take over. */
static void describe_old_standbys(const struct service_trial *trial, struct advice *out) {
    text_addf(&out->reason,
              "no old standby took over from %s within %s, although new ones took at most %s",
              node_name(trial->last_step.old_holder),
              summary_time(trial_stage_us(trial, TRIAL_LAST_STEP)).data,
              summary_time(trial->known_us).data);
    text_add(&out->remedies, "let a waiting copy keep asking for the lock\n");
}

static void describe_early_failure(const struct service_trial *trial, const char *verdict,
                                   struct advice *out) {
    if (trial->moves.count > 0) {
        add_moves(&trial->moves, &out->reason);
        text_add(&out->reason, ": ");
    }

    if (trial->failure == TRIAL_NOBODY_WORKS)
        text_addf(&out->reason, "the work stopped for at least %s",
                  summary_time(trial->down_us).data);
    else
        text_add(&out->reason, verdict);

    if (trial->restarted != NODE_NONE)
        text_addf(&out->reason, " when the waiting copy %s had been restarted",
                  node_name(trial->restarted));
    else if (shows_expiry(trial))
        text_add(&out->remedies, "see that the holder's renewal extends the lease\n");
}

void baseline_describe(const struct service_trial *trial, const char *verdict, struct advice *out) {
    const struct trial_takeover *step = &trial->last_step;
    if (verdict == NULL)
        describe_pass(trial, out);
    else if (step->old_holder == NODE_NONE)
        describe_early_failure(trial, verdict, out);
    else if (step->new_holder == NODE_NONE && trial->known_us > 0)
        describe_old_standbys(trial, out);
    else
        advice_describe(trial, out);
}
