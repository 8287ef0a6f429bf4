/* What the reader sees of a scenario, and what the reader's keys do to it. */
#include "scenario.h"

static const char page_key[] = "Enter"; /* turns the page */

static void count_steps(const struct player *self, struct player_page *out) {
    for (int i = 0; i < self->count; i++) {
        if (self->line[i].statement.kind != STATEMENT_SAY) continue;
        out->steps++;
        if (i < self->index) out->step++;
        i += scenario_page_lines(self->line, self->count, i) - 1;
    }
    if (out->steps == 0) {
        out->steps = self->count;
        out->step = self->index + 1;
    }
    if (out->step == 0) out->step = 1; /* not yet at the first page */
}

/* The sides of a cut by their names, as the reader is going to see them. */
static void say_deed(const struct player *self, struct text *out) {
    const struct statement *statement = &self->line[self->index].statement;
    struct command asked[STATEMENT_COMMANDS_MAX];
    if (statement->command.kind == COMMAND_PARTITION && player_asked(self, asked) == 1)
        command_print(&asked[0], out);
    else command_print_unresolved(&statement->command, &statement->said, out);
}

bool player_page(const struct player *self, int64_t now_us, struct player_page *out) {
    const bool turning = player_waits_for_turning(self);
    if (self->index == self->count && !turning) return false;
    *out = (struct player_page){ .due_us = TIME_NEVER };
    struct text text = text_in(out->text, sizeof out->text);
    count_steps(self, out);
    for (int i = 0; i < self->page_lines; i++) {
        out->line[out->line_count++] = self->line[self->page + i].statement.command.note;
    }
    if (turning) {
        out->wants = PAGE_KEY;
        text_add(&text, page_key);
        return true;
    }
    const struct statement *statement = &self->line[self->index].statement;
    switch (self->stage) {
    case STAGE_NEXT: out->due_us = player_due_us(self); return true;
    case STAGE_EFFECT: return true;
    case STAGE_ASK:
        out->wants = PAGE_DEED;
        say_deed(self, &text);
        return true;
    case STAGE_KEY:
        out->wants = PAGE_KEY;
        text_add(&text, statement->command.note);
        return true;
    case STAGE_CHOICE:
        out->wants = PAGE_GUESS;
        out->choice_count = scenario_choices(self->line, self->count, self->index);
        for (int i = 0; i < out->choice_count; i++)
            out->choice[i] = self->line[self->index + i].statement.command.note;
        return true;
    case STAGE_WATCH:
        out->wants = statement->kind == STATEMENT_RIDDLE ? PAGE_RIDDLE : PAGE_EVENT;
        out->by_itself = statement->kind == STATEMENT_EXPECT;
        condition_print(&statement->condition, &text);
        break;
    case STAGE_LEADER:
        out->wants = PAGE_EVENT;
        text_add(&text, "leader");
        break;
    }
    if (!self->detour)
        condition_explain(&statement->condition, &self->watch, self->state, now_us, &text);
    return true;
}

bool player_page_has_key(const struct player *self, const char *name) {
    for (int i = self->page + self->page_lines; i < self->count; i++) {
        const struct statement *statement = &self->line[i].statement;
        if (statement->kind == STATEMENT_SAY) break;
        if (statement->kind == STATEMENT_KEY && text_equal(statement->command.note, name))
            return true;
    }
    return false;
}

static bool guess(struct player *self, const char *name) {
    const int number = name[0] - '0';
    if (number < 1 || number > scenario_choices(self->line, self->count, self->index)) return false;
    self->guess = number;
    return true;
}

bool player_key(struct player *self, const char *name) {
    const bool enter = text_equal(name, page_key);
    if (self->detour) return false;
    switch (self->stage) {
    case STAGE_NEXT:
        if (!enter || !player_waits_for_turning(self)) return false;
        self->turned = self->read = true;
        self->watched = false;
        return true;
    case STAGE_WATCH:
        if (!enter || self->line[self->index].statement.kind == STATEMENT_EXPECT) return false;
        self->pressed = self->read = true;
        return true;
    case STAGE_ASK: self->pressed = enter; return enter;
    case STAGE_CHOICE: self->pressed = enter || guess(self, name); return self->pressed;
    case STAGE_KEY:
        self->pressed = enter || text_equal(name, self->line[self->index].statement.command.note);
        return self->pressed;
    case STAGE_LEADER:
    case STAGE_EFFECT: return false;
    }
    UNREACHABLE();
}
