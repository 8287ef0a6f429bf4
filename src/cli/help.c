/* Formats --help and the reference part of the man page. */
#include "cli/help.h"

#include <stdio.h>
#include <string.h>

#include "cli/option_help.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/pager.h"
#include "cli/subcommands.h"
#include "cli/topic_list.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/election/rules.h"
#include "core/scenario/setting.h"
#include "core/trace/property.h"
#include "runtime/io/builtin.h"
#include "runtime/io/manual.h"
#include "runtime/io/print.h"
#include "tui/reference.h"

enum { COMMAND_COLUMNS = 13, OPTION_COLUMNS = 21, DESCRIPTION_COLUMNS = 57 };

/* ---- lists ---- */

void help_print_properties(struct manual *out) {
    for (enum property i = 0; i < property_count_in_use(); i++)
        manual_print_row(out, property_name(i), property_info(i)->help);
}

void help_print_rules(struct manual *out) {
    for (enum rule i = 0; i < RULE_COUNT; i++) {
        struct text description = text_local(200);
        text_appendf(&description, "%s; this ", rule_table[i].change);
        text_append(&description, rule_table[i].symptom);
        manual_print_row(out, rule_table[i].name, description.data);
    }
}

static void print_option(struct manual *out, const struct subcommand *command,
                         const struct option_row *row) {
    struct text name = text_local(60), help = text_local(OPTION_HELP_BYTES);
    option_row_append_syntax(row, &name);
    option_help_append(command, row, &help);

    /* Omit a long default; `list settings` shows it. */
    const bool is_too_long = row->type == TAKES_SETTING && help.length > DESCRIPTION_COLUMNS;
    manual_print_row(out, name.data, is_too_long ? row->help : help.data);
}

/* ---- --help ---- */

/* Options that --help lists by name only, so that it fits on one screen. */
static const struct brief_group {
    const char *label;
    const char *names; /* each name has a space on both sides */
} brief_groups[] = {
    { "As in `run`: ", "" }, /* the dashboard's settings */
    { "Your own election (ringleader help embedded): ", " state client works begins ends names " },
    { "Your own service (ringleader help locks): ", " store store-nodes every lease " },
    { "Display: ", " size ascii theme " },
    { "Also: ", " force help version " },
};

/* Returns the brief group of an option, or NULL if the option gets its own line. */
static const struct brief_group *group_of(const struct subcommand *command,
                                          const struct option_row *row) {
    if (command == &cmd_dashboard && row->type == TAKES_SETTING && row->min != SETTING_NODES)
        return &brief_groups[0];
    /* Ports matter mainly to the commands that leave a cluster to the user. */
    if (command->has_verdict && row->type == TAKES_SETTING &&
        setting_info_of((enum setting)row->min)->type == VALUE_PORTS)
        return &brief_groups[COUNT_OF(brief_groups) - 1];

    for (size_t i = 0; i < COUNT_OF(brief_groups); i++) {
        if (strstr(brief_groups[i].names, text_temp(" %s ", row->name)) != NULL)
            return &brief_groups[i];
    }

    return NULL;
}

/* Prints the options in `group`, or those in no group if it is NULL. */
static void print_group(struct manual *out, const struct subcommand *command,
                        const struct brief_group *group) {
    const struct option_row *rows[OPTIONS_MAX];
    struct text names = text_local(OPTION_HELP_BYTES);
    for (int i = 0, count = subcommand_get_options(command, rows); i < count; i++) {
        const struct option_row *row = rows[i];
        if (row->is_setting || group_of(command, row) != group)
            continue;

        if (group == NULL) {
            print_option(out, command, row);
            continue;
        }

        text_appendf(&names, "%s--%s", names.length > 0 ? ", " : "", row->name);
        if (row->letter != '\0')
            text_appendf(&names, " (-%c)", row->letter);
        if (row->argument[0] != '\0' && group != &brief_groups[0])
            text_appendf(&names, " %s", row->argument);
    }

    if (group != NULL && names.length > 0)
        manual_print_wrapped(out, "  ", text_temp("%s%s", group->label, names.data));
}

static void print_introduction(struct manual *out, const struct subcommand *command) {
    const char *text = help_text(command == &cmd_dashboard ? "dashboard" : command->name);
    manual_print_paragraphs(out, text != NULL ? text : text_temp("%s\n", command->summary));
}

