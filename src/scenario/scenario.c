#include "scenario.h"

#include <string.h>

/* Errors on their way out; those that do not fit are not counted. */
struct errors {
    struct scenario_error *at;
    int count, max;
};

static void add_error(struct errors *errors, uint32_t line, uint32_t column, const char *message) {
    if (errors->count == errors->max) return;
    struct scenario_error *error = &errors->at[errors->count++];
    error->line = line;
    error->column = column;
    text_copy(error->message, sizeof error->message, message);
}

static void add_reader_error(struct errors *errors, uint32_t line, const struct reader *reader) {
    add_error(errors, line, reader->error.column, reader->error.message);
}

/* ---- one line -------------------------------------------------------------------- */

static bool is_timed(const struct reader *in) {
    return reader_starts(in, "0123456789+-.");
}

static const char built_in[] = "built-in";

/* `needs` and `suits`.  False: it is neither, or wrong. */
static bool read_whom(struct reader *in, uint32_t line, struct scenario *out) {
    if (reader_word(in, "needs")) {
        out->needs_line = line;
        return reader_text(in, out->needs, NEEDS_BYTES) || reader_fail(in);
    }
    if (!reader_word(in, "suits")) return false;
    return reader_text(in, out->suits, NEEDS_BYTES) || reader_fail(in);
}

/* False: it is no note, or wrong. */
static bool read_note(struct reader *in, struct scenario *out) {
    if (!reader_is(in, "speaker")) return false;
    if (out->note_count == SPEAKER_NOTES_MAX)
        return reader_fail_with(in, "too many notes: a scenario holds at most 256");
    struct speaker_note *note = &out->note[out->note_count++];
    note->below = out->count;
    (void)reader_word(in, "speaker");
    return !reader_more(in) || reader_text(in, note->text, sizeof note->text);
}

/* A name and nothing more: no word of it could be a command's argument. */
static bool read_program(struct reader *in, uint32_t line, struct scenario *out) {
    struct settings *header = &out->header;
    header->given |= 1u << SETTING_PROGRAM;
    header->line[SETTING_PROGRAM] = line;
    out->program_column = reader_column(in);
    if (reader_name(in, header->programs.command, NAME_BYTES) && !reader_more(in)) return true;
    return reader_fail_with(in, SCENARIO_ONLY_GALLERY);
}

static bool read_header(struct reader *in, uint32_t line, struct scenario *out) {
    const bool program = reader_is(in, "program"), beside = reader_is(in, "beside");
    if (program && !settings_have(&out->header, SETTING_PROGRAM))
        return reader_word(in, "program") && read_program(in, line, out);
    if (!beside) return settings_read(&out->header, in, line);
    if (out->beside_line > 0) return reader_fail_with(in, "`beside` is given twice");
    (void)reader_word(in, "beside");
    out->beside_line = line;
    out->beside_column = reader_column(in);
    return reader_text(in, out->beside, sizeof out->beside) || reader_fail(in);
}

static bool read_timed(struct reader *in, uint32_t line, struct scenario *out) {
    if (out->count > 0 && out->line[out->count - 1].statement.kind == STATEMENT_END) {
        return reader_fail_with(in, "nothing can come after `end`");
    }
    if (out->count == SCENARIO_LINES_MAX) {
        return reader_fail_with(in, "too many timed lines: a scenario holds at most 2048");
    }
    struct scenario_line *next = &out->line[out->count];
    *next = (struct scenario_line){ .line = line, .relative = true };
    if (!statement_needs_no_time(in) && !reader_time(in, &next->time, &next->relative)) {
        return reader_fail(in);
    }
    next->built_in = reader_is(in, built_in) && reader_word(in, built_in);
    next->begins_step = out->exercise.step[out->exercise.step_count].first == out->count;
    next->column = reader_column(in);
    if (!statement_read(in, &next->statement)) return false;
    out->count++;
    return true;
}

