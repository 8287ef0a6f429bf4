/* The table of system step kinds, and the functions that format them. */
#include "systems/subject/describe/step_kinds.h"

#include <inttypes.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/incident.h"
#include "core/describe/incident_text.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/work.h"

/* ---- causes ---- */

/* The step's text begins with the name of the action, in backticks. */
static void add_action(const struct sentence *self) {
    const struct incident_step *step = self->step;
    if (!sentence_is_brief(self)) {
        sentence_expand(self, "%");
        return;
    }

    text_addf(self->out, "%.*s", (int)strcspn(step->text + 1, "`"), step->text + 1);
    if (step->kind == SYSTEM_STEP_ACTION)
        sentence_expand(self, " on $");
    else
        text_add(self->out, step->kind == SYSTEM_STEP_ACTION_DONE ? " is done" : " fails");
}

/* Appends "TCP reset on A-B".  The number of connections is in a note, not in the step. */
static void add_reset(const struct sentence *self) {
    text_add(self->out, sentence_is_brief(self) ? "reset " : "TCP reset on ");
    sentence_add_links(self);
}

static void add_rule(const struct sentence *self) {
    const char *word = incident_step_info_of(self->step)->json_name;
    text_addf(self->out, sentence_is_brief(self) ? "%s %s: " : "%s is %s on ", self->step->text,
              word);
    sentence_expand(self, "@");
}

/* ---- client observations ---- */

static void add_lost(const struct sentence *self) {
    const struct incident_step *step = self->step;
    text_addf(self->out, "%s %swrite%s lost", short_count((uint64_t)step->amount).data,
              sentence_is_brief(self) ? "" : "acknowledged ", plural((uint64_t)step->amount));
}

static void add_missing_writes(const struct sentence *self) {
    const struct incident_step *step = self->step;
    text_addf(self->out, "%s is missing %s %swrite%s", node_name(step->node),
              short_count((uint64_t)step->amount).data,
              sentence_is_brief(self) ? "" : "acknowledged ", plural((uint64_t)step->amount));
}

static void add_stale(const struct sentence *self) {
    const struct incident_step *step = self->step;
    stale_describe_count(step->repeat_count, step->amount, self->out);
    if (step->node != NODE_NONE && !sentence_is_brief(self))
        sentence_expand(self, " from $");
    if (step->repeat_count > 1 && step->amount > 0 && !sentence_is_brief(self))
        text_addf(self->out, ", for up to %s", short_seconds(step->amount).data);
}

static void add_both_acknowledge(const struct sentence *self) {
    sentence_expand(self, sentence_is_brief(self) ? "split brain" : "split brain: @ lead");
    if (sentence_is_full(self))
        text_add(self->out, " at the same time, and acknowledge writes");
}

/* ---- services ---- */

static void add_overlap(const struct sentence *self) {
    const struct incident_step *step = self->step;
    const struct work_overlap overlap = { .old_holder = step->node,
                                          .new_holder = step->other,
                                          .nodes = step->nodes,
                                          .kind = step->custom_flags / OVERLAP_KIND_UNIT,
                                          .after_pause =
                                              (step->custom_flags & OVERLAP_AFTER_PAUSE) != 0,
                                          .length_us = step->amount };
    if (!sentence_is_full(self)) {
        sentence_expand(self, work_overlap_is_late_batch(&overlap) ? "$'s batch is late"
                              : sentence_is_brief(self)            ? "split brain"
                                                                   : "split brain: @ work");
        return;
    }

    text_add(self->out, work_overlap_is_late_batch(&overlap) ? "" : "split brain: ");
    work_overlap_describe(&overlap, step->text, (step->custom_flags & OVERLAP_FROM_BEGIN_END) != 0,
                          self->out);
}

static void add_exit(const struct sentence *self) {
    const struct incident_step *step = self->step;
    if (!sentence_is_full(self)) {
        sentence_expand(self, sentence_is_brief(self) ? "$ is restarted"
                                                      : "$ exits and is started again");
        return;
    }

    text_addf(self->out, "the service on %s exits with status %d, and is started again",
              node_name(step->node), (int)step->amount);
    if (step->repeat_count > 1)
        text_addf(self->out, " (%" PRIu32 " times)", step->repeat_count);
    sentence_expand(self, step->text[0] != '\0' ? ": \"%\"" : "");
}

static void add_begins_work(const struct sentence *self) {
    sentence_expand(self, "$ begins to work");
    if (sentence_is_full(self))
        work_add_lock(self->step->text, self->out);
}

