/* The command prompt.  It accepts scenario statements, settings and the dashboard commands in
 * prompt_commands[].
 *
 * Each run_ function gets the rest of the line after the command.  If it returns false, it has set
 * an error message, and the prompt reopens with a caret at prompt.error_at.
 */
#include "tui/pages/page_prompt.h"

#include <string.h>
#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/scenario/completion.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/command.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/session/comparison.h"
#include "runtime/session/session.h"
#include "runtime/threads/sys.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/style.h"
#include "tui/keys/key_faults.h"
#include "tui/keys/key_navigation.h"
#include "tui/keys/key_time.h"
#include "tui/model/action.h"
#include "tui/model/status_message.h"
#include "tui/model/breakpoint.h"
#include "tui/model/user_config.h"
#include "tui/model/dashboard.h"
#include "tui/model/ingest.h"
#include "tui/model/scenario_control.h"
#include "tui/model/limits.h"
#include "tui/model/next_run.h"
#include "tui/model/progress.h"
#include "tui/model/speed.h"
#include "tui/model/compare_mode.h"
#include "tui/pages/menu_examples.h"
#include "tui/pages/page_glossary.h"
#include "tui/pages/page_exec.h"
#include "tui/pages/pages.h" /* prompt_page */
#include "tui/pages/save_to_file.h"
#include "tui/subject_tui.h"
#include "tui/terminal/keycodes.h"
#include "tui/themes.h"
#include "tui/widgets/input_dialog.h"
#include "tui/widgets/key.h"
#include "tui/widgets/line_editor.h"
#include "tui/widgets/page.h"

enum { HISTORY_MAX = 50 };

/* Static, so that the history persists across runs. */
static struct {
    struct line_editor line;
    char error[STATUS_MESSAGE_BYTES]; /* "": none */
    int error_at;                     /* byte offset in the line */
    /* Oldest first, followed by the line being edited. */
    char history[HISTORY_MAX + 1][PROMPT_LINE_BYTES];
    int history_count, history_at;
} prompt;

/* ---- dashboard commands ---- */

/* Reports a parse error and moves the caret to it.  Always returns false. */
static bool report_parse_error(struct dashboard *d, const struct statement_error *error) {
    prompt.error_at += (int)error->column - 1;
    return status_message_error(d, "%s", error->message);
}

static bool run_restart(struct dashboard *d, const char *rest) {
    struct settings overrides;
    struct statement_error error;
    return settings_parse(&overrides, rest, &error) ? next_run_restart(d, &overrides)
                                                    : report_parse_error(d, &error);
}

/* Runs `compare`: "off" closes the comparison cluster, no argument opens the menu, and anything
 * else describes the cluster to start. */
static bool run_compare(struct dashboard *d, const char *rest) {
    struct settings overrides;
    struct statement_error error;
    if (text_equal(rest, "off"))
        compare_mode_close(d);
    else if (*rest == '\0')
        menu_open_comparison(d);
    else if (comparison_parse(&overrides, rest, &error))
        return compare_mode_choose(d, &overrides);
    else
        return report_parse_error(d, &error);

    return true;
}

static bool run_until(struct dashboard *d, const char *rest) {
    struct statement_error error;
    return breakpoint_handle_command(d, rest, &error) || report_parse_error(d, &error);
}

static const char *theme_name(int i) {
    return theme_names[i];
}

/* Runs `speed` or `theme` by parsing the line as a config file line.  If the speed is still
 * UINT32_MAX afterwards, the line set the theme. */
static bool run_config_command(struct dashboard *d, const char *rest) {
    struct user_config config = { d->theme, UINT32_MAX };
    struct statement_error error;
    (void)rest;
    if (!config_parse_line(prompt.line.text, (size_t)prompt.line.length, &config, &error))
        return report_parse_error(d, &error);

    d->theme = config.theme;
    if (config.speed_permille != UINT32_MAX)
        speed_set(d, config.speed_permille);
    else
        d->is_theme_chosen = true;

    return true;
}

