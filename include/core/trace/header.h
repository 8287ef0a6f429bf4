/* The first and last record of a trace: the configuration and the outcome of a run. */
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
#define LIMIT_ZERO_US 1 /* stores a limit of 0, because 0 means no limit */
#define OVERLAP_FORBIDDEN_US LIMIT_ZERO_US
#define TRACE_TIME_MAX_US (INT64_MAX / 4) /* so that adding a timer cannot overflow */

enum engine_kind { ENGINE_THREADS, ENGINE_SIM, ENGINE_CHECK, ENGINE_COUNT };
extern const char *const engine_names[ENGINE_COUNT];

/* Returns the name used by --engine and in traces: "threads", "sim" or "check". */
const char *engine_name(enum engine_kind kind);

/* Configuration of external programs as nodes (assets/manual/nodes.md); otherwise all zero. */
struct program_config {
    char command[PROGRAM_BYTES];         /* a shell command */
    char names[NODE_NAMES_BYTES];        /* the value of --names; see node_names.h */
    char leader_sends[EVENT_WORD_BYTES]; /* a message type that implies leadership, or "" */
    int64_t overlap_us, recover_us;      /* --overlap (0: default) and --recover (0: unchecked) */
    bool is_recover_assumed;             /* recover_us was chosen by a search, not by the user */
    bool has_nonmonotonic_terms;         /* terms may decrease or repeat, like a timeline ID */
    struct node_set voters;              /* initial voters; empty if not specified */
    bool checks_stability;               /* --stable: check stability */
    struct declared_kinds kinds;         /* witnesses, proxies and other non-members */
    char leader_mode[8];                 /* "many", "one" or ""; see programs_are_multi_primary() */
    int64_t wait_timeout_us;             /* see header_wait_timeout_us(); not in the trace */
    PRIVATE_STORAGE(28 * 1024);          /* subject-specific configuration */
};

struct trace_header {
    char tool_version[NAME_BYTES]; /* "ringleader 0.1.0" */
    char scenario[NAME_BYTES];     /* its name, or "" */
    enum engine_kind engine;
    uint64_t seed;
    uint8_t ring[NODES_MAX]; /* the nodes in ring order */
    const struct subject *subject;
    struct elect_config elect;
    struct program_config programs;
    int64_t max_downtime_us; /* 0: unchecked */
    bool has_unknown_fields; /* read from a trace with fields that no subject knows */
};

/* Returns true for a multi-primary system. */
static inline bool programs_are_multi_primary(const struct program_config *self) {
    return text_equal(self->leader_mode, "many");
}

/* Returns the name by which programs know a node: "A" or "n0". */
struct short_text header_node_name(const struct trace_header *self, uint8_t node);

/* Returns how long a run waits when no limit is given, such as for a leader to kill.  This is the
 * setting `wait-timeout`, or else 20 P; in real time at most two minutes or 1.5 P, whichever is
 * longer. */
int64_t header_wait_timeout_us(const struct trace_header *self);
/* Returns the default wait timeout for P = failover_us. */
int64_t default_wait_timeout_us(const struct subject *subject, int64_t failover_us);
/* Returns the startup timeout: the wait timeout, but at least a minute. */
int64_t header_startup_timeout_us(const struct trace_header *self);

struct trace_verdict {
    int exit;
    int64_t end_us;   /* 0 unless the run continued after its last event */
    bool ended_early; /* an `end` came during the observation period */
    uint64_t events;
    uint64_t violations; /* unexpected ones */
    uint64_t expectations_met, expectations_failed;
    uint64_t expectations_unreached; /* because the run ended early */
    uint64_t
        commands_failed; /* of expectations_failed: faults that matched no node; not in traces */
    uint64_t elections;
    uint64_t messages[MESSAGE_COUNT]; /* sent, by kind */
    int type_count;
    struct message_type {
        char name[EVENT_WORD_BYTES];
        uint64_t count;
    } type[TYPES_MAX]; /* programs' messages, by type; the last entry, "...", counts the rest */
};

/* Returns true if --set leader-sends is given.  Such programs receive only messages that Maelstrom
 * would send, and see ringleader as its first client. */
static inline bool program_is_for_maelstrom(const struct trace_header *header) {
    return header->programs.leader_sends[0] != '\0';
}
