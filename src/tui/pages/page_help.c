/* The help: one screen with what matters most, sections with the rest, and a search. */
#include "tui/pages/pages.h"

enum {
    HELP_COLS = 78,
    NARROW_COLS = 60, /* below this, texts are shorter and labels have less room */
    TEXT_BYTES = 400,
};

static struct {
    int section; /* shown while nothing is searched for */
    struct line search;
    struct scroll scroll;
} state;

struct help {
    struct sheet sheet;
    const char *heading; /* written with the first entry below it that matches */
    int entries, found;
};

/* ---- entries --------------------------------------------------------------------------------- */

/* The search also finds it by `keyword`, which may be NULL. */
static void add(struct help *help, const char *label, enum style style, const char *text,
                const char *keyword) {
    help->entries++;
    if (state.search.length > 0) {
        const char *all = text_temp("%s  %s  %s", label, text, keyword != NULL ? keyword : "");
        if (text_find(all, strlen(all), state.search.text) < 0) return;
    }
    if (help->heading != NULL) {
        help->sheet.row += help->found > 0;
        sheet_add(&help->sheet, STYLE_TITLE, NULL, STYLE_TITLE, help->heading);
        help->heading = NULL;
    }
    help->found++;
    sheet_add(&help->sheet, style, label, STYLE_PLAIN, text);
}

/* "SYNTAX: what it does", with the syntax only if it says more than the word. */
static void add_syntax(struct help *help, const char *word, const char *syntax, const char *text) {
    add(help, word, STYLE_KEY, text_equal(syntax, word) ? text : text_temp("%s: %s", syntax, text),
        NULL);
}

static void add_keys_of(const struct dashboard *d, struct help *help, const struct page *page) {
    const struct key *keys[KEYS_MAX];
    const int count = keys_in_help(d, page, keys);
    help->heading = page->title;
    for (int i = 0; i < count; i++)
        add(help, keys[i]->label, STYLE_KEY, keys[i]->help, keys[i]->word);
}

/* ---- the sections ---------------------------------------------------------------------------- */

enum { RING = 1, PROGRAMS = 2, SYSTEM = 4, LOGS = 8, SIM = RING | PROGRAMS, LIVE = SIM | SYSTEM };

