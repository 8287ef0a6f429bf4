/* Matches a line against the rules of all systems, and makes facts of the matches.
 *
 * A rule gives lines that match its pattern a meaning, and belongs to a system such as etcd.  A
 * fact is the rule with the fields that the pattern has captured.  The prefilter finds the few
 * rules that are worth trying on a line, and templates.c remembers the outcome for similar lines.
 *
 * A log needs few of the many rules.  So at first only the texts of their patterns are kept.  A
 * pattern is parsed when it is first tried, and a built-in file when one of its patterns matches.
 */
#include "logs/read/matcher.h"

#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/require.h"
#include "base/text.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/no_memory.h"
#include "logs/read/pattern.h"
#include "logs/read/prefilter.h"
#include "logs/read/rules.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"
#include "logs/read/templates.h"

enum { SAME_MAX = 16 }; /* how often a `same` rule may match in one line */

/* The rules of one system. */
struct rule_set {
    char name[LOG_WORD_BYTES];
    const char *path;
    struct slice text;
    struct rule_file *file; /* NULL until it is needed */
    bool is_replaced;       /* by a later one of the same name */
};

/* Of a system's rules with meanings only the first match counts, and so it is among its causes. */
enum rivalry { AMONG_MEANINGS, AMONG_CAUSES, NO_RIVALS };

struct listed_rule {
    struct pattern *pattern; /* NULL until it is needed */
    uint32_t offset, length; /* of the pattern in the text of its set */
    uint32_t set;
    uint16_t index; /* which set it is in, and where among the rules of that */
    bool is_step;
    uint8_t rivalry; /* enum rivalry */
};

struct matcher {
    LIST(struct rule_set) sets;
    LIST(struct listed_rule) rules; /* of all sets, in order */
    const struct log_system *common;
    bool no_memory;
    struct prefilter prefilter;
    struct templates templates;
    /* ---- of the current line */
    struct slice line;
    uint32_t hit, hits_end;     /* those of its template that are left */
    uint32_t won_in[NO_RIVALS]; /* the last set in which such a rule has matched, or UINT32_MAX */
    const struct log_rule *matched;
    const struct pattern *pattern; /* of that rule */
    struct match match;
    int64_t long_us;  /* the duration in it, or -1 */
    int repeats_left; /* how often `matched` may match again */
};

struct matcher *matcher_open(void) {
    return calloc(1, sizeof(struct matcher));
}

void matcher_close(struct matcher *self) {
    if (self == NULL)
        return;

    for (size_t i = 0; i < self->sets.count; i++)
        rules_free(self->sets.data[i].file);
    for (size_t i = 0; i < self->rules.count; i++)
        free(self->rules.data[i].pattern);

    free(self->sets.data);
    free(self->rules.data);
    free(self->templates.hits.data);
    prefilter_free(&self->prefilter);
    free(self);
}

static void unload(struct rule_set *set) {
    rules_free(set->file);
    set->file = NULL;
}

static enum err load(struct rule_set *set, struct err_info *info) {
    set->file = calloc(1, sizeof *set->file);
    if (set->file == NULL)
        return logs_no_memory(info);

    const enum err err = rules_read(set->file, slice_of(set->path), set->text, info);
    if (err != ERR_NONE)
        unload(set);
    return err;
}

static enum rivalry rivalry_of(const struct log_rule *rule) {
    if (rule_only_declares(rule) || rule->is_additional)
        return NO_RIVALS;
    return rule->cause != NULL ? AMONG_CAUSES : AMONG_MEANINGS;
}

/* Lists the rules of the set that is added next.  Returns false, and lists none, if memory runs
 * out. */
