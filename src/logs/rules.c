#include "logs/rules.h"

#include <stdlib.h>

enum { RULES_MAX = 1000, TIMEOUTS_MAX = 1000 };

static const char *const meaning_words[] = {
#define X(symbol, word, folds, says) word,
    MEANINGS(X)
#undef X
};

/* ---- durations and delays ------------------------------------------------------------------- */

static bool parse_duration(struct piece text, int64_t *out_us) {
    return text_parse_duration(text.at, text.length, out_us) && *out_us >= 0 &&
           *out_us <= STATEMENT_DURATION_MAX_US;
}

/* "1.5s", "T", "0.9T", "T-2s" */
static bool parse_end(struct piece text, struct delay_end *out) {
    const char *t = memchr(text.at, 'T', text.length), *end = text.at + text.length;
    *out = (struct delay_end){ 0 };
    if (t == NULL) return parse_duration(text, &out->plus_us);
    int64_t permille = 1000;
    if (t > text.at) {
        struct text factor = text_local(24); /* so many milliseconds are its thousandths in µs */
        text_add_n(&factor, text.at, (size_t)(t - text.at));
        text_add(&factor, "ms");
        if (!parse_duration(piece_of(factor.at), &permille) ||
            permille > INT64_C(1000) * TIMEOUTS_MAX)
            return false;
    }
    out->permille = (int32_t)permille;
    if (t + 1 == end) return true;
    if ((t[1] != '+' && t[1] != '-') || !parse_duration(piece_between(t + 2, end), &out->plus_us))
        return false;
    if (t[1] == '-') out->plus_us = -out->plus_us;
    return true;
}

/* Takes the word at hand for a delay.  `fixed`: T has no place in it. */
static bool read_delay(struct reader *words, bool fixed, struct delay *out) {
    const char *from = words->text + words->at, *to = words->text + words->end;
    const char *dots = memmem(from, (size_t)(to - from), "..", 2);
    if (!parse_end(piece_between(from, dots != NULL ? dots : to), &out->least) ||
        !parse_end(piece_between(dots != NULL ? dots + 2 : from, to), &out->most) ||
        (fixed && (out->least.permille != 0 || out->most.permille != 0 || out->least.plus_us == 0)))
        return reader_fail_with(words, fixed ? "expected a time-out such as 1s or 1s..5s"
                                             : "expected a delay such as 2s, 0.9T..2T or T-2s..T");
    if (out->least.permille >= out->most.permille && out->least.plus_us >= out->most.plus_us &&
        (out->least.permille > out->most.permille || out->least.plus_us > out->most.plus_us))
        return reader_fail_with(words, "the shorter time comes first");
    out->given = true;
    return reader_any(words, &from) > 0;
}

/* ---- settings ------------------------------------------------------------------------------- */

static bool read_leading(struct reader *words, enum log_leading *out) {
    if (reader_word(words, "alone")) *out = LEADS_ALONE;
    else if (reader_word(words, "unattended")) *out = LEADS_UNATTENDED;
    else if (reader_word(words, "watched")) *out = LEADS_WATCHED;
    else if (reader_word(words, "with") && reader_word(words, "a") &&
             reader_word(words, "majority"))
        *out = LEADS_BY_MAJORITY;
    else return false;
    return true;
}

static bool read_timeout(struct reader *words, struct log_system *out) {
    struct delay range;
    if (!read_delay(words, true, &range)) return false;
    out->timeout_least_us = range.least.plus_us;
    out->timeout_most_us = range.most.plus_us;
    return !reader_more(words) || reader_text(words, out->timeout_name, sizeof out->timeout_name);
}

static bool read_setting(struct reader *words, struct log_system *out) {
    if (!reader_word(words, "=")) return false;
    if (reader_word(words, "leads")) return read_leading(words, &out->leading);
    if (reader_word(words, "timeout")) return read_timeout(words, out);
    if (reader_word(words, "silence")) return read_delay(words, false, &out->silence);
    if (reader_word(words, "beat")) return reader_duration(words, &out->beat_us);
    if (reader_word(words, "news")) return reader_duration(words, &out->news_us);
    if (reader_word(words, "term")) return reader_text(words, out->term, sizeof out->term);
    if (reader_word(words, "minor")) return reader_text(words, out->minor, sizeof out->minor);
    return false;
}

