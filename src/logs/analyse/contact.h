/* Which members have lost contact with a leader.  As with failure detectors, a member that has
 * lost it is said to suspect the leader. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"
#include "logs/analyse/findings.h"

enum { SUSPICION_LINES_MAX = 4 };

/* The lines that show that the leader and one member have lost contact, since they last had it. */
struct suspicion {
    const struct entry *line[SUSPICION_LINES_MAX]; /* the first of each kind */
    int count;                                     /* 0: they are in contact */
    int64_t last_us;                               /* of the last such line */
    bool is_vacant; /* one of them says that nobody leads, which does not expire */
};

/* The contact between a leader and the other members, up to some entry. */
struct contact {
    uint8_t leader;
    uint8_t clock;           /* the member on whose clock results are given */
    int64_t acted_until_us;  /* the leader could act at least until then */
    int64_t misses_count_us; /* from then on, those whom it misses count as suspecting it */
    struct suspicion suspicion[NODES_MAX]; /* the leader's own slot is for its watcher */
    struct node_set missed;                /* those that it or its watcher does not hear */
    struct node_set
        unaware;     /* those that have not followed it since they started, or led themselves */
    bool unlogged;   /* it has no log that would show it stepping down */
    bool won_before; /* its successor won some time before the line that shows it */
    bool replaced;   /* the watchers have agreed on a failover */
    const struct entry
        *heartbeat; /* its last "I lead", if it logs that at a fixed interval; or NULL */
};

/* What is logged about the leader after some time. */
struct aftermath {
    int64_t since_us;          /* that time */
    int64_t next_us;           /* its next line of any kind, or TIME_NEVER */
    const struct entry *own;   /* its next line that means something, or NULL */
    const struct entry *heard; /* the next line in which another member hears it, or NULL */
};

/* Takes the next entry, in order of time, into account. */
void contact_update(struct contact *self, const struct analysis *analysis,
                    const struct entry *entry);

/* The number of members that suspect the leader; its own watcher counts as one. */
int contact_suspicions(const struct contact *self);

/* Does the watcher on the leader's own machine miss it?  Then the network is not the cause. */
bool contact_own_watcher_suspects(const struct contact *self);

/* The number of other members that have a log. */
int contact_witnesses(const struct contact *self, const struct analysis *analysis);

/* When the newest suspicion began, or TIME_PAST. */
int64_t contact_suspected_us(const struct contact *self);

/* Does a majority suspect the leader, or every member whose log covers now_us? */
bool contact_is_in_doubt(const struct contact *self, const struct analysis *analysis,
                         int64_t now_us);

/* Has the leader been without a majority for some time before now_us?  It has if enough members
 * suspect it, and the last such line has not expired. */
bool contact_is_lost(const struct contact *self, const struct analysis *analysis, int64_t now_us);

/* Looks ahead from since_us for signs of life of a member.  Unless `won`, the line that shows its
 * successor's win, is NULL, being heard only counts from that line on. */
struct aftermath contact_aftermath(const struct analysis *analysis, uint8_t member,
                                   int64_t since_us, const struct entry *won);

/* Returns only the `own` of that. */
const struct entry *contact_next_line(const struct analysis *analysis, uint8_t member,
                                      int64_t since_us);

/* Has the member stopped writing by this time, and is a start the next thing that it logs? */
bool contact_is_down(const struct analysis *analysis, uint8_t member, struct span at);
