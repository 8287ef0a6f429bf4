/* Tests that each line of an incident summary is true at its time, and that a shortened summary
 * keeps the important lines. */
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/incident.h"
#include "core/describe/incident_text.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "core/trace/subject.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_state.h"

#include "unit/trace_fixture.h"

static struct state seen;
static struct incident incident;

static void put(const struct event *event) {
    incident_handle_event(&incident, &seen, event);
    state_apply_event(&seen, event);
}

/* Accepts the lines of trace_fixture.h, and also `lost N` (loses N writes), `incident` (prints the
 * steps with their times in ms) and `rows N` (prints the brief steps that fit in N rows). */
static void step(const char *text, struct text *out) {
    const char *line = consume_time(text);
    if (text_starts_with(line, "lost ")) {
        struct event event = blank_system_event(SYSTEM_EVENT_LOST, A);
        system_event(&event)->write_count = (uint32_t)strtoul(line + strlen("lost "), NULL, 10);
        const struct subject *subject = seen.subject;
        seen.subject = &subject_system; /* only this subject reports lost writes */
        incident_handle_event(&incident, &seen, &event);
        seen.subject = subject;
        return;
    }

    const bool brief = text_starts_with(line, "rows ");
    if (!brief && !text_equal(line, "incident")) {
        put_line(line);
        return;
    }

    int index[INCIDENT_STEPS_MAX];
    const int rows = brief ? (int)strtol(line + strlen("rows "), NULL, 10) : INCIDENT_STEPS_MAX;
    const struct incident shown = incident_condense(&incident, rows, -1, index);
    for (int i = 0; i < shown.count; i++) {
        text_appendf(out, "%s%d ", i > 0 ? "; " : "", (int)(shown.steps[i].t_us / US_PER_MS));
        incident_step_describe(&shown.steps[i], brief ? INCIDENT_BRIEF : INCIDENT_SHORT, out);
    }
}

/* Three programs, of which A leads steadily. */
static void a_leads(void) {
    trace_begin_programs(put);
    trace.header.cluster.timers.vote_timeout_us = MS(330);
    state_init(&seen, &trace.header);
    incident_init(&incident);
    SCRIPT(step, "0 ABC start\n"
                 "10 A leads term 1\n"
                 "20 BC follow A\n");
}

TEST(a_late_follower_has_a_line_of_its_own) {
    a_leads();
    SCRIPT(step, "1000 isolate A\n"
                 "1300 B leads term 2\n"
                 "1400 C is follower in term 2\n"
                 "1400 C follows B\n"
                 "9000 heal\n"
                 "9100 A is follower\n"
                 "9100 A follows B\n"
                 "incident => 1000 partition: A | BC; 1300 B leads term 2; "
                 "1300 A and B claim to lead; 1400 C follows B; 9000 all links are healed; "
                 "9100 A steps down; 9100 A follows B\n");
    a_leads();
    SCRIPT(step, "1000 isolate A\n"
                 "1300 B leads term 2\n"
                 "1400 C follows B\n"
                 "9000 A follows B\n"
                 "incident => [...] 1400 C follows B; 9000 A follows B\n");
}

TEST(a_joined_line_has_the_time_of_its_last_part) {
    a_leads();
    SCRIPT(step, "1000 A stops\n"
                 "1040 B stops\n"
                 "incident => 1040 A and B are killed\n"
                 "1200 C stops\n"
                 "incident => 1040 A and B are killed; 1200 C is killed\n");
}

TEST(messages_that_are_held_back_are_not_reported_as_a_cut) {
    a_leads();
    SCRIPT(step,
           "1000 hold C A\n"
           "1000 hold C B\n"
           "incident => 1000 messages to and from C are held\n"
           "1010 heal A > C\n"
           "1010 heal B > C\n"
           "1020 heal\n"
           "incident => [...]; 1010 messages to C are released; 1020 messages from C are released\n"
           "rows 3 => 1000 held: to/from C; 1010 released: to C; 1020 released: from C\n");
}

TEST(held_links_are_named_by_their_ends_if_they_have_some_in_common) {
    a_leads();
    SCRIPT(step, "1000 hold A > C\n"
                 "1010 hold A > B\n"
                 "1010 hold C > A\n"
                 "1020 heal\n"
                 "incident => 1000 messages from A to C are held back; "
                 "1010 messages on A>B and C>A are held; 1020 messages on A>B,A-C are released\n");
}

TEST(holds_and_cuts_of_one_instant_have_one_line_each) {
    a_leads();
    SCRIPT(step,
           "1000 hold C > A\n"
           "1000 cut A > C\n"
           "1000 hold C > B\n"
           "1000 cut B > C\n"
           "1010 heal A C\n"
           "1010 heal B C\n"
           "incident => 1000 all messages from C are held back; 1000 one-way cuts: A>C and B>C; "
           "1010 all links are healed; 1010 messages from C are released\n");
}

