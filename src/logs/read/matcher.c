/* Matches a line against the rules of all systems, and makes facts of the matches.
 *
 * The prefilter finds the few rules that are worth trying on a line, and templates.c remembers the
 * outcome for similar lines.
 */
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
#include "logs/read/rules.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"
#include "logs/read/templates.h"

enum { SAME_MAX = 16 };     /* how often a `same` rule may match in one line */
enum { FAILURES_MAX = 64 }; /* so many in a row show that a rule has poor literals */

/* Of a system's rules with meanings only the first match counts, and so it is among its causes. */
enum rivalry { AMONG_MEANINGS, AMONG_CAUSES, NO_RIVALS };

/* The rules of one system. */
struct rule_set {
    struct rule_file *file;
    bool is_replaced; /* by a later one of the same name */
};

/* A rule, ready to be tried on lines. */
struct listed_rule {
    const struct log_rule *rule;
    uint16_t set; /* which one it is in */
    enum rivalry rivalry;
    bool is_step; /* it is a line of a `step` block */
    struct pattern pattern;
    struct pattern_memo memo;
    uint8_t failures;        /* since its last match */
    bool has_other_literals; /* in the prefilter than at first */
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
    struct listed_rule *matched;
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

/* Appends a set, which owns the file unless this fails. */
static enum err add_set(struct matcher *self, struct rule_file *file, struct err_info *info) {
    const size_t rule_count = self->rule_count + (size_t)file->system.rule_count;
    if (rule_count > PREFILTER_RULES_MAX)
        return err_describe(info, ERR_USAGE, "there are more than %d rules", PREFILTER_RULES_MAX);
    if (!list_grow(&self->sets))
        return logs_no_memory(info);

    for (size_t i = 0; i < self->sets.count; i++) {
        struct rule_set *earlier = &self->sets.data[i];
        earlier->is_replaced |= text_equal(earlier->file->system.name, file->system.name);
    }

    self->rule_count = rule_count;
    self->sets.data[self->sets.count++] = (struct rule_set){ .file = file };
    return ERR_NONE;
}

enum err matcher_add_rules(struct matcher *self, const char *path, struct slice text,
                           struct err_info *info) {
    REQUIRE(self->tables == NULL);

    struct rule_file *file = calloc(1, sizeof *file);
    if (file == NULL)
        return logs_no_memory(info);

    enum err err = rules_read(file, slice_of(path), text, info);
    if (err == ERR_NONE)
        err = add_set(self, file, info);
    if (err != ERR_NONE)
        rules_free(file);

