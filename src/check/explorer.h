/* check/explorer.h - what the parts of `check -- PROGRAM` share.
 *
 *   explore_cache.c  asks the programs, each question once, and checks that `memory` is complete
 *   explore_model.c  the states of a whole ring, their moves, message sets and symmetry
 *   explore_run.c    runs searches and walks, looks for stuck states, replays a counterexample */
#pragma once

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "base/rng.h"
#include "check/program_check.h"
#include "explore/config.h"
#include "explore/search.h"
#include "program/answer.h"
#include "program/host.h"
#include "program/launcher.h"
#include "program/node_protocol.h"
#include "program/process.h"
#include "threads/buffer.h"
#include "trace/header.h"

/* ==== A hash table from fingerprints to numbers; both are above 0.  Zeroed: empty. */

struct index {
    struct index_entry {
        uint64_t key;
        uint32_t number;
    } * entry; /* owned; mask + 1 of them, a power of two */
    uint32_t mask, count;
};

/* The entry with this key, or the free one where it belongs.  Requires that there are entries. */
static inline struct index_entry *index_entry(const struct index *self, uint64_t key) {
    uint32_t at = (uint32_t)(key * UINT64_C(0x9e3779b97f4a7c15) >> 32) & self->mask;
    while (self->entry[at].key != key && self->entry[at].key != 0) at = (at + 1) & self->mask;
    return &self->entry[at];
}

/* 0: not found. */
static inline uint32_t index_find(const struct index *self, uint64_t key) {
    return self->entry == NULL ? 0 : index_entry(self, key)->number;
}

/* ==== The cache of answers.
 *
 * All that a node will answer depends on its `memory` and the next line.  So one process per node
 * is asked, with `memory` in every line, and from then on the answer is looked up.  Each `init`
 * goes to a new process, because a crash leaves nothing but what was stored.
 *
 * JSON values, sets of them, local states and steps are numbered from 1.  Several threads may read
 * the cache while none writes.  After an error, functions return 0 and `err` says why. */

enum {
    NUMBERS_MAX = UINT16_MAX, /* of JSON values, of local states, and of sets */
    OUTPUTS_MAX = 63,         /* messages and stores in one answer */
    OUTCOMES_MAX = 640,       /* of one answer */
};

/* An input is one of these, or a message: its sender << 16 | its body. */
enum { INPUT_WAKE = 1 << 24, INPUT_HAND_OVER, INPUT_INIT = 2 << 24 /* plus the life, from 1 */ };

/* The state of one node between two lines.  Compared as bytes, up to `killed`. */
struct local {
    uint8_t node;
    bool alive, waits;       /* waits: for a wake */
    uint16_t memory, stored; /* JSON values; 0: none */
    struct reported reported;
    uint16_t killed; /* the local state after a crash; 0: not computed yet */
    bool on_way;     /* to a violation that was found with message sets */
};

/* A node's answer to one input in one local state. */
struct step {
    uint16_t local;
    uint32_t input;
    bool wrong; /* the program broke the protocol, or did not finish its answer */
    bool term_falls;
    bool leads;      /* afterwards, in `term` */
    bool claims;     /* this answer says that it leads */
    uint8_t follows; /* or whom it says it follows; NODE_NONE */
    uint8_t sends;
    uint32_t term;
    /* The first outcome is the whole answer.  In the others the node crashes in the middle: all up
     * to some `store` is done, and any of the messages after it may have left. */
    uint32_t outcomes;
    struct outcome_of_step {
        uint64_t done; /* a bit for each message or store, in the order of the answer */
        uint16_t local;
        uint8_t sends;
    } * outcome; /* owned */
    struct send {
        uint8_t to, bit;
        uint16_t body;
    } send[OUTPUTS_MAX]; /* by receiver, then in the order of the answer */
    struct answer answer;
    bool shares_answer; /* with an earlier step, which owns it */
    enum answer_end end;
    char *exit; /* owned: how the program ended, or NULL */
};

