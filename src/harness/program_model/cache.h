/* Cache of the responses of node programs, for the model checker.
 *
 * A node program reports its whole state in the `memory` field of each response, and accepts that
 * field in each input.  A response thus depends only on `memory` and the input line.  One process
 * per node answers all queries, and each response is cached.  Each `init` message goes to a new
 * process, because only stored data survives a crash.
 *
 * In timed mode, where timers have real durations, the time is part of the query.  In untimed mode
 * it is always 0.
 *
 * JSON values, sets of values, local states and steps are interned, with ids from 1.  Several
 * threads may read the cache while none writes.  After an error, functions return 0 and cache.err
 * is set.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "harness/program_model/index.h"
#include "harness/program_model/program_check.h"
#include "harness/model_checker/explore_config.h"
#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/program/response.h"
#include "runtime/program/host.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "runtime/program/reported_state.h"

enum {
    CACHE_IDS_MAX = UINT16_MAX, /* per kind: JSON values, local states, sets */
    OUTPUTS_MAX = 63,           /* messages and stores per response */
    OUTCOMES_MAX = 640,         /* per response */
};

/* An input is one of these constants, or a message, encoded as sender << 16 | body id. */
enum {
    INPUT_WAKE = 1 << 24,
    INPUT_RESIGN_REQUEST,
    INPUT_INJECTED,       /* plus the index of a --send message */
    INPUT_INIT = 2 << 24, /* plus the incarnation, from 1 */
};

enum { DURATION_UNCHANGED = -1 }; /* the response does not change the timer or lease */

/* Flags for determinism_verify_memory(): the part of each query to vary. */
enum { VARY_TIME = 1 << 0, VARY_SEED = 1 << 1 };

/* The state of one node between two inputs.  Compared bytewise up to `after_crash`. */
struct local_state {
    uint8_t node;
    bool is_alive, has_timer; /* has_timer: it has requested a `wake` message */
    uint16_t memory, stored;  /* ids of JSON values; 0: none */
    struct reported_state reported;
    uint16_t after_crash; /* the local state after a crash; 0: not computed yet */
    bool is_on_path;      /* on a counterexample found with the message-set abstraction */
};

/* A node's response to one input in one local state. */
struct cached_step {
    uint16_t local, now_ms;
    uint32_t input;
    /* Relative to now_ms.  DURATION_UNCHANGED if the response does not set the value, or stops the
     * timer. */
    int32_t wake_ms, lease_ms;
    bool is_invalid; /* protocol violation or incomplete response */
    bool term_decreases;
    bool is_leader;          /* after the step, in `term` */
    bool reports_leading;    /* this response reports leadership */
    uint8_t followed_leader; /* the leader it reports, or NODE_NONE */
    uint8_t send_count;
    uint32_t term;
    /* outcome[0] is the complete response.  In the other outcomes the node crashes partway: all
     * output up to some `store` has taken effect, and any subset of the messages after it was
     * sent. */
    uint32_t outcome_count;
    struct step_outcome {
        uint64_t done_mask; /* a bit per message or store, in response order */
        uint16_t local;
        uint8_t send_count;
    } *outcome; /* owned */
    struct step_send {
        uint8_t to, bit;
        uint16_t body;
    } send[OUTPUTS_MAX]; /* sorted by receiver, then in response order */
    struct response response;
    bool shares_response; /* an earlier step owns `response` */
    enum response_status response_status;
    char *exit_description; /* owned: how the program exited, or NULL */
};

