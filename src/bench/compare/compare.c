/* Plays the runs of a comparison, and tells them as a table, as CSV or JSON, and as a report. */
#include "bench/compare/compare.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bench/pool/cluster_pool.h"
#include "bench/pool/run_queue.h"
#include "core/base/error.h"
#include "core/base/percentile.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/judge/monitor.h"
#include "core/judge/verdict.h"
#include "core/scenario/scenario.h"
#include "core/trace/availability.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/repeat.h"
#include "report/report_job.h"
#include "report/run_record.h"
#include "report/sections.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/print.h"
#include "runtime/io/version.h"
#include "runtime/io/writer.h"
#include "runtime/session/series_limits.h"
#include "runtime/session/session.h"
#include "runtime/session/setup.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/waiting.h"
#include "systems/node/cpu_share.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/writes.h"

enum {
    P99 = 99,
    P99_RUNS_MIN = 100, /* of fewer runs, the p99 would only be the worst */
};

#define LABEL_HEADING "configuration"

/* What is measured in a run besides the four numbers.  The order is that of the CSV, where the
 * verdict comes before UNABLE. */
enum figure {
    LEADER,
    LEADERLESS,
    SPLIT,
    ELECTIONS,
    MESSAGES,
    REFUSED,
    OUTAGE,
    NO_WRITES,
    LOST_WRITES,
    UNABLE,
    HARM,
    FIGURE_COUNT
};

/* Where a figure is shown: also in the table of -v; only in CSV and JSON; there only if a real
 * system has clients. */
enum shown { ALWAYS, NOT_IN_TABLE, ONLY_WITH_CLIENTS };

static const struct {
    const char *key;        /* in CSV and JSON */
    const char *heading[2]; /* the two lines above its column in the table of -v */
    int width;
    enum shown shown;
} figures[FIGURE_COUNT] = {
    [LEADER] = { "first_leader_us", { "first", "leader" }, 9, ALWAYS },
    [LEADERLESS] = { "leaderless_us", .shown = NOT_IN_TABLE },
    [SPLIT] = { "two_leaders_us", { "two claim", "to lead" }, 11, ALWAYS },
    [ELECTIONS] = { "elections", { "", "elections" }, 11, ALWAYS },
    [MESSAGES] = { "messages", { "", "messages" }, 10, ALWAYS },
    [REFUSED] = { "writes_refused", { "writes", "refused" }, 9, ALWAYS },
    [OUTAGE] = { "outage_us", .shown = NOT_IN_TABLE },
    [NO_WRITES] = { "write_outage_us", .shown = ONLY_WITH_CLIENTS },
    [LOST_WRITES] = { "writes_lost", .shown = ONLY_WITH_CLIENTS },
    [UNABLE] = { "unable_us", .shown = NOT_IN_TABLE },
    [HARM] = { "harm_us", .shown = NOT_IN_TABLE },
};

/* One world with one seed. */
struct compared_run {
    uint64_t seed;
    int64_t end_us;               /* in cluster time */
    int64_t figure[FIGURE_COUNT]; /* LEADER is TIME_NEVER if no node ever led */
    struct summary summary;
    int exit; /* of its verdict, like `reason` */
    char reason[VERDICT_REASON_BYTES];
    bool holds;
    bool is_in_doubt; /* it does not hold, but a busy machine can explain that */
    char wrong[16];   /* what failed first: a property, or "line 11" */
};

/* ---- playing --------------------------------------------------------------------------------- */

/* Is the event a failure that the scenario does not mark as an extra demand? */
static bool is_plain_failure(const struct scenario *scenario, const struct monitor *monitor,
                             const struct event *event) {
    if (event->kind == EVENT_VIOLATION)
        return monitor_fails(monitor, event);
    if (event->kind != EVENT_EXPECT || event->met)
        return false;

    for (int i = 0; i < scenario->count; i++) {
        if (scenario->line[i].line == event->scenario_line && scenario->line[i].demand > 0)
            return monitor->state.subject->has_known_rules;
    }

    return true;
}

/* The runs are numbered from 0, those of one world after those of the other.  Writes the header and
 * the name of one; `context` is the comparison. */
static void describe_run(const void *context, int index, struct trace_header *header,
                         struct text *name) {
    const struct comparison *self = context;
    const struct variant *world = &self->world[index / self->run_count];
    *header = world->header;
    header->seed = world->first_seed + (uint64_t)(index % self->run_count);

    text_add(name, world->label);
    if (self->run_count > 1)
        text_addf(name, ", seed %" PRIu64, header->seed);
}

static struct trace_header header_of_run(const struct comparison *self, int index) {
    struct trace_header header;
    struct text name = text_local(NAME_BYTES);
    describe_run(self, index, &header, &name);
    return header;
}

