/* Matches a line against the rules of all systems, and makes facts of the matches.
 *
 * The prefilter finds the few rules that are worth trying on a line, and templates.c remembers the
 * outcome for similar lines.
 *
 * A log needs few of the many rules.  So at first only the texts of their patterns are kept.  A
 * pattern is parsed when it is first tried, and a built-in file when one of its patterns matches;
 * until then its index (rule_index.h) stands in for it. */
#include "logs/read/matcher.h"

#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/require.h"
#include "base/text.h"
#include "logs/read/builder.h"
#include "logs/read/fact.h"
#include "logs/read/forms.h"
#include "logs/read/list.h"
#include "logs/read/no_memory.h"
#include "logs/read/pattern.h"
#include "logs/read/prefilter.h"
#include "logs/read/rule_index.h"
#include "logs/read/rules.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"
#include "logs/read/templates.h"

enum { SAME_MAX = 16 };     /* how often a `same` rule may match in one line */
enum { FAILURES_MAX = 64 }; /* so many in a row show that a rule has poor literals */

/* The rules of one system. */
struct rule_set {
    const char *name;
    int rule_count;
    struct rule_file *file; /* NULL until it is needed */
    bool is_replaced;       /* by a later one of the same name */
    /* Only of a set that has an index. */
    const struct rule_index *index;
    const char *path;
    struct slice text;
};

/* The pattern of a rule that has been a candidate for some line. */
struct tried_pattern {
    struct pattern pattern;
    struct pattern_memo memo;
    uint8_t failures;        /* since its last match */
    bool has_other_literals; /* in the prefilter than at first */
};

struct listed_rule {
    union {
        const char *text;            /* of its pattern, until that is needed */
        struct tried_pattern *tried; /* once it `is_parsed` */
    };
    struct indexed_rule entry;
    uint16_t set;        /* which one it is in */
    uint16_t place : 15; /* among the rules of that */
    bool is_parsed : 1;
};

/* What matcher_compile() builds. */
struct match_tables {
    struct listed_rule *rules; /* of all sets that are not replaced, in order */
    uint16_t rule_count;
    struct prefilter prefilter;
    struct templates templates;
};

struct matcher {
    LIST(struct rule_set) sets;
    size_t rule_count; /* in all of them */
    const struct log_system *common;
    bool no_memory;
    struct match_tables *tables; /* NULL unless it is compiled */
    /* ---- of the current line */
    struct slice line;
    bool wants_steps;
    bool has_template;          /* if so its hits are tried, and else the prefilter's candidates */
    uint32_t next, end;         /* those of them that are left */
    uint32_t won_in[NO_RIVALS]; /* the last set in which such a rule has matched, or UINT32_MAX */
    const struct log_rule *matched;
    struct tried_pattern *tried; /* of that rule */
    struct match match;
    int64_t long_us;  /* the duration in it, or -1 */
    int repeats_left; /* how often `matched` may match again */
};

struct matcher *matcher_open(void) {
    return calloc(1, sizeof(struct matcher));
}

