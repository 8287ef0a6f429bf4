/* Parses a scenario file line by line, and validates it as a whole. */
#include "core/scenario/scenario.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "core/election/timers.h"
#include "core/scenario/condition.h"
#include "core/scenario/requirement.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"

static const char *const requirement_names[] = {
#define X(symbol, word) word,
    REQUIREMENTS(X)
#undef X
};

struct errors {
    struct statement_error *data;
    int count, max; /* errors beyond `max` are dropped */
};

/* Appends an error, unless the list is full.  A line in a loop gets each error only once. */
static void add_error(struct errors *errors, uint32_t line, uint32_t column, const char *message) {
    if (errors->count == errors->max)
        return;
    for (int i = 0; i < errors->count; i++) {
        if (errors->data[i].line == line && text_equal(errors->data[i].message, message))
            return;
    }

    (void)statement_fail(&errors->data[errors->count], column, "%s", message);
    errors->data[errors->count++].line = line;
}

/* ---- one line -------------------------------------------------------------------------------- */

/* Consumes the current word if it is `word`.  Unlike reader_word(), a mismatch does not add `word`
 * to the expected words in the error message. */
static bool consume_word(struct reader *in, const char *word) {
    return reader_word_equals(in, word) && reader_word(in, word);
}

static bool begins_with_time(const struct reader *in) {
    return reader_starts_with_any(in, "0123456789+-.");
}

/* Returns true if the line is a statement, rather than a setting or metadata. */
static bool is_timed(const struct reader *in, const struct scenario *scenario) {
    static const char *const untimed_keywords[] = { "demands", "needs", "requires", "suits" };
    for (size_t i = 0; i < COUNT_OF(untimed_keywords); i++) {
        if (reader_word_equals(in, untimed_keywords[i]))
            return false;
    }

    return begins_with_time(in) || reader_word_equals(in, "built-in") ||
           statement_begins(in, scenario->count > 0);
}

/* Reads `[TIME] [built-in] STATEMENT`, and appends it to the scenario's lines. */
static bool read_timed(struct reader *in, uint32_t line, struct scenario *out) {
    if (out->count > 0 && out->line[out->count - 1].statement.kind == STATEMENT_END)
        return reader_fail_with(in, "nothing can come after `end`");
    if (out->count == SCENARIO_LINES_MAX)
        return reader_fail_with(in, "too many timed lines: a scenario holds at most 2048");

    struct scenario_line *next = &out->line[out->count];
    *next = (struct scenario_line){ .line = line, .is_relative = true };
    if (begins_with_time(in) && !reader_time(in, &next->time, &next->is_relative))
        return false;

    next->is_built_in_only = consume_word(in, "built-in");
    next->column = reader_column(in);
    if (!statement_read(in, &next->statement))
        return false;

    out->count++;
    return true;
}

/* Reads `demands TEXT`.  Consecutive `demands` lines are joined. */
static bool read_extra_requirement(struct reader *in, uint32_t line, struct scenario *out) {
    const bool continues =
        out->extra_count > 0 && out->extras[out->extra_count - 1].last_line + 1 == line;
    if (!continues && out->extra_count == EXTRA_REQUIREMENTS_MAX)
        return reader_fail_with(in, "too many demands: a scenario holds at most 8");
    if (!continues)
        out->extras[out->extra_count++] =
            (struct extra_requirement){ .first_index = out->count, .line = line };

    struct extra_requirement *extra = &out->extras[out->extra_count - 1];
    size_t length = strlen(extra->text);
    extra->last_line = line;
    if (continues && length + 1 < sizeof extra->text)
        extra->text[length++] = ' ';
    return consume_word(in, "demands") &&
           statement_read_text(in, extra->text + length, sizeof extra->text - length);
}

