/* The command-line parser.  Every error is ERR_USAGE, with a message for the user in *info.
 *
 * Settings such as --nodes and --seed configure a run and may also appear in a scenario.  All other
 * options are stored by name.
 */
#include "cli/parse.h"

#include <getopt.h>
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/option_help.h"
#include "cli/option_row.h"
#include "cli/option_rules.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/reader.h"
#include "core/base/require.h"
#include "core/base/removed_words.h"
#include "core/base/text.h"
#include "core/election/quorum.h"
#include "core/scenario/setting.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "runtime/io/builtin.h"
#include "runtime/io/print.h"
#include "runtime/session/catalog.h"
#include "runtime/session/script_check.h"
#include "runtime/session/setup.h"
#include "runtime/session/subject_session.h"
#include "tui/tui_options.h"

/* ---- values ---------------------------------------------------------------------------------- */

/* Parses two numbers and a separator, such as "3..5".  Returns false unless both are in [min,
 * max]. */
static bool read_pair(const char *text, const char *separator, uint64_t min, uint64_t max,
                      uint64_t *left, uint64_t *right) {
    const char *end = strstr(text, separator);
    if (end == NULL)
        return false;

    const char *rest = end + strlen(separator);
    return text_parse_uint(text, (size_t)(end - text), left) &&
           text_parse_uint(rest, strlen(rest), right) && *left >= min && *left <= max &&
           *right >= min && *right <= max;
}

static bool read_number(const struct option_row *row, const char *text, uint64_t *out) {
    return text_parse_uint(text, strlen(text), out) && *out >= row->min && *out <= row->max;
}

/* Parses "A..B" or a single number.  Returns false unless A <= B and both are within the row's
 * bounds. */
static bool read_range(const struct option_row *row, const char *text, struct number_range *out) {
    if (read_pair(text, "..", row->min, row->max, &out->first, &out->last))
        return out->first <= out->last;

    if (!read_number(row, text, &out->first))
        return false;

    out->last = out->first;
    return true;
}

/* Parses value->text, a size such as "512M" or "4g", into value->bytes.  Returns false if it has
 * no unit, is 0, or overflows. */
static bool read_bytes(struct option_value *value) {
    static const char units[] = "KMGT";
    const size_t digits = strspn(value->text, "0123456789");
    const char letter = (char)(value->text[digits] & ~32);            /* in upper case */
    const char *unit = letter != '\0' ? strchr(units, letter) : NULL; /* a space also becomes \0 */
    if (unit == NULL || value->text[digits + 1] != '\0')
        return false;

    const int shift = 10 * (int)(unit - units + 1);
    if (!text_parse_uint(value->text, digits, &value->bytes))
        return false;
    if (value->bytes == 0 || value->bytes > UINT64_MAX >> shift)
        return false;

    value->bytes <<= shift;
    return true;
}

/* Parses value->text into the member for the row's type.  Returns false if it is invalid. */
static bool read_value(const struct option_row *row, struct option_value *value) {
    const char *text = value->text;
    int64_t us = 0;
    int choice = 0;
    char *end;

    /* If the row has choices, the text must be one of them; `choice` becomes its index. */
    while (option_row_choice(row, choice) != NULL &&
           !text_equal(option_row_choice(row, choice), text)) {
        if (option_row_choice(row, ++choice) == NULL)
            return false;
    }

    switch (row->type) {
    case TAKES_TEXT:
    case TAKES_TEXTS:
    case TAKES_SETTINGS:
    case TAKES_SETTING:
        return true;
    case TAKES_CHOICE:
        value->choice_index = (uint64_t)choice;
        return true;
    case TAKES_CHOICES:
        value->choice_bits |= UINT64_C(1) << choice;
        return true;
    case TAKES_PROPERTIES:
        /* The text was validated above.  The bit is the enum property, not the index of the choice;
         * "all" gives PROPERTY_COUNT. */
        value->choice_bits |= UINT64_C(1) << property_by_name(text);
        return true;
    case TAKES_NUMBER:
        return read_number(row, text, &value->number);
    case TAKES_RANGE:
        return read_range(row, text, &value->range);
    case TAKES_SHARD:
        return read_pair(text, "/", 1, UINT64_MAX, &value->shard.index, &value->shard.count) &&
               value->shard.index <= value->shard.count;
    case TAKES_SIZE:
        return read_pair(text, "x", 1, SCREEN_COLS_MAX, &value->size.columns, &value->size.rows) &&
               value->size.rows <= SCREEN_ROWS_MAX;
    case TAKES_DURATION:
        if (!text_parse_duration(text, strlen(text), &us))
            return false;
        value->duration_us = us;
        return us >= (int64_t)row->min && us <= STATEMENT_DURATION_MAX_US;
    case TAKES_SPEED: {
        const double speed = strtod(text, &end);
        /* The negated form also rejects NaN. */
        if (*end != '\0' || !(speed >= SPEED_MIN && speed <= SPEED_MAX))
            return false;
        value->speed_permille = (uint64_t)(speed * 1000 + 0.5);
        return true;
    }
    case TAKES_BYTES:
        return read_bytes(value);
    }

    UNREACHABLE();
}

