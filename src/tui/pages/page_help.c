/* The help: one screen with what matters most, sections with the rest, and a search.
 *
 * Keys and statements come from their tables.  The prose is in assets/dashboard-help.txt, which is
 * compiled in as `dashboard_help`.  There a section begins with "[name: kind of run]" and ends with
 * an empty line; each line is "STYLE label | text{more}", where narrow screens omit `more`. */
#include "tui/pages/page_help.h"

#include <string.h>

#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "io/builtin.h"
#include "judge/monitor.h"
#include "judge/unjudged.h"
#include "scenario/condition.h"
#include "scenario/statement.h"
#include "threads/sys.h"
#include "trace/command.h"
#include "trace/header.h"
#include "trace/property.h"
#include "trace/subject.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/style.h"
#include "tui/keys/key_navigation.h"
#include "tui/model/course.h"
#include "tui/model/dashboard.h"
#include "tui/pages/page_exec.h"
#include "tui/pages/page_prompt.h"
#include "tui/pages/page_search.h"
#include "tui/pages/pages.h"
#include "tui/terminal/codes.h"
#include "tui/widgets/key.h"
#include "tui/widgets/keymap.h"
#include "tui/widgets/line.h"
#include "tui/widgets/page.h"
#include "tui/widgets/sheet.h"
#include "base/macros.h"
#include "tui/keys/key_time.h"
#include "tui/model/past.h"
#include "tui/pages/menu_library.h"

enum { HELP_COLS = 78, NARROW_COLS = 60 /* below this, texts are shorter and labels narrower */ };
enum section { FIRST_SCREEN, SHARED_KEYS, GLOSSARY, PAGE_KEYS, PROMPT_WORDS, STATEMENTS, SECTIONS };

/* Returns the first line of the prose section `name` for d's kind of run, which must exist. */
const char *help_section(const struct dashboard *d, const char *name) {
    /* The word for the kind of run, such as "ring". */
    const struct subject_info *subject = &subject_info[d->view->header.subject];
    /* A browser has the help of two kinds only: see assets/embed.sh. */
    const char *run = IN_BROWSER && !subject->has_known_rules ? "programs" : subject->help_word;
    const char *at = strstr(dashboard_help, text_temp("[%s: %s]\n", name, run));
    if (at == NULL)
        at = strstr(dashboard_help, text_temp("[%s]\n", name));

    ENSURE(at != NULL);
    return strchr(at, '\n') + 1;
}

/* Copies the text from *at up to one of the characters `ends` to `out`, without trailing blanks.
 * Moves *at past that character, unless it is the newline. */
static void take_until(const char **at, const char *ends, char out[HELP_TEXT_BYTES]) {
    /* The text must fit into `out`: *at moves on only by what was copied. */
    struct text text = text_in(out, HELP_TEXT_BYTES);
    text_add_n(&text, *at, strcspn(*at, ends));
    *at += text.length + ((*at)[text.length] != '\n');
    while (text.length > 0 && out[text.length - 1] == ' ')
        out[--text.length] = '\0';
}

/* Parses the line of prose at *at and moves to the next.  Returns false at the section's end. */
bool help_next_line(const char **at, struct help_line *out) {
/* The names of the styles without STYLE_, in the order of enum style. */
#define X(symbol, ...) #symbol,
    static const char *const styles[] = { STYLES(X) };
#undef X
    if (strcspn(*at, "\n") == 0)
        return false;

    /* The first word names the style; `label` holds it for the moment. */
    take_until(at, " \n", out->label);
    for (out->style = 0; !text_equal(styles[out->style], out->label);)
        ENSURE(++out->style < STYLE_COUNT);

    *at += strspn(*at, " ");
    take_until(at, "|\n", out->label);
    *at += strspn(*at, " ");
    take_until(at, "{\n", out->text);
    take_until(at, "}\n", out->more);
    /* Step over the newline. */
    (*at)++;
    return true;
}

/* ---- the sections ---- */

/* A help sheet that is being filled: how many entries were offered, and how many of them match. */
struct help {
    struct sheet *sheet;
    const char *heading; /* written with the first entry below it that matches */
    int entries, found;
};

/* Adds an entry, a label in `style` and its text, unless it does not match the search, which
 * also looks at `keyword`.  A pending heading is written first. */