/* Plays the scenario once, in the world and with the seed of `header`, and fills in *run.  The
 * record gets the events unless it is NULL.  Returns EXIT_HOLDS if it could be played, whatever its
 * verdict, and otherwise the exit code of the error or signal. */
static int play_session(struct session *session, const struct compare_request *request,
                        const struct scenario *scenario, struct trace_header header,
                        struct compared_run *run, struct run_record *record) {
    struct event event;
    const struct state *state = &session->monitor.state;
    const struct trace_verdict *verdict = &session->monitor.verdict;
    int64_t *figure = run->figure;
    const struct session_options opening = { .header = &header,
                                             .scenario = scenario,
                                             .for_us = request->for_us };

    bool has_plain_failure = false;
    *run = (struct compared_run){ .seed = header.seed, .figure[LEADER] = TIME_NEVER };

    if (session_open(session, &opening) != ERR_NONE)
        return exit_code_report(session->err, &session->info);

    while (!session->ended) {
        if (session_next(session, ENGINE_BLOCK, &event) != ENGINE_EVENT)
            continue;
        run_record_event(record, &event);
        cluster_job_event(&event);
        has_plain_failure |= is_plain_failure(scenario, &session->monitor, &event);

        /* A node begins to lead with its first lease. */
        if (event.kind == EVENT_LEASE && event.lease_until_us > event.t_us &&
            figure[LEADER] == TIME_NEVER)
            figure[LEADER] = event.t_us;

        /* Only the first failure is named. */
        if (run->wrong[0] != '\0')
            continue;
        if (event.kind == EVENT_EXPECT && !event.met)
            snprintf(run->wrong, sizeof run->wrong, "line %" PRIu32, event.scenario_line);
        /* A violation that the scenario expects does not fail the run. */
        if (event.kind == EVENT_VIOLATION && monitor_fails(&session->monitor, &event))
            text_copy(run->wrong, sizeof run->wrong, property_name((enum property)event.property));
    }

    const int code = exit_code_report(session_close(session), &session->info);
    run->end_us = session->now_us;

    const struct availability availability = state_availability(state, session->now_us);
    figure[LEADERLESS] = availability.leaderless_us;
    figure[OUTAGE] = availability.longest.length_us;
    figure[SPLIT] = availability.split_us;
    figure[UNABLE] = availability.unable_us;
    figure[HARM] = availability.harm_us;
    /* The built-in election's messages are counted by kind, those of programs by type. */
    for (int i = 0; i < MESSAGE_COUNT; i++)
        figure[MESSAGES] += (int64_t)verdict->messages[i];
    for (int i = 0; i < verdict->type_count; i++)
        figure[MESSAGES] += (int64_t)verdict->type[i].count;

    figure[ELECTIONS] = (int64_t)state->elections;
    /* The shared resource refuses a write with an old term. */
    figure[REFUSED] = (int64_t)state->refused;
    /* The longest time since the start (0) in which the clients could not write. */
    figure[NO_WRITES] = state_write_outage(state, 0, session->now_us).length_us;
    figure[LOST_WRITES] = (int64_t)system_state(state)->writes.lost;

    const struct verdict told = verdict_of(&session->monitor, session->now_us, NULL, 0);
    run->summary = told.summary;
    run->exit = told.exit;
    memcpy(run->reason, told.reason, sizeof run->reason);
    if (told.exit == EXIT_VIOLATED && verdict->expectations_failed > 0 && !has_plain_failure)
        text_copy(run->reason, sizeof run->reason, ONLY_DEMANDS_FAILED);

    /* Unless the clients have read their writes back, nobody knows whether any was lost. */
    const bool unread =
        system_state(state)->has_clients && !writes_read_back(&system_state(state)->writes);
    if (unread && run->wrong[0] == '\0')
        text_copy(run->wrong, sizeof run->wrong, "reading back");
    run->holds = told.exit == EXIT_HOLDS;
    run->is_in_doubt = session->monitor.is_in_doubt;
    return signals_pending() != 0 ? EXIT_SIGNAL_BASE + signals_pending() : code;
}

/* Does that in a session of its own. */
static int play(const struct compare_request *request, const struct scenario *scenario,
                struct trace_header header, struct compared_run *run, struct run_record *record) {
    struct session *session = calloc(1, sizeof *session);
    if (session == NULL)
        return exit_code_report(ERR_NO_MEMORY, NULL);

    const int code = play_session(session, request, scenario, header, run, record);
    free(session);
    return code;
}

/* What play() has made of a run. */
struct attempt {
    int code; /* unless it is EXIT_HOLDS, the run has no result */
    struct compared_run run;
};

static bool shows_failure(const struct variant *world) {
    return world->shown != NULL && !world->shown->holds;
}