static enum err reject_value(const struct option_row *row, const char *text,
                             struct err_info *info) {
    const char *choices[OPTION_CHOICES_MAX];
    const int count = option_row_get_choices(row, choices);
    struct text expected = text_local(500);
    if (count == 0 && text_has_decimal_comma(text, strlen(text)))
        return err_describe(info, ERR_USAGE, "%s%s: `%s`: " NO_DECIMAL_COMMA,
                            option_row_prefix(row), row->name, text_excerpt(text, 60));

    if (count > 0) {
        option_row_append_choices(row, &expected);
    } else if (row->type == TAKES_DURATION) {
        /* 1000000s is STATEMENT_DURATION_MAX_US. */
        text_appendf(&expected, "%s%s, to 1000000s", DURATION_SYNTAX,
                     row->min > 0 ? ", above 0" : "");
    } else if (row->type == TAKES_BYTES) {
        text_append(&expected, "a whole number above 0 and K, M, G or T (1500M, 4G)");
    } else if (row->type == TAKES_NUMBER && row->max == UINT64_MAX) {
        text_appendf(&expected, "a number from %" PRIu64 " upwards", row->min);
    } else if (row->type == TAKES_NUMBER) {
        text_appendf(&expected, "a number from %" PRIu64 " to %" PRIu64, row->min, row->max);
    } else {
        text_appendf(&expected, "%s: ", row->argument);
        option_help_append(NULL, row, &expected);
    }

    /* A very long list would crowd out the hint. */
    const struct line_text hint = did_you_mean(text, choices, count);
    if (row->list_name != NULL || (hint.data[0] != '\0' && expected.length > sizeof info->text / 2))
        return err_describe(
            info, ERR_USAGE, "%s%s: `%s` is unknown%s%s", option_row_prefix(row), row->name,
            text_excerpt(text, 60), hint.data,
            row->list_name != NULL
                ? text_temp(" (`ringleader list %s` shows them all)", row->list_name)
                : "");
    return err_describe(info, ERR_USAGE, "%s%s: `%s`; expected %s%s", option_row_prefix(row),
                        row->name, text_excerpt(text, 60), expected.data, hint.data);
}

struct option_value options_value(const struct options *self, const char *name) {
    for (int i = 0; i < self->value_count; i++) {
        if (text_equal(self->values[i].name, name))
            return self->values[i];
    }

    const struct option_row *row = subcommand_find_row(subcommand_find(self->command), name);
    if (row == NULL || row->default_value == NULL)
        return (struct option_value){};

    const bool uses_program_default =
        row->program_default != NULL && settings_have_command(&self->settings);
    struct option_value value = { .name = row->name,
                                  .text = uses_program_default ? row->program_default
                                                               : row->default_value };
    const bool is_valid = read_value(row, &value);
    ENSURE(is_valid);
    return value;
}

static enum err parse_list(const struct option_row *row, struct option_value *value,
                           struct err_info *info) {
    for (const char *at = value->text;; at++) {
        const int length = (int)strcspn(at, ",");
        struct option_value word = { .text = text_temp("%.*s", length, at) };
        if (!read_value(row, &word))
            return reject_value(row, word.text, info);

        value->choice_bits |= word.choice_bits;
        at += length;
        if (*at == '\0')
            return ERR_NONE;
    }
}

/* Stores one occurrence of an option.  Settings go to self->settings, and repeatable options
 * accumulate.  Returns ERR_USAGE if `text` is invalid. */
