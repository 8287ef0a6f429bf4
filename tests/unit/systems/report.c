/* What a real system adds to the report of a run. */
#include <string.h>

#include "core/base/time.h"
#include "report/document.h"
#include "report/plot.h"
#include "report/repeat.h"
#include "report/run_record.h"
#include "systems/subject/subjects.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/setup.h"
#include "unit/test.h"
#include "core/trace/event.h"
#include "core/trace/header.h"

/* Returns the height of the bar for a second in which three nodes report 50 writes. */
static int drawn_writes(bool has_outside_client) {
    struct trace_header header = { .subject = &subject_system, .elect.nodes = 3 };
    system_setup(&header)->has_outside_client = has_outside_client;
    struct run_record *record = run_record_new(&header);
    assert_non_null(record);

    struct event event;
    system_event_make(&event, US_PER_S, SYSTEM_EVENT_ACKNOWLEDGED, 0);
    event.span_from_us = 50 * US_PER_MS;
    event.span_until_us = 950 * US_PER_MS;
    system_event(&event)->write_count = 50;
    run_record_event(record, &event);

    const struct plot plot = { .window = { &record->timeline, 0, US_PER_S } };
    const int writes = (int)plot_rate(&plot, US_PER_S, 0).acknowledged;
    run_record_free(record);
    return writes;
}

TEST(a_bar_has_room_for_the_writes_of_the_outside_client) {
    assert_int_equal(drawn_writes(false), 30);
    assert_int_equal(drawn_writes(true), 40);
}

TEST(the_scenario_that_repeats_a_run_explains_its_failover_and_has_no_ring) {
    struct trace_header header = { .subject = &subject_system, .elect.nodes = 3 };
    *system_setup(&header) = (struct system_setup){ .system = "Toy 1.0", .failover_us = US_PER_S };
    struct run_record *record = run_record_new(&header);
    assert_non_null(record);

    struct document document = { 0 };
    repeat_add_recorded(&document, record);
    const char *code = document.first->next->text;
    assert_non_null(strstr(code, "\nfailover 1s # This is the time allowed for one"));
    assert_null(strstr(code, "\nfailover 1s\n"));
    assert_null(strstr(code, "\nring "));

    document_free(&document);
    run_record_free(record);
}