static void add_stops_work(const struct sentence *self) {
    sentence_expand(self,
                    sentence_is_full(self) ? "$ says that it stops: \"%\"" : "$ says it stops");
}

static void add_no_work(const struct sentence *self) {
    const char *lock = self->step->text;
    if (!sentence_is_full(self) && lock[0] != '\0') {
        text_add(self->out, "a job stops");
        return;
    }

    text_add(self->out, "nobody works");
    work_add_lock(lock, self->out);
}

static void add_store_wait(const struct sentence *self) {
    if (!sentence_is_full(self)) {
        sentence_expand(self,
                        sentence_is_brief(self) ? "$ gets no reply" : "$ waits for the store");
        return;
    }

    sentence_expand(self, "$ waits for a reply from the store");
    if (self->step->amount > 0)
        text_addf(self->out, ", for %s", short_seconds(self->step->amount).data);
}

static void add_repeated(const struct sentence *self) {
    sentence_expand(self, sentence_is_full(self) ? "the job `%` is finished twice, by @"
                                                 : "a job is repeated");
    if (sentence_is_full(self) && self->step->repeat_count > 1)
        text_add(self->out, "; more are repeated later");
}

static void add_skipped(const struct sentence *self) {
    const bool is_named = sentence_is_full(self) && self->step->text[0] != '\0';
    sentence_expand(self, is_named ? "the job `%` is skipped" : "a job is skipped");
    if (sentence_is_full(self))
        sentence_expand(self, "; $ was the last to begin one");
}

/* ---- table ---- */