static enum err store_value(struct options *self, const struct option_row *row, const char *text,
                            struct err_info *info) {
    struct option_value value = { .name = row->name, .text = text };

    /* Start from the bits of earlier occurrences. */
    const bool is_list = row->type == TAKES_CHOICES || row->type == TAKES_PROPERTIES;
    if (is_list)
        value.choice_bits = options_choice_bits(self, row->name, 0);

    struct statement_error error;
    if (row->type == TAKES_SETTING) {
        const enum setting_type type = setting_info_of((enum setting)row->min)->type;
        const bool is_command = type == VALUE_COMMAND || type == VALUE_COMMANDS;
        struct text quoted = text_local(2 * PROGRAM_BYTES);
        const char *setting = is_command ? script_quote_if_path(text, &quoted) : text;
        if (settings_set(&self->settings, (enum setting)row->min, setting, &error))
            return is_command ? script_check_command(setting, info) : ERR_NONE;

        const bool is_single_node =
            row->min == SETTING_NODES && text_equal(text, "1") && self->program != NULL;
        return err_describe(info, ERR_USAGE, "%s%s: %s%s", option_row_prefix(row), row->name,
                            error.message,
                            is_single_node ? "; use --app for a single application" : "");
    }

    /* All values of this type go to one list, whatever the option's name. */
    if (row->type == TAKES_TEXTS) {
        if (self->repeated_count == OPTIONS_REPEATED_MAX)
            return err_describe(info, ERR_USAGE, "--%s: at most %d are allowed", row->name,
                                OPTIONS_REPEATED_MAX);
        self->repeated[self->repeated_count++] = text;
    }

    if (is_list) {
        const enum err err = parse_list(row, &value, info);
        if (err != ERR_NONE)
            return err;
    } else if (!read_value(row, &value)) {
        return reject_value(row, text, info);
    }

    /* A flag counts how often it is given, as in -vv. */
    if (row->argument[0] == '\0')
        value.number = options_number(self, row->name, 0) + 1;

    options_set(self, value);
    return ERR_NONE;
}

/* Stores an option, and records it as typed so that a command to reproduce the run can be
 * printed. */
static enum err add_option(struct options *self, const struct option_row *row, const char *text,
                           struct err_info *info) {
    if (self->given_count == PARSED_OPTIONS_MAX)
        return err_describe(info, ERR_USAGE, "a command takes at most %d options",
                            PARSED_OPTIONS_MAX);

    const enum err err = options_check_duplicate(self, row, text, info);
    if (err != ERR_NONE)
        return err;

    const struct subcommand *command = subcommand_find(self->command);
    const bool is_restricted =
        row->type == TAKES_SETTING && (command->restricted.settings >> row->min & 1) != 0;
    self->given[self->given_count++] = (struct parsed_option){
        .name = row->name,
        .value = text,
        .has_value = row->argument[0] != '\0',
        .is_setting = row->is_setting,
        .needs = is_restricted ? command->restricted.needs : row->needs,
    };
    return store_value(self, row, text, info);
}

/* ---- unknown names --------------------------------------------------------------------------- */

static void append_command_name(const struct subcommand *command, struct text *out) {
    text_append(out,
                command == &cmd_dashboard ? "the dashboard" : text_temp("`%s`", command->name));
}

/* Appends which other commands, if any, accept the option or setting `name`. */
static void append_accepting_commands(const struct subcommand *command, const char *name,
                                      struct text *out) {
    int count = 0, listed = 0;
    for (int i = 0; command_set.list[i] != NULL; i++)
        count += subcommand_find_row(command_set.list[i], name) != NULL;

    for (int i = 0; command_set.list[i] != NULL; i++) {
        const struct option_row *row = subcommand_find_row(command_set.list[i], name);
        if (row == NULL)
            continue;

        if (listed == 0)
            text_appendf(out, "%s%s is for ", option_row_prefix(row), name);
        text_append_separator(out, listed++, count, " and ");
        append_command_name(command_set.list[i], out);
    }

    if (count > 0) {
        text_append(out, ", not for ");
        append_command_name(command, out);
    }
}

/* Returns the option or setting whose name is closest to `name`, or NULL. */
static const struct option_row *nearest_row(const struct subcommand *command, const char *name) {
    const struct option_row *rows[OPTIONS_MAX];
    const char *names[OPTIONS_MAX];
    const int count = subcommand_get_options(command, rows);
    for (int i = 0; i < count; i++)
        names[i] = rows[i]->name;

    /* A single letter is too short to guess from. */
    const char *nearest = strlen(name) > 1 ? text_closest_match(name, names, (size_t)count) : NULL;
    return nearest != NULL ? subcommand_find_row(command, nearest) : NULL;
}

