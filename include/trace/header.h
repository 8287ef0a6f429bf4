/* The header and the verdict of a trace: how a run was set up, and how it ended. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"
#include "base/text.h"
#include "election/config.h"
#include "election/message.h"
#include "trace/action.h"
#include "trace/component.h"
#include "trace/event.h"
#include "trace/kinds.h"
#include "trace/subject.h"

enum { NAME_BYTES = 64, PROGRAM_BYTES = 1024, TYPES_MAX = 24, TRACE_LINE_BYTES = 8192 };
enum { PATTERN_BYTES = 200 };
#define OVERLAP_ANY_US 1                  /* `--overlap 0`, for 0 itself means that none is given */
#define STALE_ANY_US 1                    /* the same for `--max-stale 0` */
#define TRACE_TIME_MAX_US (INT64_MAX / 4) /* so that adding a timer cannot overflow */

enum engine_kind { ENGINE_THREADS, ENGINE_SIM, ENGINE_CHECK, ENGINE_COUNT };
extern const char *const engine_names[ENGINE_COUNT];

/* Returns the word that --engine and traces use: "threads", "sim" or "check". */
const char *engine_name(enum engine_kind kind);

/* Nodes that are other people's programs (assets/manual/nodes.md); otherwise all zero. */
struct programs {
    char command[PROGRAM_BYTES];         /* for a shell */
    char names[8];                       /* what programs call the first node: "n0"; "" for "A" */
    char leader_sends[EVENT_WORD_BYTES]; /* a node that sends this type of message leads, or "" */
    int64_t overlap_us, recover_us;      /* --overlap (0: default) and --recover (0: not judged) */
    struct node_set voters;              /* with which the run begins; empty: not given */
    bool stable;                         /* --stable: L3 (stability) is judged */
    /* Only for a real system (assets/manual/systems.md). */
    char system[NAME_BYTES];           /* "Redis 7.0.15"; "" for the user's own service */
    char title[NAME_BYTES];            /* "Redis with Sentinel"; "" for the user's own service */
    char configuration[PROGRAM_BYTES]; /* "quorum=2 down-after-milliseconds=1000", or "" */
    char timeouts[8];                  /* "short", or "default" for the system's defaults */
    struct kinds kinds;                /* the nodes that are no members */
    char leaders[8];                   /* "many", "one" or ""; see programs_have_many_leaders() */
    int64_t max_lost;                /* how many acknowledged writes W1 (durability) lets be lost */
    char actions[ACTION_LIST_BYTES]; /* that its file offers: "resign rejoin", or "" */
    char component[COMPONENT_COUNT][NAME_BYTES]; /* a part of each one's command line, or "" */
    bool has_fencing;                            /* its nodes can switch each other off and on */
    /* Only for a service (assets/manual/locks.md), whose store `system` and `title` describe. */
    char works[PATTERN_BYTES], begins[PATTERN_BYTES], ends[PATTERN_BYTES]; /* PCRE2, or "" */
    int64_t idle_us;     /* --idle; 0: it is learnt from the service's rhythm */
    uint8_t store_nodes; /* the last so many nodes are the store's, the others are the copies */
    /* Not in the trace; "" and 0 mean the system's own. */
    char store[PROGRAM_BYTES]; /* a service's: a name or a file with its options, or "none" */
    char state[PROGRAM_BYTES], client[PROGRAM_BYTES]; /* for a shell */
    char outside_client[4], lookup[4];                /* "yes" or "no" */
    int64_t failover_us;                              /* how long a failover takes, P */
    int64_t patience_us;                              /* see header_patience_us() */
    bool movable_clocks; /* the members are traced, so that `clock` works; a scenario implies it */
    /* The actions that may be given a target, and those that must. */
    char optional_target[ACTION_LIST_BYTES], required_target[ACTION_LIST_BYTES];
    bool moves_first_leader; /* if the first member leads, a switchover is part of the start */
};

struct trace_header {
    char program[NAME_BYTES];  /* "ringleader 0.1.0" */
    char scenario[NAME_BYTES]; /* its name, or "" */
    enum engine_kind engine;
    uint64_t seed;
    uint8_t ring[NODES_MAX]; /* the nodes in ring order */
    enum subject subject;
    bool has_clients;        /* each member of a real system has a client that writes */
    bool has_outside_client; /* one more runs on a machine that is no member */
    bool counts_impacts;     /* see trace/impact.h */
    bool has_lookups;        /* all these clients also read, which shows stale reads */
    struct elect_config elect;
    struct programs programs;
    int64_t max_outage_us;          /* for O1 (outage limit); 0: not judged */
    int64_t max_stale_us;           /* for R1 (fresh reads); 0: not judged */
    char log_folder[PROGRAM_BYTES]; /* keeps a real system's logs; absolute or ""; not in the trace
                                     */
};

/* Do the settings ask for a service, which is judged by the lines that it prints? */
static inline bool programs_are_service(const struct programs *self) {
    return self->store[0] != '\0' || self->works[0] != '\0' || self->begins[0] != '\0';
}
/* Is it a multi-primary system, in which every node that takes writes leads? */
static inline bool programs_have_many_leaders(const struct programs *self) {
    return text_equal(self->leaders, "many");
}
/* The nodes of a service's store; none for other subjects. */
static inline struct node_set header_store(const struct trace_header *self) {
    const uint8_t nodes = self->elect.nodes;
    return set_minus(set_all(nodes), set_all((uint8_t)(nodes - self->programs.store_nodes)));
}

/* What the programs call a node: "A", or "n0". */
struct short_text header_name(const struct trace_header *self, uint8_t node);
/* "Redis 7.0.15, short time-outs"; nothing for the user's own service. */
void header_add_system(const struct trace_header *self, struct text *out);

/* How long a run waits for something for which nobody has given a limit, such as a leader to kill.
 * It is --patience, or else 20 P; for a real system at most two minutes, unless P is near that. */
int64_t header_patience_us(const struct trace_header *self);
/* How long a real system may take to start: the patience, but at least a minute. */
int64_t header_start_us(const struct trace_header *self);

struct trace_verdict {
    int exit;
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
        char word[EVENT_WORD_BYTES];
        uint64_t count;
    } type[TYPES_MAX]; /* programs' messages, by type; the last entry, "...", counts the rest */
};

/* With --leader-sends, programs were written for Maelstrom: they get nothing that it would not
 * send them, and know us as its first client. */
static inline bool program_is_for_maelstrom(const struct trace_header *header) {
    return header->programs.leader_sends[0] != '\0';
}