#define ROW(symbol) (SYSTEM_STEP_##symbol - INCIDENT_CUSTOM)
const struct incident_step_info system_steps[] = {
    [ROW(EXEC)] = { "exec", "»", INCIDENT_STYLE_FOLLOWER, INCIDENT_FAULT_FLAGS | IS_QUOTATION,
                    .brief = "exec on $", .full = "exec on $: %" },
    [ROW(ACTION)] = { "action", "»", INCIDENT_STYLE_FOLLOWER, INCIDENT_FAULT_FLAGS | IS_QUOTATION,
                      .describe = add_action },
    [ROW(ACTION_DONE)] = { "action-done", "·", INCIDENT_STYLE_FOLLOWER, IS_CONTEXT | IS_QUOTATION,
                           .describe = add_action },
    [ROW(ACTION_FAILED)] = { "action-failed", "✗", INCIDENT_STYLE_WARN, IS_CONTEXT | IS_QUOTATION,
                             .describe = add_action },
    [ROW(FENCE)] = { "fenced", "✖", INCIDENT_STYLE_WARN, IS_CONTEXT | IS_QUOTATION,
                     .brief = "& fences $", .full = "%" },
    [ROW(POWER_ON)] = { "powered-on", "▸", INCIDENT_STYLE_FOLLOWER, IS_CONTEXT | IS_QUOTATION,
                        .brief = "& powers on $", .full = "%" },
    [ROW(FAULT_MISSED)] = { "fault-missed", "✗", INCIDENT_STYLE_WARN, IS_CONTEXT | IS_QUOTATION,
                            .brief = "a fault misses", .full = "%" },
    [ROW(MANAGER_DOWN)] = { "manager-down", "✖", INCIDENT_STYLE_WARN,
                            INCIDENT_FAULT_FLAGS | IS_QUOTATION, .brief = "$'s manager down",
                            .full = "%" },
    [ROW(MANAGER_BACK)] = { "manager-started", "▸", INCIDENT_STYLE_FOLLOWER,
                            INCIDENT_REPAIR_FLAGS | IS_QUOTATION, .brief = "$'s manager starts",
                            .full = "%" },
    [ROW(MANAGER_PAUSED)] = { "manager-paused", "‖", INCIDENT_STYLE_PAUSED,
                              INCIDENT_FAULT_FLAGS | IS_QUOTATION, .brief = "$'s manager hangs",
                              .full = "%" },
    [ROW(MANAGER_RESUMED)] = { "manager-resumed", "▸", INCIDENT_STYLE_FOLLOWER,
                               INCIDENT_REPAIR_FLAGS | IS_QUOTATION, .brief = "$'s manager resumes",
                               .full = "%" },
    [ROW(SERVER_DOWN)] = { "server-down", "✖", INCIDENT_STYLE_WARN,
                           INCIDENT_FAULT_FLAGS | IS_QUOTATION, .brief = "$'s server down",
                           .full = "%" },
    [ROW(SERVER_BACK)] = { "server-started", "▸", INCIDENT_STYLE_FOLLOWER,
                           INCIDENT_REPAIR_FLAGS | IS_QUOTATION, .brief = "$'s server starts",
                           .full = "%" },
    [ROW(SERVER_PAUSED)] = { "server-paused", "‖", INCIDENT_STYLE_PAUSED,
                             INCIDENT_FAULT_FLAGS | IS_QUOTATION, .brief = "$'s server hangs",
                             .full = "%" },
    [ROW(SERVER_RESUMED)] = { "server-resumed", "▸", INCIDENT_STYLE_FOLLOWER,
                              INCIDENT_REPAIR_FLAGS | IS_QUOTATION, .brief = "$'s server resumes",
                              .full = "%" },
    [ROW(RESET)] = { "reset", "✂", INCIDENT_STYLE_CUT, INCIDENT_FAULT_FLAGS,
                     .describe = add_reset },
    [ROW(BLOCK)] = { "blocked", "✂", INCIDENT_STYLE_CUT, INCIDENT_FAULT_FLAGS,
                     .describe = add_rule },
    [ROW(UNBLOCK)] = { "unblocked", "·", INCIDENT_STYLE_FOLLOWER, INCIDENT_REPAIR_FLAGS,
                       .describe = add_rule },
    [ROW(LOST)] = { "writes-lost", "✗", INCIDENT_STYLE_BAD,
                    IS_DAMAGE | IS_CONTEXT | IS_HIGHLIGHTED | IS_WORST_DAMAGE,
                    .describe = add_lost },
    [ROW(MISSING_WRITES)] = { "writes-lacking", "✗", INCIDENT_STYLE_BAD, IS_DAMAGE,
                              .describe = add_missing_writes },
    [ROW(STALE)] = { "stale-reads", "✗", INCIDENT_STYLE_BAD, IS_DAMAGE | IS_HIGHLIGHTED,
                     .describe = add_stale },
    [ROW(NO_WORK)] = { "no-work", "✗", INCIDENT_STYLE_BAD, 0, .describe = add_no_work },
    [ROW(EXITED)] = { "exited", "✖", INCIDENT_STYLE_WARN, IS_CONTEXT, .describe = add_exit },
    [ROW(STORE_WAIT)] = { "unanswered", "‖", INCIDENT_STYLE_WARN, 0, .describe = add_store_wait },
    [ROW(STORE_LEAD)] = { "leads-store", "·", INCIDENT_STYLE_FOLLOWER, IS_CONTEXT,
                          .brief = "$ leads the store" },
    [ROW(LATE_TOKEN)] = { "late-token", "!", INCIDENT_STYLE_WARN, IS_CONTEXT | IS_QUOTATION,
                          .brief = "$'s token is old",
                          .full = "the resource must reject $'s work with %" },
    [ROW(WRONG_TOKEN)] = { "wrong-token", "✗", INCIDENT_STYLE_BAD,
                           IS_CONTEXT | IS_HIGHLIGHTED | IS_QUOTATION,
                           .brief = "$'s token is wrong", .full = "$ has got %" },
    [ROW(REPEATED)] = { "job-repeated", "✗", INCIDENT_STYLE_BAD,
                        IS_DAMAGE | IS_CONTEXT | IS_HIGHLIGHTED, .describe = add_repeated },
    [ROW(SKIPPED)] = { "job-skipped", "✗", INCIDENT_STYLE_BAD,
                       IS_DAMAGE | IS_CONTEXT | IS_HIGHLIGHTED, .describe = add_skipped },
};
#undef ROW

const struct incident_step_info step_both_acknowledge = { "split-brain", "!", INCIDENT_STYLE_BAD,
                                                          IS_CONTEXT | IS_HIGHLIGHTED,
                                                          .describe = add_both_acknowledge };
const struct incident_step_info step_begins_work = { "leads", "★", INCIDENT_STYLE_LEADER,
                                                     IS_CONTEXT, .describe = add_begins_work };
const struct incident_step_info step_works_alone = { "still-leads", "★", INCIDENT_STYLE_LEADER, 0,
                                                     .brief = "only $ works" };
const struct incident_step_info step_stops_work = { "stepped-down", "☆", INCIDENT_STYLE_WARN,
                                                    IS_CONTEXT, .describe = add_stops_work };
const struct incident_step_info step_overlap = { "split-brain", "!", INCIDENT_STYLE_BAD,
                                                 IS_CONTEXT | IS_HIGHLIGHTED,
                                                 .describe = add_overlap };
