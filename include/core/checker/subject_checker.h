/* How a subject is judged.
 *
 * The monitor itself checks S7 (channel) and O1 (downtime limit), and leaves the other properties
 * to these functions.  They add violations to monitor->found, and may keep data in monitor->own.  A
 * subject that only adds a property needs no such table: see subject.custom_properties.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/checker/busy_checker.h"
#include "core/checker/election_checker.h"
#include "core/checker/program_checker.h"
#include "core/checker/monitor.h"
#include "core/checker/unchecked.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"

struct subject_checker {
    /* ---- during the run ---- */

    /* Is called once the monitor is set up. */
    void (*begin)(struct monitor *monitor);
    /* Judge an event, before and after monitor->state has folded it. */
    void (*before)(struct monitor *monitor, const struct event *event);
    void (*after)(struct monitor *monitor, const struct event *event);
    /* Checks the deadlines up to now_us, against the state as it has been since the last event. */
    void (*time)(struct monitor *monitor, int64_t now_us);
    /* Returns the span of time in which a busy machine could have caused this violation.  It is
     * empty if the violation is certain. */
    struct timed_failure (*span)(const struct monitor *monitor, const struct event *violation);
    /* Does the present outage have a cause that machine load cannot explain? */
    bool (*is_outage_certain)(const struct state *state);

    /* ---- at its end ---- */

    /* These answer monitor_pending_until_us(), monitor_unchecked() and monitor_hint(). */
    int64_t (*pending_until_us)(const struct monitor *monitor, int64_t planned_end_us);
    struct unchecked (*unchecked)(const struct monitor *monitor, int64_t now_us);
    bool (*hint)(const struct monitor *monitor, struct text *out);
    /* Writes what a violation of the property means in this run, as the reason of the verdict.
     * Returns false, and writes nothing, if the usual words will do. */
    bool (*describe_violation)(enum property property, const struct summary *summary,
                               struct text *out);
    /* Writes a warning if faults have touched nothing by now_us, and so have tested nothing. */
    void (*describe_ineffective_faults)(const struct monitor *monitor, int64_t now_us,
                                        struct text *out);
};

/* Returns this part of a subject, or else the one of the two built-in ones that suits its traits.
 */
static inline const struct subject_checker *subject_checker_of(const struct subject *subject) {
    if (subject->checker != NULL)
        return subject->checker;
    return subject->has_known_rules ? &election_checker_ops : &program_checker_ops;
}
