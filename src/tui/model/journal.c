/* Records and replays the user's input during a lesson.
 *
 * Entries are timed from when the scenario reached their line.  A simulated run then repeats
 * exactly.  For a threaded run the timing differs slightly, but each entry still applies to the
 * same line.
 */
#include "tui/model/journal.h"

#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/timers.h"
#include "core/scenario/runner.h"
#include "core/scenario/runner_page.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "runtime/session/engine.h"
#include "tui/model/dashboard.h"
#include "tui/model/lesson.h"

enum { ENTRIES_MAX = 512 };

enum journal_kind { JOURNAL_KEY, JOURNAL_COMMAND, JOURNAL_CHECKPOINT };

struct journal_entry {
    enum journal_kind kind;
    int line_index;   /* in the scenario */
    int64_t delay_us; /* since the scenario reached that line */
    int64_t t_us;     /* cluster time */
    struct short_text key;
    struct command command;
};

/* Static, because it outlives the run that recorded it. */
static struct {
    struct journal_entry entry[ENTRIES_MAX];
    int count; /* during a replay: how many have been applied */
    enum { RECORDING, REPLAY_REQUESTED, REPLAYING } mode;
    struct {
        int count; /* entries up to and including the checkpoint; 0: no checkpoint */
        int lines;
        uint8_t nodes, selected;
        uint32_t speed_permille;
        struct lesson_view view;
    } checkpoint;
} journal;

/* ---- recording -------------------------------------------------------------------------- */

static bool append(const struct dashboard *d, struct journal_entry entry) {
    if (journal.count == ENTRIES_MAX)
        return false;

    entry.line_index = d->session->runner.line_index;
    entry.delay_us = d->present_us - d->session->runner.done_us;
    entry.t_us = d->present_us;
    journal.entry[journal.count++] = entry;
    return true;
}

void journal_add_key(const struct dashboard *d, const char *name) {
    (void)append(d, (struct journal_entry){ .kind = JOURNAL_KEY, .key = short_format("%s", name) });
}

void journal_add_command(const struct dashboard *d, const struct command *command) {
    (void)append(d, (struct journal_entry){ .kind = JOURNAL_COMMAND, .command = *command });
}

void journal_add_checkpoint(const struct dashboard *d) {
    const bool added = append(d, (struct journal_entry){ .kind = JOURNAL_CHECKPOINT });
    journal.checkpoint.count = added ? journal.count : 0;
    journal.checkpoint.lines = d->session->runner.line_count;
    journal.checkpoint.nodes = d->view->node_count;
    journal.checkpoint.selected = d->selected_node;
    journal.checkpoint.speed_permille = d->speed_permille;
    journal.checkpoint.view = d->lesson.view;
}

/* ---- replaying -------------------------------------------------------------------------- */

bool journal_can_replay(const struct dashboard *d) {
    const struct trace_header *header = &d->session->header;
    return journal.checkpoint.count > 0 && d->started.scenario == NULL &&
           (header->engine == ENGINE_SIM || header->subject->has_known_rules);
}

void journal_request_replay(void) {
    journal.mode = REPLAY_REQUESTED;
}

void journal_begin_run(const struct dashboard *d) {
    /* The lesson's file has been read again, and may have been edited. */
    const bool matches = journal.checkpoint.lines == d->session->runner.line_count &&
                         journal.checkpoint.nodes == d->view->node_count;
    journal.mode = journal.mode == REPLAY_REQUESTED && matches ? REPLAYING : RECORDING;
    journal.count = 0;
}

bool journal_is_replaying(void) {
    return journal.mode == REPLAYING;
}

bool journal_replay_step(struct dashboard *d, int64_t *until_us) {
    struct runner *runner = &d->session->runner;
    struct runner_page page;
    if (journal.count == journal.checkpoint.count || !dashboard_scenario_step(d, &page))
        return false;

    /* While the lesson advances by itself, take small steps, so as not to run past a page that
     * stops the clock. */
    struct journal_entry *entry = &journal.entry[journal.count];
    const int64_t now_us = d->present_us, due_us = runner->done_us + entry->delay_us;
    *until_us = time_min(now_us + US_PER_MS, now_us < entry->t_us ? entry->t_us : TIME_NEVER);
    if (runner->line_index < entry->line_index)
        return now_us < entry->t_us + timers_recovery_us(&d->session->header.cluster.timers);
    if (runner->line_index == entry->line_index && now_us < due_us) {
        *until_us = page.is_automatic ? time_min(*until_us, due_us) : due_us;
        return true;
    }

    if (entry->kind == JOURNAL_KEY && runner->line_index == entry->line_index)
        (void)runner_handle_key(runner, entry->key.data);
    else if (entry->kind == JOURNAL_COMMAND)
        engine_submit(&d->session->engine, &entry->command, 1);

    entry->t_us = now_us;
    *until_us = now_us;
    journal.count++;
    return true;
}

bool journal_end_replay(struct dashboard *d) {
    journal.mode = RECORDING;
    if (journal.count < journal.checkpoint.count)
        return false;

    d->selected_node = journal.checkpoint.selected;
    d->speed_permille = journal.checkpoint.speed_permille;
    d->lesson.view = journal.checkpoint.view;
    return true;
}
