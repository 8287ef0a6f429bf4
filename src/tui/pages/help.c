/* The help: one screen with what matters, sections with all the rest, and a search through both;
 * and what a newcomer could try first. */
#include <string.h>

#include "tui/draw/parts.h"
#include "tui/moved.h"
#include "tui/pages/pages.h"
#include "tui/terminal/display.h"
#include "tui/words.h"

struct help_line {
    const char *label, *text;
    int bytes; /* of text */
    enum style label_style;
};
enum {
    HELP_LINES_MAX = 1024, /* on a narrow screen every text takes several */
    HELP_COLS = 78,
    HELP_NARROW = 60, /* below that only what matters most is said, and labels have less room */
    HELP_TEXT_BYTES = 200,
    HELP_POOL_BYTES = 8192,
    HELP_WORDS_MAX = 256,
};

struct help {
    const char *search; /* "": all of it */
    const char *title;  /* of the section, until a line of it is there */
    int count;          /* lines */
    int entries, found; /* before they are wrapped; of these, with the text searched for */
    int label_cols;     /* texts begin behind them ... */
    int text_cols;      /* ... and are wrapped to this width */
    int pool_used;      /* texts that are put together */
    char pool[HELP_POOL_BYTES];
    struct help_line line[HELP_LINES_MAX];
};

/* ---- what is in it ------------------------------------------------------------------ */

static void help_line_add(struct help *help, const char *label, enum style style, const char *text,
                          int bytes) {
    if (help->count == HELP_LINES_MAX) return;
    help->line[help->count++] = (struct help_line){ label, text, bytes, style };
}

static void help_heading(struct help *help, const char *title) {
    help->title = title;
}

static bool matches(const struct help *help, const char *text) {
    return text_find(text, strlen(text), help->search) >= 0;
}

/* name: what else it is found by */
static void help_add_named(struct help *help, const char *label, const char *name, enum style style,
                           const char *text) {
    help->entries++;
    if (!matches(help, label) && !matches(help, name) && !matches(help, text)) return;
    help->found++;
    if (help->title != NULL) {
        if (help->count > 0) help_line_add(help, "", STYLE_PLAIN, "", 0);
        help_line_add(help, help->title, STYLE_TITLE, "", 0);
        help->title = NULL;
    }
    do {
        const char *from = text;
        const int bytes = draw_wrap(from, help->text_cols, &text);
        help_line_add(help, label, style, from, bytes);
        label = "";
    } while (*text != '\0');
}

static void help_add(struct help *help, const char *label, enum style style, const char *text) {
    help_add_named(help, label, "", style, text);
}

/* Texts put together, kept as long as the help. */
static const char *help_join(struct help *help, const char *one, const char *between,
                             const char *other) {
    char *start = help->pool + help->pool_used;
    struct text joined = text_in(start, sizeof help->pool - (size_t)help->pool_used);
    text_addf(&joined, "%s%s%s", one, between, other);
    help->pool_used += (int)joined.length + 1;
    return start;
}

/* "SYNTAX: what it does", the syntax only where it says more than the word. */
static void help_add_words(struct help *help, const char *word, const char *syntax,
                           const char *text) {
    if (!text_equal(syntax, word)) text = help_join(help, syntax, ": ", text);
    help_add(help, word, STYLE_KEY, text);
}

static void help_page_keys(const struct dashboard *d, struct help *help, enum page page) {
    help_heading(help, page_title(page));
    for (const struct key_row *row = d->keys; row->function != NULL; row++) {
        struct key_row here;
        if (key_is_told(row, page) && key_here(d, row, &here))
            help_add_named(help, row->label, here.word, STYLE_KEY, here.help);
    }
}

struct first_line {
    key_function *key; /* NULL: a sign */
    const char *label;
    enum style style;
    const char *text, *more; /* more: where there is room; ~K: the key K, wherever it is now */
};

