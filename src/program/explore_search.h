/* program/explore_search.h - the search through all states of a ring of programs: breadth first,
 * level by level.
 *
 * Large levels are shared among threads.  These look up only what the book has; a state in which a
 * program must be asked is left for later, when one thread is alone.  A level is finished also when
 * something breaks in it: with more than one job, runs may differ in which of several shortest ways
 * lead to the same state, and in nothing else.
 */
#ifndef PROGRAM_EXPLORE_SEARCH_H
#define PROGRAM_EXPLORE_SEARCH_H

#include <pthread.h>

#include "program/explore_alike.h"

/* States, one behind another, and their numbers in the store. */
struct level {
    uint16_t *state;
    uint32_t *number;
    size_t count, room;
};

struct explorer_search {
    struct explorer *explorer; /* borrowed, as the next two */
    const struct explorer_limits *limits;
    struct alike *alike; /* NULL: every state for itself */
    struct store store;
    size_t length; /* of a state, in numbers */
    int jobs;
    struct search_worker *worker; /* owned, one for each job; the first is the calling thread */
    struct level *level;          /* owned, as many: what is expanded now … */
    pthread_mutex_t lock;         /* … and, under this lock, how far that is */
    int at_level;
    size_t at;
    uint8_t broken;       /* the same lock; enum property */
    int faults;           /* up to the violation */
    uint32_t guilty;      /* the state before it */
    _Atomic bool stop;    /* a violation, a limit, or no memory */
    _Atomic bool crowded; /* the store must grow */
    _Atomic bool no_memory;
    _Atomic size_t level_bytes; /* of all levels, expanded or found */
    struct search_progress progress;
};

/* False: no memory; explorer_search_close() is still due. */
bool explorer_search_open(struct explorer_search *self, struct explorer *explorer,
                          const struct explorer_limits *limits, struct alike *alike);
void explorer_search_close(struct explorer_search *self);

/* From this state on, until all is seen or something breaks.  Fills in the explorer's result, but
 * for the way to a violation. */
void explorer_search_from(struct explorer_search *self, const uint16_t *start);

/* What one of its threads has found: all states in which nobody leads and no message is under way.
 */
const struct level *explorer_search_quiet(const struct explorer_search *self, int job);

uint64_t explorer_search_fingerprint(const struct explorer_search *self, const uint16_t *state);

#endif
