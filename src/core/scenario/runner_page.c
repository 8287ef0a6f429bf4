/* Derives the current page from the state of a runner. */
#include "core/scenario/runner_page.h"

#include <string.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/condition.h"
#include "core/scenario/runner.h"
#include "core/scenario/scenario.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"

bool runner_page_get(const struct runner *self, int64_t now_us, struct runner_page *out) {
    const bool awaits_turn = runner_awaits_page_turn(self);
    if (self->line_index == self->line_count && !awaits_turn)
        return false;

    *out = (struct runner_page){ .due_us = TIME_NEVER };

    /* Count the pages, which *out calls steps, and find the current one.
     * scenario_count_page_lines() is 1 for any line but a `say`.  A scenario without pages counts
     * its lines. */
    for (int i = 0; i < self->line_count;
         i += scenario_count_page_lines(self->lines, self->line_count, i)) {
        if (self->lines[i].statement.kind != STATEMENT_SAY)
            continue;
        out->steps++;
        if (i < self->line_index || out->step == 0)
            out->step = out->steps;
    }

    if (out->steps == 0) {
        for (int i = 0; i < self->line_count; i++) {
            out->steps += scenario_line_applies(&self->lines[i], self->state->cluster.node_count);
            if (i <= self->line_index)
                out->step = out->steps;
        }
    }

    for (; out->line_count < self->page_lines; out->line_count++)
        out->line[out->line_count] = self->lines[self->page + out->line_count].statement.text;

    struct text text = text_init(out->text, sizeof out->text);
    struct command requested[STATEMENT_COMMANDS_MAX];
    if (awaits_turn || self->stage == STAGE_KEY) {
        out->awaits = PAGE_KEY;
        text_append(&text, awaits_turn ? "Enter" : runner_statement(self)->text);
    } else if (self->stage == STAGE_NEXT) {
        out->due_us = runner_due_us(self);
    } else if (self->stage == STAGE_ASK) {
        out->awaits = PAGE_COMMAND;

        /* Show a partition with resolved node names. */
        if (runner_statement(self)->command.kind == COMMAND_PARTITION &&
            runner_requested_commands(self, requested) == 1)
            command_print(&requested[0], &text);
        else
            command_print_unresolved(&runner_statement(self)->command,
                                     &runner_statement(self)->selectors, &text);
    } else if (self->stage == STAGE_CHOICE) {
        out->awaits = PAGE_CHOICE;
        out->choice_count = scenario_count_choices(self->lines, self->line_count, self->line_index);
        for (int i = 0; i < out->choice_count; i++)
            out->choice[i] = self->lines[self->line_index + i].statement.text;
    } else if (self->stage != STAGE_EFFECT) {
        const struct condition *condition = &runner_statement(self)->condition;
        out->awaits = runner_is_in_riddle(self) ? PAGE_RIDDLE : PAGE_EVENT;

        out->is_automatic = statement_is_expectation(runner_statement(self));
        if (self->stage == STAGE_LEADER)
            text_append(&text, "leader");
        else
            condition_print(condition, &text);
        if (!self->is_interrupted)
            condition_explain(condition, &self->watch, false, self->state, now_us, &text);
    }

    return true;
}

bool runner_page_has_key(const struct runner *self, const char *name) {
    for (int i = self->page + self->page_lines; i < self->line_count; i++) {
        const struct statement *statement = &self->lines[i].statement;
        if (statement->kind == STATEMENT_SAY)
            break;
        if (statement->kind == STATEMENT_KEY && text_equal(statement->text, name))
            return true;
    }

    return false;
}

static bool contains(const char *text, const char *word) {
    return text_find(text, strlen(text), word) >= 0;
}

static bool has_said(const struct runner *self, const char *word) {
    for (int i = 0; i < self->page + self->page_lines; i++) {
        const struct statement *statement = &self->lines[i].statement;
        if (statement->kind == STATEMENT_SAY && contains(statement->text, word))
            return true;
    }

    return false;
}

bool runner_page_hides(const struct runner *self, const char *text) {
    for (int i = 0; i < self->line_count; i++) {
        if (self->lines[i].statement.kind != STATEMENT_HIDE)
            continue;

        for (const char *at = self->lines[i].statement.text; *(at += strspn(at, ", ")) != '\0';) {
            struct text word = text_local(NOTE_BYTES);
            text_append_n(&word, at, strcspn(at, ","));
            at += strcspn(at, ",");
            if (contains(text, word.data) && !has_said(self, word.data))
                return true;
        }
    }

    return false;
}
