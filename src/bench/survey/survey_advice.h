/* A trial of a service in words: what happened, and what to change. */
#pragma once

#include "bench/survey/survey_trial.h"
#include "core/base/text.h"
#include "systems/subject/trace/state.h"

#define PATIENCE_ADVICE "to wait longer, give --set patience=DUR"

struct advice {
    struct text reason;   /* a clause on why it has failed */
    struct text remarks;  /* lines: what else was seen */
    struct text remedies; /* lines, each of which has the same words wherever it applies */
};

/* The trial must be over.  Of one that has passed there may be nothing to say. */
void advice_describe(const struct service_trial *trial, struct advice *out);
/* Adds what the last state of its run shows about fencing tokens and the store. */
void advice_describe_end(const struct service_trial *trial, const struct system_state *ended,
                         struct advice *out);
