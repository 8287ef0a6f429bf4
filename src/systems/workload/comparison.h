/* Compares each member's own copy of the clients' writes with the leader's, while writing goes on.
 *
 * A member's range of numbers is fixed at its first read, so one that merely lags matches on a
 * later attempt.  Writes that are in flight when a read begins are left out.  Each attempt reads
 * the leader again, because a write that has timed out can still take effect. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/writes.h"
#include "systems/workload/clients.h"

/* Only a new write shows that replication works now, so a comparison waits this long for one. */
#define COMPARISON_WRITE_WAIT_US (2 * US_PER_S)

/* One run of the verb `replica`.  Its numbers are in written.copies. */
struct replica_read {
    int64_t begun_us;
    size_t last_number; /* of those that are compared */
    size_t in_flight[CLIENTS_MAX];
    enum comparison_result result; /* COMPARISON_PENDING: numbers */
    char error[HEALTH_REASON_BYTES];
};

/* Zero it and set `clients` to begin. */
struct comparison {
    struct clients *clients; /* borrowed; it has the writes, the time and the sink */
    bool is_active;
    int64_t requested_us;
    int64_t leaderless_us;    /* the last time without a leader to compare with */
    struct node_set matched;  /* since the request */
    struct node_set reading;  /* a read is under way */
    struct node_set finished; /* a read has ended, and its result is still to be reported */
    struct compared_member {
        int64_t since_us; /* the request, or its last change of role */
        int64_t retry_us;
        struct replica_read read;
    } member[NODES_MAX];
};

/* Starts a comparison of all members, and discards the one under way. */
void comparison_request(struct comparison *self);
/* Stops following changes of role if all of these members have matched. */
void comparison_end_if_complete(struct comparison *self, struct node_set members);
/* Withdraws a member's match, with an event.  Call it before its new role is reported. */
void comparison_on_role_change(struct comparison *self, uint8_t node);
/* Call it when a member goes down, so that its read will not end. */
void comparison_forget(struct comparison *self, uint8_t node);

/* Takes a line that the verb has printed. */
void comparison_handle_line(struct comparison *self, uint8_t node, const char *line);
/* Ends a read.  `error` is NULL if the verb succeeded. */
void comparison_end_read(struct comparison *self, uint8_t node, const char *error);

/* Emits at most one COMPARED event for each member, and returns the members that are to start a
 * read now.  `leaders` has the leader, or all primaries, or is empty if there is no single one. */
struct node_set comparison_step(struct comparison *self, struct node_set readable,
                                struct node_set leaders);
