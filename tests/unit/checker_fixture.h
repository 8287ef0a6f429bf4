/* A fixture that runs the checkers on hand-written traces (see trace_fixture.h).  Each line lists
 * the violations that it causes:
 *
 *     0 A wins term 1 until 100
 *     99 B wins term 2 => S2
 *
 * A violation is shown by the code of its property.  The line `details` prints the messages of the
 * latest violations, and `when` prints the start time of the last one.
 */
#pragma once

#include "core/base/text.h"
#include "core/checker/monitor.h"
#include "core/checker/violations.h"
#include "core/trace/event.h"
#include "core/trace/property.h"

#include "unit/trace_fixture.h"

#define LIVENESS                                                                                   \
    (1u << PROPERTY_RECOVERY | 1u << PROPERTY_FIRST_ELECTION | 1u << PROPERTY_STABILITY)

static struct monitor monitor;
static struct text *found;
static char details[VIOLATIONS_MAX * EVENT_TEXT_BYTES];
static int64_t violated_us; /* when the last violation began */

static inline void note_violation(struct event_sink *sink, const struct event *event) {
    static struct text details_text;
    if (event->kind != EVENT_VIOLATION || found == NULL)
        return;
    assert_true(event->t_us <= trace.now_us);
    violated_us = event_violation_start_us(event);
    if (found->length == 0)
        details_text = text_init(details, sizeof details);
    text_appendf(&details_text, "%s%s", found->length > 0 ? " | " : "", event->detail);
    text_appendf(found, "%s%s", found->length > 0 ? " " : "", property_code(event->property));
}

static inline void put_to_monitor(const struct event *event) {
    monitor_handle_event(&monitor, event);
}

/* Restarts the monitor with these properties and the current trace.header. */
static inline void check_from_start(uint32_t properties) {
    static struct event_sink sink = { note_violation };
    monitor_init(&monitor, &trace.header, &sink);
    monitor.checked_properties = properties;
}

static inline void check_line(const char *line, struct text *out) {
    found = out;
    line = consume_time(line);
    if (*line == '\0')
        monitor_check_deadlines(&monitor, trace.now_us);
    else if (text_equal(line, "details"))
        text_append(out, details);
    else if (text_equal(line, "when"))
        text_appendf(out, "%lld us", (long long)violated_us);
    else
        put_line(line);

    found = NULL;
}

/* Runs one line, formatted as by printf(). */
#define CHECK_LINE(...) SCRIPT(check_line, text_temp(__VA_ARGS__))