static const struct removed_word removed_options[] = {
    { "--beside", .new_name = "--compare" },
    { "--tell", .new_name = "--send" },
    { "--no-color", .instead = "use NO_COLOR=1 or `--theme mono`" },
    { .phrase = "--view" },
    {},
};

/* Rejects `typed`, an option with its dashes or a setting name, and suggests alternatives.  `value`
 * is its argument, or NULL. */
static enum err reject_name(const struct subcommand *command, const char *typed, const char *value,
                            struct err_info *info) {
    const char *name = typed + strspn(typed, "-");
    const struct option_row *same = subcommand_find_row(command, name);
    const struct option_row *suggestion = same != NULL ? same : nearest_row(command, name);
    const struct removed_word *removed =
        name > typed ? removed_word_find(removed_options, typed, strlen(typed))
                     : subjects_find_removed_setting(typed, strlen(typed));
    struct text message = err_info_begin(info);
    if (removed != NULL) {
        removed_word_describe(removed, &message);
        return ERR_USAGE;
    }

    if (same == NULL)
        append_accepting_commands(command, name, &message);

    const bool is_for_other_command = message.length > 0;
    if (!is_for_other_command)
        text_appendf(&message, "unknown %s `%s`", name > typed ? "option" : "setting",
                     text_excerpt(typed, 60));

    if (suggestion != NULL) {
        text_appendf(&message, "; did you mean `%s%s", option_row_prefix(suggestion),
                     suggestion->name);
        if (suggestion->is_setting && suggestion->argument[0] != '\0')
            text_appendf(&message, "=%s",
                         text_excerpt(value != NULL ? value : suggestion->argument, 60));
        text_append(&message, "`?");
    }

    if (same != NULL || is_for_other_command)
        return ERR_USAGE;

    if (command_set.unknown_hint != NULL && suggestion == NULL)
        text_appendf(&message, "; %s", command_set.unknown_hint);
    else if (name == typed)
        text_append(&message, " (ringleader list settings)");
    else
        text_appendf(&message, " (%s --help)", subcommand_invocation(command).data);
    return ERR_USAGE;
}

/* ---- --set ----------------------------------------------------------------------------------- */

/* Returns the row named at the start of `items`, or NULL. */
static const struct option_row *row_of_item(const struct subcommand *command, const char *items) {
    return subcommand_find_row(command, text_temp("%.*s", (int)strcspn(items, "=,"), items));
}

static bool takes_list(const struct option_row *row) {
    if (row->type == TAKES_SETTING)
        return setting_info_of((enum setting)row->min)->type == VALUE_LIST;
    return row->type == TAKES_CHOICES || row->type == TAKES_PROPERTIES;
}

/* Terminates the first item, and returns the rest or NULL.  A list value contains commas, so it
 * extends to the next setting name, as in "voters=A,B,hop=2ms".  No name begins with a digit, so
 * a decimal comma stays in its value, whose error names it. */
static char *split_item(const struct subcommand *command, char *items) {
    const struct option_row *row = row_of_item(command, items);
    char *comma = strchr(items, ',');
    while (comma != NULL && row != NULL &&
           (takes_list(row) ? row_of_item(command, comma + 1) == NULL
                            : comma[1] >= '0' && comma[1] <= '9'))
        comma = strchr(comma + 1, ',');
    if (comma == NULL)
        return NULL;

    *comma = '\0';
    return comma + 1;
}

/* Stores one "NAME=VALUE", or the "NAME" of a flag. */
static enum err parse_setting(struct options *self, const struct subcommand *command,
                              const char *item, struct err_info *info) {
    const size_t length = strcspn(item, "=");
    const char *name = text_temp("%.*s", (int)length, item);
    const char *value = item[length] == '=' ? item + length + 1 : NULL;
    const struct option_row *row = subcommand_find_row(command, name);

    if (length == 0)
        return err_describe(info, ERR_USAGE,
                            "--set: expected NAME=VALUE (ringleader list settings)");

    /* --lease is an option, but --set accepts it too, since it is often changed with the other
     * timers. */
    if (row == NULL || (!row->is_setting && row != option_of_setting(SETTING_LEASE)))
        return reject_name(command, name, value, info);
    if (value == NULL && row->argument[0] != '\0')
        return err_describe(info, ERR_USAGE, "`%s` needs a value: --set %s=%s", name, name,
                            row->argument);
    if (value != NULL && row->argument[0] == '\0')
        return err_describe(info, ERR_USAGE, "`%s` takes no value: --set %s", name, name);

    return add_option(self, row, value != NULL ? value : "", info);
}

