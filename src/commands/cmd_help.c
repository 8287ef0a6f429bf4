/* `help`: a page of the manual, the options of a command, the meaning of a word, or the places
 * that mention it. */
#include <stdio.h>
#include <string.h>

#include "base/spelling.h"
#include "base/text.h"
#include "commands/glossary.h"
#include "commands/help.h"
#include "commands/markdown.h"
#include "commands/option_help.h"
#include "commands/option_row.h"
#include "commands/options.h"
#include "commands/pager.h"
#include "commands/subcommands.h"
#include "io/builtin.h"
#include "io/manual.h"
#include "io/print.h"
#include "run/setup.h"
#include "trace/property.h"
#include "tui/reference.h"

enum { TOPIC_BYTES = 200, SECTIONS_SHOWN_MAX = 12 };

/* Gives the name and summary of the nth topic, from 0: the pages of the manual, then the
 * commands.  Returns false after the last. */
static bool topic(int nth, const char **word, const char **help) {
    if (nth < manual_page_count) {
        *word = manual_pages[nth].name;
        *help = manual_pages[nth].title;
        return true;
    }

    /* The table of commands ends with NULL, and callers stop there. */
    const struct subcommand *command = subcommands[nth - manual_page_count];
    if (command == NULL)
        return false;

    *word = command->name;
    *help = command->summary;
    return true;
}

/* ---- searching ------------------------------------------------------------------------------- */

/* Does a command have an option that is described as this one is? */
static bool has_same_option(const struct subcommand *command, const struct option_row *row) {
    const struct option_row *own = subcommand_option(command, text_temp("--%s", row->name));
    if (own == NULL || own->help == NULL || row->help == NULL)
        return own == row;

    struct text own_help = text_local(OPTION_HELP_BYTES), help = text_local(OPTION_HELP_BYTES);
    option_help_add(NULL, own, &own_help);
    option_help_add(NULL, row, &help);
    return text_equal(own_help.data, help.data);
}

/* Offers each option once, with the commands that have it. */
static void search_options(struct manual *out) {
    manual_head(out, "Options");

    for (const struct subcommand *const *command = subcommands; *command != NULL; command++) {
        const struct option_row *rows[OPTIONS_MAX];
        for (int i = 0, count = subcommand_options(*command, rows); i < count; i++) {
            const struct subcommand *const *first = subcommands;
            while (first < command && !has_same_option(*first, rows[i]))
                first++;
            if (first < command)
                continue;

            struct text owners = text_local(300);
            for (const struct subcommand *const *owner = command; *owner != NULL; owner++) {
                if (has_same_option(*owner, rows[i]))
                    text_addf(&owners, "%s%s", owner == command ? " [" : ", ", (*owner)->name);
            }

            text_add(&owners, "]");
            help_option(out, NULL, rows[i], owners.data);
        }
    }
}

/* Offers the names and titles of `count` built-in scenarios, programs or systems. */
static void search_builtins(struct manual *out, const char *head, const struct builtin *rows,
                            int count) {
    manual_head(out, head);
    for (int i = 0; i < count; i++)
        manual_row(out, rows[i].name, rows[i].title);
}

/* Prints the rows of all the program's tables that mention out->wanted. */
static void search_tables(struct manual *out) {
    manual_head(out, "Commands");
    for (const struct subcommand *const *command = subcommands; *command != NULL; command++)
        manual_row(out, (*command)->name, (*command)->summary);

    search_builtins(out, "Real systems (ringleader -- NAME)", systems, system_count);
    search_builtins(out, "Node programs (ringleader -- NAME)", gallery,
                    gallery_count - GALLERY_HIDDEN);
    search_builtins(out, "Scenarios (ringleader run NAME)", builtins, builtin_count);
    search_builtins(out, "Scenarios for real systems (ringleader list systems)", system_scenarios,
                    system_scenario_count);
    search_options(out);

    manual_head(out, "Statements of a scenario");
    help_statements(out);
    manual_head(out, "Properties");
    help_properties(out);
    manual_head(out, "Rules of the built-in election (--break RULE)");
    help_rules(out);

    out->head_prefix = "Keys of the dashboard: ";
    reference_keys(out);
    out->head_prefix = NULL;
}

/* Lists the sections of a page that mention `word`, and adds their number to *count.  Beyond
 * SECTIONS_SHOWN_MAX they are only counted. */