static void add(struct help *help, const char *label, enum style style, const char *text,
                const char *keyword) {
    const char *all = text_temp("%s  %s  %s", label, text, keyword);
    help->entries++;
    if (help->sheet->highlight != NULL && text_find(all, strlen(all), help->sheet->highlight) < 0)
        return;
    if (help->heading != NULL) {
        /* An empty line before each heading but the first. */
        help->sheet->row += help->found > 0;
        sheet_line(help->sheet, STYLE_TITLE, help->heading);
        help->heading = NULL;
    }

    help->found++;
    sheet_add(help->sheet, style, label, STYLE_PLAIN, text);
}

/* Adds an entry for a word of the `:` line as "SYNTAX: text", with the syntax only if it says
 * more than the word. */
static void add_syntax(struct help *help, const char *word, const char *syntax, const char *text) {
    add(help, word, STYLE_KEY, text_equal(syntax, word) ? text : text_temp("%s: %s", syntax, text),
        "");
}

/* Adds the entry of a key.  Its `word` is its short name in the footer; that is not shown here, but
 * a search finds it. */
static void add_key(struct help *help, const struct key *key) {
    add(help, key->label, STYLE_KEY, key->help, key->word != NULL ? key->word : "");
}

/* Adds an entry for each key of a page, under that page's title. */
static void add_keys_of(const struct dashboard *d, struct help *help, const struct page *page) {
    const struct key *keys[KEYS_MAX];
    help->heading = page->title;
    /* keymap_in_help() fills in the keys to list, and returns their number. */
    for (int i = 0, count = keymap_in_help(d->page_set, page, keys); i < count; i++)
        add_key(help, keys[i]);
}

/* The groups in which the keys of the main page are listed, in this order. */
enum key_group {
    GROUP_FAULTS,
    GROUP_NODES,
    GROUP_VIEWS,
    GROUP_TIME,
    GROUP_LESSONS,
    GROUP_OTHER,
    GROUPS
};

/* Returns the group of a key of the main page, by what the key does. */
static enum key_group group_of(const struct key *key) {
    static const struct {
        key_function *press;
        enum key_group group;
    } groups[] = {
        { key_select, GROUP_NODES },     { key_pause, GROUP_TIME },
        { key_step, GROUP_TIME },        { key_jump, GROUP_TIME },
        { key_speed, GROUP_TIME },       { past_leave, GROUP_TIME },
        { menu_library, GROUP_LESSONS }, { course_continue, GROUP_LESSONS },

        { key_page, GROUP_VIEWS },
    };
    if ((key->flags & KEY_ACTS) != 0)
        return GROUP_FAULTS;

    for (size_t i = 0; i < COUNT_OF(groups); i++) {
        if (key->press == groups[i].press)
            return groups[i].group;
    }

    return GROUP_OTHER;
}

/* Adds the keys of the main page, group by group.  The footer puts repairs first (a rank below 0),
 * but here they follow the faults. */
static void add_shared_keys(const struct dashboard *d, struct help *help) {
    static const char *const headings[GROUPS] = {
        [GROUP_FAULTS] = "Faults and repairs", [GROUP_NODES] = "Selecting a node",
        [GROUP_VIEWS] = "Other pages",         [GROUP_TIME] = "Time",
        [GROUP_LESSONS] = "Lessons",           [GROUP_OTHER] = "Other keys",
    };
    const struct key *keys[KEYS_MAX];
    const int count = keymap_in_help(d->page_set, d->page_set->pages[0], keys);

    for (enum key_group group = 0; group < GROUPS; group++) {
        help->heading = headings[group];
        for (int repairs = 0; repairs <= 1; repairs++) {
            for (int i = 0; i < count; i++) {
                if (group_of(keys[i]) == group && (keys[i]->rank < 0) == repairs)
                    add_key(help, keys[i]);
            }
        }
    }

    help->heading = NULL;
}

/* Adds the prose section `name`.  Its title lines become headings.  A browser omits the key q,
 * as it cannot quit. */
static void add_prose(const struct dashboard *d, struct help *help, const char *name) {
    /* Frame and margins take 5 columns from the text. */
    const bool narrow = help->sheet->outer.cols - help->sheet->label_cols - 5 < NARROW_COLS;
    struct help_line line;
    char heading[HELP_TEXT_BYTES];

    for (const char *at = help_section(d, name); help_next_line(&at, &line);) {
        const char *text = text_temp("%s%s", line.text, narrow ? "" : line.more);
        /* A heading is copied, because `line` is overwritten before add() writes it. */
        if (line.style == STYLE_TITLE)
            help->heading = memcpy(heading, line.label, sizeof heading);
        else if (!IN_BROWSER || !(text_equal(line.label, "q") || text_equal(line.label, "E")))
            add(help, line.label, line.style, text, "");
    }

    /* A heading without a matching entry must not appear above the next section. */
    help->heading = NULL;
}