static enum err parse_settings(struct options *self, const struct subcommand *command, char *items,
                               struct err_info *info) {
    enum err err = ERR_NONE;
    while (err == ERR_NONE && items != NULL) {
        const char *item = items;
        items = split_item(command, items);
        err = parse_setting(self, command, item, info);
    }

    return err;
}

/* ---- options --------------------------------------------------------------------------------- */

enum { LONG_OPTION = 256 }; /* getopt returns this plus the index of the row */

/* Handles one return value of getopt: '?' for an unknown option or an unexpected value, ':' for a
 * missing value.  Abbreviations count as unknown. */
static enum err handle_getopt_result(struct options *self, const struct subcommand *command,
                                     int result, char **argv, struct err_info *info) {
    const bool is_bad = result == '?' || result == ':';
    const int code = is_bad ? optopt : result;

    /* The option is two arguments back if its value was a separate argument. */
    char **word = &argv[optind - (!is_bad && optarg == argv[optind - 1] ? 2 : 1)];
    const char *equals = strchr(*word, '=');
    struct text typed = text_local(64);
    if (code > 0 && code < LONG_OPTION)
        text_appendf(&typed, "-%c", code);
    else
        text_append_n(&typed, *word, strcspn(*word, "="));

    const struct option_row *row = subcommand_find_option(command, typed.data);
    if (row == NULL)
        return reject_name(command, typed.data, equals != NULL ? equals + 1 : word[1], info);
    if (is_bad)
        return err_describe(info, ERR_USAGE, "`%s` %s value", typed.data,
                            result == ':' ? "needs a" : "takes no");
    if (row->type == TAKES_SETTINGS)
        return parse_settings(self, command, optarg, info);

    return add_option(self, row, optarg != NULL ? optarg : "", info);
}

/* Parses the options with getopt_long(); the remaining arguments become the operands.  Returns
 * ERR_USAGE at the first invalid option. */
static enum err parse_options(struct options *self, const struct subcommand *command, int argc,
                              char **argv, struct err_info *info) {
    const struct option_row *rows[OPTIONS_MAX];
    const int count = subcommand_get_options(command, rows);
    struct option longs[OPTIONS_MAX + 1] = {};
    struct text shorts = text_local(2 * OPTIONS_MAX + 2);
    text_append(&shorts, ":"); /* makes getopt distinguish a missing value from an unknown option */

    for (int i = 0; i < count; i++) {
        const bool has_value = rows[i]->argument[0] != '\0';
        longs[i] = (struct option){ rows[i]->name, has_value ? required_argument : no_argument,
                                    NULL, LONG_OPTION + i };
        if (rows[i]->letter != '\0')
            text_appendf(&shorts, "%c%s", rows[i]->letter, has_value ? ":" : "");
    }

    opterr = 0;
    optind = 0; /* 0, not 1: also resets getopt after a rejected command line */
    for (int result; (result = getopt_long(argc, argv, shorts.data, longs, NULL)) != -1;) {
        const enum err err = handle_getopt_result(self, command, result, argv, info);
        if (err != ERR_NONE)
            return err;
    }

    self->operands = argv + optind;
    self->operand_count = argc - optind;
    return ERR_NONE;
}

/* ---- the subject ---- */

/* Returns ERR_USAGE if a ringleader option follows the name of a catalog entry (a built-in system).
 * The entry would receive the option and fail to start. */
static enum err check_entry_options(char *const *arguments, int count, struct err_info *info) {
    if (catalog_find(arguments[0]) == NULL)
        return ERR_NONE;

    for (int i = 1; i < count; i++) {
        const char *name = text_temp(" %.*s ", (int)strcspn(arguments[i], "="), arguments[i]);
        if (strstr(catalog_in_use()->reserved_options, name) != NULL)
            return err_describe(info, ERR_USAGE,
                                "%s is an option of ringleader; put it before `-- %s`",
                                text_excerpt(arguments[i], 60), text_excerpt(arguments[0], 60));
    }