/* False when nothing after this line is worth reading. */
static bool read_line(const char *text, size_t length, uint32_t line, bool *timed_seen,
                      struct scenario *out, struct errors *errors) {
    struct reader in;
    reader_init(&in, text, length, NODES_MAX);
    if (in.failed) {
        add_reader_error(errors, line, &in);
        return true;
    }
    if (!reader_more(&in)) return true;
    const bool full = out->count == SCENARIO_LINES_MAX;
    if (is_timed(&in) || statement_needs_no_time(&in)) {
        *timed_seen = true;
        if (read_timed(&in, line, out)) return true;
        add_reader_error(errors, line, &in);
        return !full;
    }
    const bool late = *timed_seen;
    struct reader before = in;
    if (read_note(&in, out) || read_whom(&in, line, out)) return true; /* may stand anywhere */
    if (!in.failed && exercise_read(&out->exercise, &in, line, out->count)) return true;
    if (in.failed || !read_header(&in, line, out)) {
        add_reader_error(errors, line, &in);
    } else if (late) {
        (void)reader_fail_with(&before, "header statements must come before the first timed line");
        add_reader_error(errors, line, &before);
    }
    return true;
}

/* ---- questions and riddles --------------------------------------------------------- */

int scenario_choices(const struct scenario_line *lines, int count, int from) {
    int end = from;
    while (end < count && lines[end].statement.kind == STATEMENT_CHOICE) end++;
    return end - from;
}

int scenario_solution(const struct scenario_line *lines, int count, int riddle) {
    struct text wanted = text_local(EVENT_TEXT_BYTES);
    condition_print(&lines[riddle].statement.condition, &wanted);
    for (int i = riddle + 1; i < count; i++) {
        if (lines[i].statement.kind != STATEMENT_EXPECT) continue;
        struct text expected = text_local(EVENT_TEXT_BYTES);
        condition_print(&lines[i].statement.condition, &expected);
        if (text_equal(wanted.at, expected.at)) return i;
    }
    return -1;
}

/* What is wrong with line i among the others; NULL: nothing.  choices: of the last question. */
static const char *why_astray(const struct scenario *self, int i, bool said, int choices) {
    const struct statement *statement = &self->line[i].statement;
    switch ((int)statement->kind) {
    case STATEMENT_CHOICE:
        if (!said) return "a `say` has to ask the question first";
        return choices < 2 || choices > CHOICES_MAX ? "a question has 2 to 4 choices" : NULL;
    case STATEMENT_ANSWER:
        if (choices == 0) return "there is no question above: `say` it, and give each `choice`";
        return statement->number > choices ? "the last question has not so many choices" : NULL;
    case STATEMENT_RIDDLE:
        if (!said) return "a `say` has to tell the riddle first";
        if (scenario_solution(self->line, self->count, i) >= 0) return NULL;
        return "a riddle needs its solution below, ending with an `expect` of the same condition";
    default: return NULL;
    }
}

static void check_questions(const struct scenario *self, struct errors *errors) {
    bool said = false;
    for (int i = 0, choices = 0; i < self->count; i++) {
        const struct scenario_line *line = &self->line[i];
        const int here = scenario_choices(self->line, self->count, i);
        if (here > 0) choices = here;
        said |= line->statement.kind == STATEMENT_SAY;
        const char *why = why_astray(self, i, said, choices);
        if (why != NULL) add_error(errors, line->line, line->column, why);
        if (here > 0) i += here - 1;
    }
}

/* ---- the file ---------------------------------------------------------------------- */

/* What a name taken from a file's name may not hold becomes `_`. */
static void set_name(const char *name, char out[NAME_BYTES]) {
    size_t length = 0;
    for (; name[length] != '\0' && length + 1 < NAME_BYTES; length++) {
        const char c = name[length];
        out[length] =
            c == '/' || c == '\\' || c == '%' || (c > '\0' && c < ' ') || c == 0x7F ? '_' : c;
    }
    /* not in the middle of a character */
    while (name[length] != '\0' && length > 0 && ((unsigned char)name[length] & 0xC0u) == 0x80u) {
        length--;
    }
    out[length] = '\0';
}