/* ---- rules ---------------------------------------------------------------------------------- */

/* ">ask" */
static bool read_message(struct reader *words, char out[LOG_WORD_BYTES]) {
    const char *word = words->text + words->at;
    size_t length = 1;
    while (words->at + length < words->length && (is_wordy(word[length]) || word[length] == '-'))
        length++;
    if (out[0] != '\0') return reader_fail_with(words, "a rule has one `>` and one `<` at most");
    if (length < 2 || length > LOG_WORD_BYTES)
        return reader_fail_with(words, "expected a short name for the message, as in `>ask`");
    text_copy(out, length, word + 1);
    words->end = words->at + length;
    return reader_any(words, &word) > 0;
}

static bool read_meaning(struct reader *words, struct log_rule *out) {
    if (reader_starts(words, ">")) return read_message(words, out->sends);
    if (reader_starts(words, "<")) return read_message(words, out->receives);
    const bool has_meaning = out->means != 0 || out->sends[0] != '\0' || out->receives[0] != '\0';
    if (has_meaning && !out->delay.given && reader_starts(words, "0123456789T"))
        return read_delay(words, false, &out->delay);
    if (has_meaning && out->words[0] == '\0' && reader_starts(words, "\""))
        return reader_quoted(words, out->words, sizeof out->words);
    const int meaning = reader_choice(words, meaning_words, MEANING_COUNT);
    if (meaning >= 0) out->means |= UINT32_C(1) << meaning;
    return meaning >= 0;
}

/* Where the meanings end: at two blanks or a tab outside of quotation marks. */
static size_t meanings_length(struct piece line) {
    bool quoted = false;
    size_t at = (size_t)(behind_blanks(line.at) - line.at);
    for (; at < line.length; at++) {
        const char c = line.at[at];
        if (quoted && c == '\\' && at + 1 < line.length) at++;
        else if (c == '"') quoted = !quoted;
        else if (!quoted && (c == '\t' || (c == ' ' && is_blank(line.at[at + 1])))) break;
    }
    return at;
}

/* What a rule's meanings need of its pattern and do not get; NULL. */
static const char *lack_of(const struct log_rule *rule, unsigned fields) {
    const unsigned longs = PATTERN_HAS(LONG) | PATTERN_HAS(NS) | PATTERN_HAS(MS) | PATTERN_HAS(S);
    const unsigned names =
        fields & (PATTERN_HAS(ME) | PATTERN_HAS(WHO) | PATTERN_HAS(AS) | PATTERN_HAS(IP));
    if ((rule->means & MEANS(TIMEOUT)) != 0 && (fields & longs) == 0)
        return "`timeout` needs {long}, {ms} or {s} in its pattern";
    if ((rule->means & MEANS(TIMES)) != 0 && (fields & PATTERN_HAS(COUNT)) == 0)
        return "`times` needs {count} in its pattern";
    if ((rule->means & MEANS(SAME)) != 0 && (names & (names - 1)) == 0)
        return "`same` needs two names in its pattern, such as {who} and {as}";
    return NULL;
}

static bool fail_at(struct reader *words, struct piece line, const char *at, const char *message) {
    words->failed = true;
    words->error.column = 1;
    for (const char *c = line.at; c < at; c++) words->error.column += (*c & 0xC0) != 0x80;
    text_copy(words->error.message, sizeof words->error.message, message);
    return false;
}

static bool read_rule(struct reader *words, struct piece line, struct log_rule *rule,
                      struct pattern *pattern) {
    const char *end = line.at + line.length, *gap = line.at + meanings_length(line);
    if (gap == end)
        return fail_at(words, line, end, "expected two blanks between the meaning and its pattern");
    reader_init(words, line.at, (size_t)(gap - line.at), NODES_MAX);
    while (reader_more(words)) {
        if (!read_meaning(words, rule)) return reader_fail(words);
    }
    const struct piece text = piece_between(behind_blanks(gap), end);
    struct text message = text_local(STATEMENT_MESSAGE_BYTES);
    size_t wrong;
    if (!pattern_read(pattern, text, &wrong, &message))
        return fail_at(words, line, text.at + wrong, message.at);
    const char *lack = lack_of(rule, pattern->fields);
    rule->pattern = text.at;
    return lack == NULL || fail_at(words, line, text.at, lack);
}

