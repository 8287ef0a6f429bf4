/* What a row of a survey knows beside its numbers: what its fault has touched, and what has become
 * of the old leader. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "systems/subject/trace/impact.h"

/* Of the node that led when the fault began. */
enum survey_fate {
    FATE_UNKNOWN,     /* none led */
    FATE_STAYED,      /* it has reported the role of leader all the time, and no other node has */
    FATE_LEADS_AGAIN, /* it leads, after it was away or another node has led */
    FATE_LEADS_TOO,   /* it claims to lead, and so does another node */
    FATE_BACK,        /* it takes part in another role */
    FATE_NOT_BACK,    /* it runs, but takes no part yet */
    FATE_DOWN,
};

struct survey_proof {
    struct impacts impacts;
    uint8_t old; /* that node, or NODE_NONE */
    enum survey_fate fate;
    int64_t fate_us;             /* since when that is so */
    char role[EVENT_WORD_BYTES]; /* its own word for its role, or "" */
    bool was_deposed;            /* private */
};

/* Call it at the first command of the fault. */
void survey_proof_begin(struct survey_proof *self, const struct state *state, uint8_t leader);
/* Takes each later event, after the state has. */
void survey_proof_event(struct survey_proof *self, const struct state *state,
                        const struct event *event);

/* The name of a fate in JSON, such as "leads-again"; static storage. */
const char *survey_fate_key(enum survey_fate fate);
/* Appends a sentence about the old leader, which is called `noun`, or nothing if its fate is not
 * known.  Times are told from origin_us, which `origin` names: "the repair". */
void survey_proof_describe_fate(const struct survey_proof *self, const char *noun,
                                const char *origin, int64_t origin_us, struct text *out);