    return ERR_NONE;
}

static enum err set_program(struct options *self, char *const *arguments, int count,
                            struct err_info *info) {
    struct text command = text_local_exact(PROGRAM_BYTES);
    struct statement_error error;
    for (int i = 0; i < count; i++) {
        if (i > 0)
            text_append_char(&command, ' ');
        text_append_posix_quoted(&command, arguments[i]);
    }

    if (command.truncated)
        return err_describe(info, ERR_USAGE, "--: the program's command is longer than %d bytes",
                            PROGRAM_BYTES - 1);

    self->program = arguments;
    if (!settings_set(&self->settings, SETTING_PROGRAM, command.data, &error))
        return err_describe(info, ERR_USAGE, "--: %s", error.message);
    if (script_check_command(command.data, info) != ERR_NONE)
        return ERR_USAGE;

    return check_entry_options(arguments, count, info);
}

/* Uses the arguments after `--`, if any, as the program, and reduces *argc to exclude them.  A
 * wrapped command is not a setting of the run. */
static enum err parse_program(struct options *self, const struct subcommand *command, int *argc,
                              char **argv, struct err_info *info) {
    int dashes = 1;
    while (dashes < *argc && !text_equal(argv[dashes], "--"))
        dashes++;
    if (dashes >= *argc || !(command->takes_program || command->wraps_command))
        return ERR_NONE;

    const int count = *argc - dashes - 1;
    *argc = dashes;
    self->program = argv + dashes + 1;
    return command->takes_program ? set_program(self, self->program, count, info) : ERR_NONE;
}

/* Returns true if the program is a catalog entry with --help among its options. */
static bool requests_entry_help(char *const *program) {
    if (program == NULL || catalog_find(program[0]) == NULL)
        return false;

    while (*program != NULL && !text_equal(*program, "--help"))
        program++;
    return *program != NULL;
}

static bool takes_scenarios(const struct subcommand *command) {
    return (command->operand_traits & OPERANDS_SCENARIOS) != 0;
}

static bool names_scenario(const char *word) {
    return setup_is_readable_file(word) || text_equal(word, "-") || builtin_find(word) != NULL ||
           catalog_find_scenario(word) != NULL;
}

static bool is_bundled(const char *word) {
    return catalog_find(word) != NULL || example_program_find(word) != NULL;
}

/* Accepts a bundled program or system as the last operand without `--`, as in `ringleader raft`. */
static enum err parse_bare_program(struct options *self, const struct subcommand *command,
                                   struct err_info *info) {
    if (!command->takes_program || self->program != NULL || self->operand_count == 0)
        return ERR_NONE;

    char *const *last = &self->operands[self->operand_count - 1];
    if (!is_bundled(*last) || (takes_scenarios(command) && names_scenario(*last)))
        return ERR_NONE;

    self->operand_count--;
    return set_program(self, last, 1, info);
}

/* Returns a "did you mean" hint from the names of systems, scenarios and commands. */
static struct line_text suggest_operand(const struct subcommand *command, const char *word) {
    enum { NAMES_MAX = 200 };
    const char *names[NAMES_MAX];
    int count = 0;

    for (int i = 1; command == &cmd_dashboard && command_set.list[i] != NULL; i++)
        names[count++] = command_set.list[i]->name;
    for (int i = 0; catalog_entry_at(i) != NULL && count < NAMES_MAX; i++)
        names[count++] = catalog_entry_at(i)->name;
    for (int i = 0; takes_scenarios(command) && i < builtin_count && count < NAMES_MAX; i++)
        names[count++] = builtins[i].name;

    return did_you_mean(word, names, count);
}

static enum err reject_first_word(const char *word, struct err_info *info) {
    if (word[0] != '\0' && subcommand_find(word) != NULL)
        return err_describe(info, ERR_USAGE, "the command `%s` must come before its options", word);

    if (command_by_keyword(word) != NULL)
        return err_describe(info, ERR_USAGE,
                            "`%s` is a statement; to execute it in a running cluster: "
                            "ringleader do '%s ...'",
                            word, word);

