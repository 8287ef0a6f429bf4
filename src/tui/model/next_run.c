/* Prepares the dashboard's first run, and each one that replaces it. */
#include "tui/model/next_run.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "runtime/io/builtin.h"
#include "runtime/io/output.h"
#include "runtime/session/comparison.h"
#include "runtime/session/setup.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/sys.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/scenario_control.h"
#include "tui/model/progress.h"
#include "tui/subject_tui.h"
#include "tui/tui_options.h"

/* The settings that say what the nodes run. */
#define SETTINGS_OF_NODES (SETTING_BIT(PROGRAM) | SETTINGS_OF_PROGRAMS | SETTINGS_OF_SUBJECTS)

/* ---- settings --------------------------------------------------------------------------- */

/* Returns the given settings with a hop that is slow enough to see messages travel.  Unless the
 * hop is set or a program runs, it tries 40 ms (20 ms for more than five nodes) and halves that
 * until the timers' inequalities hold.  The heartbeat is made the same under every quorum
 * policy. */
static struct settings with_visible_hops(const struct settings *given,
                                         const struct scenario *scenario) {
    struct settings all, out = *given;
    settings_init(&all);
    if (scenario != NULL)
        all = scenario->header;
    settings_override(&all, given);
    if (settings_have(&all, SETTING_HOP) || !subject_meant(&all)->has_known_rules)
        return out;

    /* A larger ring gets shorter hops, since a round takes one for each node.  If no hop above 1
     * ms will do, the settings stay as they were given. */
    for (int64_t hop_us = (all.nodes <= 5 ? 40 : 20) * US_PER_MS; hop_us > US_PER_MS; hop_us /= 2) {
        struct timers timers = all.timers;
        timers.hop_us = hop_us;
        /* The time allowed for a round of the ring is the shortest legal heartbeat.  It is longest
         * with QUORUM_NONE, where all other nodes may be down; so that one suits every policy. */
        if (!settings_have(&all, SETTING_HEARTBEAT))
            timers.heartbeat_us = timers_derive(all.nodes, QUORUM_NONE, &timers).ring_us;

        const struct timers derived = timers_derive(all.nodes, all.quorum, &timers);
        if (!all.unsafe && timers_broken(&derived) != INEQUALITY_COUNT)
            continue;

        out.given |= SETTING_BIT(HOP) | SETTING_BIT(HEARTBEAT);
        out.timers.hop_us = hop_us;
        out.timers.heartbeat_us = timers.heartbeat_us;
        break;
    }

    return out;
}

/* Adapts the settings that are kept from the last run to a scenario from the library.  Its own
 * seed and engine win.  The user's program plays it, unless it is written for other nodes.  A
 * built-in scenario (`builtin` is not NULL) gets the majority quorum that the course teaches. */
static void fit_to_library(struct settings *settings, const struct scenario *scenario,
                           const struct builtin *builtin) {
    const struct settings *own = &scenario->header;
    /* A stand-in for a run of the user's subject, with as many nodes as possible, so that only its
     * kind can make a line unsuitable. */
    struct trace_header run = { .subject = subject_meant(settings), .elect.nodes = NODES_MAX };
    const struct subject_tui *tui = subject_tui_of(run.subject);
    if (tui->assume_setup != NULL)
        tui->assume_setup(&run);

    /* Lessons, and scenarios that name a program or a second world, are written for their own
     * nodes. */
    const bool has_own_nodes =
        builtin != NULL && (builtin - builtins < course_count() ||
                            settings_have(own, SETTING_PROGRAM) || scenario->beside_line > 0);
    struct statement_error error;
    settings->given &= ~(own->given & (SETTING_BIT(SEED) | SETTING_BIT(ENGINE)));

    if (has_own_nodes || scenario_suits(scenario, &run, &error, 1) > 0) {
        settings->given &= ~SETTINGS_OF_NODES;
        settings->programs = (struct programs){ 0 };
    }

    /* The majority is only for the built-in election, and only if the scenario sets no quorum. */
    if (builtin == NULL || settings_have(own, SETTING_QUORUM) || settings_have_command(own) ||
        settings_have_command(settings))
        return;

    settings->quorum = QUORUM_MAJORITY;
    settings->given |= SETTING_BIT(QUORUM);
}

/* ---- preparing a run -------------------------------------------------------------------- */

const char *next_source(const struct next_run *self) {
    if (self->typed[0] != '\0')
        return self->typed;
    return self->given->source_count > 0 ? self->given->sources[0] : NULL;
}