/* Adds a run to its world if it has a result, and keeps its record if the report is to show it. */
static void add_run(struct variant *world, const struct attempt *attempt, struct run_record *record,
                    struct report_job *report) {
    if (attempt->code != EXIT_HOLDS) {
        report_job_discard(report, record);
        return;
    }

    struct compared_run *run = &world->runs[world->played++];
    *run = attempt->run;
    run_record_end(record, run->end_us);

    if (record != NULL && !shows_failure(world) && (world->shown == NULL || !run->holds)) {
        report_job_discard(report, world->record);
        world->shown = run;
        world->record = record;
    } else {
        report_job_discard(report, record);
    }
}

/* Plays one run after the other, until an error or a signal.  Returns what play() does. */
static int play_in_turn(struct comparison *self, struct report_job *report) {
    const int total = self->world_count * self->run_count;
    struct attempt attempt = { .code = EXIT_HOLDS };

    for (int i = 0; i < total && attempt.code == EXIT_HOLDS; i++) {
        struct variant *world = &self->world[i / self->run_count];
        const struct trace_header header = header_of_run(self, i);
        struct run_record *record =
            shows_failure(world) ? NULL : report_job_record(report, &header);

        struct wait_handle part =
            waiting_begin_part(text_temp("run %d of %d, %s", i + 1, total, world->label));
        attempt.code = play(&self->request, self->scenario, header, &attempt.run, record);
        waiting_end(&part);
        add_run(world, &attempt, record, report);
    }

    return attempt.code;
}

static enum job_answer play_in_worker(const void *context, int index, void *result) {
    const struct comparison *self = context;
    struct attempt *attempt = result;
    const struct trace_header header = header_of_run(self, index);
    if (!header.subject->has_start_up)
        cpu_share_give_way(false); /* it is measured from its first moment */
    attempt->code = play(&self->request, self->scenario, header, &attempt->run, NULL);

    /* With --strict the verdict counts for more than the times, and a second try can hide a race.
     */
    if (attempt->run.exit == EXIT_VIOLATED && self->request.is_strict)
        return JOB_IS_DONE;
    return attempt->run.summary.machine_busy ? JOB_WAS_BUSY : JOB_IS_DONE;
}

/* Takes the runs of one world from the queue.  Returns the worst of what play() does. */
static int take_world(struct comparison *self, int world_index, struct run_queue *queue,
                      struct report_job *report) {
    int code = EXIT_HOLDS, errors_in_a_row = 0;

    for (int i = 0; i < self->run_count && errors_in_a_row < SERIES_ERRORS_MAX; i++) {
        struct attempt attempt = { .code = EXIT_HOLDS };
        const struct taken_run taken =
            run_queue_take(queue, world_index * self->run_count + i, &attempt);
        if (!taken.was_played)
            attempt.code = taken.err != ERR_NONE ? exit_code_report(taken.err, &taken.info)
                                                 : EXIT_SIGNAL_BASE + signals_pending();

        const bool is_error = attempt.code != EXIT_HOLDS && attempt.code < EXIT_SIGNAL_BASE;
        errors_in_a_row = is_error ? errors_in_a_row + 1 : 0;
        code = exit_code_worse(code, attempt.code);
        add_run(&self->world[world_index], &attempt, taken.record, report);
    }

    return code;
}

/* Plays the runs side by side, where an error costs only its own.  Returns the worst of what play()
 * does. */
static int play_side_by_side(struct comparison *self, struct report_job *report) {
    const struct run_plan plan = {
        .report = report,
        .pool = self->request.pool,
        .count = self->world_count * self->run_count,
        .result_bytes = sizeof(struct attempt),
        .context = self,
        .describe = describe_run,
        .play = play_in_worker,
    };

    struct run_queue *queue = NULL;
    struct err_info info = { "" };
    int code = exit_code_report(run_queue_open(&plan, &queue, &info), &info);
    for (int i = 0; queue != NULL && i < self->world_count; i++) {
        code = exit_code_worse(code, take_world(self, i, queue, report));
        self->has_results |= self->world[i].played > 0;
    }

    run_queue_close(queue);
    return code;
}

/* ---- for people: a row per configuration
 * ------------------------------------------------------------- */

/* A run, and the value by which it is sorted. */
struct ranked {
    int64_t value;
    const struct compared_run *run;
};

/* Orders two struct ranked for qsort(), the smaller first. */
static int by_value(const void *a, const void *b) {
    const int64_t x = ((const struct ranked *)a)->value, y = ((const struct ranked *)b)->value;
    return (x > y) - (x < y);
}

/* Sorts `count` runs, which must be at least one, and returns the one at this percentile. */
static struct ranked percentile(struct ranked *runs, int count, int percent) {
    qsort(runs, (size_t)count, sizeof runs[0], by_value);
    return runs[percentile_index(count, percent)];
}

/* Lists the runs that count for a percentile of one of the four numbers, and returns how many they
 * are.  A failover that had not come counts as the longest, and one that was not needed as the
 * shortest. */
