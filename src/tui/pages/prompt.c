/* The lines one types: a statement (`:`), the filter of the log and the search of the help (`/`);
 * and the question that a destructive statement asks once. */
#include <string.h>

#include "tui/draw/parts.h"
#include "tui/pages/pages.h"
#include "tui/words.h"

/* ---- which line ------------------------------------------------------------------------ */

/* NULL: none is being typed. */
static struct line *typed_line(struct dashboard *d) {
    switch ((int)page_on_top(d)) {
    case PAGE_PROMPT: return &d->prompt.line;
    case PAGE_FILTER: return &d->filter;
    case PAGE_SEARCH: return &d->search;
    default: return NULL;
    }
}

/* ---- what could come next ----------------------------------------------------------------- */

static void find_candidates(const struct dashboard *d, const struct line *line,
                            struct candidates *out) {
    const char *word = line->text + strspn(line->text, " ");
    words_complete(line, d->view->nodes, out);
    if (words_suit(d, words_find(word))) return;
    const bool first = line->text + out->start == word;
    int kept = 0;
    for (int i = 0; first && i < out->count; i++) {
        if (words_suit(d, words_find(out->word[i]))) out->word[kept++] = out->word[i];
    }
    out->count = kept;
    out->hint[0] = '\0';
}

static void show_candidates(struct dashboard *d, const struct candidates *candidates) {
    struct text text = text_in(d->prompt.hints, sizeof d->prompt.hints);
    for (int i = 0; i < candidates->count; i++) {
        if (i > 0) text_add(&text, "  ");
        text_add(&text, candidates->word[i]);
    }
    if (candidates->count == 0) text_add(&text, candidates->hint);
}

/* The line has changed: what is shown about it, too. */
static void line_changed(struct dashboard *d) {
    struct candidates candidates;
    if (page_on_top(d) != PAGE_PROMPT) {
        d->log_scroll = d->scroll = 0;
        menu_refill(d);
        return;
    }
    d->prompt.completed_next = -1;
    d->prompt.wrong[0] = '\0';
    find_candidates(d, &d->prompt.line, &candidates);
    show_candidates(d, &candidates);
}

static size_t common_prefix(const struct candidates *candidates) {
    size_t length = strlen(candidates->word[0]);
    for (int i = 1; i < candidates->count; i++) {
        size_t same = 0;
        while (same < length && candidates->word[i][same] == candidates->word[0][same]) same++;
        length = same;
    }
    return length;
}

/* The word at the cursor becomes word[0..length), and a blank when it is whole. */
static void replace_word(struct line *line, size_t start, const char *word, size_t length,
                         bool whole) {
    line_cut(line, (int)start, line->cursor);
    for (size_t i = 0; i < length; i++) (void)line_insert(line, word[i]);
    if (whole && line->text[line->cursor] != ' ') (void)line_insert(line, ' ');
}

/* The first Tab goes as far as all candidates agree, the next ones go through them. */
void key_complete(struct dashboard *d, int code) {
    struct candidates candidates;
    (void)code;
    if (d->prompt.completed_next < 0) d->prompt.completed = d->prompt.line;
    const struct line *line = &d->prompt.completed;
    find_candidates(d, line, &candidates);
    if (candidates.count == 0) return;
    const size_t typed = (size_t)line->cursor - candidates.start;
    const size_t common = common_prefix(&candidates);
    if (d->prompt.completed_next < 0 && (candidates.count == 1 || common > typed)) {
        replace_word(&d->prompt.line, candidates.start, candidates.word[0], common,
                     candidates.count == 1);
        line_changed(d);
        return;
    }
    if (d->prompt.completed_next < 0) d->prompt.completed_next = 0;
    const int chosen = d->prompt.completed_next % candidates.count;
    const char *word = candidates.word[chosen];
    d->prompt.line = *line;
    replace_word(&d->prompt.line, candidates.start, word, strlen(word), false);
    show_candidates(d, &candidates);
    d->prompt.completed_next = chosen + 1;
}

/* ---- earlier lines --------------------------------------------------------------------------- */

static void remember(struct dashboard *d) {
    const int last = d->prompt.history_count - 1;
    const char *string = d->prompt.line.text;
    if (last >= 0 && strcmp(d->prompt.history[last], string) == 0) return;
    if (d->prompt.history_count == HISTORY_LINES_MAX) {
        memmove(d->prompt.history[0], d->prompt.history[1],
                sizeof d->prompt.history - sizeof d->prompt.history[0]);
        d->prompt.history_count--;
    }
    memcpy(d->prompt.history[d->prompt.history_count++], string, TYPED_BYTES);
}