/* Reads a header line: `program NAME`, or any other setting. */
static bool read_header(struct reader *in, uint32_t line, struct scenario *out) {
    struct settings *header = &out->settings;
    if (!settings_have(header, SETTING_PROGRAM) && consume_word(in, "program")) {
        /* Accept only the bare name of an example program: nothing in a file may become a command's
         * argument. */
        header->specified_mask |= SETTING_BIT(PROGRAM);
        header->line[SETTING_PROGRAM] = line;
        out->program_column = reader_column(in);
        return (reader_file_name(in, header->programs.command, NAME_BYTES) &&
                !reader_has_word(in)) ||
               reader_fail_with(in, SCENARIO_ONLY_EXAMPLES);
    }

    return settings_read(header, in, line);
}

static bool read_requirements(struct reader *in, uint32_t line, struct scenario *out) {
    do {
        const int requirement = reader_choice(in, requirement_names, REQUIREMENT_COUNT);
        if (requirement < 0)
            return false;
        out->requires_line[requirement] = line;
    } while (reader_has_word(in));

    return true;
}

/* Reads `demands`, `requires`, `needs`, `suits` or a header line.  Only header lines are rejected
 * after a timed line.  `needs` names a required feature of the built-in election, and `suits` the
 * programs that the scenario is intended for. */
static bool read_untimed(struct reader *in, uint32_t line, bool is_after_timed,
                         struct scenario *out) {
    if (reader_word_equals(in, "demands"))
        return read_extra_requirement(in, line, out);
    if (consume_word(in, "requires"))
        return read_requirements(in, line, out);
    if (reader_word(in, "needs")) {
        out->needs_line = line;
        return statement_read_text(in, out->needs, sizeof out->needs);
    }

    if (reader_word(in, "suits"))
        return statement_read_text(in, out->intended_for, sizeof out->intended_for);

    /* Parse a misplaced line too, so that an unknown word is reported as unknown. */
    const struct reader before = *in;
    if (!read_header(in, line, out))
        return false;
    if (!is_after_timed)
        return true;

    *in = before;
    return reader_fail_with(in, "settings must come before the first statement");
}

/* ---- for each X, repeat N -------------------------------------------------------------------- */

/* Copies a line, replacing each word X with the name of `node` unless that is NODE_NONE.  Columns
 * are preserved. */
static void substitute_loop_variable(const char *text, size_t size, uint8_t node,
                                     struct text *out) {
    static const char separators[] = " \t|>#";
    for (size_t i = 0; i < size; i++) {
        const bool is_word = (i == 0 || strchr(separators, text[i - 1]) != NULL) &&
                             (i + 1 == size || strchr(separators, text[i + 1]) != NULL);
        text_append_n(
            out, is_word && text[i] == 'X' && node != NODE_NONE ? node_name(node) : text + i, 1);
    }
}

static bool read_loop_line(struct reader *in, uint32_t line, uint8_t node, struct scenario *out) {
    static const char message[] = "a loop body may contain only commands, `expect` and `wait`, "
                                  "with no time or a relative one such as +1s";
    const struct reader before = *in;
    if (!is_timed(in, out) || (begins_with_time(in) && !reader_starts_with_any(in, "+")))
        return reader_fail_with(in, message);
    if (!read_timed(in, line, out))
        return false;

    struct scenario_line *added = &out->line[out->count - 1];
    const enum statement_kind kind = added->statement.kind;
    added->iteration = (uint8_t)(node == NODE_NONE ? 0 : node + 1);
    if (kind == STATEMENT_COMMAND || kind == STATEMENT_WAIT ||
        statement_is_expectation(&added->statement))
        return true;

    out->count--;
    *in = before;
    return reader_fail_with(in, message);
}

/* Reads one iteration of a loop body, including `done`.  `node` is NODE_NONE for `repeat`.  Returns
 * false if the file ends first. */