static const struct first_line {
    unsigned runs; /* the kinds of run whose first screen has this line */
    const char *label;
    enum style style;
    const char *text, *more; /* more: added if there is room */
} first_screen[] = {
    { RING, "K", STYLE_KEY, "kill the leader", ": the others elect another" },
    { PROGRAMS, "K", STYLE_KEY, "kill the leader", ": what do the others do?" },
    { SYSTEM, "K", STYLE_KEY, "kill the leader",
      ": a power cut; r starts the selected node again" },
    { RING, "p", STYLE_KEY, "cut the leader off (Enter)", " with a minority: it has to stop" },
    { PROGRAMS, "p", STYLE_KEY, "cut the leader off (Enter)", " with a minority: does it notice?" },
    { SYSTEM, "p", STYLE_KEY, "cut the leader off (Enter)", ": does it go on taking writes?" },
    { SIM, "h", STYLE_KEY, "restore all links", "" },
    { SYSTEM, "h", STYLE_KEY, "restore all links", "; then clients read their writes back" },
    { SYSTEM, "d", STYLE_KEY, "hang or free the disk", " of the selected node" },
    { SYSTEM, "o", STYLE_KEY, "its log", "; :exec B COMMAND runs a command inside B" },
    { SIM, "Space", STYLE_KEY, "stop the clock", "; then . lets one hop pass; + - set the speed" },
    { LOGS, "Space", STYLE_KEY, "play or hold", "; long quiet is skipped; + - set the speed" },
    { LIVE, ",", STYLE_KEY, "back in time", "; n returns to now" },
    { LOGS, ".", STYLE_KEY, "one event on", "; , back; n to the end of the logs" },
    { LOGS, "Right", STYLE_KEY, "the next mark", " of the timeline; Left: the last" },
    { RING, "y", STYLE_KEY, "why did this happen?", " And why does this node not lead?" },
    { PROGRAMS | SYSTEM, "y", STYLE_KEY, "what does this node say?",
      " And what happened to it last?" },
    { LOGS, "y", STYLE_KEY, "the line of the log", " that an event comes from" },
    { RING, "t", STYLE_KEY, "the run as a diagram", ": every message, vote and lease" },
    { PROGRAMS, "t", STYLE_KEY, "the run as a diagram", ": every message and every leader" },
    { SYSTEM, "t", STYLE_KEY, "the last election", " as a diagram" },
    { LOGS, "t", STYLE_KEY, "all as a diagram", ": one row an event, votes as arrows" },
    { LOGS, "e", STYLE_KEY, "every event so far", "; / filters them" },
    { LOGS, "b", STYLE_KEY, "what each member says", ", with its whole name" },
    { PROGRAMS, "o", STYLE_KEY, "what it has written", " to its stderr" },
    { SIM, "L", STYLE_KEY, "lessons and failures", " to try here; A: other algorithms" },
    { LIVE, "Esc", STYLE_KEY, "one step back", ", wherever you are" },
    { LIVE | LOGS, "q", STYLE_KEY, "quit", ", from anywhere but text" },
    { LIVE | LOGS, "", STYLE_PLAIN, "", "" },
    { RING, "★ ●", STYLE_LEADER, "leader, follower", ": only who holds a lease may act as leader" },
    { PROGRAMS, "★ ●", STYLE_LEADER, "leader, follower", ", as its program says" },
    { SYSTEM, "★ ◆ ●", STYLE_LEADER, "leader, candidate, follower", ", as the member says" },
    { LOGS, "★ ◆ ●", STYLE_LEADER, "leader, candidate, follower", ", as its log says" },
    { RING, "◇ ◆", STYLE_ELECTED, "candidate", ": stands for election, then asks for votes" },
    { PROGRAMS, "◆", STYLE_ELECTED, "candidate", ": it wants to lead" },
    { SIM, "✖ ‖", STYLE_BAD, "dead, stalled", " like a paused process" },
    { RING, "◇ B", STYLE_TOKEN_ELECTION, "B stands for election", ": may it ask for votes?" },
    { RING, "◉ B ●●○", STYLE_TOKEN_LEADER, "B asks for votes", ": it has 2, and needs 3" },
    { RING, "♥ A ●●●", STYLE_TOKEN_LEADER, "heartbeat of leader A", ": its votes renew the lease" },
    { PROGRAMS, "ask", STYLE_ELECTED, "a message, by its type", "; its colour is its sender's" },
    { PROGRAMS, "beat", STYLE_DIM, "a routine message", ", which says that nothing is new" },
    { SIM, "✗ ✂", STYLE_CUT, "lost here; a cut link", "" },
    { SYSTEM, "━━━", STYLE_GOOD, "writes were confirmed", " by this node, or to its client" },
    { SYSTEM, "✗✗✗", STYLE_BAD, "they are gone", ": a later read did not find them" },
    { LOGS, "☆", STYLE_WARN, "a leader that cannot act", ": not yet, or no longer" },
    { LOGS, "✖ ‖ ✂", STYLE_BAD, "down, frozen, cut off", "" },
    { LOGS, "? ╌╌", STYLE_PLAIN, "inferred, or unknown", ": no line says so" },
    { LOGS, "~", STYLE_PLAIN, "about then", ": y tells between which times" },
    { LOGS, "//", STYLE_DIM, "folded quiet", " on the timeline: no leader changes" },
    { LIVE | LOGS, "", STYLE_PLAIN, "", "" },
    { LIVE, "/", STYLE_KEY, "search", " through every key, symbol, word and statement" },
    { LOGS, "/", STYLE_KEY, "search", " through every key; here Right shows them all" },
    { LIVE, "Right", STYLE_KEY, "all of them", ", section by section" },
};

static void add_first_screen(const struct dashboard *d, struct help *help) {
    const struct elect_config *elect = &d->view->header.elect;
    const bool narrow = help->sheet.outer.cols - help->sheet.label_cols - 5 < NARROW_COLS;
    unsigned run = elect->programs ? PROGRAMS : RING;
    if (elect->system) run = SYSTEM;
    if (elect->logs) run = LOGS;
    for (const struct first_line *line = first_screen; line < first_screen + COUNT_OF(first_screen);
         line++) {
        if ((line->runs & run) == 0 || (IN_BROWSER && line->label[0] == 'q')) continue;
        add(help, line->label, line->style, text_temp("%s%s", line->text, narrow ? "" : line->more),
            NULL);
    }
    if (!IN_BROWSER) return;
    help->sheet.row++;
    add(help, "Not here", STYLE_DIM,
        "threads, programs in other languages, real systems, and commands such as "
        "`ringleader list`; " PAGE_ADVICE,
        NULL);
}

