/* The table of system step kinds, and the functions that format them. */
#include "systems/subject/describe/step_kinds.h"

#include <inttypes.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/incident.h"
#include "core/describe/incident_text.h"
#include "systems/subject/trace/power_loss.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/work_describe.h"

/* ---- causes ---- */

static void append_action(const struct sentence *self) {
    const struct incident_step *step = self->step;
    if (!sentence_is_brief(self)) {
        sentence_expand(self, "%");
        return;
    }

    text_appendf(self->out, "%s", step->custom_name);
    if (step->kind == SYSTEM_STEP_ACTION)
        sentence_expand(self, " on $");
    else
        text_append(self->out, step->kind == SYSTEM_STEP_ACTION_DONE ? " is done" : " fails");
}

/* Appends "TCP reset on A-B".  The number of connections is in a note, not in the step. */
static void append_reset(const struct sentence *self) {
    text_append(self->out, sentence_is_brief(self) ? "reset " : "TCP reset on ");
    sentence_add_links(self);
}

static void append_rule(const struct sentence *self) {
    const char *word = incident_step_info_of(self->step)->json_name;
    text_appendf(self->out, sentence_is_brief(self) ? "%s %s: " : "%s is %s on ", self->step->text,
                 word);
    sentence_expand(self, "@");
}

/* ---- power losses ---- */

static void append_unsynced_lost(const struct sentence *self) {
    const struct incident_step *step = self->step;
    struct power_loss loss = { .lost_bytes = (uint64_t)step->amount,
                               .file_count = step->repeat_count };
    text_copy(loss.file, sizeof loss.file, step->text);
    if (sentence_is_full(self))
        power_loss_describe_lost(&loss, step->node, self->out);
    else
        text_appendf(self->out, "%s lost %s%s", node_name(step->node),
                     power_loss_size(loss.lost_bytes).data,
                     sentence_is_brief(self) ? "" : " of unsynced data");
}

static void append_unsynced_kept(const struct sentence *self) {
    struct power_loss loss = { .untested = self->step->custom_flags };
    text_copy(loss.kept_file, sizeof loss.kept_file, self->step->text);
    if (sentence_is_full(self))
        power_loss_describe_kept(&loss, self->step->node, self->out);
    else
        sentence_expand(self, self->step->text[0] != '\0' ? "$ kept a file" : "$ kept all files");
}

/* ---- client observations ---- */

static void append_lost(const struct sentence *self) {
    const struct incident_step *step = self->step;
    text_appendf(self->out, "%s %swrite%s lost", short_count((uint64_t)step->amount).data,
                 sentence_is_brief(self) ? "" : "acknowledged ", plural((uint64_t)step->amount));
}

static void append_missing_writes(const struct sentence *self) {
    const struct incident_step *step = self->step;
    text_appendf(self->out, "%s %s %s %swrite%s", node_name(step->node),
                 sentence_is_brief(self) ? "lacks" : "is missing",
                 short_count((uint64_t)step->amount).data,
                 sentence_is_brief(self) ? "" : "acknowledged ", plural((uint64_t)step->amount));
}

static void append_stale(const struct sentence *self) {
    const struct incident_step *step = self->step;
    stale_describe_count(step->repeat_count, step->amount, self->out);
    if (step->node != NODE_NONE && !sentence_is_brief(self))
        sentence_expand(self, " from $");
    if (step->repeat_count > 1 && step->amount > 0 && !sentence_is_brief(self))
        text_appendf(self->out, ", for up to %s", short_seconds(step->amount).data);
}

static void append_both_acknowledge(const struct sentence *self) {
    sentence_expand(self, sentence_is_brief(self) ? "split brain" : "split brain: @ lead");
    if (sentence_is_full(self))
        text_append(self->out, " at the same time, and acknowledge writes");
}

/* ---- services ---- */

static void append_overlap(const struct sentence *self) {
    const struct incident_step *step = self->step;
    const struct work_overlap overlap = { .old_holder = step->node,
                                          .new_holder = step->other,
                                          .nodes = step->nodes,
                                          .kind = step->custom_flags / OVERLAP_KIND_UNIT,
                                          .after_pause =
                                              (step->custom_flags & OVERLAP_AFTER_PAUSE) != 0,
                                          .after_stop =
                                              (step->custom_flags & OVERLAP_AFTER_STOP) != 0,
                                          .length_us = step->amount };
    if (!sentence_is_full(self)) {
        sentence_expand(self, work_overlap_is_in_flight(&overlap) ? "$'s batch is late"
                              : sentence_is_brief(self)           ? "split brain"
                                                                  : "split brain: @ work");
        return;
    }

    text_append(self->out, work_overlap_is_in_flight(&overlap) ? "" : "split brain: ");
    work_describe_overlap_by_lock_name(
        &overlap, step->text, (step->custom_flags & OVERLAP_FROM_BEGIN_END) != 0, self->out);
}