static bool read_loop_body(struct text_lines *source, uint8_t node, struct scenario *out,
                           struct errors *errors) {
    for (struct reader in; reader_next_line(&in, source, NODES_MAX);) {
        struct text filled = text_local(1024);
        substitute_loop_variable(source->line, source->length, node, &filled);
        reader_init(&in, filled.data, filled.length, NODES_MAX);
        if (filled.truncated)
            (void)reader_failf(&in, "the line is longer than %zu bytes", filled.capacity - 1);

        const bool is_last = consume_word(&in, "done");
        const bool is_good =
            is_last ? reader_end(&in)
                    : !in.failed &&
                          (!reader_has_word(&in) || read_loop_line(&in, source->number, node, out));
        if (!is_good) {
            (void)reader_fail(&in);
            add_error(errors, source->number, in.error.column, in.error.message);
        }
        if (is_last)
            return true;
    }

    return false;
}

/* Reads the rest of `for each X`, and appends the loop body once per node. */
static bool read_for_each(struct reader *in, struct text_lines *source, struct scenario *out,
                          struct errors *errors) {
    const struct text_lines first = *source;
    const int errors_before = errors->count;
    if (!reader_word(in, "each") || !reader_word(in, "X") || !reader_end(in))
        return false;

    for (uint8_t node = 0; node < NODES_MAX && errors->count == errors_before; node++) {
        *source = first;
        if (!read_loop_body(source, node, out, errors))
            add_error(errors, first.number, 1, "`for each X` has no matching `done`");
    }

    return true;
}

/* Reads the rest of `repeat N`, and appends the loop body N times. */
static bool read_repeat(struct reader *in, struct text_lines *source, struct scenario *out,
                        struct errors *errors) {
    const struct text_lines first = *source;
    const int errors_before = errors->count;
    int64_t times;
    if (!reader_int(in, "a number from 1 to 1000", 1, 1000, &times) || !reader_end(in))
        return false;

    for (; times > 0 && errors->count == errors_before; times--) {
        *source = first;
        if (!read_loop_body(source, NODE_NONE, out, errors))
            add_error(errors, first.number, 1, "`repeat` has no matching `done`");
    }

    return true;
}

void scenario_append_loop_statement(const struct scenario_line *line, int count, struct text *out) {
    /* A line cannot name both X and a node, which would be a duplicate in that node's iteration.
     * So two iterations differ only in X. */
    struct text first = text_local(STATEMENT_MESSAGE_BYTES),
                second = text_local(STATEMENT_MESSAGE_BYTES);
    statement_print(&line[0].statement, &first);
    statement_print(&line[count].statement, &second);
    for (size_t i = 0; i < first.length; i++)
        text_append_char(out, (char)(first.data[i] == second.data[i] ? first.data[i] : 'X'));
}

static struct duration absolute_duration(struct duration duration, const struct timers *timers) {
    return (struct duration){ .amount = timers_duration_us(timers, duration), .unit = DURATION_US };
}

void scenario_resolve_durations(struct scenario *self, const struct timers *timers) {
    for (struct scenario_line *line = self->line; line < self->line + self->count; line++) {
        struct statement *statement = &line->statement;
        line->time = absolute_duration(line->time, timers);
        statement->condition.limit = absolute_duration(statement->condition.limit, timers);
        statement->condition.duration = absolute_duration(statement->condition.duration, timers);

        if (statement->selectors.delay.unit != DURATION_US) {
            statement->command.delay_us = timers_duration_us(timers, statement->selectors.delay);
            statement->selectors.delay = (struct duration){ .unit = DURATION_US };
        }
    }
}

/* ---- lessons ---- */

int scenario_count_page_lines(const struct scenario_line *lines, int count, int from) {
    int end = from + 1;
    for (; end < count && end - from < PAGE_LINES_MAX; end++) {
        const struct scenario_line *last = &lines[end - 1], *next = &lines[end];
        if (last->statement.kind != STATEMENT_SAY || next->statement.kind != STATEMENT_SAY ||
            !next->is_relative || next->time.amount != 0 || next->line != last->line + 1)
            break;
    }

    return end - from;
}

