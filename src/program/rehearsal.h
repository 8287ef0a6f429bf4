/* program/rehearsal.h - may a process live another life?
 *
 * A crash leaves nothing but what was stored, so a new life is that of a new process.  But starting
 * one takes longer than most runs of a sweep.  Who gives `memory` can forget everything; whether
 * its program does so at `init` is found out: each time before it begins anew, it is told what a
 * node was told at the beginning of an earlier run, and has to answer as a new process does.  Who
 * does not, or has written a file, is replaced by a new process.
 *
 * Any thread, each with a process of its own.
 */
#ifndef PROGRAM_REHEARSAL_H
#define PROGRAM_REHEARSAL_H

#include "program.h"

enum { REHEARSED_LINES = 5 };

/* What each node is told: the `init` of a second life, and the first line of each type that it was
 * told in its first. */
struct rehearsal {
    struct rehearsal *next; /* owned: of another command */
    char command[PROGRAM_COMMAND_BYTES];
    pthread_mutex_t lock; /* of what follows */
    bool fails;           /* somebody was not like new: nobody is asked any more */
    struct part {
        struct buffer lines; /* owned, as the answers of a new process */
        int count;           /* of lines */
        char type[REHEARSED_LINES][EVENT_WORD_BYTES];
        struct answer answer;
    } part[NODES_MAX];
};

/* Empty; NULL: the launcher has one, or there is no memory. */
struct rehearsal *rehearsal_new(const struct host *host);
/* Adds what host has told the node last, unless that is nothing new.  False: no memory. */
bool rehearsal_add(struct rehearsal *self, const struct host *host, uint8_t node);
void rehearsal_free(struct rehearsal *self); /* and all behind it */

/* Of a run that has ended: the launcher takes it over for all that begin then, unless it has one.
 */
void rehearsal_keep(struct rehearsal *self, struct launcher *launcher);
/* Does a process that has lived behave as a new one?  False also when nobody knows. */
bool rehearsal_passes(struct process *process, const struct host *host, uint8_t node);

#endif
