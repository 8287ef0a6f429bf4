/* The text of --help and the reference part of the man page, both made from the tables of commands,
 * options and settings. */
#include "cli/help.h"

#include <stdio.h>
#include <string.h>

#include "cli/option_help.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/pager.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/scenario/condition.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/property.h"
#include "core/trace/subject_trace.h"
#include "runtime/io/builtin.h"
#include "runtime/io/manual.h"
#include "runtime/io/print.h"
#include "tui/reference.h"

/* In a command's file of assets/help, this separates the introduction from the notes. */
#define NOTES_MARK "\n---\n"

/* The headings under which --help lists options, by what they are used for.  The first group has
 * all that no other one names.  The settings of subjects bring their headings along. */
static const struct {
    const char *title;
    const char *names; /* with a blank on both sides of each */
} groups[] = {
    { "Options", "" },
    { "The cluster", " nodes seed engine hop ring speed " },
    { "Faults, and how often each may happen",
      " kills pauses losses duplicates late partitions cuts resigns " },
    { HEADING_CHECKED, " max-outage recover overlap voters require strict "
                       "strict-liveness stable property liveness " },
    { "Limits of the search", " states memory time terms channel " },
    { "Output", " format report trace logs out record notes force quiet verbose no-shrink " },
    { "The screen", " size view no-color ascii theme " },
    { "Reading logs", " system group timeout rules explain " },
    { "For the built-in election",
      " quorum heartbeat lease vote-timeout pre-vote-interval hop-timeout drift break unsafe "
      "clocks start between-ticks " },
    { "For your own program (ringleader help nodes)",
      " names leader-sends tell tells whole-answers " },
    { "Help", " help version " },
};

static void put_setting(struct manual *out, enum setting setting) {
    const struct setting_info *row = setting_row(setting);
    struct text text = text_local(OPTION_HELP_BYTES);
    text_add(&text, row->help);
    option_help_add_setting_default(NULL, setting, &text);
    manual_row(out, text_temp("%s %s", row->word, row->argument), text.data);
}

void help_statements(struct manual *out) {
    for (enum setting i = 0; i < settings_count(); i++)
        put_setting(out, i);

    const struct command_info *command;
    for (int i = 0; (command = subjects_command(i)) != NULL; i++)
        manual_row(out, command->syntax, command->help);
    for (int i = 0; statement_help[i][0] != NULL; i++)
        manual_row(out, statement_help[i][0], statement_help[i][1]);

    const struct condition_info *condition;
    for (int i = 0; (condition = subjects_condition(i)) != NULL; i++)
        manual_row(out, condition->syntax, text_temp("CONDITION: %s", condition->help));
    for (int i = 0; statement_context_help[i][0] != NULL; i++)
        manual_row(out, statement_context_help[i][0], statement_context_help[i][1]);
}

void help_policies(struct manual *out) {
    for (enum quorum_policy i = 0; i < QUORUM_COUNT; i++)
        manual_row(out, quorum_table[i].name, quorum_table[i].help);
}

void help_properties(struct manual *out) {
    for (enum property i = 0; i < properties_in_use(); i++)
        manual_row(out, text_temp("%-4s %s", property_name(i), property_info(i)->title),
                   property_info(i)->help);
}

/* Says how it shows that a rule is broken.  `caught` is a list of properties, such as "S1/S3", or
 * words such as "livelock". */
static void add_symptom(const char *caught, struct text *out) {
    bool is_property = false;
    for (enum property i = 0; i < properties_in_use(); i++) {
        if (strstr(caught, property_name(i)) == NULL)
            continue;

        text_addf(out, "%s %s (%s)", is_property ? " or" : "violates", property_name(i),
                  property_info(i)->title);
        is_property = true;
    }

    if (!is_property)
        text_add(out, text_equal(caught, "livelock") ? "causes a livelock" : "makes terms rise");
}