    return err;
}

/* ---- compiling ------------------------------------------------------------------------------- */

/* Parses the pattern of a rule, which rules_read() has found valid. */
static void parse_pattern(const struct log_rule *rule, struct pattern *out) {
    struct text message = text_local(8);
    size_t wrong;
    (void)pattern_read(out, slice_of(rule->pattern), &wrong, &message);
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

static enum rivalry rivalry_of(const struct log_rule *rule) {
    if (rule_only_declares(rule) || rule->is_additional)
        return NO_RIVALS;
    return rule->cause != NULL ? AMONG_CAUSES : AMONG_MEANINGS;
}

/* Appends a rule to the list, which has space for it.  Returns false if memory runs out. */
static bool list_rule(struct match_tables *tables, const struct log_rule *rule, uint16_t set) {
    const uint16_t number = tables->rule_count++;
    struct listed_rule *listed = &tables->rules[number];
    *listed = (struct listed_rule){
        .rule = rule,
        .set = set,
        .rivalry = rivalry_of(rule),
        .is_step = rule->cause != NULL && rule->cause->kind == CAUSE_STEP,
    };
    parse_pattern(rule, &listed->pattern);

    struct slice literals[CHOICES_MAX];
    const int count = pattern_required_literals(&listed->pattern, literals);
    return add_literals(tables, number, literals, count);
}

/* Lists the rules of the set with this number.  Returns false if memory runs out. */
static bool list_set(struct matcher *self, uint16_t set) {
    const struct log_system *system = &self->sets.data[set].file->system;
    for (int i = 0; i < system->rule_count; i++) {
        if (!list_rule(self->tables, &system->rules[i], set))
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

bool matcher_compile(struct matcher *self) {
    if (self->tables != NULL)
        return true;

    for (size_t i = 0; i < self->sets.count && self->common == NULL; i++) {
        const struct rule_set *set = &self->sets.data[i];
        if (set->file->system.is_common && !set->is_replaced)
            self->common = &set->file->system;
    }

    for (size_t i = 0; i < self->sets.count; i++)
        self->sets.data[i].file->system.common = self->common;

    self->tables = calloc(1, sizeof *self->tables);
    if (self->tables != NULL && !fill_tables(self))
        matcher_free_tables(self);

    return self->tables != NULL;
}

/* ---- matching -------------------------------------------------------------------------------- */

/* The rule with this number has failed on many lines in a row that contain its literal.  If the
 * current line lacks another of its texts, the prefilter shall look for that instead.  This happens
 * at most once for a rule.  Returns false if memory runs out. */
static bool change_literals(struct matcher *self, uint16_t number) {
    struct listed_rule *tried = &self->tables->rules[number];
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
    struct listed_rule *tried = &self->tables->rules[number];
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
        if (rule->is_step)
            continue;

        const enum form_presence presence = presence_in(self, lookup, &rule->pattern);
        if (presence == FORM_ABSENT || (presence == FORM_ALIKE && !find_match(self, number)))
            continue;
        if (!templates_add_hit(&tables->templates, lookup->found, number, self->line,
                               presence == FORM_ALIKE ? &self->match : NULL))
            return false;
    }

    return true;
}

/* Tries the next hit or candidate on the current line.  If its rule counts and matches,
 * that becomes `matched` and is returned; otherwise NULL is. */
static const struct listed_rule *try_next(struct matcher *self) {
    const struct match_tables *tables = self->tables;
    const uint32_t next = self->next++;
    const struct template_hit *hit = self->has_template ? &tables->templates.hits.data[next] : NULL;
    const uint16_t number = hit != NULL ? hit->rule : tables->prefilter.candidates[next];
    struct listed_rule *rule = &tables->rules[number];

    /* The rules come in ascending order, so those of one system are adjacent. */
    if ((rule->rivalry != NO_RIVALS && self->won_in[rule->rivalry] == rule->set) ||
        (rule->is_step && !self->wants_steps))
        return NULL;

    if (hit != NULL && hit->is_certain)
        templates_locate(&tables->templates, hit, self->line, &self->match);
    else if (!find_match(self, number))
        return NULL;

    self->matched = rule;
    return rule;
}

bool matcher_has_failed(const struct matcher *self) {
    return self->no_memory;
}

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

const struct slice *matcher_next(struct matcher *self) {
    struct slice *whole = &self->match.whole;
    if (self->repeats_left > 0) {
        const struct slice rest =
            slice_between(whole->data + whole->length, self->line.data + self->line.length);
        self->repeats_left--;
        if (pattern_find(&self->matched->pattern, &self->matched->memo, rest, &self->match))
            return whole;
    }

    while (self->next < self->end) {
        const struct listed_rule *listed = try_next(self);
        if (listed == NULL)
            continue;

        const struct log_rule *rule = self->matched->rule;
        if (rule->least_term > 0 &&
            pattern_number(&self->match, PATTERN_TERM, 0) < rule->least_term)
            continue;
        if (listed->rivalry != NO_RIVALS)
            self->won_in[listed->rivalry] = listed->set;

        const bool has_duration = (self->matched->pattern.fields & PATTERN_HAS_DURATION) != 0;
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

    return out->me != NULL && out->who != NULL && out->as != NULL && out->group != NULL &&
           out->key != NULL;
}

bool matcher_fact(const struct matcher *self, struct pool *pool, struct queued_fact *out) {
    out->rule = self->matched->rule;
    out->long_us = self->long_us;
    if ((self->matched->pattern.fields & ~PATTERN_HAS_DURATION) == 0) {
        out->term = FACT_NO_TERM;
        out->count = 0;
        out->names = (struct fact_names){ pool_no_name, pool_no_name, pool_no_name, pool_no_name,
                                          pool_no_name };
        return true;
    }

    const struct match *match = &self->match;
    out->term =
        pattern_number(match, PATTERN_TERM, pattern_number(match, PATTERN_HEX, FACT_NO_TERM));
    out->count = pattern_number(match, PATTERN_COUNT, 0);
    return intern_names(match, pool, &out->names);
}

const char *matcher_system_name(const struct matcher *self, size_t index) {
    return index < self->sets.count ? self->sets.data[index].file->system.name : NULL;
}
