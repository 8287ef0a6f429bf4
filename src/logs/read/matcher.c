/* Matches a line against the rules of all systems, and makes facts of the matches.
 *
 * The prefilter finds the few rules that are worth trying on a line.  Most rules are never
 * tried, so a pattern is compiled only when it is first needed.
 */
#include "logs/read/matcher.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/log_rules.h"
#include "logs/read/pattern.h"
#include "logs/read/prefilter.h"
#include "logs/read/regex.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"
#include "runtime/threads/memory.h"

enum { SAME_MAX = 16 }; /* how often a `same` rule may match in one line */

/* Per system and line, at most one meaning rule and one cause rule match. */
enum exclusive_group { EXCLUSIVE_MEANINGS, EXCLUSIVE_CAUSES, NOT_EXCLUSIVE };

struct matcher_rules {
    struct rule_file *file;
    bool is_replaced; /* by a later one of the same name */
};

struct rule_entry {
    const struct log_rule *rule;
    uint16_t set; /* index into the matcher's `sets` */
    enum exclusive_group exclusive_group;
    struct regex *regex; /* NULL until it is needed */
};

struct match_tables {
    struct rule_entry *rules; /* the rules of all sets that are not replaced, in order */
    uint16_t rule_count;
    struct prefilter prefilter;
};

struct matcher {
    LIST(struct matcher_rules) sets;
    size_t rule_count; /* total of all sets */
    char writer_keys[1024];
    struct match_tables *tables; /* NULL until compiled */
    /* ---- current line ---- */
    struct slice line;
    size_t next; /* the index of the prefilter's next candidate */
    /* By group: the last set with a match, or UINT32_MAX. */
    uint32_t last_matched_set[NOT_EXCLUSIVE];
    struct rule_entry *matched;
    struct match match;
    int64_t duration_us; /* the captured duration, or -1 */
    int repeats_left;    /* how often `matched` may match again */
};

struct matcher *matcher_open(void) {
    return xcalloc(1, sizeof(struct matcher));
}

void matcher_free_tables(struct matcher *self) {
    struct match_tables *tables = self->tables;
    if (tables == NULL)
        return;

    for (size_t i = 0; i < tables->rule_count; i++)
        regex_free(tables->rules[i].regex);

    free(tables->rules);
    prefilter_free(&tables->prefilter);
    free(tables);
    self->tables = NULL;
}

void matcher_close(struct matcher *self) {
    if (self == NULL)
        return;

    matcher_free_tables(self);
    for (size_t i = 0; i < self->sets.count; i++)
        rules_free(self->sets.data[i].file);

    free(self->sets.data);
    free(self);
}

/* ---- adding rules ---------------------------------------------------------------------------- */

const char *matcher_writer_keys(const struct matcher *self) {
    return self->writer_keys;
}

/* Appends a set, which owns the file unless this fails. */
static enum err add_set(struct matcher *self, struct rule_file *file, struct err_info *info) {
    const size_t rule_count = self->rule_count + file->rules.count;
    if (rule_count > PREFILTER_RULES_MAX)
        return err_describe(info, ERR_USAGE, "there are more than %d rules", PREFILTER_RULES_MAX);

    const size_t used = strlen(self->writer_keys);
    if (used + strlen(file->system.writer_keys) >= sizeof self->writer_keys)
        return err_describe(info, ERR_USAGE,
                            "the `= writer in` settings of the rule files exceed %zu bytes",
                            sizeof self->writer_keys - 1);

    for (size_t i = 0; i < self->sets.count; i++) {
        struct matcher_rules *earlier = &self->sets.data[i];
        earlier->is_replaced |= text_equal(earlier->file->system.name, file->system.name);
    }

    text_copy(self->writer_keys + used, sizeof self->writer_keys - used, file->system.writer_keys);
    self->rule_count = rule_count;
    list_add(&self->sets, (struct matcher_rules){ .file = file });
    return ERR_NONE;
}

enum err matcher_add_rules(struct matcher *self, const char *path, struct slice text,
                           struct err_info *info) {
    REQUIRE(self->tables == NULL);

    struct rule_file *file = xcalloc(1, sizeof *file);
    enum err err = rules_parse(file, slice_of(path), text, info);
    if (err == ERR_NONE)
        err = add_set(self, file, info);
    if (err != ERR_NONE)
        rules_free(file);

    return err;
}

const struct rule_file *matcher_last_rule_file(const struct matcher *self) {
    return self->sets.data[self->sets.count - 1].file;
}

/* ---- compiling ------------------------------------------------------------------------------- */

static void parse_pattern(const struct log_rule *rule, struct pattern *out) {
    struct text message = text_local(8);
    size_t error_offset;
    (void)pattern_parse(out, slice_of(rule->pattern), &error_offset, &message);
}

static enum exclusive_group exclusive_group_of(const struct log_rule *rule) {
    if (rule_only_declares_names(rule) || rule->is_additional)
        return NOT_EXCLUSIVE;
    return rule->cause != NULL ? EXCLUSIVE_CAUSES : EXCLUSIVE_MEANINGS;
}

/* Appends a rule to the list, which has space for it. */
static void add_rule_entry(struct match_tables *tables, const struct log_rule *rule, uint16_t set) {
    const uint16_t number = tables->rule_count++;
    struct rule_entry *entry = &tables->rules[number];
    *entry = (struct rule_entry){
        .rule = rule,
        .set = set,
        .exclusive_group = exclusive_group_of(rule),
    };

    struct pattern pattern;
    parse_pattern(rule, &pattern);

    struct slice literals[CHOICES_MAX];
    const int count = pattern_required_literals(&pattern, literals);
    for (int i = 0; i < count; i++)
        prefilter_add(&tables->prefilter, literals[i], number);
}