/* "~K" becomes the key itself. */
static const char *help_place_keys(struct help *help, const char *words) {
    char *placed = help->pool + help->pool_used, *out = placed;
    REQUIRE(strlen(words) < sizeof help->pool - (size_t)help->pool_used);
    for (; *words != '\0'; words++) *out++ = *words != '~' ? *words : (char)key_place(*++words);
    *out++ = '\0';
    help->pool_used += (int)(out - placed);
    return placed;
}

static void help_add_first(const struct dashboard *d, struct help *help,
                           const struct first_line *line) {
    const bool narrow = help->text_cols < HELP_NARROW;
    if (line->key == key_quit && display_is_page()) return;
    const char *label = line->key != NULL ? key_label(d, line->key) : line->label;
    const char *text =
        help_join(help, line->text, "", narrow ? "" : help_place_keys(help, line->more));
    help_line_add(help, label, line->style, text, (int)strlen(text));
}

static void help_add_all(const struct dashboard *d, struct help *help,
                         const struct first_line *lines, size_t bytes) {
    for (size_t i = 0; i < bytes / sizeof *lines; i++) help_add_first(d, help, &lines[i]);
}

static void help_add_absent(struct help *help) {
    help_add(help, "", STYLE_PLAIN, "");
    help_add(help, "Not here", STYLE_DIM,
             "threads, programs in other languages, real systems, and commands such as "
             "`ringleader list`; " PAGE_ADVICE);
}

