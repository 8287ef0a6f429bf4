/* The header and the verdict of a trace: how a run was set up, and how it ended. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/config.h"
#include "core/election/message.h"
#include "core/trace/event.h"
#include "core/trace/kinds.h"
#include "core/trace/node_names.h"
#include "core/trace/subject.h"

enum { NAME_BYTES = 64, PROGRAM_BYTES = 1024, TYPES_MAX = 24, TRACE_LINE_BYTES = 16384 };
#define LIMIT_ZERO_US 1 /* a limit that is given as 0, for 0 itself means that none is */
#define OVERLAP_ANY_US LIMIT_ZERO_US
#define TRACE_TIME_MAX_US (INT64_MAX / 4) /* so that adding a timer cannot overflow */

enum engine_kind { ENGINE_THREADS, ENGINE_SIM, ENGINE_CHECK, ENGINE_COUNT };
extern const char *const engine_names[ENGINE_COUNT];

/* Returns the word that --engine and traces use: "threads", "sim" or "check". */
const char *engine_name(enum engine_kind kind);

/* Nodes that are other people's programs (assets/manual/nodes.md); otherwise all zero. */
struct programs {
    char command[PROGRAM_BYTES];         /* for a shell */
    char names[NODE_NAMES_BYTES];        /* what programs call the nodes; see node_names.h */
    char leader_sends[EVENT_WORD_BYTES]; /* a node that sends this type of message leads, or "" */
    int64_t overlap_us, recover_us;      /* --overlap (0: default) and --recover (0: not judged) */
    bool is_recover_assumed;             /* a search has chosen recover_us, and not the user */
    bool has_volatile_terms;    /* the nodes' numbers may fall or repeat, like a timeline */
    struct node_set voters;     /* with which the run begins; empty: not given */
    bool stable;                /* --stable: L3 (stability) is judged */
    struct kinds kinds;         /* the nodes that are no members */
    char leaders[8];            /* "many", "one" or ""; see programs_have_many_leaders() */
    int64_t wait_timeout_us;    /* see header_wait_timeout_us(); not in the trace */
    PRIVATE_STORAGE(28 * 1024); /* the rest of the subject's setup */
};

struct trace_header {
    char program[NAME_BYTES];  /* "ringleader 0.1.0" */
    char scenario[NAME_BYTES]; /* its name, or "" */
    enum engine_kind engine;
    uint64_t seed;
    uint8_t ring[NODES_MAX]; /* the nodes in ring order */
    const struct subject *subject;
    struct elect_config elect;
    struct programs programs;
    int64_t max_downtime_us; /* for O1 (downtime limit); 0: not judged */
    bool has_unknown_fields; /* it was read from a trace, with fields that no subject has */
};

/* Are several leaders at once in order? */
static inline bool programs_have_many_leaders(const struct programs *self) {
    return text_equal(self->leaders, "many");
}

/* What the programs call a node: "A", or "n0". */
struct short_text header_node_name(const struct trace_header *self, uint8_t node);

/* How long a run waits for something for which nobody has given a limit, such as a leader to kill.
 * It is --set patience, or else 20 P; in real time at most two minutes, unless P is near that. */
int64_t header_wait_timeout_us(const struct trace_header *self);
/* Returns that timeout for a given P, if the user has set none. */
int64_t default_wait_timeout_us(const struct subject *subject, int64_t failover_us);
/* How long a start-up may take: the patience, but at least a minute. */
int64_t header_startup_timeout_us(const struct trace_header *self);

struct trace_verdict {
    int exit;
    int64_t end_us;   /* 0 unless the run has gone on after its last event */
    bool ended_early; /* an `end` came before the last fault had been observed */
    uint64_t events;
    uint64_t violations; /* unexpected ones */
    uint64_t expectations_met, expectations_failed;
    uint64_t expectations_unreached; /* without a result, because the run ended early */
    uint64_t
        commands_failed; /* of expectations_failed: faults that found no node; not in a trace */
    uint64_t elections;
    uint64_t messages[MESSAGE_COUNT]; /* sent, by kind */
    int type_count;
    struct message_type {
        char name[EVENT_WORD_BYTES];
        uint64_t count;
    } type[TYPES_MAX]; /* programs' messages, by type; the last entry, "...", counts the rest */
};

/* With --set leader-sends, programs were written for Maelstrom: they get nothing that it would not
 * send them, and know us as its first client. */
static inline bool program_is_for_maelstrom(const struct trace_header *header) {
    return header->programs.leader_sends[0] != '\0';
}
