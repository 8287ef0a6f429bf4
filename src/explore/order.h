/* explore/order.h - where the order of steps does not matter one order is enough.
 *
 * Reduction `order of steps`: persistent sets (Godefroid, Partial-Order Methods for the
 * Verification of Concurrent Systems, LNCS 1032, 1996, chapter 4).  Once no fault is left to
 * choose, no link is cut, nobody asks directly, and no RELEASE is under way that could end a
 * promise, all that can happen within a tick are steps of single nodes and revivals.  Then a set of
 * nodes may go first, and what the others could do is left for later, if one of the set has
 * something to do before time passes, and if no step of the others, until one of the set has moved,
 *   - gives the set another message to take: links are first in, first out, so each that leads into
 *     the set must hold a message already, or stay unused in this tick;
 *   - decides what becomes of a message: the set sends to nobody outside who is dead and may be
 *     revived, and nobody outside sends to the dead in the set;
 *   - is judged, when one of the set may be judged, too.
 *
 * Why no state is missed.  Take any way through the rest of the tick.  The set moves on it, or the
 * tick would not end.  Its first move is possible right now, since nothing before it has given the
 * set anything or taken anything away; and taking it first changes neither what the others do nor
 * where all of it leads.  The rest of the way is shorter by one move, and the same holds for it.
 *
 * Why no violation is missed.  Judged steps keep their order, so the judges see the same events one
 * after the other.  That is needed: when one step ends a lease and another grants one in the same
 * tick, S2 is violated only if the grant comes first.  So elections and grants of different nodes
 * are tried in every order, whatever they read and write that all nodes share.  Who agrees on which
 * leader changes in judged steps and with time only, so recoveries take as long as in any order.
 *
 * Why nothing is put off for ever.  A tick has no cycle, because each move uses up something that a
 * tick does not give back.  A node is revived once, as no kill is left; it stands once (E > 0); it
 * sends a LEADER token once for each ELECTION token of its own that comes home and for each
 * heartbeat (H > 0); a hop that was given up is waited for until a later tick (TH > 0); and each
 * hop brings a token nearer to its origin, where it ends.
 */
#ifndef EXPLORE_ORDER_H
#define EXPLORE_ORDER_H

#include "explore.h"

/* What may still happen in this tick, and who depends on whom by it. */
struct dependence {
    uint8_t nodes;
    struct node_set dead;    /* may be revived */
    struct node_set busy;    /* have something to do before time passes */
    struct node_set overdue; /* have a hop to give up */
    struct node_set judged;  /* may take a step that is judged, even without a token */
    /* [node]: who takes a token that may go on to the node, and be judged there */
    struct node_set tokens[EXPLORE_NODES_MAX];
    /* [from]: to whom it may send.  Rests on rule 7: a token goes to the next node of the ring, and
     * further only when a hop is given up; an answer goes back to the sender.  "To everybody" would
     * be right under any rule, and save nothing. */
    struct node_set sends[EXPLORE_NODES_MAX];
    struct node_set full[EXPLORE_NODES_MAX]; /* [to]: whose messages are under way to it */
};

/* Is nothing left in this tick but steps of nodes, and revivals that change no list? */
bool order_is_calm(const struct explore_state *state);
/* Requires a calm state. */
void order_survey(struct dependence *self, const struct explore_state *state);
/* May a step be judged while only these nodes move?  That is every step that can elect a node,
 * grant a lease or end one: they all depend on each other. */
bool order_may_be_judged(const struct dependence *self, struct node_set set);
/* Whose step, or revival, it is. */
uint8_t order_mover(const struct explore_state *state, struct move move);

/* Leaves only the moves that go first, in their order; how many.  moves[0..count): all that can
 * happen when something has to before time passes. */
int order_choose(const struct explore_state *state, struct move *moves, int count);

#endif
