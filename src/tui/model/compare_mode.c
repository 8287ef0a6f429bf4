/* Two worlds side by side: opening, hiding and closing the second run.  The second world gets
 * the same commands as the first, but has some other settings (`overrides`), such as another quorum
 * or program. */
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

static struct comparison *hidden; /* owned: a real second cluster that runs on while not shown */

struct comparison *compare_mode_cluster(const struct dashboard *d) {
    return d->comparison != NULL ? d->comparison : hidden;
}

void compare_mode_close(struct dashboard *d) {
    comparison_close(compare_mode_cluster(d));
    d->comparison = NULL;
    hidden = NULL;
}

/* Returns whether it is too late to start a second world.  One in real time cannot repeat what has
 * happened, so it must be running, and no command may have been given yet. */
static bool is_too_late(const struct dashboard *d) {
    return d->session->header.subject->runs_in_real_time &&
           (!d->is_live || d->is_paused || d->command_log->count > 0);
}

bool compare_mode_open(struct dashboard *d, const struct settings *overrides) {
    struct err_info error;
    if (is_too_late(d))
        return status_message_error(
            d, "no second cluster: %s",
            d->is_live ? "it must start before the first fault; use :restart, then W"
                       : "this cluster cannot be simulated; see ringleader run --with");

    struct comparison *comparison = comparison_open(&d->session->header, overrides, &error);
    if (comparison == NULL)
        return status_message_error(d, "no second cluster: %s", error.text);

    compare_mode_close(d);
    d->comparison = comparison;

    struct text label = text_local(STATUS_MESSAGE_BYTES);
    comparison_label(comparison, COMPARISON_SECOND, &label);
    status_message_info(d, "second cluster: %s; W closes it, :beside chooses another", label.data);
    return true;
}

bool compare_mode_choose(struct dashboard *d, const struct settings *overrides) {
    const bool opened = compare_mode_open(d, overrides);
    if (opened || is_too_late(d))
        d->next->comparison = *overrides;
    return opened;
}

/* Returns whether a second world with the settings `overrides` would be the same as the first. That
 * happens after a restart with the second world's quorum or program. */
static bool equals_main(const struct dashboard *d, const struct settings *overrides) {
    const struct trace_header *main_header = &d->session->header;
    /* The first run has had no restart.  Only a second world that sets nothing but the program,
     * or nothing but the quorum, is compared. */
    if (d->next->number == 1 || main_header->subject->runs_in_real_time)
        return false;
    if (overrides->specified == SETTING_BIT(PROGRAM))
        return text_equal(overrides->programs.command, main_header->programs.command);

    return overrides->specified == SETTING_BIT(QUORUM) && main_header->subject->has_known_quorum &&
           overrides->quorum == main_header->elect.policy;
}

bool compare_mode_toggle(struct dashboard *d) {
    const struct trace_header *main_header = &d->session->header;
    const struct subject *subject = main_header->subject;
    struct comparison *shown = d->comparison;
    if (subject->runs_in_real_time && compare_mode_cluster(d) != NULL) {
        /* Hide or show it, for a real cluster could not be restarted. */
        d->comparison = hidden;
        hidden = shown;
        if (shown != NULL)
            status_message_info(
                d, "the second cluster is hidden but keeps running; :beside off stops it");
    } else if (shown != NULL) {
        compare_mode_close(d);
    } else if (d->next->comparison.specified != 0 && !equals_main(d, &d->next->comparison)) {
        compare_mode_open(d, &d->next->comparison);
    } else if (subject->runs_in_real_time) {
        return false;
    } else { /* the opposite quorum; next to programs the built-in election */
        struct settings overrides;
        settings_init(&overrides);
        /* The setting of a program with an empty command means the built-in election.  The
         * opposite of no quorum is a majority of the membership (QUORUM_ACTIVE). */
        overrides.specified =
            subject->has_known_quorum ? SETTING_BIT(QUORUM) : SETTING_BIT(PROGRAM);
        overrides.quorum = main_header->elect.policy == QUORUM_NONE ? QUORUM_ACTIVE : QUORUM_NONE;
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

    const struct builtin *entry = catalog_entry(i - 1 - programs);
    return entry != NULL ? entry->name : NULL;
}