struct cache {
    const struct trace_header *header; /* borrowed, like the next two */
    const char *command;
    struct launcher *launcher;
    struct process process[EXPLORE_NODES_MAX];
    bool used[EXPLORE_NODES_MAX]; /* the process has been sent something */
    struct process spare;         /* started ahead, for the next `init` */
    bool has_terms, named_terms;  /* some node has reported a term; one with a name */
    bool wrote_files;             /* a process that has ended left files */
    bool later;                   /* pretend that it is another time, with another seed */
    bool (*gives_up)(void);       /* ends cache_verify() early; may be NULL */
    enum err err;
    struct err_info info;
    size_t bytes;

    uint32_t values, sets, locals, steps; /* the highest number of each */
    struct index value_index, set_index, local_index, step_index;
    struct step *step;            /* owned */
    char *value[NUMBERS_MAX + 1]; /* owned; as first written, without blanks */
    struct local local[NUMBERS_MAX + 1];
    struct value_set {
        uint16_t highest, rest; /* a value, and the set of the others; set 0 is empty */
    } set[NUMBERS_MAX + 1];
    char line[2 * HOST_LINE_BYTES];
};

/* Notes the first error; a NULL text says that memory ran out.  Returns 0. */
uint16_t cache_fail(struct cache *self, enum err err, const char *text);
/* Returns the result of an allocation, and fails if that is NULL. */
void *cache_allocated(struct cache *self, void *memory);
/* Returns `number`; fails if there is no memory. */
uint32_t cache_index_add(struct cache *self, struct index *index, uint64_t key, uint32_t number);
void cache_close(struct cache *self);

/* Values that differ only in blanks and the order of keys get one number.  rename: a new place for
 * each node, whose names are replaced accordingly; or NULL. */
uint16_t cache_value(struct cache *self, const char *json, const uint8_t *rename);
/* The set with one more value.  alone: the cache may be written; else 0 says that it must be. */
uint16_t cache_set_with(struct cache *self, uint16_t set, uint16_t value, bool alone);
uint16_t cache_local(struct cache *self, const struct local *local);
uint16_t cache_killed(struct cache *self, uint16_t number);

static inline uint32_t cache_lookup(const struct cache *self, uint16_t local, uint32_t input) {
    return index_find(&self->step_index, (uint64_t)local << 32 | input);
}
/* Looks a step up, or asks the program.  speculative: the input may be impossible, so a wrong
 * answer is not cached. */
uint32_t cache_step(struct cache *self, uint16_t local, uint32_t input, bool speculative);
/* The step with which a node starts its first life. */
uint32_t cache_first_step(struct cache *self, uint8_t node);

/* Would any answer differ at another time, or with another `seed`? */
bool cache_depends_on_time(struct cache *self);
/* Do the nodes answer the same when they go on by themselves, without being given their memory?
 * path: the steps of a counterexample, which are tried first.  False: *gap says what differs. */
bool cache_verify(struct cache *self, const uint32_t *path, size_t length, struct memory_gap *gap);

/* ==== The model.  A state is an array of 16-bit numbers, laid out as struct explorer says. */

enum {
    STATE_LENGTH_MAX = EXPLORE_NODES_MAX + 3 + (EXPLORE_TERMS_MAX + 1) * (EXPLORE_NODES_MAX + 1) +
                       EXPLORE_NODES_MAX * EXPLORE_NODES_MAX * CHANNEL_MAX
};

struct action {
    enum {
        ACTION_DELIVER,
        ACTION_DUPLICATE, /* the message arrives, and stays on its link */
        ACTION_FROM_SET,  /* the same with message sets, where it is no fault */
        ACTION_WAKE,
        ACTION_REVIVE,
        ACTION_RESIGN,
        ACTION_TO_DEAD, /* a message arrives at a dead node */
        ACTION_LOSE,
        ACTION_KILL,
    } kind;
    uint8_t node, from; /* from: the sender of a message */
    uint8_t broken;     /* enum property; PROPERTY_COUNT: none */
    uint32_t step;      /* the node's answer; 0: there is none */
    uint32_t outcome;   /* of that step */
};