int scenario_count_choices(const struct scenario_line *lines, int count, int from) {
    int end = from;
    while (end < count && lines[end].statement.kind == STATEMENT_CHOICE)
        end++;
    return end - from;
}

int scenario_find_solution(const struct scenario_line *lines, int count, int riddle) {
    struct text goal = text_local(EVENT_TEXT_BYTES);
    condition_print(&lines[riddle].statement.condition, &goal);
    for (int i = riddle + 1; i < count; i++) {
        if (lines[i].statement.kind != STATEMENT_EXPECT)
            continue;
        struct text expected = text_local(EVENT_TEXT_BYTES);
        condition_print(&lines[i].statement.condition, &expected);
        if (text_equal(goal.data, expected.data))
            return i;
    }

    return -1;
}

/* Adds an error for each `choice`, `answer` or `riddle` whose related lines are missing.  A
 * `riddle` asks the user to make a condition true. */
static void check_questions(const struct scenario *self, struct errors *errors) {
    bool has_page = false;
    for (int i = 0, choices = 0; i < self->count; i++) {
        const struct scenario_line *line = &self->line[i];
        const char *problem = NULL;

        switch (line->statement.kind) {
        case STATEMENT_SAY:
            has_page = true;
            break;
        case STATEMENT_CHOICE:
            choices = scenario_count_choices(self->line, self->count, i);
            i += choices - 1;
            if (!has_page)
                problem = "a `say` has to ask the question first";
            else if (choices < 2 || choices > CHOICES_MAX)
                problem = "a question has 2 to 4 choices";
            break;
        case STATEMENT_ANSWER:
            if (choices == 0)
                problem = "there is no question above: `say` it, and give each `choice`";
            else if (line->statement.correct_choice > choices)
                problem = "the last question has fewer choices";
            break;
        case STATEMENT_RIDDLE:
            if (!has_page)
                problem = "a `say` has to pose the riddle first";
            else if (scenario_find_solution(self->line, self->count, i) < 0)
                problem = "a riddle needs its solution below, ending with an `expect` of the same "
                          "condition";
            break;
        default:
            break;
        }

        if (problem != NULL)
            add_error(errors, line->line, line->column, problem);
    }
}

/* Marks the `expect` lines directly below each `demands`, and adds an error if there is none. */
static void assign_extra_requirements(struct scenario *self, struct errors *errors) {
    for (int k = 0; k < self->extra_count; k++) {
        const struct extra_requirement *extra = &self->extras[k];
        uint32_t line = extra->last_line + 1;
        int i = extra->first_index;
        for (; i < self->count && self->line[i].line == line; i++, line++) {
            if (self->line[i].statement.kind != STATEMENT_EXPECT)
                break;
            self->line[i].extra_index = (uint8_t)(k + 1);
        }

        if (i == extra->first_index)
            add_error(errors, extra->line, 1, "`demands` needs an `expect` directly below it");
    }
}

/* ---- the file -------------------------------------------------------------------------------- */

