/* A fault is called idle exactly if no impact can be its own. */
#include "core/trace/state_fold.h"
#include "systems/subject/checker/ineffective_faults.h"
#include "systems/subject/subjects.h"
#include "systems/subject/trace/events.h"

#include "core/trace/state.h"
#include "systems/subject/trace/impact.h"

#include "unit/test.h"
#include "unit/trace_fixture.h"

static struct state cluster;
static struct idle_faults faults;

static void fold(const struct event *event) {
    idle_faults_event(&faults, &cluster, event);
    state_event(&cluster, event);
}

/* Beside the lines of the rig: `idle`, and `impact NODE NAME`. */
static void play(const char *line, struct text *out) {
    line = take_time(line);
    if (text_equal(line, "idle")) {
        idle_faults_describe(&faults, trace.now_us, out);
        text_add(out, out->length == 0 ? "none" : "");
    } else if (text_starts(line, "impact ")) {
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
    faults = (struct idle_faults){ .count = 0 };
    STORY(play, "0 ABC starts\n");
}

TEST(a_disk_fault_is_idle_until_a_call_of_its_own_node_meets_it) {
    begin();
    STORY(play, "1000 disk A full\n"
                "2000 idle => none\n"
                "3000 impact B calls-failed\n"
                "3000 impact A packets-dropped\n"
                "3000 idle => warning: `disk A full` was not seen to hold up or fail [...]\n"
                "9000 impact A calls-failed\n"
                "9000 disk A works\n"
                "20000 idle => none\n");
}

TEST(a_count_may_come_just_after_the_fault_but_that_of_a_later_fault_is_not_its_own) {
    begin();
    STORY(play, "1000 disk A slow 1s\n2000 disk A works\n2900 impact A calls-held\n"
                "5000 idle => none\n"
                "5000 cut A > B\n6000 heal\n9000 isolate A\n9100 impact A packets-dropped\n"
                "12000 idle => warning: `cut A > B` was not seen to drop any packet between "
                "nodes, so it may have tested nothing\n"
                "12000 disk C fails\n"
                "14000 idle => warning: `cut A > B` [...]; likewise 1 later fault\n");
}

TEST(a_blocked_port_is_idle_until_a_packet_to_or_from_its_node_is_dropped) {
    begin();
    STORY(play, "1000 block A port 2381\n"
                "3000 idle => warning: `block A port 2381` was not seen to drop [...]\n"
                "4000 impact B packets-dropped\n"
                "4000 idle => none\n");
}
