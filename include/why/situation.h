/* How the ring is doing, in words: the status line, and the page of beliefs. */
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

struct synopsis {
    enum tone tone;
    enum remedy remedy;
    char says[BELIEFS_TEXT_BYTES];
};

/* One sentence for the status line: why things are as they are, or what comes next. */
void situation_summarize(const struct state *state, int64_t now_us, struct synopsis *out);

/* Has any node started yet? */
bool situation_has_started(const struct state *state);
/* The nodes that run again, but whose votes do not count yet because they are not members. */
struct node_set situation_joining(const struct state *state);

enum beliefs_case {
    BELIEFS_VIOLATED,   /* S2 (single leader) or S1 (election safety) is broken */
    BELIEFS_OLD_LEADER, /* one still calls itself leader after its lease has ended: legal */
    BELIEFS_AGREED,     /* one leader, and every running node acknowledges it */
    BELIEFS_DIVIDED,    /* one leader, and some do not */
    BELIEFS_NOBODY,
    BELIEFS_CASES
};

struct beliefs {
    enum beliefs_case is;
    char says[BELIEFS_TEXT_BYTES];  /* the situation */
    char means[BELIEFS_TEXT_BYTES]; /* why it is legal or not; may be "" */
    /* Who can reach whom, and whether that is a quorum.  Each node may be a group of its own. */
    char groups[NODES_MAX * sizeof "A: 10 of 10, no quorum; "];
};

/* Describes who believes whom to lead, whether that is legal, and who can reach whom. */
void beliefs_explain(const struct state *state, int64_t now_us, struct beliefs *out);

/* Appends the state of a link in both directions: "A > C cut, C > A open: one way only, …". */
void situation_describe_link(const struct state *state, uint8_t from, uint8_t to, struct text *out);

/* The nodes to show as leaders.  A program without a lease never stops leading while it is stalled,
 * so it counts only if no running node leads. */
struct node_set situation_leaders(const struct state *state, int64_t now_us);

/* Do these programs lead in different terms, without leases?  Then the older ones have just not
 * heard of the newest yet, which is legal. */
bool situation_old_leaders_linger(const struct state *state, struct node_set leaders);
