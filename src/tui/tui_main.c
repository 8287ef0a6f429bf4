/* From the command line of `tui` or `replay` to one run after another on the screen; `snapshot`. */
#include "tui/tui_main.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/error.h"
#include "base/text.h"
#include "base/time.h"
#include "io/interrupt.h"
#include "io/output.h"
#include "io/print.h"
#include "run/engine.h"
#include "run/options.h"
#include "run/recording.h"
#include "run/recording_source.h"
#include "run/second_run.h"
#include "run/session.h"
#include "run/setup.h"
#include "scenario/scenario.h"
#include "threads/sys.h"
#include "trace/header.h"
#include "trace/subject.h"
#include "tui/draw/ansi.h"
#include "tui/draw/picture.h"
#include "tui/keys/link.h"
#include "tui/loop.h"
#include "tui/model/answer.h"
#include "tui/model/config.h"
#include "tui/model/dashboard.h"
#include "tui/model/intake.h"
#include "tui/model/limits.h"
#include "tui/model/next_run.h"
#include "tui/model/notes.h"
#include "tui/model/past.h"
#include "tui/model/progress.h"
#include "tui/pages/screen.h"
#include "tui/script.h"
#include "tui/terminal/display.h"
#include "tui/themes.h"
#include "tui/widgets/page.h"

static struct dashboard dashboard;
static struct session session;
static struct next_run next;
static struct cast cast;

static bool is_replay(const struct options *options) {
    return text_equal(options->command, "replay");
}

static bool reads_stdin(const struct options *options) {
    for (int i = 0; is_replay(options) && i < options->operand_count; i++) {
        const char *path = options->operands[i];
        if (text_equal(path, "-") || text_equal(path, "/dev/stdin")) return true;
    }
    return false;
}

/* Says what to do instead.  A recording that cannot be read is the more important error. */
static int refuse_without_terminal(const struct options *options, const char *stream) {
    static struct recording recording;
    struct err_info info = { "" };
    struct text instead = text_local(220);
    if (options_has(options, "follow")) {
        err_info_say(&info, "--follow needs a terminal, but %s is not one", stream);
        return setup_fail(ERR_NO_TERMINAL, &info);
    }
    if (is_replay(options)) {
        const struct recording_source source = options_recording_source(options);
        const enum err err = recording_take(&recording, &source, &info);
        if (err != ERR_NONE) return setup_fail(err, &info);
        recording_close(&recording);
        text_add(&instead, "replay --headless");
        for (int i = 0; i < options->operand_count; i++)
            text_addf(&instead, " %s", options->operands[i]);
    } else {
        text_add(&instead, "run SCENARIO   (ringleader list scenarios)");
    }
    err_info_say(&info,
                 "the dashboard needs a terminal, but %s is not one\n"
                 "            headless: ringleader %s",
                 stream, instead.at);
    return setup_fail(ERR_NO_TERMINAL, &info);
}

/* For the first run; a later one reports this on the screen. */
static int check_beside(const struct trace_header *first) {
    struct err_info why;
    if (next.number > 1 || !options_has(next.given, "beside")) return EXIT_HOLDS;
    if (first->subject == SUBJECT_LOGS) return setup_refuse("--beside: logs cannot be simulated");
    if (!subject_info[first->subject].can_be_simulated && is_replay(next.given))
        return setup_refuse("--beside: a real system cannot be simulated; see ringleader compare");
    struct second_run *trial = second_open(first, &next.second, &why);
    if (trial == NULL) return setup_refuse("--beside: %s", why.text);
    second_close(trial);
    return EXIT_HOLDS;
}

/* Creates neither file unless both may be written. */
static int open_outputs(const struct options *options) {
    const char *trace = options_text(options, "trace");
    const char *record = cast.file == NULL ? options_text(options, "record") : NULL;
    struct err_info info;
    if ((trace != NULL && text_equal(trace, "-")) || (record != NULL && text_equal(record, "-")))
        return setup_refuse("the dashboard has stdout for itself; name a file instead of -");
    if (record != NULL && picture_format(record, &(enum picture_format){ 0 }))
        return setup_refuse("--record writes an asciicast; name it NAME.cast");
    if ((trace != NULL &&
         output_check(options_overwrite_policy(options), trace, OUTPUT_TRACE, &info) != ERR_NONE) ||
        (record != NULL && output_check(options_overwrite_policy(options), record, OUTPUT_RECORDING,
                                        &info) != ERR_NONE))
        return setup_fail(ERR_USAGE, &info);

    if (trace != NULL) {
        FILE *file = output_open(options_overwrite_policy(options), trace, OUTPUT_TRACE, &info);
        if (file == NULL) return setup_fail(ERR_WRITE, &info);
        session_write(&session, file);
    }
    if (record == NULL) return EXIT_HOLDS;
    cast.file = output_open(options_overwrite_policy(options), record, OUTPUT_RECORDING, &info);
    return cast.file != NULL ? EXIT_HOLDS : setup_fail(ERR_WRITE, &info);
}

static int show_session(const char *warning) {
    const struct options *options = &next.options;
    struct err_info info;
    int64_t at_us = 0;
    if (reads_stdin(options) && !options_has(options, "no-terminal"))
        display_reopen_stdin(); /* the recording has its own descriptor by now */
    int code = check_beside(&session.header);
    if (code == EXIT_HOLDS)
        code = setup_fail(options_moment(options, "at", &session.header, &at_us, &info), &info);
    if (code == EXIT_HOLDS) code = open_outputs(options);
    if (code != EXIT_HOLDS) return code;

    if (!loop_open(&dashboard, &session, &next)) return setup_fail(ERR_NO_MEMORY, NULL);
    code = loop_run(&dashboard, at_us, warning, cast.file != NULL ? &cast : NULL);
    loop_close(&dashboard);
    return code;
}

