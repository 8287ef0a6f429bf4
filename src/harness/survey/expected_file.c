/* Parses the file of --expected, and formats its terms. */
#include "harness/survey/expected_file.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/reader.h"
#include "core/base/text_lines.h"
#include "runtime/io/output.h"
#include "runtime/io/text_file.h"
#include "runtime/session/diagnostics.h"

#define SKIP_TERM "skip"
#define LIMIT_OPERATOR "<="
enum { WORD_BYTES = 64, LIMIT_COUNT_MAX = 1000000000 };

/* ---- rows ---- */

struct expected_row expected_file_find(const struct expected_file *self, const char *name) {
    for (int i = 0; i < self->row_count; i++) {
        if (text_equal(self->rows[i].name.data, name))
            return self->rows[i];
    }

    return (struct expected_row){ .name = short_format("%s", name) };
}

uint32_t expected_row_accepted(const struct expected_row *self) {
    uint32_t accepted = self->checks & CHECKS_FAILURES;
    for (enum survey_check check = 0; check < SURVEY_CHECK_COUNT; check++) {
        if (self->limits[check] == 0)
            accepted &= ~CHECK_BIT(check);
    }

    return accepted;
}

void expected_row_format_terms(const struct expected_row *self, struct text *out) {
    const char *separator = "";
    for (enum survey_check check = 0; check < SURVEY_CHECK_COUNT; check++) {
        if ((self->checks & CHECK_BIT(check)) == 0)
            continue;

        const int64_t limit = self->limits[check];
        text_appendf(out, "%s%s", separator, survey_checks[check].name);
        separator = "  ";
        if (limit != EXPECTED_NO_LIMIT && survey_checks[check].type == CHECK_IS_TIME)
            text_appendf(out, LIMIT_OPERATOR "%ss", short_decimal(limit, US_PER_S).data);
        else if (limit != EXPECTED_NO_LIMIT)
            text_appendf(out, LIMIT_OPERATOR "%lld", (long long)limit);
    }
}

/* ---- parsing ---- */

/* Copies the current word up to the first of `delimiters`, and returns the length of that part. */
static size_t peek_word(const struct reader *reader, const char *delimiters, struct text *out) {
    const char *word = reader->text + reader->word_start;
    size_t length = 0;
    while (reader->word_start + length < reader->word_end && !strchr(delimiters, word[length]))
        length++;

    text_append_n(out, word, length);
    return length;
}

static void skip_word(struct reader *reader) {
    const char *word;
    (void)reader_any_word(reader, &word);
}

static bool fail_as_unknown(struct reader *reader, const char *noun, const char *word,
                            const char *const *names, size_t count, const char *command) {
    const char *closest = text_closest_match(word, names, count);
    if (closest != NULL)
        return reader_failf(reader, "unknown %s `%s`; did you mean `%s`?", noun, word, closest);
    return reader_failf(reader, "unknown %s `%s`; see `ringleader %s`", noun, word, command);
}

static bool read_name(const struct expected_file *self, struct reader *reader,
                      struct expected_row *row) {
    struct text name = text_local(WORD_BYTES);
    (void)peek_word(reader, "", &name);

    if (!survey_row_name_is_valid(name.data, self->header)) {
        const char *names[SURVEY_FAULTS_MAX];
        size_t count = 0;
        for (; (names[count] = survey_fault_name_at((int)count)) != NULL; count++) {
            if (text_equal(names[count], name.data))
                return reader_failf(reader, "`%s` %s", name.data,
                                    survey_fault_unsupported_reason(name.data, self->header));
        }
        return fail_as_unknown(reader, "row", name.data, names, count, "list faults");
    }

    *row = expected_file_find(self, name.data);
    if (row->line > 0)
        return reader_failf(reader, "`%s` is already on line %u", name.data, (unsigned)row->line);

    row->end_at = reader->word_end;
    row->name_at = reader->word_start;
    skip_word(reader);
    return true;
}

/* Reads what follows the name of the check, from the offset `at` on.  The limit may have blanks
 * around its operator; its number then becomes the current word. */
static bool read_limit(struct reader *reader, enum survey_check check, size_t at, int64_t *out) {
    const struct survey_check_info *info = &survey_checks[check];
    const char *end = reader->text + reader->length, *text = reader->text + at;
    text += text_blanks_length(text, end);

    *out = EXPECTED_NO_LIMIT;
    if (at == reader->word_end && (text == end || strchr("<=>", *text) == NULL))
        return true;
    if (info->type == CHECK_HAS_NO_VALUE)
        return reader_failf(reader, "`%s` has no value that could be limited", info->name);

    size_t length = 0;
    if (text_starts_with(text, LIMIT_OPERATOR)) {
        text += strlen(LIMIT_OPERATOR);
        text += text_blanks_length(text, end);
        while (text + length < end && text_blanks_length(text + length, end) == 0)
            length++;
        reader->word_end = (size_t)(text + length - reader->text);
    }

    if (text_has_decimal_comma(text, length))
        return reader_failf(reader, "`%s`: " NO_DECIMAL_COMMA, info->name);
    if (info->type == CHECK_IS_TIME)
        return (text_parse_duration(text, length, out) && *out <= STATEMENT_DURATION_MAX_US) ||
               reader_failf(reader, "expected `%s<=DUR`, where DUR is " DURATION_SYNTAX,
                            info->name);

    return (text_parse_int(text, length, out) && *out >= 0 && *out <= LIMIT_COUNT_MAX) ||
           reader_failf(reader, "expected `%s<=N`, where N is a whole number", info->name);
}

