#include "why.h"

#include <inttypes.h>

void words_add_duration(struct text *out, int64_t us) {
    if (us < 0) us = 0;
    if (us < US_PER_S) {
        int64_t ms = us / US_PER_MS;
        if (ms >= 100) ms -= ms % 10;
        text_addf(out, "%" PRId64 " ms", ms);
    } else if (us < 100 * US_PER_S) {
        text_add_int(out, us / US_PER_S);
        if (us < 10 * US_PER_S) {
            text_addf(out, ".%" PRId64, us % US_PER_S / (US_PER_S / 10));
        }
        text_add(out, " s");
    } else {
        const int64_t minutes = us / (60 * US_PER_S), hours = minutes / 60, days = hours / 24;
        text_add_int(out, minutes < 100 ? minutes : hours < 100 ? hours : days < 999 ? days : 999);
        text_add(out, minutes < 100 ? " min" : hours < 100 ? " h" : " d");
    }
}

void words_add_hours(struct text *out, int64_t us) {
    const int64_t seconds = us / US_PER_S;
    text_addf(out, "%" PRId64 ":%02d:%02d", seconds / 3600, (int)(seconds / 60 % 60),
              (int)(seconds % 60));
}

void words_add_clock(struct text *out, int64_t us) {
    if (us < 0) us = 0;
    const int64_t seconds = us / US_PER_S, minutes = seconds / 60;
    if (minutes >= 60) {
        words_add_hours(out, us);
    } else if (minutes > 0) {
        text_addf(out, "%d:%02d", (int)minutes, (int)(seconds % 60));
    } else {
        text_add_int(out, seconds);
    }
    text_addf(out, ".%" PRId64, us % US_PER_S / (US_PER_S / 10));
    if (minutes == 0) text_add(out, " s");
}

void words_add_term(struct text *out, uint32_t term) {
    if (term_is_named(term)) {
        text_add(out, short_term(term).at);
    } else if (term < 100000) {
        text_add_uint(out, term);
    } else if (term < 10000000) {
        text_addf(out, "%uk", term / 1000);
    } else {
        text_addf(out, "%uM", term / 1000000);
    }
}

/* More names than this say less than their number. */
enum { NAMES_MAX = 5 };

void words_add_terms(struct text *out, const struct state *state, struct node_set set) {
    uint8_t said = 0;
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (!set_has(set, i)) continue;
        if (said > 0) text_add(out, said + 1 == set_count(set) ? " and " : ", ");
        text_addf(out, "%s (term ", node_name(i));
        words_add_term(out, state->node[i].lease_term);
        text_add_char(out, ')');
        said++;
    }
}

void words_add_names(struct text *out, struct node_set set) {
    const uint8_t count = set_count(set);
    if (count == 0) text_add(out, "nobody");
    else if (count > NAMES_MAX) text_addf(out, "%u nodes", count);
    else text_add_names(out, set);
}