static int rank_runs(const struct variant *world, enum summary_number number,
                     struct ranked ranked[SERIES_SEEDS_MAX]) {
    int count = 0;
    for (const struct compared_run *run = world->runs; run < world->runs + world->played; run++) {
        const int64_t value = summary_value(&run->summary, number);
        if (value != SUMMARY_UNMEASURED)
            ranked[count++] = (struct ranked){ value, run };
        else if (number == SUMMARY_FAILOVER && run->summary.leadership == LEADERSHIP_VACANT)
            ranked[count++] =
                (struct ranked){ TRACE_TIME_MAX_US + run->summary.failover_due_us, run };
        else if (number == SUMMARY_FAILOVER && summary_needed_no_failover(&run->summary))
            ranked[count++] = (struct ranked){ TIME_PAST, run };
    }

    return count;
}

/* Writes a sentence if the number was measured in only some of the runs, and else nothing. */
static void describe_gap(const struct variant *world, enum summary_number number,
                         struct text *out) {
    struct ranked ranked[SERIES_SEEDS_MAX];
    const int count = world->played > 0 ? rank_runs(world, number, ranked) : 0;
    if (count > 0 && count < world->played)
        text_addf(out, "%s: %s was measured in only %d of %d runs; the others are left out.",
                  world->label, summary_info[number].name, count, world->played);
}

/* Returns a percentile of one of the four numbers, over the runs in which it was measured. */
static struct short_text number_cell(const struct variant *world, enum summary_number number,
                                     int percent) {
    if (world->played == 0)
        return short_format("-");

    struct ranked ranked[SERIES_SEEDS_MAX];
    const int count = rank_runs(world, number, ranked);
    if (count == 0)
        return summary_cell(&world->runs[0].summary, number);
    if (percent > PERCENTILE_MEDIAN && count < P99_RUNS_MIN)
        return short_format("-");

    /* A run that a busy machine has slowed down moves the percentile, wherever it is ranked. */
    struct summary chosen = percentile(ranked, count, percent).run->summary;
    for (int i = 0; i < count && number < SUMMARY_TIMES && summary_value(&chosen, number) > 0; i++)
        chosen.is_busy[number] |= ranked[i].run->summary.is_busy[number];
    return summary_cell(&chosen, number);
}

/* Prints a percentile of each of the four numbers, right-aligned below their names. */
static void print_number_cells(const struct variant *world, int percent) {
    for (enum summary_number number = 0; number < SUMMARY_NUMBERS; number++) {
        print(stdout, "  %*s", text_columns(summary_info[number].name),
              number_cell(world, number, percent).data);
    }
}

/* Returns the last cell of a row: the verdict of its run, or how many of its runs pass. */
static struct short_text verdict_cell(const struct comparison *self, const struct variant *world) {
    int passing = 0;
    for (int i = 0; i < world->played; i++)
        passing += world->runs[i].holds;

    if (world->played == 0)
        return short_format("not finished");
    if (self->run_count > 1)
        return short_format("%d of %d pass", passing, world->played);
    return short_format("%s", verdict_word(world->runs[0].exit));
}

/* Prints why the first run that does not pass did not, for each configuration that has one. */
static void print_reasons(const struct comparison *self) {
    bool is_first = true;
    for (const struct variant *world = self->world; world < self->world + self->world_count;
         world++) {
        const struct compared_run *run = world->runs, *end = run + world->played;
        while (run < end && run->holds)
            run++;
        if (run == end)
            continue;

        if (is_first)
            putchar('\n');
        is_first = false;
        print_verdict_line(stdout, verdict_word(run->exit),
                           text_temp("%s, seed %" PRIu64, world->label, run->seed), run->reason);
    }
}

/* Prints the median of a figure of -v over the runs of a configuration. */
static void print_figure_cell(const struct variant *world, enum figure figure) {
    struct ranked ranked[SERIES_SEEDS_MAX];
    for (int i = 0; i < world->played; i++)
        ranked[i] = (struct ranked){ world->runs[i].figure[figure], &world->runs[i] };

    const int64_t median = percentile(ranked, world->played, PERCENTILE_MEDIAN).value;
    struct short_text cell = short_format("%" PRId64, median);
    /* A figure is a duration if its key says so. */
    if (median == TIME_NEVER)
        cell = short_format("none");
    else if (median != 0 && strstr(figures[figure].key, "_us") != NULL)
        cell = summary_time(median);
    print(stdout, "%*s", figures[figure].width, cell.data);
}

/* Prints the table of -v, with the other figures. */
static void print_details(const struct comparison *self, int label_width) {
    for (int row = 0; row < 2; row++) {
        print(stdout, "\n%-*s", label_width, row == 1 ? LABEL_HEADING : "");
        for (enum figure i = 0; i < FIGURE_COUNT; i++) {
            if (figures[i].shown == ALWAYS)
                print(stdout, "%*s", figures[i].width, figures[i].heading[row]);
        }
    }

    for (const struct variant *world = self->world; world < self->world + self->world_count;
         world++) {
        if (world->played == 0)
            continue;

        print(stdout, "\n%-*s", label_width, world->label);
        for (enum figure i = 0; i < FIGURE_COUNT; i++) {
            if (figures[i].shown == ALWAYS)
                print_figure_cell(world, i);
        }
    }

    putchar('\n');
}