static bool read_term(const struct expected_file *self, struct reader *reader,
                      struct expected_row *row) {
    if (reader_word_equals(reader, SKIP_TERM)) {
        row->is_skipped = true;
        return true;
    }

    struct text name = text_local(WORD_BYTES);
    const size_t limit_at = reader->word_start + peek_word(reader, "<=>", &name);
    if (name.length == 0)
        return reader_fail_with(reader, "a limit needs a name, as in `downtime<=10s`");

    const enum survey_check check = survey_check_find(name.data);
    if (check == SURVEY_CHECK_COUNT) {
        const char *names[SURVEY_CHECK_COUNT + 1] = { SKIP_TERM };
        for (int i = 0; i < SURVEY_CHECK_COUNT; i++)
            names[i + 1] = survey_checks[i].name;
        return fail_as_unknown(reader, "kind of failure", name.data, names, SURVEY_CHECK_COUNT + 1,
                               "help expected");
    }
    if ((row->checks & CHECK_BIT(check)) != 0)
        return reader_failf(reader, "`%s` is given twice", name.data);

    /* Otherwise a limit would seem to hold although nothing measures it. */
    const char *missing = survey_check_missing_input(check, self->header);
    if (missing != NULL)
        return reader_failf(reader, "`%s` requires %s", name.data, missing);

    row->checks |= CHECK_BIT(check);
    return read_limit(reader, check, limit_at, &row->limits[check]);
}

/* Adds the row of a line, if it has one.  On an error, sets reader->failed. */
static void read_row(struct expected_file *self, struct reader *reader, uint32_t line) {
    struct expected_row row = {};
    if (!reader_has_word(reader) || !read_name(self, reader, &row))
        return;

    row.terms_at = reader_has_word(reader) ? reader->word_start : row.end_at;
    for (; reader_has_word(reader) && read_term(self, reader, &row); skip_word(reader))
        row.end_at = reader->word_end;

    const size_t line_at = (size_t)(reader->text - self->text);
    row.line = line;
    row.name_at += line_at;
    row.terms_at += line_at;
    row.end_at += line_at;
    self->rows[self->row_count++] = row;
}

static int parse(struct expected_file *self, size_t bytes) {
    struct text_lines lines = text_lines_of(self->text, bytes);
    struct diagnostics diagnostics;
    struct reader reader;
    int errors = 0;
    diagnostics_init(&diagnostics, self->path);

    while (errors < DIAGNOSTICS_SHOWN_MAX &&
           reader_next_line(&reader, &lines, self->header->cluster.node_count)) {
        if (!reader.failed)
            read_row(self, &reader, lines.number);
        if (reader.failed)
            diagnostics_add(&diagnostics, EXIT_USAGE, lines.number, reader.error.column,
                            reader.error.message);
        errors += reader.failed;
    }

    return diagnostics_print(&diagnostics);
}

/* ---- reading ---- */

static enum err read_text(struct expected_file *self, bool may_be_missing, size_t *bytes,
                          struct err_info *info) {
    /* stdin could not be updated, so "-" is an ordinary name. */
    const char *path = text_equal(self->path, "-") ? "./-" : self->path;
    struct err_info cause;
    if (text_file_read(path, self->text, sizeof self->text, bytes, &cause) == ERR_NONE)
        return ERR_NONE;
    if (errno != ENOENT)
        return err_describe(info, ERR_USAGE, "--expected: %s", cause.text);
    if (may_be_missing)
        return ERR_NONE;
    return err_describe(info, ERR_USAGE,
                        "--expected: %s does not exist; to create it, add --update",
                        text_excerpt(self->path, 200));
}

int expected_file_read(struct expected_file *self, const char *path,
                       const struct trace_header *header, bool is_for_update) {
    struct err_info info;
    size_t bytes = 0;
    memset(self, 0, sizeof *self);
    self->path = path;
    self->header = header;

    enum err err = is_for_update ? output_check_replaceable(path, &info) : ERR_NONE;
    if (err == ERR_NONE)
        err = read_text(self, is_for_update, &bytes, &info);
    return err == ERR_NONE ? parse(self, bytes) : diagnostics_report(err, &info);
}
