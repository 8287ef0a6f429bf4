/* `grade`: grade a node program against an exercise.
 *
 * An exercise is a scenario, perhaps in several steps, that gives points for those steps and for
 * criteria such as "one leader in a term".  A mark is the result for one step or criterion.
 *
 * Nothing is judged here.  Each criterion is a few command lines of `run`, `check` and `sweep`
 * (commands/searches.h), or all that `test` makes of them; the line that fails is shown to the
 * student.
 *
 * The properties are S1 (one leader in a term), S3 (terms never go back), S6 (followers name a
 * true leader), L1 (a leader emerges once faults stop) and N1 (the program keeps to the protocol
 * for nodes).
 *
 * A program answers each input with some lines, such as a `store` to stable storage and
 * messages.  `check` may crash it between two such lines, unless --whole-answers is given.  A
 * set of properties has a bit for each enum property.  signals_interrupt() is true after a
 * signal, or once --timeout has passed.  programs_launcher starts all programs, and notes if one
 * did not answer in time (timed_out) or two copies of it answered differently (unrepeatable).
 * exit_code_report() prints an error and returns its exit code, or EXIT_HOLDS (0) for ERR_NONE;
 * setup_refuse() prints a usage error and returns EXIT_USAGE.
 *
 * A writer prints text or JSON from the same calls: writer_text() only text, writer_put() only
 * JSON, and writer_show() both, with the value as the %s of its format.  writer_begin() and
 * writer_end() bracket a JSON object or list. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/macros.h"
#include "base/node.h"
#include "base/reader.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "commands/option_row.h"
#include "commands/options.h"
#include "commands/parse.h"
#include "commands/searches.h"
#include "commands/subcommands.h"
#include "commands/test_run.h"
#include "io/interrupt.h"
#include "io/manual.h"
#include "io/print.h"
#include "io/version.h"
#include "io/writer.h"
#include "judge/unjudged.h"
#include "run/programs.h"
#include "run/setup.h"
#include "scenario/exercise.h"
#include "scenario/scenario.h"
#include "scenario/setting.h"
#include "scenario/statement.h"
#include "threads/waiting.h"
#include "trace/header.h"
#include "trace/property.h"

/* What is left of two minutes is for ending the programs. */
#define DEFAULT_TIMEOUT_S 110

static const struct option_row grade_options[] = {
    { "timeout", "DUR", "give up without points after this much real time", TAKES_DURATION,
      .preset = TEXT_OF(DEFAULT_TIMEOUT_S) "s", .min = 1 },
    JOBS_OPTION,
    FORMAT_OPTION("text", "json"),
    { 0 },
};

/* These bound all work.  Without message sets, Raft's three nodes have 171248 states. */
#define THREE " -n 3 --states 400000"
#define NARROW THREE " --duplicates 0 --channel 1"
#define MORE " --kills 0 --states 30000"
enum { STEP_SEEDS = 3, TEST_NODES_MOST = 6 };

/* The searches of `check`. */
enum grade_search {
    SEARCH_FOUR,
    SEARCH_FIVE,
    SEARCH_CALM,
    SEARCH_CRASH,
    SEARCH_MID_ANSWER,
    SEARCH_FIRST_CRASH,
    SEARCH_FIRST_MID_ANSWER,
    SEARCH_COUNT
};

enum { S1 = 1 << PROPERTY_S1, S3 = 1 << PROPERTY_S3, S6 = 1 << PROPERTY_S6, L1 = 1 << PROPERTY_L1 };

