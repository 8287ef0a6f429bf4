/* When and how a leader failed. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "logs/analyse/analyzer.h"
#include "logs/analyse/contact.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"

/* When a leader failed. */
struct onset {
    struct span at;               /* on the clock of the member `contact->clock` */
    const struct entry *evidence; /* the most telling line, or NULL */
    int64_t noticed_us;           /* that member noticed it at least this much later */
    bool closed;                  /* a connection was closed at that time */
    bool assumed;                 /* some clocks are assumed to agree */
};

/* How it failed. */
struct diagnosis {
    enum ending ending;
    struct span back;         /* it runs or is heard again; TIME_NEVER: not in these logs */
    const struct entry *line; /* the evidence for `back`, or NULL */
    bool until_restart;       /* it is SILENT, and `line` is a start without a shutdown before it */
};

/* Dates a failure.  Needs a suspicion in `contact`, `own_report` or `won`.  Also narrows
 * analyzer->measured_timeout.
 *   own_report  the leader's line that it was paused or has lost contact, or NULL
 *   won         the line that shows that another member leads, or NULL
 *   until_us    the failure has begun by then */
struct onset failure_onset(struct analyzer *analyzer, const struct contact *contact,
                           const struct entry *own_report, const struct entry *won,
                           int64_t until_us);

/* DIED, PROBABLY_PAUSED, PARTITIONED, SILENT or REPLACED, judged by later lines; these may narrow
 * the onset.
 *   won      the line that shows that another member leads or that the failure is over, or NULL
 *   restart  the leader's next start if it has not stepped down before, or NULL */
struct diagnosis failure_diagnose(const struct analysis *analysis, const struct contact *contact,
                                  struct onset *onset, const struct entry *won,
                                  const struct entry *restart);
