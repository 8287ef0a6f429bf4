/* Hosts the user's node programs, which speak the JSON node protocol on stdin and stdout.  Sends
 * each program its `init` line, its messages, and a `wake` line when its timer expires.  Executes
 * the lines of each response, the last of which is a `state` line.
 *
 * A node's clock and seeds depend only on the run's seed and on that node's history.  An
 * incarnation of a node lasts from a start to a crash.
 */
#pragma once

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
#include "runtime/program/reported_state.h"

/* Maximum size of a line to a program: a body or stored value, plus the envelope. */
enum { HOST_LINE_BYTES = PROGRAM_LINE_BYTES + 1024 };
/* Capacity of a link between two nodes.  Each message counts as its body plus HOST_ENVELOPE_BYTES.
 * A full link drops further messages. */
enum { HOST_LINK_BYTES = 4 << 20, HOST_ENVELOPE_BYTES = 1024 };

/* Each kind is reported once per run, since all nodes run the same program. */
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
    /* Reported as notes, not errors. */
    PROTOCOL_NOTE_SERVICE,
    PROTOCOL_NOTE_RESIGN,
};

/* The leader messages that a node received recently.  A leader message has the type given by --set
 * leader-sends, and normally shows that its sender is the leader.  A node that only relays one is
 * not a leader. */
enum { RELAYED_MAX = 32 };
struct relay_history {
    int64_t last_received_us;
    unsigned next_index; /* index of the oldest message */
    struct relayed_message {
        uint64_t hash; /* hash of the body; 0: unused */
        uint8_t leader;
        struct node_set known_to; /* nodes known to have the message */
    } messages[RELAYED_MAX];
};

struct host_node {
    struct process process;
    struct rng rng;                      /* generates the seeds sent to the program */
    bool is_init_sent;                   /* `init` was already sent for the next incarnation */
    bool crashes_mid_response;           /* the node will be killed during its next response */
    unsigned protocol_errors;            /* bit set of enum protocol_error */
    uint32_t output_line_count;          /* in this incarnation */
    uint32_t pending_responses;          /* input lines not yet answered with a `state` */
    bool is_response_due;                /* the program was sent a line after its last `state` */
    char request_type[EVENT_WORD_BYTES]; /* type of the line being responded to */
    int64_t request_local_us;            /* when that line was sent */
    /* What the program has reported in `state` lines. */
    bool has_reported_state;
    bool has_memory, uses_wake; /* has ever sent `memory`; has ever requested a wake */
    /* has_reported_leader: a `state` has ever contained `leader`.  is_leader_unreported: the value
     * of !has_reported_leader in the last EVENT_ROLE. */
    bool has_reported_leader, is_leader_unreported;
    struct reported_state reported;
    char reason[64];
    char *memory;                          /* JSON, owned, or NULL */
    int64_t wake_local_us, lease_local_us; /* or TIME_NEVER */
    struct relay_history relay;
    /* Simulated disk. */
    char *stored_value, *pending_value; /* owned JSON or NULL; only stored_value survives a crash */
    int64_t store_done_local_us; /* completion time of the last `store`; TIME_NEVER if it hangs */
    int64_t store_latency_us;
    bool disk_fails, disk_hangs, disk_is_full; /* as in struct command */
};

struct host {
    struct sim sim; /* the network and the messages in flight */
    struct trace_header header;
    struct launcher *launcher; /* borrowed */
    char command[PROGRAM_COMMAND_BYTES];
    struct host_node node[NODES_MAX];
    size_t queued_bytes[NODES_MAX][NODES_MAX]; /* per link */
    bool is_deadlock_reported;
    unsigned protocol_errors;               /* union over all nodes */
    struct fault_tolerance fault_tolerance; /* declared in the last `init_ok` */
    int64_t missed_timeout_us;              /* see host_set_missed_timeout() */
    /* Called after each line sent to a program.  Set only by the lockstep engine, which runs in
     * virtual time (see lockstep.h). */
    void (*on_lockstep_line)(struct host *self, uint8_t node);
    struct line_envelope envelope; /* envelope of `line` */
    size_t body_offset, line_bytes;
    char line[HOST_LINE_BYTES]; /* the last line sent to any program */
};
extern const struct node_kind program_nodes;

/* Initializes a host at time 0 with all nodes down.  Copies `header` and `command`, and borrows
 * `launcher`. */
void host_init(struct host *self, const struct trace_header *header, const char *command,
               struct launcher *launcher);

/* Closes the stdin of all programs, and kills those still running after timeout_ns. */
void host_close(struct host *self, int64_t timeout_ns);

/* Ends a node's incarnation, as sim_kill() does, but leaves its process running. */
void host_end_incarnation(struct host *self, uint8_t node);

/* Ends a node's incarnation and kills its process. */
void host_kill(struct host *self, uint8_t node);

/* Emits EVENT_ERROR and EVENT_STOP for a node whose program exited.  `exit_status` is the text from
 * process_describe_exit(), or NULL to obtain it from the process. */
void host_handle_exit(struct host *self, uint8_t node, const char *exit_status);

/* Applies a PARSED_STATE line and emits events for the changes. */
void host_handle_state(struct host *self, uint8_t node, const struct parsed_line *state);

/* Emits EVENT_ERROR for `node`, or for the whole cluster if `node` is NODE_NONE. */
void host_report_error(struct host *self, uint8_t node, const char *text);

/* Records that the next EVENT_ERROR is due to a real-time timeout of `limit_us`, which a busy
 * machine may explain.  A limit of 0 cancels this. */
void host_set_missed_timeout(struct host *self, int64_t limit_us);

/* Emits EVENT_ERROR, prefixed with the node's name, unless this kind of error was already reported
 * for any node.  The PROTOCOL_NOTE_* kinds emit a note in real time, and nothing in virtual
 * time. */
void host_report_protocol_error(struct host *self, uint8_t node, enum protocol_error error,
                                const char *format, ...) __attribute__((format(printf, 4, 5)));

/* Starts the node's program if necessary, and sends `init`.  Unless this was called beforehand,
 * network_start() calls it.  Errors: as process_start(). */
enum err host_init_node(struct host *self, uint8_t node, struct err_info *info);

/* Removes the node's files and stored value if a `wipe` command targeted it.  Call before starting
 * or reusing a process for a node that is down.  Needs no lock.  Returns ERR_WRITE if a file
 * remains. */
enum err host_prepare_disk(struct host *self, uint8_t node, struct err_info *info);

/* Executes a line written by the program, or reports why it is invalid.  Returns the kind of
 * line. */
enum parsed_kind host_handle_line(struct host *self, uint8_t node, const char *line, size_t length);

/* Reports an incomplete response from a program that is still running.  timeout_ns is the time
 * waited. */
void host_report_response_error(struct host *self, uint8_t node, enum response_status status,
                                int64_t timeout_ns);
