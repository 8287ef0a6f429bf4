/* Plays one scenario without a screen, for `run` and `test`, and collects its outcome. */
#include "cli/scenario_job.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "cli/narrator.h"
#include "cli/options.h"
#include "cli/outcome.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/judge/monitor.h"
#include "core/scenario/player.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/tell/words.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "report/run_record.h"
#include "report/told_story.h"
#include "runtime/io/builtin.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "runtime/io/version.h"
#include "runtime/session/engine.h"
#include "runtime/session/session.h"
#include "runtime/session/setup.h"
#include "runtime/threads/cluster.h"

/* Collects the failures of a run, and their story. */
struct collector {
    struct event_sink sink; /* first, so that on_event() finds the rest */
    const struct scenario_job *job;
    const struct monitor *monitor;
    struct outcome *outcome;
    struct story_teller teller;
    unsigned unmet;  /* bit i: an expectation of the scenario's demand[i] has failed */
    int unmet_count; /* of such expectations */
};

/* Receives every event of the run, and follows the story.  A failed expectation, or a violation
 * that fails the run, is added to the outcome. */
static void on_event(struct event_sink *sink, const struct event *event) {
    struct collector *self = (struct collector *)sink;
    struct outcome *outcome = self->outcome;
    const struct scenario *scenario = self->job->scenario;
    char failure[OUTCOME_LINE_BYTES];
    /* The monitor's state is still that before the event. */
    teller_event(&self->teller, &self->monitor->state, event);

    if (event->kind == EVENT_EXPECT && !event->met) {
        /* Find the expectation's statement, for its column. */
        int i = 0;
        while (i < scenario->count && scenario->line[i].line != event->scenario_line)
            i++;

        if (i < scenario->count && scenario->line[i].demand > 0) {
            self->unmet |= 1u << (scenario->line[i].demand - 1);
            self->unmet_count++;
        }

        outcome->is_unplayable |= outcome->failure_count == 0 && i < scenario->count &&
                                  scenario->line[i].statement.kind != STATEMENT_EXPECT;

        struct text statement = text_local(EVENT_TEXT_BYTES);
        event_add_statement(event->statement, &self->job->header.elect.timers, &statement);
        text_format(failure, sizeof failure, "%.100s:%" PRIu32 ":%" PRIu32 ": failed at %s: %s",
                    self->job->shown, event->scenario_line,
                    i < scenario->count ? scenario->line[i].column : 1,
                    words_moment(event->t_us).data, statement.data);
    } else if (event->kind == EVENT_VIOLATION && monitor_fails(self->monitor, event)) {
        /* The line is that of its cause, or else its own.  Event N is on line N + 1 of the trace,
         * after the header. */
        const uint32_t seq = event->cause_seq > 0 ? event->cause_seq : (uint32_t)event->seq;
        text_format(failure, sizeof failure, "violated at %s: %.240s (trace line %" PRIu32 ")",
                    words_moment(event_violated_us(event)).data, event->detail, seq + 1);
        /* These are for `test`, which reports a violation of N1 in preference to others,
         * and tells a failed expectation from a violation. */
        outcome->violated_first |= outcome->failure_count == 0;
        outcome->is_late |= outcome->failure_count == 0 && event->property == PROPERTY_L1;
        if (event->property == PROPERTY_N1 && outcome->misbehaviour[0] == '\0')
            text_copy(outcome->misbehaviour, sizeof outcome->misbehaviour, failure);
    } else {
        return;
    }

    if (outcome->failure_count < OUTCOME_FAILURES_MAX)
        outcome->failure[outcome->failure_count].is_loss =
            event->kind == EVENT_VIOLATION &&
            (property_info(event->property)->traits & GUARDS_DATA) != 0;
    outcome_fail(outcome, failure);
    teller_failure(&self->teller);
    /* Round up, so that a replay at this moment shows the failure; it is then never 0. */
    if (outcome->failed_us == 0)
        outcome->failed_us = (event->t_us / US_PER_MS + 1) * US_PER_MS;
}

/* Adds what follows `ringleader run` in a command that repeats the job with its seed. */
static void add_arguments(const struct options *options, const struct scenario_job *job,
                          struct text *out) {
    struct settings settings = options->settings;
    settings.given |= SETTING_BIT(SEED);
    settings.seed = job->header.seed;
    if (job->header.engine == ENGINE_SIM) {
        settings.given |= SETTING_BIT(ENGINE);
        settings.engine = ENGINE_SIM;
    }

    settings_print_options(&settings, out);
    if (options_has(options, "for")) {
        text_add(out, " --for ");
        text_add_shell_word(out, options_text(options, "for"));
    }

    text_add_char(out, ' ');
    text_add_shell_path(out, job->source);
    settings_print_program(&settings, out);
}