static const struct prompt_command prompt_commands[] = {
    { "run", "run NAME|FILE", "run a scenario on this cluster", scenario_control_start,
      .completion_at = scenario_control_builtin_name },
    { "open", "open NAME|FILE", "start a scenario on a new cluster, in place of this one",
      next_run_open, .completion_at = scenario_control_builtin_name },
    { "restart", "restart [SETTINGS]",
      "start over with the same seed; so does a setting alone: quorum none, nodes 7, lease 2s",
      .run = run_restart },
    { "algorithm", "algorithm", "start over with another election algorithm, from a list",
      .action = menu_open_elections },
    { "compare", "compare [CLUSTER | off]",
      "show a second cluster with the same faults: quorum none, raft, python3 node.py, built-in",
      run_compare, .completion_at = compare_mode_program_name },
    { "stop", "stop", "stop the scenario without undoing its faults",
      .action = scenario_control_stop },
    { "until", "until [CONDITION | off]",
      "stop the clock when a condition becomes true: leader A, term 4, lease < 200ms, violation",
      .run = run_until },
    { "save", "save [NAME]", "save the run so far as a scenario", .run = save_scenario },
    { "save-screen", "save-screen [NAME]", "write the screen as a new .txt, .ans or .svg file",
      .run = save_screen },
    { "report", "report [NAME]", "write a report as a new .html or .md file", .run = save_report },
    { "speed", "speed X", "speed of the cluster's clock, 0.01 to 10, or auto",
      .run = run_config_command },
    { "theme", "theme NAME", "choose other colours", run_config_command,
      .completion_at = theme_name },
    { "forget", "forget", "reset the course progress", .action = progress_reset },
    { "help", "help [TEXT]", "list terms, commands and statements; TEXT filters them",
      .run = glossary_open },
    { "stop-clock", "stop-clock", "stop or start the clock", .action = key_pause },
    { "undo", "undo", "undo the last fault", .action = key_undo },
    { "quit", "quit", "quit (also :q)", .action = key_quit },
    { "q", "q", .action = key_quit },
};

bool prompt_command_at(const struct dashboard *d, int nth, struct prompt_command *out) {
    const struct node_exec *exec = subject_tui_of(d->view->header.subject)->exec;
    const int count = (int)COUNT_OF(prompt_commands);
    if (nth < count)
        *out = prompt_commands[nth];
    else if (nth == count && exec != NULL)
        *out = (struct prompt_command){ exec->word, exec->syntax, exec->help, .run = exec_start };
    else
        return false;

    return true;
}

static bool begins_with_word(const char *text, const char *word) {
    return strcspn(text, " ") == strlen(word) && text_starts_with(text, word);
}

static bool find_command(const struct dashboard *d, const char *text, struct prompt_command *out) {
    for (int i = 0; prompt_command_at(d, i, out); i++) {
        if (begins_with_word(text, out->word))
            return true;
    }
    return false;
}

/* ---- completion ------------------------------------------------------------------------------ */

/* Finds completions for a dashboard command's argument.  The cursor is at offset `typed` in `rest`.
 * Sets out->start to the offset in `rest` of the word to complete. */
static void complete_argument(const struct prompt_command *command, const char *rest, size_t typed,
                              uint8_t nodes, struct completions *out) {
    /* A `start` of 0 means that the cursor is in the first word of the argument. */
    if (command->run == run_until) {
        completion_find(SYNTAX_CONDITION, rest, typed, nodes, out);
        if (out->start == 0)
            completion_offer(out, "off", rest, typed);
    } else if (command->run == run_compare || command->run == run_restart) {
        /* Settings may change the number of nodes.  Program names are offered only for a partly
         * typed first word. */
        completion_find(SYNTAX_SETTINGS, rest, typed, NODES_MAX, out);
        if (out->start > 0 || typed == 0)
            return;
    } else {
        /* Only `q` has no help. */
        text_format(out->hint, sizeof out->hint, "%s: %s", command->syntax,
                    command->help != NULL ? command->help : "quit");
    }

    /* The first argument of a node_exec is a node. */
    for (uint8_t i = 0; command->run == exec_start && i < nodes; i++)
        completion_offer(out, node_name(i), rest, typed);
    for (int i = 0; command->completion_at != NULL && command->completion_at(i) != NULL; i++)
        completion_offer(out, command->completion_at(i), rest, typed);
}

/* Finds the completions at the cursor.  Sets out->start to the offset of the word that they
 * complete. */