int scenario_parse(const char *bytes, size_t length, const char *name, struct scenario *out,
                   struct scenario_error *errors_out, int max) {
    struct errors errors = { .at = errors_out, .max = max };
    uint32_t line = 1;
    bool timed_seen = false;
    REQUIRE(max >= 1);
    memset(out, 0, sizeof *out);
    settings_init(&out->header);
    set_name(name, out->header.name);
    size_t at = length >= 3 && memcmp(bytes, "\xEF\xBB\xBF", 3) == 0 ? 3 : 0;
    while (at < length && errors.count < max) {
        size_t end = at;
        while (end < length && bytes[end] != '\n') end++;
        size_t stop = end;
        if (stop > at && bytes[stop - 1] == '\r') stop--;
        if (!read_line(bytes + at, stop - at, line, &timed_seen, out, &errors)) break;
        at = end + 1;
        line++;
    }
    if (errors.count == 0) check_questions(out, &errors);
    return errors.count;
}

char scenario_line_end(const char *word) {
    while (*word != '\0' && *word != '\n') word++;
    return *word == '\n' ? '\n' : ';';
}

const char *scenario_next_line(const char *at, char end, struct text *out) {
    for (; *at != '\0' && *at != end; at++) {
        if (end == ';' && at[0] == '\\' && at[1] == ';') at++;
        text_add_char(out, *at);
    }
    return *at == '\0' ? at : at + 1;
}

/* ---- what the lines say --------------------------------------------------------------- */

int scenario_check(const struct scenario *self, uint8_t nodes, struct scenario_error *errors_out,
                   int max) {
    struct errors errors = { .at = errors_out, .max = max };
    struct statement_error error;
    REQUIRE(max >= 1 && nodes >= NODES_MIN && nodes <= NODES_MAX);
    for (int i = 0; i < self->count; i++) {
        const struct scenario_line *line = &self->line[i];
        if (statement_check(&line->statement, nodes, &error)) continue;
        add_error(&errors, line->line, error.column, error.message);
    }
    return errors.count;
}

int scenario_suits(const struct scenario *self, const struct elect_config *nodes,
                   struct scenario_error *errors_out, int max) {
    struct errors errors = { .at = errors_out, .max = max };
    struct statement_error error;
    const bool programs = nodes->programs;
    if (programs && self->needs_line > 0) {
        struct text text = text_local(STATEMENT_MESSAGE_BYTES);
        text_addf(&text, "needs %s; the nodes run programs", self->needs);
        add_error(&errors, self->needs_line, 1, text.at);
        return errors.count;
    }
    if (programs && settings_have(&self->header, SETTING_BREAK))
        add_error(&errors, self->header.line[SETTING_BREAK], 1,
                  "only the built-in election has rules to break; the nodes run programs");
    for (int i = 0; i < self->count; i++) {
        const struct scenario_line *line = &self->line[i];
        if ((programs && line->built_in) || statement_suits(&line->statement, nodes, &error))
            continue;
        add_error(&errors, line->line, line->column, error.message);
    }
    return errors.count;
}

static bool is_same_page(const struct scenario_line *line, const struct scenario_line *next) {
    return line->statement.kind == STATEMENT_SAY && next->statement.kind == STATEMENT_SAY &&
           next->relative && next->time.amount == 0 && next->line == line->line + 1;
}

int scenario_page_lines(const struct scenario_line *lines, int count, int from) {
    int end = from + 1;
    while (end < count && end - from < PAGE_LINES_MAX && is_same_page(&lines[end - 1], &lines[end]))
        end++;
    return end - from;
}

uint32_t scenario_expected(const struct scenario *self) {
    uint32_t expected = 0;
    for (int i = 0; i < self->count; i++) {
        expected |= condition_expected(&self->line[i].statement.condition);
    }
    return expected;
}

struct node_set scenario_may_end(const struct scenario *self) {
    struct node_set out = SET_EMPTY, killed = SET_EMPTY;
    for (int i = 0; i < self->count; i++) {
        const struct statement *statement = &self->line[i].statement;
        const bool kills =
            (statement->kind == STATEMENT_COMMAND || statement->kind == STATEMENT_ASK) &&
            statement->command.kind == COMMAND_KILL;
        out = set_or(out, condition_may_end(&statement->condition));
        if (kills) killed = set_or(killed, statement->command.who);
        if (kills && statement->said.who[0] != 0) killed = set_all(NODES_MAX);
    }
    return set_minus(out, killed);
}
