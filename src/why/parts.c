/* Lines, guards and what-ifs of the answers to "why?". */
#include "why.h"

#include <inttypes.h>
#include <stdarg.h>

static const struct {
    int place; /* in an answer */
    const char *name, *label;
} kinds[] = {
#define X(symbol, place, name, label) [WHY_IS_##symbol] = { place, name, label },
    WHY_KINDS(X)
#undef X
};

const char *why_kind_name(enum why_kind kind) {
    REQUIRE(kind < WHY_IS_COUNT);
    return kinds[kind].name;
}

const char *why_kind_label(enum why_kind kind) {
    REQUIRE(kind < WHY_IS_COUNT);
    return kinds[kind].label;
}

void why_say(struct why *out, enum why_kind kind, const char *format, ...) {
    va_list arguments;
    if (out->count == WHY_LINES_MAX) return;
    struct why_line *line = &out->line[out->count++];
    line->kind = kind;
    line->label = NULL;
    struct text text = text_in(line->text, sizeof line->text);
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
}

void why_breach(const struct state *state, enum rule rule, const char *what, struct why *out) {
    if (!why_broken(state, rule)) return;
    why_say(out, WHY_IS_BROKEN, "%s: rule %s is broken", what, rule_table[rule].name);
}

void why_order(struct why *out) {
    for (int i = 1; i < out->count; i++) {
        const struct why_line line = out->line[i];
        int at = i;
        for (; at > 0 && kinds[out->line[at - 1].kind].place > kinds[line.kind].place; at--) {
            out->line[at] = out->line[at - 1];
        }
        out->line[at] = line;
    }
}

/* ---- short texts ----------------------------------------------------------------- */

enum { SCRATCH_TEXTS = 17, SCRATCH_BYTES = 48 };

static struct text scratch(void) {
    static char texts[SCRATCH_TEXTS][SCRATCH_BYTES];
    static int next;
    struct text text = text_in(texts[next], SCRATCH_BYTES);
    next = (next + 1) % SCRATCH_TEXTS;
    return text;
}

const char *why_time(int64_t us) {
    struct text text = scratch();
    text_add_time(&text, us);
    return text.at;
}

const char *why_lasting(int64_t us) {
    struct text text = scratch();
    words_add_duration(&text, us);
    return text.at;
}

const char *why_term(uint32_t term) {
    struct text text = scratch();
    words_add_term(&text, term);
    return text.at;
}

const char *why_ago(int64_t us) {
    struct text text = scratch();
    if (us < US_PER_MS / 10) {
        text_add(&text, "just now");
    } else {
        text_addf(&text, "%s ago", short_time(us).at);
    }
    return text.at;
}

const char *why_clock(int64_t us) {
    struct text text = scratch();
    if (us < 0) us = 0;
    text_addf(&text, "%" PRId64 ".%03" PRId64 " s", us / US_PER_S, us / US_PER_MS % 1000);
    return text.at;
}

const char *why_names(struct node_set set) {
    struct text text = scratch();
    words_add_names(&text, set);
    return text.at;
}

/* ---- rules ------------------------------------------------------------------------- */

static void note_broken(const struct state *state, enum protocol_rule protocol, struct why *out) {
    for (unsigned i = 0; i < RULE_COUNT; i++) {
        const enum rule rule = (enum rule)i;
        if (!rule_broken(state->elect.broken, rule) || rule_table[rule].number != (int)protocol)
            continue;
        why_say(out, WHY_IS_NOTE, "this run breaks the rule on purpose (--break %s): %s",
                rule_table[rule].name, rule_table[rule].change);
    }
}

void why_rule(const struct state *state, enum protocol_rule rule, struct why *out) {
    out->rule = (int)rule;
    why_say(out, WHY_IS_RULE, "rule %d, %s: %s", (int)rule, protocol_table[rule].name,
            protocol_table[rule].what);
    why_say(out, WHY_IS_WHEN, "%s", protocol_table[rule].when);
    note_broken(state, rule, out);
}

void why_no_rule(const char *name, struct why *out) {
    why_say(out, WHY_IS_RULE, "%s", name);
}

void why_source(struct why *out, const char *where) {
    if (out->rule >= 0) {
        why_say(out, WHY_IS_SOURCE, "ringleader list protocol, rule %d; src/election/elect.c, %s()",
                out->rule, protocol_table[out->rule].function);
    }
    if (where[0] != '\0') why_say(out, WHY_IS_SOURCE, "%s", where);
}