    struct stat file_info;
    if (stat(word, &file_info) == 0 && S_ISDIR(file_info.st_mode))
        return err_describe(
            info, ERR_USAGE,
            "%s is a directory; specify a trace in it, or pass it to `ringleader explain`",
            text_excerpt(word, 200));

    const struct line_text hint = suggest_operand(&cmd_dashboard, word);
    struct text message = err_info_begin(info);
    text_appendf(&message, "`%s` is not a command, a scenario, a system or a file%s",
                 text_excerpt(word, 60), hint.data);
    for (int i = 1; hint.data[0] == '\0' && command_set.list[i] != NULL; i++)
        text_appendf(&message, "%s %s", i == 1 ? "; the commands are" : ",",
                     command_set.list[i]->name);
    return ERR_USAGE;
}

/* Validates an operand of a command that runs something.  A possible scenario is left to the
 * command, which reports read errors itself. */
static enum err check_operand(const struct subcommand *command, const char *word,
                              struct err_info *info) {
    if (takes_scenarios(command) && (names_scenario(word) || strpbrk(word, "./") != NULL))
        return ERR_NONE;
    if (is_bundled(word))
        return err_describe(
            info, ERR_USAGE, "the node program must come last: %s ... -- %s [ITS OPTIONS]%s",
            subcommand_invocation(command).data, text_excerpt(word, 60),
            catalog_find(word) != NULL
                ? text_temp("; to run your tests: ringleader with %s -- COMMAND", word)
                : "");

    const struct line_text hint = suggest_operand(command, word);
    if (command_set.unknown_hint != NULL && hint.data[0] == '\0' && subcommand_find(word) == NULL)
        return err_describe(info, ERR_USAGE, "`%s` is not available in this build; %s",
                            text_excerpt(word, 60), command_set.unknown_hint);
    if (command == &cmd_dashboard)
        return reject_first_word(word, info);
    if (command->operand_traits != 0)
        return ERR_NONE;

    return err_describe(info, ERR_USAGE, "`%s` is not a system or an example program%s",
                        text_excerpt(word, 60),
                        hint.data[0] != '\0' ? hint.data
                                             : "; put your own program or adapter last, after two "
                                               "dashes (ringleader help embedded)");
}

/* Returns true if the property applies only to subjects that run in real time. */
static bool needs_real_time(enum property property) {
    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        if (!(*each)->runs_in_real_time && property_applies(property, *each, QUORUM_MAJORITY))
            return false;
    }

    return true;
}

/* Returns ERR_USAGE if --require cannot name `property` for `subject`. */
static enum err check_required(enum property property, const struct subject *subject,
                               struct err_info *info) {
    const char *name = property_name(property);
    for (enum setting i = 0; i < settings_count(); i++) {
        const struct setting_info *row = setting_info_of(i);
        if (row->property != NULL && text_equal(row->property, name))
            return err_describe(info, ERR_USAGE, "to require %s, use %s%s", name, setting_prefix(i),
                                row->name);
    }

    if (property >= PROPERTY_FIRST_CUSTOM && property_is_on_request(property))
        return err_describe(info, ERR_USAGE, "%s needs no --require, and is checked only %s", name,
                            property_info(property)->help);

    /* QUORUM_NONE also stands for an unknown quorum. */
    if (property_is_on_request(property) || property_applies(property, subject, QUORUM_NONE))
        return ERR_NONE;
    if (needs_real_time(property) && !subject->runs_in_real_time)
        return err_describe(info, ERR_USAGE, "--require %s needs a real system", name);

    /* Decided at run time: a scenario may still choose the quorum or a program. */
    if (needs_real_time(property) || subject->has_known_rules)
        return ERR_NONE;

    return err_describe(info, ERR_USAGE,
                        subject->runs_in_real_time
                            ? "--require %s: that property cannot be checked in real systems"
                            : "--require %s applies to the built-in election, not to programs",
                        name);
}

static enum err check_required_properties(const struct options *self, struct err_info *info) {
    const struct subject *subject = subject_select(&self->settings);
    const uint64_t required = options_choice_bits(self, "require", 0);
    enum err err = ERR_NONE;
    for (enum property i = 0; err == ERR_NONE && i < property_count_in_use(); i++) {
        if ((required >> i & 1) != 0)
            err = check_required(i, subject, info);
    }

    return err;
}

/* ---- the whole command line ---- */

