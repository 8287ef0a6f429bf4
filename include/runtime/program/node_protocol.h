/* Formats and parses the node protocol (assets/manual/nodes.md), which node programs speak on stdin
 * and stdout.  It consists of Maelstrom's JSON lines with src, dest and body, plus three messages
 * addressed to `ringleader`: init_ok, state and store. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/survives.h"
#include "core/trace/voters.h"

enum parsed_kind {
    PARSED_MESSAGE, /* to a node */
    PARSED_INIT_OK,
    PARSED_STATE,
    PARSED_STORE,
    PARSED_UNKNOWN_DEST, /* a message to a receiver that does not exist */
    PARSED_IGNORED,      /* an empty or invalid line, or an `error` sent to ringleader */
};

/* Bits for the fields that are present in a `state` message.  An absent field keeps its previous
 * value. */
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

/* A line written by a program.  The JSON values point into that line. */
struct parsed_line {
    enum parsed_kind kind;
    char type[EVENT_WORD_BYTES]; /* the body's type */
    const char *body;            /* NULL if the line is not a message */
    const char *stored_value;    /* PARSED_STORE: JSON; the whole body if `value` is missing */
    uint32_t term;               /* TERM_NONE if absent */
    uint8_t leader;              /* the leader that a `state` or message names, or NODE_NONE */
    int64_t msg_id;              /* -1: none */
    /* PARSED_MESSAGE only. */
    uint8_t to;
    bool is_reply; /* has `in_reply_to` */
    bool has_src;  /* `src` is set; NODE_NONE there means ringleader */
    uint8_t src;
    /* PARSED_INIT_OK only. */
    struct fault_tolerance fault_tolerance;
    /* PARSED_STATE only. */
    unsigned fields; /* STATE_HAS_* bits */
    char role[EVENT_WORD_BYTES];
    int64_t wake_us;    /* from now; TIME_NEVER for null */
    int64_t lease_us;   /* from now; 0: no lease */
    bool is_lease_null; /* `lease_ms` is null, which ends a lease without setting STATE_HAS_LEASE */
    const char *reason, *memory;
    struct voter_view view; /* from `voters` */
};

/* The wall-clock time at which every run starts for its programs: 2030-01-01 00:00 UTC. */
#define WALL_EPOCH_MS INT64_C(1893456000000)

/* The fields that precede the body of a line to a program. */
struct line_envelope {
    uint8_t from, to; /* `from` is NODE_NONE for ringleader */
    int64_t now_ms;
    int64_t clock_offset_ms; /* clock skew: `wall_ms` = WALL_EPOCH_MS + now_ms + clock_offset_ms */
    uint32_t seed;
    const char *memory; /* JSON from which the program must restore its state, or NULL */
    uint64_t id;        /* sent to Maelstrom programs instead of the time and seed */
};

/* Returns the protocol name of a node, or of ringleader for NODE_NONE. */
struct short_text program_peer_name(const struct trace_header *header, uint8_t node);

/* Appends the envelope of a line to a program.  The caller appends the body and a closing brace. */
void program_begin_line(const struct trace_header *header, const struct line_envelope *envelope,
                        struct text *out);

/* Appends the body of `init`.  `stored` is the node's stored value, or NULL.  `incarnation` counts
 * from 1.  Both are omitted for programs written for Maelstrom. */
void program_append_init(const struct trace_header *header, uint8_t node, const char *stored,
                         uint32_t incarnation, struct text *out);

/* Parses a line written by a program.  `error` must be empty or NULL.  If the line is invalid,
 * appends the reason to `error` and returns false.  *out is then PARSED_IGNORED, or a PARSED_STATE
 * without the invalid fields.  A PARSED_UNKNOWN_DEST line returns true, but may also set
 * `error`. */
bool program_parse_line(const struct trace_header *header, const char *line, size_t length,
                        struct parsed_line *out, struct text *error);
