/* Two worlds side by side: opening, hiding and closing the second run.  The second world gets
 * the same commands as the first, but has some other settings (`over`), such as another quorum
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

static struct second_run *hidden; /* owned: a real second cluster that runs on while not shown */

struct second_run *worlds_second(const struct dashboard *d) {
    return d->second != NULL ? d->second : hidden;
}

void worlds_close(struct dashboard *d) {
    second_run_close(worlds_second(d));
    d->second = NULL;
    hidden = NULL;
}

/* Returns whether it is too late to start a second world.  One in real time cannot repeat what has
 * happened, so it must be running, and no command may have been given yet. */
static bool is_too_late(const struct dashboard *d) {
    return d->session->header.subject->runs_in_real_time &&
           (!d->live || d->paused || d->command_log->count > 0);
}

bool worlds_open(struct dashboard *d, const struct settings *over) {
    struct err_info why;
    if (is_too_late(d))
        return answer_refuse(d, "no second cluster: %s",
                             d->live
                                 ? "it must start before the first fault; use :restart, then W"
                                 : "this cluster cannot be simulated; see ringleader run --with");

    struct second_run *second = second_run_open(&d->session->header, over, &why);
    if (second == NULL)
        return answer_refuse(d, "no second cluster: %s", why.text);

    worlds_close(d);
    d->second = second;

    struct text label = text_local(ANSWER_BYTES);
    second_run_label(second, RUN_SECOND, &label);
    answer_with(d, "second cluster: %s; W closes it, :beside chooses another", label.data);
    return true;
}

bool worlds_choose(struct dashboard *d, const struct settings *over) {
    const bool opened = worlds_open(d, over);
    if (opened || is_too_late(d))
        d->next->second = *over;
    return opened;
}

/* Returns whether a second world with the settings `over` would be the same as the first.  That
 * happens after a restart with the second world's quorum or program. */
static bool equals_first(const struct dashboard *d, const struct settings *over) {
    const struct trace_header *first = &d->session->header;
    /* The first run has had no restart.  Only a second world that sets nothing but the program,
     * or nothing but the quorum, is compared. */
    if (d->next->number == 1 || first->subject->runs_in_real_time)
        return false;
    if (over->given == SETTING_BIT(PROGRAM))
        return text_equal(over->programs.command, first->programs.command);

    return over->given == SETTING_BIT(QUORUM) && first->subject->has_known_quorum &&
           over->quorum == first->elect.policy;
}

bool worlds_toggle(struct dashboard *d) {
    const struct trace_header *first = &d->session->header;
    const struct subject *subject = first->subject;
    struct second_run *shown = d->second;
    if (subject->runs_in_real_time && worlds_second(d) != NULL) {
        /* Hide or show it, for a real cluster could not be restarted. */
        d->second = hidden;
        hidden = shown;
        if (shown != NULL)
            answer_with(d, "the second cluster is hidden but keeps running; :beside off stops it");
    } else if (shown != NULL) {
        worlds_close(d);
    } else if (d->next->second.given != 0 && !equals_first(d, &d->next->second)) {
        worlds_open(d, &d->next->second);
    } else if (subject->runs_in_real_time) {
        return false;
    } else { /* the opposite quorum; next to programs the built-in election */
        struct settings over;
        settings_init(&over);
        /* The setting of a program with an empty command means the built-in election.  The
         * opposite of no quorum is a majority of the membership (QUORUM_ACTIVE). */
        over.given = subject->has_known_quorum ? SETTING_BIT(QUORUM) : SETTING_BIT(PROGRAM);
        over.quorum = first->elect.policy == QUORUM_NONE ? QUORUM_ACTIVE : QUORUM_NONE;
        worlds_open(d, &over);
    }

    return true;
}

const char *worlds_name(int i) {
    const int programs = gallery_count - GALLERY_HIDDEN;
    if (i == 0)
        return "built-in";
    if (i <= programs)
        return gallery[i - 1].name;

    const struct builtin *entry = catalog_entry(i - 1 - programs);
    return entry != NULL ? entry->name : NULL;
}