/* Can a busy machine have changed the result of some run? */
static bool was_busy(const struct comparison *self) {
    for (int i = 0; i < self->world_count; i++) {
        for (int k = 0; k < self->world[i].played; k++) {
            if (self->world[i].runs[k].summary.machine_busy)
                return true;
        }
    }

    return false;
}

/* Prints what the cells of a configuration leave out, and returns whether one of them has
 * SUMMARY_GOES_ON_MARK. */
static bool print_gaps(const struct variant *world) {
    bool has_mark = false;
    for (enum summary_number number = 0; number < SUMMARY_NUMBERS; number++) {
        struct text gap = text_local(2000);
        describe_gap(world, number, &gap);
        if (gap.length > 0)
            print(stdout, "%s\n", gap.data);
        has_mark |= summary_cell_is(number_cell(world, number, PERCENTILE_MEDIAN).data,
                                    SUMMARY_GOES_ON_MARK) ||
                    summary_cell_is(number_cell(world, number, P99).data, SUMMARY_GOES_ON_MARK);
    }

    return has_mark;
}

/* Prints the table for people: a title, the four numbers and the verdict of each configuration,
 * a legend, and why runs have failed. */
static void print_table(const struct comparison *self, bool is_verbose) {
    const struct variant *first = self->world, *end = first + self->world_count;
    int label_width = text_columns(LABEL_HEADING);
    for (const struct variant *world = first; world < end; world++) {
        if (text_columns(world->label) > label_width)
            label_width = text_columns(world->label);
    }

    print(stdout, "%s", first->header.scenario);
    if (self->run_count > 1)
        print(stdout, ", %d seeds: %" PRIu64 " to %" PRIu64 "; each number is the median",
              self->run_count, first->first_seed,
              first->first_seed + (uint64_t)self->run_count - 1);

    print(stdout, "\n\n%-*s", label_width, LABEL_HEADING);
    for (enum summary_number number = 0; number < SUMMARY_NUMBERS; number++)
        print(stdout, "  %s", summary_info[number].name);
    puts("  verdict");

    for (const struct variant *world = first; world < end; world++) {
        print(stdout, "%-*s", label_width, world->label);
        print_number_cells(world, PERCENTILE_MEDIAN);
        print(stdout, "  %s\n", verdict_cell(self, world).data);
        if (world->played < P99_RUNS_MIN)
            continue;

        print(stdout, "%-*s", label_width, "  p99");
        print_number_cells(world, P99);
        putchar('\n');
    }

    bool has_mark = false, has_primaries = false;
    for (const struct variant *world = first; world < end; world++) {
        has_mark |= print_gaps(world);
        has_primaries |= programs_have_many_leaders(&world->header.programs);
    }

    if (has_mark)
        print(stdout, "%s: %s.\n", SUMMARY_GOES_ON_MARK, SUMMARY_GOES_ON);

    if (is_verbose)
        print_details(self, label_width);
    print_reasons(self);
    print(stdout, "\n-: not measured; none: %s; " SUMMARY_NOT_COME ": nobody took over within T.\n",
          has_primaries ? "none was needed" : "the leader stayed");
    puts("`ringleader help results` defines the numbers.");
    if (was_busy(self))
        puts("The machine was busy, which can have changed the times with " SUMMARY_BUSY_MARK
             ".\nRepeat the comparison on a quiet machine.");
}

/* ---- for programs: a row per run.  The writer's text is the CSV. ----------------------------- */

/* Writes a field of the CSV and the comma after it.  As RFC 4180 has it, a field with a comma or
 * a quote is put in quotes, and its own quotes are doubled. */
static void put_csv_field(struct writer *out, const char *string) {
    struct text field = text_local(400);
    for (const char *at = string; *at != '\0'; at++) {
        if (*at == '"')
            text_add_char(&field, '"');
        text_add_char(&field, *at);
    }

    writer_text(out, strpbrk(string, ",\"") != NULL ? "\"%s\"," : "%s,", field.data);
}