/* Which properties apply to these programs, and whether they hold. */
static void add_properties(const struct dashboard *d, struct help *help) {
    const struct monitor *monitor = &d->session->monitor;
    const struct unjudged unjudged = monitor_unjudged(monitor, d->now_us);
    help->heading = "What is judged";
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        const enum property property = (enum property)i;
        const char *name = property_name(property);
        struct text text = text_local(TEXT_BYTES);
        text_addf(&text, "%s: ", property_info[property].title);
        if (d->view->property[i].first_us != TIME_PAST) {
            add(help, name, STYLE_BAD, d->view->property[i].detail, NULL);
        } else if (unjudged.why[i] != UNJUDGED_NOT) {
            text_addf(&text, "not judged, %s", unjudged_reason(unjudged.why[i]));
            add(help, name, STYLE_DIM, text.at, NULL);
        } else if (property_applies(property, &d->view->header.elect)) {
            text_add(&text, d->view->header.elect.logs ? "no line shows it broken so far"
                                                       : "holds so far");
            add(help, name, STYLE_GOOD, text.at, NULL);
        }
    }
}

/* A row without a text is a heading. */
static const struct {
    const char *label;
    enum style style;
    const char *text;
} glossary[] = {
    { "Words", STYLE_TITLE, NULL },
    { "term", STYLE_KEY, "numbers the leaders: each has a higher one than the last" },
    { "vote", STYLE_KEY, "one for each node and term, promised to that leader for a while (P)" },
    { "lease", STYLE_KEY,
      "for how long a leader may act without new votes (L); the promises last longer" },
    { "quorum", STYLE_KEY, "enough votes to lead: more than half, --quorum says of whom" },
    { "candidacy", STYLE_KEY,
      "goes round before anybody votes; a better candidate stops it (traces: ELECTION)" },
    { "heartbeat", STYLE_KEY,
      "asks for votes again and again; they renew the lease (traces: LEADER, sign)" },
    { "token", STYLE_KEY, "a candidacy or a heartbeat on its way round the ring" },
    { "write", STYLE_KEY, "what a leader does with its lease (traces: duty)" },
    { "fencing token", STYLE_KEY,
      "the term on each write: the resource refuses lower ones than it has seen" },
    { "active list", STYLE_KEY, "the nodes that were not killed: who counts with quorum active" },
    { "safe", STYLE_KEY, "every property holds so far: ringleader list properties" },
    { "More symbols", STYLE_TITLE, NULL },
    { "☆", STYLE_WARN, "still calls itself leader, but its lease is over" },
    { "◆ candidate", STYLE_ELECTED, "asks for votes; in scenarios: elected" },
    { "◇ candidate", STYLE_STANDING, "asks whether it may ask for votes; in scenarios: standing" },
    { "○ B", STYLE_FOLLOWER, "B has resigned: the nodes that made it a promise are free" },
    { "◇ ◉ across", STYLE_DIM, "the ring has failed a token: its node asks directly" },
    { "✂ with an arrow", STYLE_CUT, "nothing passes that way" },
    { "…", STYLE_DIM, "there is more of it than fits here" },
};

static void add_statements(struct help *help) {
    const char *word, *syntax, *text;
    help->heading = "After : and in scenarios";
    for (int i = 0; i < COMMAND_COUNT; i++) {
        const enum command_kind kind = (enum command_kind)i;
        add_syntax(help, command_word(kind), command_info[kind].syntax, command_info[kind].help);
    }
#define X(verb, hangs, usage, what) add_syntax(help, verb, usage, what);
    DISK_VERBS(X)
#undef X
    for (int i = 0; statement_help(i, &syntax, &text); i++) {
        if (text_starts(syntax, "expect")) add_syntax(help, "expect", syntax, text);
    }
    help->heading = "Conditions: of expect, wait and until";
    for (int i = 0; condition_help(i, &word, &syntax, &text); i++)
        add_syntax(help, word, syntax, text);
}

enum section { FIRST_SCREEN, SHARED_KEYS, GLOSSARY, PAGE_KEYS, PROMPT_WORDS, STATEMENTS, SECTIONS };

/* Logs have no statements. */
static int section_count(const struct dashboard *d) {
    return d->view->header.elect.logs ? STATEMENTS : SECTIONS;
}

static void add_section(const struct dashboard *d, struct help *help, enum section section) {
    const struct elect_config *elect = &d->view->header.elect;
    if (section == FIRST_SCREEN) {
        add_first_screen(d, help);
    } else if (section == SHARED_KEYS) {
        add_keys_of(d, help, pages_of(d)[0]);
    } else if (section == GLOSSARY && elect->programs) {
        add_properties(d, help);
    } else if (section == GLOSSARY) {
        for (size_t i = 0; i < COUNT_OF(glossary); i++) {
            if (glossary[i].text == NULL) help->heading = glossary[i].label;
            else add(help, glossary[i].label, glossary[i].style, glossary[i].text, NULL);
        }
    } else if (section == PAGE_KEYS) {
        for (int i = 1; pages_of(d)[i] != NULL; i++) add_keys_of(d, help, pages_of(d)[i]);
    } else if (section == PROMPT_WORDS) {
        help->heading = "After : the words of the dashboard";
        for (const struct prompt_word *own = prompt_words; own->word != NULL; own++) {
            if (own->help == NULL || (elect->logs && !own->for_logs)) continue;
            if (IN_BROWSER && own->run == exec_command) continue;
            add_syntax(help, own->word, own->syntax, own->help);
        }
    } else {
        add_statements(help);
    }
}

