/* Checks the given options against the constraints in their rows. */
#include "cli/option_rules.h"

#include "cli/subcommands.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "report/command_line.h"
#include "report/option_needs.h"
#include "runtime/session/diagnostics.h"

/* Unlike options_has(), also finds run settings. */
static const struct parsed_option *find_given(const struct options *self, const char *name) {
    for (int i = 0; i < self->given_count; i++) {
        if (text_equal(self->given[i].name, name))
            return &self->given[i];
    }

    return NULL;
}

/* Returns "--seed" or "--set lease". */
static struct line_text as_typed(const struct parsed_option *given) {
    struct line_text typed;
    text_format(typed.data, sizeof typed.data, given->is_setting ? "--set %s" : "--%s",
                given->name);
    return typed;
}

enum err options_check_duplicate(const struct options *self, const struct option_row *row,
                                 const char *text, struct err_info *info) {
    const struct parsed_option *first = find_given(self, row->name);
    if (first == NULL || text_equal(first->value, text) || row->is_repeatable ||
        row->type == TAKES_TEXTS || row->type == TAKES_CHOICES || row->type == TAKES_PROPERTIES)
        return ERR_NONE;

    return err_describe(info, ERR_USAGE, "%s takes one value, but was given twice: `%s` and `%s`",
                        as_typed(first).data, text_excerpt(first->value, 60),
                        text_excerpt(text, 60));
}

/* Rows are shared between commands, so `requires_one_of` may name options that this command does
 * not have. */
static enum err check_required_options(const struct options *self, const struct option_row *row,
                                       struct err_info *info) {
    struct text choices = text_local(200);
    for (const char *const *name = row->requires_one_of; *name != NULL; name++) {
        const struct option_row *other = subcommand_find_row(subcommand_find(self->command), *name);
        if (find_given(self, *name) != NULL)
            return ERR_NONE;
        if (other != NULL)
            text_appendf(&choices, "%s%s%s", choices.length > 0 ? " or " : "",
                         option_row_prefix(other), *name);
    }

    return err_describe(info, ERR_USAGE, "%s%s needs %s", option_row_prefix(row), row->name,
                        choices.data);
}

enum err options_check_pairs(const struct options *self, struct err_info *info) {
    for (int i = 0; i < self->given_count; i++) {
        const struct parsed_option *given = &self->given[i];
        const struct option_row *row =
            subcommand_find_row(subcommand_find(self->command), given->name);
        const struct parsed_option *conflicting =
            row->conflicts_with != NULL ? find_given(self, row->conflicts_with) : NULL;

        if (conflicting != NULL)
            return err_describe(info, ERR_USAGE, "%s and %s cannot be used together",
                                as_typed(conflicting).data, as_typed(given).data);
        if (row->requires_one_of != NULL && check_required_options(self, row, info) != ERR_NONE)
            return ERR_USAGE;
    }

    return ERR_NONE;
}

unsigned options_unmet_needs(const struct options *self, const struct subject *subject) {
    return UNMET_UNLESS(SIMULATED, !subject->runs_in_real_time) |
           UNMET_UNLESS(REAL_CLUSTER, subject->runs_in_real_time) |
           UNMET_UNLESS(PROGRAM, subject->runs_command) |
           UNMET_UNLESS(ELECTION, subject->has_known_rules) |
           UNMET_UNLESS(TEXT, !options_has(self, "format") || options_is(self, "format", "text"));
}

int options_check_needs(const struct options *self, unsigned unmet) {
#define X(symbol, message) message,
    static const char *const messages[] = { OPTION_NEEDS(X) };
#undef X

    for (int i = 0; i < self->given_count; i++) {
        const struct parsed_option *given = &self->given[i];
        if ((given->needs & unmet) != 0)
            return diagnostics_usage_error("%s %s", as_typed(given).data,
                                           messages[__builtin_ctz(given->needs & unmet)]);
    }

    return EXIT_PASS;
}
