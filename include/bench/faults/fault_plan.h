/* A plan of random faults: plain data that determines a run to the byte.
 *
 * Swarm testing (Groce et al., ISSTA 2012): each seed switches some kinds of fault on, so that one
 * run has only pauses and another has everything.  Clock rates and delays are pushed to extremes,
 * where bounds matter.  Only faults that the policy is meant to survive are drawn.  At calm_us all
 * is healed and a leader is due.
 *
 * The timers of programs are not known, so their plan has only the cluster.  Its faults
 * are aimed while it runs (bench/faults/aim.h), and the commands that were given make a plan like
 * any other.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/faults/schedule_draw.h"
#include "core/base/node.h"
#include "core/election/config.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/trace/command.h"
#include "core/trace/header.h"

/* Unless the options give a time, faults continue for as long as this many recoveries take. */
#define PLAN_DEFAULT_RECOVERIES 10

/* Sets of quorum policies. */
enum {
    BY_ACTIVE = 1 << QUORUM_ACTIVE,
    BY_QUORUM = BY_ACTIVE | 1 << QUORUM_MAJORITY,
    BY_ALL = BY_QUORUM | 1 << QUORUM_NONE,
};

/* symbol, name, policies, what is drawn.  `none` counts whatever returns, so it survives only
 * faults that hide no live node.  Any change here changes the plan of every seed. */
#define FAULT_KINDS(X)                                                                             \
    X(CRASH, "crash", BY_ALL, "kill, and revive unless the quorum is `none`")                      \
    X(PAUSE, "pause", BY_QUORUM, "pause and resume")                                               \
    X(BEFORE_WRITE, "before-write", BY_QUORUM,                                                     \
      "a leader pauses between checking its lease and writing")                                    \
    X(PARTITION, "partition", BY_QUORUM, "partition and heal")                                     \
    X(ISOLATE, "isolate", BY_QUORUM, "isolate and heal")                                           \
    X(CUT, "cut", BY_QUORUM, "links cut one way or both, healed one by one or all")                \
    X(HALF, "half", BY_QUORUM, "links stay cut one way, but a quorum is connected")                \
    X(DELAY, "delay", BY_ALL, "extra delays up to the vote timeout")                               \
    X(LOSS, "loss", BY_QUORUM, "messages are lost")                                                \
    X(DUPLICATE, "duplicate", BY_ALL, "messages are delivered twice")                              \
    X(REORDER, "reorder", BY_QUORUM, "messages are reordered")                                     \
    X(DRIFT, "drift", BY_ALL, "clocks run as fast or slow as --drift allows")                      \
    X(RESIGN, "resign", BY_ALL, "the leader resigns")

enum fault_kind {
#define X(symbol, name, policies, help) FAULT_##symbol,
    FAULT_KINDS(X)
#undef X
    FAULT_KIND_COUNT
};

/* A command, and when it is given. */
struct fault {
    int64_t at_us;
    bool at_leader; /* hits the leader, if there is one then, in place of command.who */
    bool cure;      /* ends the faults: shrinking keeps it */
    struct command command;
};

enum { FAULTS_MAX = 190, PLAN_CURES_MAX = 10 };

struct plan_options;

/* What shrinking has left of the schedules of a seed.  All zero: they are whole. */
struct aimed_part {
    uint8_t skipped;   /* so many schedules at the beginning */
    uint64_t dropped;  /* a bit for each fault of the next one */
    uint8_t variation; /* others draw other lengths, and other nodes of those that suit */
};

/* How far a run has got in those schedules. */
struct aim_progress {
    int schedule; /* the index of the last one that it has begun */
    int faults;   /* so many of the first one that was not skipped may have struck */
};

struct fault_plan {
    uint64_t seed;
    struct elect_config config;
    uint8_t ring[NODES_MAX]; /* the order of the nodes */
    uint8_t nodes_min;       /* shrinking leaves at least so many */
    uint32_t kinds;          /* a bit for each enum fault_kind that is on */
    bool shuffle;            /* see struct sim */
    bool as_done; /* the commands as they were carried out: none is aimed, and none is added */
    int64_t calm_us, end_us;
    const struct programs *programs;  /* borrowed; NULL: the built-in election */
    int64_t max_outage_us;            /* 0: any */
    const struct plan_options *aimed; /* borrowed, if its faults are aimed, or were; else NULL */
    struct aimed_part part;
    bool leaves_faults; /* its cures repair neither cuts nor crashes */
    uint16_t count;
    struct fault fault[FAULTS_MAX]; /* in the order of time */
};

/* What all seeds of a sweep have in common. */
struct plan_options {
    uint8_t nodes_min, nodes_max;
    enum quorum_policy policy;
    struct timers timers; /* for timers_derive() */
    struct rule_set broken;
    int64_t faults_us;               /* how long faults go on; 0: ten recoveries, or a schedule */
    const struct programs *programs; /* borrowed; NULL: the built-in election */
    int64_t max_outage_us;           /* 0: any */

    /* Only for programs, whose faults are aimed. */
    struct program_profile profile;
    const char *const *messages; /* borrowed: JSON bodies to `tell` programs */
    int message_count;
    bool leaves_faults; /* the last cuts and crashes of a run are never repaired */
};

/* Draws the plan of a seed.  The same options and seed always give the same plan.  If its faults
 * are to be aimed, it borrows the options.  The run ends late enough after the recovery to show
 * that the leader lasts. */
void plan_draw(struct fault_plan *self, const struct plan_options *options, uint64_t seed);

/* Adds, at calm_us, the commands that end the faults of programs: all, unless it `leaves_faults`.
 */
void plan_add_cures(struct fault_plan *self);

/* Removes a node from the plan, keeping the other faults and the timers; later nodes move up a
 * name.  Returns false, and changes nothing, if the ring is as small as it may be. */
bool plan_without_node(struct fault_plan *self, uint8_t removed);

/* How long after calm_us there must be a leader, by L1 (recovery).  Lasting cuts make it longer,
 * and so does `quorum active`, whose list of members may have to change once for each node. */
int64_t plan_recovery_us(const struct fault_plan *self);

/* The header for a trace of this plan; `program` is the name of the program that writes it. */
struct trace_header plan_header(const struct fault_plan *self, const char *program);
