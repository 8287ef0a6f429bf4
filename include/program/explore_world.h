/* program/explore_world.h - a whole ring of programs in one array of numbers, and all that can
 * happen to it next.
 *
 * What can happen: the first message on a link arrives, arrives and will do so again, or is lost; a
 * node is woken that asked for it, at any moment; it dies, also in the middle of its answer; who is
 * dead starts again; a leader is asked to hand over.  Time plays no part.  A link holds so many
 * messages, and none twice in a row: what more is sent there is lost.
 *
 * Judged as trace/judge_programs.h does, S1, S3, S6 and N1; for that a state knows who has led in
 * each term, and who is followed there.
 */
#ifndef PROGRAM_EXPLORE_WORLD_H
#define PROGRAM_EXPLORE_WORLD_H

#include "explore/config.h"
#include "program/explore_book.h"
#include "trace/property.h"

/* Numbers of a state, at most: locals, budget, full, leaders, links. */
enum {
    WORLD_LENGTH_MAX = EXPLORED_NODES_MAX + 3 + (TERMS_MAX + 1) * (EXPLORED_NODES_MAX + 1) +
                       EXPLORED_NODES_MAX * EXPLORED_NODES_MAX * CHANNEL_MAX
};

/* Of a term, each a set of nodes that begins at this bit. */
enum {
    WORLD_LED = 0,                     /* have said that they lead there */
    WORLD_UNSAID = EXPLORED_NODES_MAX, /* may have led there, but died before they could say so */
    WORLD_FOLLOWED = 2 * WORLD_UNSAID, /* are followed there, and had not led when that was said */
    WORLD_SET = (1 << EXPLORED_NODES_MAX) - 1,
};
_Static_assert(WORLD_FOLLOWED + EXPLORED_NODES_MAX <= 16, "three sets fit into a number");

/* Constant during an exploration. */
struct world_config {
    uint8_t nodes, kills, losses, duplicates, resigns;
    uint8_t terms;       /* higher ones are not followed; 0: until each node has stood twice */
    uint8_t channel;     /* messages on a link */
    uint32_t properties; /* bit per enum property: what is judged */
    bool whole_answers;  /* nobody dies in the middle of one */
    bool overflows; /* a state knows that a link has been full: who follows may be right then */
};

/* Offsets into a state, in numbers. */
struct world {
    const struct world_config *config; /* borrowed */
    struct book *book;                 /* borrowed */
    uint16_t budget;                   /* faults that are left; locals stand before */
    uint16_t full;                     /* 1: a link has had no room, see `overflows` */
    uint16_t led;                      /* for each term its sets of WORLD_LED; then without terms */
    uint16_t links;                    /* the messages on each, 0 behind the last */
    uint16_t length;
    uint16_t names; /* sets for each number of a term: one, or one for each name beside it */
    uint64_t beyond_terms, no_room; /* moves not followed; messages that found no room */
    bool led_ever;                  /* somebody has */
    bool calm; /* faults are over, and nothing is judged: whoever leads "breaks" L1, and is found */
    uint32_t calm_terms; /* then higher ones are not followed */
    bool asks;           /* programs, for what is not in the book; else … */
    bool unknown; /* … the last state had such a thing, and not all that can happen was told */
};

enum world_move_kind {
    WORLD_DELIVER,
    WORLD_WAKE,
    WORLD_REVIVE,
    WORLD_RESIGN, /* a leader is asked to hand over */
    WORLD_DOWN,   /* a message comes to a dead node */
    WORLD_LOSE,
    WORLD_KILL,
};

struct world_move {
    enum world_move_kind kind;
    uint8_t node, from; /* to whom; of a message */
    bool doubled;       /* it arrives, and will once more */
    uint32_t step;      /* what it answers: the first four */
    uint32_t upshot;    /* which of the step's; > 0: it dies in the middle */
    uint8_t broken;     /* enum property; PROPERTY_COUNT: none */
};

struct world_sink {
    /* *fresh has the state behind the move; it may be set to another place for the next. */
    void (*take)(struct world_sink *self, const struct world_move *move);
    uint16_t *fresh;
};

void world_init(struct world *self, const struct world_config *config, struct book *book);
/* All have started and answered.  False: book->err, or `move` breaks something already. */
bool world_begin(struct world *self, uint16_t *state, struct world_move *move);
/* All that can happen in a state.  Ends early with book->err. */
void world_expand(struct world *self, const uint16_t *state, struct world_sink *sink);
/* Of that: what becomes of the first message on a link; a node is woken, or starts again. */
void world_expand_link(struct world *self, const uint16_t *state, uint8_t from, uint8_t to,
                       struct world_sink *sink);
void world_expand_node(struct world *self, const uint16_t *state, uint8_t node,
                       struct world_sink *sink);

bool world_is_quiet(const struct world *self, const uint16_t *state); /* no message is under way */
bool world_has_leader(const struct world *self, const uint16_t *state);
int world_faults(const struct world *self, const uint16_t *state); /* so many have happened */

/* Puts a message on its link.  False: it is lost. */
bool world_send(const struct world *self, uint16_t *state, uint8_t from, struct sending sending);
/* Takes the first message off its link. */
void world_take_first(const struct world *self, uint16_t *link);

static inline uint16_t *world_link(const struct world *self, uint16_t *state, uint8_t from,
                                   uint8_t to) {
    return state + self->links + (from * self->config->nodes + to) * self->config->channel;
}

#endif