static void find_candidates(const struct dashboard *d, const struct line_editor *line,
                            struct completions *out) {
    const char *text = line->text;
    const size_t cursor = (size_t)line->cursor, begin = strspn(text, " ");
    struct prompt_command command;
    memset(out, 0, sizeof *out);

    /* Complete a dashboard command's argument.  complete_argument() returns an offset relative to
     * `rest`. */
    if (find_command(d, text + begin, &command) && cursor > begin + strlen(command.word)) {
        size_t rest = begin + strlen(command.word);
        while (rest < cursor && text[rest] == ' ')
            rest++;
        complete_argument(&command, text + rest, cursor - rest, d->view->node_count, out);

        out->start += rest;
        return;
    }

    /* Otherwise complete a statement.  If none matches, try settings, which may name any node
     * because they can change the cluster size. */
    completion_find(SYNTAX_STATEMENT, text, cursor, d->view->node_count, out);
    if (begin < out->start) { /* not in the first word */
        completion_offer_custom(out, &d->view->header, text, cursor);
        if (out->count == 0)
            completion_find(SYNTAX_SETTINGS, text, cursor, NODES_MAX, out);
        return;
    }

    /* In the first word, also offer the dashboard commands and settings. */
    for (int i = 0; prompt_command_at(d, i, &command); i++) {
        if (command.help != NULL)
            completion_offer(out, command.word, text, cursor);
    }

    /* Omit `kinds` where it is unsupported, so that it does not block the completion of `kill`. */
    const bool has_kinds =
        subject_missing_feature_reason(d->view->header.subject, FEATURE_KINDS) == NULL;
    for (enum setting i = 0; i < settings_count(); i++) {
        if (i != SETTING_NAME && (has_kinds || !text_equal(setting_name(i), "kinds")))
            completion_offer(out, setting_name(i), text, cursor);
    }
}

/* Replaces each digit that stands where only a node can by that node's name: "kill 3" becomes
 * "kill C", while "expect term 3" stays. */
static void resolve_node_digits(const struct dashboard *d, struct line_editor *line) {
    static const char separators[] = " |>"; /* strchr() also finds the end of the line */
    struct settings settings;
    struct statement_error error;
    if (settings_parse(&settings, line->text, &error))
        return; /* `drift 5` is a setting */

    for (int at = 1; at < line->length; at++) {
        uint8_t node = 0;
        while (node < d->view->node_count && key_for_node(node) != line->text[at])
            node++;
        if (node == d->view->node_count || strchr(separators, line->text[at - 1]) == NULL ||
            strchr(separators, line->text[at + 1]) == NULL)
            continue;

        struct completions candidates;
        struct line_editor before = *line;
        before.cursor = at;
        find_candidates(d, &before, &candidates);
        for (int i = 0; i < candidates.count && !candidates.accepts_value; i++) {
            if (text_equal(candidates.word[i], node_name(node)))
                line->text[at] = node_name(node)[0];
        }
    }
}

static void clear_error(struct dashboard *d) {
    (void)d;
    prompt.error[0] = '\0';
}

/* Completes the word at the cursor as far as all candidates agree, and adds a blank if there is
 * only one. */
static void complete(struct dashboard *d) {
    struct line_editor *line = &prompt.line;
    struct completions candidates;
    find_candidates(d, &prompt.line, &candidates);
    if (candidates.count == 0)
        return;

    size_t common = strlen(candidates.word[0]);
    for (int i = 1; i < candidates.count; i++) {
        while (strncmp(candidates.word[0], candidates.word[i], common) != 0)
            common--;
    }

    /* Never replace what is typed by something shorter. */
    if (candidates.start + common >= (size_t)line->cursor)
        line_editor_replace(line, (int)candidates.start, candidates.word[0], common);
    if (candidates.count == 1 && line->text[line->cursor] != ' ')
        line_editor_replace(line, line->cursor, " ", 1);
    clear_error(d);
}

/* ---- history --------------------------------------------------------------------------------- */

static void add_to_history(void) {
    const int last = prompt.history_count - 1;
    if (last >= 0 && text_equal(prompt.history[last], prompt.line.text))
        return;
    if (prompt.history_count == HISTORY_MAX)
        memmove(prompt.history, prompt.history + 1,
                (size_t)--prompt.history_count * PROMPT_LINE_BYTES);

    memcpy(prompt.history[prompt.history_count++], prompt.line.text, PROMPT_LINE_BYTES);
    prompt.history_at = prompt.history_count;
}

/* Replaces the line with the previous or next history entry.  The line being edited is saved after
 * the last entry. */
static void recall_history(struct dashboard *d) {
    const int at =
        prompt.history_at + (d->last_key == CODE_UP || d->last_key == CONTROL('P') ? -1 : 1);
    if (at < 0 || at > prompt.history_count)
        return;
    if (prompt.history_at == prompt.history_count)
        memcpy(prompt.history[prompt.history_count], prompt.line.text, PROMPT_LINE_BYTES);

    prompt.history_at = at;
    line_editor_set(&prompt.line, prompt.history[at]);
    clear_error(d);
}

/* ---- running the line ------------------------------------------------------------------------ */

