#include "scenario.h"

#include <string.h>

static const char *const reader_words[] = {
#define X(symbol, word, syntax, help) [STATEMENT_##symbol] = word,
    READER_STATEMENTS(X)
#undef X
};

bool statement_help(int i, const char **syntax, const char **help) {
    const struct {
        const char *syntax, *help;
    } all[] = {
#define X(symbol, word, shape, syntax, help) { syntax, help },
        COMMANDS(X)
#undef X
#define X(symbol, word, syntax, help) { syntax, help },
            DISK_VERBS(X) EXPECT_STATEMENTS(X) READER_STATEMENTS(X)
#undef X
#define X(symbol, words, shape, judge, syntax, help) { syntax, "CONDITION: " help },
                CONDITIONS(X)
#undef X
#define X(symbol, word, help) { word, "WHO: " help },
                    WHO_WORDS(X)
#undef X
                        { "built-in STATEMENT", "programs are not held to this line" },
        { "needs WHAT", "only for the built-in election, which has it" },
        { "suits WHOM", "for which programs it is; said when one fails" },
        { "speaker TEXT", "a note on the page above it, which the audience does not see" },
        { "program NAME", "header: the nodes run this program of the gallery (list nodes)" },
        { "beside SETTINGS", "header: the dashboard shows a second world, as with --beside" },
        { "step TITLE", "begins a step of an exercise, which `grade` plays on a fresh ring" },
        { "points N [PROPERTY]", "what `grade` gives for the step's lines, or for a property" },
        { "2P, 0.5H, 1TH ...",
          "DUR, D: multiples of a timer: d TH H L P E (list timers), R (a round)" },
    };
    if (i >= (int)(sizeof all / sizeof all[0])) return false;
    *syntax = all[i].syntax;
    *help = all[i].help;
    return true;
}

/* ---- statements --------------------------------------------------------------------- */

static bool read_text(struct reader *in, struct statement *out) {
    return reader_text(in, out->command.note, sizeof out->command.note) ? true : reader_fail(in);
}

static bool read_key(struct reader *in, struct statement *out) {
    static const char enter[] = "Enter";
    out->kind = STATEMENT_KEY;
    if (reader_more(in)) return read_text(in, out);
    memcpy(out->command.note, enter, sizeof enter);
    return true;
}

static bool read_number(struct reader *in, enum want want, int most, struct statement *out) {
    int64_t number;
    if (!reader_int(in, want, 1, most, &number)) return reader_fail(in);
    out->number = (int)number;
    return true;
}

static bool read_for_reader(struct reader *in, enum statement_kind kind, struct statement *out) {
    out->kind = kind;
    switch (kind) {
    case STATEMENT_SAY: return !reader_more(in) || read_text(in, out);
    case STATEMENT_ASK: return command_read(in, &out->command, &out->said) || reader_fail(in);
    case STATEMENT_WAIT:
        return reader_word(in, "key") ? read_key(in, out)
                                      : condition_read(in, false, &out->condition);
    case STATEMENT_CHOICE: return read_text(in, out);
    case STATEMENT_ANSWER: return read_number(in, WANT_CHOICE, CHOICES_MAX, out);
    case STATEMENT_RIDDLE: return condition_read(in, false, &out->condition);
    case STATEMENT_SLOW: return read_number(in, WANT_FACTOR, 100, out);
    case STATEMENT_PAUSE:
    case STATEMENT_END: return true;
    case STATEMENT_KEY: /* begins with `wait` */
    case STATEMENT_COMMAND:
    case STATEMENT_EXPECT:
    case STATEMENT_KIND_COUNT: break;
    }
    UNREACHABLE();
}

static bool read_any(struct reader *in, struct statement *out) {
    if (command_read(in, &out->command, &out->said)) return true;
    if (reader_word(in, "expect")) {
        out->kind = STATEMENT_EXPECT;
        return condition_read(in, true, &out->condition);
    }
    for (unsigned kind = STATEMENT_SAY; kind < STATEMENT_KIND_COUNT; kind++) {
        if (kind == STATEMENT_KEY || !reader_word(in, reader_words[kind])) continue;
        return read_for_reader(in, (enum statement_kind)kind, out);
    }
    if (reader_is(in, "until"))
        return reader_fail_with(in, "`until` stops the dashboard's clock; a scenario has `wait`");
    return reader_fail(in);
}

bool statement_needs_no_time(const struct reader *reader) {
    for (unsigned kind = STATEMENT_SAY; kind < STATEMENT_KIND_COUNT; kind++) {
        if (reader_is(reader, reader_words[kind])) return true;
    }
    return false;
}

bool statement_read(struct reader *reader, struct statement *out) {
    memset(out, 0, sizeof *out);
    if (!read_any(reader, out) || !reader_end(reader)) return false;
    memcpy(out->name_column, reader->column, sizeof out->name_column);
    return true;
}

