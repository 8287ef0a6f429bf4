/* Parses files of rules, as assets/manual/log-rules.md describes them. */
#include "logs/read/rules.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "logs/read/cause_rules.h"
#include "logs/read/list.h"
#include "logs/read/no_memory.h"
#include "logs/read/pattern.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"

enum { RULES_MAX = 1000 };

static const char *const meaning_words[] = {
#define X(symbol, word, says) word,
    MEANINGS(X)
#undef X
};

const char *const cause_kind_words[CAUSE_KIND_COUNT] = {
    [CAUSE_FAULT] = "cause",
    [CAUSE_REQUEST] = "request",
    [CAUSE_OBSTACLE] = "obstacle",
    [CAUSE_SYMPTOM] = "symptom",
};

/* ---- settings -------------------------------------------------------------------------------- */

/* Reads the rest of the line as a list for slice_among(). */
static bool read_names(struct reader *words, char out[LOG_WORDS_BYTES]) {
    char names[LOG_WORDS_BYTES - 1];
    if (!reader_text(words, names, sizeof names))
        return false;

    text_format(out, LOG_WORDS_BYTES, "%s ", names);
    return true;
}

/* Reads `SYSTEM [OPTIONS] [for PRODUCT]`. */
static bool read_runs(struct reader *words, struct log_system *out) {
    static const char separator[] = " for ";
    if (out->runner_count == LOG_RUNNERS_MAX)
        return false;

    struct log_runner *runner = &out->runners[out->runner_count++];
    if (!reader_text(words, runner->system, sizeof runner->system))
        return false;

    char *end = strstr(runner->system, separator);
    if (end != NULL) {
        text_copy(runner->product, sizeof runner->product, end + strlen(separator));
        *end = '\0';
    }

    return true;
}

static bool read_leading(struct reader *words, struct log_system *out) {
    if (reader_word(words, "alone")) {
        out->leading = LEADS_ALONE;
        return true;
    }

    if (reader_word(words, "together")) {
        out->leading = LEADS_TOGETHER;
        return reader_word(words, "in") &&
               reader_text(words, out->together_in, sizeof out->together_in);
    }

    out->leading = LEADS_BY_MAJORITY;
    return reader_word(words, "with") && reader_word(words, "a") && reader_word(words, "majority");
}

/* Reads a line `= SETTING VALUE` into the system.  On false, the caller makes the error with
 * reader_fail(), from the words that were expected. */
static bool read_setting(struct reader *words, struct log_system *out) {
    if (!reader_word(words, "="))
        return false;
    if (reader_word(words, "leads"))
        return read_leading(words, out);
    if (reader_word(words, "term"))
        return reader_text(words, out->term, sizeof out->term);
    if (reader_word(words, "sentinel"))
        return reader_text(words, out->sentinel, sizeof out->sentinel);
    if (reader_word(words, "minor"))
        return reader_text(words, out->minor, sizeof out->minor);
    if (reader_word(words, "borrows"))
        return read_names(words, out->borrows);
    if (reader_word(words, "reads"))
        return read_names(words, out->reads);
    if (reader_word(words, "writer"))
        return reader_word(words, "in") && read_names(words, out->writer_keys);
    if (reader_word(words, "runs"))
        return read_runs(words, out);
    if (reader_word(words, "embeds"))
        return read_names(words, out->embeds);
    if (reader_word(words, "shards"))
        return out->has_shards = true;
    if (reader_word(words, "relies"))
        return reader_word(words, "on") && read_names(words, out->relies_on);
    if (!reader_word(words, "common"))
        return false;

    out->is_common = true;
    return true;
}

/* ---- rules ----------------------------------------------------------------------------------- */

/* Reads the name of a message that is sent or received, such as ">ask", into `out`, without the
 * sign.  `out` is "" unless the rule has such a name already. */
static bool read_message(struct reader *words, char out[LOG_WORD_BYTES]) {
    const char *word = words->text + words->at;
    size_t length = 1;
    while (words->at + length < words->length &&
           (is_word_char(word[length]) || word[length] == '-'))
        length++;
    if (out[0] != '\0')
        return reader_fail_with(words, "a rule has one `>` and one `<` at most");
    /* `length` includes the sign, so it is also the size of the name with its NUL. */
    if (length < 2 || length > LOG_WORD_BYTES)
        return reader_fail_with(words, "expected a short name for the message, as in `>ask`");

    text_copy(out, length, word + 1);
    /* The name need not end where the tokenizer's word does, so set that end before consuming
     * it. */
    words->end = words->at + length;
    return reader_any(words, &word) > 0;
}