void prompt_begin(struct dashboard *d, const char *text) {
    line_editor_set(&prompt.line, text);
    prompt.history_at = prompt.history_count;
    clear_error(d);
    input_open(d, &prompt_page, &prompt.line, clear_error);
}

/* Opens the empty `:` line for its key.  Returns false, so that the caller does not open it
 * again. */
static bool open_prompt(struct dashboard *d) {
    prompt_begin(d, "");
    return false;
}

const char *prompt_error(void) {
    return prompt.error;
}

/* Starts an `expect` or `repair` statement, whose verdict comes later as an event. */
static void begin_expect(struct dashboard *d, const struct statement *statement) {
    struct err_info error;
    if (!session_start_expectation(d->session, statement, &error)) {
        status_message_error(d, "%s", error.text);
        return;
    }

    status_message_info(d, "watching...");
    ingest_events(d); /* process the resulting events before the next key */
}

/* Executes a statement immediately.  Returns false for statements that work only in a scenario, or
 * that currently match no node. */
static bool run_statement(struct dashboard *d, const struct statement *statement) {
    struct command commands[STATEMENT_COMMANDS_MAX];
    struct statement_error error;
    struct text warning = text_local(STATUS_MESSAGE_BYTES);
    if (!statement_check_supported(statement, &d->view->header, &error))
        return status_message_error(d, "%s", error.message);
    if (statement->kind == STATEMENT_WAIT)
        return status_message_error(
            d, "`wait` works only in a scenario; `until` stops the clock when this is true");
    /* The kinds from STATEMENT_SAY on are the steps of a lesson. */
    if (statement->kind >= STATEMENT_SAY)
        return status_message_error(
            d, "this statement works only in a scenario file; use quit to leave");
    if (!action_prepare(d))
        return false;

    add_to_history();
    /* An error from begin_expect() is not a syntax error, so the prompt does not reopen. */
    if (statement_is_expectation(statement)) {
        begin_expect(d, statement);
        return true;
    }

    /* Resolve words such as `leader` and `others` to nodes. */
    const uint8_t leader = state_leader(d->view->state, d->now_us);
    const struct selector_context context = selector_context_current(d->view->state, leader);
    const int count = statement_resolve_commands(statement, &context, commands);
    const char *missing = selectors_missing_store_reason(&statement->selectors, d->view->state);
    if (missing != NULL)
        return status_message_error(d, "%s", missing);
    if (count == 0 && leader == NODE_NONE)
        return status_message_error(d, "there is currently no leader, so `leader` matches no node");
    if (count == 0)
        return status_message_error(d, "no node currently matches");
    if (command_lacks_backup(&commands[0], d->view->state->backed_up, &warning))
        return status_message_error(d, "%s", warning.data);
    /* A drift beyond the timers' bound is applied, with a warning. */
    if (command_warn_on_drift(&commands[0], d->view->header.cluster.timers.drift_ppm, &warning))
        status_message_error(d, "%s", warning.data);

    action_submit(d, commands, count);
    return true;
}

/* Returns true if a line that is not a valid statement should be parsed as settings.  The line must
 * start with a setting's name.  If a command has the same name, the line must also be valid as
 * settings. */
static bool is_settings(const char *text) {
    struct settings overrides;
    struct statement_error error;
    for (enum setting i = 0; i < settings_count(); i++) {
        const char *word = setting_name(i);
        if (i == SETTING_NAME || !begins_with_word(text, word))
            continue;
        /* `drift 5000` is a setting, but `drift A 5000` is a command. */
        return command_by_keyword(word) == NULL || settings_parse(&overrides, text, &error);
    }

    return false;
}

static const char *nearest_command(const struct dashboard *d, const char *text) {
    const char *typed = text_temp("%.*s", (int)strcspn(text, " "), text);
    struct prompt_command command;
    for (int i = 0; prompt_command_at(d, i, &command); i++) {
        if (command.help != NULL && text_closest_match(typed, &command.word, 1) != NULL)
            return command.word;
    }

    return NULL;
}

/* Runs the typed line as a dashboard command, a statement or settings, in that order.  On an error,
 * sets the status message and prompt.error_at, and returns false. */