/* Loads the chosen scenario, and makes the run's header and the settings of its second world.
 * Returns false if anything is wrong; self->wrong then says what. */
static bool prepare(struct next_run *self) {
    struct diagnostics *wrong = &self->wrong;
    const char *source = next_source(self), *written = self->given->scenario_text;
    const struct builtin *builtin = source != NULL ? builtin_find(source) : NULL;
    struct scenario *scenario = NULL;
    /* A name from the library means the built-in scenario even if a file has that name. */
    if (builtin != NULL && self->from_library)
        scenario = setup_load_builtin(source, wrong);
    else if (source != NULL)
        scenario = setup_load(source, wrong);
    else if (written != NULL)
        scenario = setup_load_written(written, wrong);

    self->scenario = scenario;
    /* From here on `source` only names the scenario in messages, and is NULL if there is none. */
    if (source == NULL && written != NULL)
        source = WRITTEN_SOURCE;
    if (source != NULL && scenario == NULL)
        return false;

    /* A restart keeps the settings that were fitted when the scenario was opened. */
    if (scenario != NULL && self->from_library && !self->again)
        fit_to_library(&self->options.settings, scenario, builtin);
    const struct settings settings = with_visible_hops(&self->options.settings, scenario);
    if (!setup_header(&settings, scenario, source, &self->header, wrong))
        return false;

    /* --at names a moment of the first run, and only the simulator comes to the same moment
     * again. */
    if (self->number == 1 && self->given->has_at) {
        self->header.engine = ENGINE_SIM;
        if (self->header.subject->runs_in_real_time ||
            (settings_have(&settings, SETTING_ENGINE) && settings.engine != ENGINE_SIM))
            diagnostics_add(wrong, EXIT_USAGE, 0, 0,
                            "--at needs the simulator: not --engine threads, and no real cluster");
    }

    if (self->header.engine != ENGINE_SIM && sys_why_no_threads() != NULL)
        diagnostics_add(wrong, EXIT_USAGE, 0, 0, sys_why_no_threads());

    /* A scenario may ask for a second world, unless the user has decided about that. */
    if (scenario != NULL && scenario->beside_line > 0 && !self->again && !self->two_worlds) {
        struct statement_error error;
        struct trace_header header;
        struct err_info why;
        self->two_worlds = second_run_parse(&self->second, scenario->beside, &error);
        /* Make the second world's header only to find mistakes now. */
        struct settings over = self->second;
        if (wrong->exit == EXIT_HOLDS && !second_run_header(&self->header, &over, &header, &why))
            diagnostics_add(wrong, EXIT_USAGE, scenario->beside_line, scenario->beside_column,
                            why.text);
    }

    return wrong->exit == EXIT_HOLDS;
}

/* Makes the scenario `name` the only one in this run's options. */
static void choose_name(struct next_run *self, const char *name) {
    text_copy(self->typed, sizeof self->typed, name);
    /* `sources` is an array of pointers, and `operand` serves as its one element. */
    self->operand = self->typed;
    self->options.sources = &self->operand;
    self->options.source_count = 1;
}

/* Chooses the scenario `name` from the library.  Of the user's settings it keeps only the seed,
 * the engine and the program, if one was chosen. */
static void choose_from_library(struct next_run *self, const char *name) {
    struct settings kept = self->chosen;
    kept.given &= SETTING_BIT(SEED) | SETTING_BIT(ENGINE) |
                  (settings_have_command(&kept) ? SETTINGS_OF_NODES : 0);
    settings_init(&self->options.settings);
    settings_override(&self->options.settings, &kept);
    settings_init(&self->second);
    self->again = false;
    self->two_worlds = false;
    self->from_library = true;
    choose_name(self, name);
}

/* Creates the folder of the nodes' logs for this run, and returns what log_folder_open() does. */
static enum err open_log_folder(struct next_run *self, struct err_info *info) {
    const struct log_folder logs = { self->options.keep, self->options.force };
    struct text name = text_local(NAME_BYTES + sizeof "-2147483647-logs");
    text_add(&name, self->scenario != NULL ? self->header.scenario : "dashboard");
    if (self->number > 1)
        text_addf(&name, "-%d", self->number);
    text_add(&name, "-logs");

    return log_folder_open(logs, name.data, &self->header, info);
}

