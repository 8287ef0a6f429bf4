/* The cache of answers.
 *
 * All that a node will answer depends on its `memory` and the next line.  So one process per node
 * is asked, with `memory` in every line, and from then on the answer is looked up.  Each `init`
 * goes to a new process, because a crash leaves nothing but what was stored.  With a clock the time
 * is part of the question; without one it is always 0.
 *
 * JSON values, sets of them, local states and steps are numbered from 1.  Several threads may read
 * the cache while none writes.  After an error, functions return 0 and `err` says why. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "harness/program_model/index.h"
#include "harness/program_model/program_check.h"
#include "harness/model_checker/config.h"
#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/program/response.h"
#include "runtime/program/host.h"
#include "runtime/program/launcher.h"
#include "runtime/program/node_protocol.h"
#include "runtime/program/process.h"

enum {
    CACHE_IDS_MAX = UINT16_MAX, /* of JSON values, of local states, and of sets */
    OUTPUTS_MAX = 63,           /* messages and stores in one answer */
    OUTCOMES_MAX = 640,         /* of one answer */
};

/* An input is one of these, or a message: its sender << 16 | its body. */
enum {
    INPUT_WAKE = 1 << 24,
    INPUT_RESIGN_REQUEST,
    INPUT_INJECTED,       /* plus the index of a message of --tell */
    INPUT_INIT = 2 << 24, /* plus the life, from 1 */
};

enum { DURATION_UNCHANGED = -1 }; /* an answer leaves a timer or a lease as it is */

/* What cache_verify() changes in its questions, to see whether that matters. */
enum { VARY_TIME = 1 << 0, VARY_SEED = 1 << 1 };

/* The state of one node between two lines.  Compared as bytes, up to `after_crash`. */
struct local {
    uint8_t node;
    bool is_alive, has_timer; /* waits: for a wake */
    uint16_t memory, stored;  /* JSON values; 0: none */
    struct reported_state reported;
    uint16_t after_crash; /* the local state after a crash; 0: not computed yet */
    bool is_on_path;      /* to a violation that was found with message sets */
};

/* A node's answer to one input in one local state. */
struct step {
    uint16_t local, now_ms;
    uint32_t input;
    int32_t wake_ms,
        lease_ms;    /* from now_ms on, or DURATION_UNCHANGED; a stopped timer is `kept` */
    bool is_invalid; /* the program broke the protocol, or did not finish its answer */
    bool term_decreases;
    bool is_leader;          /* afterwards, in `term` */
    bool reports_leading;    /* this answer says that it leads */
    uint8_t followed_leader; /* or whom it says it follows; NODE_NONE */
    uint8_t send_count;
    uint32_t term;
    /* The first outcome is the whole answer.  In the others the node crashes in the middle: all up
     * to some `store` is done, and any of the messages after it may have left. */
    uint32_t outcome_count;
    struct step_outcome {
        uint64_t done_mask; /* a bit for each message or store, in the order of the answer */
        uint16_t local;
        uint8_t send_count;
    } * outcome; /* owned */
    struct send {
        uint8_t to, bit;
        uint16_t body;
    } send[OUTPUTS_MAX]; /* by receiver, then in the order of the answer */
    struct response response;
    bool shares_response; /* with an earlier step, which owns it */
    enum response_status end;
    char *exit_description; /* owned: how the program ended, or NULL */
};

struct cache {
    const struct trace_header *header; /* borrowed, like the next three */
    const struct explore_config *config;
    const char *command;
    struct launcher *launcher;
    struct process process[EXPLORE_NODES_MAX];
    bool is_used[EXPLORE_NODES_MAX]; /* the process has been sent something */
    struct process spare;            /* started ahead, for the next `init` */
    bool has_terms, has_named_terms; /* some node has reported a term; one with a name */
    bool wrote_files;                /* a process that has ended left files */
    bool has_leases;                 /* some leader has reported one that runs */
    bool reports_leases;             /* some node has given a number for `lease_ms`, if only 0 */
    unsigned waived;                 /* as survival.waived, by any node */
    struct program_method method,
        required_method;    /* as it is, and as the programs turn out to need it */
    unsigned vary_flags;    /* VARY_…: for now, questions have another time or seed */
    uint32_t seed_override; /* unless it is 0, questions have this one for now */
    uint32_t query_count, reused_init_count; /* so far; inits: that went to a used process */
    bool (*is_cancelled)(void);              /* ends cache_verify() early; may be NULL */
    enum err err;
    struct err_info info;
    size_t bytes;