static bool run_line(struct dashboard *d) {
    char line[PROMPT_LINE_BYTES];
    struct statement statement;
    struct statement_error error;
    int64_t us;
    /* Work on a copy without trailing blanks; its offsets are those of the typed line. */
    memcpy(line, prompt.line.text, sizeof line);
    for (int end = prompt.line.length; end > 0 && line[end - 1] == ' '; end--)
        line[end - 1] = '\0';

    const char *text = line + strspn(line, " ");

    struct prompt_command command;
    prompt.error_at = 0;
    if (*text == '\0')
        return true;
    /* A full line may have lost what was typed or pasted after it. */
    if (prompt.line.length == PROMPT_LINE_BYTES - 1)
        return status_message_error(d, "the line is longer than %d characters",
                                    PROMPT_LINE_BYTES - 2);

    if (find_command(d, text, &command)) {
        const char *rest = text + strlen(command.word) + strspn(text + strlen(command.word), " ");
        add_to_history();
        prompt.error_at = (int)(rest - line);
        if (command.run != NULL)
            return command.run(d, rest);
        if (*rest != '\0')
            return status_message_error(d, "this command takes no arguments");

        command.action(d);
        return true;
    }

    /* The whole typed line is parsed, so that an error's column counts from its start. */
    if (statement_parse(prompt.line.text, (size_t)prompt.line.length, d->view->node_count,
                        &statement, &error))
        return run_statement(d, &statement);

    /* Not a statement.  It may start with a scenario time ("3s", "+3s") or be settings; otherwise
     * report the statement's error. */
    const char *time = text + (*text == '+');
    const bool has_time = text_parse_duration(time, strcspn(time, " "), &us);
    const bool is_first_word_invalid = error.column == (uint32_t)(text - line) + 1;
    const char *suggestion = is_first_word_invalid ? nearest_command(d, text) : NULL;
    if (suggestion != NULL && !is_settings(text))
        return status_message_error(d, "unknown word; did you mean `%s`?", suggestion);
    if (!has_time && !is_settings(text))
        return report_parse_error(d, &error);

    prompt.error_at = (int)(text - line);
    if (has_time)
        return status_message_error(d, "omit the time: a statement runs immediately");

    return run_restart(d, text);
}

static void submit_line(struct dashboard *d) {
    page_close(d);
    resolve_node_digits(d, &prompt.line);
    if (run_line(d))
        return;
    memcpy(prompt.error, d->status_message, sizeof prompt.error);
    status_message_clear(d);
    page_open(d, &prompt_page);
}

void prompt_execute(struct dashboard *d, const char *text) {
    prompt_begin(d, text);
    submit_line(d);
}

/* Draws the line in the message row, and the error with its caret, or else the completions, over
 * the footer. */
static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    const struct rect rect = layout->footer;
    const int width = text_columns(prompt.error);
    /* The typed text starts in column 2, after the colon. */
    const int first = line_editor_draw(
        &prompt.line, ':', width > 0 ? prompt.error_at : LINE_NO_ERROR, layout->message, cells);
    if (width > 0) {
        const int col = clamp(2 + prompt.error_at - first, 2, rect.cols - 2);
        draw_erase(cells, rect);
        cells_put(cells, rect, 0, col, '^', STYLE_ERROR);
        /* Put the message right of the caret if it fits there or that side is wider.  Otherwise put
         * it on the left, truncated if necessary. */
        if (col + 2 + width < rect.cols || col < rect.cols / 2)
            draw_text_truncated(cells, rect, 0, col + 2, rect.cols - col - 3, STYLE_ERROR,
                                prompt.error);
        else
            draw_text_truncated(cells, rect, 0, width + 2 <= col ? col - 1 - width : 1, col - 2,
                                STYLE_ERROR, prompt.error);

        return;
    }

    struct completions candidates;
    struct text hints = text_local(STATUS_MESSAGE_BYTES);
    struct line_editor resolved = prompt.line;
    resolve_node_digits(d, &resolved);
    find_candidates(d, &resolved, &candidates);
    for (int i = 0; i < candidates.count; i++)
        text_appendf(&hints, "%s%s", i > 0 ? "  " : "", candidates.word[i]);
    if (candidates.count == 0)
        text_append(&hints, candidates.hint);
    if (hints.length == 0)
        return;

    draw_erase(cells, rect);
    draw_text_truncated(cells, rect, 0, 2, rect.cols - 3, STYLE_DIM, hints.data);
}

static const struct key_binding keys[] = {
    { "Enter", submit_line, "run", .help = "run the line" },
    { "Tab", complete, "complete", .help = "complete the word" },
    { "Up Down", recall_history, "history", "earlier and later statements", .aliases = "^P ^N" },
    {},
};

const struct page prompt_page = {
    .title = "The : line",
    .kind = PAGE_INPUT,
    .key = { ":", key_toggle_page, "statement", "type a statement", .rank = 5,
             .footer_condition = IF_PRESENT },
    .keys = keys,
    .draw = draw,
    .open = open_prompt,
};
