/* Opens, hides and closes the comparison cluster. */
#include "tui/model/compare_mode.h"

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/election/quorum.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "runtime/io/builtin.h"
#include "runtime/session/catalog.h"
#include "runtime/session/comparison.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/limits.h"
#include "tui/model/touch.h"

void compare_mode_close(struct dashboard *d) {
    comparison_close(d->comparison_cluster);
    d->comparison_cluster = d->comparison = NULL;
}

/* Returns true if it is too late to start a comparison cluster.  A real-time cluster cannot replay
 * the past, so the run must be live, unpaused and without commands so far. */
static bool is_too_late(const struct dashboard *d) {
    return d->session->header.subject->runs_in_real_time &&
           (!d->is_live || d->is_paused || d->command_log->count > 0);
}

bool compare_mode_open(struct dashboard *d, const struct settings *overrides) {
    struct err_info error;
    if (is_too_late(d))
        return status_message_error(
            d, "no second cluster: %s",
            d->is_live ? text_temp("it must start before the first fault%s",
                                   if_keyboard("; use :restart, then W"))
                       : "this cluster cannot be simulated; see ringleader run --with");

    struct comparison *comparison = comparison_open(&d->session->header, overrides, &error);
    if (comparison == NULL)
        return status_message_error(d, "no second cluster: %s", error.text);

    compare_mode_close(d);
    d->comparison_cluster = d->comparison = comparison;

    struct text label = text_local(STATUS_MESSAGE_BYTES);
    comparison_append_label(comparison, COMPARISON_SECOND, &label);
    status_message_info(d, "second cluster: %s%s", label.data,
                        if_keyboard("; W closes it, :compare chooses another"));
    return true;
}

bool compare_mode_choose(struct dashboard *d, const struct settings *overrides) {
    const bool opened = compare_mode_open(d, overrides);
    if (opened || is_too_late(d))
        d->next_run->comparison = *overrides;
    return opened;
}

/* Returns true if `overrides` would give the same cluster as the main one.  That happens after a
 * restart with the comparison cluster's quorum or program. */
static bool equals_main(const struct dashboard *d, const struct settings *overrides) {
    const struct trace_header *main_header = &d->session->header;
    /* The first run cannot be a restart.  Only overrides of just the program, or just the quorum,
     * are compared. */
    if (d->next_run->number == 1 || main_header->subject->runs_in_real_time)
        return false;
    if (overrides->specified_mask == SETTING_BIT(PROGRAM))
        return text_equal(overrides->programs.command, main_header->programs.command);

    return overrides->specified_mask == SETTING_BIT(QUORUM) &&
           main_header->subject->has_known_rules &&
           overrides->quorum == main_header->cluster.policy;
}

bool compare_mode_toggle(struct dashboard *d) {
    const struct trace_header *main_header = &d->session->header;
    const struct subject *subject = main_header->subject;
    const bool was_shown = d->comparison != NULL;
    if (subject->runs_in_real_time && d->comparison_cluster != NULL) {
        d->comparison = was_shown ? NULL : d->comparison_cluster;
        if (was_shown)
            status_message_info(
                d, "the second cluster is hidden but keeps running; :compare off stops it");
    } else if (was_shown) {
        compare_mode_close(d);
    } else if (d->next_run->comparison.specified_mask != 0 &&
               !equals_main(d, &d->next_run->comparison)) {
        compare_mode_open(d, &d->next_run->comparison);
    } else if (subject->runs_in_real_time) {
        return false;
    } else { /* default: the opposite quorum, or the built-in election for programs */
        struct settings overrides;
        settings_init(&overrides);
        /* An empty program command means the built-in election.  The opposite of QUORUM_NONE is
         * QUORUM_ACTIVE. */
        overrides.specified_mask =
            subject->has_known_rules ? SETTING_BIT(QUORUM) : SETTING_BIT(PROGRAM);
        overrides.quorum = main_header->cluster.policy == QUORUM_NONE ? QUORUM_ACTIVE : QUORUM_NONE;
        compare_mode_open(d, &overrides);
    }

    return true;
}

const char *compare_mode_program_name(int i) {
    const int programs = example_program_count - HIDDEN_EXAMPLE_PROGRAMS;
    if (i == 0)
        return "built-in";
    if (i <= programs)
        return example_programs[i - 1].name;

    const struct builtin *entry = catalog_entry_at(i - 1 - programs);
    return entry != NULL ? entry->name : NULL;
}