void help_rules(struct manual *out) {
    for (enum rule i = 0; i < RULE_COUNT; i++) {
        struct text words = text_local(200);
        text_addf(&words, "%s; this ", rule_table[i].change);
        add_symptom(rule_table[i].caught, &words);
        manual_row(out, rule_table[i].name, words.data);
    }
}

/* Writes the row of an option, as "-n, --nodes N" and its help.  An option without help shows
 * the words that it accepts. */
static void put_option(struct manual *out, const struct subcommand *command,
                       const struct option_row *row) {
    struct text name = text_local(60), help = text_local(OPTION_HELP_BYTES);
    text_add(&name, row->letter != '\0' ? text_temp("-%c, ", row->letter) : "    ");
    text_addf(&name, "--%s%s%s", row->name, row->argument[0] != '\0' ? " " : "", row->argument);
    option_help_add(command, row, &help);
    manual_row(out, name.data, help.data);
}

static const char *heading_of(const struct option_row *row) {
    if (row->type == TAKES_SETTING && setting_row((enum setting)row->min)->heading != NULL)
        return setting_row((enum setting)row->min)->heading;

    for (size_t i = 1; i < COUNT_OF(groups); i++) {
        if (strstr(groups[i].names, text_temp(" %s ", row->name)) != NULL)
            return groups[i].title;
    }

    return groups[0].title;
}

/* The options of a command, each with its heading, or with NULL once it is written. */
struct grouped_options {
    const struct subcommand *command;
    const struct option_row **rows;
    const char *heading[OPTIONS_MAX];
    int count;
};

static void put_group(struct manual *out, struct grouped_options *options, const char *heading) {
    bool has_head = false;
    for (int i = 0; i < options->count; i++) {
        if (options->heading[i] == NULL || !text_equal(options->heading[i], heading))
            continue;

        if (!has_head)
            manual_head(out, heading);
        has_head = true;
        put_option(out, options->command, options->rows[i]);
        options->heading[i] = NULL;
    }
}

/* Writes the options under the headings of their groups.  A group of one is not worth a heading,
 * and may be a namesake, so its option joins the first group. */
static void put_options(struct manual *out, const struct subcommand *command,
                        const struct option_row **rows, int count) {
    struct grouped_options options = { .command = command, .rows = rows, .count = count };
    for (int i = 0; i < count; i++)
        options.heading[i] = heading_of(rows[i]);

    for (int i = 0; i < count; i++) {
        int members = 0;
        for (int j = 0; j < count; j++)
            members += text_equal(options.heading[i], options.heading[j]);
        if (members == 1)
            options.heading[i] = groups[0].title;
    }

    /* The headings of subjects come before the last group, the most special one first. */
    const size_t last = COUNT_OF(groups) - 1;
    for (size_t i = 0; i < last; i++)
        put_group(out, &options, groups[i].title);
    for (enum setting i = settings_count() - 1; i >= SETTING_OWN; i--) {
        if (setting_row(i)->heading != NULL)
            put_group(out, &options, setting_row(i)->heading);
    }
    put_group(out, &options, groups[last].title);
}

/* Writes what a command does, with examples: its file in assets/help up to NOTES_MARK. */
static void put_introduction(struct manual *out, const struct subcommand *command) {
    const char *text = help_text(command->name);
    if (text == NULL) {
        manual_lines(out, text_temp("%s\n", command->summary));
        return;
    }

    struct text introduction = text_local(4096);
    const char *mark = strstr(text, NOTES_MARK);
    text_add_n(&introduction, text, mark != NULL ? (size_t)(mark + 1 - text) : strlen(text));
    manual_lines(out, introduction.data);
}

/* Writes what follows a command's options, in --help and in the man page: the rest of its file in
 * assets/help, the words that its operand can be, and its own tables. */