static const struct {
    const char *options;
    uint32_t properties;      /* that are asked of it */
    bool first_election;      /* only that one; SEARCH_CALM has found its term */
    enum grade_search deeper; /* goes on where this one hits its limit; SEARCH_COUNT: none */
} searches[SEARCH_COUNT] = {
    [SEARCH_FOUR] = { " -n 4" MORE, S1, true, SEARCH_COUNT },
    [SEARCH_FIVE] = { " -n 5" MORE, S1, true, SEARCH_COUNT },
    [SEARCH_CALM] = { THREE " --kills 0", S1 | S3 | S6, false, SEARCH_COUNT },
    [SEARCH_CRASH] = { THREE " --whole-answers", S1, false, SEARCH_FIRST_CRASH },
    [SEARCH_MID_ANSWER] = { THREE, S1 | S3 | L1, false, SEARCH_FIRST_MID_ANSWER },
    [SEARCH_FIRST_CRASH] = { NARROW " --whole-answers", S1, true, SEARCH_COUNT },
    [SEARCH_FIRST_MID_ANSWER] = { NARROW, S1 | S3, true, SEARCH_COUNT },
};

/* A criterion is tried only if the one that it depends on holds.  So a flaw that shows without a
 * crash is not blamed on one, and a program that never elects gets no point for never electing two.
 */
static const struct grading_rule {
    enum criterion depends_on; /* CRITERION_COUNT: on none */
    enum grade_search search;  /* SEARCH_COUNT: `check` does not decide it */
    enum property property;
    const char *missing;
} rules[CRITERION_COUNT] = {
    [CRITERION_FAILOVER] = { CRITERION_COUNT, SEARCH_COUNT, PROPERTY_L1,
                             "Three nodes have to elect a leader, and another when it is killed." },
    [CRITERION_ONE_LEADER] = { CRITERION_FAILOVER, SEARCH_CALM, PROPERTY_S1,
                               "Two nodes can lead in one term, though nobody crashes." },
    [CRITERION_MAJORITY] = { CRITERION_ONE_LEADER, SEARCH_FOUR, PROPERTY_S1,
                             "A leader needs the votes of more than half of all nodes, and a vote "
                             "that arrives twice counts once." },
    [CRITERION_FOLLOWERS] = { CRITERION_FAILOVER, SEARCH_CALM, PROPERTY_S6,
                              "A node names a `leader` that does not lead in that term." },
    [CRITERION_TERMS] = { CRITERION_FAILOVER, SEARCH_CALM, PROPERTY_S3,
                          "A node goes back to an older term, though it has not crashed." },
    [CRITERION_STORED_TERM] = { CRITERION_TERMS, SEARCH_MID_ANSWER, PROPERTY_S3,
                                "A node forgets its term in a crash: `store` it, and take it from "
                                "`stored`." },
    [CRITERION_STORED_VOTE] = { CRITERION_ONE_LEADER, SEARCH_CRASH, PROPERTY_S1,
                                "After a crash a term can have two leaders: a node has to `store` "
                                "for whom it voted, and take that from `stored`." },
    [CRITERION_STORE_FIRST] = { CRITERION_STORED_VOTE, SEARCH_MID_ANSWER, PROPERTY_S1,
                                "A message is sent before its vote or term is stored: write "
                                "`store` first." },
    [CRITERION_RECOVERY] = { CRITERION_FAILOVER, SEARCH_MID_ANSWER, PROPERTY_L1,
                             "The nodes can come to a state from which nobody ever leads." },
    [CRITERION_SWEEP] = { CRITERION_FAILOVER, SEARCH_COUNT, PROPERTY_COUNT,
                          "Random kills, partitions and slow links lead to a violation." },
};

static const char misbehaves[] =
    "The program does not keep to the protocol (ringleader help nodes).";

enum mark_result {
    MARK_OPEN, /* not tried yet */
    MARK_HOLDS,
    MARK_FAILS,
    MARK_UNJUDGED, /* the program reports too little, or goes wrong earlier */
    MARK_BLOCKED,  /* it depends on another one, which does not hold */
};
static const char *const result_names[] = { "open", "holds", "fails", "not judged", "blocked" };

/* One line of the report: a criterion, or the scenario of a step. */
struct grade_mark {
    const char *name, *title; /* static storage */
    int step;                 /* 0: of none */
    int points;               /* that it is worth */
    enum mark_result result;
    const struct grade_mark *cause; /* BLOCKED: the one that fails or is not judged */
    const char *missing;            /* FAILS, UNJUDGED: a sentence in static storage */
    struct search_verdict finding;  /* FAILS, UNJUDGED */
};

