/* Parses rule files, as described in assets/manual/log-rules.md. */
#include "logs/read/log_rules.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/removed_words.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "logs/read/cause_rules.h"
#include "logs/read/list.h"
#include "logs/read/paste.h"
#include "logs/read/pattern.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"

enum { RULES_MAX = 1000 };

static const char *const meaning_keywords[] = {
#define X(symbol, word, says) word,
    MEANINGS(X)
#undef X
};

const char *const cause_kind_keywords[CAUSE_KIND_COUNT] = {
    [CAUSE_FAULT] = "cause",
    [CAUSE_REQUEST] = "request",
    [CAUSE_OBSTACLE] = "obstacle",
    [CAUSE_SYMPTOM] = "symptom",
};

/* ---- settings -------------------------------------------------------------------------------- */

/* Reads the rest of the line as a list for slice_in_list(). */
static bool read_names(struct reader *tokens, char out[LOG_PHRASE_BYTES]) {
    char names[LOG_PHRASE_BYTES - 1];
    if (!reader_rest_of_line(tokens, names, sizeof names))
        return false;

    ENSURE(text_format_exact(out, LOG_PHRASE_BYTES, "%s ", names));
    return true;
}

/* Reads `SYSTEM [OPTIONS] [for PRODUCT]`. */
static bool read_repro_system(struct reader *tokens, struct log_system *out) {
    static const char separator[] = " for ";
    if (out->repro_system_count == LOG_REPRO_SYSTEMS_MAX)
        return false;

    struct log_repro_system *repro_system = &out->repro_systems[out->repro_system_count++];
    if (!reader_rest_of_line(tokens, repro_system->system, sizeof repro_system->system))
        return false;

    char *end = strstr(repro_system->system, separator);
    if (end != NULL) {
        text_copy(repro_system->product, sizeof repro_system->product, end + strlen(separator));
        *end = '\0';
    }

    return true;
}

static bool read_leadership_model(struct reader *tokens, struct log_system *out) {
    if (reader_word(tokens, "alone")) {
        out->leadership_model = LEADS_ALONE;
        return true;
    }

    if (reader_word(tokens, "together")) {
        out->leadership_model = LEADS_TOGETHER;
        return reader_word(tokens, "in") &&
               reader_rest_of_line(tokens, out->together_in, sizeof out->together_in);
    }

    out->leadership_model = LEADS_BY_MAJORITY;
    return reader_word(tokens, "with") && reader_word(tokens, "a") &&
           reader_word(tokens, "majority");
}

static const struct removed_word removed_settings[] = {
    { "borrows", .new_name = "includes" },
    { "relies on", .new_name = "depends on" },
    {},
};

/* Reads a line `= SETTING VALUE` into `out`.  On false, the caller builds the error from the
 * expected words with reader_fail(). */
static bool read_setting(struct reader *tokens, struct log_system *out) {
    if (!reader_word(tokens, "=") || removed_word_reject(tokens, removed_settings))
        return false;
    if (reader_word(tokens, "leads"))
        return read_leadership_model(tokens, out);
    if (reader_word(tokens, "term"))
        return reader_rest_of_line(tokens, out->term_word, sizeof out->term_word);
    if (reader_word(tokens, "sentinel"))
        return reader_rest_of_line(tokens, out->sentinel_word, sizeof out->sentinel_word);
    if (reader_word(tokens, "minor"))
        return reader_rest_of_line(tokens, out->minor_group_word, sizeof out->minor_group_word);
    if (reader_word(tokens, "includes"))
        return read_names(tokens, out->borrows);
    if (reader_word(tokens, "reads"))
        return read_names(tokens, out->aliases);
    if (reader_word(tokens, "writer"))
        return reader_word(tokens, "in") && read_names(tokens, out->writer_keys);
    if (reader_word(tokens, "runs"))
        return read_repro_system(tokens, out);
    if (reader_word(tokens, "embeds"))
        return read_names(tokens, out->embeds);
    if (reader_word(tokens, "shards"))
        return out->has_shards = true;
    if (reader_word(tokens, "depends"))
        return reader_word(tokens, "on") && read_names(tokens, out->relies_on);
    if (!reader_word(tokens, "common"))
        return false;

    out->is_common = true;
    return true;
}

/* ---- rules ----------------------------------------------------------------------------------- */

/* Reads the name of a message that is sent or received, such as ">ask", into `out`, without the
 * sign.  `out` is "" unless the rule has such a name already. */