/* Sets the error of `words`, with the column of `at` in the line.  Returns false. */
static bool fail_at(struct reader *words, struct slice line, const char *at, const char *message) {
    words->failed = true;
    words->error.column = 1;
    for (const char *c = line.data; c < at; c++)
        words->error.column += !text_is_continuation(*c);
    text_copy(words->error.message, sizeof words->error.message, message);
    return false;
}

/* Reads a line `MEANING... ["WORDS"]  PATTERN`.  False: `words` holds the error. */
static bool read_rule(struct reader *words, struct slice line, struct log_rule *rule) {
    /* The meanings end at two blanks or a tab outside quotes. */
    const char *end = line.data + line.length, *gap = skip_blanks(line.data);
    for (bool quoted = false; gap < end; gap++) {
        if (quoted && *gap == '\\' && gap + 1 < end)
            gap++;
        else if (*gap == '"')
            quoted = !quoted;
        else if (!quoted && (*gap == '\t' || (*gap == ' ' && is_blank(gap[1]))))
            break;
    }

    if (gap == end)
        return fail_at(words, line, end, "expected two blanks between the meaning and its pattern");

    /* Read only what is before the gap. */
    reader_init(words, line.data, (size_t)(gap - line.data), NODES_MAX);
    while (reader_more(words)) {
        const bool has_meaning =
            rule->means != 0 || rule->sends[0] != '\0' || rule->receives[0] != '\0';
        bool good;

        if (reader_starts(words, "<>")) {
            good = read_message(words, reader_starts(words, ">") ? rule->sends : rule->receives);
        } else if (has_meaning && rule->words[0] == '\0' && reader_starts(words, "\"")) {
            good = reader_quoted(words, rule->words, sizeof rule->words);
        } else if (has_meaning && reader_word(words, "also")) {
            good = rule->is_additional = true;
        } else if (has_meaning && reader_word(words, "shared")) {
            good = rule->is_shared = true;
        } else {
            const int meaning = reader_choice(words, meaning_words, MEANS_CAUSE);
            good = meaning >= 0;
            if (good)
                rule->means |= UINT32_C(1) << meaning;
        }

        if (!good)
            return reader_fail(words);
    }

    const struct slice text = slice_between(skip_blanks(gap), end);
    struct text message = text_local(STATEMENT_MESSAGE_BYTES);
    struct pattern pattern;
    size_t wrong;
    if (!pattern_read(&pattern, text, &wrong, &message))
        return fail_at(words, line, text.data + wrong, message.data);

    rule->pattern = text.data;

    /* Some meanings need certain fields. */
    const unsigned fields = pattern.fields;
    const unsigned names =
        fields & (PATTERN_HAS(ME) | PATTERN_HAS(WHO) | PATTERN_HAS(AS) | PATTERN_HAS(IP));
    /* names & (names - 1) is 0 if fewer than two bits are set. */
    const char *missing = NULL;
    if ((rule->sends[0] != '\0' || rule->receives[0] != '\0') &&
        (fields & (PATTERN_HAS(TERM) | PATTERN_HAS(HEX) | PATTERN_HAS(KEY))) == 0)
        missing = "a message needs {term}, {hex} or {key} in its pattern";
    else if ((rule->means & MEANS(SAME)) != 0 && (names & (names - 1)) == 0)
        missing = "`same` needs two names in its pattern, such as {who} and {as}";

    return missing == NULL || fail_at(words, line, text.data, missing);
}

/* ---- the file -------------------------------------------------------------------------------- */

/* Reads a line of a block that describes a cause.  On ERR_USAGE, `words` holds the message. */
static enum err read_block_line(struct rule_file *self, struct slice line, int number,
                                struct reader *words) {
    struct text message = text_local(STATEMENT_MESSAGE_BYTES);
    const char *wrong;
    const enum err err = cause_rules_read(self, line, number, &wrong, &message);
    if (err == ERR_USAGE)
        (void)fail_at(words, line, wrong, message.data);
    return err;
}