enum { MARK_OF_STEP = CRITERION_COUNT, MARK_COUNT = MARK_OF_STEP + 1 + STEPS_MAX };

struct grading {
    const struct options *options;
    struct search_context context;
    const struct scenario *scenario;
    struct grade_mark mark[MARK_COUNT]; /* by enum criterion; then MARK_OF_STEP + step */
    struct search_verdict searched[SEARCH_COUNT]
                                  [PROPERTY_COUNT]; /* an empty command: not searched yet */
    int first_term; /* in which three nodes elect, once `check` has seen that */
    int exit;       /* EXIT_HOLDS: it goes on; else it ends with this, and without points */
    bool too_slow;  /* with EXIT_INCONCLUSIVE: time is up; else a node did not answer */
    struct search_verdict silent; /* where it did not, if a command shows that */
};

/* ---- one command line ------------------------------------------------------------------------ */

/* Returns what the lines are about, or NULL if the grading has been given up.  It clears *out. */
static const struct search_context *begin_line(struct grading *self, struct search_verdict *out) {
    *out = (struct search_verdict){ .broken = PROPERTY_COUNT };
    return self->exit == EXIT_HOLDS ? &self->context : NULL;
}

/* Is called after each command line, whose result is `found`.  If a signal came, the time for
 * grading is up, or a node did not answer in time, it ends the grading: what a clock or a signal
 * has decided must not cost a point. */
static void end_line(struct grading *self, const struct search_verdict *found) {
    if (self->exit != EXIT_HOLDS)
        return;
    if (signals_pending() != 0) {
        self->exit = EXIT_SIGNAL_BASE + signals_pending();
    } else if (programs_launcher.timed_out || signals_interrupt()) {
        self->exit = EXIT_INCONCLUSIVE;
        self->too_slow = signals_interrupt();
        /* A node's silence is reported as a violation of N1; keep the line that shows it. */
        if (!self->too_slow && found->broken == PROPERTY_N1)
            self->silent = *found;
    }
}

/* Plays `scenario`, whose file is `source`, as the `run` line in `words` would, and puts the
 * result into *out.  Returns whether every expectation was met, even if a property was violated.
 * The caller calls end_line(). */
static bool try_run(struct grading *self, const char *words, const struct scenario *scenario,
                    const char *source, struct search_verdict *out) {
    const struct search_context *context = begin_line(self, out);
    if (context != NULL)
        self->exit = search_scenario(context, words, scenario, source, out);
    return out->met_expectations;
}

/* Tests whether a leader is elected, and another when it is killed, and puts the result into
 * *out.  Two leaders at once do not matter here. */
static void try_failover(struct grading *self, struct search_verdict *out) {
    static const char *const lines[] = {
        "0s expect leader within 30s", /* as long as a sweep waits */
        "+0s kill leader", "+0s expect leader in others within 30s"
    };
    static struct scenario scenario; /* large */
    struct statement_error error;
    const char *text = text_temp("%s\n%s\n%s\n", lines[0], lines[1], lines[2]);
    /* It returns the number of errors, and stores at most 1.  "stdin" is the scenario's name, as
     * it would be for the piped command that is shown. */
    ENSURE(scenario_parse(text, strlen(text), "stdin", &scenario, &error, 1) == 0);

    const bool met = try_run(self, "run -q --engine sim --seed 1 -n 3", &scenario, "-", out);
    out->holds = met && out->broken != PROPERTY_N1;
    struct text piped = text_local(sizeof out->command);
    text_addf(&piped, "printf '%%s\\n' '%s' '%s' '%s' | %s", lines[0], lines[1], lines[2],
              out->command);
    text_copy(out->command, sizeof out->command, piped.data);
    end_line(self, out);
}

/* Runs the first round of `test`, with the timing that the exercise sets, and puts its failure, if
 * any, into *out.  A fixed amount of work makes the points the same on every machine. */