/* Writes one run of a world, as a line of the CSV or as an object of the JSON. */
static void put_run(struct writer *out, const struct comparison *self, const struct variant *world,
                    const struct compared_run *run) {
    writer_begin(out, NULL, '{');
    put_csv_field(out, self->world[0].header.scenario);
    put_csv_field(out, world->label);
    writer_put(out, "configuration", world->label);
    writer_seed(out, "seed", run->seed, "%s");

    for (enum figure i = 0; i < FIGURE_COUNT; i++) {
        /* The verdict's two columns stand before this figure's. */
        if (i == UNABLE) {
            writer_show(out, "holds", run->holds, ",%s,");
            writer_show(out, "wrong", run->holds ? NULL : run->wrong, "%s");
        }

        if (figures[i].shown == ONLY_WITH_CLIENTS && !self->clients)
            continue;

        writer_text(out, ",");
        if (run->figure[i] == TIME_NEVER)
            writer_string(out, figures[i].key, NULL, NULL);
        else
            writer_show(out, figures[i].key, run->figure[i], "%s");
    }

    for (enum summary_number number = 0; number < SUMMARY_NUMBERS; number++) {
        const int64_t value = summary_value(&run->summary, number);
        writer_text(out, ",%s",
                    value == SUMMARY_UNMEASURED ? "" : short_format("%" PRId64, value).data);
    }

    writer_text(out, ",%s", run->summary.machine_busy ? "true" : "false");
    writer_put(out, "reason", run->reason);
    writer_summary(out, "summary", &run->summary);
    writer_text(out, "\n");
    writer_end(out);
}

/* Has a signal or an error left some run without a result? */
static bool lacks_runs(const struct comparison *self) {
    for (int i = 0; i < self->world_count; i++) {
        if (self->world[i].played < self->run_count)
            return true;
    }

    return false;
}

/* Writes into the JSON how many runs of which worlds have no result. */
static void put_missing(struct writer *out, const struct comparison *self) {
    writer_put(out, "interrupted", self->interrupted);
    writer_begin(out, "missing", '[');
    for (int i = 0; i < self->world_count; i++) {
        if (self->world[i].played == self->run_count)
            continue;

        writer_begin(out, NULL, '{');
        writer_put(out, "configuration", self->world[i].label);
        writer_put(out, "runs", self->run_count - self->world[i].played);
        writer_end(out);
    }

    writer_end(out);
}

/* Says the same for people. */
static void print_missing(FILE *out, const struct comparison *self) {
    const char *before = self->interrupted
                             ? "The comparison was interrupted. Missing: "
                             : "An error has left the comparison incomplete. Missing: ";
    for (int i = 0; i < self->world_count; i++) {
        const int missing = self->run_count - self->world[i].played;
        if (missing == 0)
            continue;

        print(out, "%s%d run%s of %s", before, missing, plural((uint64_t)missing),
              self->world[i].label);
        before = "; ";
    }

    print(out, ".\n");
}

/* Writes all runs of all worlds, as CSV with a line of headings or as one JSON object. */
static void put_runs(struct writer *out, const struct comparison *self) {
    /* The headings must agree with the columns that put_run() writes. */
    writer_text(out, "scenario,configuration,seed");
    for (enum figure i = 0; i < FIGURE_COUNT; i++) {
        if (i == UNABLE)
            writer_text(out, ",holds,wrong");
        if (figures[i].shown != ONLY_WITH_CLIENTS || self->clients)
            writer_text(out, ",%s", figures[i].key);
    }

    for (enum summary_number number = 0; number < SUMMARY_NUMBERS; number++)
        writer_text(out, ",%s", summary_info[number].key);

    writer_text(out, ",machine_busy\n");
    writer_begin(out, NULL, '{');
    writer_put(out, "scenario", self->world[0].header.scenario);
    writer_begin(out, "runs", '[');
    for (const struct variant *world = self->world; world < self->world + self->world_count;
         world++) {
        for (int i = 0; i < world->played; i++)
            put_run(out, self, world, &world->runs[i]);
    }

    writer_end(out);
    if (lacks_runs(self))
        put_missing(out, self);
    writer_put(out, "version", program_version);
    writer_end(out);
}

/* ---- the report ------------------------------------------------------------------------------ */

static bool passes(const struct comparison *self, const struct variant *world) {
    return world->played == self->run_count && world->shown != NULL && world->shown->holds;
}

/* Adds a row with a percentile of each of the four numbers. */
static void add_row(struct document *document, const struct comparison *self,
                    const struct variant *world, int percent) {
    struct text row = text_local(2000);
    const bool is_complete = world->played == self->run_count;
    text_addf(&row, "%s%s", world->label, percent == P99 ? ", p99" : "");
    for (enum summary_number number = 0; number < SUMMARY_NUMBERS; number++)
        text_addf(&row, "\t%s", is_complete ? number_cell(world, number, percent).data : "-");
    if (percent == PERCENTILE_MEDIAN)
        text_addf(&row, "\t%s", is_complete ? verdict_cell(self, world).data : "not finished");

    const bool fails = is_complete && percent == PERCENTILE_MEDIAN && !passes(self, world);
    document_add_text(document, BLOCK_ROW, fails ? TONE_BAD : TONE_PLAIN, row.data);
}