int next_first(struct next_run *self, const struct tui_options *given) {
    struct statement_error error;
    struct err_info info;
    *self = (struct next_run){
        .given = given,
        .options = *given,
        .number = 1,
        .chosen = given->settings,
        .two_worlds = given->beside != NULL,
    };
    settings_init(&self->second);
    if (self->two_worlds && !second_run_parse(&self->second, given->beside, &error))
        return setup_refuse("--beside `%.100s`: %s", given->beside, error.message);
    /* A recording has its own header, so there is no run to prepare. */
    if (given->recorded)
        return EXIT_HOLDS;

    if (given->begins_course)
        choose_from_library(self, progress_lesson_to_begin());

    if (!prepare(self))
        return diagnostics_print(&self->wrong);

    return exit_code_report(open_log_folder(self, &info), &info);
}

/* ---- replacing the run ------------------------------------------------------------------ */

/* Writes the name of an output with the run's number into `path`, and returns that: NAME-2.  NULL
 * stays NULL. */
static const char *number_output(const struct next_run *self, const char *name, struct text path) {
    if (name == NULL)
        return NULL;

    text_addf(&path, "%s-%d", name, self->number);
    return path.data;
}

/* Tries everything about the chosen run that can fail, and only then ends the run that is shown
 * and returns true.  On a failure it restores d->next to *before, answers why, and returns
 * false. */
static bool begin(struct dashboard *d, const struct next_run *before) {
    struct next_run *next = d->next;
    struct err_info why;
    next->number++;
    next->options.trace =
        number_output(next, next->given->trace, text_in(next->trace, sizeof next->trace));

    bool good = prepare(next);
    why = next->wrong.first;
    if (good && subject_session_of(next->header.subject)->open_logs != NULL)
        good = open_log_folder(next, &why) == ERR_NONE;
    /* Open and close the trace's file now, only to learn whether it may be written. */
    if (good && next->options.trace != NULL) {
        FILE *file = output_open(tui_options_overwrite_policy(&next->options), next->trace,
                                 OUTPUT_TRACE, &why);
        good = file != NULL && output_close(file, next->trace, &why) == ERR_NONE;
    }

    if (good) {
        next->begins = true;
        d->over = true;
        return true;
    }

    free(next->scenario);
    *next = *before;
    return answer_refuse(d, "%s", why.text);
}

/* Returns whether this run may be replaced by another, and answers why if not.  It may not when
 * a trace is replayed, or under --readonly. */
static bool may_begin(struct dashboard *d) {
    if (d->next->given->recorded)
        return answer_refuse(d, "this is a recording: ringleader SCENARIO");
    /* Under --readonly, dashboard_may_act() words the refusal. */
    return !d->readonly || dashboard_may_act(d);
}

bool next_open(struct dashboard *d, const char *name) {
    if (!may_begin(d) || !library_check_name(d, name))
        return false;
    const struct next_run before = *d->next;
    choose_from_library(d->next, name);
    return begin(d, &before);
}

bool next_again(struct dashboard *d, const struct settings *over) {
    struct next_run *next = d->next;
    /* `played` keeps its scenario after that has ended, so ask whether one still plays. */
    const bool plays = d->played.scenario != NULL && dashboard_plays_scenario(d);
    if (!may_begin(d))
        return false;
    if (!plays && next_source(next) != NULL && text_equal(next_source(next), "-"))
        return answer_refuse(d, "the scenario came from stdin: it cannot be read again");

    const struct next_run before = *next;
    struct settings *settings = &next->options.settings;
    const bool other_nodes = over != NULL && settings_have(over, SETTING_PROGRAM);
    settings->seed = d->session->header.seed;
    settings->given |= SETTING_BIT(SEED);

    /* A subject's own settings do not apply to the built-in election or to the gallery. */
    if (other_nodes &&
        (!settings_have_command(over) || gallery_find(over->programs.command) != NULL))
        settings->given &= ~SETTINGS_OF_SUBJECTS;
    if (over != NULL)
        settings_override(settings, over);
    if (other_nodes)
        settings->given &= over->given | settings_taken_by(subject_meant(settings));

    /* Scenarios that are opened from the library later run this program, too. */
    if (other_nodes) {
        next->chosen.programs = settings->programs;
        next->chosen.given &= ~SETTINGS_OF_NODES;
        next->chosen.given |= settings->given & SETTINGS_OF_NODES;
    }

    next->again = true;
    next->two_worlds = d->second != NULL;
    if (next->two_worlds)
        next->second = d->second->over;
    if (plays)
        choose_name(next, d->played.name);

    return begin(d, &before);
}