/* ---- the file ------------------------------------------------------------------------------- */

/* ERR_USAGE: `words` has failed. */
static enum err read_line(struct rule_file *self, struct piece line, int number,
                          struct reader *words) {
    static const char title[] = "# logs:";
    const char *first = behind_blanks(line.at);
    reader_init(words, line.at, line.length, NODES_MAX);
    if (words->failed) return ERR_USAGE;
    if (text_starts(first, title))
        text_copy(self->system.title, LOG_WORDS_BYTES, behind_blanks(first + sizeof title - 1));
    if (*first == '#' || *first == '\0') return ERR_NONE;
    if (*first == '=') {
        const bool good =
            read_setting(words, &self->system) ? reader_end(words) : reader_fail(words);
        return good ? ERR_NONE : ERR_USAGE;
    }
    struct log_rule rule = { .system = &self->system, .line = number };
    struct pattern pattern;
    if (self->rules.count == RULES_MAX) (void)reader_fail_with(words, "too many rules");
    if (words->failed || !read_rule(words, line, &rule, &pattern)) return ERR_USAGE;
    return list_add(&self->rules, rule) && list_add(&self->patterns, pattern) ? ERR_NONE
                                                                              : ERR_NO_MEMORY;
}

static void begin_system(struct log_system *out, const char *path) {
    static const char ending[] = ".logs";
    const char *slash = strrchr(path, '/');
    struct piece name = piece_of(slash != NULL ? slash + 1 : path);
    if (name.length >= sizeof ending && text_equal(name.at + name.length - strlen(ending), ending))
        name.length -= strlen(ending);
    *out = (struct log_system){ .path = path,
                                .timeout_least_us = US_PER_S,
                                .timeout_most_us = 30 * US_PER_S,
                                .silence = { .given = true, .most.permille = 2000 },
                                .term = "term" };
    struct text words = text_in(out->name, sizeof out->name);
    text_add_n(&words, name.at, name.length);
    text_copy(out->title, sizeof out->title, out->name);
}

static enum err read_lines(struct rule_file *self, char *at, char *end, struct err_info *info) {
    const char *path = self->system.path;
    if (text_starts(at, "\xEF\xBB\xBF")) at += 3;
    for (int number = 1; at < end; number++) {
        char *next = memchr(at, '\n', (size_t)(end - at));
        char *last = next != NULL ? next : end;
        while (last > at && (is_blank(last[-1]) || last[-1] == '\r')) last--;
        *last = '\0';
        struct reader words;
        const enum err err = read_line(self, piece_between(at, last), number, &words);
        if (err == ERR_NO_MEMORY) return err;
        if (err != ERR_NONE)
            return err_say(info, err, "%s:%d:%u: %s", path, number, (unsigned)words.error.column,
                           words.error.message);
        at = next != NULL ? next + 1 : end;
    }
    if (self->rules.count == 0)
        return err_say(info, ERR_USAGE, "%s:1:1: there is no rule, such as `leader  I lead now`",
                       path);
    self->system.rules = self->rules.at;
    self->system.rule_count = (int)self->rules.count;
    return ERR_NONE;
}

enum err rule_file_read(struct rule_file **out, const char *path, struct piece text,
                        struct err_info *info) {
    struct rule_file *self = calloc(1, sizeof *self);
    const char *name = self != NULL ? pool_copy(&self->pool, piece_of(path)) : NULL;
    char *copy = name != NULL ? pool_copy(&self->pool, text) : NULL;
    enum err err = ERR_NO_MEMORY;
    if (copy != NULL) {
        begin_system(&self->system, name);
        err = read_lines(self, copy, copy + text.length, info);
    }
    if (err == ERR_NO_MEMORY) err_info_say(info, "%s", err_text(err));
    if (err != ERR_NONE) rule_file_close(self);
    *out = err == ERR_NONE ? self : NULL;
    return err;
}

void rule_file_close(struct rule_file *self) {
    if (self == NULL) return;
    free(self->rules.at);
    free(self->patterns.at);
    pool_free(&self->pool);
    free(self);
}
