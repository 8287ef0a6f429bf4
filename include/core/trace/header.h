/* The first and last record of a trace: the configuration and the outcome of a run.  The subject of
 * a run is the system under test; see trace/subject.h. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/trace/event.h"
#include "core/trace/kinds.h"
#include "core/trace/node_names.h"
#include "core/trace/subject.h"

enum { NAME_BYTES = 64, PROGRAM_BYTES = 1024, TYPES_MAX = 24, TRACE_LINE_BYTES = 16384 };
#define LIMIT_ZERO_US                                                                              \
    1 /* A limit of zero is stored as 1 us, because a stored 0 means no limit.                     \
       */
#define OVERLAP_FORBIDDEN_US LIMIT_ZERO_US
#define TRACE_TIME_MAX_US (INT64_MAX / 4) /* so that adding a timer cannot overflow */

enum engine_kind { ENGINE_THREADS, ENGINE_SIM, ENGINE_CHECK, ENGINE_COUNT };
extern const char *const engine_names[ENGINE_COUNT];

/* Returns the name used by --engine and in traces: "threads", "sim" or "check". */
const char *engine_name(enum engine_kind kind);

/* Configuration of nodes that are external programs (assets/manual/nodes.md).  All zero for the
 * built-in election. */
struct program_config {
    char command[PROGRAM_BYTES];         /* a shell command */
    char names[NODE_NAMES_BYTES];        /* the value of --names; see node_names.h */
    char leader_sends[EVENT_WORD_BYTES]; /* a message type that implies leadership, or "" */
    /* --overlap (0: use the default) and --recover (0: not checked). */
    int64_t overlap_us, recover_us;
    /* recover_us is a default of `test` or the model checker, not from --recover. */
    bool is_recover_assumed;
    bool has_nonmonotonic_terms; /* terms may decrease or repeat, like a timeline ID */
    struct node_set voters;      /* initial voters; empty if not specified */
    bool checks_stability;       /* --stable: a healthy leader must not be deposed */
    struct declared_kinds kinds; /* which nodes are witnesses, monitors, arbiters or proxies */
    char leader_mode[8];         /* "one", "many" (multi-primary) or "" (not specified) */
    int64_t wait_timeout_us;     /* see header_wait_timeout_us(); not in the trace */
    /* A real system or a service starts the application's host even without --app, before
     * EVENT_READY.  This is not a setting, and is not in the trace. */
    bool has_app_host;
    /* `command` names a lock store, which runs as a real system without a service.  Only such a
     * cluster may have a single node. */
    bool is_store;
    PRIVATE_STORAGE(28 * 1024); /* configuration specific to `subject` */
};

struct trace_header {
    char tool_version[NAME_BYTES]; /* "ringleader 0.1.0" */
    char scenario[NAME_BYTES];     /* the scenario's name, or "" */
    enum engine_kind engine;
    uint64_t seed;
    uint8_t ring[NODES_MAX]; /* the nodes in ring order */
    const struct subject *subject;
    struct cluster_config cluster;
    struct program_config programs;
    int64_t max_downtime_us; /* 0: unchecked */
    bool has_unknown_fields; /* read from a trace with header fields that no subject defines */
};

static inline bool programs_are_multi_primary(const struct program_config *self) {
    return text_equal(self->leader_mode, "many");
}

/* Returns the name by which programs know a node: "A" or "n0". */
struct short_text header_node_name(const struct trace_header *self, uint8_t node);

/* Returns how long a run waits when a statement gives no limit, such as for a leader to kill.  This
 * is the setting `wait-timeout` if set, and otherwise default_wait_timeout_us() of the vote
 * timeout. */
int64_t header_wait_timeout_us(const struct trace_header *self);
/* Returns 20 * failover_us.  In real time, that is cut to 2 min, but never below 1.5 * failover_us:
 * 1 s gives 20 s, 10 s gives 2 min, and 100 s gives 150 s. */
int64_t default_wait_timeout_us(const struct subject *subject, int64_t failover_us);
/* Returns max(header_wait_timeout_us(), 1 min). */
int64_t header_startup_timeout_us(const struct trace_header *self);

struct trace_verdict {
    int exit;
    int64_t end_us; /* 0 unless the run continued after its last event */
    /* An `end` statement ran before the last fault had taken effect (checker/observation.h). */
    bool ended_early;
    uint64_t events;
    uint64_t violations; /* excludes expected violations */
    uint64_t expectations_met, expectations_failed;
    uint64_t expectations_unreached; /* because the run ended early */
    /* Faults that matched no node.  Also counted in expectations_failed.  Not written to traces. */
    uint64_t commands_failed;
    uint64_t elections;
    uint64_t messages[MESSAGE_COUNT]; /* sent, by kind */
    int type_count;
    struct message_type {
        char name[EVENT_WORD_BYTES];
        uint64_t count;
        /* Messages of programs, by type.  If there are too many types, the last entry, "...",
         * counts the rest. */
    } type[TYPES_MAX];
};

/* Returns true if --set leader-sends is given.  The programs then receive only messages that
 * Maelstrom would send, and messages from ringleader appear to come from Maelstrom's first
 * client. */
static inline bool program_is_for_maelstrom(const struct trace_header *header) {
    return header->programs.leader_sends[0] != '\0';
}