static bool list_rules(struct matcher *self, const struct rule_file *file) {
    for (uint32_t i = 0; i < file->rules.count; i++) {
        const char *pattern = file->rules.data[i].pattern;
        const struct log_cause *cause = file->rules.data[i].cause;
        const struct listed_rule rule = { .offset = (uint32_t)(pattern - file->text),
                                          .length = (uint32_t)strlen(pattern),
                                          .set = (uint32_t)self->sets.count,
                                          .index = (uint16_t)i,
                                          .rivalry = (uint8_t)rivalry_of(&file->rules.data[i]),
                                          .is_step = cause != NULL && cause->kind == CAUSE_STEP };
        if (!list_add(&self->rules, rule)) {
            self->rules.count -= i;
            return false;
        }
    }

    return true;
}

enum err matcher_add_rules(struct matcher *self, const char *path, struct slice text,
                           bool is_builtin, struct err_info *info) {
    /* The prefilter has `candidates` only once matcher_compile() has run. */
    REQUIRE(self->prefilter.candidates == NULL);

    struct rule_set set = { .path = path, .text = text };
    const enum err err = load(&set, info);
    if (err != ERR_NONE)
        return err;
    if (!list_grow(&self->sets) || !list_rules(self, set.file)) {
        unload(&set);
        return logs_no_memory(info);
    }

    text_copy(set.name, sizeof set.name, set.file->system.name);
    for (size_t i = 0; i < self->sets.count; i++)
        self->sets.data[i].is_replaced |= text_equal(self->sets.data[i].name, set.name);

    if (is_builtin && !set.file->system.is_common) {
        unload(&set);
    } else {
        set.path = set.file->system.path;
        set.text.data = set.file->text;
    }

    self->sets.data[self->sets.count++] = set;
    return ERR_NONE;
}

/* Parses the pattern of a rule, which matcher_add_rules() has found valid. */
static void parse_pattern(const struct matcher *self, const struct listed_rule *rule,
                          struct pattern *out) {
    const struct slice text = { self->sets.data[rule->set].text.data + rule->offset, rule->length };
    struct text message = text_local(8);
    size_t wrong;
    (void)pattern_read(out, text, &wrong, &message);
}

/* Tells the prefilter of the texts of which a line must contain one to match the rule with this
 * number.  Returns false if memory runs out. */
static bool add_literals(struct matcher *self, uint32_t number) {
    struct pattern pattern;
    struct slice literals[CHOICES_MAX];
    parse_pattern(self, &self->rules.data[number], &pattern);

    for (int count = pattern_required_literals(&pattern, literals); count-- > 0;) {
        if (!prefilter_add(&self->prefilter, literals[count], number))
            return false;
    }

    return true;
}

/* Builds the prefilter, unless that is done.  Returns false if memory runs out. */
bool matcher_compile(struct matcher *self) {
    if (self->prefilter.candidates != NULL)
        return true;

    for (size_t i = 0; i < self->sets.count && self->common == NULL; i++) {
        const struct rule_set *set = &self->sets.data[i];
        if (set->file != NULL && set->file->system.is_common && !set->is_replaced)
            self->common = &set->file->system;
    }

    for (uint32_t i = 0; i < self->rules.count; i++) {
        if (!self->sets.data[self->rules.data[i].set].is_replaced && !add_literals(self, i))
            return false;
    }

    return prefilter_finish(&self->prefilter, self->rules.count);
}

/* Finds the hits of a new template in the current line.  Returns false if memory runs out. */
static bool find_hits(struct matcher *self, struct line_template *found, bool wants_steps) {
    prefilter_scan(&self->prefilter, self->line);
    for (size_t number; prefilter_next(&self->prefilter, &number);) {
        struct listed_rule *rule = &self->rules.data[number];
        if (rule->is_step && !wants_steps)
            continue;

        if (rule->pattern == NULL) {
            rule->pattern = malloc(sizeof *rule->pattern);
            if (rule->pattern == NULL)
                return false;
            parse_pattern(self, rule, rule->pattern);
        }

        const bool holds_for_all = found != &self->templates.unique &&
                                   !pattern_depends_on_digits(rule->pattern, self->line);
        if (holds_for_all && !pattern_find(rule->pattern, self->line, &self->match))
            continue;
        if (!templates_add_hit(&self->templates, found, (uint32_t)number, self->line,
                               holds_for_all ? &self->match : NULL))
            return false;
    }

    return true;
}