/* Adds an entry for each safety or liveness property that concerns this run: how it was
 * violated, why it cannot be judged, or that it holds so far. */
static void add_properties(const struct dashboard *d, struct help *help) {
    const struct trace_header *header = &d->view->header;
    /* why[] has for each property the reason why it cannot be judged so far. */
    const struct unjudged unjudged = monitor_unjudged(&d->session->monitor, d->now_us);
    help->heading = "What is checked";

    for (enum property i = 0; i < PROPERTY_COUNT; i++) {
        const char *name = property_name(i), *title = property_info[i].title;
        /* first_us is the time of the first violation, or TIME_PAST.  UNJUDGED_NOT means that it
         * was judged or does not apply; the last test tells these apart. */
        if (d->view->property[i].first_us != TIME_PAST)
            add(help, name, STYLE_BAD, d->view->property[i].detail, "");
        else if (unjudged.why[i] != UNJUDGED_NOT)
            add(help, name, STYLE_DIM,
                text_temp("%s: not checked, %s", title, unjudged_reason(unjudged.why[i])), "");
        else if (property_applies(i, header->subject, header->elect.policy))
            add(help, name, STYLE_GOOD, text_temp("%s: holds so far", title), "");
    }
}

/* Adds the scenario language: the commands, the forms of `expect`, and the conditions. */
static void add_statements(struct help *help) {
    help->heading = "Statements, typed after : or in a scenario";
    for (enum command_kind i = 0; i < COMMAND_COUNT; i++)
        add_syntax(help, command_word(i), command_info[i].syntax, command_info[i].help);
/* The verbs that make a disk hang or work have a list of their own. */
#define X(verb, hangs, usage, what) add_syntax(help, verb, usage, what);
    DISK_VERBS(X)
#undef X
    /* Each row is a syntax and its help; of these only `expect` also works at the prompt. */
    for (int i = 0; statement_help[i][0] != NULL; i++) {
        const char *syntax = statement_help[i][0];
        if (text_starts(syntax, "expect"))
            add_syntax(help, "expect", syntax, statement_help[i][1]);
    }
    /* CONDITIONS() gives each condition's `words`, the syntax of the `rest` behind them (both
     * string literals, joined here), and `what` it means. */
    help->heading = "Conditions of expect, wait and until";
#define X(symbol, words, shape, expect_only, rest, what) add_syntax(help, words, words rest, what);
    CONDITIONS(X)
#undef X
}

/* Adds the entries of section `which`, an enum section.  Where we do not know the election's
 * rules, the list of judged properties replaces the glossary. */
static void add_section(const struct dashboard *d, struct help *help, int which) {
    const struct trace_header *header = &d->view->header;
    if (which == FIRST_SCREEN) {
        add_prose(d, help, "first screen");
        if (!IN_BROWSER)
            return;

        help->sheet->row++;
        add(help, "Not here", STYLE_DIM,
            "threads, programs in other languages, real systems, and commands such as "
            "`ringleader list`; " PAGE_ADVICE,
            "");
    } else if (which == SHARED_KEYS) {
        add_shared_keys(d, help);
    } else if (which == GLOSSARY) {
        add_prose(d, help, "numbers");
        if (!subject_info[header->subject].has_known_rules)
            add_properties(d, help);
        else
            add_prose(d, help, "glossary");
    } else if (which == PAGE_KEYS) {
        for (int i = 1; d->page_set->pages[i] != NULL; i++)
            add_keys_of(d, help, d->page_set->pages[i]);
    } else if (which == PROMPT_WORDS) {
        help->heading = "Dashboard commands, typed after :";

        for (const struct prompt_word *own = prompt_words; own->word != NULL; own++) {
            /* Words without help are not listed.  A browser has no real systems to run `exec` in.
             */
            if (own->help == NULL)
                continue;
            if (IN_BROWSER && own->run == exec_command)
                continue;
            add_syntax(help, own->word, own->syntax, own->help);
        }
    } else {
        add_statements(help);
    }
}

/* Fills the sheet with the current section or, during a search, with the matches in all sections
 * but the first screen, which says nothing that the others do not. */
