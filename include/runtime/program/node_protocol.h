/* The node protocol (assets/manual/nodes.md): Maelstrom's JSON lines with src, dest and body,
 * and three more messages to `ringleader`: init_ok, state and store. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/election/elect.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/survives.h"
#include "core/trace/voters.h"

enum parsed_kind {
    PARSED_MESSAGE, /* to a node */
    PARSED_READY,   /* init_ok */
    PARSED_STATE,
    PARSED_STORE,
    PARSED_UNKNOWN, /* a message to a receiver that does not exist */
    PARSED_IGNORED, /* an empty line, an `error` for ringleader, or a wrong line */
};

/* The fields that a `state` has; the others keep their values. */
enum {
    STATE_HAS_ROLE = 1 << 0,
    STATE_HAS_TERM = 1 << 1,
    STATE_HAS_LEADER = 1 << 2,
    STATE_HAS_WAKE = 1 << 3,
    STATE_HAS_LEASE = 1 << 4,
    STATE_HAS_REASON = 1 << 5,
    STATE_HAS_MEMORY = 1 << 6,
    STATE_HAS_VOTERS = 1 << 7,
};

/* A line that a program wrote.  Its JSON values point into that line. */
struct parsed_line {
    enum parsed_kind kind;
    char type[EVENT_WORD_BYTES]; /* of its body */
    const char *body;            /* NULL if the line is no message at all */
    const char *stored_value;    /* STORE: JSON; the whole body if that wrongly has no `value` */
    uint32_t term;               /* TERM_NONE if it has none */
    uint8_t leader; /* STATE MESSAGE: the node that it names as the leader, or NODE_NONE */
    int64_t msg_id; /* -1: none */
    /* MESSAGE */
    uint8_t to;
    bool is_reply; /* it has an `in_reply_to` */
    bool has_src;  /* it says that it is from `src`; NODE_NONE: from ringleader */
    uint8_t src;
    /* READY */
    struct fault_tolerance survives;
    /* STATE */
    unsigned fields; /* STATE_HAS_… */
    char role[EVENT_WORD_BYTES];
    int64_t wake_us;    /* from now; TIME_NEVER for null */
    int64_t lease_us;   /* from now; 0: it holds none */
    bool is_lease_null; /* `lease_ms` is null: that ends a lease, but is no STATE_HAS_LEASE */
    const char *reason, *memory;
    struct voter_view view; /* its `voters` */
};

/* What a program has reported by its `state` lines.  Padding is zero, for memcmp(). */
struct reported_state {
    bool has_role;  /* ever; if not, it leads when it names itself as leader or has a lease */
    uint32_t term;  /* the last one, perhaps from an earlier life; TERM_NONE */
    uint8_t leader; /* whom it follows; itself while it leads; NODE_NONE */
    char role[EVENT_WORD_BYTES];
    uint8_t standing;       /* enum voter_status; this and the view outlast a crash */
    struct voter_view view; /* whom it counts as voters */
};

/* Is the role that the program reported last that of a leader? */
static inline bool reported_is_leader(const struct reported_state *self) {
    return role_by_name(self->role) == ROLE_LEADER;
}

/* The time of day at which every run begins for its programs: 2030-01-01 00:00 UTC. */
#define WALL_EPOCH_MS INT64_C(1893456000000)

/* What comes before the body of a line to a program. */
struct line_envelope {
    uint8_t from, to; /* from NODE_NONE: ringleader */
    int64_t now_ms;
    int64_t clock_offset_ms; /* `wall_ms` is WALL_EPOCH_MS + now_ms + this */
    uint32_t seed;
    const char *memory; /* JSON: the program is to go on from this alone; or NULL */
    uint64_t id;        /* programs for Maelstrom get this, and neither time nor seed */
};

/* What programs call a node, or with NODE_NONE ringleader. */
struct short_text program_peer_name(const struct trace_header *header, uint8_t node);

/* A line to a program is this, a body, and `}`. */
void program_begin_line(const struct trace_header *header, const struct line_envelope *envelope,
                        struct text *out);

/* Writes the body of `init`.  `stored` is what the node has on its disk, or NULL, and `incarnation`
 * counts its starts from 1; programs for Maelstrom get neither. */
void program_add_init(const struct trace_header *header, uint8_t node, const char *stored,
                      uint32_t incarnation, struct text *out);

/* Parses a line that a program wrote into *out.  Returns false if it is wrong, and *wrong (empty,
 * or NULL) says how.  *out is then IGNORED, or a STATE without the wrong fields.  An UNKNOWN line
 * may fill *wrong, too. */
bool program_parse(const struct trace_header *header, const char *line, size_t length,
                   struct parsed_line *out, struct text *error);

/* What is new in a `state`; each is an event. */
enum {
    CHANGED_ROLE = 1 << 0,       /* another role or term */
    CHANGED_LEADERSHIP = 1 << 1, /* it leads: from now, in another term, or for longer */
    CHANGED_LEADER = 1 << 2,     /* another leader, or the same one in another term */
    CHANGED_VOTERS = 1 << 3,     /* another view of who votes */
};

/* Returns the reports of a node that has never started. */
struct reported_state reported_none(void);

/* Returns the part of a node's reports that outlasts a crash.  That is its last term, to notice if
 * terms fall, whether it has ever named a role, and what it has said about who votes. */
struct reported_state reported_after_crash(const struct reported_state *self);

/* Makes the node a follower without a leader, as at the start of a life. */
void reported_restart(struct reported_state *self);

/* Takes a `state` of `node` into what it has reported so far, and returns the REPORTS_... bits for
 * what is new.  A field that is left out keeps its value, but is not claimed again: a new term
 * alone claims neither to lead nor to follow in it. */
unsigned reported_update(struct reported_state *self, uint8_t node,
                         const struct parsed_line *state);