static void try_test(struct grading *self, struct search_verdict *out) {
    static struct options options; /* large, both */
    static struct test_result result;
    if (begin_line(self, out) == NULL)
        return;

    struct settings timing = self->scenario->header;
    timing.given &= SETTING_BIT(HOP) | SETTING_BIT(OVERLAP) | SETTING_BIT(RECOVER);
    options = *self->options;
    settings_override(&options.settings, &timing);
    options_set(&options, (struct option_value){ "no-shrink", .text = "" });

    const struct test_request request = { .options = &options,
                                          .nodes = { NODES_MIN, TEST_NODES_MOST },
                                          .seeds = { 1, UINT64_MAX - 1 },
                                          .is_one_round = true };
    self->exit = test_run(&request, &result);
    if (result.has_failed)
        *out = result.failure;
    out->holds = !result.has_failed;

    test_result_free(&result);
    end_line(self, out);
}

/* Runs the `check` line in `words` and puts the result into *out.  If `check` refuses the
 * program or runs out of its budget, that is a finding; any other error ends the grading. */
static void try_check(struct grading *self, const char *words, struct search_verdict *out) {
    const struct search_context *context = begin_line(self, out);
    if (context == NULL)
        return;

    self->exit = search_states(context, words, out);
    end_line(self, out);
}

/* ---- the marks ------------------------------------------------------------------------------- */

/* Runs one search for all its properties that have no result yet, and stores the results in
 * self->searched.  A search ends at the first property that is broken, and then says nothing
 * about the others, which stay open. */
static void search_once(struct grading *self, enum grade_search search) {
    static struct search_verdict found; /* large */
    struct search_verdict *results = self->searched[search];
    struct text words = text_local(200);
    uint32_t open = 0;

    /* with more jobs the limit on states would not end the search at the same place every time */
    text_addf(&words, "check -j 1%s", searches[search].options);
    if (searches[search].first_election)
        text_addf(&words, " --terms %d", self->first_term);

    for (enum property i = 0; i < PROPERTY_COUNT; i++) {
        if ((searches[search].properties >> i & 1) == 0 || results[i].command[0] != '\0')
            continue;
        text_addf(&words, " --property %s", property_name(i));
        open |= 1u << i;
    }

    try_check(self, words.data, &found);
    if (found.first_term > 0 && search == SEARCH_CALM)
        self->first_term = found.first_term;
    /* If one of the open properties is broken, the result is only about that one.  If none is,
     * found.broken is a bit that `open` does not have, such as PROPERTY_COUNT. */
    if ((open >> found.broken & 1) != 0)
        open = 1u << found.broken;

    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if ((open >> i & 1) != 0)
            results[i] = found;
    }
}

/* Returns what a search finds about a property, and runs it first if that is not known yet.  If
 * it finds nothing but stops at its limit of states, the answer is that of the narrower search
 * that gets deeper. */
static const struct search_verdict *search_for(struct grading *self, enum grade_search search,
                                               enum property property) {
    const struct search_verdict *found = &self->searched[search][property];
    const enum grade_search deeper = searches[search].deeper;
    if (search == SEARCH_CRASH) { /* all its behaviours are among those of the other one */
        const struct search_verdict *wider = search_for(self, SEARCH_MID_ANSWER, property);
        if (wider->holds)
            return wider;
    }

    /* Each search settles at least one open property, by giving its result a command. */
    while (found->command[0] == '\0' && self->exit == EXIT_HOLDS)
        search_once(self, search);
    const bool goes_deeper = found->holds && !found->complete && deeper != SEARCH_COUNT &&
                             (searches[deeper].properties >> property & 1) != 0;
    return goes_deeper ? search_for(self, deeper, property) : found;
}

/* Sets *mark by what a search finds about the rule's property: it fails if that property is
 * broken, and it is not judged if the program misbehaves, cannot be explored, or reports too
 * little. */