/* Applies the default operand, and returns ERR_USAGE if there are too many or too few. */
static enum err check_operands(struct options *self, const struct subcommand *command,
                               struct err_info *info) {
    static char dash[] = "-", *const only_stdin[] = { dash };
    const char *syntax = command->operands, *blank = syntax[0] != '\0' ? " " : "";
    const unsigned traits = command->operand_traits;
    const int operands_max = (traits & OPERANDS_MANY) != 0  ? INT_MAX
                             : (traits & OPERANDS_TWO) != 0 ? 2
                                                            : (traits & OPERANDS_ONE) != 0;
    struct stat input;

    /* `journalctl | ringleader explain` */
    if (self->operand_count == 0 && (traits & OPERANDS_STDIN) != 0 &&
        fstat(STDIN_FILENO, &input) == 0 && (S_ISFIFO(input.st_mode) || input.st_size > 0)) {
        self->operands = only_stdin;
        self->operand_count = 1;
    }

    if (options_has(self, "scenario"))
        return self->operand_count == 0
                   ? ERR_NONE
                   : err_describe(info, ERR_USAGE, "cannot use both --scenario and `%s`",
                                  text_excerpt(self->operands[0], 100));
    if (self->operand_count > operands_max)
        return err_describe(info, ERR_USAGE, "unexpected argument `%s`; usage: %s [OPTIONS]%s%s",
                            text_excerpt(self->operands[operands_max], 60),
                            subcommand_invocation(command).data, blank, syntax);
    if (self->operand_count > 0 || (traits & OPERANDS_REQUIRED) == 0)
        return ERR_NONE;

    err_info_set(info, "`%s` needs %s.", command->name,
                 command->operands_help != NULL ? command->operands_help : syntax);
    err_info_add_detail(info, "            Example: ringleader %s %s", command->name,
                        command->example != NULL ? command->example : "--help");
    return ERR_USAGE;
}

/* Removes every --headless before `--` from argv.  Returns true if there was one. */
static bool remove_headless(int *argc, char **argv) {
    const int before = *argc;
    for (int i = 1; i < *argc && !text_equal(argv[i], "--");) {
        if (!text_equal(argv[i], "--headless")) {
            i++;
            continue;
        }

        /* Also moves the terminating NULL. */
        memmove(&argv[i], &argv[i + 1], (size_t)(*argc - i) * sizeof *argv);
        --*argc;
    }

    return *argc < before;
}

static enum err check_command_line(struct options *self, const struct subcommand *command,
                                   struct err_info *info) {
    enum err err = options_check_pairs(self, info);
    if (err == ERR_NONE)
        err = check_required_properties(self, info);
    for (int i = 0; err == ERR_NONE && command->takes_program && i < self->operand_count; i++)
        err = check_operand(command, self->operands[i], info);
    return err != ERR_NONE ? err : check_operands(self, command, info);
}

enum err options_parse(struct options *self, int argc, char **argv, struct err_info *info) {
    /* getopt treats the command name as argv[0]. */
    const struct subcommand *command = &cmd_dashboard;
    self->command = command->name;
    if (argc > 1 && argv[1][0] != '\0' && subcommand_find(argv[1]) != NULL) {
        command = subcommand_find(*++argv);
        argc--;
    } else if (argc > 1 && argv[1][0] != '-' && !is_bundled(argv[1]) &&
               check_operand(command, argv[1], info) != ERR_NONE) {
        return ERR_USAGE; /* report the mistyped command, not its options */
    }

    /* --headless turns the dashboard into `run`. */
    const bool headless =
        (command == &cmd_dashboard || command == &cmd_run) && remove_headless(&argc, argv);
    if (headless)
        command = &cmd_run;

    *self = (struct options){ .command = command->name };
    settings_init(&self->settings);
    enum err err = parse_program(self, command, &argc, argv, info);
    if (err == ERR_NONE && command->takes_program && requests_entry_help(self->program)) {
        self->command = "help";
        self->operands = self->program;
        self->operand_count = 1;
        return ERR_NONE;
    }

    if (err == ERR_NONE)
        err = parse_options(self, command, argc, argv, info);
    if (err == ERR_NONE)
        err = parse_bare_program(self, command, info);
    if (err != ERR_NONE || options_has(self, "help") || options_has(self, "version"))
        return err;

    if (headless && self->operand_count == 0 && !options_has(self, "scenario"))
        options_choose_demo(self);
    return check_command_line(self, command, info);
}
