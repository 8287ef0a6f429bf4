/* Tests the report of a subject without report hooks. */
#include "core/base/node.h"
#include "report/document.h"
#include "report/run_record.h"
#include "report/sections.h"
#include "unit/test.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"

static const struct subject toy = { .name = "toy" };
static const struct command_info jam = { .keyword = "jam",
                                         .help = "a link jams",
                                         .shape = SHAPE_PAIR };
static const struct trace_header header = { .subject = &toy,
                                            .cluster.node_count = 3,
                                            .programs.command = "toy" };

TEST(the_title_has_the_name_of_the_subject) {
    struct document document = {};
    sections_add_run_title(&document, &header);
    assert_string_equal(document.first->cell[0], "A test of toy");
    document_free(&document);
}

TEST(a_custom_fault_is_listed_with_its_help) {
    const struct event event = {
        .kind = EVENT_COMMAND,
        .node = NODE_NONE,
        .command = { .kind = COMMAND_CUSTOM, .custom_info = &jam, .from = 0, .to = 1 },
    };
    struct run_record *record = run_record_new(&header);
    assert_non_null(record);
    run_record_handle_event(record, &event);
    run_record_finish(record, 1);

    struct document document = {};
    sections_add_actions(&document, record);
    assert_string_equal(document.last->cell[1], "jam A B");
    assert_string_equal(document.last->cell[2], "a link jams.");
    document_free(&document);
    run_record_free(record);
}
