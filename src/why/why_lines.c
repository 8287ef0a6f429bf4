/* The lines of an answer, and the short strings that go into them. */
#include "why/why_lines.h"

#include <inttypes.h>

static const struct {
    int order;
    const char *name, *label;
} kinds[] = {
#define X(symbol, order, name, label) [WHY_IS_##symbol] = { order, name, label },
    WHY_KINDS(X)
#undef X
};

const char *why_kind_name(enum why_kind kind) {
    return kinds[kind].name;
}

const char *why_kind_label(enum why_kind kind) {
    return kinds[kind].label;
}

void why_add(struct why *out, enum why_kind kind, const char *label, const char *format, ...) {
    if (out->count == WHY_LINES_MAX) return;
    struct why_line *line = &out->line[out->count++];
    *line = (struct why_line){ .kind = kind, .label = label };
    struct text text = text_in(line->text, sizeof line->text);
    va_list arguments;
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
}

void why_rule(enum protocol_rule rule, struct why *out) {
    out->rule = (int)rule;
    why_say(out, WHY_IS_RULE, "rule %d, %s: %s", out->rule, protocol_table[rule].name,
            protocol_table[rule].what);
    why_say(out, WHY_IS_WHEN, "%s", protocol_table[rule].when);
    why_see(out, "ringleader list protocol, rule %d; src/election/elect.c, %s()", out->rule,
            protocol_table[rule].function);
}

bool why_broken(const struct state *state, enum rule rule, struct why *out) {
    if (!rule_broken(state->elect.broken, rule)) return false;
    if (!rule_broken(out->broken, rule))
        why_say(out, WHY_IS_BROKEN, "rule %s is broken: %s", rule_table[rule].name,
                rule_table[rule].change);
    out->broken = rule_break(out->broken, rule);
    return true;
}

/* Insertion sort: lines of one kind must keep their order. */
void why_sort(struct why *out) {
    for (int i = 1; i < out->count; i++) {
        const struct why_line line = out->line[i];
        int at = i;
        for (; at > 0 && kinds[out->line[at - 1].kind].order > kinds[line.kind].order; at--)
            out->line[at] = out->line[at - 1];
        out->line[at] = line;
    }
}

void why_add_short(const struct why *why, struct text *out) {
    static const char *const prefix[WHY_IS_COUNT] = {
        [WHY_IS_HELD] = "", [WHY_IS_FAILED] = "not ", [WHY_IS_BROKEN] = "but "
    };
    const char *separator = why->rule >= 0 ? ": " : "";
    if (why->rule >= 0) text_addf(out, "rule %d", why->rule);
    for (int i = 0; i < why->count; i++) {
        const struct why_line *line = &why->line[i];
        if (prefix[line->kind] == NULL || line->minor) continue;
        text_addf(out, "%s%s%s", separator, prefix[line->kind], line->text);
        separator = "; ";
    }
}

/* ---- times, terms and names ------------------------------------------------------------------ */

void words_add_duration(struct text *out, int64_t us) {
    const int64_t ms = time_max(us, 0) / US_PER_MS, s = ms / 1000, hours = s / 3600;
    if (s == 0) text_addf(out, "%d ms", (int)(ms < 100 ? ms : ms - ms % 10));
    else if (s < 10) text_addf(out, "%d.%d s", (int)s, (int)(ms % 1000 / 100));
    else if (s < 100) text_addf(out, "%d s", (int)s);
    else if (s / 60 < 100) text_addf(out, "%d min", (int)(s / 60));
    else if (hours < 100) text_addf(out, "%d h", (int)hours);
    else text_addf(out, "%d d", (int)time_min(hours / 24, 999));
}

void words_add_hours(struct text *out, int64_t us) {
    const int64_t s = us / US_PER_S;
    text_addf(out, "%" PRId64 ":%02d:%02d", s / 3600, (int)(s / 60 % 60), (int)(s % 60));
}

void words_add_clock(struct text *out, int64_t us) {
    us = time_max(us, 0);
    const int64_t s = us / US_PER_S;
    if (s >= 3600) words_add_hours(out, us);
    else if (s >= 60) text_addf(out, "%d:%02d", (int)(s / 60), (int)(s % 60));
    else text_add_int(out, s);
    text_addf(out, ".%d%s", (int)(us % US_PER_S / (US_PER_S / 10)), s < 60 ? " s" : "");
}

void words_add_term(struct text *out, uint32_t term) {
    if (term_is_named(term)) text_add(out, short_term(term).at);
    else if (term < 100000) text_add_uint(out, term);
    else if (term < 10000000) text_addf(out, "%uk", term / 1000);
    else text_addf(out, "%uM", term / 1000000);
}

void words_add_names(struct text *out, struct node_set set) {
    if (set_count(set) > 5) text_addf(out, "%u nodes", set_count(set));
    else text_add(out, short_names(set).at);
}

enum { SCRATCH_COUNT = 17, SCRATCH_BYTES = 48 };

static char *scratch(void) {
    static char buffers[SCRATCH_COUNT][SCRATCH_BYTES];
    static unsigned next;
    next = (next + 1) % SCRATCH_COUNT;
    return buffers[next];
}

const char *why_time(int64_t us) {
    return text_format(scratch(), SCRATCH_BYTES, "%s", short_time(us).at);
}

const char *why_ago(int64_t us) {
    if (us < US_PER_MS / 10) return "just now";
    return text_format(scratch(), SCRATCH_BYTES, "%s ago", short_time(us).at);
}

const char *why_clock(int64_t us) {
    const int64_t ms = time_max(us, 0) / US_PER_MS;
    return text_format(scratch(), SCRATCH_BYTES, "%" PRId64 ".%03d s", ms / 1000, (int)(ms % 1000));
}

const char *why_votes(const struct state *state, struct node_set set) {
    return text_format(scratch(), SCRATCH_BYTES, "%u of %u", state_votes(state, set),
                       set_count(state_voters(state)));
}

const char *why_countdown(int64_t us) {
    struct text text = text_in(scratch(), SCRATCH_BYTES);
    words_add_duration(&text, us);
    return text.at;
}

const char *why_term(uint32_t term) {
    struct text text = text_in(scratch(), SCRATCH_BYTES);
    words_add_term(&text, term);
    return text.at;
}

const char *why_names(struct node_set set) {
    struct text text = text_in(scratch(), SCRATCH_BYTES);
    words_add_names(&text, set);
    return text.at;
}