int scenario_parse(const char *bytes, size_t length, const char *name, struct scenario *out,
                   struct statement_error *errors_out, int max) {
    struct errors errors = { .data = errors_out, .max = max };
    REQUIRE(max >= 1);

    memset(out, 0, sizeof *out);
    settings_init(&out->settings);

    /* The name becomes part of file names, so replace what is special in a path or its pattern. */
    text_copy(out->settings.name, sizeof out->settings.name, name);
    for (char *c = out->settings.name; *c != '\0'; c++) {
        if (strchr("/\\%\x7f", *c) != NULL || (unsigned char)*c < ' ')
            *c = '_';
    }

    struct text_lines source = text_lines_of(bytes, length);
    bool is_after_timed = false;
    /* Accept the names of all possible nodes, since the command line may change their number. */
    for (struct reader in; errors.count < max && reader_next_line(&in, &source, NODES_MAX);) {
        const uint32_t line = source.number;
        if (!in.failed && !reader_has_word(&in))
            continue;

        const bool timed = is_timed(&in, out);
        if (consume_word(&in, "for")) {
            is_after_timed = true;
            if (read_for_each(&in, &source, out, &errors))
                continue;
        } else if (consume_word(&in, "repeat")) {
            is_after_timed = true;
            if (read_repeat(&in, &source, out, &errors))
                continue;
        } else if (!in.failed) {
            is_after_timed |= timed;
            if (timed ? read_timed(&in, line, out) : read_untimed(&in, line, is_after_timed, out))
                continue;
        }

        /* If no error is recorded yet, create one that lists the expected words. */
        (void)reader_fail(&in);
        add_error(&errors, line, in.error.column, in.error.message);
        if (timed && out->count == SCENARIO_LINES_MAX)
            break; /* each further line would get the same error */
    }

    if (errors.count == 0)
        check_questions(out, &errors);
    if (errors.count == 0)
        assign_extra_requirements(out, &errors);
    return errors.count;
}

static bool is_skipped(const struct scenario_line *line, const struct subject *subject) {
    return line->is_built_in_only && !subject->has_known_rules;
}

static uint8_t count_named_nodes(const struct scenario *self) {
    uint8_t count = 0;
    for (int i = 0; i < self->count; i++) {
        for (uint8_t node = count; node < NODES_MAX; node++) {
            if (self->line[i].statement.name_column[node] > 0 &&
                self->line[i].iteration != node + 1)
                count = (uint8_t)(node + 1);
        }
    }

    return count;
}

static void check_requirements(const struct scenario *self, const struct trace_header *header,
                               struct errors *errors) {
    const struct subject_scenario *hooks = subject_scenario_of(header->subject);
    for (enum requirement i = 0; i < REQUIREMENT_COUNT && hooks->unmet_reason != NULL; i++) {
        const char *reason = self->requires_line[i] > 0 ? hooks->unmet_reason(i, header) : NULL;
        if (reason != NULL)
            add_error(errors, self->requires_line[i], 1,
                      text_temp("requires %s, but %s", requirement_names[i], reason));
    }
}

int scenario_validate(const struct scenario *self, const struct trace_header *header,
                      struct statement_error *errors_out, int max) {
    struct errors errors = { .data = errors_out, .max = max };
    struct statement_error error;
    if (!header->subject->has_known_rules && self->needs_line > 0) {
        add_error(&errors, self->needs_line, 1,
                  text_temp("needs %s; the nodes run programs", self->needs));
        return errors.count;
    }

    check_requirements(self, header, &errors);
    if (errors.count > 0)
        return errors.count;

    /* The file is valid, but the command line has asked for fewer nodes. */
    const uint8_t named = count_named_nodes(self);
    if (settings_have(&self->settings, SETTING_NODES) && named <= self->settings.nodes &&
        named > header->cluster.node_count) {
        add_error(&errors, self->settings.line[SETTING_NODES], 1,
                  text_temp("this scenario needs %d nodes, since it names %s; the run has %d",
                            named, node_name(named - 1), header->cluster.node_count));
        return errors.count;
    }

    if (!header->subject->has_known_rules && settings_have(&self->settings, SETTING_BREAK))
        add_error(&errors, self->settings.line[SETTING_BREAK], 1,
                  "only the built-in election has rules to break; the nodes run programs");

    for (int i = 0; i < self->count; i++) {
        const struct scenario_line *line = &self->line[i];
        const bool skipped = is_skipped(line, header->subject);
        if (line->iteration > 1)
            continue; /* the first iteration of `for each X` is representative */

        /* A name or selector that matches no node is an error even in a skipped line.  Unsupported
         * features matter only if the line is executed. */
        if (!statement_check_nodes(&line->statement, header->cluster.node_count, &error) ||
            (!skipped && !statement_check_supported(&line->statement, header, &error)))
            add_error(&errors, line->line, error.column > 1 ? error.column : line->column,
                      error.message);
    }

    return errors.count;
}