static void fill(const struct dashboard *d, struct sheet *sheet) {
    const int section = page_sheet_state(d, &help_page)->section;
    struct help help = { .sheet = sheet };
    for (int i = 0; i < SECTIONS; i++) {
        if (sheet->highlight != NULL ? i != FIRST_SCREEN : i == section)
            add_section(d, &help, i);
    }

    if (sheet->highlight == NULL)
        return;

    sheet->note = short_format("%d of %d match", help.found, help.entries);
    if (help.found == 0)
        sheet_line(sheet, STYLE_WARN, text_temp("nothing here contains \"%s\"", sheet->highlight));
}

/* ---- the page ---- */

/* Draws the help over everything but the footer.  Its title shows the section or the search. */
static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    static const char *const titles[SECTIONS] = {
        [FIRST_SCREEN] = "the essentials", [SHARED_KEYS] = "all keys",
        [GLOSSARY] = "glossary",           [PAGE_KEYS] = "keys of other pages",
        [PROMPT_WORDS] = "commands",       [STATEMENTS] = "statements",
    };
    const struct line *search = &page_sheet_state(d, &help_page)->search;
    const int section = page_sheet_state(d, &help_page)->section;
    const bool typing = page_on_top(d) == &search_page, searching = search->length > 0;
    const char *prompt = typing ? "search the help /" : "help /";
    struct sheet sheet = { .outer = { 0, 0, layout->footer.row, cells->cols }, .margin = 2 };
    /* Keep to the usual width only if that leaves at least 4 columns on each side. */
    if (cells->cols >= HELP_COLS + 8)
        sheet.outer = draw_narrowed(sheet.outer, HELP_COLS);

    /* The labels' column is narrower on a narrow screen, and on the first screen. */
    sheet.label_cols = sheet.outer.cols < NARROW_COLS ? 12 : 17;
    if (searching)
        sheet.highlight = search->text;
    else if (section == FIRST_SCREEN)
        sheet.label_cols = 9;

    /* `shrinks`: no higher than its lines need.  A search keeps the full height. */
    sheet.shrinks = !typing && !searching;
    sheet.title = sheet.shrinks
                      ? text_temp("help %d/%d: %s", section + 1, SECTIONS, titles[section])
                      : text_temp("%s%s", prompt, search->text);
    /* This calls fill(), and draws the frame and the lines. */
    sheet_draw(d, &help_page, &sheet);
    /* Show the cursor in the title, which begins in column 3. */
    if (typing)
        cells_mark(cells, sheet.outer, 0, 3 + (int)strlen(prompt) + search->cursor, 1, true);
    if (d->answer[0] != '\0') /* its row is covered, so it goes on the frame */
        draw_text_cut(cells, sheet.outer, sheet.outer.rows - 1, 2, sheet.outer.cols - 4,
                      d->answer_bad ? STYLE_ERROR : STYLE_KEY, text_temp(" %s ", d->answer));
}

/* Sets the text that the help is searched for ("" for none), and scrolls to the top. */
static void search_for(struct dashboard *d, const char *text) {
    line_set(&page_sheet_state(d, &help_page)->search, text);
    page_sheet_state(d, &help_page)->top = 0;
}

bool help_open(struct dashboard *d, const char *search) {
    page_open(d, &help_page);
    search_for(d, search);
    return true;
}

/* Turns to the next or previous section, wrapping around, and ends any search. */
static void turn_section(struct dashboard *d) {
    struct sheet_state *at = page_sheet_state(d, &help_page);
    /* key_lines() is -1 or 1 for these keys; adding the count keeps the sum positive. */
    at->section = (at->section + SECTIONS + key_lines(d)) % SECTIONS;
    search_for(d, "");
}

/* Closes the help; but if a search is active, Esc only ends that. */
static void leave(struct dashboard *d) {
    if (page_sheet_state(d, &help_page)->search.length == 0 || d->key == CODE_ENTER)
        page_close(d);
    else
        search_for(d, "");
}

static const struct key keys[] = {
    { "Left Right", turn_section, "more", "the previous or next section", .also = "Tab S-Tab" },
    { "/", search_open, "search", "show only lines that contain a text", .rank = 1 },
    { "Esc", leave, "close", .also = "^G Enter", .rank = 9, KEY_PINNED },
    { "?", key_page, .also = "F1" },
    { 0 },
};

const struct page help_page = {
    .title = "This help",
    .kind = PAGE_SHEET,
    .yields_to_faults = true,
    .key = { .label = "?" }, /* it works on every page, so its row is in shared_keys.c */
    .keys = keys,
    .fill = fill,
    .draw = draw,
};
