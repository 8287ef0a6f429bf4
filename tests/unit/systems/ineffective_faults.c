/* Tests that a fault is reported as ineffective exactly if no impact can be attributed to it. */
#include "core/trace/state_fold.h"
#include "systems/subject/checker/ineffective_faults.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/events.h"

#include "core/trace/state.h"
#include "systems/subject/trace/impact.h"

#include "unit/test.h"
#include "unit/trace_fixture.h"

static struct state cluster;
static struct ineffective_faults faults;

static void fold(const struct event *event) {
    ineffective_faults_handle_event(&faults, &cluster, event);
    state_apply_event(&cluster, event);
}

/* Accepts the lines of trace_fixture.h, `idle`, and `impact NODE NAME`. */
static void step(const char *line, struct text *out) {
    line = consume_time(line);
    if (text_equal(line, "idle")) {
        ineffective_faults_describe(&faults, trace.now_us, out);
        text_append(out, out->length == 0 ? "none" : "");
    } else if (text_starts_with(line, "impact ")) {
        struct event event =
            blank_system_event(SYSTEM_EVENT_IMPACT, (uint8_t)(line[strlen("impact ")] - 'A'));
        system_event(&event)->impact = (uint8_t)impact_by_name(line + strlen("impact A "));
        system_event(&event)->impact_count = 1;
        fold(&event);
    } else {
        put_line(line);
    }
}

static void begin(void) {
    trace_begin_programs(fold);
    trace.header.subject = &subject_system;
    state_init(&cluster, &trace.header);
    faults = (struct ineffective_faults){ .count = 0 };
    SCRIPT(step, "0 ABC starts\n");
}

TEST(a_disk_fault_is_ineffective_until_a_call_on_its_node_hits_it) {
    begin();
    SCRIPT(step, "1000 disk A full\n"
                 "2000 idle => none\n"
                 "3000 impact B calls-failed\n"
                 "3000 impact A packets-dropped\n"
                 "3000 idle => warning: `disk A full` did not appear to delay or fail [...]\n"
                 "9000 impact A calls-failed\n"
                 "9000 disk A works\n"
                 "20000 idle => none\n");
}

TEST(an_impact_counts_just_after_its_fault_but_not_if_it_belongs_to_a_later_fault) {
    begin();
    SCRIPT(step, "1000 disk A slow 1s\n2000 disk A works\n2900 impact A calls-held\n"
                 "5000 idle => none\n"
                 "5000 cut A > B\n6000 heal\n9000 isolate A\n9100 impact A packets-dropped\n"
                 "12000 idle => warning: `cut A > B` did not appear to drop any packet between "
                 "nodes, so it may have tested nothing\n"
                 "12000 disk C fails\n"
                 "14000 idle => warning: `cut A > B` [...]; the same applies to 1 later fault\n");
}

TEST(a_blocked_port_is_ineffective_until_a_packet_to_or_from_its_node_is_dropped) {
    begin();
    SCRIPT(step, "1000 block A port 2381\n"
                 "3000 idle => warning: `block A port 2381` did not appear to drop [...]\n"
                 "4000 impact B packets-dropped\n"
                 "4000 idle => none\n");
}