static void append_exit(const struct sentence *self) {
    const struct incident_step *step = self->step;
    if (!sentence_is_full(self)) {
        sentence_expand(self,
                        sentence_is_brief(self) ? "$ is restarted" : "$ exits and is restarted");
        return;
    }

    text_appendf(self->out, "the service on %s exits with status %d and is restarted",
                 node_name(step->node), (int)step->amount);
    if (step->repeat_count > 1)
        text_appendf(self->out, " (%" PRIu32 " times)", step->repeat_count);
    sentence_expand(self, step->text[0] != '\0' ? ": \"%\"" : "");
}

static void append_begins_work(const struct sentence *self) {
    sentence_expand(self, "$ begins to work");
    if (sentence_is_full(self))
        work_describe_lock(self->step->text, self->out);
}

static void append_stops_work(const struct sentence *self) {
    sentence_expand(self, sentence_is_full(self) ? "$ reports that it stopped: \"%\""
                                                 : "$ reports a stop");
}

static void append_no_work(const struct sentence *self) {
    const char *lock = self->step->text;
    if (!sentence_is_full(self) && lock[0] != '\0') {
        text_append(self->out, "a job stops");
        return;
    }

    text_append(self->out, "nobody works");
    work_describe_lock(lock, self->out);
}

static void append_store_wait(const struct sentence *self) {
    if (!sentence_is_full(self)) {
        sentence_expand(self,
                        sentence_is_brief(self) ? "$ gets no reply" : "$ waits for the store");
        return;
    }

    sentence_expand(self, "$ waits for a reply from the store");
    if (self->step->amount > 0)
        text_appendf(self->out, ", for %s", short_seconds(self->step->amount).data);
}

static void append_repeated(const struct sentence *self) {
    sentence_expand(self, sentence_is_full(self) ? "the job `%` is finished twice, by @"
                                                 : "a job is repeated");
    if (sentence_is_full(self) && self->step->repeat_count > 1)
        text_append(self->out, "; more are repeated later");
}

