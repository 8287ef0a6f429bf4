/* trace/header.h - first and last line of a trace: how the run was set up, how it ended. */
#ifndef TRACE_HEADER_H
#define TRACE_HEADER_H

#include "base/text.h"
#include "election/elect.h"
#include "trace/event.h"

enum { TRACE_SCHEMA = 1, NAME_BYTES = 64, TYPES_MAX = 24 };

#define ENGINES(X)                                                                                 \
    X(THREADS, "threads", "one thread a node over pipes, in real time")                            \
    X(SIM, "sim", "virtual time from a seed; the same seed gives the same trace")                  \
    X(CHECK, "check", "a path found by exhaustive exploration")

enum engine_kind {
#define X(symbol, name, help) ENGINE_##symbol,
    ENGINES(X)
#undef X
    ENGINE_COUNT
};
const char *engine_name(enum engine_kind kind);

/* Nodes that are other people's programs instead of the built-in election
 * (assets/manual/nodes.md). */
enum { PROGRAM_BYTES = 512 };
struct programs {
    char command[PROGRAM_BYTES];         /* for a shell; "": the built-in election */
    char names[8];                       /* of the first node, for the programs: "n0"; "": "A" */
    char leader_sends[EVENT_WORD_BYTES]; /* whoever sends a message of this type leads; "": none
                                            does */
    int64_t overlap_us, recover_us;      /* bounds of S2 and L1; 0: the default, and not judged */
    /* ---- of a real system (assets/manual/systems.md); else zero */
    char system[NAME_BYTES]; /* "Redis 7.0.15"; "": one's own service */
    char timeouts[8];        /* "short" or "shipped" */
    int64_t max_lost;        /* W1: so many confirmed writes may be gone */
    /* as they were given; in no trace */
    char state[PROGRAM_BYTES], client[PROGRAM_BYTES]; /* for a shell; "": the system's own */
    int64_t failover_us;                              /* P; 0: the system's own */
};

/* Of a recording that is made of log files (trace/logged.h); else zero. */
struct logs_header {
    char system[NAME_BYTES];          /* "etcd" */
    char term[EVENT_WORD_BYTES];      /* its word for a term */
    char name[NODES_MAX][NAME_BYTES]; /* of each member, made visible */
    struct node_set unlogged;         /* of whom only others tell */
    uint8_t clock;                    /* whose clock all times are on */
    int64_t ahead_us[NODES_MAX];      /* of that each member's clock is, at the end, … */
    int64_t within_us[NODES_MAX];     /* … give or take; TIME_NEVER: at least, or not known */
    bool majority;                    /* a leader needs one to act */
    bool zoned, dated;                /* the stamps tell a zone; a year */
    int64_t zone_us;                  /* east of UTC */
    int64_t began_us;    /* time 0, since 1970: UTC, or without a zone as though it were */
    int64_t last_us;     /* time of the trace at which the last line was written */
    int64_t incident_us; /* time of the trace at which the first thing goes wrong; TIME_NEVER */
};

struct trace_header {
    char program[NAME_BYTES];  /* "ringleader 0.1.0" */
    char scenario[NAME_BYTES]; /* its name, "" for none */
    enum engine_kind engine;
    uint64_t seed;
    uint8_t ring[NODES_MAX]; /* ring order, elect.nodes entries */
    struct elect_config elect;
    struct programs programs;
    int64_t max_outage_us; /* O1; 0: not judged */
    /* Where a real system's members write their logs, absolute; "": they go with the run.  In no
     * trace. */
    char log_folder[PROGRAM_BYTES];
    struct logs_header logs;
};

/* Makes it that of logs with so many members, 1 or more: all that has no meaning there. */
void header_of_logs(struct trace_header *self, uint8_t members);

/* What its program is called by the others: "A", or "n0" where they have names of their own. */
void header_add_name(const struct trace_header *self, uint8_t node, struct text *out);

/* Of a real system: "Redis 7.0.15, short time-outs"; nothing of one's own service. */
void header_add_system(const struct trace_header *self, struct text *out);

struct trace_verdict {
    int exit;
    uint64_t events;
    uint64_t violations; /* unexpected ones */
    uint64_t expectations_met, expectations_failed;
    uint64_t elections;               /* times a node came to lead */
    uint64_t messages[MESSAGE_COUNT]; /* sent, by kind */
    /* of programs: sent, by type in the order of their first; the last one of many is `...` */
    int type_count;
    struct message_type {
        char word[EVENT_WORD_BYTES];
        uint64_t count;
    } type[TYPES_MAX];
};

#endif