void key_history(struct dashboard *d, int code) {
    const int step = code == CODE_UP || code == CONTROL('P') ? -1 : 1;
    const int at = d->prompt.history_at + step;
    if (at < 0 || at > d->prompt.history_count) return;
    if (d->prompt.history_at == d->prompt.history_count) d->prompt.draft = d->prompt.line;
    d->prompt.history_at = at;
    if (at == d->prompt.history_count) d->prompt.line = d->prompt.draft;
    else line_set(&d->prompt.line, d->prompt.history[at]);
    line_changed(d);
}

/* ---- carrying a statement out ---------------------------------------------------------------- */

void prompt_begin(struct dashboard *d, const char *typed) {
    line_set(&d->prompt.line, typed);
    d->prompt.history_at = d->prompt.history_count;
    page_open(d, PAGE_PROMPT);
    line_changed(d);
}

void key_prompt(struct dashboard *d, int code) {
    (void)code;
    prompt_begin(d, "");
}

/* Ending every node is not done by a slip. */
static bool wants_asking(const struct dashboard *d, const struct command *command) {
    if (command->kind != COMMAND_KILL && command->kind != COMMAND_STALL) return false;
    const struct node_set awake = state_awake(d->view->state);
    return set_count(awake) > 1 && set_is_empty(set_minus(awake, command->who));
}

static void ask(struct dashboard *d, const struct command *command) {
    d->pending = *command;
    page_open(d, PAGE_CONFIRM);
}

void key_yes(struct dashboard *d, int code) {
    (void)code;
    page_close(d);
    if (may_act(d)) (void)act_on_ring(d, &d->pending, 1);
}

/* What stands in a scenario file but has no meaning here; false: something else. */
static bool say_of_file(const char *word, char *out, size_t bytes) {
    const size_t length = strcspn(word, " ");
    const size_t plus = word[0] == '+';
    int64_t us;
    struct text text = text_in(out, bytes);
    if (text_parse_duration(word + plus, length - plus, &us)) {
        text_add(&text, "no time here: a statement is carried out at once");
        return true;
    }
    return false;
}

static void carry_out(struct dashboard *d, const struct statement *statement) {
    struct command commands[STATEMENT_COMMANDS_MAX];
    const uint8_t leader = state_leader(d->view->state, d->now_us);
    const struct whom whom = { &d->view->state->elect, leader, leader };
    const int count = statement_commands(statement, &whom, commands);
    if (count == 0) {
        prompt_refuse(d, 0,
                      leader == NODE_NONE ? "nobody leads at the moment, so `leader` names no node"
                                          : "as things are, that names nobody");
        return;
    }
    if (wants_asking(d, &commands[0])) {
        ask(d, &commands[0]);
        return;
    }
    struct text warning = text_local(ANSWER_BYTES);
    if (command_warn(&commands[0], d->view->header.elect.timers.drift_ppm, &warning))
        answer_refuse(d, "%s", warning.at);
    (void)act_on_ring(d, commands, count);
}

/* The answer comes as an event. */
bool prompt_expect(struct dashboard *d, const struct statement *statement) {
    struct text why = answer_begin(d, true);
    if (d->playhead.recorded) text_add(&why, "expect is about what comes: act here first");
    else if (d->playhead.past)
        text_addf(&why, "expect is about what comes: %s returns to now", key_label(d, key_now));
    else if (session_expect(d->session, statement, &why)) answer_with(d, "watching...");
    if (d->answer_bad) return false;
    struct text words = text_local(DEED_BYTES);
    statement_print(statement, &words);
    deeds_note(d, words.at, "");
    take_events(d); /* before the next key */
    return true;
}

static void accept_statement(struct dashboard *d) {
    struct statement statement;
    struct statement_error error;
    const char *text = d->prompt.line.text, *word = text + strspn(text, " ");
    char why[ANSWER_BYTES];
    if (!statement_parse(text, (size_t)d->prompt.line.length, d->view->nodes, &statement, &error)) {
        if (words_settings(d, word)) return;
        if (say_of_file(word, why, sizeof why)) prompt_refuse(d, (int)(word - text), why);
        else prompt_refuse(d, (int)error.column - 1, error.message);
    } else if (!statement_suits(&statement, &d->view->header.elect, &error)) {
        prompt_refuse(d, 0, error.message);
    } else if (statement.kind == STATEMENT_WAIT) {
        prompt_refuse(d, 0, "only a scenario waits; `until` stops the clock when this is true");
    } else if (statement.kind >= STATEMENT_SAY) {
        prompt_refuse(d, 0, "only a scenario talks to its reader, and ends; quit leaves");
    } else if (!may_act(d)) {
        memcpy(why, d->answer, sizeof why);
        prompt_refuse(d, 0, why);
    } else {
        remember(d);
        page_close(d);
        if (statement.kind == STATEMENT_EXPECT) (void)prompt_expect(d, &statement);
        else carry_out(d, &statement);
    }
}

