/* Parses the blocks of a rule file.  Each `line` of a block becomes a rule with the meaning CAUSE,
 * and inherits the settings collected in `file->rule_template`. */
#include "logs/read/cause_rules.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "logs/read/list.h"
#include "logs/read/log_rules.h"
#include "logs/read/pattern.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"
#include "runtime/threads/memory.h"

enum { SENTENCE_BYTES_MAX = 700, TIMES_MAX = 1000000 };

struct block_line {
    struct rule_file *file;
    struct log_cause *cause; /* the current block; NULL before the first */
    const char *value;
    int line_no;
    const char **error_at;
    struct text *message;
};

static enum err reject(const struct block_line *self, const char *message) {
    text_append(self->message, message);
    return ERR_USAGE;
}

static enum err begin_block(const struct block_line *self, enum cause_kind kind) {
    struct rule_file *file = self->file;
    if (self->value[strspn(self->value, "abcdefghijklmnopqrstuvwxyz0123456789-")] != '\0')
        return reject(self, "expected a name such as `slow-disk`");

    LIST_EACH (struct log_cause *const, earlier, &file->causes) {
        if (text_equal((*earlier)->name, self->value))
            return reject(self, "an earlier block has the same name");
    }

    struct log_cause *cause = xmalloc(sizeof *cause);
    *cause = (struct log_cause){ self->value,  kind,         .line_no = self->line_no,
                                 .advice = "", .unless = "", .repro_command = "" };
    list_add(&file->causes, cause);
    file->rule_template =
        (struct log_rule){ MEANS(CAUSE), .system = &file->system, .cause = cause };
    return ERR_NONE;
}

/* Returns the first placeholder in `description` that a pattern with these `fields` cannot fill, or
 * NULL.  {me} is always known, and a missing {who} becomes "another node". */
static const char *find_missing_field(const char *description, unsigned fields) {
    static const struct {
        const char *name;
        unsigned needs; /* any one of these fields; 0: none */
    } known[] = {
        { "{me}", 0 },
        { "{who}", 0 },
        { "{as}", PATTERN_HAS(AS) },
        { "{long}", PATTERN_HAS_DURATION },
        { "{count}", PATTERN_HAS(COUNT) },
        { "{term}", PATTERN_HAS(TERM) | PATTERN_HAS(HEX) },
        { "{group}", PATTERN_HAS(GROUP) },
        { "{key}", PATTERN_HAS(KEY) },
    };

    for (const char *at = strchr(description, '{'); at != NULL; at = strchr(at + 1, '{')) {
        size_t i = 0;
        while (i < COUNT_OF(known) && !text_starts_with(at, known[i].name))
            i++;
        if (i == COUNT_OF(known) || (known[i].needs != 0 && (fields & known[i].needs) == 0))
            return at;
    }

    return NULL;
}

static enum err parse_description(const struct block_line *self) {
    const char *unknown = find_missing_field(self->value, ~0u);
    if (unknown != NULL) {
        *self->error_at = unknown;
        return reject(self,
                      "expected {me}, {who}, {as}, {long}, {count}, {term}, {group} or {key}");
    }

    self->file->rule_template.description = self->value;
    self->file->rule_template.min_duration_us = 0;
    self->file->rule_template.min_count = 0;
    self->file->rule_template.min_term = 0;
    self->file->rule_template.means_unreachable = self->cause->means_unreachable;
    self->file->rule_template.routine = self->cause->routine;
    return ERR_NONE;
}

/* Reads "1s", "3 times" or "100 terms". */
static enum err parse_min_threshold(const struct block_line *self) {
    struct log_rule *rule = &self->file->rule_template;
    char *unit;
    const long times = strtol(self->value, &unit, 10);
    if (text_equal(skip_blanks(unit), "times") && times > 0 && times <= TIMES_MAX)
        rule->min_count = (uint32_t)times;
    else if (text_equal(skip_blanks(unit), "terms") && times > 0 && times <= TIMES_MAX)
        rule->min_term = (uint32_t)times;
    else if (text_has_decimal_comma(self->value, strlen(self->value)))
        return reject(self, NO_DECIMAL_COMMA);
    else if (!text_parse_duration(self->value, strlen(self->value), &rule->min_duration_us))
        return reject(self, "expected a duration such as `1s`, or a number such as `3 times`");

    return ERR_NONE;
}

static enum err add_line(const struct block_line *self, bool is_shared) {
    struct log_rule rule = self->file->rule_template;
    struct pattern pattern;
    size_t offset;
    if (rule.description == NULL)
        return reject(self, "expected a `message` above this line");
    if (!pattern_parse(&pattern, slice_of(self->value), &offset, self->message)) {
        *self->error_at += offset;
        return ERR_USAGE;
    }

    const char *missing_field = find_missing_field(rule.description, pattern.fields);
    if (missing_field != NULL) {
        text_appendf(self->message, "the `message` above needs %.*s} in this pattern",
                     (int)strcspn(missing_field, "}"), missing_field);
        return ERR_USAGE;
    }