/* Does its rule match the current line?  If so, that becomes `matched`.  May set `no_memory`. */
static bool try_hit(struct matcher *self, const struct template_hit *hit) {
    const struct listed_rule *rule = &self->rules.data[hit->rule];
    if (hit->is_certain)
        templates_locate(hit, self->line, &self->match);
    else if (!pattern_find(rule->pattern, self->line, &self->match))
        return false;

    struct rule_set *set = &self->sets.data[rule->set];
    struct err_info info;
    if (set->file == NULL && load(set, &info) != ERR_NONE) {
        self->no_memory = true;
        return false;
    }

    set->file->system.common = self->common;
    self->matched = &set->file->rules.data[rule->index];
    self->pattern = rule->pattern;
    return true;
}

bool matcher_has_failed(const struct matcher *self) {
    return self->no_memory;
}

/* Starts matching a line: finds the rules that are worth trying. */
void matcher_begin(struct matcher *self, struct slice line, bool wants_steps) {
    self->line = line;
    self->won_in[AMONG_MEANINGS] = UINT32_MAX;
    self->won_in[AMONG_CAUSES] = UINT32_MAX;
    self->repeats_left = 0;

    bool is_new;
    struct line_template *found = templates_find(&self->templates, line, wants_steps, &is_new);
    self->no_memory |= is_new && !find_hits(self, found, wants_steps);
    self->hit = found->first;
    self->hits_end = found->first + found->count;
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
        if (pattern_find(self->pattern, rest, &self->match))
            return whole;
    }

    /* The hits come in ascending order, so those of one system are adjacent. */
    while (self->hit < self->hits_end) {
        const struct template_hit *hit = &self->templates.hits.data[self->hit++];
        const struct listed_rule *listed = &self->rules.data[hit->rule];
        const bool has_rivals = listed->rivalry != NO_RIVALS;
        if ((has_rivals && self->won_in[listed->rivalry] == listed->set) || !try_hit(self, hit))
            continue;

        const struct log_rule *rule = self->matched;
        if (rule->least_term > 0 &&
            pattern_number(&self->match, PATTERN_TERM, 0) < rule->least_term)
            continue;
        if (has_rivals)
            self->won_in[listed->rivalry] = listed->set;

        const bool has_duration = (self->pattern->fields & PATTERN_HAS_DURATION) != 0;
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

/* Makes a fact, as yet without time or text, of the last match.  It points at `names`, which are
 * interned in `pool`.  Returns false if memory runs out. */
bool matcher_fact(const struct matcher *self, struct pool *pool, struct fact *out,
                  struct fact_names *names) {
    *out = (struct fact){ .rule = self->matched,
                          .names = names,
                          .term = FACT_NO_TERM,
                          .long_us = self->long_us,
                          .times = 1 };
    if ((self->pattern->fields & ~PATTERN_HAS_DURATION) == 0) {
        *names = (struct fact_names){ pool_no_name, pool_no_name, pool_no_name, pool_no_name,
                                      pool_no_name };
        return true;
    }

    /* pattern_number() returns its last argument if the field is absent or too large, so the term
     * is {term}, else {hex}, else none. */
    const struct match *match = &self->match;
    out->term =
        pattern_number(match, PATTERN_TERM, pattern_number(match, PATTERN_HEX, FACT_NO_TERM));
    out->count = pattern_number(match, PATTERN_COUNT, 0);
    return intern_names(match, pool, names);
}

const char *matcher_system_name(const struct matcher *self, size_t index) {
    return index < self->sets.count ? self->sets.data[index].name : NULL;
}
