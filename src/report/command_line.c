/* Formats a recorded command line, with edits. */
#include "report/command_line.h"

#include "core/base/macros.h"
#include "core/base/redact.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"

bool command_line_always_omits(const char *name) {
    static const char *const always[] = { "report",  "trace", "keep",  "format",   "force", "quiet",
                                          "verbose", "jobs",  "shard", "headless", "update" };

    for (size_t i = 0; i < COUNT_OF(always); i++) {
        if (text_equal(name, always[i]))
            return true;
    }

    return false;
}

static bool is_omitted(const struct parsed_option *option, const struct command_line_edits *edits) {
    if (command_line_always_omits(option->name))
        return true;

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

static void append_word(const char *word, struct text *out) {
    text_append_char(out, ' ');
    text_append_shell_word(out, word);
}

static void append_option(const char *name, const char *text, bool is_setting, struct text *out) {
    text_appendf(out, is_setting ? " --set %s" : " --%s", name);
    if (text == NULL)
        return;

    text_append_char(out, is_setting ? '=' : ' ');
    text_append_shell_word(out, text);
}

static void append_operand(const char *operand, struct text *out) {
    text_append_char(out, ' ');
    text_append_shell_path(out, operand);
}

static void append_program(char *const *word, struct text *out) {
    text_append(out, " --");
    for (; *word != NULL; word++)
        append_word(*word, out);
}

void command_line_format(const struct command_line *self, const struct command_line_edits *edits,
                         struct text *out) {
    text_appendf(out, "ringleader %s", self->subcommand);

    for (int i = 0; i < self->option_count; i++) {
        const struct parsed_option *option = &self->options[i];
        if (!is_omitted(option, edits))
            append_option(option->name, option->has_value ? option->value : NULL,
                          option->is_setting, out);
    }
    if (edits->options != NULL)
        settings_print_options(edits->options, out);
    for (int i = 0; i < COMMAND_LINE_EDITS_MAX; i++) {
        if (edits->with[i].name != NULL)
            append_option(edits->with[i].name, edits->with[i].text, edits->with[i].is_setting, out);
    }

    if (edits->operand != NULL)
        append_operand(edits->operand, out);
    for (int i = 0; edits->operand == NULL && i < self->operand_count; i++)
        append_operand(self->operands[i], out);
    if (self->program != NULL)
        append_program(self->program, out);
    else if (edits->program != NULL && settings_have_command(edits->program))
        text_appendf(out, " -- %s", edits->program->programs.command);

    /* A truncated command would reproduce something else. */
    if (out->truncated)
        *out = text_init(out->data, out->capacity);
    redact_in_place(out->data, out->length);
}
