/* Programs as a kind of node.  The host writes each program its `init`, its messages and its wakes,
 * and carries out the lines that it answers, one by one.  A node's clock and the seeds that it is
 * given depend only on the run's seed and on what happened to that node.  A life of a node lasts
 * from a start to a crash. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/network/node_kind.h"
#include "core/sim/sim.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/survives.h"
#include "runtime/program/response.h"
#include "runtime/program/launcher.h"
#include "runtime/program/node_protocol.h"
#include "runtime/program/process.h"

/* A line to a program: a body or a stored value, and its envelope. */
enum { HOST_LINE_BYTES = PROGRAM_LINE_BYTES + 1024 };
/* So much may wait on a link, with HOST_ENVELOPE_BYTES for each message; more is dropped. */
enum { HOST_LINK_BYTES = 4 << 20, HOST_ENVELOPE_BYTES = 1024 };

/* Each is reported once in a run, since all nodes run the same program. */
enum protocol_error {
    PROTOCOL_ERROR_LINE,
    PROTOCOL_ERROR_FIELD,
    PROTOCOL_ERROR_RECEIVER,
    PROTOCOL_ERROR_LENGTH,
    PROTOCOL_ERROR_NO_RESPONSE,
    PROTOCOL_ERROR_BACKLOG,
    PROTOCOL_ERROR_EXTRA_OUTPUT,
    PROTOCOL_ERROR_NONDETERMINISM,
    PROTOCOL_ERROR_FLOOD,
    /* only worth a note */
    PROTOCOL_NOTE_SERVICE,
    PROTOCOL_NOTE_RESIGN,
};

/* With --set leader-sends: the leaders' messages that a node got lately.  If it passes one on, that
 * does not make it a leader. */
enum { RELAYED_MAX = 32 };
struct relay {
    int64_t last_us;
    unsigned next; /* the oldest */
    struct relayed {
        uint64_t hash; /* of its body; 0: none */
        uint8_t leader;
        struct node_set to; /* who has it, as far as this node knows */
    } message[RELAYED_MAX];
};

struct host_node {
    struct process process;
    struct rng rng;             /* draws the seeds that it is given */
    bool is_init_sent;          /* has been given the `init` of its next life */
    bool dies_mid_response;     /* in its next answer */
    unsigned protocol_errors;   /* bits of enum protocol_error */
    uint32_t lines;             /* that it wrote in this life */
    uint32_t pending_responses; /* `state` lines, one for each line that it got in this life */
    bool is_response_due;       /* has got a line since its last `state` */
    char request_type[EVENT_WORD_BYTES]; /* the type of the line that it is answering … */
    int64_t request_local_us;            /* … and when it got that line */
    /* what it reports */
    bool has_reported;          /* has ever sent a `state` … */
    bool has_memory, uses_wake; /* … with `memory`; with a time to wake it */
    bool names_leader,
        is_leader_unreported; /* … with `leader`; its last ROLE event said that it has not */
    struct reported_state reported;
    char reason[64];
    char *memory;                          /* JSON, owned, or NULL */
    int64_t wake_local_us, lease_local_us; /* or TIME_NEVER */
    struct relay relay;
    /* its disk */
    char *stored, *writing;   /* JSON, owned, or NULL: the safe value, and the next one */
    int64_t written_local_us; /* when that will be safe, or the last one was; TIME_NEVER: hangs */
    int64_t disk_us;          /* how long a `store` takes */
    bool disk_fails, disk_hangs, disk_is_full; /* as in struct command */
};

struct host {
    struct sim sim; /* the ring, and the messages on their way */
    struct trace_header header;
    struct launcher *launcher; /* borrowed */
    char command[PROGRAM_COMMAND_BYTES];
    struct host_node node[NODES_MAX];
    size_t queued_bytes[NODES_MAX][NODES_MAX]; /* bytes on each link */
    bool no_memory;                            /* the run is over */
    bool is_deadlock_reported;                 /* has reported that nothing can happen any more */
    unsigned protocol_errors;                  /* of all nodes */
    struct fault_tolerance survives;           /* as in the last `init_ok` */
    int64_t missed_timeout_us;                 /* see host_set_missed_timeout() */
    /* Set in virtual time, where no time passes during an answer: called after each line to a
     * program. */
    void (*on_lockstep_line)(struct host *self, uint8_t node);
    struct line_envelope head; /* of the last line to any program … */
    size_t body_at, line_bytes;
    char line[HOST_LINE_BYTES]; /* … and all of it */
};
extern const struct node_kind program_nodes;

/* Sets up a host with all nodes dead, at time 0.  Copies header and command, and borrows the
 * launcher. */
void host_init(struct host *self, const struct trace_header *header, const char *command,
               struct launcher *launcher);

/* Closes the stdin of all programs, and kills those that are still there after timeout_ns. */
void host_close(struct host *self, int64_t timeout_ns);

/* Ends a node's life, as sim_kill() does.  Its process goes on. */
void host_end_incarnation(struct host *self, uint8_t node);

/* Likewise, but kills the process, too. */
void host_kill(struct host *self, uint8_t node);

/* Emits ERROR and STOP for a node whose program has ended by itself.  `exit_status` is the text of
 * process_describe_exit(); if it is NULL, the process is asked. */
void host_handle_exit(struct host *self, uint8_t node, const char *exit_status);

/* Emits events for what is new in a PARSED_STATE. */
void host_handle_state(struct host *self, uint8_t node, const struct parsed_line *state);

/* Emits an ERROR event about a node, or with NODE_NONE about all. */
void host_error(struct host *self, uint8_t node, const char *text);

/* The next ERROR event is that a limit of this length has just passed in real time, for which a
 * busy machine may be to blame.  0 takes that back. */
void host_set_missed_timeout(struct host *self, int64_t limit_us);

/* Emits an ERROR event with the node's name before the text, unless any node has made this
 * mistake before.  A REMARK_... is only a note, and only in real time. */
void host_report_protocol_error(struct host *self, uint8_t node, enum protocol_error error,
                                const char *format, ...) __attribute__((format(printf, 4, 5)));

/* Starts the node's program unless it runs, and writes it `init`.  network_start() does this if the
 * caller has not.  Errors as process_start(). */
enum err host_init_node(struct host *self, uint8_t node, struct err_info *info);

/* Call before a dead node's next process is started or chosen.  After a `wipe` it removes the
 * node's files and its stored value.  It needs no lock.  ERR_WRITE: some file is left. */
enum err host_prepare_disk(struct host *self, uint8_t node, struct err_info *info);

/* Carries out a line that the program wrote, or reports what is wrong with it.  Returns what kind
 * of line it was. */
enum parsed_kind host_handle_line(struct host *self, uint8_t node, const char *line, size_t length);

/* Reports an answer that is not whole, of a program that still runs.  timeout_ns is how long we
 * have waited for it. */
void host_report_response(struct host *self, uint8_t node, enum response_status status,
                          int64_t timeout_ns);