/* Reads one line of a file of rules.  On ERR_USAGE, `words` holds the message. */
static enum err read_line(struct rule_file *self, struct slice line, int number,
                          struct reader *words) {
    static const char title[] = "# logs:";
    const char *first = skip_blanks(line.data);
    reader_init(words, line.data, line.length, NODES_MAX);
    if (words->failed)
        return ERR_USAGE;
    /* The comment "# logs: TITLE" gives the system the name that reports show. */
    if (text_starts(first, title))
        text_copy(self->system.title, LOG_WORDS_BYTES, skip_blanks(first + sizeof title - 1));
    if (*first == '#' || *first == '\0')
        return ERR_NONE;

    if (*first == '=') {
        const bool good =
            read_setting(words, &self->system) ? reader_end(words) : reader_fail(words);
        return good ? ERR_NONE : ERR_USAGE;
    }

    struct log_rule rule = { .system = &self->system, .line = number };
    if (self->rules.count == RULES_MAX) {
        (void)reader_fail_with(words, "too many rules");
        return ERR_USAGE;
    }

    if (cause_rules_owns(line))
        return read_block_line(self, line, number, words);

    if (!read_rule(words, line, &rule))
        return ERR_USAGE;

    return list_add(&self->rules, rule) ? ERR_NONE : ERR_NO_MEMORY;
}

enum err rules_read(struct rule_file *self, struct slice path, struct slice text,
                    struct err_info *info) {
    /* The rules and patterns point into this copy of the text, which is cut into lines in place. */
    const char *name = pool_copy(&self->pool, path);
    char *at = pool_copy(&self->pool, text);
    if (name == NULL || at == NULL)
        return logs_no_memory(info);

    struct log_system *system = &self->system;
    *system = (struct log_system){ .path = name, .sentinel = "sentinel", .term = "term" };

    const char *slash = strrchr(name, '/'), *base = slash != NULL ? slash + 1 : name;
    const char *dot = strrchr(base, '.');
    const bool has_suffix = dot != NULL && dot > base && text_equal(dot, ".logs");
    struct text stem = text_in(system->name, sizeof system->name);
    text_add_n(&stem, base, has_suffix ? (size_t)(dot - base) : strlen(base));
    text_copy(system->title, sizeof system->title, system->name);

    char *end = at + text.length;
    /* Skip a byte order mark. */
    if (text_starts(at, "\xEF\xBB\xBF"))
        at += 3;

    for (int number = 1; at < end; number++) {
        char *next = memchr(at, '\n', (size_t)(end - at));
        char *last = next != NULL ? next : end;
        while (last > at && (is_blank(last[-1]) || last[-1] == '\r'))
            last--;

        *last = '\0';
        struct reader words;
        const enum err err = read_line(self, slice_between(at, last), number, &words);
        if (err == ERR_NO_MEMORY)
            return logs_no_memory(info);
        if (err != ERR_NONE)
            return err_describe(info, err, "%s:%d:%u: %s", name, number,
                                (unsigned)words.error.column, words.error.message);

        at = next != NULL ? next + 1 : end;
    }

    if (self->rules.count == 0)
        return err_describe(info, ERR_USAGE,
                            "%s:1:1: there is no rule, such as `leader  I lead now`", name);

    for (size_t i = 0; i < self->causes.count; i++) {
        const struct log_cause *cause = self->causes.data[i];
        if (cause->advice[0] == '\0')
            return err_describe(info, ERR_USAGE, "%s:%d:1: `%.40s` has no `advice`", name,
                                cause->line, cause->name);
    }

    return ERR_NONE;
}

void rules_free(struct rule_file *self) {
    if (self == NULL)
        return;

    for (size_t i = 0; i < self->causes.count; i++)
        free(self->causes.data[i]);
    free(self->causes.data);
    free(self->rules.data);
    pool_free(&self->pool);
    free(self);
}

bool rules_among(const struct log_system *system, const char *names) {
    return slice_among(slice_of(system->name), names);
}

bool rules_answer_to(const struct log_system *system, const char *name) {
    return text_equal(system->name, name) || slice_among(slice_of(name), system->reads);
}