/* Says which numbers of a configuration were measured in only some of its runs. */
static void add_gaps(struct document *document, const struct variant *world) {
    for (enum summary_number number = 0; number < SUMMARY_NUMBERS; number++) {
        struct text gap = text_local(2000);
        describe_gap(world, number, &gap);
        if (gap.length > 0)
            document_add(document, BLOCK_PARAGRAPH, "%s", gap.data);
    }
}

static void add_differences(struct document *document, const struct comparison *self) {
    const char *labels[COMPARED_WORLDS_MAX] = { NULL };
    const struct trace_header *headers[COMPARED_WORLDS_MAX] = { NULL };
    for (int i = 0; i < self->world_count; i++) {
        labels[i] = self->world[i].label;
        headers[i] = &self->world[i].header;
    }

    sections_add_differences(document, labels, headers, self->world_count);
}

/* Adds what the scenario did in the first configuration that was played, so that a reader learns
 * it without opening the folded sections. */
static void add_what_was_done(struct document *document, const struct comparison *self) {
    const struct variant *world = self->world, *end = world + self->world_count;
    while (world < end && world->record == NULL)
        world++;
    if (world == end)
        return;

    document_add(document, BLOCK_SUBHEADING, "What was done");
    document_add(document, BLOCK_PARAGRAPH,
                 "This is the run of %s. In the other configurations the times, the nodes and the "
                 "outcomes of the checks can differ; each has its own table in its section.",
                 world->label);
    sections_add_actions(document, world->record);
}

/* Is this a real system whose timeouts were shortened? */
static bool has_short_timeouts(const struct variant *world) {
    const struct programs *programs = &world->header.programs;
    return programs_setup(programs)->system[0] != '\0' &&
           text_equal(programs_setup(programs)->timeouts, "short");
}

/* Adds the names of the real systems that are compared, each once: ": etcd 3.4, NATS 2.9". */
static void name_systems(const struct comparison *self, struct text *out) {
    const char *before = ": ";
    for (int i = 0; i < self->world_count; i++) {
        const char *system = system_setup(&self->world[i].header)->system;
        bool is_new = system[0] != '\0';
        for (int k = 0; k < i; k++)
            is_new &= !text_equal(system, system_setup(&self->world[k].header)->system);
        if (!is_new)
            continue;

        text_addf(out, "%s%s", before, system);
        before = ", ";
    }

    /* Short timeouts make a failover look faster than it is, so the title must not hide them. */
    int shortened = 0;
    for (int i = 0; i < self->world_count; i++)
        shortened += has_short_timeouts(&self->world[i]);

    if (shortened > 0)
        text_add(out, shortened == self->world_count ? ", short timeouts"
                                                     : ", some with short timeouts");
}

/* Says above the table which of its rows are not comparable with a system's default timeouts. */
static void add_short_timeouts(struct document *document, const struct comparison *self) {
    for (int i = 0; i < self->world_count; i++) {
        if (has_short_timeouts(&self->world[i]))
            document_add(document, BLOCK_PARAGRAPH,
                         "%s ran with timeouts that are shorter than the system's defaults.",
                         self->world[i].label);
    }
}

/* Adds the title, how many configurations pass, the table, what was done, and what differs. */
static void add_overview(struct document *document, const struct comparison *self) {
    const struct variant *first = self->world, *end = first + self->world_count;
    struct text about = text_local(4 * PROGRAM_BYTES);
    const struct report_phrases usual = phrases_of(&first->header);
    int passing = 0, complete = 0;
    bool is_alike = true;
    for (const struct variant *world = first; world < end; world++) {
        passing += passes(self, world);
        complete += world->played == self->run_count;
        is_alike &= text_equal(phrases_of(&world->header).about, usual.about);
    }

    if (is_alike)
        text_addf(&about, "%s ", usual.about);
    text_add(&about, "Each configuration played the same scenario on a cluster of its own.");

    struct text title = text_local(4 * PROGRAM_BYTES);
    text_addf(&title, "%s in %d configuration%s", first->header.scenario, self->world_count,
              plural((uint64_t)self->world_count));
    name_systems(self, &title);
    sections_add_title(document, title.data, about.data);

    const enum tone tone = complete < self->world_count ? TONE_OPEN : TONE_GOOD;
    document_add_toned(document, BLOCK_VERDICT, passing < complete ? TONE_BAD : tone,
                       "\t%d of %d configurations passed%s.", passing, self->world_count,
                       complete < self->world_count ? "; the comparison was not finished" : "");
    for (const struct variant *world = first; world < end; world++) {
        if (world->shown != NULL && !world->shown->holds)
            document_add(document, BLOCK_ITEM, "%s, seed %" PRIu64 ": %s", world->label,
                         world->shown->seed, world->shown->reason);
    }

    if (self->run_count > 1)
        document_add(document, BLOCK_PARAGRAPH, "Each number is the median of %d seeds.",
                     self->run_count);

    for (const struct variant *world = first; world < end; world++)
        add_gaps(document, world);

    add_short_timeouts(document, self);
    sections_add_numbers_head(document, "Configuration", "Verdict");
    for (const struct variant *world = first; world < end; world++) {
        add_row(document, self, world, PERCENTILE_MEDIAN);
        if (world->played >= P99_RUNS_MIN)
            add_row(document, self, world, P99);
    }

    sections_add_definitions(document, &first->header);
    add_what_was_done(document, self);
    add_differences(document, self);
}

