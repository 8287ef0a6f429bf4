/* Turns the faults of a schedule into statements, with their repairs and the checks after them. */
#include "harness/random_faults/schedule_script.h"

#include <string.h>

#include "harness/random_faults/schedule.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "systems/subject/trace/system_setup.h"

enum { STATEMENTS_BYTES = 128 };

struct script_writer {
    const struct trace_header *header;
    struct text text;
    int count;
};

static int64_t failover_tenths_us(const struct trace_header *header, int tenths) {
    return header->cluster.timers.vote_timeout_us * tenths / TENTHS_PER_FAILOVER;
}

static void append_injection(const struct scheduled_fault *fault, const struct trace_header *header,
                             const char *separator, struct text *out) {
    fault_format_injection(fault, (struct fault_params){}, &header->cluster.timers, separator, out);
}

/* ---- the scenario ---- */

/* Appends statements, the first of which comes after_tenths after the previous line. */
static void put_statements(struct script_writer *self, int after_tenths, const char *statements) {
    for (const char *at = statements, *end = at + strlen(at); at < end; after_tenths = 0) {
        size_t length;
        const char *line = text_next_line(&at, end, &length);
        const struct short_text time =
            short_format("+%s%c", short_decimal(after_tenths, TENTHS_PER_FAILOVER).data,
                         after_tenths > 0 ? 'P' : 's');

        text_appendf(&self->text, "%-6s %.*s\n", time.data, (int)length, line);
        self->count++;
    }
}

static void put_expectation(struct script_writer *self, int after_tenths, const char *condition) {
    const int64_t recover_us = self->header->programs.recover_us;
    const int64_t limit_us = recover_us > 0 ? recover_us : header_wait_timeout_us(self->header);
    put_statements(self, after_tenths,
                   text_temp("expect %s within %s", condition, short_duration(limit_us).data));
}

/* Appends the statements that wait for a fault's trigger.  Returns the remaining delay in tenths of
 * the failover time. */
static int put_trigger(struct script_writer *self, const struct scheduled_fault *fault) {
    switch (fault->trigger) {
    case TRIGGER_STABLE:
        if (!header_is_scheduled(self->header))
            return fault->delay_tenths;

        put_statements(self, 0, "wait job"); /* a random time would rarely hit a short job */
        return 0;
    case TRIGGER_FAILOVER:
        return fault->delay_tenths;
    case TRIGGER_AFTER_REPAIR: /* the fault would wait for a leader anyway, but not require one */
        put_expectation(self, fault->delay_tenths, "leader");
        return 0;
    case TRIGGER_TAKEOVER:
        put_statements(self, 0, "wait leader in others");
        return 0;
    case TRIGGER_WITH_PREVIOUS:
        return 0;
    default: /* the steps of a real system are not observable */
        UNREACHABLE();
    }
}

/* Repairs a fault, and the one before it if they overlap. */
static void put_repairs(struct script_writer *self, const struct scheduled_fault *fault) {
    const char *repair = fault->definition->repair;
    const char *earlier = fault_overlaps_previous(fault) ? fault[-1].definition->repair : "";

    /* `revive` does nothing for the manager or server of a node that is still paused. */
    const bool is_repair_first = fault->definition->family == FAMILY_PAUSE || earlier[0] == '\0';
    put_statements(self, fault->duration_tenths, is_repair_first ? repair : earlier);
    if (!text_equal(repair, earlier))
        put_statements(self, 0, is_repair_first ? earlier : repair);
}

static void put_recovery(struct script_writer *self, int after_tenths) {
    put_expectation(self, after_tenths, "single leader");
    if (header_checks_lost_writes(self->header))
        put_expectation(self, 0, "writes");
}

/* Ends an episode.  A restored node can cause a failure immediately, or only after it has rejoined.
 * A node that never rejoins ends the run, and is reported by the final check of the members. */
static void put_checks(struct script_writer *self) {
    put_recovery(self, TENTHS_PER_FAILOVER);
    put_statements(self, 0, "wait ready");
    put_recovery(self, 0);
    if (system_setup(self->header)->has_app)
        put_statements(self, 0, "wait app settled");

    /* The monitor checks for lost writes.  After a plain `read`, the next fault would not wait for
     * that check. */
    if (header_checks_lost_writes(self->header))
        put_statements(self, 0, "wait nothing lost");
}

void schedule_script_write(const struct schedule *schedule, const struct trace_header *header,
                           struct schedule_script *out) {
    struct script_writer self = { header, text_init(out->text, sizeof out->text), 0 };

    for (int i = 0; i < schedule->count; i++) {
        const struct scheduled_fault *fault = &schedule->faults[i];
        struct text statements = text_local(STATEMENTS_BYTES);
        if (i > 0 && fault->trigger == TRIGGER_STABLE)
            put_checks(&self);

        const int after_tenths = put_trigger(&self, fault);
        out->injection_indexes[i] = self.count;
        append_injection(fault, header, "\n", &statements);
        put_statements(&self, after_tenths, statements.data);

        if (i + 1 == schedule->count || !fault_overlaps_previous(fault + 1))
            put_repairs(&self, fault);
    }

    put_checks(&self);
    out->final_crash_index = self.count;

    /* Damage to standby nodes shows only when they take over. */
    if (set_count(header_instances(header)) > 1) {
        put_statements(&self, 1, "crash leader");
        put_expectation(&self, 0, "leader in others");
        if (header_checks_lost_writes(header))
            put_expectation(&self, 0, "writes");
        put_statements(&self, TENTHS_PER_FAILOVER / 2, "end");
    }

    out->statement_count = self.count;
    ENSURE(!self.text.truncated);
}

void schedule_to_scenario(const struct schedule *schedule, const struct trace_header *header,
                          struct scenario *out) {
    struct schedule_script script;
    struct statement_error error;
    schedule_script_write(schedule, header, &script);

    ENSURE(scenario_parse(script.text, strlen(script.text), "random", out, &error, 1) == 0);
    scenario_resolve_durations(out, &header->cluster.timers);
}

/* ---- description ---- */

void schedule_describe(const struct schedule *schedule, const struct trace_header *header,
                       struct text *out) {
    static const char *const separators[] = { [TRIGGER_STABLE] = "; after the recovery, ",
                                              [TRIGGER_AFTER_REPAIR] = "; just after that, ",
                                              [TRIGGER_TAKEOVER] =
                                                  ", and once another node leads, ",
                                              [TRIGGER_FAILOVER] = ", and shortly afterwards ",
                                              [TRIGGER_WITH_PREVIOUS] = " together with " };

    for (int i = 0; i < schedule->count; i++) {
        const struct scheduled_fault *fault = &schedule->faults[i];
        text_appendf(out, "%s`", i > 0 ? separators[fault->trigger] : "");
        append_injection(fault, header, "` with `", out);
        text_append_char(out, '`');

        const bool ends_later = i + 1 < schedule->count && fault_overlaps_previous(fault + 1);
        if (!ends_later && fault->definition->repair[0] != '\0')
            text_appendf(
                out, " for %s%s",
                fault_template_has_trait(fault->definition, TRAIT_MAY_SELF_HEAL) ? "at most " : "",
                short_seconds(failover_tenths_us(header, fault->duration_tenths)).data);
    }
}