bool statement_parse(const char *text, size_t length, uint8_t nodes, struct statement *out,
                     struct statement_error *error) {
    struct reader reader;
    reader_init(&reader, text, length, nodes);
    if (statement_read(&reader, out)) return statement_check(out, nodes, error);
    *error = reader.error;
    return false;
}

/* ---- printing ----------------------------------------------------------------------- */

void statement_print(const struct statement *self, struct text *out) {
    switch (self->kind) {
    case STATEMENT_COMMAND: command_print_unresolved(&self->command, &self->said, out); return;
    case STATEMENT_EXPECT:
        text_add(out, "expect ");
        condition_print(&self->condition, out);
        if (self->condition.lasting || self->condition.kind == CONDITION_OUTAGE) return;
        text_add(out, " within ");
        text_add_counted(out, self->condition.span);
        return;
    case STATEMENT_SAY:
    case STATEMENT_CHOICE:
        text_addf(out, "%s%s", reader_words[self->kind], self->command.note[0] == '\0' ? "" : " ");
        text_add(out, self->command.note);
        return;
    case STATEMENT_ASK:
        text_add(out, "ask ");
        command_print_unresolved(&self->command, &self->said, out);
        return;
    case STATEMENT_WAIT:
    case STATEMENT_RIDDLE:
        text_addf(out, "%s ", reader_words[self->kind]);
        condition_print(&self->condition, out);
        return;
    case STATEMENT_KEY:
        text_add(out, "wait key ");
        text_add(out, self->command.note);
        return;
    case STATEMENT_ANSWER:
    case STATEMENT_SLOW: text_addf(out, "%s %d", reader_words[self->kind], self->number); return;
    case STATEMENT_PAUSE:
    case STATEMENT_END: text_add(out, reader_words[self->kind]); return;
    case STATEMENT_KIND_COUNT: break;
    }
    UNREACHABLE();
}

/* ---- completion --------------------------------------------------------------------- */

void candidates_offer(struct candidates *self, const char *word, const char *text, size_t cursor) {
    const size_t typed = cursor - self->start;
    if (strlen(word) < typed || memcmp(word, text + self->start, typed) != 0) return;
    if (self->count < CANDIDATES_MAX) self->word[self->count++] = word;
}

/* Where the word at the cursor begins. */
static size_t word_begin(const char *text, size_t cursor, const char *between) {
    size_t start = cursor;
    while (start > 0) {
        for (const char *at = between; *at != '\0'; at++) {
            if (text[start - 1] == *at) return start;
        }
        start--;
    }
    return start;
}

/* What the reader of the text up to out->start has asked for there. */
static void offer_wanted(const struct reader *reader, const char *text, size_t cursor,
                         struct candidates *out) {
    if (reader_more(reader) || (reader->failed && reader->wanted_count == 0)) return;
    for (int i = 0; i < reader->wanted_count; i++) {
        if (reader->want[i] == WANT_WORD) {
            candidates_offer(out, reader->word[i], text, cursor);
        } else if (reader->want[i] == WANT_NODE) {
            for (uint8_t node = 0; node < reader->nodes; node++) {
                if (set_has(reader->named, node)) continue;
                candidates_offer(out, node_name(node), text, cursor);
            }
        }
    }
    struct text hint = text_in(out->hint, sizeof out->hint);
    reader_say_wanted(reader, &hint);
}

void statement_complete(const char *text, size_t length, size_t cursor, uint8_t nodes,
                        struct candidates *out) {
    struct reader reader;
    struct statement statement;
    REQUIRE(cursor <= length);
    memset(out, 0, sizeof *out);
    out->start = word_begin(text, cursor, " \t|>");
    for (size_t i = 0; i < out->start; i++) {
        if (text[i] == '#') return;
    }
    reader_init(&reader, text, out->start, nodes);
    (void)statement_read(&reader, &statement);
    offer_wanted(&reader, text, cursor, out);
}

void condition_complete(const char *text, size_t cursor, uint8_t nodes, struct candidates *out) {
    struct reader reader;
    struct condition condition;
    memset(out, 0, sizeof *out);
    out->start = word_begin(text, cursor, " \t>");
    reader_init(&reader, text, out->start, nodes);
    if (condition_read(&reader, false, &condition)) (void)reader_end(&reader);
    offer_wanted(&reader, text, cursor, out);
}

void settings_complete(const char *text, size_t cursor, struct candidates *out) {
    struct reader reader;
    struct settings settings;
    const size_t from = word_begin(text, cursor, ",");
    memset(out, 0, sizeof *out);
    out->start = word_begin(text, cursor, " ,=+");
    settings_init(&settings);
    reader_init(&reader, text + from, out->start - from, NODES_MAX);
    (void)settings_read(&settings, &reader, 1);
    offer_wanted(&reader, text, cursor, out);
}