struct cache {
    const struct trace_header *header; /* borrowed, like config, command and launcher */
    const struct explore_config *config;
    const char *command;
    struct launcher *launcher;
    struct process process[EXPLORE_NODES_MAX];
    bool has_received_input[EXPLORE_NODES_MAX];
    struct process spare_process; /* started in advance for the next `init` */
    /* has_terms: some node has reported a term.  has_named_terms: some term included a node name
     * (see term_is_named()). */
    bool has_terms, has_named_terms;
    bool wrote_files;       /* a terminated process left files behind */
    bool has_leases;        /* some leader has reported an unexpired lease */
    bool reports_leases;    /* some node has reported `lease_ms`, even if 0 */
    unsigned waived_faults; /* union of survival.waived over all nodes */
    /* `method` is the search method in use.  required_method is what the responses so far
     * require. */
    struct search_method method, required_method;
    unsigned vary_flags;    /* VARY_* flags in effect */
    uint32_t seed_override; /* if nonzero, the seed of all queries */
    /* reused_init_count: `init` messages sent to a process that had received input. */
    uint32_t query_count, reused_init_count;
    bool (*is_cancelled)(void); /* aborts determinism_verify_memory(); may be NULL */
    enum err err;
    struct err_info info;
    size_t memory_bytes;

    uint32_t value_count, set_count, local_count, step_count; /* also the highest id of each kind */
    struct index value_index, set_index, local_index, step_index;
    struct cached_step *step;       /* owned */
    char *value[CACHE_IDS_MAX + 1]; /* owned; as first seen, without whitespace */
    struct local_state local[CACHE_IDS_MAX + 1];
    struct value_set {
        /* `rest` is the id of the set without max_value.  Set 0 is empty. */
        uint16_t max_value, rest;
    } set[CACHE_IDS_MAX + 1];
    char line[2 * HOST_LINE_BYTES];
};

/* Records the first error.  Returns 0. */
uint16_t cache_set_error(struct cache *self, enum err err, const char *text);

/* Inserts `number` under a new key and returns it. */
uint32_t cache_index_add(struct index *index, uint64_t key, uint32_t number);

/* Terminates the processes and frees everything the cache owns. */
void cache_close(struct cache *self);

/* Returns the id of a JSON value.  Values that differ only in whitespace and key order share an id.
 * If `rename` is not NULL, the name of each node n is first replaced by that of rename[n]. */
uint16_t cache_intern_value(struct cache *self, const char *json, const uint8_t *rename);

/* Returns the id of `set` with `value` added.  Without exclusive access to the cache, returns 0 if
 * that set is not interned yet. */
uint16_t cache_set_with(struct cache *self, uint16_t set, uint16_t value, bool is_exclusive);

/* Returns the id of a local state, copying the state if it is new. */
uint16_t cache_intern_local(struct cache *self, const struct local_state *local);

/* Returns the id of the local state that results from a crash in state `number`. */
uint16_t cache_after_crash(struct cache *self, uint16_t number);

/* An input to a node in a given local state and at a given time. */
struct node_query {
    uint16_t local, now_ms;
    uint32_t input;
};

static inline uint64_t query_key(struct node_query self) {
    return (uint64_t)self.now_ms << 48 | (uint64_t)self.local << 32 | self.input;
}

/* Returns the cached step for a query, or 0 if there is none. */
static inline uint32_t cache_lookup(const struct cache *self, struct node_query query) {
    return index_find(&self->step_index, query_key(query));
}

enum query_kind {
    QUERY_REACHABLE,
    QUERY_SPECULATIVE, /* the input may be unreachable, so an invalid response is not cached */
};

/* Returns the id of the step for a query, querying the program on a cache miss.  Also fails if the
 * response shows that a different search method is required (see cache.required_method). */
uint32_t cache_step(struct cache *self, struct node_query query, enum query_kind kind);

/* Returns the step for the first `init` of a node. */
uint32_t cache_first_step(struct cache *self, uint8_t node);

/* Repeats the query of step `number`, and passes the node its memory only if `with_memory` is set.
 * Returns true if the response has the same effect as before, or after an error.  Otherwise writes
 * the first difference to `gap`, which may be NULL. */
bool cache_repeat_step(struct cache *self, uint32_t number, bool with_memory,
                       struct memory_gap *gap);

/* Returns the body of an input other than `init`, as JSON. */
const char *cache_input_body(const struct cache *self, uint32_t input);
