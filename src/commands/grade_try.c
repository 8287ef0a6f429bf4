/* One command line of a grading: read as a person's is, and carried out by its command's code. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "commands/check_programs.h"
#include "commands/report.h"
#include "commands/grade.h"
#include "commands/sweep.h"

enum { ARGUMENTS_MAX = 32, WORDS_BYTES = 300 };

/* As long as a sweep waits for a leader. */
#define FAILOVER_LINES(X)                                                                          \
    X("0s expect leader within 30s")                                                               \
    X("+0s kill leader")                                                                           \
    X("+0s expect leader in others within 30s")

/* A command line, and the memory that its options point into. */
struct command_line {
    struct options options;
    char words[WORDS_BYTES];
    char *argv[ARGUMENTS_MAX];
};

/* False: the grading is over.
 *   words    "check -n 3"
 *   operand  only shown; NULL: none */
static bool begin(const struct grading *self, struct command_line *line, const char *words,
                  const char *operand, struct finding *out) {
    struct text all = text_in(line->words, sizeof line->words);
    struct err_info info;
    int count = 0;
    *out = (struct finding){ .broken = PROPERTY_COUNT };
    if (self->exit != EXIT_HOLDS) return false;
    text_addf(&all, "ringleader %s%s", words, operand != NULL ? " -" : "");
    for (char *at = line->words; at != NULL; count++) {
        ENSURE(count + 1 < ARGUMENTS_MAX);
        line->argv[count] = at;
        at = strchr(at, ' ');
        if (at != NULL) *at++ = '\0';
    }
    line->argv[count] = NULL;
    ENSURE(!all.cut && options_parse(&line->options, count, line->argv, &info) == ERR_NONE);
    settings_lay(&line->options.settings, &self->line->settings);
    if (!options_has(&line->options, "jobs"))
        options_set(&line->options, (struct option_value){ "jobs", .number = (uint64_t)options_jobs(
                                                                       self->line, JOBS_MAX) });
    struct text command = text_in(out->command, sizeof out->command);
    text_addf(&command, "ringleader %s", words);
    if (operand != NULL) {
        text_add(&command, operand[0] == '-' && operand[1] != '\0' ? " ./" : " ");
        text_add_shell_word(&command, operand);
    }
    options_print_program(&self->line->settings, &command);
    return true;
}

/* Whatever a clock has decided is no reason to take a point. */
static void end(struct grading *self, const struct finding *found) {
    if (self->exit != EXIT_HOLDS) return;
    if (signals_pending() != 0) {
        self->exit = EXIT_SIGNAL_BASE + signals_pending();
    } else if (programs_launcher.timed_out || signals_interrupt()) {
        self->exit = EXIT_INCONCLUSIVE;
        self->too_slow = signals_interrupt();
        if (!self->too_slow && found->broken == PROPERTY_N1) self->silent = *found;
    }
}

/* ---- run -------------------------------------------------------------------------------- */

static const struct outcome *play(struct grading *self, const struct options *options,
                                  const struct scenario *scenario, const char *source,
                                  struct finding *out) {
    static struct outcome outcome; /* large */
    const int code = run_silently(options, scenario, source, &outcome);
    out->holds = code == EXIT_HOLDS;
    if (code == EXIT_USAGE || code == EXIT_ENVIRONMENT) self->exit = code;
    /* a program that misbehaves explains whatever else has failed */
    if (outcome.misbehaviour[0] != '\0') out->broken = PROPERTY_N1;
    out->unexpected = !outcome.violated_first;
    text_copy(out->seen, sizeof out->seen,
              out->broken == PROPERTY_N1 ? outcome.misbehaviour : outcome.failure[0]);
    return &outcome;
}

void grade_try_step(struct grading *self, int step, uint64_t seed, struct finding *out) {
    const char *source = self->line->operands[0];
    struct command_line line;
    struct text words = text_local(WORDS_BYTES);
    text_addf(&words, "run -q --engine sim --seed %" PRIu64, seed);
    if (step > 0) text_addf(&words, " --step %d", step);
    if (!begin(self, &line, words.at, source, out)) return;
    (void)play(self, &line.options, self->scenario, source, out);
    end(self, out);
}