void key_accept(struct dashboard *d, int code) {
    if (menu_is_searched(d)) {
        if (!d->menu.row[d->menu.at].note) key_menu_choose(d, code);
        return;
    }
    const char *text = d->prompt.line.text, *word = text + strspn(text, " ");
    if (page_on_top(d) != PAGE_PROMPT || *word == '\0') { /* a filter stays in force */
        page_close(d);
        return;
    }
    const struct own_word *own = words_find(word);
    if (!words_suit(d, own)) {
        prompt_refuse(d, 0, why_no_branch(d));
        return;
    }
    if (own == NULL) {
        accept_statement(d);
        return;
    }
    const char *rest = word + strlen(own->word);
    remember(d);
    page_close(d);
    own->function(d, rest + strspn(rest, " "));
}

/* ---- keys ------------------------------------------------------------------------------------ */

void key_filter(struct dashboard *d, int code) {
    (void)code;
    d->filter.cursor = d->filter.length;
    page_open(d, PAGE_FILTER);
}

void key_edit(struct dashboard *d, int code) {
    struct line *line = typed_line(d);
    const bool rubs = code == CODE_BACKSPACE || code == CONTROL('H');
    if (rubs && line->length == 0) { /* rubbing out the colon */
        line_leave(d);
        return;
    }
    line_edit(line, code);
    line_changed(d);
}

void line_leave(struct dashboard *d) {
    line_set(typed_line(d), "");
    d->scroll = 0;
    menu_refill(d);
    page_close(d);
}

bool line_takes(struct dashboard *d, int code) {
    struct line *line = typed_line(d);
    if (line == NULL) return false;
    if (line_insert(line, code)) line_changed(d);
    return true;
}

/* ---- drawing it ------------------------------------------------------------------------------ */

/* First byte shown, so that the cursor is always in sight. */
static int first_shown(const struct line *line, int cols) {
    const int room = cols - 4;
    return line->cursor > room && room > 0 ? line->cursor - room : 0;
}

/* wrong_from: where a mistake begins; TYPED_BYTES: nowhere. */
static void draw_line(const struct line *line, char sign, int wrong_from, struct rect rect,
                      struct cells *cells) {
    const int first = first_shown(line, rect.cols);
    draw_erase(cells, rect);
    cells_put(cells, rect, 0, 1, (unsigned char)sign, STYLE_KEY);
    for (int i = first; i < line->length; i++) {
        cells_put(cells, rect, 0, 2 + i - first, (unsigned char)line->text[i],
                  i >= wrong_from ? STYLE_ERROR : STYLE_PROMPT);
    }
    cells_mark(cells, rect, 0, 2 + line->cursor - first, 1, true);
}

/* A caret under the place, the words beside it, on whichever side has the room. */
static void draw_wrong(const struct dashboard *d, struct rect rect, struct cells *cells) {
    const char *wrong = d->prompt.wrong;
    const int width = cells_width(wrong);
    int col = 2 + d->prompt.column - first_shown(&d->prompt.line, rect.cols);
    if (col < 2) col = 2;
    if (col > rect.cols - 2) col = rect.cols - 2;
    draw_erase(cells, rect);
    cells_put(cells, rect, 0, col, '^', STYLE_ERROR);
    if (col + 2 + width < rect.cols || col < rect.cols / 2) {
        draw_text_cut(cells, rect, 0, col + 2, rect.cols - col - 3, STYLE_ERROR, wrong);
    } else if (width + 2 <= col) {
        draw_text_right(cells, rect, 0, col - 1, STYLE_ERROR, wrong);
    } else {
        draw_text_cut(cells, rect, 0, 1, col - 2, STYLE_ERROR, wrong);
    }
}

void prompt_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    const bool wrong = d->prompt.wrong[0] != '\0';
    draw_line(&d->prompt.line, ':', wrong ? d->prompt.column : TYPED_BYTES, layout->message, cells);
    if (wrong) {
        draw_wrong(d, layout->footer, cells);
    } else if (d->prompt.hints[0] != '\0') {
        draw_erase(cells, layout->footer);
        draw_text_cut(cells, layout->footer, 0, 2, layout->footer.cols - 3, STYLE_DIM,
                      d->prompt.hints);
    }
}

/* The question stays until it is answered. */
void confirm_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    struct text question = text_local(ANSWER_BYTES);
    command_print(&d->pending, &question);
    text_add(&question, ": no node would be left. Really? (y/n)");
    draw_erase(cells, layout->message);
    (void)draw_lines(cells, layout->message, 0, STYLE_ERROR, question.at);
}

void filter_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    draw_line(&d->filter, '/', TYPED_BYTES, layout->message, cells);
}