/* Writes the command that repeats the run.  One that does not fit is left out entirely, and so is
 * one for a scenario from stdin, which would lack that scenario. */
static void write_again(const struct options *options, const struct scenario_job *job,
                        struct outcome *outcome) {
    struct text out = text_in(outcome->again, sizeof outcome->again);
    text_add(&out, "ringleader run");
    if (options_has(options, "strict-liveness"))
        text_add(&out, " --strict-liveness");

    for (enum property i = 0; i <= PROPERTY_COUNT; i++) {
        if ((options_word_bits(options, "require", 0) >> i & 1) != 0)
            text_addf(&out, " --require %s", i < PROPERTY_COUNT ? property_name(i) : "all");
    }

    add_arguments(options, job, &out);
    if (out.cut || text_equal(job->source, "-"))
        outcome->again[0] = '\0';
}

/* Writes the command with which the user can see the moment at_us.  It replays the trace if one
 * was written; otherwise a simulated run is first repeated with its seed, and for other runs
 * there is only advice.  A command that does not fit is left out entirely. */
static void write_look(const struct options *options, const struct scenario_job *job, int64_t at_us,
                       struct outcome *outcome) {
    struct text look = text_in(outcome->look, sizeof outcome->look), *out = &look;
    const char *trace = job->trace;
    if (trace[0] != '\0' && !text_equal(trace, "-")) {
        text_add(out, "to replay: ");
    } else if (job->header.engine != ENGINE_SIM || text_equal(job->source, "-")) {
        text_add(out, "to replay: run it with --trace FILE, then ");
        trace = "FILE";
    } else {
        trace = "look.jsonl";
        text_addf(out, "to replay: ringleader run -q --trace %s", trace);
        add_arguments(options, job, out);
        text_add(out, "; ");
        outcome->look_repeats = true;
    }

    text_add(out, "ringleader replay ");
    text_add_shell_path(out, trace);
    text_addf(out, " --at %s" VERSION_COMMENT, short_duration(at_us).data, program_version);
    if (out->cut) {
        out->data[0] = '\0';
        outcome->look_repeats = false;
    }
}

/* Runs the session to its end, and prints its events and the scenario's own text as far as the
 * narrator's level asks.  It ends early if the output can no longer be written. */
static void narrate_to_end(struct session *session, const struct scenario_job *job,
                           struct narrator *narrator) {
    struct event event;
    /* The text of a built-in lesson explains the built-in election, which programs do not run.
     * A file of the same name would have been loaded in place of the built-in scenario. */
    const bool is_misleading =
        !job->header.subject->has_known_rules && builtin_find(job->source) != NULL &&
        access(job->source, F_OK) != 0 && !settings_have_command(&job->scenario->header);

    while (!session->ended) {
        if (ferror(narrator->out))
            session_end(session);
        const enum engine_answer answer = session_next(session, ENGINE_BLOCK, &event);

        for (const char *text; (text = player_next_text(&session->player)) != NULL;) {
            if (is_misleading || narrator->level <= NARRATE_QUIET)
                continue;
            print(narrator->out, text[0] != '\0' ? "            %s\n" : "%s\n", text);
            fflush(narrator->out);
        }

        if (answer != ENGINE_EVENT)
            continue;

        narrator_event(narrator, &event);
        run_record_event(job->record, &event);
        if (job->on_event != NULL)
            job->on_event(&event);
    }

    run_record_end(job->record, session->now_us);
}

/* Says of a failed run what the scenario asks beyond a correct election.  If nothing else has
 * failed, the verdict says so, for then the nodes may well be correct. */
