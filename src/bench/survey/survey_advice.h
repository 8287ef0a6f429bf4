/* A trial of a service in words: what happened, and what to change. */
#pragma once

#include "bench/survey/survey_trial.h"
#include "core/base/text.h"

#define PATIENCE_ADVICE "to wait longer, give --set patience=DUR"

struct advice {
    struct text reason;   /* a clause on why it has failed */
    struct text remarks;  /* lines: what else was seen */
    struct text remedies; /* lines, each of which has the same words wherever it applies */
};

/* The trial must be over.  Of one that has passed there may be nothing to say. */
void advice_describe(const struct service_trial *trial, struct advice *out);
