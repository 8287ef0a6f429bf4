/* Prints a scenario as a file that parses to the same scenario, except for line numbers and
 * comments.  Only tests need this: the program never prints a whole scenario. */
#pragma once

#include "core/base/text.h"
#include "core/scenario/one_liner.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"

static inline void print_line(const struct scenario_line *line, struct text *out) {
    const bool needs_none = line->statement.kind >= STATEMENT_SAY;
    if (!needs_none || !line->is_relative || line->time.amount != 0) {
        if (line->is_relative)
            text_append_char(out, '+');
        text_append(out, short_symbolic_duration(line->time).data);
        text_append_char(out, ' ');
    }
    text_append(out, line->is_built_in_only ? "built-in " : "");
    statement_print(&line->statement, out);
    text_append_char(out, '\n');
}

static inline void print_text_line(const char *keyword, const char *text, struct text *out) {
    text_append(out, keyword);
    one_liner_append_text(text, out);
    text_append_char(out, '\n');
}

static inline void scenario_print(const struct scenario *self, struct text *out) {
    settings_print(&self->settings, out);
    if (self->needs_line > 0)
        print_text_line("needs ", self->needs, out);
    if (self->intended_for[0] != '\0')
        print_text_line("suits ", self->intended_for, out);
    for (int i = 0; i < self->count; i++) {
        const struct scenario_line *line = &self->line[i];
        /* An empty line separates two pages. */
        const bool is_say = i > 0 && line[-1].statement.kind == STATEMENT_SAY &&
                            line->statement.kind == STATEMENT_SAY;
        if (is_say && scenario_count_page_lines(&line[-1], 2, 0) == 1)
            text_append_char(out, '\n');
        print_line(line, out);
    }
}