static void append_skipped(const struct sentence *self) {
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
                      .describe = append_action },
    [ROW(ACTION_DONE)] = { "action-done", "·", INCIDENT_STYLE_FOLLOWER, IS_CONTEXT | IS_QUOTATION,
                           .describe = append_action },
    [ROW(ACTION_FAILED)] = { "action-failed", "✗", INCIDENT_STYLE_WARN, IS_CONTEXT | IS_QUOTATION,
                             .describe = append_action },
    [ROW(FENCE)] = { "fenced", "✖", INCIDENT_STYLE_WARN, IS_CONTEXT | IS_QUOTATION,
                     .brief = "& fences $", .full = "%" },
    [ROW(POWER_ON)] = { "powered-on", "▸", INCIDENT_STYLE_FOLLOWER, IS_CONTEXT | IS_QUOTATION,
                        .brief = "& powers on $", .full = "%" },
    [ROW(FAULT_MISSED)] = { "fault-missed", "✗", INCIDENT_STYLE_WARN, IS_CONTEXT | IS_QUOTATION,
                            .brief = "a fault misses", .full = "%" },
    [ROW(MANAGER_DOWN)] = { "manager-down", "✖", INCIDENT_STYLE_WARN,
                            INCIDENT_FAULT_FLAGS | IS_QUOTATION, .brief = "$'s manager down",
                            .full = "%" },
    [ROW(MANAGER_STARTED)] = { "manager-started", "▸", INCIDENT_STYLE_FOLLOWER,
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
    [ROW(SERVER_STARTED)] = { "server-started", "▸", INCIDENT_STYLE_FOLLOWER,
                              INCIDENT_REPAIR_FLAGS | IS_QUOTATION, .brief = "$'s server starts",
                              .full = "%" },
    [ROW(SERVER_PAUSED)] = { "server-paused", "‖", INCIDENT_STYLE_PAUSED,
                             INCIDENT_FAULT_FLAGS | IS_QUOTATION, .brief = "$'s server hangs",
                             .full = "%" },
    [ROW(SERVER_RESUMED)] = { "server-resumed", "▸", INCIDENT_STYLE_FOLLOWER,
                              INCIDENT_REPAIR_FLAGS | IS_QUOTATION, .brief = "$'s server resumes",
                              .full = "%" },
    [ROW(RESET)] = { "reset", "✂", INCIDENT_STYLE_CUT, INCIDENT_FAULT_FLAGS,
                     .describe = append_reset },
    [ROW(BLOCK)] = { "blocked", "✂", INCIDENT_STYLE_CUT, INCIDENT_FAULT_FLAGS,
                     .describe = append_rule },
    [ROW(UNBLOCK)] = { "unblocked", "·", INCIDENT_STYLE_FOLLOWER, INCIDENT_REPAIR_FLAGS,
                       .describe = append_rule },
    [ROW(UNSYNCED_LOST)] = { "unsynced-lost", "✗", INCIDENT_STYLE_WARN, IS_CONTEXT,
                             .describe = append_unsynced_lost },
    [ROW(UNSYNCED_KEPT)] = { "unsynced-kept", "·", INCIDENT_STYLE_WARN, 0,
                             .describe = append_unsynced_kept },
    [ROW(WRITES_LOST)] = { "writes-lost", "✗", INCIDENT_STYLE_BAD,
                           IS_DAMAGE | IS_CONTEXT | IS_HIGHLIGHTED | IS_WORST_DAMAGE,
                           .describe = append_lost },
    [ROW(MISSING_WRITES)] = { "missing-writes", "✗", INCIDENT_STYLE_BAD, IS_DAMAGE,
                              .describe = append_missing_writes },
    [ROW(STALE_READS)] = { "stale-reads", "✗", INCIDENT_STYLE_BAD, IS_DAMAGE | IS_HIGHLIGHTED,
                           .describe = append_stale },
    [ROW(NO_WORK)] = { "no-work", "✗", INCIDENT_STYLE_BAD, 0, .describe = append_no_work },
    [ROW(EXITED)] = { "exited", "✖", INCIDENT_STYLE_WARN, IS_CONTEXT, .describe = append_exit },
    [ROW(STORE_WAIT)] = { "store-wait", "‖", INCIDENT_STYLE_WARN, 0,
                          .describe = append_store_wait },
    [ROW(STORE_LEADER)] = { "leads-store", "·", INCIDENT_STYLE_FOLLOWER, IS_CONTEXT,
                            .brief = "$ leads the store" },
    [ROW(LATE_TOKEN)] = { "late-token", "!", INCIDENT_STYLE_WARN, IS_CONTEXT | IS_QUOTATION,
                          .brief = "$'s token is old",
                          .full = "the resource must reject $'s work with %" },
    [ROW(WRONG_TOKEN)] = { "wrong-token", "✗", INCIDENT_STYLE_BAD,
                           IS_CONTEXT | IS_HIGHLIGHTED | IS_QUOTATION,
                           .brief = "$'s token is wrong", .full = "$ received %" },
    [ROW(JOB_REPEATED)] = { "job-repeated", "✗", INCIDENT_STYLE_BAD,
                            IS_DAMAGE | IS_CONTEXT | IS_HIGHLIGHTED, .describe = append_repeated },
    [ROW(JOB_SKIPPED)] = { "job-skipped", "✗", INCIDENT_STYLE_BAD,
                           IS_DAMAGE | IS_CONTEXT | IS_HIGHLIGHTED, .describe = append_skipped },
};
#undef ROW

const struct incident_step_info step_both_acknowledge = { "split-brain", "!", INCIDENT_STYLE_BAD,
                                                          IS_CONTEXT | IS_HIGHLIGHTED,
                                                          .describe = append_both_acknowledge };
const struct incident_step_info step_begins_work = { "leads", "★", INCIDENT_STYLE_LEADER,
                                                     IS_CONTEXT, .describe = append_begins_work };
const struct incident_step_info step_works_alone = { "still-leads", "★", INCIDENT_STYLE_LEADER, 0,
                                                     .brief = "only $ works" };
const struct incident_step_info step_stops_work = { "stepped-down", "☆", INCIDENT_STYLE_WARN,
                                                    IS_CONTEXT, .describe = append_stops_work };
const struct incident_step_info step_overlap = { "split-brain", "!", INCIDENT_STYLE_BAD,
                                                 IS_CONTEXT | IS_HIGHLIGHTED,
                                                 .describe = append_overlap };
