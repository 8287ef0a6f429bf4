/* The `summary` command: shows a manual page or section, a command's options, or search results. */
#include <stdio.h>
#include <string.h>

#include "cli/help.h"
#include "cli/manual_sections.h"
#include "cli/options.h"
#include "cli/pager.h"
#include "cli/subcommands.h"
#include "core/base/text.h"
#include "core/trace/property.h"
#include "runtime/io/builtin.h"
#include "runtime/io/manual.h"
#include "runtime/io/print.h"
#include "runtime/session/catalog.h"
#include "runtime/session/diagnostics.h"
#include "core/base/error.h"
#include "tui/reference.h"

enum { TOPIC_BYTES = 200, KEY_COLUMNS = 13 };

static bool get_fault(int nth, struct fault_help *out) {
    return command_set.get_fault != NULL && command_set.get_fault(nth, out);
}

/* Gets the name and summary of topic `index`: manual pages, commands, and then the rows of
 * `survey`.  Returns false past the last topic. */
static bool get_topic(int index, const char **name, const char **summary) {
    if (index < manual_page_count) {
        *name = manual_pages[index].name;
        *summary = manual_pages[index].title;
        return true;
    }

    /* Skip the dashboard, the unnamed first entry.  The list ends with NULL. */
    index -= manual_page_count;
    for (const struct subcommand *const *command = command_set.list + 1; *command != NULL;
         command++) {
        *name = (*command)->name;
        *summary = (*command)->summary;
        if (index-- == 0)
            return true;
    }

    struct fault_help fault;
    if (!get_fault(index, &fault))
        return false;

    *name = fault.name;
    *summary = fault.description;
    return true;
}

static bool names_fault(const char *word, const struct fault_help *fault) {
    if (!text_starts_with(word, fault->name))
        return false;

    const char *rest = word + strlen(fault->name);
    uint64_t number = 0;
    return rest[0] == '\0' || (fault->is_numbered && rest[0] == '-' &&
                               text_parse_uint(rest + 1, strlen(rest + 1), &number) && number > 1);
}

/* Prints each row of `survey` that is called `word`.  Returns false if there is none. */
static bool print_faults(struct manual *out, const char *word) {
    struct fault_help fault;
    bool is_found = false;
    for (int i = 0; get_fault(i, &fault); i++) {
        if (!names_fault(word, &fault))
            continue;

        manual_print_paragraphs(out, text_temp("`%s` is a row of `survey` for %s. %s\n", word,
                                               fault.subject, fault.description));
        is_found = true;
    }

    if (is_found)
        manual_print_paragraphs(out, "`ringleader list faults` shows all rows.\n");
    return is_found;
}

/* Prints the property whose name or title is `word`.  Returns false if there is none. */
static bool print_property(struct manual *out, const char *word) {
    for (enum property i = 0; i < property_count_in_use(); i++) {
        const struct property_info *info = property_info(i);
        if (strcasecmp(word, info->name) != 0 && strcasecmp(word, info->title) != 0)
            continue;

        manual_print_paragraphs(
            out, text_temp("`%s` is the property that %s.\n\nA violation is reported as "
                           "\"%s\". `ringleader list properties` shows all properties.\n",
                           info->name, info->help, info->violation_label));
        return true;
    }

    return false;
}

static bool search_pages(struct manual *out, const char *word,
                         bool (*search)(FILE *, const struct builtin *, const char *)) {
    bool is_found = false;
    for (int i = 0; i < manual_page_count; i++)
        is_found |= search(out->out, &manual_pages[i], word);
    return is_found;
}

/* Prints the page, command or section that is called `word`.  Returns false if there is none. */
static bool print_named(struct manual *out, const char *word) {
    if (manual_page_find(word) != NULL) {
        print_lines(out->out, manual_page_find(word)->contents);
    } else if (subcommand_find(word) != NULL) {
        help_print_command(out, subcommand_find(word));
    } else if (text_equal(word, "keys")) {
        out->name_width = KEY_COLUMNS;
        reference_print_keys(out);
    } else {
        return sections_print_named(out->out, manual_page_find("glossary"), word) ||
               print_property(out, word) || search_pages(out, word, sections_print_named);
    }

    return true;
}

/* Prints the best match for `word`.  Returns false if the manual does not mention it. */
static bool print_topic(struct manual *out, const char *word) {
    const bool is_named = print_named(out, word);
    out->has_output |= is_named;
    const bool is_fault = print_faults(out, word);
    if (is_named)
        return true;

    if (is_fault)
        print(out->out, "\n");
    return search_pages(out, word, sections_print_mentions) || is_fault;
}

static int help_main(const struct options *options) {
    struct text word = text_local(TOPIC_BYTES);
    for (int i = 0; i < options->operand_count; i++) {
        text_append(&word, i > 0 ? " " : "");
        text_append(&word, options->operands[i]);
    }

    const struct catalog *catalog = catalog_in_use();
    const char *catalog_text = NULL;
    struct err_info info;
    const enum err err =
        catalog->help != NULL ? catalog->help(word.data, &catalog_text, &info) : ERR_NONE;
    if (err != ERR_NONE)
        return diagnostics_report(err, &info);

    struct pager pager;
    bool found = true;
    pager_open(&pager);
    if (word.length == 0)
        help_print_contents(&pager.manual);
    else if (catalog_text != NULL)
        print_lines(pager.manual.out, catalog_text);
    else
        found = print_topic(&pager.manual, word.data);

    pager_close(&pager);
    if (found)
        return EXIT_PASS;

    return diagnostics_usage_error(
        "help: no topic matches `%s`%s (`ringleader help` lists the pages)",
        text_excerpt(word.data, 60), subcommand_suggest(&cmd_help, word.data).data);
}

const struct subcommand cmd_help = {
    .name = "help",
    .operands = "[TOPIC...]",
    .operand_traits = OPERANDS_MANY,
    .summary = "show the manual, or look up a term",
    .operand_choice = get_topic,
    .main = help_main,
};
