/* How the ring is doing */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"
#include "base/text.h"
#include "trace/state.h"

enum { BELIEFS_TEXT_BYTES = 200 };

enum tone { TONE_CALM, TONE_WARN, TONE_BAD };

/* What would bring a leader back, or keep the current one. */
enum remedy { REMEDY_NONE, REMEDY_HEAL, REMEDY_FREE, REMEDY_WAKE, REMEDY_REVIVE, REMEDY_ASK_WHY };

struct summary {
    enum tone tone;
    enum remedy remedy;
    char says[BELIEFS_TEXT_BYTES];
};

/* One sentence for the status line: why things are as they are, or what comes next. */
void beliefs_summary(const struct state *state, int64_t now_us, struct summary *out);

enum beliefs_case {
    BELIEFS_VIOLATED,   /* split brain (S2), or two leaders of the same term (S1) */
    BELIEFS_OLD_LEADER, /* one still calls itself leader after its lease has ended: legal */
    BELIEFS_AGREED,     /* one leader, and every running node acknowledges it */
    BELIEFS_DIVIDED,    /* one leader, and some do not */
    BELIEFS_NOBODY,
    BELIEFS_CASES
};

struct beliefs {
    enum beliefs_case is;
    char says[BELIEFS_TEXT_BYTES];   /* the situation */
    char means[BELIEFS_TEXT_BYTES];  /* why it is legal or not; may be "" */
    char groups[BELIEFS_TEXT_BYTES]; /* who can reach whom, and whether that is a quorum */
};

void beliefs_explain(const struct state *state, int64_t now_us, struct beliefs *out);
/* "A > C cut, C > A open: one way only, …" */
void beliefs_link(const struct state *state, uint8_t from, uint8_t to, struct text *out);

/* The nodes to show as leaders.  A program without a lease never stops leading while it is stalled,
 * so it counts only if no running node leads. */
struct node_set beliefs_leaders(const struct state *state, int64_t now_us);
/* Do these programs lead in different terms, without leases?  Then the older ones have just not
 * heard of the newest yet, which is legal. */
bool beliefs_old_leaders_linger(const struct state *state, struct node_set leaders);