static void help_first(const struct dashboard *d, struct help *help) {
#define KEY(function, text, more)                                                                  \
    { function, NULL, STYLE_KEY, text, more }
#define SIGN(label, style, text, more)                                                             \
    { NULL, label, style, text, more }
    static const struct first_line lines[] = {
        KEY(key_kill_leader, "kill the leader", ": the others elect another"),
        KEY(key_partition, "cut the leader off (Enter)", " with a minority: it has to stop"),
        KEY(key_heal, "restore all links", ""),
        KEY(key_pause, "stop the clock", "; then ~. lets one hop pass; ~+ ~- set the speed"),
        KEY(key_back, "back in time", "; ~n returns to now"),
        KEY(key_why, "why did this happen?", " And why does this node not lead?"),
        KEY(key_space_time, "the run as a diagram", ": every message, vote and lease"),
        KEY(key_library, "lessons and failures", " to try here; ~A: other algorithms"),
        KEY(key_leave, "one step back", ", wherever you are"),
        KEY(key_quit, "quit", ", from anywhere but text"),
        SIGN("", STYLE_PLAIN, "", ""),
        SIGN("★ ●", STYLE_LEADER, "leader, follower", ": only who holds a lease may act as leader"),
        SIGN("◇ ◆", STYLE_ELECTED, "candidate", ": stands for election, then asks for votes"),
        SIGN("✖ ‖", STYLE_BAD, "dead, stalled", " like a paused process"),
        SIGN("◇ B", STYLE_TOKEN_ELECTION, "B stands for election", ": may it ask for votes?"),
        SIGN("◉ B ●●○", STYLE_TOKEN_LEADER, "B asks for votes", ": it has 2, and needs 3"),
        SIGN("♥ A ●●●", STYLE_TOKEN_LEADER, "heartbeat of leader A", ": its votes renew the lease"),
        SIGN("✗ ✂", STYLE_CUT, "lost here; a cut link", ""),
        SIGN("", STYLE_PLAIN, "", ""),
        KEY(key_help_search, "search", " through every key, symbol, word and statement"),
        SIGN("Right", STYLE_KEY, "all of them", ", section by section"),
    };
    static const struct first_line of_programs[] = {
        KEY(key_kill_leader, "kill the leader", ": what do the others do?"),
        KEY(key_partition, "cut the leader off (Enter)", " with a minority: does it notice?"),
        KEY(key_heal, "restore all links", ""),
        KEY(key_pause, "stop the clock", "; then ~. lets one hop pass; ~+ ~- set the speed"),
        KEY(key_back, "back in time", "; ~n returns to now"),
        KEY(key_why, "what does this node say?", " And what was it that it answered?"),
        KEY(key_space_time, "the run as a diagram", ": every message and every leader"),
        KEY(key_output, "what it has written", " to its stderr"),
        KEY(key_library, "lessons and failures", " to try here; ~A: other algorithms"),
        KEY(key_leave, "one step back", ", wherever you are"),
        KEY(key_quit, "quit", ", from anywhere but text"),
        SIGN("", STYLE_PLAIN, "", ""),
        SIGN("★ ●", STYLE_LEADER, "leader, follower", ", as its program says"),
        SIGN("◆", STYLE_ELECTED, "candidate", ": it wants to lead"),
        SIGN("✖ ‖", STYLE_BAD, "dead, stalled", " like a paused process"),
        SIGN("ask", STYLE_ELECTED, "a message, by its type", "; its colour is its sender's"),
        SIGN("beat", STYLE_DIM, "what is said all the time", " and means that nothing is new"),
        SIGN("✗ ✂", STYLE_CUT, "lost here; a cut link", ""),
        SIGN("", STYLE_PLAIN, "", ""),
        KEY(key_help_search, "search", " through every key, symbol, word and statement"),
        SIGN("Right", STYLE_KEY, "all of them", ", section by section"),
    };
    static const struct first_line of_systems[] = {
        KEY(key_kill_leader, "kill the leader", ": a power cut; ~r starts the selected node again"),
        KEY(key_partition, "cut the leader off (Enter)", ": does it go on taking writes?"),
        KEY(key_heal, "restore all links", "; then clients read their writes back"),
        KEY(key_disk, "hang or free the disk", " of the selected node"),
        KEY(key_output, "its log", "; :exec B COMMAND runs a command inside B"),
        KEY(key_back, "back in time", "; ~n returns to now"),
        KEY(key_why, "what does this node say?", " And what happened to it last?"),
        KEY(key_space_time, "the last election", " as a diagram"),
        KEY(key_leave, "one step back", ", wherever you are"),
        KEY(key_quit, "quit", ", from anywhere but text"),
        SIGN("", STYLE_PLAIN, "", ""),
        SIGN("★ ◆ ●", STYLE_LEADER, "leader, candidate, follower", ", as the member says"),
        SIGN("━━━", STYLE_GOOD, "writes were confirmed", " by this node, or to its client"),
        SIGN("✗✗✗", STYLE_BAD, "they are gone", ": a later read did not find them"),
        SIGN("", STYLE_PLAIN, "", ""),
        KEY(key_help_search, "search", " through every key, symbol, word and statement"),
        SIGN("Right", STYLE_KEY, "all of them", ", section by section"),
    };
    static const struct first_line of_logs[] = {
        KEY(key_pause, "play or hold", "; long quiet is skipped; ~+ ~- set the speed"),
        KEY(key_step, "one event on", "; ~, back; ~n to the end of the logs"),
        SIGN("Right", STYLE_KEY, "the next mark", " of the timeline; Left: the last"),
        KEY(key_why, "the line of the log", " that an event comes from"),
        KEY(key_space_time, "all as a diagram", ": one row an event, votes as arrows"),
        KEY(key_events, "every event so far", "; / filters them"),
        KEY(key_beliefs, "what each member says", ", with its whole name"),
        KEY(key_quit, "quit", ", from anywhere but text"),
        SIGN("", STYLE_PLAIN, "", ""),
        SIGN("★ ◆ ●", STYLE_LEADER, "leader, candidate, follower", ", as its log says"),
        SIGN("☆", STYLE_WARN, "a leader that cannot act", ": not yet, or no longer"),
        SIGN("✖ ‖ ✂", STYLE_BAD, "down, frozen, cut off", ""),
        SIGN("? ╌╌", STYLE_PLAIN, "inferred, or unknown", ": no line says so"),
        SIGN("~", STYLE_PLAIN, "about then", ": ~y tells between which times"),
        SIGN("//", STYLE_DIM, "folded quiet", " on the timeline: no leader changes"),
        SIGN("", STYLE_PLAIN, "", ""),
        KEY(key_help_search, "search", " through every key; here Right shows them all"),
    };
#undef KEY
#undef SIGN
    const struct elect_config *elect = &d->view->header.elect;
    if (elect->logs) help_add_all(d, help, of_logs, sizeof of_logs);
    else if (elect->system) help_add_all(d, help, of_systems, sizeof of_systems);
    else if (elect->programs) help_add_all(d, help, of_programs, sizeof of_programs);
    else help_add_all(d, help, lines, sizeof lines);
    if (display_is_page()) help_add_absent(help);
    help->found = help->count;
}