/* A search leaves out the first screen, which says nothing that the others do not. */
static void fill(const struct dashboard *d, struct help *help) {
    help->entries = help->found = 0;
    help->heading = NULL;
    for (int i = 0; i < section_count(d); i++) {
        if (state.search.length > 0 ? i != FIRST_SCREEN : i == state.section)
            add_section(d, help, (enum section)i);
    }
}

/* ---- drawing --------------------------------------------------------------------------------- */

/* It covers everything but the footer. */
static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    const bool typing = page_on_top(d) == &search_page, searching = state.search.length > 0;
    struct help help = { .sheet = { .outer = { 0, 0, layout->footer.row, cells->cols },
                                    .margin = 2,
                                    .highlight = searching ? state.search.text : NULL } };
    struct sheet *sheet = &help.sheet;
    struct text title = text_local(TYPED_BYTES + 32);
    if (cells->cols >= HELP_COLS + 8) sheet->outer = draw_narrowed(sheet->outer, HELP_COLS);
    sheet->label_cols = sheet->outer.cols < NARROW_COLS ? 12 : 17;
    if (!searching && state.section == FIRST_SCREEN) sheet->label_cols = 9;
    fill(d, &help);

    if (typing || searching) {
        text_add(&title, typing ? "search the help /" : "help /");
    } else {
        text_addf(&title, "help %d/%d", state.section + 1, section_count(d));
        if (sheet->outer.rows > sheet->row + 2) sheet->outer.rows = sheet->row + 2;
    }
    const int cursor = 3 + (int)title.length + state.search.cursor;
    text_add(&title, state.search.text);
    const char *matches = text_temp("%d of %d match", help.found, help.entries);
    sheet_frame(sheet, cells, &state.scroll, title.at, searching ? matches : NULL);
    if (typing) cells_mark(cells, sheet->outer, 0, cursor, 1, true);
    fill(d, &help);
    if (help.found == 0)
        draw_text_cut(cells, sheet->inner, 1, 2, sheet->inner.cols - 3, STYLE_WARN,
                      text_temp("nothing here contains \"%s\"", state.search.text));

    if (d->answer[0] == '\0') return;
    /* the row for answers is covered, so this one goes on the frame */
    draw_text_cut(cells, sheet->outer, sheet->outer.rows - 1, 2, sheet->outer.cols - 4,
                  d->answer_bad ? STYLE_ERROR : STYLE_KEY, text_temp(" %s ", d->answer));
}

/* ---- keys ------------------------------------------------------------------------------------ */

bool help_open(struct dashboard *d, const char *search) {
    line_set(&state.search, search);
    page_open(d, &help_page);
    return true;
}

static void close_help(void) {
    line_set(&state.search, "");
    state.section = FIRST_SCREEN;
}

static void scroll_to_top(struct dashboard *d) {
    (void)d;
    state.scroll.top = 0;
}

static void turn_section(struct dashboard *d, int code) {
    line_set(&state.search, "");
    state.section = (state.section + section_count(d) + key_lines(d, code)) % section_count(d);
    scroll_to_top(d);
}

static void search(struct dashboard *d, int code) {
    (void)code;
    input_open(d, &search_page, &state.search, scroll_to_top);
}

/* Esc ends the search first. */
static void leave(struct dashboard *d, int code) {
    if (state.search.length == 0 || code == CODE_ENTER) page_close(d);
    line_set(&state.search, "");
    scroll_to_top(d);
}

static const struct key keys[] = {
    { "Left Right", turn_section, "more", "the previous or next section", .also = "Tab S-Tab" },
    { "/", search, "search", "show only lines that contain a text", .rank = 1 },
    { "Esc", leave, "close", .also = "^G Enter", .rank = 9, KEY_PINNED },
    { "?", key_page, .also = "F1" },
    { 0 },
};

const struct page help_page = {
    .title = "This help",
    .kind = PAGE_SHEET,
    .key = { .label = "?" }, /* it works on every page, so its row is in keys.c */
    .keys = keys,
    .draw = draw,
    .close = close_help,
    .scroll = &state.scroll,
    .state = &state,
    .state_bytes = sizeof state,
};