struct transition {
    struct action action;
    uint16_t state[STATE_LENGTH_MAX]; /* after it */
};

struct explorer {
    struct program_check *check;
    bool tracks_full; /* states remember that a link has been full */

    /* Message sets: see explore_model.c.  While check->sets, each link's first entry is a set. */
    uint16_t stale[EXPLORE_NODES_MAX * EXPLORE_NODES_MAX][EXPLORE_TERMS_MAX + 1]; /* link, term */
    bool tried_sets; /* so the cache may have steps that no ring takes within the bounds */

    /* The layout: first the local state of each node, then at these offsets */
    int budget; /* the faults that are left */
    int full;   /* 1: a link has been full */
    int terms;  /* for each term, and last for none, who has led and who is followed in it */
    int links;  /* `channel` message bodies for each link, padded with 0 */
    int length;
    int nodes, channel;
    int names; /* entries for each term number: 1, or one for each name that may go with it */

    struct symmetry *symmetry; /* owned; NULL: every state stands only for itself */
    atomic_bool led;           /* some node has led */
    struct transition *path;   /* owned: the start state, then the check's `steps` */
    uint32_t stuck, loop;      /* L1: after this step none can lead; so many last ones repeat */
    bool race;                 /* L1: terms rise for ever instead */

    pthread_mutex_t lock; /* guards `quiet` */
    struct buffer quiet;  /* the states without a leader or a message: struct quiet_state */
    size_t bytes;         /* of that and the cache, when last no other thread ran */
    struct cache cache;
};

/* Which moves are made. */
struct scope {
    struct explorer *explorer;
    const uint16_t *start;
    bool symmetric; /* uses explorer->symmetry */
    bool calm;      /* no faults and no judges; a move after which a node leads "violates" L1 */
    bool sets;      /* links are message sets; never if calm */
    bool guided;    /* only to local states that are `on_way` */
    uint32_t terms; /* higher ones are not followed */
    struct chooser *chance; /* for a random walk; else NULL */
    uint32_t wanted;        /* in its next step: 0 a fault, 1 a wake or revival, else a message */
};

/* Lays states out, and starts all nodes.  False: an error in the cache, terms turn out to have
 * names, or out->action violates something. */
bool model_start(struct explorer *self, struct transition *out);
/* Switches to message sets: sets check->sets and `stale`, and converts the start state. */
void model_start_sets(struct explorer *self);
/* The rank of a violation is (its property + 1) << 8 | the faults before it. */
struct model model_for_search(struct scope *scope);
/* Makes a move from at[0] to at[1]: the first that violates `broken`; or, with PROPERTY_COUNT, that
 * leads to the fingerprint.  With scope->chance it draws one, and returns whether there is any. */
bool model_find(const struct scope *scope, struct transition *at, uint8_t broken,
                uint64_t fingerprint);
/* Makes a calm move in place: delivers the first message of a link, or with NODE_NONE as `from`
 * wakes or revives the node.  False: there is no such move.  Sets *lost if a link is full. */
bool model_advance(struct explorer *self, struct transition *at, uint8_t from, uint8_t node,
                   bool *lost);
/* The messages of an action's answer that find no room on their links: bits as in `done`.
 * before: NULL at the start. */
uint64_t model_overflow(const struct explorer *self, const uint16_t *before, struct action action);
int model_faults(const struct explorer *self, const uint16_t *state); /* that have happened */

/* Sets self->symmetry, to be freed with free(), or fails for lack of memory. */
void symmetry_open(struct explorer *self);
/* Checks the steps that are new in the cache.  False: the nodes are not interchangeable. */
bool symmetry_holds(struct explorer *self);
/* Picks one state for all renamings of this one.  Returns the permutation that leads there. */
int symmetry_choose(struct explorer *self, const uint16_t *state, uint16_t *out);
void symmetry_apply(struct explorer *self, int permutation, const uint16_t *state, uint16_t *out);