static void mark_by_check(struct grading *self, struct grade_mark *mark, enum grade_search search,
                          const struct grading_rule *rule) {
    struct search_verdict *found = &mark->finding;
    *found = *search_for(self, search, rule->property);
    /* A property is left unjudged if the program never reports a term, or a leader. */
    const enum unjudged_reason why = found->unjudged.why[rule->property];
    mark->result = MARK_UNJUDGED;
    if (found->broken == rule->property) {
        mark->result = MARK_FAILS;
        mark->missing = rule->missing;
    } else if (found->broken == PROPERTY_N1) {
        mark->missing = misbehaves;
    } else if (!found->holds) {
        mark->missing = "`check` cannot explore this program (ringleader help nodes).";
    } else if (why == UNJUDGED_TERM || why == UNJUDGED_LEADER) {
        text_copy(found->seen, sizeof found->seen, unjudged_reason(why));
        mark->missing = why == UNJUDGED_TERM
                            ? "It takes an election with terms: `term` in every `state`."
                            : "A follower has to name its `leader` in its `state`.";
    } else {
        mark->result = MARK_HOLDS;
    }
}

/* Returns whether `other` holds.  If it does not, `mark` is blocked and gets no points, and its
 * cause is the mark that failed in the first place. */
static bool depend_on(struct grade_mark *mark, const struct grade_mark *other) {
    if (other->result == MARK_HOLDS)
        return true;
    mark->result = MARK_BLOCKED;
    mark->cause = other->result == MARK_BLOCKED ? other->cause : other;
    return false;
}

/* Shows what is being tried, in place of the last title, if stderr is a terminal.  Elsewhere
 * it is told only if it takes long.  "" says that nothing is tried any more. */
static void show_progress(const char *title) {
    static struct wait_handle waiting;
    waiting_end(&waiting);
    if (title[0] != '\0')
        waiting = waiting_begin_part(text_temp("the mark for \"%s\"", title));

    if (isatty(STDERR_FILENO) != 0)
        print(stderr, "\r%s\033[K", title);
}

/* Returns the mark of a criterion.  The first call decides it, after the criterion that it
 * depends on.  Whether its step has failed is not considered here. */
static const struct grade_mark *mark_criterion(struct grading *self, enum criterion criterion) {
    const struct grading_rule *rule = &rules[criterion];
    struct grade_mark *mark = &self->mark[criterion];
    if (mark->result != MARK_OPEN)
        return mark;
    if (rule->depends_on != CRITERION_COUNT &&
        !depend_on(mark, mark_criterion(self, rule->depends_on)))
        return mark;

    show_progress(mark->title);
    /* Only two criteria have no search: the failover and the sweep. */
    if (rule->search == SEARCH_COUNT) {
        if (criterion == CRITERION_FAILOVER)
            try_failover(self, &mark->finding);
        else
            try_test(self, &mark->finding);

        mark->result = mark->finding.holds ? MARK_HOLDS : MARK_FAILS;
        mark->missing = mark->finding.broken == PROPERTY_N1 ? misbehaves : rule->missing;
        return mark;
    }

    mark_by_check(self, mark, rule->search, rule);
    if (mark->result != MARK_HOLDS)
        return mark;
    /* A majority has to be right for an even and for an odd number of nodes. */
    if (criterion == CRITERION_MAJORITY)
        mark_by_check(self, mark, SEARCH_FIVE, rule);

    /* if `check` cannot judge recovery, the sweep has to: it waits for a leader, too */
    if (criterion == CRITERION_RECOVERY && mark->finding.unjudged.why[PROPERTY_L1] != UNJUDGED_NOT)
        (void)depend_on(mark, mark_criterion(self, CRITERION_SWEEP));
    return mark;
}

/* Returns the mark for the scenario of a step; step 0 is a file without steps.  The first call
 * decides it: the scenario has to hold with its own seed, or else with each of STEP_SEEDS seeds. */