    uint32_t value_count, set_count, local_count, step_count; /* the highest number of each */
    struct index value_index, set_index, local_index, step_index;
    struct step *step;              /* owned */
    char *value[CACHE_IDS_MAX + 1]; /* owned; as first written, without blanks */
    struct local local[CACHE_IDS_MAX + 1];
    struct value_set {
        uint16_t highest, rest; /* a value, and the set of the others; set 0 is empty */
    } set[CACHE_IDS_MAX + 1];
    char line[2 * HOST_LINE_BYTES];
};

/* Notes the first error; a NULL text says that memory ran out.  Returns 0. */
uint16_t cache_fail(struct cache *self, enum err err, const char *text);

/* Returns `memory`, the result of an allocation.  If that is NULL, it notes the error. */
void *cache_check_allocation(struct cache *self, void *memory);

/* Enters `number` under a new key, and returns it.  Fails if there is no memory. */
uint32_t cache_index_add(struct cache *self, struct index *index, uint64_t key, uint32_t number);

/* Ends the processes, and frees all that it owns. */
void cache_close(struct cache *self);

/* Returns the number of a JSON value.  Values that differ only in blanks and the order of keys
 * get one number.  Unless `rename` is NULL, the name of each node n is replaced by that of
 * rename[n]. */
uint16_t cache_intern_value(struct cache *self, const char *json, const uint8_t *rename);

/* Returns the set with one more value.  Only a caller that is `is_exclusive` may write the cache;
 * any other gets 0 if the set is not known yet. */
uint16_t cache_set_with(struct cache *self, uint16_t set, uint16_t value, bool is_exclusive);

/* The number of a local state; a new one is copied. */
uint16_t cache_intern_local(struct cache *self, const struct local *local);

/* The local state that a crash makes of this one. */
uint16_t cache_after_crash(struct cache *self, uint16_t number);

/* An input to a node in a local state, at a time. */
struct node_query {
    uint16_t local, now_ms;
    uint32_t input;
};

static inline uint64_t query_key(struct node_query self) {
    return (uint64_t)self.now_ms << 48 | (uint64_t)self.local << 32 | self.input;
}

/* The step for this question; 0: the program has not been asked yet. */
static inline uint32_t cache_lookup(const struct cache *self, struct node_query query) {
    return index_find(&self->step_index, query_key(query));
}

enum query_kind {
    QUERY_REAL,
    QUERY_SPECULATIVE, /* the input may be impossible, so a wrong answer is not cached */
};

/* Looks a step up, or asks the program.  It fails, too, when the programs turn out to need another
 * method. */
uint32_t cache_step(struct cache *self, struct node_query query, enum query_kind kind);

/* The step with which a node starts its first life. */
uint32_t cache_first_step(struct cache *self, uint8_t node);

/* Would any answer differ with another `seed`? */
bool cache_depends_on_seed(struct cache *self);

/* Would a wake that changes nothing do so when more real time has passed?  Takes a second if there
 * is such a wake.  If so, it sets gap->difference. */
bool cache_depends_on_real_time(struct cache *self, struct memory_gap *gap);

/* Returns whether the nodes answer as cached when they go on by themselves, without being given
 * their memory.  `path` has the steps of a counterexample, which are tried first.  If the result
 * is false, *gap says what differs.  varies: VARY_… or 0. */
bool cache_verify(struct cache *self, const uint32_t *path, size_t length, unsigned vary_flags,
                  struct memory_gap *gap);