TEST(a_heal_that_is_undone_in_the_same_instant_has_no_line) {
    a_leads();
    SCRIPT(step,
           "1000 hold B > C\n"
           "1010 heal B > C\n"
           "1010 cut B > C\n"
           "1020 heal B > C\n"
           "1020 hold B > C\n"
           "incident => 1000 messages from B to C are held back; "
           "1010 held messages from B to C are lost; 1020 messages from B to C are held back\n");
}

TEST(a_heal_that_has_let_a_message_through_keeps_its_line) {
    a_leads();
    SCRIPT(step,
           "1000 hold B > C\n"
           "1000 B sends to C\n"
           "1010 heal\n"
           "1010 C gets from B\n"
           "1010 cut B > C\n"
           "incident => [...]; 1010 messages from B to C are released; 1010 one-way cut: B>C\n");
}

TEST(a_partition_releases_the_messages_within_its_sides) {
    a_leads();
    SCRIPT(step, "1000 hold A B\n"
                 "1010 partition A B | C\n"
                 "incident => [...]; 1010 partition: AB | C; 1010 messages on A-B are released\n");
}

TEST(a_candidate_keeps_the_term_of_its_time) {
    a_leads();
    SCRIPT(step, "1000 A stops\n"
                 "1400 C is candidate in term 2\n"
                 "incident => 1000 A is killed: it led term 1; 1400 C is a candidate in term 2\n"
                 "5000 C is candidate in term 121\n"
                 "6000 B is candidate in term 122\n"
                 "incident => 1000 A is killed: it led term 1; 1400 C is a candidate in term 2; "
                 "5000 C is a candidate for the 2nd time; "
                 "6000 B is a candidate in term 122\n");
}

TEST(a_second_leader_is_listed_before_the_violation_that_it_causes) {
    a_leads();
    SCRIPT(step, "1000 A stops\n"
                 "1400 C is candidate in term 1\n");

    consume_time("1500 ");
    struct event violation = blank_event(EVENT_VIOLATION, NODE_NONE);
    violation.property = PROPERTY_ELECTION_SAFETY;
    incident_handle_event(&incident, &seen, &violation);
    SCRIPT(step, "1500 C leads term 1\n");

    assert_int_equal(incident.steps[incident.count - 2].kind, INCIDENT_LEAD);
    assert_int_equal(incident.steps[incident.count - 1].kind, INCIDENT_VIOLATION);
}

TEST(a_later_fault_does_not_change_the_line_of_an_earlier_one) {
    a_leads();
    SCRIPT(step, "900 A stops\n"
                 "1000 cut A B\n"
                 "1200 cut A C\n"
                 "incident => [...] 1000 link A-B is cut; 1200 partition: A | BC\n");
}

TEST(lost_writes_are_counted_as_of_their_time) {
    a_leads();
    SCRIPT(step, "1000 A stops\n"
                 "1100 lost 3\n"
                 "1400 B leads term 2\n"
                 "1400 lost 4\n"
                 "incident => 1000 A is killed: it led term 1; 1400 B leads term 2; 1400 7 "
                 "acknowledged writes lost\n");
}

TEST(an_old_leader_that_cannot_commit_is_no_split_brain) {
    a_leads();
    SCRIPT(step, "1000 isolate A\n"
                 "1300 B leads term 2\n"
                 "2400 C follows B\n"
                 "incident => 1000 partition: A | BC; 1300 B leads term 2; "
                 "1300 A and B claim to lead; 2400 C follows B\n");
}

/* The client of a real system reports that `node` acknowledged writes in this time. */
static void acknowledge(uint8_t node, int from_ms, int until_ms) {
    consume_time(text_temp("%d ", until_ms + 100));
    struct event event = blank_system_event(SYSTEM_EVENT_ACKNOWLEDGED, node);
    system_event(&event)->by_leader = true;
    system_event(&event)->write_count = 10;
    event.span_from_us = MS(from_ms);
    event.span_until_us = MS(until_ms);
    put(&event);
}

TEST(with_clients_a_split_brain_begins_when_both_leaders_acknowledge_writes) {
    a_leads();
    seen.subject = &subject_system;
    system_state(&seen)->has_clients = true;
    SCRIPT(step, "1000 isolate A\n"
                 "1300 B leads term 2\n");
    acknowledge(A, 20, 2000);
    SCRIPT(step, "incident => [...] 1300 A and B claim to lead\n");

    acknowledge(B, 2400, 3000);
    SCRIPT(step, "incident => [...] 1300 A and B claim to lead\n");

    acknowledge(A, 2100, 3100);
    acknowledge(B, 3100, 4000);
    SCRIPT(step, "incident => [...] 1300 A and B claim to lead; 2400 split brain: A and B lead\n");
}