static const struct grade_mark *mark_step(struct grading *self, int step) {
    const struct scenario *scenario = self->scenario;
    const bool seeded = settings_have(&scenario->header, SETTING_SEED);
    struct grade_mark *mark = &self->mark[MARK_OF_STEP + step];
    struct search_verdict *found = &mark->finding;
    if (mark->result != MARK_OPEN)
        return mark;

    show_progress(mark->title);
    for (uint64_t i = 1; i <= (seeded ? 1 : STEP_SEEDS); i++) {
        struct text words = text_local(100);
        text_addf(&words, "run -q --engine sim --seed %" PRIu64,
                  seeded ? scenario->header.seed : i);
        if (step > 0)
            text_addf(&words, " --step %d", step);

        (void)try_run(self, words.data, scenario, self->options->operands[0], found);
        end_line(self, found);
        if (found->holds)
            continue;

        mark->result = MARK_FAILS;
        if (found->broken == PROPERTY_N1)
            mark->missing = misbehaves;
        else if (found->unexpected)
            mark->missing = "The nodes do not do what the scenario expects.";
        else
            mark->missing = "The scenario shows something that must never happen.";

        return mark;
    }

    mark->result = MARK_HOLDS;
    /* The mark stands if the step plays an expectation that applies to programs; they skip the
     * lines that are only for the built-in election (`built_in`). */
    for (int i = 0; i < scenario->count; i++) {
        const struct scenario_line *line = &scenario->line[i];
        if (exercise_plays(&scenario->exercise, step, i) && !line->built_in &&
            line->statement.kind == STATEMENT_EXPECT)
            return mark;
    }

    /* a program that does nothing would pass a step that expects nothing */
    (void)depend_on(mark, mark_criterion(self, CRITERION_FAILOVER));
    return mark;
}

/* Decides the marks of all steps, and of all criteria that are worth points. */
static void mark_all(struct grading *self) {
    const struct exercise *exercise = &self->scenario->exercise;
    struct grade_mark *steps = &self->mark[MARK_OF_STEP];
    const int first_step = exercise->step_count > 0; /* a file without steps is step 0 */
    for (enum criterion i = 0; i < CRITERION_COUNT; i++)
        self->mark[i] =
            (struct grade_mark){ criterion_words[i], criterion_titles[i], exercise->points[i].step,
                                 .points = points_count(&exercise->points[i]) };
    for (int step = first_step; step <= exercise->step_count; step++)
        steps[step] =
            (struct grade_mark){ "scenario",
                                 step > 0 ? "what this step expects" : "what the file expects",
                                 step, .points = points_count(&exercise->step[step].points) };

    const struct grade_mark *first = mark_step(self, first_step);

    /* If the program does not repeat itself, any points would be luck. */
    for (int i = 0; programs_launcher.unrepeatable && i < MARK_COUNT; i++) {
        if (self->mark[i].result == MARK_OPEN)
            (void)depend_on(&self->mark[i], first);
    }

    /* Step 1, or step 0 of a file without steps, was decided above. */
    for (int step = 2; step <= exercise->step_count; step++)
        (void)mark_step(self, step);

    /* A step whose own scenario fails gives no points at all.  Its criteria are blocked in a second
     * pass, when no other one depends on them any more. */
    for (int pass = 0; pass < 2; pass++) {
        for (enum criterion i = 0; i < CRITERION_COUNT; i++) {
            struct grade_mark *mark = &self->mark[i];
            if (mark->points == 0)
                continue;
            if (mark->step == 0 || steps[mark->step].result != MARK_FAILS)
                (void)mark_criterion(self, i);
            else if (pass == 1 && (mark->result == MARK_OPEN || mark->result == MARK_HOLDS))
                (void)depend_on(mark, &steps[mark->step]);
        }
    }

    show_progress("");
}

/* ---- the report ------------------------------------------------------------------------------ */

enum { INDENT = 9 };

/* Writes `words` as indented text.  The JSON gets nothing. */
static void put_wrapped(struct writer *out, const char *words) {
    writer_text(out, "%*s", INDENT, "");
    writer_wrapped(out, INDENT, INDENT, words);
}

/* Writes why there are no points: the sentence `missing`, then what was seen and the command
 * that shows it.  The text has those two only if in_text is set; the JSON always has them.  The
 * command is not wrapped, so that it can be pasted. */