    rule.line_no = self->line_no;
    rule.pattern = self->value;
    rule.is_shared = is_shared;
    list_add(&self->file->rules, rule);
    return ERR_NONE;
}

static enum err parse_unique_line(const struct block_line *self) {
    return add_line(self, false);
}

static enum err parse_shared_line(const struct block_line *self) {
    return add_line(self, true);
}

/* Consecutive `advice` lines are concatenated. */
static enum err parse_advice(const struct block_line *self) {
    if (self->cause->advice[0] == '\0') {
        self->cause->advice = self->value;
        return ERR_NONE;
    }

    struct text both = text_local(2 * SENTENCE_BYTES_MAX + 2);
    text_append(&both, self->cause->advice);
    text_append_char(&both, ' ');
    text_append(&both, self->value);
    if (both.length > SENTENCE_BYTES_MAX)
        return reject(self, text_temp("the advice is longer than %d bytes", SENTENCE_BYTES_MAX));

    self->cause->advice = pool_copy(&self->file->pool, slice_of(both.data));
    return ERR_NONE;
}

/* `means` applies to the preceding `message`, or to the whole block if there is none yet. */
static enum err parse_meaning(const struct block_line *self) {
    if (!text_equal(self->value, "unreachable"))
        return reject(self, "expected `unreachable`");

    self->file->rule_template.means_unreachable = true;
    self->cause->means_unreachable |= self->file->rule_template.description == NULL;
    return ERR_NONE;
}

/* `routine` has the same scope as `means`. */
static enum err parse_routine(const struct block_line *self) {
    static const char *const values[ROUTINE_COUNT] = { "never", "on a faulty node",
                                                       "unless repeated", "unless writes are lost",
                                                       "always" };
    enum routine routine = 0;
    while (routine < ROUTINE_COUNT && !text_equal(self->value, values[routine]))
        routine++;
    if (routine == ROUTINE_COUNT)
        return reject(self, "expected `always`, `on a faulty node`, `unless repeated`, "
                            "`unless writes are lost` or `never`");

    self->file->rule_template.routine = routine;
    if (self->file->rule_template.description == NULL)
        self->cause->routine = routine;
    return ERR_NONE;
}

static enum err parse_unless(const struct block_line *self) {
    if (self->cause->unless[0] != '\0')
        return reject(self, "this block already has an `unless`");
    if (self->value[0] == '=' || strchr(self->value, '=') == NULL)
        return reject(self, "expected a setting such as `appendonly=yes`");

    self->cause->unless = self->value;
    self->cause->general_bytes = strlen(self->cause->advice);
    return ERR_NONE;
}

static enum err parse_repro_command(const struct block_line *self) {
    self->cause->repro_command = self->value;
    return ERR_NONE;
}

static const struct keyword {
    const char *word;
    enum err (*parse)(const struct block_line *self);
} keywords[] = {
    { "line", parse_unique_line },        { "message", parse_description },
    { "advice", parse_advice },           { "shared-line", parse_shared_line },
    { "reproduce", parse_repro_command }, { "min", parse_min_threshold },
    { "means", parse_meaning },           { "routine", parse_routine },
    { "unless", parse_unless },
};

static struct slice first_word(struct slice line) {
    const char *word = skip_blanks(line.data);
    return (struct slice){ word, strcspn(word, " \t") };
}

/* Returns NULL if `word` is not a block keyword. */
static const struct keyword *find_keyword(struct slice word) {
    for (size_t i = 0; i < COUNT_OF(keywords); i++) {
        if (slice_equals_string(word, keywords[i].word))
            return &keywords[i];
    }

    return NULL;
}

/* Returns CAUSE_KIND_COUNT if `word` does not start a block. */
static enum cause_kind find_kind(struct slice word) {
    enum cause_kind kind = 0;
    while (kind < CAUSE_KIND_COUNT && !slice_equals_string(word, cause_kind_keywords[kind]))
        kind++;
    return kind;
}

bool cause_rules_is_block_line(struct slice line) {
    const struct slice word = first_word(line);
    return find_keyword(word) != NULL || find_kind(word) != CAUSE_KIND_COUNT;
}

enum err cause_rules_parse_line(struct rule_file *file, struct slice line, int line_no,
                                const char **error_at, struct text *message) {
    const struct slice word = first_word(line);
    const struct keyword *keyword = find_keyword(word);
    const struct block_line self = {
        .file = file,
        .cause = file->causes.count > 0 ? file->causes.data[file->causes.count - 1] : NULL,
        .value = skip_blanks(word.data + word.length),
        .line_no = line_no,
        .error_at = error_at,
        .message = message,
    };

    *error_at = self.value;
    if (self.value[0] == '\0')
        return reject(&self, "expected a value after this keyword");
    if (strlen(self.value) > SENTENCE_BYTES_MAX)
        return reject(&self, text_temp("this text is longer than %d bytes", SENTENCE_BYTES_MAX));
    if (keyword == NULL)
        return begin_block(&self, find_kind(word));
    if (self.cause != NULL)
        return keyword->parse(&self);

    *error_at = word.data;
    return reject(&self, "expected a block header such as `cause slow-disk` above this line");
}