static void put_notes(struct manual *out, const struct subcommand *command) {
    const char *word, *help, *text = help_text(command->name);
    if (text != NULL && strstr(text, NOTES_MARK) != NULL)
        manual_lines(out, strstr(text, NOTES_MARK) + strlen(NOTES_MARK));

    for (int i = 0; command->operand_word != NULL && command->operand_word(i, &word, &help); i++) {
        if (i == 0)
            manual_lines(out, "The argument can be one of these:\n");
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

/* Writes the overview.  It is laid out by hand to fit one screen of 80x24. */
static void put_overview(struct manual *out) {
    print_lines(out->out, help_text("overview"));
    out->begun = true;
}

void help_contents(struct manual *out) {
    out->width = 13;
    manual_lines(out, help_text("contents"));
    manual_head(out, "Commands (for options: ringleader COMMAND --help)");
    for (const struct subcommand *const *command = command_set.list; *command != NULL; command++)
        manual_row(out, (*command)->name, (*command)->summary);
    manual_row(out, COURSE_WORD, COURSE_SUMMARY);

    manual_head(out, "The manual (ringleader help PAGE)");
    for (int i = 0; i < manual_page_count; i++)
        manual_row(out, manual_pages[i].name, manual_pages[i].title);
}

void help_command(struct manual *out, const struct subcommand *command) {
    const struct option_row *rows[OPTIONS_MAX];
    const int count = subcommand_options(command, rows);
    out->width = 26;
    manual_wrap(out, "Usage: ",
                text_temp("ringleader %s [OPTIONS]%s%s%s", command->name,
                          command->operands[0] != '\0' ? " " : "", command->operands,
                          command->takes_program ? " [-- PROGRAM...]" : ""));
    put_introduction(out, command);
    put_options(out, command, rows, count);

    bool has_durations = false;
    for (int i = 0; i < count; i++)
        has_durations |= text_equal(rows[i]->argument, "DUR");
    if (has_durations)
        manual_lines(out, "DUR is " DURATION_SYNTAX ".\n");

    /* Explain the policies if the command takes --quorum. */
    if ((command->settings & SETTING_BIT(QUORUM)) != 0) {
        manual_head(out, "POLICY, whose votes a leader needs");
        help_policies(out);
    }

    if (strstr(command->operands, "SCENARIO") != NULL)
        manual_lines(out, "SCENARIO is a file, or one of `ringleader list scenarios`.\n");
    put_notes(out, command);
    if (command->has_verdict) {
        out->width = 8;
        manual_head(out, "Exit codes");
        put_exit_codes(out);
        if (subcommand_option(command, "--strict") != NULL)
            manual_lines(out, "\nA run that fails makes the exit code 1 only with --strict.\n");
    }
}

int help_show(const struct subcommand *command) {
    struct pager pager;
    pager_open(&pager);
    if (command != NULL)
        help_command(&pager.manual, command);
    else
        put_overview(&pager.manual);

    return pager_close(&pager);
}

/* Writes a command's section of the reference, as Markdown.  Settings are only named here; they
 * are described once, with the statements. */
static void put_reference(struct manual *out, const struct subcommand *command) {
    const struct option_row *rows[OPTIONS_MAX];
    const int count = subcommand_options(command, rows) - 2; /* not --help and --version */
    struct text settings = text_local(600);
    print(out->out, "\n## ringleader %s %s\n", command->name, command->operands);
    put_introduction(out, command);

    for (int i = 0; i < count; i++) {
        if (rows[i]->type == TAKES_SETTING)
            text_addf(&settings, " `--%s`", rows[i]->name);
        else
            put_option(out, command, rows[i]);
    }

    if (settings.length > 0)
        print(out->out, "\nSettings, see SCENARIOS:%s\n", settings.data);
    put_notes(out, command);
}

void help_reference(struct manual *out) {
    out->markdown = true;
    out->columns = 0;
    /* The first heading is printed here, so what follows is set off by a blank line. */
    out->begun = true;

    fputs("# COMMANDS\n", out->out);
    manual_lines(out, "Each takes --help and --version. DUR is " DURATION_SYNTAX ".\n");
    for (const struct subcommand *const *command = command_set.list; *command != NULL; command++)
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