static void search_page(struct manual *out, const struct builtin *page, const char *word,
                        int *count) {
    struct text section = text_local(TOPIC_BYTES);
    bool in_code = false, listed = false;

    for (const char *at = page->bytes, *end = at + page->length; at < end;) {
        size_t length;
        struct text line = text_local(2048);
        const char *begin = text_next_line(&at, end, &length);
        text_add_n(&line, begin, length);
        if (text_starts(line.data, "```"))
            in_code = !in_code;

        if (!in_code && line.data[0] == '#') {
            section = text_in(section.data, section.bytes);
            markdown_add_plain(&section, line.data + strspn(line.data, "# "));
            listed = false;
        }

        if (listed || text_starts(line.data, "<!--") || manual_mention(line.data, word) == NULL)
            continue;

        listed = true;
        if (*count == 0)
            manual_head(out, "Sections of the manual that mention it");
        if (++*count <= SECTIONS_SHOWN_MAX)
            manual_row(out, text_temp("ringleader help %s", page->name), section.data);
    }
}

/* Prints all that mentions `word`.  Returns false if nothing does. */
static bool search(struct manual *out, const char *word) {
    struct manual rows = *out;
    rows.wanted = word;
    search_tables(&rows);
    out->begun = rows.begun;

    int sections = 0;
    for (int i = 0; i < manual_page_count; i++)
        search_page(out, &manual_pages[i], word, &sections);
    if (sections > SECTIONS_SHOWN_MAX)
        manual_wrap(out, "  ", text_temp("... and %d more", sections - SECTIONS_SHOWN_MAX));

    return out->begun;
}

/* ---- the command ----------------------------------------------------------------------------- */

/* Prints what a property says, if `word` is its code or its title.  Returns whether it is. */
static bool put_property(struct manual *out, const char *word) {
    for (enum property i = 0; i < PROPERTY_COUNT; i++) {
        const struct property_info *info = &property_info[i];
        if (strcasecmp(word, info->name) != 0 && strcasecmp(word, info->title) != 0)
            continue;

        manual_lines(out,
                     text_temp("%s (%s) is the property that %s.\n\nA violation is reported as "
                               "\"%s\". `ringleader list properties` shows all properties.\n",
                               info->name, info->title, info->help, info->breach));
        return true;
    }

    return false;
}

/* Prints what is known about a topic.  Of several meanings a page comes first, then a command, an
 * entry of the glossary and a property.  Returns false if nothing mentions it. */
static bool put_topic(struct manual *out, const char *word) {
    const struct builtin *page = manual_page_find(word);
    const struct subcommand *command = subcommand_find(word);
    struct glossary_entry entry;

    if (page != NULL) {
        markdown_print(out, page->bytes, page->length);
    } else if (command != NULL) {
        help_command(out, command);
    } else if (glossary_find(word, &entry)) {
        markdown_print(out, entry.markdown, entry.bytes);
    } else if (!put_property(out, word)) {
        /* An option is searched for without its dashes, and in today's spelling. */
        const char *bare = spelling_current(word + strspn(word, "-"));
        out->width = 28;
        return bare[0] != '\0' && search(out, bare);
    }

    return true;
}

/* Prints the help on the topic that the operands name, or the long overview if there are none.
 * Returns the exit code. */
static int help_main(const struct options *options) {
    struct text word = text_local(TOPIC_BYTES);
    for (int i = 0; i < options->operand_count; i++) {
        text_add(&word, i > 0 ? " " : "");
        text_add(&word, options->operands[i]);
    }

    struct pager pager;
    bool found = true;
    pager_open(&pager);
    if (options->operand_count == 0)
        help_contents(&pager.manual);
    else
        found = put_topic(&pager.manual, word.data);

    const int code = pager_close(&pager);
    if (found)
        return code;

    /* subcommand_suggest() words a hint at a similar page or command, or returns "". */
    const char *hint = subcommand_suggest(&cmd_help, word.data);
    const char *term = glossary_nearest(word.data);
    if (hint[0] == '\0' && term != NULL)
        hint = did_you_mean(word.data, &term, 1);

    return setup_refuse(
        "help: there is nothing about `%.60s`%s (`ringleader help` lists the pages)", word.data,
        hint);
}

const struct subcommand cmd_help = {
    .name = "help",
    .operands = "[TOPIC...]",
    .summary = "show a page of the manual, a command's options, or what a word means",
    .operand_word = topic,
    .main = help_main,
};