/* Which properties apply to these programs, and how they stand. */
static void help_judged(const struct dashboard *d, struct help *help) {
    const struct monitor *monitor = &d->session->monitor;
    const struct unjudged unjudged = monitor_unjudged(monitor, d->now_us);
    help_heading(help, "What is judged");
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        const enum property property = (enum property)i;
        const struct view_property *seen = &d->view->property[i];
        const enum unjudged_reason why = unjudged.why[i];
        if (seen->first_us != TIME_PAST) {
            help_add(help, property_name(property), STYLE_BAD, seen->detail);
        } else if (why != UNJUDGED_NOT) {
            help_add(help, property_name(property), STYLE_DIM,
                     help_join(help, property_info[property].title, ": not judged, ",
                               unjudged_reason(why)));
        } else if (property_applies(property, &d->view->header.elect)) {
            help_add(help, property_name(property), STYLE_GOOD,
                     help_join(help, property_info[property].title, ": ",
                               d->view->header.elect.logs ? "no line shows it broken so far"
                                                          : "holds so far"));
        }
    }
}

static void help_keys(const struct dashboard *d, struct help *help) {
    help_page_keys(d, help, PAGE_MAIN);
}

static void help_other_keys(const struct dashboard *d, struct help *help) {
    for (enum page page = PAGE_MAIN + 1; page < PAGE_COUNT; page++) help_page_keys(d, help, page);
}

static void help_words(const struct dashboard *d, struct help *help) {
    static const struct {
        const char *label, *text;
    } words[] = {
        { "term", "numbers the leaders: each has a higher one than the last" },
        { "vote", "one for each node and term, promised to that leader for a while (P)" },
        { "lease",
          "for how long a leader may act without new votes (L); the promises last longer" },
        { "quorum", "enough votes to lead: more than half, --quorum says of whom" },
        { "candidacy",
          "goes round before anybody votes; a better candidate stops it (traces: ELECTION)" },
        { "heartbeat",
          "asks for votes again and again; they renew the lease (traces: LEADER, sign)" },
        { "token", "a candidacy or a heartbeat on its way round the ring" },
        { "write", "what a leader does with its lease (traces: duty)" },
        { "fencing token",
          "the term on each write: the resource refuses lower ones than it has seen" },
        { "active list", "the nodes that were not killed: who counts with quorum active" },
        { "safe", "every property holds so far: ringleader list properties" },
    };
    static const struct {
        enum node_status status;
        const char *label, *text;
    } statuses[] = {
        { STATUS_LAPSED, "☆", "still calls itself leader, but its lease is over" },
        { STATUS_ELECTED, "◆ candidate", "asks for votes; in scenarios: elected" },
        { STATUS_STANDING, "◇ candidate",
          "asks whether it may ask for votes; in scenarios: standing" },
    };
    if (d->view->header.elect.programs) { /* the rest is the built-in election's */
        help_judged(d, help);
        return;
    }
    help_heading(help, "Words");
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        help_add(help, words[i].label, STYLE_KEY, words[i].text);
    }
    help_heading(help, "More symbols");
    for (size_t i = 0; i < sizeof statuses / sizeof statuses[0]; i++) {
        help_add(help, statuses[i].label, status_style(statuses[i].status), statuses[i].text);
    }
    help_add(help, "○ B", STYLE_FOLLOWER, "B has resigned: whoever promised it something is free");
    help_add(help, "◇ ◉ across", STYLE_DIM, "the ring has failed a token: its node asks directly");
    help_add(help, "✂ with an arrow", STYLE_CUT, "nothing passes that way");
    help_add(help, "…", STYLE_DIM, "there is more of it than fits here");
}