static void put_finding(struct writer *out, const char *missing,
                        const struct search_verdict *finding, bool in_text) {
    char seen[sizeof "seen: " + sizeof finding->seen];
    writer_put(out, "missing", missing);
    put_wrapped(out, missing);
    if (!in_text && !out->json)
        return;

    if (finding->seen[0] != '\0') {
        writer_put(out, "seen", finding->seen);
        put_wrapped(out, text_format(seen, sizeof seen, "observed: %s", finding->seen));
    }

    if (finding->command[0] != '\0')
        writer_show(out, "command", finding->command, "         to see it: %s\n");
}

/* Writes a mark: its points and title, and the reason if it earned none.  is_repeat says that an
 * earlier mark has shown the same finding, which the text then leaves out. */
static void put_mark(struct writer *out, const struct grade_mark *mark, bool is_repeat) {
    const int earned = mark->result == MARK_HOLDS ? mark->points : 0;
    struct text missing = text_local(300);
    writer_begin(out, NULL, '{');
    writer_show(out, "points", earned, "%3s/");
    writer_show(out, "max_points", mark->points, "%-4s ");
    writer_show(out, "name", mark->name, "%-12s ");
    writer_show(out, "title", mark->title, "%s\n");
    writer_put(out, "step", mark->step);
    writer_put(out, "result", result_names[mark->result]);

    if (mark->result == MARK_BLOCKED) {
        text_addf(&missing, "No points without `%s`", mark->cause->name);
        if (mark->cause->step > 0)
            text_addf(&missing, " of step %d", mark->cause->step);
        text_add(&missing, ".");
        put_finding(out, missing.data, &mark->cause->finding, false);
    } else if (mark->result != MARK_HOLDS) {
        text_addf(&missing, "%s%s", mark->result == MARK_UNJUDGED ? "Not checked. " : "",
                  mark->missing);
        put_finding(out, missing.data, &mark->finding, !is_repeat);
    }

    writer_end(out);
}

/* The marks to print: by step, each step's scenario first, those of no step last.  One that is
 * worth nothing is printed only if it blocks another.  Returns their number. */
static int sort_marks(const struct grading *self, const struct grade_mark *out[MARK_COUNT]) {
    const int steps = self->scenario->exercise.step_count + 1;
    int count = 0;
    /* The last round, in which step % steps is 0, takes the marks of no step.  The index begins
     * at MARK_OF_STEP and wraps round, so that scenarios come before criteria. */
    for (int step = 1; step <= steps; step++) {
        for (int i = 0; i < MARK_COUNT; i++) {
            const struct grade_mark *mark = &self->mark[(MARK_OF_STEP + i) % MARK_COUNT];
            bool matters = mark->points > 0;
            for (int k = 0; k < MARK_COUNT; k++)
                matters |= self->mark[k].points > 0 && self->mark[k].cause == mark;
            if (matters && mark->step == step % steps)
                out[count++] = mark;
        }
    }

    return count;
}

/* Writes all marks, grouped by step, and the sum of their points.  Returns EXIT_HOLDS for full
 * points, and otherwise EXIT_VIOLATED. */
static int put_points(struct writer *out, const struct grading *self) {
    const struct exercise *exercise = &self->scenario->exercise;
    const struct grade_mark *marks[MARK_COUNT];
    const int count = sort_marks(self, marks);
    int points = 0, most = 0;
    writer_begin(out, "steps", '[');
    for (int i = 1; i <= exercise->step_count; i++)
        writer_put(out, NULL, exercise->step[i].title);

    writer_end(out);
    writer_begin(out, "properties", '[');
    for (int i = 0; i < count; i++) {
        const struct grade_mark *mark = marks[i];
        const bool begins_step = i == 0 || marks[i - 1]->step != mark->step;
        /* Marks that are not judged often share one cause, which is shown only once. */
        bool is_repeat = false;
        for (int k = 0; k < i && mark->result == MARK_UNJUDGED; k++)
            is_repeat |= marks[k]->result == MARK_UNJUDGED &&
                         text_equal(marks[k]->finding.seen, mark->finding.seen);
        if (begins_step && mark->step > 0)
            writer_text(out, "Step %d: %s\n", mark->step, exercise->step[mark->step].title);
        else if (begins_step && i > 0)
            writer_text(out, "Outside the steps\n");

        put_mark(out, mark, is_repeat);
        if (mark->result == MARK_HOLDS)
            points += mark->points;
        most += mark->points;
    }

    writer_end(out);
    writer_text(out, "%s  %s: ", points == most ? "PASS" : "FAIL", self->scenario->header.name);
    writer_show(out, "points", points, "%s of ");
    writer_show(out, "max_points", most, "%s points\n");
    return points == most ? EXIT_HOLDS : EXIT_VIOLATED;
}

