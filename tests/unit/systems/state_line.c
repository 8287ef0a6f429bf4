/* Tests how the line of a node's `state` command is read. */
#include "systems/node/state_line.h"

#include "core/trace/term.h"
#include "systems/subject/system_subjects.h"

#include "unit/test.h"

static struct host host;
static char error[EVENT_TEXT_BYTES];

static void put(struct event_sink *sink, const struct event *event) {
    assert_int_equal(event->kind, EVENT_ERROR);
    text_copy(error, sizeof error, event->detail);
}

/* Prints the parts of a line of A, or else the error. */
static void parse(const char *input, struct text *out) {
    static const struct trace_header header = {
        .subject = &subject_system, .cluster = { .node_count = 3, .next = { 1, 2, 0 } }
    };
    static struct event_sink sink = { put };
    host_init(&host, &header, "", NULL);
    host.sim.network.sink = &sink;
    error[0] = '\0';

    struct state_line line;
    assert_true(state_line_parse(&host, 0, text_temp(" %s", input), &line));
    if (error[0] != '\0') {
        text_append(out, error);
        return;
    }

    text_append(out, state_line_role(&line));
    if (line.term != TERM_NONE)
        text_appendf(out, ", term %u", line.term);
    if (line.leader != NODE_NONE)
        text_appendf(out, ", follows %s", node_name(line.leader));
    if (line.has_position)
        text_appendf(out, ", at %s", short_count(line.position).data);
    if (!set_is_empty(line.voters))
        text_appendf(out, ", voters %s", short_set(line.voters).data);
}

TEST(a_master_or_a_primary_is_a_leader) {
    SCRIPT(parse, "master       => leader\n"
                  "Primary 5    => leader, term 5\n"
                  "replica - B  => replica, follows B\n");
}

TEST(a_position_is_a_whole_number) {
    SCRIPT(parse, "follower 1 B position=70      => follower, term 1, follows B, at 70\n"
                  "leader 1 A position=0/16B3748 => A's state has a position that is not a whole "
                  "number; expected ROLE [TERM [LEADER]] position=1234\n");
}

TEST(a_voter_is_the_name_or_the_address_of_a_node) {
    SCRIPT(parse, "leader position=7 voters=A,10.77.0.2 => leader, at 7, voters A B\n"
                  "leader 1 A voters=A,Z => A's state names the voter `Z`, which is not a node; "
                  "expected ROLE [TERM [LEADER]] voters=A,B,C\n");
}