static void help_prompt(const struct dashboard *d, struct help *help) {
    help_heading(help, "After : the words of the dashboard");
    for (int i = 0; i < own_word_count; i++) {
        if (own_words[i].help[0] == '\0' || !words_suit(d, &own_words[i])) continue;
        if (display_is_page() && own_words[i].function == exec_open) continue;
        help_add_words(help, own_words[i].word, own_words[i].syntax, own_words[i].help);
    }
}

static void help_statements(const struct dashboard *d, struct help *help) {
    if (d->view->header.elect.logs) return;
    help_heading(help, "After : and in scenarios");
    for (int i = 0; i < COMMAND_COUNT; i++) {
        const enum command_kind kind = (enum command_kind)i;
        help_add_words(help, command_word(kind), command_info[kind].syntax,
                       command_info[kind].help);
    }
#define X(word, hangs, syntax, text) help_add_words(help, word, syntax, text);
    DISK_VERBS(X)
#undef X
    const char *words, *syntax, *text;
    for (int i = 0; statement_help(i, &syntax, &text); i++) {
        if (text_starts(syntax, "expect")) help_add_words(help, "expect", syntax, text);
    }
    help_heading(help, "Conditions: of expect, wait and until");
    for (int i = 0; condition_help(i, &words, &syntax, &text); i++) {
        help_add_words(help, words, syntax, text);
    }
}

/* The first one says nothing that the others do not, so a search leaves it out. */
static void (*const sections[])(const struct dashboard *d, struct help *help) = {
    help_first, help_keys, help_words, help_other_keys, help_prompt, help_statements,
};
enum { SECTIONS = sizeof sections / sizeof sections[0] };

/* Logs have no statements. */
static int section_count(const struct dashboard *d) {
    return SECTIONS - d->view->header.elect.logs;
}

static void help_fill(const struct dashboard *d, struct help *help, int cols) {
    const bool searches = d->search.length > 0, first = !searches && d->help_section == 0;
    memset(help, 0, sizeof *help);
    help->search = d->search.text;
    help->label_cols = first ? 9 : cols < HELP_NARROW ? 12 : 17;
    help->text_cols = cols - help->label_cols - 5;
    if (help->text_cols < 1) help->text_cols = 1; /* a screen that shows no help may ask, too */
    for (int i = 1; searches && i < SECTIONS; i++) sections[i](d, help);
    if (!searches) sections[d->help_section](d, help);
}

/* ---- drawing it ---------------------------------------------------------------------- */

static struct rect help_rect(int rows, int cols) {
    const struct rect rect = { 0, 0, rows - 1 > 2 ? rows - 1 : rows, cols }; /* but the footer */
    return cols < HELP_COLS + 8 ? rect : draw_narrowed(rect, HELP_COLS);
}

/* The word of a key, or of the prompt, that is most like what was searched for. */
static const char *nearest_word(const struct dashboard *d) {
    const char *words[HELP_WORDS_MAX];
    size_t count = 0;
    for (const struct key_row *row = d->keys; row->function != NULL; row++) {
        if (row->help[0] != '\0') words[count++] = row->word;
    }
    for (int i = 0; i < COMMAND_COUNT; i++) words[count++] = command_word((enum command_kind)i);
    for (int i = 0; i < own_word_count; i++) words[count++] = own_words[i].word;
    return text_nearest(d->search.text, words, count);
}

static void draw_nothing_found(const struct dashboard *d, struct rect rect, struct cells *cells) {
    const char *nearest = nearest_word(d);
    struct text words = text_local(HELP_TEXT_BYTES);
    text_addf(&words, "nothing here contains \"%s\"", d->search.text);
    draw_text_cut(cells, rect, 1, 2, rect.cols - 3, STYLE_WARN, words.at);
    if (nearest == NULL) return;
    words = text_in(words.at, words.bytes);
    text_addf(&words, "did you mean %s?", nearest);
    draw_text_cut(cells, rect, 2, 2, rect.cols - 3, STYLE_PLAIN, words.at);
}

