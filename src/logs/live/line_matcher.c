/* Matches a live line against the rules of all systems and picks the most informative match. */
#include "logs/live/line_matcher.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/hash.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "logs/read/fact.h"
#include "logs/read/line.h"
#include "logs/read/list.h"
#include "logs/read/load.h"
#include "logs/read/log_rules.h"
#include "logs/read/matcher.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"
#include "runtime/threads/memory.h"

enum {
    NAMES_BYTES_MAX = 1 << 16, /* the pool of interned names is emptied beyond this size */
    CONTEXT_BYTES_MAX = 48,    /* bytes of a message quoted before the match */
    REPEATED_MIN = 8,          /* of `routine unless repeated` */
};

/* How the rules of one file are used. */
struct rule_use {
    const struct rule_file *file;
    enum { USE_NOTHING, USE_PROBLEMS, USE_ALL } scope;
    /* Lines matched so far, excluding those that other programs also write. */
    uint64_t unique_lines;
};

struct line_matcher {
    struct matcher *matcher;
    struct line_buffers buffers;
    struct pool names;
    bool is_system_known;
    LIST(struct rule_use) uses;
};

/* The best match of the current line. */
struct candidate {
    enum match_class class;
    const struct rule_use *use;
    struct fact fact;
    struct slice part;
};

/* ---- rules ---- */

static void add_rules(struct line_matcher *self) {
    struct err_info info;
    for (int i = 0; i < log_rule_count; i++) {
        const struct slice text = { log_rules[i].contents, log_rules[i].length };
        ENSURE(matcher_add_rules(self->matcher, log_rules[i].name, text, &info) == ERR_NONE);
        list_add(&self->uses, (struct rule_use){ .file = matcher_last_rule_file(self->matcher) });
    }

    matcher_compile(self->matcher);
}

/* Enables all rules of the system, plus the problem rules of the systems that it relies on or
 * borrows from. */
static void select_rules(struct line_matcher *self, const char *name) {
    LIST_EACH (struct rule_use, primary, &self->uses) {
        const struct log_system *system = &primary->file->system;
        if (name[0] == '\0' || !log_system_has_name(system, name))
            continue;

        self->is_system_known = true;
        primary->scope = USE_ALL;
        LIST_EACH (struct rule_use, use, &self->uses) {
            const struct log_system *other = &use->file->system;
            if (use->scope == USE_NOTHING &&
                (other->is_common || log_system_is_listed(other, system->relies_on) ||
                 log_system_is_listed(other, system->borrows)))
                use->scope = USE_PROBLEMS;
        }
    }
}

struct line_matcher *line_matcher_open(const char *system) {
    struct line_matcher *self = xcalloc(1, sizeof *self);
    self->matcher = matcher_open();
    add_rules(self);
    select_rules(self, system);
    return self;
}

void line_matcher_close(struct line_matcher *self) {
    if (self == NULL)
        return;

    matcher_close(self->matcher);
    pool_free(&self->names);
    list_free(&self->uses);
    free(self);
}

struct line_advice line_matcher_advice(const struct line_matcher *self, const char *rule_file,
                                       const char *problem) {
    LIST_EACH (const struct rule_use, use, &self->uses) {
        if (!text_equal(use->file->system.name, rule_file))
            continue;

        LIST_EACH (const struct log_rule, rule, &use->file->rules) {
            if (rule->cause != NULL && text_equal(rule->cause->name, problem))
                return (struct line_advice){ rule->cause->advice, rule->cause->unless,
                                             rule->cause->general_bytes };
        }
    }

    return (struct line_advice){ "", "", 0 };
}

/* ---- choosing a match ---- */

static enum match_class class_of(const struct log_rule *rule) {
    if (rule->cause == NULL)
        return (rule->meanings & (MEANS_CHANGE | MEANS(REASON))) != 0 ? MATCH_EVENT : MATCH_NONE;
    if (rule->means_unreachable)
        return MATCH_UNREACHABLE;
    if (rule->routine != ROUTINE_NEVER && rule->cause->kind != CAUSE_REQUEST)
        return rule->routine == ROUTINE_ALWAYS        ? MATCH_ROUTINE
               : rule->routine == ROUTINE_UNLESS_LOST ? MATCH_DATA_DROPPED
                                                      : MATCH_ROUTINE_IF_FAULTY;

    const enum cause_kind kind = rule->cause->kind;
    return kind == CAUSE_OBSTACLE  ? MATCH_OBSTACLE
           : kind == CAUSE_FAULT   ? MATCH_CAUSE
           : kind == CAUSE_SYMPTOM ? MATCH_SYMPTOM
                                   : MATCH_EVENT;
}

static struct rule_use *use_of(struct line_matcher *self, const struct log_rule *rule) {
    struct rule_use *use = self->uses.data;
    while (&use->file->system != rule->system)
        use++;
    return use;
}

static bool applies(const struct line_matcher *self, const struct rule_use *use,
                    const struct log_rule *rule) {
    if (!self->is_system_known)
        return use->unique_lines > 0 || rule->system->is_common;
    return use->scope == USE_ALL || (use->scope == USE_PROBLEMS && rule->cause != NULL);
}

