/* Tests the parts that a real system adds to the report of a run. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/time.h"
#include "core/network/make_event.h"
#include "report/document.h"
#include "report/plot.h"
#include "report/plot_svg.h"
#include "report/plot_text.h"
#include "report/reproduce.h"
#include "report/run_record.h"
#include "report/timeline.h"
#include "systems/subject/report/configuration_report.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"
#include "unit/test.h"
#include "core/trace/event.h"
#include "core/trace/header.h"

/* Returns the height of the bar for a second in which three nodes report 50 writes. */
static int drawn_writes(bool has_external_client) {
    struct trace_header header = { .subject = &subject_system, .cluster.node_count = 3 };
    system_setup(&header)->has_external_client = has_external_client;
    struct run_record *record = run_record_new(&header);
    assert_non_null(record);

    struct event event;
    system_event_init(&event, US_PER_S, SYSTEM_EVENT_ACKNOWLEDGED, 0);
    event.span_from_us = 50 * US_PER_MS;
    event.span_until_us = 950 * US_PER_MS;
    system_event(&event)->write_count = 50;
    run_record_handle_event(record, &event);

    const struct plot plot = { .window = { &record->timeline, 0, US_PER_S } };
    const int writes = (int)plot_write_rate(&plot, US_PER_S, 0).acknowledged;
    run_record_free(record);
    return writes;
}

TEST(a_bar_has_space_for_the_writes_of_the_external_client) {
    assert_int_equal(drawn_writes(false), 30);
    assert_int_equal(drawn_writes(true), 40);
}

static void put_app(struct run_record *record, enum system_event_kind kind, int64_t t_us,
                    uint32_t count) {
    struct event event;
    system_event_init(&event, t_us, kind, NODE_NONE);
    system_event(&event)->printed_us = t_us;
    system_event(&event)->app_count = count;
    run_record_handle_event(record, &event);
}

/* Records 20 s in which the application succeeds `count` times every gap_ms, and then 20 s in which
 * it succeeds half as often, and fails ten times as often. */
static struct run_record *record_app(int gap_ms, uint32_t count) {
    struct trace_header header = { .subject = &subject_system, .cluster.node_count = 3 };
    system_setup(&header)->has_app = true;
    struct run_record *record = run_record_new(&header);
    assert_non_null(record);

    for (int64_t t_us = 0; t_us < 40 * US_PER_S; t_us += gap_ms * US_PER_MS) {
        const bool is_degraded = t_us >= 20 * US_PER_S;
        if (t_us == 20 * US_PER_S) {
            struct event ready;
            make_event(&ready, t_us, EVENT_READY, NODE_NONE);
            run_record_handle_event(record, &ready);
            put_app(record, SYSTEM_EVENT_APP_STATUS, t_us, 0);
        }

        put_app(record, SYSTEM_EVENT_APP_SERVED, t_us + 1, is_degraded ? count / 2 : count);
        if (is_degraded)
            put_app(record, SYSTEM_EVENT_APP_ERROR, t_us + 1, 10 * count);
    }

    run_record_finish(record, 40 * US_PER_S);
    return record;
}

TEST(the_application_is_plotted_with_its_baseline_and_its_errors) {
    struct run_record *record = record_app(100, 2);
    const struct timeline_window window = { &record->timeline, 0, 40 * US_PER_S };
    char *page;
    size_t bytes;
    FILE *out = open_memstream(&page, &bytes);
    assert_non_null(out);
    plot_text_write_block(out, window);
    plot_svg_write_figure(out, window);
    fclose(out);

    FOR_EACH (part, "app ok/s ████", "██▄▄▄▄", "-    errors/s      ",
              "up to 20 app ok/s (baseline: 20)", "up to 200 errors/s", "<rect class=\"successes\"",
              "<rect class=\"errors\"", "its baseline, 20 per second")
        EXPECT_TEXT(strstr(page, part) != NULL ? part : page, part);
    free(page);
    run_record_free(record);
}

TEST(no_bar_of_a_sparse_application_is_empty_by_chance) {
    struct run_record *record = record_app(1000, 2);
    const struct plot plot = { .window = { &record->timeline, 0, 40 * US_PER_S }, .columns = 800 };
    struct plot_series series[SERIES_COUNT];
    assert_int_equal(plot_app_series(&plot, 4, series), SERIES_COUNT);

    for (int64_t t_us = 0; t_us < 40 * US_PER_S; t_us += 250 * US_PER_MS)
        assert_int_equal((int)(plot_app_rate(&plot, &series[0], t_us) + 0.5),
                         t_us < 20 * US_PER_S ? 2 : 1);

    /* A long run merges the bins. */
    timeline_add_app_count(&record->timeline, SERIES_ERRORS, 1000000 * US_PER_S, 1);
    assert_int_equal(record->timeline.bin[0].app[SERIES_SUCCESSES], 60);
    run_record_free(record);
}

TEST(the_scenario_that_repeats_a_run_explains_its_failover_and_has_no_ring) {
    struct trace_header header = { .subject = &subject_system, .cluster.node_count = 3 };
    *system_setup(&header) =
        (struct system_setup){ .system_version = "Toy 1.0", .failover_us = US_PER_S };
    struct run_record *record = run_record_new(&header);
    assert_non_null(record);

    struct document document = {};
    reproduce_add_recorded(&document, record);
    const char *code = document.first->next->text;
    assert_non_null(strstr(code, "\nfailover 1s # This is the time allowed for a failover"));
    assert_null(strstr(code, "\nfailover 1s\n"));
    assert_null(strstr(code, "\nring "));

    document_free(&document);
    run_record_free(record);
}

TEST(a_note_with_non_ascii_text_ends_with_its_line) {
    struct trace_header header = { .subject = &subject_system, .cluster.node_count = 3 };
    system_setup(&header)->assignment =
        (struct config_assignment){ .same_identity = "AB\tidentité\nBC\tname\n" };
    struct run_record *record = run_record_new(&header);
    assert_non_null(record);

    struct document document = {};
    configuration_add_tables(&document, record);
    assert_string_equal(document.first->text, "A and B have the same `identité` in your files, and "
                                              "keep it in the test. It should be unique.");
    EXPECT_TEXT(document.first->next->text, "B and C have the same `name` [...]");

    document_free(&document);
    run_record_free(record);
}
