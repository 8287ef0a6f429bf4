/* The lines of an answer, and the short strings that go into them. */
#include "why/why_lines.h"

#include <inttypes.h>
#include <stdarg.h>

#include "base/macros.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "election/protocol.h"
#include "election/rules.h"
#include "trace/state.h"
#include "trace/term.h"
#include "why/why.h"
#include "why/words.h"

#define X(symbol, ...) { __VA_ARGS__ },
const struct why_kind_info why_kind_info[] = { WHY_KINDS(X) };
#undef X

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
        for (;
             at > 0 && why_kind_info[out->line[at - 1].kind].order > why_kind_info[line.kind].order;
             at--)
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

struct short_text words_duration(int64_t us) {
    const int64_t ms = time_max(us, 0) / US_PER_MS, s = ms / 1000, hours = s / 3600;
    if (s == 0) return short_format("%d ms", (int)(ms < 100 ? ms : ms - ms % 10));
    if (s < 10) return short_format("%d.%d s", (int)s, (int)(ms % 1000 / 100));
    if (s < 100) return short_format("%d s", (int)s);
    if (s / 60 < 100) return short_format("%d min", (int)(s / 60));
    if (hours < 100) return short_format("%d h", (int)hours);
    return short_format("%d d", (int)time_min(hours / 24, 999));
}

struct short_text words_hours(int64_t us) {
    const int64_t s = us / US_PER_S;
    return short_format("%" PRId64 ":%02d:%02d", s / 3600, (int)(s / 60 % 60), (int)(s % 60));
}

struct short_text words_clock(int64_t us) {
    const int64_t s = time_max(us, 0) / US_PER_S;
    const int tenths = (int)(time_max(us, 0) % US_PER_S / (US_PER_S / 10));
    if (s >= 3600) return short_format("%s.%d", words_hours(us).at, tenths);
    if (s >= 60) return short_format("%d:%02d.%d", (int)(s / 60), (int)(s % 60), tenths);
    return short_format("%d.%d s", (int)s, tenths);
}

struct short_text words_term(uint32_t term) {
    if (term_is_named(term) || term < 100000) return short_term(term);
    if (term < 10000000) return short_format("%uk", term / 1000);
    return short_format("%uM", term / 1000000);
}

const char *why_words(const char *format, ...) {
    static char buffers[17][WHY_TEXT_BYTES];
    static size_t next;
    struct text text = text_in(buffers[next++ % COUNT_OF(buffers)], WHY_TEXT_BYTES);
    va_list arguments;
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
    return text.at;
}

const char *why_time(int64_t us) {
    return why_words("%s", short_time(us).at);
}

const char *why_ago(int64_t us) {
    return us < US_PER_MS / 10 ? "just now" : why_words("%s ago", short_time(us).at);
}

const char *why_clock(int64_t us) {
    const int64_t ms = time_max(us, 0) / US_PER_MS;
    return why_words("%" PRId64 ".%03d s", ms / 1000, (int)(ms % 1000));
}

const char *why_votes(const struct state *state, struct node_set set) {
    return why_words("%u of %u", state_votes(state, set), set_count(state_voters(state)));
}

const char *why_names(struct node_set set) {
    if (set_count(set) > 5) return why_words("%u nodes", set_count(set));
    return why_words("%s", short_names(set).at);
}