TEST(an_unresponsive_leader_is_not_reported_as_stepping_down) {
    a_leads();
    seen.subject = &subject_system;
    SCRIPT(step, "1000 isolate A\n"
                 "4000 A is unknown\n"
                 "incident => 1000 partition: A | BC; 4000 A stops answering\n");
}

TEST(a_short_summary_keeps_the_fault_the_new_leader_and_the_damage) {
    a_leads();
    SCRIPT(step, "900 A leads term 1 until 99000\n"
                 "1000 isolate A\n"
                 "1200 B is candidate in term 2\n"
                 "1300 B leads term 2 until 99000\n"
                 "1400 C follows B\n"
                 "rows 3 => 1000 partition A|BC; 1300 B leads term 2; 1300 split brain\n"
                 "9000 heal\n"
                 "9100 A is follower\n"
                 "9100 A follows B\n"
                 "9200 lost 134\n"
                 "rows 3 => 1000 partition A|BC; 1300 B leads: split brain; 9200 134 writes lost\n"
                 "rows 5 => 1000 partition A|BC; 1300 B leads term 2; 1300 split brain; "
                 "9000 links are healed; 9200 134 writes lost\n");
}

/* Sets up a real system whose incident continues after a first, harmless failover. */
static void b_has_replaced_a(void) {
    a_leads();
    seen.subject = &subject_system;
    seen.cluster.timers.vote_timeout_us = MS(35000);
    system_state(&seen)->has_clients = true;
    SCRIPT(step, "1000 A stops\n"
                 "1300 B leads term 2\n"
                 "1500 A starts\n");
}

TEST(a_short_summary_blames_the_fault_before_the_failure) {
    b_has_replaced_a();
    SCRIPT(step, "2000 isolate B\n"
                 "2300 C leads term 3\n");
    acknowledge(B, 1400, 3000);
    acknowledge(C, 2400, 3000);
    acknowledge(B, 3100, 4000);
    acknowledge(C, 3100, 4000);
    SCRIPT(step, "5000 heal\n"
                 "5100 B is follower\n"
                 "5150 C pauses\n"
                 "5200 lost 532\n"
                 "rows 4 => 2000 partition [...]; 2300 C leads term 3; 2400 split brain; "
                 "5200 532 writes lost\n");
}

TEST(a_short_summary_keeps_a_fault_that_did_not_affect_the_leader) {
    b_has_replaced_a();
    SCRIPT(step, "2000 C stops\n"
                 "2500 C starts\n"
                 "3000 lost 7\n"
                 "rows 3 => 1000 A is killed; 2000 C is killed; 3000 7 writes lost\n");
}

TEST(a_short_summary_never_reads_as_a_longer_failover) {
    a_leads();
    SCRIPT(step, "1000 C pauses\n"
                 "1300 A stops\n"
                 "1350 C resumes\n"
                 "1400 B leads term 2\n"
                 "1400 C is candidate in term 3\n"
                 "9000 B is follower\n"
                 "9000 C leads term 9\n"
                 "rows 2 => 1300 A is killed; 1400 B leads term 2\n");
}

TEST(an_incident_that_overflows_keeps_its_first_new_leader) {
    a_leads();
    SCRIPT(step, "900 A leads term 1 until 99000\n"
                 "1000 isolate A\n"
                 "1300 B leads term 2 until 99000\n");
    for (int i = 0; i < INCIDENT_STEPS_MAX; i++)
        SCRIPT(step, text_temp("%d C %s", 2000 + 200 * i, i % 2 == 0 ? "pauses" : "resumes"));

    SCRIPT(step, "rows 3 => 1000 partition A|BC; 1300 B leads term 2; 1300 split brain\n");
}

TEST(a_short_summary_keeps_causes_before_effects) {
    a_leads();
    SCRIPT(step, "1000 delay 20ms A > B\n"
                 "1200 A stops\n"
                 "1300 tell C {\"type\":\"stand\"}\n"
                 "1310 C is candidate in term 2\n"
                 "1400 B is candidate in term 3\n"
                 "1450 loss 5\n"
                 "1500 B leads term 3\n"
                 "rows 5 => 1000 delay 20 ms A>B; 1200 A is killed; 1300 tell C stand; "
                 "1450 loss 5%; 1500 B leads term 3\n");
}

