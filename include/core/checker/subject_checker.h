/* The hooks through which a subject (system under test, trace/subject.h) checks its properties.
 *
 * The monitor itself checks only the channel and downtime limit properties.  The hooks add
 * violations to monitor->found and may store data in monitor->private_data.  A subject that only
 * adds a property needs no hooks; see subject.custom_properties.
 */
#pragma once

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

    /* Called after the monitor is initialized. */
    void (*init)(struct monitor *monitor);
    /* Check an event before and after it is applied to monitor->state. */
    void (*before_event)(struct monitor *monitor, const struct event *event);
    void (*after_event)(struct monitor *monitor, const struct event *event);
    /* Checks the deadlines up to now_us. */
    void (*handle_time)(struct monitor *monitor, int64_t now_us);
    /* Returns the interval in which machine load could have caused this violation, or
     * TIMED_FAILURE_CERTAIN. */
    struct timed_failure (*timed_failure)(const struct monitor *monitor,
                                          const struct event *violation);
    /* Implements monitor_viable_nodes(); required. */
    struct node_set (*viable_nodes)(const struct monitor *monitor);
    /* Returns true if machine load cannot explain the current outage, even if there are viable
     * nodes. */
    bool (*is_outage_certain)(const struct state *state);

    /* ---- end of the run ---- */

    /* These implement monitor_pending_until_us(), monitor_unchecked() and monitor_hint(). */
    int64_t (*pending_until_us)(const struct monitor *monitor, int64_t planned_end_us);
    struct unchecked (*unchecked)(const struct monitor *monitor, int64_t now_us);
    bool (*hint)(const struct monitor *monitor, struct text *out);
    /* Describes a violation of the property in this run, for the verdict.  Returns false, without
     * writing, to use the default text. */
    bool (*describe_violation)(enum property property, const struct summary *summary,
                               struct text *out);
    /* Writes a warning if faults have affected nothing by now_us, and so have tested nothing. */
    void (*describe_ineffective_faults)(const struct monitor *monitor, int64_t now_us,
                                        struct text *out);
};

/* Returns the subject's checker, or the matching built-in checker if it has none. */
static inline const struct subject_checker *subject_checker_of(const struct subject *subject) {
    if (subject->checker != NULL)
        return subject->checker;
    return subject->has_known_rules ? &election_checker_ops : &program_checker_ops;
}