void matcher_free_tables(struct matcher *self) {
    struct match_tables *tables = self->tables;
    if (tables == NULL)
        return;

    for (size_t i = 0; i < tables->rule_count; i++) {
        if (tables->rules[i].is_parsed)
            free(tables->rules[i].tried);
    }

    free(tables->rules);
    templates_free(&tables->templates);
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

/* Parses the text of a set.  After an error the set has no file. */
static enum err load(struct rule_set *set, const char *path, struct slice text,
                     struct err_info *info) {
    struct rule_file *file = calloc(1, sizeof *file);
    if (file == NULL)
        return logs_no_memory(info);

    const enum err err = rules_read(file, slice_of(path), text, info);
    if (err == ERR_NONE)
        set->file = file;
    else
        rules_free(file);

    return err;
}

/* Appends a set, whose file it frees if it fails. */
static enum err add_set(struct matcher *self, struct rule_set set, struct err_info *info) {
    REQUIRE(self->tables == NULL);

    const size_t rule_count = self->rule_count + (size_t)set.rule_count;
    if (rule_count > PREFILTER_RULES_MAX) {
        rules_free(set.file);
        return err_describe(info, ERR_USAGE, "there are more than %d rules", PREFILTER_RULES_MAX);
    }

    if (!list_grow(&self->sets)) {
        rules_free(set.file);
        return logs_no_memory(info);
    }

    self->rule_count = rule_count;
    for (size_t i = 0; i < self->sets.count; i++)
        self->sets.data[i].is_replaced |= text_equal(self->sets.data[i].name, set.name);

    self->sets.data[self->sets.count++] = set;
    return ERR_NONE;
}

enum err matcher_add_rules(struct matcher *self, const char *path, struct slice text,
                           struct err_info *info) {
    struct rule_set set = { 0 };
    const enum err err = load(&set, path, text, info);
    if (set.file == NULL)
        return err;

    set.name = set.file->system.name;
    set.rule_count = set.file->system.rule_count;
    return add_set(self, set, info);
}

enum err matcher_add_indexed(struct matcher *self, const char *path, struct slice text,
                             const struct rule_index *index, struct err_info *info) {
    struct rule_set set = { index->name, index->rule_count, .index = index, .path = path,
                            .text = text };
    /* Every system refers to the common rules, whether or not one of them matches. */
    const enum err err = index->is_common ? load(&set, path, text, info) : ERR_NONE;
    return err == ERR_NONE ? add_set(self, set, info) : err;
}

/* ---- compiling ------------------------------------------------------------------------------- */

/* Parses the pattern of a rule, which rules_read() has found valid. */
static void parse_pattern(const struct listed_rule *rule, struct pattern *out) {
    struct text message = text_local(8);
    size_t wrong;
    (void)pattern_read(out, (struct slice){ rule->text, rule->entry.pattern_bytes }, &wrong,
                       &message);
}

/* Tells the prefilter of the texts of which a line must contain one to match the rule with this
 * number.  Returns false if memory runs out. */
static bool add_literals(struct match_tables *tables, uint16_t number, const struct slice *literals,
                         int count) {
    for (int i = 0; i < count; i++) {
        if (!prefilter_add(&tables->prefilter, literals[i], number))
            return false;
    }

    return true;
}

/* Appends a rule to the list, which has space for it.  Returns false if memory runs out. */
static bool list_rule(struct match_tables *tables, struct listed_rule rule) {
    const uint16_t number = tables->rule_count++;
    struct pattern pattern;
    struct slice literals[CHOICES_MAX];
    tables->rules[number] = rule;
    parse_pattern(&rule, &pattern);
    return add_literals(tables, number, literals, pattern_required_literals(&pattern, literals));
}

/* Lists the rules of the set with this number.  Returns false if memory runs out. */
static bool list_set(struct matcher *self, uint16_t number) {
    const struct rule_set *set = &self->sets.data[number];
    size_t offset = 0;
    REQUIRE(set->index != NULL || set->file != NULL);

    for (uint16_t place = 0; place < set->rule_count; place++) {
        struct listed_rule rule = { .set = number, .place = place };
        if (set->index != NULL) {
            rule.text = set->index->patterns + offset;
            rule.entry = set->index->rules[place];
            offset += rule.entry.pattern_bytes;
        } else {
            rule.text = set->file->rules.data[place].pattern;
            rule.entry = rule_index_entry(&set->file->rules.data[place]);
        }

        if (!list_rule(self->tables, rule))
            return false;
    }

    return true;
}

/* Fills the tables, which are zeroed.  Returns false if memory runs out. */
static bool fill_tables(struct matcher *self) {
    /* One more, because malloc() of nothing may return NULL. */
    self->tables->rules = malloc((self->rule_count + 1) * sizeof *self->tables->rules);
    bool good = self->tables->rules != NULL;
    for (size_t i = 0; good && i < self->sets.count; i++)
        good = self->sets.data[i].is_replaced || list_set(self, (uint16_t)i);

    return good && prefilter_prepare(&self->tables->prefilter, self->rule_count);
}

/* Builds the tables, unless that is done.  Returns false if memory runs out. */
bool matcher_compile(struct matcher *self) {
    if (self->tables != NULL)
        return true;

    for (size_t i = 0; i < self->sets.count && self->common == NULL; i++) {
        const struct rule_set *set = &self->sets.data[i];
        if (set->file != NULL && set->file->system.is_common && !set->is_replaced)
            self->common = &set->file->system;
    }

    for (size_t i = 0; i < self->sets.count; i++) {
        if (self->sets.data[i].file != NULL)
            self->sets.data[i].file->system.common = self->common;
    }

    self->tables = calloc(1, sizeof *self->tables);
    if (self->tables != NULL && !fill_tables(self))
        matcher_free_tables(self);

    return self->tables != NULL;
}

/* ---- matching -------------------------------------------------------------------------------- */

/* Parses the pattern of a rule, unless that is done.  Returns false if memory runs out. */
static bool prepare_rule(struct listed_rule *rule) {
    if (rule->is_parsed)
        return true;

    struct tried_pattern *tried = calloc(1, sizeof *tried);
    if (tried == NULL)
        return false;

    parse_pattern(rule, &tried->pattern);
    rule->tried = tried;
    rule->is_parsed = true;
    return true;
}

/* The rule with this number has failed on many lines in a row that contain its literal.  If the
 * current line lacks another of its texts, the prefilter shall look for that instead.  This happens
 * at most once for a rule.  Returns false if memory runs out. */
static bool change_literals(struct matcher *self, uint16_t number) {
    struct tried_pattern *tried = self->tables->rules[number].tried;
    struct slice literals[CHOICES_MAX];
    const int count =
        pattern_missing_literals(&tried->pattern, self->line, PREFILTER_QUICK_BYTES, literals);
    tried->failures = 0;
    if (count == 0)
        return true;

    tried->has_other_literals = true;
    prefilter_remove(&self->tables->prefilter, number);
    return add_literals(self->tables, number, literals, count);
}

/* Does the rule with this number match the current line?  If so, that is the `match`.  May set
 * `no_memory`. */
static bool find_match(struct matcher *self, uint16_t number) {
    struct listed_rule *rule = &self->tables->rules[number];
    if (!prepare_rule(rule)) {
        self->no_memory = true;
        return false;
    }

    struct tried_pattern *tried = rule->tried;
    if (pattern_find(&tried->pattern, &tried->memo, self->line, &self->match)) {
        tried->failures = 0;
        return true;
    }

    if (!tried->has_other_literals && ++tried->failures == FAILURES_MAX)
        self->no_memory |= !change_literals(self, number);
    return false;
}

/* How a pattern matches the lines of a new template, of which the current line is one. */
static enum form_presence presence_in(const struct matcher *self,
                                      const struct template_lookup *lookup,
                                      const struct pattern *pattern) {
    if (lookup->form != NULL)
        return pattern_in_form(pattern, lookup->form, self->line);
    return pattern_depends_on_digits(pattern, self->line) ? FORM_VARIES : FORM_ALIKE;
}

/* Finds the hits of a new template in the current line.  Returns false if memory runs out. */
static bool find_hits(struct matcher *self, const struct template_lookup *lookup) {
    struct match_tables *tables = self->tables;
    if (lookup->form != NULL)
        prefilter_scan_form(&tables->prefilter, lookup->form);
    else
        prefilter_scan(&tables->prefilter, self->line);

    for (size_t i = 0; i < tables->prefilter.candidate_count; i++) {
        const uint16_t number = tables->prefilter.candidates[i];
        struct listed_rule *rule = &tables->rules[number];
        if (rule->entry.is_step)
            continue;
        if (!prepare_rule(rule))
            return false;

        const enum form_presence presence = presence_in(self, lookup, &rule->tried->pattern);
        if (presence == FORM_ABSENT || (presence == FORM_ALIKE && !find_match(self, number)))
            continue;
        if (!templates_add_hit(&tables->templates, lookup->found, number, self->line,
                               presence == FORM_ALIKE ? &self->match : NULL))
            return false;
    }

    return true;
}

/* Parses the text of a set that has an index.  Returns false, and sets `no_memory`, if memory runs
 * out. */
__attribute__((cold)) static bool load_late(struct matcher *self, struct rule_set *set) {
    struct err_info info;
    if (load(set, set->path, set->text, &info) != ERR_NONE) {
        self->no_memory = true;
        return false;
    }

    set->file->system.common = self->common;
    return true;
}

/* Tries the next hit or candidate on the current line.  If its rule counts and matches,
 * that becomes `matched` and is returned; otherwise NULL is. */
static const struct listed_rule *try_next(struct matcher *self) {
    const struct match_tables *tables = self->tables;
    const uint32_t next = self->next++;
    const struct template_hit *hit = self->has_template ? &tables->templates.hits.data[next] : NULL;
    const uint16_t number = hit != NULL ? hit->rule : tables->prefilter.candidates[next];
    const struct listed_rule *rule = &tables->rules[number];

    /* The rules come in ascending order, so those of one system are adjacent. */
    if ((rule->entry.rivalry != NO_RIVALS && self->won_in[rule->entry.rivalry] == rule->set) ||
        (rule->entry.is_step && !self->wants_steps))
        return NULL;

    if (hit != NULL && hit->is_certain)
        templates_locate(&tables->templates, hit, self->line, &self->match);
    else if (!find_match(self, number))
        return NULL;

    struct rule_set *set = &self->sets.data[rule->set];
    if (set->file == NULL && !load_late(self, set))
        return NULL;

    self->matched = &set->file->rules.data[rule->place];
    self->tried = rule->tried;
    return rule;
}

bool matcher_has_failed(const struct matcher *self) {
    return self->no_memory;
}

/* Starts matching a line: finds the rules that are worth trying. */
void matcher_begin(struct matcher *self, struct slice line, bool wants_steps) {
    struct match_tables *tables = self->tables;
    self->line = line;
    self->wants_steps = wants_steps;
    self->won_in[AMONG_MEANINGS] = UINT32_MAX;
    self->won_in[AMONG_CAUSES] = UINT32_MAX;
    self->repeats_left = 0;

    /* Templates leave out the steps. */
    struct template_lookup lookup = { 0 };
    self->no_memory |= !wants_steps && !templates_find(&tables->templates, line, &lookup);
    self->has_template = lookup.found != NULL;
    if (self->has_template) {
        self->no_memory |= lookup.is_new && !find_hits(self, &lookup);
        self->next = lookup.found->first;
        self->end = lookup.found->first + lookup.found->count;
    } else {
        prefilter_scan(&tables->prefilter, line);
        self->next = 0;
        self->end = (uint32_t)tables->prefilter.candidate_count;
    }
}

/* Returns the text of the next match in the current line, or NULL.  Of each system only the
 * first matching rule counts, apart from rules that merely declare names or settings.  A `same`
 * rule may match several times, as in a list of members. */
const struct slice *matcher_next(struct matcher *self) {
    struct slice *whole = &self->match.whole;
    if (self->repeats_left > 0) {
        const struct slice rest =
            slice_between(whole->data + whole->length, self->line.data + self->line.length);
        self->repeats_left--;
        if (pattern_find(&self->tried->pattern, &self->tried->memo, rest, &self->match))
            return whole;
    }

    while (self->next < self->end) {
        const struct listed_rule *listed = try_next(self);
        if (listed == NULL)
            continue;

        const struct log_rule *rule = self->matched;
        if (rule->least_term > 0 &&
            pattern_number(&self->match, PATTERN_TERM, 0) < rule->least_term)
            continue;
        if (listed->entry.rivalry != NO_RIVALS)
            self->won_in[listed->entry.rivalry] = listed->set;

        const bool has_duration = (self->tried->pattern.fields & PATTERN_HAS_DURATION) != 0;
        self->long_us = has_duration ? pattern_duration_us(&self->match) : -1;
        if (rule->least_us > 0 && self->long_us < rule->least_us)
            continue;

        self->repeats_left =
            (rule->means & MEANS(SAME)) != 0 && rule_only_declares(rule) ? SAME_MAX - 1 : 0;
        return whole;
    }

    return NULL;
}

/* Interns the names in a match.  Returns false if memory runs out. */
static bool intern_names(const struct match *match, struct pool *pool, struct fact_names *out) {
    /* A field that the pattern lacks is empty, and its name "". */
    const struct slice *field = match->field;
    *out = (struct fact_names){
        .me = pool_name(pool, field[PATTERN_ME]),
        .who = pool_name(pool, field[PATTERN_WHO]),
        .as = pool_name(pool, field[PATTERN_AS]),
        .group = pool_name(pool, field[PATTERN_GROUP]),
        .key = pool_name(pool, field[PATTERN_KEY]),
    };

    /* {ip} and {port} make one name, which stands in for {who} or else {as}. */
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
            pool_name(pool, (struct slice){ both, ip.length + (port.length > 0) + port.length });
    }

    /* pool_name() returns NULL if memory runs out. */
    return out->me != NULL && out->who != NULL && out->as != NULL && out->group != NULL &&
           out->key != NULL;
}

/* Makes a fact of the last match.  Its names are interned in `pool`.  Returns false if memory runs
 * out. */
bool matcher_fact(const struct matcher *self, struct pool *pool, struct queued_fact *out) {
    out->rule = self->matched;
    out->long_us = self->long_us;
    if ((self->tried->pattern.fields & ~PATTERN_HAS_DURATION) == 0) {
        out->term = FACT_NO_TERM;
        out->count = 0;
        out->names = (struct fact_names){ pool_no_name, pool_no_name, pool_no_name, pool_no_name,
                                          pool_no_name };
        return true;
    }

    /* pattern_number() returns its last argument if the field is absent or too large, so the term
     * is {term}, else {hex}, else none. */
    const struct match *match = &self->match;
    out->term =
        pattern_number(match, PATTERN_TERM, pattern_number(match, PATTERN_HEX, FACT_NO_TERM));
    out->count = pattern_number(match, PATTERN_COUNT, 0);
    return intern_names(match, pool, &out->names);
}

const char *matcher_system_name(const struct matcher *self, size_t index) {
    return index < self->sets.count ? self->sets.data[index].name : NULL;
}