static bool outranks(const struct candidate *a, const struct candidate *b) {
    if (b->class == MATCH_NONE)
        return a->class != MATCH_NONE;

    const bool is_problem = a->class >= MATCH_ROUTINE;
    if (is_problem != (b->class >= MATCH_ROUTINE))
        return is_problem;
    if (a->class == MATCH_NONE || a->use->scope != b->use->scope)
        return a->class != MATCH_NONE && a->use->scope > b->use->scope;
    return a->use->unique_lines > b->use->unique_lines;
}

/* Returns true if the line also matches a rule with the meaning `reason`. */
static bool find_best(struct line_matcher *self, struct slice text, struct candidate *best) {
    bool is_reason = false;
    matcher_begin(self->matcher, text);

    for (const struct slice *part; (part = matcher_next(self->matcher)) != NULL;) {
        struct candidate next = { .part = *part };
        matcher_fill_fact(self->matcher, &self->names, &next.fact);

        const struct log_rule *rule = next.fact.rule;
        struct rule_use *use = use_of(self, rule);
        next.class = class_of(rule);
        next.use = use;
        use->unique_lines +=
            next.class != MATCH_NONE && !rule->is_shared && rule->meanings != MEANS(REASON);
        if (!applies(self, use, rule))
            continue;

        is_reason |= (rule->meanings & MEANS(REASON)) != 0;
        if (outranks(&next, best))
            *best = next;
    }

    return is_reason;
}

/* ---- describing the match ---- */

static uint32_t dedup_key_of(const struct candidate *match) {
    const struct log_rule *rule = match->fact.rule;
    const char *peer = match->fact.names.who;
    struct text key_text = text_local(1024);
    text_appendf(&key_text, "%s:%d %.*s", rule->system->name, rule->line_no,
                 (int)strcspn(peer, ":"), peer);

    const char *end = match->part.data + match->part.length;
    for (const char *at = match->part.data; at < end; at++) {
        const char *word = at;
        bool has_digit = false;
        for (; at < end && is_word_char(*at); at++)
            has_digit |= is_digit(*at);
        if (!has_digit)
            text_append_n(&key_text, word, (size_t)(at - word));
        if (at == end)
            break;
    }

    return (uint32_t)hash_string(key_text.data) | 1;
}

/* Returns the start of the excerpt for a match deep inside a message: the last label before the
 * match, such as "warning: " or "reason=", or else a few words before it. */
static const char *find_excerpt_start(const char *match) {
    const char *first = match - CONTEXT_BYTES_MAX, *at = match;
    while (at > first && at[-1] != ':' && at[-1] != '=' && memcmp(at - 3, " - ", 3) != 0)
        at--;

    if (at > first && at[-1] != ' ') {
        while (at > first && !is_blank(at[-1]))
            at--;
    }
    while (at < match && !is_blank(at[-1]))
        at++;
    return at;
}

/* Writes the message of `line`, omitting a long preamble such as a thread name. */
static void format_excerpt(const struct log_line *line, struct slice part, struct text *out) {
    const char *from = line->text.data, *end = from + line->text.length;
    if (line->separator_offset != SIZE_MAX)
        from += line->separator_offset + 1;
    while (from < end && (is_blank(*from) || strchr("#*:],", *from) != NULL))
        from++;

    if (part.length > 0 && part.data - from > CONTEXT_BYTES_MAX + 2) {
        from = find_excerpt_start(part.data);
        text_append(out, "... ");
    }

    for (; from < end && !out->truncated; from++)
        text_append_char(out, *from == '\t' ? ' ' : *from);
}

void line_matcher_match(struct line_matcher *self, const char *line, size_t length,
                        struct line_match *out) {
    *out = (struct line_match){ .rule_file = "", .problem = "", .peer = "" };
    if (self->names.name_bytes > NAMES_BYTES_MAX)
        pool_free(&self->names);

    const struct slice bytes = { line,
                                 strnlen(line, length < LOG_LINE_BYTES ? length : LOG_LINE_BYTES) };
    const struct slice loaded = line_load(&self->buffers, bytes, true);
    if (loaded.length == 0)
        return;

    struct log_line read;
    struct candidate best = { .class = MATCH_NONE };
    line_parse(&self->buffers, matcher_writer_keys(self->matcher), loaded, &read);
    if (read.kind != LINE_MESSAGE)
        return;

    out->is_step_down_reason = find_best(self, read.text, &best);
    struct text text = text_init(out->text, sizeof out->text);
    format_excerpt(&read, best.part, &text);
    if (best.class == MATCH_NONE)
        return;

    const struct log_rule *rule = best.fact.rule;
    out->class = best.class;
    out->dedup_key = dedup_key_of(&best);
    out->peer = best.fact.names.who;
    out->rule_file = rule->system->name;
    if (best.class >= MATCH_ROUTINE) {
        out->problem = rule->cause->name;
        out->min_count = rule->min_count;
        if (rule->routine == ROUTINE_UNLESS_REPEATED && out->min_count < REPEATED_MIN)
            out->min_count = REPEATED_MIN;
    }
}
