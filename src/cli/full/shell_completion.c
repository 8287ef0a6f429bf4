/* Shell completions, from the tables of commands and options. */
#include "cli/full/shell_completion.h"

#include <stdio.h>
#include <string.h>

#include "cli/option_help.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/completion.h"
#include "runtime/io/builtin.h"
#include "runtime/io/print.h"
#include "systems/adapters.h"

/* Prints the first `kept` bytes of `typed` and then `word`, if that completes `typed`.  Appends a
 * tab and `help` unless that is NULL. */
static void offer(const char *typed, size_t kept, const char *word, const char *help) {
    if (text_starts_with(word, typed + kept))
        print(stdout, help != NULL ? "%.*s%s\t%s\n" : "%.*s%s\n", (int)kept, typed, word, help);
}

static void offer_builtins(const char *typed, const struct builtin *rows, int count) {
    for (int i = 0; i < count; i++)
        offer(typed, 0, rows[i].name, rows[i].title);
}

/* Returns the option named by `word` (up to any "=") if it takes a value, or NULL. */
static const struct option_row *option_with_value(const struct subcommand *command,
                                                  const char *word) {
    const struct option_row *row =
        subcommand_find_option(command, text_temp("%.*s", (int)strcspn(word, "="), word));
    return row != NULL && row->argument[0] != '\0' ? row : NULL;
}

/* Offers an option's values.  `value_offset` is the start of the value in `typed`, which may be
 * "--option=value". */
static enum completion offer_values(const struct option_row *row, const char *typed,
                                    size_t value_offset) {
    const char *words[OPTION_CHOICES_MAX];
    for (int i = 0, count = option_row_get_choices(row, words); i < count; i++)
        offer(typed, value_offset, words[i], NULL);
    if (text_equal(row->argument, "SETTINGS")) { /* e.g. quorum=majority,lea */
        struct completions found = { .count = 0 };
        completion_find(SYNTAX_SETTINGS, typed + value_offset, strlen(typed + value_offset),
                        NODES_MAX, &found);
        for (int i = 0; i < found.count; i++)
            offer(typed, value_offset + found.start, found.word[i], NULL);
    }

    const bool is_path = text_equal(row->argument, "FILE") || text_equal(row->argument, "DIR");
    return is_path ? COMPLETE_FILES : COMPLETE_NOTHING;
}

/* Offers setting names or values for the item after the last comma of a --set. */
static enum completion offer_settings(const struct subcommand *command, const char *typed,
                                      size_t value_offset) {
    const char *comma = strrchr(typed, ',');
    const char *item = comma != NULL ? comma + 1 : typed + value_offset;
    const size_t kept = (size_t)(item - typed);
    const struct option_row *rows[OPTIONS_MAX];

    for (int i = 0, count = subcommand_get_options(command, rows); i < count; i++) {
        const struct option_row *row = rows[i];
        if (!row->is_setting)
            continue;

        const char *start = text_temp("%s=", row->name);
        if (text_starts_with(item, start))
            return offer_values(row, typed, kept + strlen(start));
        offer(typed, kept, row->argument[0] != '\0' ? start : row->name, row->help);
    }

    return COMPLETE_NOTHING;
}

/* Offers a command's operands, and also the command names if `is_first`. */
static enum completion offer_operands(const struct subcommand *command, const char *typed,
                                      bool is_first) {
    const char *word, *help;
    for (int i = 1; is_first && command_set.list[i] != NULL; i++)
        offer(typed, 0, command_set.list[i]->name, command_set.list[i]->summary);
    if (is_first && typed[0] == '\0')
        return COMPLETE_NOTHING; /* the command names already fill a screen */
    for (int i = 0; command->operand_choice != NULL && command->operand_choice(i, &word, &help);
         i++)
        offer(typed, 0, word, help);
    if ((command->operand_traits & OPERANDS_SCENARIOS) != 0)
        offer_builtins(typed, builtins, builtin_count);
    if (command->takes_program || command->wraps_command)
        offer_builtins(typed, systems, system_count);

    return (command->operand_traits & OPERANDS_FILES) != 0 ? COMPLETE_FILES : COMPLETE_NOTHING;
}

static enum completion offer_second_operands(const struct subcommand *command, const char *first,
                                             const char *typed) {
    const char *word, *help;
    for (int i = 0; command->second_operand_choice(first, i, &word, &help); i++)
        offer(typed, 0, word, help);
    return COMPLETE_NOTHING;
}

enum completion completion_print(const char *line) {
    /* `typed` is the word at the cursor.  `in_program` is true if that is an argument of the
     * program after `--`. */
    const struct subcommand *command = command_set.list[0];
    const char *previous = "", *typed = "";
    char buffer[4096], *rest = buffer;
    bool in_program = false;
    int count = 0;
    if (!text_copy_exact(buffer, sizeof buffer, line))
        return COMPLETE_FILES; /* only a list of files is this long */

    while (rest != NULL) {
        const char *word = strsep(&rest, " ");
        if (*word == '\0' && rest != NULL)
            continue;
        /* `previous` is still two words before `word` here. */
        in_program |=
            (command->takes_program || command->wraps_command) && text_equal(previous, "--");
        previous = typed;
        typed = word;
        /* The second word selects the command, once it is complete. */
        if (++count == 2 && rest != NULL && subcommand_find(word) != NULL)
            command = subcommand_find(word);
    }

    if (in_program)
        return COMPLETE_FILES;
    if (command->wraps_command && text_equal(previous, "--"))
        return COMPLETE_COMMANDS;
    /* The first word after `--` is an example program, a real system, or any command. */
    if (command->takes_program && text_equal(previous, "--")) {
        offer_builtins(typed, example_programs, example_program_count - HIDDEN_EXAMPLE_PROGRAMS);
        offer_builtins(typed, systems, system_count);
        return typed[0] != '\0' ? COMPLETE_COMMANDS : COMPLETE_FILES;
    }

    /* The value of an option is either the next word or follows after "=". */
    const struct option_row *row = option_with_value(command, previous);
    size_t value_offset = 0;
    if (row == NULL && strchr(typed, '=') != NULL) {
        row = option_with_value(command, typed);
        value_offset = strcspn(typed, "=") + 1;
    }

    if (row != NULL && row->type == TAKES_SETTINGS)
        return offer_settings(command, typed, value_offset);
    if (row != NULL)
        return offer_values(row, typed, value_offset);
    /* `count` includes the program's name, so 2 means the first word after it. */
    if (typed[0] != '-' && count > 3 && command->second_operand_choice != NULL)
        return offer_second_operands(command, previous, typed);
    if (typed[0] != '-')
        return offer_operands(command, typed, count == 2);

    const struct option_row *rows[OPTIONS_MAX];
    count = subcommand_get_options(command, rows);
    for (int i = 0; i < count; i++) {
        struct text help = text_local(OPTION_HELP_BYTES);
        option_help_append(command, rows[i], &help);
        if (!rows[i]->is_setting)
            offer(typed, 0, text_temp("--%s", rows[i]->name), help.data);
    }

    return COMPLETE_NOTHING;
}