static bool read_message(struct reader *tokens, char out[LOG_WORD_BYTES]) {
    const char *word = tokens->text + tokens->word_start;
    size_t length = 1;
    while (tokens->word_start + length < tokens->length &&
           (is_word_char(word[length]) || word[length] == '-'))
        length++;
    if (out[0] != '\0')
        return reader_fail_with(tokens, "a rule can have at most one `>` and one `<`");
    /* `length` includes the sign, so it is also the size of the name with its NUL. */
    if (length < 2 || length > LOG_WORD_BYTES)
        return reader_fail_with(tokens, "expected a short name for the message, as in `>ask`");

    ENSURE(text_format_exact(out, LOG_WORD_BYTES, "%.*s", (int)length - 1, word + 1));
    /* The name need not end where the tokenizer's word does, so set that end before consuming
     * it. */
    tokens->word_end = tokens->word_start + length;
    return reader_any_word(tokens, &word) > 0;
}

/* Sets the error in `tokens`, at the column of `at`.  Returns false. */
static bool fail_at(struct reader *tokens, struct slice line, const char *at, const char *message) {
    tokens->failed = true;
    tokens->error.column = 1;
    for (const char *c = line.data; c < at; c++)
        tokens->error.column += !text_is_continuation(*c);
    text_copy(tokens->error.message, sizeof tokens->error.message, message);
    return false;
}

/* Meanings, and the keywords of blocks. */
static const struct removed_word removed_keywords[] = {
    { "says", .new_name = "message" },
    { "play", .new_name = "reproduce" },
    { "least", .new_name = "min" },
    { "rival", .new_name = "other-leader" },
    {},
};

/* Reads a line `MEANING... ["WORDS"]  PATTERN`.  On false, `tokens` holds the error. */
static bool read_rule(struct reader *tokens, struct slice line, struct log_rule *rule) {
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
        return fail_at(tokens, line, end,
                       "expected two spaces between the meaning and its pattern");

    /* Read only what is before the gap. */
    reader_init(tokens, line.data, (size_t)(gap - line.data), NODES_MAX);
    while (reader_has_word(tokens)) {
        const bool has_meaning = rule->meanings != 0 || rule->sent_message[0] != '\0' ||
                                 rule->received_message[0] != '\0';
        bool ok;

        if (reader_starts_with_any(tokens, "<>")) {
            ok = read_message(tokens, reader_starts_with_any(tokens, ">") ? rule->sent_message
                                                                          : rule->received_message);
        } else if (has_meaning && rule->detail[0] == '\0' && reader_starts_with_any(tokens, "\"")) {
            ok = reader_quoted(tokens, rule->detail, sizeof rule->detail);
        } else if (has_meaning && reader_word(tokens, "also")) {
            ok = rule->is_additional = true;
        } else if (has_meaning && reader_word(tokens, "shared")) {
            ok = rule->is_shared = true;
        } else {
            const int meaning = reader_choice(tokens, meaning_keywords, MEANS_CAUSE);
            ok = meaning >= 0;
            if (ok)
                rule->meanings |= UINT32_C(1) << meaning;
        }

        if (!ok) {
            (void)removed_word_reject(tokens, removed_keywords);
            return reader_fail(tokens);
        }
    }

    const struct slice text = slice_between(skip_blanks(gap), end);
    struct text message = text_local(STATEMENT_MESSAGE_BYTES);
    struct pattern pattern;
    size_t error_at;
    if (!pattern_parse(&pattern, text, &error_at, &message))
        return fail_at(tokens, line, text.data + error_at, message.data);

    rule->pattern = text.data;

    /* Some meanings need certain fields. */
    const unsigned fields = pattern.fields;
    const unsigned names =
        fields & (PATTERN_HAS(ME) | PATTERN_HAS(WHO) | PATTERN_HAS(AS) | PATTERN_HAS(IP));
    /* names & (names - 1) is 0 if fewer than two bits are set. */
    const char *missing = NULL;
    if ((rule->sent_message[0] != '\0' || rule->received_message[0] != '\0') &&
        (fields & (PATTERN_HAS(TERM) | PATTERN_HAS(HEX) | PATTERN_HAS(KEY))) == 0)
        missing = "a message needs {term}, {hex} or {key} in its pattern";
    else if ((rule->meanings & MEANS(SAME)) != 0 && (names & (names - 1)) == 0)
        missing = "`same` needs two names in its pattern, such as {who} and {as}";

    return missing == NULL || fail_at(tokens, line, text.data, missing);
}