bool scenario_check_restores(const struct scenario *self, const struct trace_header *header,
                             struct node_set backed_up, struct statement_error *error) {
    enum {
        ALL = 1u << SELECTOR_ALL,
        SINGLE = 1u << SELECTOR_LEADER | 1u << SELECTOR_FOLLOWER | 1u << SELECTOR_NEXT |
                 1u << SELECTOR_OLD_LEADER | 1u << SELECTOR_STORE_LEADER,
    };
    int unnamed_count = 0; /* at most this many more nodes were backed up through selectors */

    for (const struct scenario_line *line = self->line; line < self->line + self->count; line++) {
        if (is_skipped(line, header->subject) ||
            !scenario_line_applies(line, header->cluster.node_count))
            continue;

        struct command command = line->statement.command;
        const unsigned selectors = line->statement.selectors.selectors[0];
        if ((selectors & ALL) != 0)
            command.nodes = set_all(header->cluster.node_count);
        if (command.kind == COMMAND_BACKUP) {
            backed_up = set_union(backed_up, command.nodes);
            unnamed_count +=
                (selectors & ~(unsigned)SINGLE) != 0 ? NODES_MAX : __builtin_popcount(selectors);
        }
        if (command.kind != COMMAND_RESTORE)
            continue;

        struct text reason = text_local(STATEMENT_MESSAGE_BYTES);
        if (unnamed_count == 0 && set_is_empty(backed_up))
            text_append(&reason, "there is no backup to restore: `backup` must come first");
        else if (unnamed_count == 0)
            (void)command_lacks_backup(&command, backed_up, &reason);
        else if (set_count(set_minus(command.nodes, backed_up)) > unnamed_count)
            text_append(&reason, "this restores more nodes than have a backup");

        error->line = line->line;
        if (reason.length > 0)
            return statement_fail(error, line->column, "%s", reason.data);
    }

    return true;
}

uint32_t scenario_expected_violations(const struct scenario *self, const struct subject *subject) {
    uint32_t expected = 0;
    for (int i = 0; i < self->count; i++) {
        if (!is_skipped(&self->line[i], subject))
            expected |= condition_expected_violations(&self->line[i].statement.condition);
    }

    return expected;
}

bool scenario_has_end(const struct scenario *self, const struct subject *subject) {
    if (self->count == 0)
        return false;

    const struct scenario_line *last = &self->line[self->count - 1];
    return last->statement.kind == STATEMENT_END && !is_skipped(last, subject);
}

int scenario_count_expectations(const struct scenario_line *lines, int count,
                                const struct subject *subject, uint8_t nodes) {
    int found = 0;
    for (int i = 0; i < count; i++) {
        found += statement_is_expectation(&lines[i].statement) && !is_skipped(&lines[i], subject) &&
                 scenario_line_applies(&lines[i], nodes);
    }

    return found;
}

struct node_set scenario_expected_exits(const struct scenario *self) {
    struct node_set expected_down = SET_EMPTY, killed = SET_EMPTY;
    for (int i = 0; i < self->count; i++) {
        const struct statement *statement = &self->line[i].statement;
        const bool is_command =
            statement->kind == STATEMENT_COMMAND || statement->kind == STATEMENT_ASK;
        expected_down = set_union(expected_down, condition_expected_exits(&statement->condition));
        const enum command_kind kind = statement->command.kind;
        if (!is_command || (!command_kills(kind) && kind != COMMAND_SHUTDOWN))
            continue;

        if (statement->selectors.selectors[0] != 0)
            return SET_EMPTY; /* a selector such as `leader` may match any node */
        killed = set_union(killed, statement->command.nodes);
    }

    return set_minus(expected_down, killed);
}
