/* The commands `tui` and `replay`: from a command line to a session on a screen. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tui/draw/draw.h"
#include "tui/link.h"
#include "tui/next.h"
#include "tui/notes.h"
#include "tui/config.h"
#include "tui/terminal/display.h"
#include "tui/loop.h"

/* ---- opening ------------------------------------------------------------------------------ */

static bool is_dash(const char *path) {
    return path != NULL && strcmp(path, "-") == 0;
}

/* Once nothing else can be refused; neither before both may be written. */
static int open_outputs(struct session *session, const struct next_run *next, struct cast *cast) {
    const struct options *options = &next->options;
    const bool begins = cast != NULL && cast->file == NULL; /* else it goes on */
    const char *trace = next_trace(next);
    const char *record = begins ? options_text(options, "record") : NULL;
    struct err_info info;
    if (is_dash(trace) || is_dash(record))
        return setup_refuse("the dashboard has stdout for itself; name a file instead of -");
    if (record != NULL && picture_format(record, &(enum picture_format){ 0 }))
        return setup_refuse("--record writes an asciicast; name it NAME.cast");
    if ((trace != NULL && output_check(options, trace, OUTPUT_TRACE, &info) != ERR_NONE) ||
        (record != NULL && output_check(options, record, OUTPUT_RECORDING, &info) != ERR_NONE))
        return setup_fail(ERR_USAGE, &info);
    if (trace != NULL) {
        FILE *file = output_open(options, trace, OUTPUT_TRACE, &info);
        if (file == NULL) return setup_fail(ERR_WRITE, &info);
        session_write(session, file);
    }
    if (record == NULL) return EXIT_HOLDS;
    FILE *file = output_open(options, record, OUTPUT_RECORDING, &info);
    if (file == NULL) return setup_fail(ERR_WRITE, &info);
    cast->file = file;
    return EXIT_HOLDS;
}

/* Said before anything is shown; what begins later in the place of this run says it on the screen.
 */
static int check_beside(const struct next_run *next, const struct trace_header *header) {
    struct text why_not = text_local(300);
    if (next->number > 1 || !options_has(next->given, "beside") || !next->two_worlds)
        return EXIT_HOLDS;
    if (header->elect.logs) return setup_refuse("--beside: logs cannot be simulated");
    if (header->elect.system && text_equal(next->options.command, "replay"))
        return setup_refuse("--beside: a real system cannot be simulated; see ringleader compare");
    struct beside *beside = beside_open(header, &next->beside, &why_not);
    if (beside == NULL) return setup_refuse("--beside: %s", why_not.at);
    beside_close(beside);
    return EXIT_HOLDS;
}

static bool reads_stdin(const struct options *options) {
    for (int i = 0; text_equal(options->command, "replay") && i < options->operand_count; i++) {
        if (is_dash(options->operands[i]) || text_equal(options->operands[i], "/dev/stdin"))
            return true;
    }
    return false;
}

/* A live run or a recorded trace. */
static int open_run(struct session *session, const struct next_run *next,
                    const struct scenario *scenario, struct cast *cast) {
    const struct options *options = &next->options;
    const bool recorded = text_equal(options->command, "replay"),
               follows = options_has(options, "follow");
    const struct session_options opening = {
        .header = &next->header,
        .recording = recorded ? options : NULL,
        .scenario = scenario,
        .clock = CLOCK_PACED,
        .interactive = true,
    };
    if (setup_say(&next->wrong) != EXIT_HOLDS) return next->wrong.exit;
    if (!recorded || follows) signals_install();
    /* without a terminal nobody sees real time pass; threads need it */
    if (options_has(options, "no-terminal") && !follows &&
        (recorded || next->header.engine == ENGINE_SIM))
        clock_still();
    int code = setup_fail(session_open(session, &opening), &session->info);
    if (code == EXIT_HOLDS && reads_stdin(options) && !options_has(options, "no-terminal"))
        tty_as_stdin(); /* the recording has its own descriptor by now */
    if (code == EXIT_HOLDS) code = check_beside(next, &session->header);
    if (code == EXIT_HOLDS) code = open_outputs(session, next, cast);
    if (code != EXIT_HOLDS) (void)session_close(session);
    return code;
}

/* Stops the engine, drains and writes what is left of the trace, releases all.
 *   shown  what the dashboard ended with; 128+n goes into the trace's verdict */
static int close_run(struct session *session, const struct options *options, int shown) {
    session_end(session, shown > EXIT_SIGNAL_BASE ? shown - EXIT_SIGNAL_BASE : 0);
    const int code = setup_fail(session_close(session), &session->info);
    const bool fails = options_has(options, "strict") && session->monitor.verdict.violations > 0;
    return fails ? EXIT_VIOLATED : code;
}

/* ---- showing --------------------------------------------------------------------------------- */

/* How it begins where the command line does not say. */
struct beginning {
    struct choices choices;
    char wrong[ANSWER_BYTES];
};

/* The dashboard once.
 *   keys  from a file, or NULL; goes on where it was
 *   cast  records the screen; NULL: nothing does
 *   next  the run; then, if one begins in its place, that */