/* Opens the run in `next`, shows it and closes it.  By then `next` may describe another. */
static int show_run(const struct scenario *scenario, const char *warning) {
    const struct options *given = next.given;
    const bool replay = is_replay(given), follows = options_has(given, "follow");
    const struct recording_source source = options_recording_source(given);
    const struct session_options opening = { .header = &next.header,
                                             .recording = replay ? &source : NULL,
                                             .scenario = scenario,
                                             .clock = CLOCK_PACED,
                                             .interactive = true };
    setup_say(&next.wrong); /* only warnings are left */
    if (!replay || follows) signals_install();
    /* Without a terminal only threads and growing logs need real time. */
    if (options_has(given, "no-terminal") && !follows &&
        (replay || next.header.engine == ENGINE_SIM))
        clock_still();
    if (session_open(&session, &opening) != ERR_NONE) return setup_fail(session.err, &session.info);

    const int shown = show_session(warning);
    session_end(&session, shown > EXIT_SIGNAL_BASE ? shown - EXIT_SIGNAL_BASE : 0);
    const int closed = setup_fail(session_close(&session), &session.info);
    if (shown != EXIT_HOLDS) return shown;
    return options_has(given, "strict") && session.monitor.verdict.violations > 0 ? EXIT_VIOLATED
                                                                                  : closed;
}

int tui_main(const struct options *options) {
    const bool out = isatty(STDOUT_FILENO) != 0;
    const bool in = isatty(STDIN_FILENO) != 0 || (out && reads_stdin(options));
    const bool no_terminal = options_has(options, "no-terminal");
    const char *keys = options_text(options, "keys");
    if (!no_terminal && (!in || !out))
        return refuse_without_terminal(options, !in ? "stdin" : "stdout");
    if (no_terminal && keys == NULL)
        return setup_refuse("--no-terminal needs --keys FILE: without keys the run never ends");
    int code = keys != NULL ? script_load(keys, !no_terminal) : EXIT_HOLDS;

    static struct options line;
    char warning[ANSWER_BYTES] = "";
    line = *options;
    if (keys == NULL) config_read(&line, warning); /* a script must always do the same */
    progress_read(&line);

    if (code == EXIT_HOLDS) code = next_first(&next, &line);
    if (code == EXIT_HOLDS) code = notes_open(&line);
    for (bool goes_on = code == EXIT_HOLDS; goes_on;) {
        struct scenario *scenario = next.scenario;
        next.scenario = NULL;
        next.begins = false;
        const int shown = show_run(scenario, warning);
        free(scenario);
        code = shown > EXIT_SIGNAL_BASE ? shown : exit_code_worse(code, shown);
        goes_on = next.begins && shown <= EXIT_VIOLATED; /* even after a violation with --strict */
    }
    free(next.scenario);
    link_print(stdout);
    if (cast.file != NULL && code != EXIT_ENVIRONMENT) {
        struct err_info info = { "" };
        const enum err err = output_close(cast.file, options_text(options, "record"), &info);
        code = exit_code_worse(code, setup_fail(err, &info));
    }
    return no_terminal ? output_end(code) : code;
}

/* Reads the whole trace and shows the moment of --at as if it were the present. */
static enum err write_snapshot(struct dashboard *d, const struct options *options, FILE *out,
                               FILE *errors) {
    int64_t at_us = TIME_NEVER;
    const enum err err = options_moment(options, "at", &session.header, &at_us, &session.info);
    if (err != ERR_NONE) return err;
    d->playhead->history.bytes_max = SIZE_MAX;
    while (d->reading) intake_events(d);
    if (session.err != ERR_NONE) return session.err;
    if (d->playhead->folds.no_memory) return err_say(&session.info, ERR_NO_MEMORY, "out of memory");
    if (session.info.text[0] != '\0') print(errors, "ringleader: %s\n", session.info.text);

    const int64_t last_us = d->playhead->last_us;
    if (at_us == TIME_NEVER) at_us = last_us;
    past_go_to(d, recording_until(&session.header, last_us, at_us, "snapshot", errors));
    d->playhead->past = false;
    answer_begin(d, false);
    const struct option_size size = options_size(options, "size", (struct option_size){ 80, 24 });
    d->rows = (int)size.rows;
    d->cols = (int)size.columns;
    if (options_has(options, "view")) page_open_named(d, options_text(options, "view"));
    screen_draw(d);
    picture_write(&d->cells,
                  (enum picture_format)options_word_index(options, "format", PICTURE_TEXT),
                  d->theme, out);
    return ERR_NONE;
}

int tui_snapshot(const struct options *options, FILE *out, FILE *errors) {
    const struct recording_source source = options_recording_source(options);
    const struct session_options opening = { .recording = &source, .interactive = true };
    next = (struct next_run){ .given = options, .options = *options, .number = 1 };
    if (session_open(&session, &opening) != ERR_NONE) return setup_fail(session.err, &session.info);
    if (!loop_open(&dashboard, &session, &next)) return setup_fail(ERR_NO_MEMORY, NULL);
    const enum err err = write_snapshot(&dashboard, options, out, errors);
    loop_close(&dashboard);
    session_close(&session);
    return setup_fail(err, &session.info);
}