void matcher_compile(struct matcher *self) {
    if (self->tables != NULL)
        return;

    self->tables = xcalloc(1, sizeof *self->tables);
    self->tables->rules = xmalloc(self->rule_count * sizeof *self->tables->rules);
    for (size_t i = 0; i < self->sets.count; i++) {
        if (self->sets.data[i].is_replaced)
            continue;

        LIST_EACH (const struct log_rule, rule, &self->sets.data[i].file->rules)
            add_rule_entry(self->tables, rule, (uint16_t)i);
    }

    prefilter_prepare(&self->tables->prefilter, self->rule_count);
}

/* ---- matching -------------------------------------------------------------------------------- */

/* Returns true and sets self->match if the rule matches `text`. */
static bool find_match(struct matcher *self, struct rule_entry *entry, struct slice text) {
    if (entry->regex == NULL) {
        struct pattern pattern;
        parse_pattern(entry->rule, &pattern);
        entry->regex = regex_compile(&pattern);
    }

    return regex_find(entry->regex, text, &self->match);
}

/* Returns false if an earlier rule of the same system and group has matched this line. */
static bool can_still_match(const struct matcher *self, const struct rule_entry *entry) {
    /* The rules come in ascending order, so those of one system are adjacent. */
    return entry->exclusive_group == NOT_EXCLUSIVE ||
           self->last_matched_set[entry->exclusive_group] != entry->set;
}

void matcher_begin(struct matcher *self, struct slice line) {
    self->line = line;
    self->last_matched_set[EXCLUSIVE_MEANINGS] = UINT32_MAX;
    self->last_matched_set[EXCLUSIVE_CAUSES] = UINT32_MAX;
    self->repeats_left = 0;
    self->next = 0;
    prefilter_scan(&self->tables->prefilter, line);
}

const struct slice *matcher_next(struct matcher *self) {
    struct slice *whole = &self->match.whole;
    if (self->repeats_left > 0) {
        const struct slice rest =
            slice_between(whole->data + whole->length, self->line.data + self->line.length);
        self->repeats_left--;
        if (find_match(self, self->matched, rest))
            return whole;
    }

    const struct prefilter *prefilter = &self->tables->prefilter;
    while (self->next < prefilter->candidate_count) {
        struct rule_entry *entry = &self->tables->rules[prefilter->candidates[self->next++]];
        if (!can_still_match(self, entry) || !find_match(self, entry, self->line))
            continue;

        const struct log_rule *rule = entry->rule;
        if (rule->min_term > 0 &&
            pattern_captured_number(&self->match, PATTERN_TERM, 0) < rule->min_term)
            continue;
        if (entry->exclusive_group != NOT_EXCLUSIVE)
            self->last_matched_set[entry->exclusive_group] = entry->set;

        self->duration_us = pattern_captured_duration_us(&self->match);
        if (rule->min_duration_us > 0 && self->duration_us < rule->min_duration_us)
            continue;

        self->matched = entry;
        self->repeats_left = (rule->meanings & MEANS(SAME)) != 0 && rule_only_declares_names(rule)
                                 ? SAME_MAX - 1
                                 : 0;
        return whole;
    }

    return NULL;
}

static void intern_names(const struct match *match, struct pool *pool, struct fact_names *out) {
    /* A field that is not in the pattern is empty, and is interned as "". */
    const struct slice *field = match->field;
    *out = (struct fact_names){
        .me = pool_intern(pool, field[PATTERN_ME]),
        .who = pool_intern(pool, field[PATTERN_WHO]),
        .as = pool_intern(pool, field[PATTERN_AS]),
        .group = pool_intern(pool, field[PATTERN_GROUP]),
        .key = pool_intern(pool, field[PATTERN_KEY]),
    };

    /* {ip} and {port} form one name, stored as {who} or, if that is taken, as {as}. */
    const struct slice ip = field[PATTERN_IP], port = field[PATTERN_PORT];
    const char **name = field[PATTERN_WHO].length == 0 ? &out->who : &out->as;
    if (ip.length > 0 && (field[PATTERN_WHO].length == 0 || field[PATTERN_AS].length == 0)) {
        /* A field has at most PATTERN_FIELD_BYTES_MAX bytes.  The colon counts only with a port. */
        char both[2 * PATTERN_FIELD_BYTES_MAX + 1];
        memcpy(both, ip.data, ip.length);
        both[ip.length] = ':';
        if (port.length > 0)
            memcpy(both + ip.length + 1, port.data, port.length);

        *name =
            pool_intern(pool, (struct slice){ both, ip.length + (port.length > 0) + port.length });
    }
}

void matcher_fill_fact(const struct matcher *self, struct pool *pool, struct fact *out) {
    out->rule = self->matched->rule;
    out->duration_us = self->duration_us;

    const struct match *match = &self->match;
    out->term = pattern_captured_number(match, PATTERN_TERM,
                                        pattern_captured_number(match, PATTERN_HEX, FACT_NO_TERM));
    out->count = pattern_captured_number(match, PATTERN_COUNT, 0);
    intern_names(match, pool, &out->names);
}

bool matcher_has_system(const struct matcher *self, const char *system) {
    for (size_t i = 0; i < self->sets.count; i++) {
        if (log_system_has_name(&self->sets.data[i].file->system, system))
            return true;
    }

    return false;
}