TEST(a_second_leader_is_called_a_split_brain_only_if_that_has_begun) {
    a_leads();
    seen.subject = &subject_system;
    system_state(&seen)->has_clients = true;
    SCRIPT(step, "1000 isolate A\n"
                 "1300 B leads term 2\n");
    acknowledge(A, 20, 2000);
    acknowledge(B, 2400, 3000);
    SCRIPT(step, "3100 C follows B\n");
    acknowledge(A, 2100, 3100);
    acknowledge(B, 3100, 4000);
    SCRIPT(step, "incident => [...] 2400 split brain: A and B lead; 3100 C follows B\n"
                 "rows 2 => 1000 partition A|BC; 1300 B leads, as does A\n");
}

TEST(links_that_leave_a_way_across_are_no_partition) {
    a_leads();
    SCRIPT(step, "1000 cut A > C\n"
                 "1000 cut B > C\n"
                 "incident => 1000 one-way cuts: A>C and B>C\n"
                 "1200 cut C > A\n"
                 "1200 cut C > B\n"
                 "1300 heal A C\n"
                 "incident => 1000 one-way cuts: A>C and B>C; 1200 partition: AB | C; "
                 "1300 link A-C is healed\n");
}

TEST(a_crash_a_reset_and_an_empty_disk_are_reported_as_such) {
    a_leads();
    seen.subject = &subject_system;
    SCRIPT(step, "1000 reset A B\n"
                 "1000 reset C A\n"
                 "1200 crash A\n"
                 "1200 A stops\n"
                 "1300 wipe A\n"
                 "1400 A starts\n"
                 "incident => 1000 TCP reset on A-B and A-C; 1200 A crashes: it led term 1; 1400 A "
                 "starts with an "
                 "empty disk\n");
}

TEST(a_pulled_cable_and_a_full_disk_are_reported_as_such) {
    a_leads();
    seen.subject = &subject_system;
    SCRIPT(step,
           "1000 unplug A\n"
           "1200 cut A B\n"
           "1400 disk B full\n"
           "1500 disk B full\n"
           "1600 plug A B\n"
           "incident => 1000 A is unplugged: it led term 1; 1200 link A-B is cut; 1400 B's disk "
           "is full; 1600 A is plugged in\n");
}

TEST(a_brief_step_of_an_action_has_only_its_name) {
    a_leads();
    seen.subject = &subject_system;
    seen.ready_us = MS(20);

    struct event event = blank_system_event(SYSTEM_EVENT_ACTION, B);
    event.t_us = MS(1000);
    system_event(&event)->action_stage = ACTION_BEGAN;
    text_copy(event.custom_name, sizeof event.custom_name, "drain");
    put(&event);
    SCRIPT(step, "rows 3 => 1000 drain on B\n"
                 "incident => 1000 `drain` on B begins\n");
}

TEST(a_blocked_port_is_reported_once_and_so_is_its_end) {
    a_leads();
    seen.subject = &subject_system;
    SCRIPT(step, "1000 block B port 2380\n"
                 "1200 block B port 2380\n"
                 "1400 heal\n"
                 "incident => 1000 port 2380 is blocked on B; 1400 all links are healed\n");
}

TEST(a_shutdown_is_no_kill_and_a_real_system_is_back_when_it_has_a_role) {
    a_leads();
    seen.subject = &subject_system;
    SCRIPT(step, "1000 shutdown A\n"
                 "1200 A stops\n"
                 "1400 shutdown B\n"
                 "1600 kill B\n"
                 "1600 B stops\n"
                 "incident => 1000 A is asked to shut down; 1200 A has shut down; "
                 "1400 B is asked to shut down; 1600 B is killed\n"
                 "2000 AB start\n"
                 "2000 A is starting\n"
                 "2000 B is starting\n"
                 "3000 A is follower\n"
                 "incident => [...] 2000 A and B start again; 3000 A is back\n");
}

TEST(a_leader_is_not_reported_to_stay_before_anyone_can_have_noticed) {
    a_leads();
    SCRIPT(step, "1000 tell B {\"type\":\"stand\"}\n"
                 "1010 B is candidate in term 2\n"
                 "1015 A is follower in term 2\n"
                 "incident => 1000 B is told stand; 1010 B is a candidate in term 2; "
                 "1015 A steps down\n");
}

TEST(a_message_is_a_reason_only_for_what_happens_in_its_instant) {
    a_leads();
    SCRIPT(step, "1000 B sends #1 to A, type ask\n"
                 "1005 A gets #1 from B, type ask\n"
                 "1005 A is follower in term 2\n");
    assert_int_equal(incident.steps[incident.count - 1].reason, BECAUSE_OF_MESSAGE);

    a_leads();
    SCRIPT(step, "1000 B sends #1 to A, type ask\n"
                 "1005 A gets #1 from B, type ask\n"
                 "1006 A is follower in term 2\n");
    assert_int_equal(incident.steps[incident.count - 1].reason, BECAUSE_UNKNOWN);
}