/* Prints the points, or why none are given if time ran out, and returns the exit code.  After an
 * error or a signal it prints nothing. */
static int put_report(const struct grading *self) {
    struct writer out = { .out = stdout, .json = options_json(self->options) };
    int code = self->exit;
    if (code != EXIT_HOLDS && code != EXIT_INCONCLUSIVE)
        return code;

    writer_begin(&out, NULL, '{');
    writer_put(&out, "exercise", self->scenario->header.name);
    writer_put(&out, "program", self->options->settings.programs.command);
    if (code == EXIT_HOLDS) {
        code = put_points(&out, self);
    } else {
        writer_text(&out, "OPEN  %s: not graded, no points\n", self->scenario->header.name);
        /* A NULL value and format give null in the JSON and nothing in the text. */
        writer_string(&out, "points", NULL, NULL);
        put_finding(
            &out,
            self->too_slow
                ? "The program is too slow to be graded in time, or this machine is too busy "
                  "(--timeout allows more)."
                : "A node did not answer in time. A timeout does not show a mistake, so no points "
                  "are given "
                  "or taken: fix a program that hangs, and grade a slow one on a faster machine.",
            &self->silent, true);
    }

    writer_put(&out, "exit", code);
    writer_put(&out, "version", program_version);
    writer_end(&out);
    return code;
}

/* Loads the exercise, grades the program within the time limit, and prints the report.  Returns
 * the exit code. */
static int grade_main(const struct options *options) {
    static struct grading self; /* large */
    struct trace_header header;
    struct diagnostics wrong;
    const char *source = options->operands[0];
    if (!settings_run_program(&options->settings))
        return setup_refuse("grade: name the program after two dashes: ringleader grade SCENARIO "
                            "-- python3 node.py");
    if (text_equal(source, "-"))
        return setup_refuse("grade: the exercise cannot come from stdin, because the report has "
                            "commands that read it again");

    struct scenario *scenario = setup_load(source, &wrong);
    /* This only checks that the settings and the scenario suit each other. */
    if (scenario != NULL)
        (void)setup_header(&options->settings, scenario, source, &header, &wrong);
    int code = diagnostics_print(&wrong);
    if (scenario != NULL && code == EXIT_HOLDS) {
        self.options = options;
        self.context.options = options;
        /* This default stands until SEARCH_CALM has found the term of the first election. */
        self.first_term = 1;
        self.scenario = scenario;
        /* At the time limit, searches end and the launcher stops waiting for answers. */
        signals_install();
        signals_interrupt_after(options_value(options, "timeout").duration_us);
        programs_launcher.gives_up = signals_interrupt;
        mark_all(&self);
        code = put_report(&self);
    }

    free(scenario);
    return code;
}

/* Adds to --help the criteria for which an exercise can give points. */
static void list_criteria(struct manual *out) {
    manual_head(out, "PROPERTY, as in `points 5 sweep`");
    for (enum criterion i = 0; i < CRITERION_COUNT; i++)
        manual_row(out, criterion_words[i], criterion_titles[i]);
}

const struct subcommand cmd_grade = {
    .name = "grade",
    .operands = "SCENARIO",
    .summary = "grade a node program against an exercise",
    .options = { grade_options },
    .takes_program = true,
    .needs_virtual_time = true,
    .more_help = list_criteria,
    .main = grade_main,
};