static void draw_line(const struct help *help, const struct help_line *line, struct rect rect,
                      int row, struct cells *cells) {
    const int col = 2 + help->label_cols, cols = rect.cols - help->label_cols - 3;
    struct text words = text_local(HELP_TEXT_BYTES);
    text_add_n(&words, line->text, (size_t)line->bytes);
    draw_text_cut(cells, rect, row, 2, rect.cols - 3, line->label_style, line->label);
    draw_text_cut(cells, rect, row, col, cols, STYLE_PLAIN, words.at);
    const int length = (int)strlen(help->search);
    const int at = length > 0 ? text_find(line->text, (size_t)line->bytes, help->search) : -1;
    if (at >= 0 && at + length <= cols) cells_mark(cells, rect, row, col + at, length, true);
}

/* The line for answers is below the help: on its frame, then. */
static void draw_answer(const struct dashboard *d, struct rect outer, struct cells *cells) {
    if (d->answer[0] == '\0' || outer.cols < 12) return;
    struct text text = text_local(ANSWER_BYTES + 2);
    text_addf(&text, " %s ", d->answer);
    draw_text_cut(cells, outer, outer.rows - 1, 2, outer.cols - 4,
                  d->answer_bad ? STYLE_ERROR : STYLE_KEY, text.at);
}

void help_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    static struct help help;
    (void)layout; /* over everything but the footer */
    struct text position = text_local(32), title = text_local(TYPED_BYTES + 32);
    const bool typing = page_on_top(d) == PAGE_SEARCH;
    struct rect outer = help_rect(cells->rows, cells->cols);
    help_fill(d, &help, outer.cols);
    if (!typing && d->search.length == 0 && outer.rows > help.count + 2)
        outer.rows = help.count + 2;
    const int first = scroll_to(d, help.count, outer.rows - 2, &position);
    if (d->search.length > 0) {
        position = text_in(position.at, position.bytes);
        text_addf(&position, "%d of %d match", help.found, help.entries);
    }
    text_add(&title, typing ? "search the help" : "help");
    if (typing || d->search.length > 0) text_add(&title, " /");
    else text_addf(&title, " %d/%d", d->help_section + 1, section_count(d));
    const int cursor = 3 + (int)title.length + d->search.cursor;
    text_add(&title, d->search.text);
    const struct rect rect = draw_sheet(cells, outer, title.at, position.at);
    if (typing) cells_mark(cells, outer, 0, cursor, 1, true);
    if (help.found == 0) draw_nothing_found(d, rect, cells);
    draw_answer(d, outer, cells);
    for (int row = 0; row < rect.rows && first + row < help.count; row++) {
        draw_line(&help, &help.line[first + row], rect, row, cells);
    }
}

/* ---- keys ---------------------------------------------------------------------------------- */

void help_open(struct dashboard *d, const char *search) {
    page_open(d, PAGE_HELP);
    line_set(&d->search, search);
    d->help_section = 0;
}

void key_help(struct dashboard *d, int code) {
    (void)code;
    help_open(d, "");
}

void key_help_section(struct dashboard *d, int code) {
    const int step = code == CODE_LEFT || code == CODE_BACKTAB ? section_count(d) - 1 : 1;
    line_set(&d->search, "");
    d->help_section = (d->help_section + step) % section_count(d);
    d->scroll = 0;
}

void key_help_search(struct dashboard *d, int code) {
    (void)code;
    page_open(d, PAGE_SEARCH);
}

/* ---- scrolling, here and in other sheets ---------------------------------------------------- */

static void clamp_scroll(struct dashboard *d) {
    if (d->scroll > d->scroll_most) d->scroll = d->scroll_most;
    if (d->scroll < 0) d->scroll = 0;
}

int scroll_to(struct dashboard *d, int lines, int rows, struct text *position) {
    d->scroll_most = rows > 0 && lines > rows ? lines - rows : 0;
    clamp_scroll(d);
    if (d->scroll_most > 0)
        text_addf(position, "%d–%d of %d", d->scroll + 1, d->scroll + rows, lines);
    return d->scroll;
}

void key_scroll(struct dashboard *d, int code) {
    d->scroll += lines_of(d, code);
    clamp_scroll(d);
}
