/* What `explain` finds in a trace: who led when, the periods behind the four numbers, and the
 * faults.  Unlike a run_record it keeps all of them, exactly. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "runtime/threads/buffer.h"

/* How a lead ends: symbol, words */
#define TRACE_LEAD_ENDS(X)                                                                         \
    X(OPEN, "open")                                                                                \
    X(FENCED, "was fenced")                                                                        \
    X(SHUT_DOWN, "was shut down")                                                                  \
    X(EXITED, "exited by itself")                                                                  \
    X(IDLE, "stopped working")                                                                     \
    X(EXPIRED, "could not renew its lease")                                                        \
    X(KILLED, "was killed")                                                                        \
    X(PAUSED, "was paused")                                                                        \
    X(HUNG, "had to wait for its disk")                                                            \
    X(RESIGNED, "resigned")                                                                        \
    X(SILENT, "stopped answering")                                                                 \
    X(STEPPED_DOWN, "stepped down")

enum trace_lead_end {
#define X(symbol, words) TRACE_LEAD_##symbol,
    TRACE_LEAD_ENDS(X)
#undef X
};

/* A time in which a node could act as the leader, or in which a copy of a service worked. */
struct trace_lead {
    uint8_t node;
    uint32_t term;   /* or TERM_NONE */
    bool is_resumed; /* it began without an election */
    int64_t from_us;
    int64_t until_us;       /* TIME_NEVER while it is open */
    int64_t partitioned_us; /* when a partition last struck it, or TIME_NEVER */
    enum trace_lead_end end;
    char reason[128]; /* that the node gave for stepping down, or "" */
};

/* A failover, an outage or a split brain. */
struct trace_period {
    int64_t from_us, length_us;
    uint8_t old_leader, new_leader; /* of the first two; each may be NODE_NONE */
    bool is_open;                   /* of an outage: no leader came after it */
    struct node_set nodes;          /* of a split brain */
};

struct trace_fault {
    int64_t t_us;
    struct command command;
};

struct trace_account {
    struct summary_intervals intervals; /* first, so that its callback finds the rest */
    struct trace_header header;
    struct state state;
    struct summary summary; /* after trace_account_end() */
    bool is_of_service;
    bool is_cut_short;

    /* The rest is private. */
    struct buffer leads, periods[SUMMARY_TIMES], faults;
    struct node_set leaders;     /* those whose lead is open */
    size_t open_lead[NODES_MAX]; /* the index of each one's lead */
    struct node_set shut_down;   /* asked to shut down since their last start */
    struct node_set exited;      /* their program has ended by itself since then */
    bool lacks_memory;
};

/* Returns an empty account, or NULL without memory.  The header is copied. */
struct trace_account *trace_account_new(const struct trace_header *header);
/* Frees it.  NULL is allowed. */
void trace_account_free(struct trace_account *self);

/* Takes the next event. */
void trace_account_event(struct trace_account *self, const struct event *event);
/* Completes the account after the last event.  Returns false if memory has run out. */
bool trace_account_end(struct trace_account *self, bool is_cut_short);

/* Return a list in the order of time, and its length in *count. */
const struct trace_lead *trace_account_leads(const struct trace_account *self, size_t *count);
const struct trace_period *trace_account_periods(const struct trace_account *self,
                                                 enum summary_number number, size_t *count);
const struct trace_fault *trace_account_faults(const struct trace_account *self, size_t *count);

/* Adds how a lead ended, as the words after its node's name: "was killed". */
void trace_lead_describe_end(const struct trace_lead *lead, struct text *out);
