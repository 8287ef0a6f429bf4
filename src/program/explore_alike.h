/* program/explore_alike.h - one state for all that differ in nothing but who is who.
 *
 * Where nodes are interchangeable, what follows from a state follows from each state with the names
 * changed, too, so that one of them is enough.  Whether they are shows in their answers: each new
 * step is asked again of the others, with the names changed in what they are told and remember, and
 * the answer must be the same with the names changed.  Raft's nodes are; where the best name wins,
 * or a ring has an order, they are not.
 */
#ifndef PROGRAM_EXPLORE_ALIKE_H
#define PROGRAM_EXPLORE_ALIKE_H

#include "program.h"

struct alike {
    struct world *world; /* borrowed */
    int count;           /* ways to change names; the first changes none */
    struct change {
        uint8_t to[NODES_MAX], from[NODES_MAX]; /* who gets whose place, and the other way */
        uint8_t set[1 << EXPLORED_NODES_MAX];   /* of nodes */
        uint16_t link[EXPLORED_NODES_MAX * EXPLORED_NODES_MAX]; /* where each then stands */
    } change[PERMUTATIONS_MAX];
    /* Owned; by number, and for each change in turn; 0: not known yet. */
    uint16_t *local, *word;
    /* Owned; by number: the same for all that it can become; 0: not known yet. */
    uint16_t *local_kind, *word_kind;
    uint32_t checked; /* steps, from 1 on */
    bool differs;     /* nodes are not interchangeable */
};

/* False: no memory; alike_close() is still due. */
bool alike_open(struct alike *self, struct world *world);
void alike_close(struct alike *self);

/* Looks at the steps that are new in the book.  False: nodes differ, or book->err. */
bool alike_check(struct alike *self);
/* Finds out all that alike_choose() needs, so that several threads may call it.  False: book->err.
 */
bool alike_complete(struct alike *self);
/* Writes the one state that stands for all of them.  Returns which change of names leads there. */
int alike_choose(struct alike *self, const uint16_t *state, uint16_t *out);
/* Changes names: `number` of them all. */
void alike_apply(struct alike *self, int number, const uint16_t *state, uint16_t *out);

#endif
