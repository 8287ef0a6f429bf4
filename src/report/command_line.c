/* Tells a command line again. */
#include "report/command_line.h"

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"

static bool is_left_out(const struct option_given *given, const struct line_changes *changes) {
    static const char *const always[] = { "report", "trace",   "keep", "format", "force",
                                          "quiet",  "verbose", "jobs", "shard",  "headless" };

    for (size_t i = 0; i < COUNT_OF(always); i++) {
        if (text_equal(given->name, always[i]))
            return true;
    }

    for (int i = 0; i < LINE_CHANGES_MAX && changes->without[i] != NULL; i++) {
        if (text_equal(given->name, changes->without[i]))
            return true;
    }

    for (int i = 0; i < LINE_CHANGES_MAX; i++) {
        if (changes->with[i].name != NULL && text_equal(given->name, changes->with[i].name))
            return true;
    }

    return (given->needs & changes->unmet_needs) != 0;
}

static void add_word(const char *word, struct text *out) {
    text_add_char(out, ' ');
    text_add_shell_word(out, word);
}

static void add_option(const char *name, const char *text, bool is_setting, struct text *out) {
    text_addf(out, is_setting ? " --set %s" : " --%s", name);
    if (text == NULL)
        return;

    text_add_char(out, is_setting ? '=' : ' ');
    text_add_shell_word(out, text);
}

static void add_operand(const char *operand, struct text *out) {
    text_add_char(out, ' ');
    text_add_shell_path(out, operand);
}

static void add_program(char *const *word, struct text *out) {
    text_add(out, " --");
    for (; *word != NULL; word++)
        add_word(*word, out);
}

void command_line_repeat(const struct command_line *self, const struct line_changes *changes,
                         struct text *out) {
    text_addf(out, "ringleader %s", self->command);

    for (int i = 0; i < self->given_count; i++) {
        const struct option_given *given = &self->given[i];
        if (!is_left_out(given, changes))
            add_option(given->name, given->has_text ? given->text : NULL, given->is_setting, out);
    }
    if (changes->options != NULL)
        settings_print_options(changes->options, out);
    for (int i = 0; i < LINE_CHANGES_MAX; i++) {
        if (changes->with[i].name != NULL)
            add_option(changes->with[i].name, changes->with[i].text, changes->with[i].is_setting,
                       out);
    }

    if (changes->operand != NULL)
        add_operand(changes->operand, out);
    for (int i = 0; changes->operand == NULL && i < self->operand_count; i++)
        add_operand(self->operands[i], out);
    if (self->program != NULL)
        add_program(self->program, out);
    else if (changes->program != NULL && settings_have_command(changes->program))
        text_addf(out, " -- %s", changes->program->programs.command);

    /* Half of a command would repeat something else. */
    if (out->cut)
        *out = text_in(out->data, out->bytes);
}