static int show(struct next_run *next, const struct beginning *beginning, struct script *keys,
                struct cast *cast) {
    static struct session session; /* large */
    struct scenario *scenario = next->scenario;
    const struct options *options = &next->options;
    const bool alone = options_has(options, "no-terminal");
    const bool sized = alone || options_has(options, "size");
    next->begins = false;
    next->scenario = NULL;
    const int code = open_run(&session, next, scenario, cast);
    if (code != EXIT_HOLDS) {
        free(scenario);
        return code;
    }
    struct tui_options look = {
        .display = {
            .term = { .ascii = options_has(options, "ascii"),
                      .no_color = options_has(options, "no-color"),
                      .theme = (enum theme)options_number(options, "theme",
                                                          beginning->choices.theme) },
            .no_terminal = alone,
            .rows = sized ? (int)options_second(options, "size", 24) : 0,
            .cols = sized ? (int)options_number(options, "size", 80) : 0,
        },
        .script = keys,
        .cast = cast,
        .out = stdout,
        .talk = stderr,
        .next = next,
        .readonly = options_has(options, "readonly"),
        .speed_permille = (uint32_t)options_number(options, "speed",
                                                   beginning->choices.speed_permille),
        .past_bytes = (size_t)options_number(options, "memory", 0),
        .wrong = beginning->wrong,
    };
    struct err_info info = { "" };
    const enum err err = options_moment(options, "at", &session.header, &look.at_us, &info);
    if (session.header.elect.logs && options_has(options, "at") && look.at_us == 0)
        look.at_us = 1; /* the beginning, not the first incident */
    const int shown = err == ERR_NONE ? tui_run(&session, &look) : setup_fail(err, &info);
    const int closed = close_run(&session, options, shown);
    free(scenario);
    return shown != EXIT_HOLDS ? shown : closed;
}

/* What to do instead; for a replay only if there is a trace to replay. */
static int refuse_without_terminal(const struct options *options, const char *stream) {
    static struct recording recording;
    struct err_info info = { "" };
    const bool replay = text_equal(options->command, "replay");
    if (options_has(options, "follow"))
        return setup_fail(
            err_say(&info, ERR_NO_TERMINAL, "--follow needs a terminal, but %s is not one", stream),
            &info);
    if (replay) {
        const enum err err = recording_take(&recording, options, &info);
        if (err != ERR_NONE) return setup_fail(err, &info);
        recording_close(&recording);
    }
    struct text operands = text_local(201);
    for (int i = 0; replay && i < options->operand_count; i++)
        text_addf(&operands, "%s%s", i > 0 ? " " : "", options->operands[i]);
    err_info_say(&info,
                 "the dashboard needs a terminal, but %s is not one\n"
                 "            headless: ringleader %s %.200s",
                 stream, replay ? "replay --headless" : "run",
                 replay ? operands.at : "SCENARIO   (ringleader list scenarios)");
    return setup_fail(ERR_NO_TERMINAL, &info);
}

int tui_main(const struct options *options) {
    static struct script script; /* large */
    static struct cast cast;     /* large */
    static struct next_run next;
    /* a script of keys reckons with the time that it knows, and with nobody's own choices */
    struct beginning beginning = { .choices = { THEME_DARK, 1000 } };
    const bool out = isatty(STDOUT_FILENO) != 0;
    const bool in = isatty(STDIN_FILENO) != 0 || (out && reads_stdin(options));
    const bool alone = options_has(options, "no-terminal");
    const char *keys = options_text(options, "keys");
    const char *record = options_text(options, "record");
    int code = EXIT_HOLDS;
    if (!alone && (!in || !out)) return refuse_without_terminal(options, !in ? "stdin" : "stdout");
    if (keys != NULL) {
        code = script_load(&script, keys, !alone, stderr);
    } else if (alone) {
        code = setup_refuse("--no-terminal needs --keys FILE: without keys the run never ends");
    }
    progress_read(options);
    if (code == EXIT_HOLDS) code = next_first(&next, options);
    if (code == EXIT_HOLDS) code = notes_open(options);
    if (code == EXIT_HOLDS && keys == NULL) config_read(&beginning.choices, beginning.wrong);
    next.begins = code == EXIT_HOLDS;
    while (next.begins) { /* with --strict one run may violate, and the next begins all the same */
        const int shown =
            show(&next, &beginning, keys != NULL ? &script : NULL, record != NULL ? &cast : NULL);
        code = shown > EXIT_SIGNAL_BASE ? shown : exit_code_worse(code, shown);
        next.begins = next.begins && shown <= EXIT_VIOLATED;
    }
    free(next.scenario); /* of a run that did not begin after all */
    notes_close();
    link_print(stdout);
    if (code != EXIT_ENVIRONMENT) {
        struct err_info info = { "" };
        const int closed = setup_fail(cast_close(&cast, record, &info), &info);
        code = exit_code_worse(code, closed);
    }
    return alone ? output_end(code) : code;
}