static void print_commands(struct manual *out) {
    out->name_width = COMMAND_COLUMNS;
    manual_print_heading(out, "Commands (for options: ringleader COMMAND --help)");
    for (int i = 1; command_set.list[i] != NULL; i++)
        manual_print_row(out, command_set.list[i]->name, command_set.list[i]->summary);
}

void help_print_contents(struct manual *out) {
    manual_print_paragraphs(out, help_text("contents"));
    print_commands(out);

    manual_print_heading(out, "The manual (ringleader help PAGE)");
    for (int i = 0; i < manual_page_count; i++)
        manual_print_row(out, manual_pages[i].name, manual_pages[i].title);
}

void help_print_command(struct manual *out, const struct subcommand *command) {
    const char *program =
        command == &cmd_dashboard ? " [-- PROGRAM...]" : " [SYSTEM | -- PROGRAM...]";
    manual_print_wrapped(out, "Usage: ",
                         text_temp("%s [OPTIONS]%s%s%s", subcommand_invocation(command).data,
                                   command->operands[0] != '\0' ? " " : "", command->operands,
                                   command->takes_program ? program : ""));
    print_introduction(out, command);
    if (command == &cmd_dashboard)
        print_commands(out);

    out->name_width = OPTION_COLUMNS;
    manual_print_heading(out, "Options");
    print_group(out, command, NULL);
    for (size_t i = 0; i < COUNT_OF(brief_groups); i++)
        print_group(out, command, &brief_groups[i]);

    if (command->has_verdict)
        manual_print_wrapped(
            out, "Exit codes: ", "0 pass, 1 failure, 2 bad usage, 3 inconclusive, 4 system error");
}

int help_show(const struct subcommand *command) {
    struct pager pager;
    pager_open(&pager);
    help_print_command(&pager.manual, command);
    pager_close(&pager);
    return EXIT_PASS;
}

static bool is_first_of_its_subject(int nth, const char *subject) {
    struct fault_help earlier;
    while (nth-- > 0 && command_set.get_fault(nth, &earlier)) {
        if (text_equal(earlier.subject, subject))
            return false;
    }

    return true;
}

void help_print_faults(struct manual *out) {
    struct fault_help first, fault;
    for (int i = 0; command_set.get_fault(i, &first); i++) {
        if (!is_first_of_its_subject(i, first.subject))
            continue;

        manual_print_heading(out, text_temp("The rows of `survey` for %s", first.subject));
        for (int k = i; command_set.get_fault(k, &fault); k++) {
            if (text_equal(fault.subject, first.subject))
                manual_print_row(out, fault.name, fault.description);
        }
    }
}

/* ---- the man page ---- */

static void print_reference(struct manual *out, const struct subcommand *command) {
    const struct option_row *rows[OPTIONS_MAX];
    const int count = subcommand_get_options(command, rows) - 2; /* not --help and --version */
    struct text settings = text_local(OPTION_HELP_BYTES);
    print(out->out, "\n## %s %s\n", subcommand_invocation(command).data, command->operands);
    print_introduction(out, command);

    for (int i = 0; i < count; i++) {
        if (rows[i]->is_setting)
            continue;

        if (rows[i]->type == TAKES_SETTING)
            text_appendf(&settings, " `--%s`", rows[i]->name);
        else
            print_option(out, command, rows[i]);
    }

    if (settings.length > 0)
        print(out->out, "\nSee SETTINGS for:%s\n", settings.data);
}

void help_print_reference(struct manual *out) {
    out->is_markdown = true;
    out->line_width = 0;
    /* The first heading is printed directly, so the next block needs a blank line before it. */
    out->has_output = true;

    fputs("# COMMANDS\n", out->out);
    manual_print_paragraphs(out, "Every command accepts --help and --version.\n");
    for (int i = 0; command_set.list[i] != NULL; i++)
        print_reference(out, command_set.list[i]);

    fputs("\n# SETTINGS\n", out->out);
    topic_list_print(&settings_list, ALL_TOPICS, out);
    fputs("\n# SCENARIOS\n", out->out);
    topic_list_print(&statements_list, ALL_TOPICS, out);
    fputs("\n# FAULTS\n", out->out);
    help_print_faults(out);
    fputs("\n# KEYS\n", out->out);
    reference_print_keys(out);

    fputs("\n# EXIT STATUS\n", out->out);
#define X(symbol, number, help) manual_print_row(out, #number, help);
    EXIT_CODES(X)
#undef X
    manual_print_row(out, "128+n", "ended by signal n");
}
