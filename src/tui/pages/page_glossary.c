/* The `:help` page: a searchable list of terms, commands and statements. */
#include "tui/pages/page_glossary.h"

#include <string.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/monitor.h"
#include "core/checker/unchecked.h"
#include "core/scenario/condition.h"
#include "core/scenario/statement.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "core/trace/subject_trace.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"
#include "tui/pages/page_help.h"
#include "tui/pages/page_prompt.h"
#include "tui/pages/page_search.h"
#include "tui/pages/pages.h"
#include "tui/widgets/key.h"
#include "tui/widgets/line_editor.h"
#include "tui/widgets/page.h"
#include "tui/widgets/sheet.h"

enum { NARROW_COLS = 60 }; /* below this, the labels get less space */

struct help {
    struct sheet *sheet;
    const char *heading; /* pending; written before the next matching entry */
    int entries, found;
};

/* Adds an entry, a label in `style` and its text, unless it does not match the search.
 * A pending heading is written first. */
static void add_entry(struct help *help, const char *label, enum style style, const char *text) {
    const char *all = text_temp("%s  %s", label, text);
    help->entries++;
    if (help->sheet->highlight != NULL && text_find(all, strlen(all), help->sheet->highlight) < 0)
        return;
    if (help->heading != NULL) {
        help->sheet->row += help->found > 0;
        sheet_add_line(help->sheet, STYLE_TITLE, help->heading);
        help->heading = NULL;
    }

    help->found++;
    sheet_add(help->sheet, style, label, STYLE_PLAIN, text);
}

/* Adds an entry for a prompt command as "SYNTAX: text", omitting the syntax if it is just the
 * word. */
static void add_syntax(struct help *help, const char *word, const char *syntax, const char *text) {
    add_entry(help, word, STYLE_KEY,
              text_equal(syntax, word) ? text : text_temp("%s: %s", syntax, text));
}

/* Adds the prose section `name`.  Its title lines become headings. */
static void add_prose(const struct dashboard *d, struct help *help, const char *name) {
    struct help_line line;
    char heading[HELP_TEXT_BYTES];

    for (const char *at = help_find_section(d, name); help_next_line(&at, &line);) {
        /* A heading is copied, because `line` is overwritten before add_entry() writes it. */
        if (line.style == STYLE_TITLE)
            help->heading = memcpy(heading, line.label, sizeof heading);
        else
            add_entry(help, line.label, line.style, line.text);
    }

    /* A heading without a matching entry must not appear above the next section. */
    help->heading = NULL;
}

/* Adds an entry for each property that applies to this run: how it was violated, why it cannot be
 * checked, or that it holds so far. */
static void add_properties(const struct dashboard *d, struct help *help) {
    const struct trace_header *header = &d->view->header;
    const struct unchecked unchecked = monitor_unchecked(&d->session->monitor, d->now_us);
    help->heading = "What is checked";

    for (enum property i = 0; i < PROPERTY_COUNT; i++) {
        const char *title = property_title(i);
        /* UNCHECKED_NONE means that the property was checked or does not apply; the last test
         * distinguishes these. */
        if (d->view->property[i].first_us != TIME_DISTANT_PAST)
            add_entry(help, "violated", STYLE_BAD, d->view->property[i].detail);
        else if (unchecked.reason[i] != UNCHECKED_NONE)
            add_entry(help, "not checked", STYLE_DIM,
                      text_temp("%s: %s", title, unchecked_text(&unchecked, unchecked.reason[i])));
        else if (property_applies(i, header->subject, header->cluster.policy))
            add_entry(help, "holds so far", STYLE_GOOD, title);
    }
}

static void add_statements(struct help *help) {
    help->heading = "Statements, typed after : or in a scenario";
    const struct command_info *command;
    for (int i = 0; (command = subjects_command_at(i)) != NULL; i++)
        add_syntax(help, command->keyword, command->syntax, command->help);
    /* Of the other statements, only `expect` also works at the prompt. */
    for (const struct syntax_help *row = statement_help; row->syntax != NULL; row++) {
        if (text_starts_with(row->syntax, "expect"))
            add_syntax(help, "expect", row->syntax, row->help);
    }

    help->heading = "Conditions of expect, wait and until";
    const struct condition_info *condition;
    for (int i = 0; (condition = subjects_condition_at(i)) != NULL; i++)
        add_syntax(help, condition->keyword, condition->syntax, condition->help);
}

static void add_prompt_commands(const struct dashboard *d, struct help *help) {
    help->heading = "Dashboard commands, typed after :";
    struct prompt_command command;
    for (int i = 0; prompt_command_at(d, i, &command); i++) {
        if (command.help != NULL)
            add_syntax(help, command.word, command.syntax, command.help);
    }
}

/* Fills the sheet.  For subjects other than the built-in election, lists the checked properties
 * instead of the election's terms. */
static void fill(const struct dashboard *d, struct sheet *sheet) {
    struct help help = { .sheet = sheet };
    add_prose(d, &help, "numbers");
    if (d->view->header.subject->has_known_rules)
        add_prose(d, &help, "glossary");
    else
        add_properties(d, &help);
    add_prompt_commands(d, &help);
    add_statements(&help);

    if (sheet->highlight == NULL)
        return;

    sheet->note = short_format("%d of %d match", help.found, help.entries);
    if (help.found == 0)
        sheet_add_line(sheet, STYLE_WARN,
                       text_temp("nothing here contains \"%s\"", sheet->highlight));
}

static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    enum { TITLE_COL = 3 };
    static const char prompt[] = "glossary /";
    const struct line_editor *search = &page_sheet_state(d, &glossary_page)->search;
    const bool typing = search_is_open_on(d, &glossary_page), searching = search->length > 0;
    struct sheet sheet = {
        .title = typing || searching ? text_temp("%s%s", prompt, search->text) : "glossary",
        .outer = draw_centred_rect(layout->body, SHEET_COLS),
        .margin = 1,
        .label_cols = cells->cols < NARROW_COLS ? 12 : 17,
        .highlight = searching ? search->text : NULL,
    };

    sheet_draw(d, &glossary_page, &sheet);
    if (typing)
        cells_set_reverse(cells, sheet.outer, 0, TITLE_COL + (int)strlen(prompt) + search->cursor,
                          1, true);
}

bool glossary_open(struct dashboard *d, const char *search) {
    page_open(d, &glossary_page);
    line_editor_set(&page_sheet_state(d, &glossary_page)->search, search);
    return true;
}

static const struct key_binding keys[] = {
    { "/", search_open, "search", .help = "show only matching lines" },
    {},
};

const struct page glossary_page = {
    .title = "Glossary",
    .kind = PAGE_SHEET,
    .passes_fault_keys = true,
    .keys = keys,
    .fill = fill,
    .draw = draw,
};
