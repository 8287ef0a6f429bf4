/* Formats a recorded command line, with edits. */
#include "report/command_line.h"

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"

static bool is_omitted(const struct parsed_option *option, const struct command_line_edits *edits) {
    static const char *const always[] = { "report", "trace",   "keep", "format", "force",
                                          "quiet",  "verbose", "jobs", "shard",  "headless" };

    for (size_t i = 0; i < COUNT_OF(always); i++) {
        if (text_equal(option->name, always[i]))
            return true;
    }

    for (int i = 0; i < COMMAND_LINE_EDITS_MAX && edits->without[i] != NULL; i++) {
        if (text_equal(option->name, edits->without[i]))
            return true;
    }

    for (int i = 0; i < COMMAND_LINE_EDITS_MAX; i++) {
        if (edits->with[i].name != NULL && text_equal(option->name, edits->with[i].name))
            return true;
    }

    return (option->needs & edits->unmet_needs) != 0;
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

void command_line_format(const struct command_line *self, const struct command_line_edits *edits,
                         struct text *out) {
    text_addf(out, "ringleader %s", self->command);

    for (int i = 0; i < self->option_count; i++) {
        const struct parsed_option *option = &self->options[i];
        if (!is_omitted(option, edits))
            add_option(option->name, option->has_text ? option->text : NULL, option->is_setting,
                       out);
    }
    if (edits->options != NULL)
        settings_print_options(edits->options, out);
    for (int i = 0; i < COMMAND_LINE_EDITS_MAX; i++) {
        if (edits->with[i].name != NULL)
            add_option(edits->with[i].name, edits->with[i].text, edits->with[i].is_setting, out);
    }

    if (edits->operand != NULL)
        add_operand(edits->operand, out);
    for (int i = 0; edits->operand == NULL && i < self->operand_count; i++)
        add_operand(self->operands[i], out);
    if (self->program != NULL)
        add_program(self->program, out);
    else if (edits->program != NULL && settings_have_command(edits->program))
        text_addf(out, " -- %s", edits->program->programs.command);

    /* A truncated command would reproduce something else. */
    if (out->truncated)
        *out = text_init(out->data, out->capacity);
}
