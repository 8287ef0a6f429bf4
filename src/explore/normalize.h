/* explore/normalize.h - states that go on in the same ways get one form. */
#ifndef EXPLORE_NORMALIZE_H
#define EXPLORE_NORMALIZE_H

#include "explore.h"

/* Puts into canonical order: messages by link, then as the channel has them; behind these the late
 * ones, by content; waiting hops by kind and origin.  Forgets what the dead have promised once it
 * makes no difference, and safe hops. */
void explore_normalize(struct explore_state *self);
/* Reduction `safe hops`: waits and patience that can make no difference any more. */
void explore_forget_safe_hops(struct explore_state *self);
/* ---- the part of a message that the future depends on ------------------------------------------
 *
 * Packing, sorting and telling copies apart all ask here: so a state that goes on and its packed
 * form see the same messages in the same order. */

enum { PLACE_DIRECT = 31 };

struct essence {
    uint16_t signatures;
    uint8_t place; /* of the hop in its sender's waiting list, from 1; 0: nobody waits for it;
                      PLACE_DIRECT: nobody is to acknowledge it */
    uint8_t age;   /* units since this hop was tried, as far as its acknowledgement can tell */
    uint8_t left;  /* LEADER: units until it comes too late; 0: it does, or can grant nothing */
};
struct essence essence_of_flight(const struct explore_state *state, const struct flight *flight);
/* A number that is equal for messages of equal essence. */
uint64_t essence_key(const struct explore_state *state, const struct flight *flight);
/* Of a token that waits at its sender; without place and age. */
struct essence essence_of_token(const struct explore_state *state, const struct message *message);

/* Terms never fall, so old ones may be forgotten; unless a broken rule takes that away. */
static inline bool terms_only_rise(const struct explore_config *config) {
    return !rule_broken(config->elect.broken, RULE_STABLE_STORAGE) &&
           !rule_broken(config->elect.broken, RULE_TERM_ORDER) &&
           !rule_broken(config->elect.broken, RULE_HOME_TERM);
}

#endif
