/* The text of --help and the reference part of the man page, both made from the tables of
 * commands, options and settings.  A struct manual lays out rows as plain text or as Markdown.
 *
 * help_text() returns a built-in file of assets/help, or NULL. */
#include "commands/help.h"

#include <stdio.h>
#include <string.h>

#include "base/error.h"
#include "base/text.h"
#include "commands/option_row.h"
#include "commands/options.h"
#include "commands/subcommands.h"
#include "election/quorum.h"
#include "io/builtin.h"
#include "io/manual.h"
#include "io/print.h"
#include "scenario/setting.h"
#include "scenario/statement.h"
#include "tui/reference.h"

/* Writes a row for each setting and each statement of the scenario language. */
void help_statements(struct manual *out) {
#define X(symbol, member, type, word, letter, argument, help)                                      \
    manual_row(out, word " " argument, help);
    SETTINGS(X)
#undef X
    for (int i = 0; statement_help[i][0] != NULL; i++)
        manual_row(out, statement_help[i][0], statement_help[i][1]);
}

/* Writes a row for each quorum policy. */
void help_policies(struct manual *out) {
    for (enum quorum_policy i = 0; i < QUORUM_COUNT; i++)
        manual_row(out, quorum_table[i].name, quorum_table[i].help);
}

/* Writes the row of an option, as "-n, --nodes N" and its help.  An option without help shows
 * the words that it accepts. */
static void put_option(struct manual *out, const struct option_row *row) {
    struct text name = text_local(60), words = text_local(80);
    text_add(&name, row->letter != '\0' ? text_temp("-%c, ", row->letter) : "    ");
    text_addf(&name, "--%s%s%s", row->name, row->argument[0] != '\0' ? " " : "", row->argument);
    if (row->help == NULL)
        option_row_join_words(row, &words);
    manual_row(out, name.data, row->help != NULL ? row->help : words.data);
}

/* Writes what follows a command's options, in --help and in the man page: its text from
 * assets/help, the words that its operand can be, and its own tables. */
static void put_notes(struct manual *out, const struct subcommand *command) {
    const char *word, *help;
    if (help_text(command->name) != NULL)
        manual_lines(out, help_text(command->name));

    for (int i = 0; command->operand_word != NULL && command->operand_word(i, &word, &help); i++) {
        if (i == 0)
            manual_lines(out, "The operand is one of these:\n");
        manual_row(out, word, help);
    }

    if (command->more_help != NULL)
        command->more_help(out);
}

/* Writes a row for each exit code, with its meaning. */
static void put_exit_codes(struct manual *out) {
#define X(symbol, number, help) manual_row(out, #number, help);
    EXIT_CODES(X)
#undef X
    manual_row(out, "128+n", "ended by signal n");
}

/* Prints the help for the program as a whole: an introduction, the commands, and the pages of
 * the manual. */
static void put_overview(struct manual *out) {
    print_lines(stdout, help_text("overview"));
    manual_head(out, "Commands (for options: ringleader COMMAND --help)");
    for (const struct subcommand *const *command = subcommands; *command != NULL; command++)
        manual_row(out, text_temp("%-8s %s", (*command)->name, (*command)->operands),
                   (*command)->summary);

    manual_head(out, "The manual (ringleader help PAGE)");
    for (int i = 0; i < manual_page_count; i++)
        manual_row(out, manual_pages[i].name, manual_pages[i].title);
}

/* Prints a command's --help to stdout, or the overview if `command` is NULL.  Terms such as DUR
 * are explained only if the command uses them. */
void help_print(const struct subcommand *command) {
    /* `width` is that of the first column of a row.  `begun` says that text has come before, so
     * that a heading or paragraph is set off by a blank line. */
    struct manual out = { .out = stdout, .width = command != NULL ? 28 : 24, .begun = true };
    const struct option_row *rows[OPTIONS_MAX];
    bool has_durations = false;
    if (command == NULL) {
        put_overview(&out);
        return;
    }

    print(stdout, "Usage: ringleader %s [OPTIONS]%s%s\n\n  %s\n", command->name,
          command->operands[0] != '\0' ? " " : "", command->operands, command->summary);
    manual_head(&out, "Options");

    for (int i = 0, count = subcommand_options(command, rows); i < count; i++) {
        put_option(&out, rows[i]);
        has_durations |= text_equal(rows[i]->argument, "DUR");
    }

    if (has_durations)
        manual_lines(&out, "DUR is " DURATION_SYNTAX ".\n");
    /* Explain the policies if the command takes --quorum. */
    if ((command->settings & SETTING_BIT(QUORUM)) != 0) {
        manual_head(&out, "POLICY, whose votes a leader needs");
        help_policies(&out);
    }

    if (strstr(command->operands, "SCENARIO") != NULL)
        manual_lines(&out, "SCENARIO is a file, or a built-in one: ringleader list scenarios.\n");
    put_notes(&out, command);
    if (command->has_verdict) {
        manual_head(&out, "Exit codes");
        put_exit_codes(&out);
    }
}

/* Writes a command's section of the reference, as Markdown.  Settings are only named here; they
 * are described once, with the statements. */
static void put_reference(struct manual *out, const struct subcommand *command) {
    const struct option_row *rows[OPTIONS_MAX];
    const int count = subcommand_options(command, rows) - 2; /* not --help and --version */
    struct text settings = text_local(600);
    print(out->out, "\n## ringleader %s %s\n\n%s\n", command->name, command->operands,
          command->summary);

    for (int i = 0; i < count; i++) {
        if (rows[i]->type == TAKES_SETTING)
            text_addf(&settings, " `--%s`", rows[i]->name);
        else
            put_option(out, rows[i]);
    }

    if (settings.length > 0)
        print(out->out, "\nSettings, see SCENARIOS:%s\n", settings.data);
    put_notes(out, command);
}

/* Writes the whole reference as Markdown: commands, scenarios, keys and exit codes. */
void help_reference(struct manual *out) {
    out->markdown = true;
    /* The first heading is printed here, so what follows is set off by a blank line. */
    out->begun = true;

    fputs("# COMMANDS\n", out->out);
    manual_lines(out, "Each takes --help and --version. DUR is " DURATION_SYNTAX ".\n");
    for (const struct subcommand *const *command = subcommands; *command != NULL; command++)
        put_reference(out, *command);

    fputs("\n# SCENARIOS\n", out->out);
    manual_lines(out, help_text("statements"));
    help_statements(out);
    manual_head(out, "POLICY, whose votes a leader needs");
    help_policies(out);
    fputs("\n# KEYS\n", out->out);
    reference_keys(out);
    fputs("\n# EXIT STATUS\n", out->out);
    put_exit_codes(out);
}