/* ---- the file -------------------------------------------------------------------------------- */

/* Reads a line of a rule block.  On ERR_USAGE, `tokens` holds the message. */
static enum err read_block_line(struct rule_file *self, struct slice line, int number,
                                struct reader *tokens) {
    struct text message = text_local(STATEMENT_MESSAGE_BYTES);
    const char *error_at;
    const enum err err = cause_rules_parse_line(self, line, number, &error_at, &message);
    if (err == ERR_USAGE)
        (void)fail_at(tokens, line, error_at, message.data);
    return err;
}

/* Reads the current line of a rule file, which a NUL follows.  On ERR_USAGE, `tokens` holds the
 * message. */
static enum err read_line(struct rule_file *self, const struct text_lines *lines,
                          struct reader *tokens) {
    const struct slice line = { lines->line, lines->length };
    const int number = (int)lines->number;
    const char *first = skip_blanks(line.data), *title = text_lines_comment_value(lines, "logs");
    if (tokens->failed)
        return ERR_USAGE;
    /* The comment "# logs: TITLE" gives the system the name that reports show. */
    if (title != NULL)
        text_copy(self->system.title, LOG_PHRASE_BYTES, title);
    if (*first == '#' || *first == '\0')
        return ERR_NONE;

    if (*first == '=') {
        tokens->word_end = tokens->word_start + 1; /* it needs no space after it */
        const bool ok =
            read_setting(tokens, &self->system) ? reader_end(tokens) : reader_fail(tokens);
        return ok ? ERR_NONE : ERR_USAGE;
    }

    struct log_rule rule = { .system = &self->system, .line_no = number };
    if (self->rules.count == RULES_MAX) {
        (void)reader_failf(tokens, "too many rules: a file holds at most %d", RULES_MAX);
        return ERR_USAGE;
    }

    if (cause_rules_is_block_line(line))
        return read_block_line(self, line, number, tokens);

    if (removed_word_reject(tokens, removed_keywords) || !read_rule(tokens, line, &rule))
        return ERR_USAGE;

    list_add(&self->rules, rule);
    return ERR_NONE;
}

enum err rules_parse(struct rule_file *self, struct slice path, struct slice text,
                     struct err_info *info) {
    /* The rules and patterns point into this copy of the text, which is cut into lines in place. */
    const char *name = pool_copy(&self->pool, path);
    char *copy = pool_copy(&self->pool, text);

    struct log_system *system = &self->system;
    *system = (struct log_system){ .path = name, .sentinel_word = "sentinel", .term_word = "term" };

    const char *slash = strrchr(name, '/'), *base = slash != NULL ? slash + 1 : name;
    const char *dot = strrchr(base, '.');
    const bool has_suffix = dot != NULL && dot > base && text_equal(dot, ".logs");
    system->name = pool_copy(&self->pool, has_suffix ? slice_between(base, dot) : slice_of(base));
    text_copy(system->title, sizeof system->title, system->name);

    /* Log lines are cleaned like this, so a pattern that kept a no-break space would match none.
     * An escape stays, and is reported. */
    char *end = copy + text.length;
    if (memchr(copy, '\x1b', text.length) == NULL)
        end = paste_clean(copy, end, &(bool){});
    struct text_lines lines = text_lines_of(copy, (size_t)(end - copy));
    for (struct reader tokens; reader_next_line(&tokens, &lines, NODES_MAX);) {
        copy[lines.line + lines.length - copy] = '\0';
        const enum err err = read_line(self, &lines, &tokens);
        if (err != ERR_NONE)
            return err_describe(info, err, "%s:%u:%u: %s", name, (unsigned)lines.number,
                                (unsigned)tokens.error.column, tokens.error.message);
    }

    if (self->rules.count == 0)
        return err_describe(
            info, ERR_USAGE,
            "%s:1:1: the file contains no rules; a rule looks like `leader  I lead now`", name);

    for (size_t i = 0; i < self->causes.count; i++) {
        const struct log_cause *cause = self->causes.data[i];
        if (cause->advice[0] == '\0')
            return err_describe(info, ERR_USAGE, "%s:%d:1: `%s` has no `advice`", name,
                                cause->line_no, text_excerpt(cause->name, 40));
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

bool log_system_is_listed(const struct log_system *system, const char *names) {
    return slice_in_list(slice_of(system->name), names);
}

bool log_system_has_name(const struct log_system *system, const char *name) {
    return text_equal(system->name, name) || slice_in_list(slice_of(name), system->aliases);
}