void grade_try_failover(struct grading *self, struct finding *out) {
#define X(line) line "\n"
    static const char text[] = FAILOVER_LINES(X);
#undef X
#define X(line) " '" line "'"
    static const char piped[] = "printf '%s\\n'" FAILOVER_LINES(X) " | ";
#undef X
    static struct scenario scenario; /* large */
    struct scenario_error error;
    struct command_line line;
    if (!begin(self, &line, "run -q --engine sim --seed 1 -n 3", "-", out)) return;
    ENSURE(scenario_parse(text, sizeof text - 1, "stdin", &scenario, &error, 1) == 0);
    const struct outcome *outcome = play(self, &line.options, &scenario, "-", out);
    out->holds = outcome->verdict.expectations_failed == 0 && out->broken != PROPERTY_N1;
    struct text command = text_local(GRADE_COMMAND_BYTES);
    text_add(&command, piped);
    text_add(&command, out->command);
    text_copy(out->command, sizeof out->command, command.at);
    end(self, out);
}

/* ---- check ------------------------------------------------------------------------------ */

/* The lowest in which a node has said that it leads; 1 where none has, or tells no term. */
static int first_term(const struct book *book) {
    uint32_t lowest = UINT32_MAX;
    for (uint32_t i = 0; i < book->upshots.count; i++) {
        const struct upshot *upshot = &book->upshot[i];
        if (upshot->leads && upshot->term != TERM_NONE && term_number(upshot->term) < lowest)
            lowest = term_number(upshot->term);
    }
    return lowest >= 1 && lowest <= TERMS_MAX ? (int)lowest : 1;
}

static enum err take_check(struct program_check *check, struct finding *out,
                           struct err_info *info) {
    const struct explored *result = &check->explorer.result;
    struct text seen = text_in(out->seen, sizeof out->seen);
    enum err err = ERR_NONE;
    out->unjudged = check_programs_unjudged(check);
    out->complete = result->limit == LIMIT_NONE;
    out->first_term = first_term(&check->explorer.book);
    if (result->forgets) {
        out->broken = PROPERTY_N1;
        text_addf(&seen, "the `memory` of %s leaves out something that changes its answer to %s",
                  node_name(result->gap.node), result->gap.told);
    } else if (result->broken != PROPERTY_COUNT) {
        out->broken = (enum property)result->broken;
        err = check_programs_tell(check, NULL, info);
        text_add(&seen, check->detail);
    } else if (out->complete && !result->led) {
        text_add(&seen, "nobody ever leads, whatever happens");
    } else {
        out->holds = true;
    }
    return err;
}

void grade_try_check(struct grading *self, const char *options, struct finding *out) {
    static struct program_check check; /* large */
    struct command_line line;
    struct err_info info = { "" };
    struct text words = text_local(WORDS_BYTES);
    /* with more jobs the limit on states would not end each search at the same place */
    text_addf(&words, "check -j 1%s", options);
    if (!begin(self, &line, words.at, NULL, out)) return;
    enum err err = check_programs_search(&check, &line.options, &info);
    if (err == ERR_NONE) {
        err = take_check(&check, out, &info);
        explorer_close(&check.explorer);
    }
    if (err == ERR_USAGE || err == ERR_BUDGET) text_copy(out->seen, sizeof out->seen, info.text);
    else self->exit = setup_fail(err, &info);
    end(self, out);
}

/* ---- sweep ------------------------------------------------------------------------------ */

void grade_try_sweep(struct grading *self, const char *options, struct finding *out) {
    static struct sweep_sum sum; /* large */
    struct command_line line;
    struct err_info info = { "" };
    struct text words = text_local(WORDS_BYTES);
    text_addf(&words, "sweep -q --no-shorten%s", options);
    if (!begin(self, &line, words.at, NULL, out)) return;
    memset(&sum, 0, sizeof sum);
    sweep_take(&sum.asked, &line.options);
    self->exit = setup_fail(sweep_run(&sum, &info), &info);
    out->holds = sum.counts.failed == 0;
    if (sum.described > 0) {
        struct text seen = text_in(out->seen, sizeof out->seen);
        text_addf(&seen, "seed %" PRIu64 ": %s", sum.failure->seed, sum.failure->detail);
        out->broken = property_by_name(sum.failure->property);
        text_copy(out->command, sizeof out->command, sum.failure->replay);
    }
    free(sum.failure);
    end(self, out);
}