/* Adds the section of a configuration, with a timeline that reaches to until_us. */
static void add_section(struct document *document, const struct comparison *self,
                        const struct variant *world, int64_t until_us) {
    struct text about = text_local(2 * PROGRAM_BYTES);
    text_add(&about, phrases_of(&world->header).about);
    if (self->run_count > 1)
        text_addf(&about, " Shown is seed %" PRIu64 ", the first%s.", world->shown->seed,
                  world->shown->holds ? "" : " that does not pass");

    document_add(document, BLOCK_HEADING, "%s", world->label);
    sections_add_broken_rules(document, world->header.elect.broken);
    sections_add_verdict(document, world->shown->exit, world->shown->reason);
    sections_add_numbers_line(document, &world->shown->summary, &world->header);
    document_add(document, BLOCK_REMARK, "%s", about.data);
    sections_add_timeline(document, world->record, until_us);
    sections_add_folded_course(document, world->record);

    document_add(document, BLOCK_FOLD, "Versions and settings");
    sections_add_settings_table(document, &world->record->header);
    document_add(document, BLOCK_FOLD_END, "%s", "");
}

/* Fills the report.  All timelines are as long as the longest, so that they can be compared. */
static void make_report(struct report_job *report, const struct comparison *self,
                        const struct scenario *scenario) {
    const struct variant *first = self->world, *end = first + self->world_count;
    struct document *document = &report->document;
    int64_t until_us = 0;
    for (const struct variant *world = first; world < end; world++) {
        if (world->record != NULL)
            until_us = time_max(until_us, world->record->timeline.end_us);
    }

    add_overview(document, self);
    for (const struct variant *world = first; world < end; world++) {
        if (world->record != NULL)
            add_section(document, self, world, until_us);
    }

    /* A comparison never draws a seed, so its command needs none. */
    document_add(document, BLOCK_HEADING, "How to repeat it");
    report_job_add_scenario_command(report, self->request.source, scenario, NULL);
    repeat_add_remark(document, &first->header);
}

/* ---- the whole ------------------------------------------------------------------------------- */

/* Plays every world with every seed.  `runs` gets the runs of one world after those of the other.
 * Returns the worst of what play() does. */
static int play_all(struct comparison *self, struct compared_run *runs, struct report_job *report) {
    int real_runs = 0;
    for (struct variant *world = self->world; world < self->world + self->world_count; world++) {
        self->clients |= system_setup(&world->header)->has_clients;
        world->runs = runs + (world - self->world) * self->run_count;

        if (world->header.subject->runs_in_real_time)
            real_runs += self->run_count;
    }

    signals_install();
    const int code = real_runs > 1 ? play_side_by_side(self, report) : play_in_turn(self, report);
    self->interrupted = code > EXIT_SIGNAL_BASE;
    return code;
}

/* Prints the runs that were played, in the chosen format.  `code` is that of play_all(); returns
 * the command's. */
static int print_results(const struct comparison *self, int code) {
    const bool is_text = self->request.format == COMPARE_TEXT;
    if (is_text)
        print_table(self, self->request.is_verbose);
    else
        put_runs(&(struct writer){ .out = stdout, .json = self->request.format == COMPARE_JSON },
                 self);

    if (lacks_runs(self)) {
        print_missing(is_text ? stdout : stderr, self);
        return code;
    }

    bool all_hold = true, has_failure = false;
    for (const struct variant *world = self->world; world < self->world + self->world_count;
         world++) {
        for (int i = 0; i < world->played; i++) {
            all_hold &= world->runs[i].holds;
            has_failure |= !world->runs[i].holds && !world->runs[i].is_in_doubt;
        }
    }

    if (!all_hold && self->request.is_strict)
        return has_failure ? EXIT_VIOLATED : EXIT_INCONCLUSIVE;
    if (has_failure && is_text)
        puts("A configuration that fails makes the exit code 1 only with --strict.");
    return EXIT_HOLDS;
}

int comparison_run(struct comparison *self, struct report_job *report) {
    const int total = self->world_count * self->run_count;
    struct compared_run *runs = calloc((size_t)total, sizeof *runs);
    if (runs == NULL)
        return exit_code_report(ERR_NO_MEMORY, NULL);

    int code = play_all(self, runs, report);
    if (code == EXIT_HOLDS || self->interrupted || self->has_results)
        code = print_results(self, code);
    if (report_is_wanted(report))
        make_report(report, self, self->scenario);

    free(runs);
    return code;
}