static void explain_demands(const struct collector *self) {
    const struct scenario *scenario = self->job->scenario;
    const struct subject *subject = self->job->header.subject;
    struct outcome *outcome = self->outcome;
    if (outcome->verdict.exit != EXIT_VIOLATED || subject->has_known_rules)
        return;

    if (self->unmet_count > 0 && self->unmet_count == outcome->failure_count) {
        text_copy(outcome->reason, sizeof outcome->reason, ONLY_DEMANDS_FAILED);
    } else if (subject->speaks_node_protocol && scenario->suits[0] != '\0') {
        outcome_fail(outcome, text_temp("%s suits %s", self->job->shown, scenario->suits));
    }

    for (int i = 0; i < scenario->demand_count; i++) {
        if ((self->unmet >> i & 1) == 0)
            continue;

        struct text line = text_local(OUTCOME_LINE_BYTES);
        text_addf(&line, "this scenario also demands %s", scenario->demand[i].text);
        outcome_fail(outcome, line.data);
    }
}

static void begin_outcome(const struct scenario_job *job, struct outcome *outcome) {
    *outcome = (struct outcome){ .name = job->header.scenario,
                                 .source = job->shown,
                                 .scenario_file = job->shown,
                                 .header = job->header };
}

void scenario_job_fail(const struct scenario_job *job, enum err err, const struct err_info *info,
                       struct outcome *outcome) {
    begin_outcome(job, outcome);
    outcome->verdict.expectations_unreached = (uint64_t)scenario_count_expectations(
        job->scenario->line, job->scenario->count, job->header.subject, job->header.elect.nodes);
    outcome_error(outcome, err, info);
}

void scenario_job_adopt(const struct options *options, const struct scenario_job *job,
                        struct outcome *outcome) {
    outcome->name = job->header.scenario;
    if (outcome->failed_us > 0)
        write_look(options, job, outcome->failed_us, outcome);
}

static void play_session(struct session *session, const struct options *options,
                         const struct scenario_job *job, struct narrator *narrator,
                         struct outcome *outcome) {
    const struct session_options opening = { .header = &job->header,
                                             .scenario = job->scenario,
                                             .for_us = options_us(options, "for", 0) };
    struct collector collector = { { on_event }, job, &session->monitor, .outcome = outcome };
    begin_outcome(job, outcome);
    teller_init(&collector.teller, &outcome->story);

    /* The engine is opened first, so that an earlier trace survives if that fails. */
    if (session_open(session, &opening) == ERR_NONE && job->trace[0] != '\0') {
        struct overwrite_policy overwrite = options_overwrite_policy(options);
        overwrite.force |= job->replaces_trace;
        FILE *trace = output_open(overwrite, job->trace, OUTPUT_TRACE, &session->info);
        if (trace != NULL)
            session_write(session, trace);
        else
            session->err = ERR_WRITE;
    }

    if (session->err != ERR_NONE) {
        scenario_job_fail(job, session_close(session), &session->info, outcome);
        return;
    }

    if (options_has(options, "speed"))
        engine_speed(&session->engine, (uint32_t)options_speed_permille(options, "speed", 1000),
                     TIME_NEVER, 0);
    /* With this, missed liveness fails a run on threads, too. */
    session->monitor.strict_liveness = options_has(options, "strict-liveness");
    session->to = &collector.sink;
    narrate_to_end(session, job, narrator);
    /* Its result is session->err, which is recorded last, after the verdict has been taken. */
    (void)session_close(session);

    teller_end(&collector.teller, &session->monitor.state);
    outcome_end(outcome, &session->monitor, session->now_us, options);
    explain_demands(&collector);
    write_again(options, job, outcome);
    if (outcome->failed_us > 0)
        write_look(options, job, outcome->failed_us, outcome);

    outcome_error(outcome, session->err, &session->info);
}

void scenario_job_play(const struct options *options, const struct scenario_job *job,
                       struct narrator *narrator, struct outcome *outcome) {
    struct session *session = calloc(1, sizeof *session);
    if (session != NULL)
        play_session(session, options, job, narrator, outcome);
    else
        scenario_job_fail(job, ERR_NO_MEMORY, &(struct err_info){ "" }, outcome);

    free(session);
}

int scenario_job_prepare(const struct options *options, struct scenario_job *job,
                         struct diagnostics *wrong) {
    const struct scenario *scenario = job->scenario;
    struct text trace = text_in(job->trace, sizeof job->trace);
    job->shown = text_equal(job->source, "-") ? "stdin" : job->source;
    if (!setup_header(&options->settings, scenario, job->source, &job->header, wrong))
        return diagnostics_print(wrong);
    if (options_has(options, "trace"))
        /* A % in the file's name is replaced by the name of the scenario. */
        output_trace_name(options_text(options, "trace"), job->header.scenario, &trace);
    return EXIT_HOLDS;
}
