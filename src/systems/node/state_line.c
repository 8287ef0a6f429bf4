/* Turns what a state command prints into the state that a node program would report. */
#include "systems/node/state_line.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/network/network.h"
#include "core/trace/term.h"
#include "core/trace/voters.h"
#include "runtime/program/host.h"
#include "runtime/program/node_protocol.h"
#include "runtime/program/reported_state.h"
#include "systems/node/query.h"
#include "systems/subject/trace/events.h"

/* Removes a final word such as "voters=A,B,C" from `line` and returns the nodes that it lists.
 * Returns the empty set if there is no such word or it names an unknown node. */
static struct node_set strip_voters(struct host *host, uint8_t id, char *line) {
    static const char key[] = " voters=";
    struct node_set voters = SET_EMPTY;
    char *word = strstr(line, key), *rest = NULL;
    if (word == NULL)
        return SET_EMPTY;

    *word = '\0';
    for (char *name = strtok_r(word + strlen(key), ", \r", &rest); name != NULL;
         name = strtok_r(NULL, ", \r", &rest)) {
        const uint8_t node = query_find_node(host, name);
        if (node == NODE_NONE) {
            host_report_protocol_error(host, id, PROTOCOL_ERROR_FIELD,
                                       "'s state names the voter `%s`, which is not a node; "
                                       "expected ROLE [TERM [LEADER]] voters=A,B,C",
                                       text_excerpt(name, 40));
            return SET_EMPTY;
        }

        voters = set_with(voters, node);
    }

    return voters;
}

/* Removes a word such as "position=1234" from `line`, and stores its number in *out. */
static void strip_position(struct host *host, uint8_t id, char *line, struct state_line *out) {
    static const char key[] = " position=";
    char *word = strstr(line, key);
    if (word == NULL)
        return;

    const char *number = word + strlen(key);
    const size_t length = strcspn(number, " \r");
    out->has_position = text_parse_uint(number, length, &out->position);
    if (!out->has_position)
        host_report_protocol_error(host, id, PROTOCOL_ERROR_FIELD,
                                   "'s state has a position that is not a whole number; expected "
                                   "ROLE [TERM [LEADER]] position=1234");
    memmove(word, number + length, strlen(number + length) + 1);
}

/* Returns false unless the line is "exited status=N REASON". */
static bool parse_exit(const char *line, struct state_line *out) {
    static const char prefix[] = ROLE_NAME_EXITED " status=";
    line += strspn(line, " ");
    if (!text_starts_with(line, prefix))
        return false;

    char *reason;
    *out = (struct state_line){
        .role = ROLE_NAME_EXITED, .term = TERM_NONE, .leader = NODE_NONE, .has_exit_status = true
    };
    out->exit_status = (uint8_t)strtoul(line + strlen(prefix), &reason, 10);
    text_copy(out->exit_reason, sizeof out->exit_reason, reason + strspn(reason, " "));
    return true;
}

void state_line_emit_exit(struct host *host, uint8_t id, uint8_t status, const char *error) {
    struct event event;
    system_event_init(&event, host->sim.network.now_us, SYSTEM_EVENT_SERVER_EXIT, id);
    system_event(&event)->exit_status = status;
    text_copy(event.custom_text, sizeof event.custom_text, error);
    network_emit(&host->sim.network, &event);
}

bool state_line_parse(struct host *host, uint8_t id, const char *whole_line,
                      struct state_line *out) {
    if (parse_exit(whole_line, out))
        return true;

    const bool is_starting = text_equal(host->node[id].reported.role, ROLE_NAME_STARTING);
    char line[sizeof " " + STATE_LINE_BYTES_MAX]; /* it begins with a blank */
    char role[sizeof line], term[sizeof line] = "", leader[sizeof line] = "";
    if (!text_copy_exact(line, sizeof line, whole_line)) {
        host_report_protocol_error(host, id, PROTOCOL_ERROR_LINE,
                                   "'s state is too long: at most %d bytes", STATE_LINE_BYTES_MAX);
        return false;
    }

    *out = (struct state_line){ .term = TERM_NONE };
    strip_position(host, id, line, out);
    out->voters = strip_voters(host, id, line);

    const int word_count = sscanf(line, "%1001s %1001s %1001s", role, term, leader);
    if (word_count < 1 || (is_starting && text_equal(role, ROLE_NAME_UNKNOWN)))
        return false;

    text_copy(out->role, sizeof out->role, role);
    out->is_leader = strcasecmp(out->role, "leader") == 0 || strcasecmp(out->role, "master") == 0 ||
                     strcasecmp(out->role, "primary") == 0;
    out->has_leader = word_count == 3;
    out->leader = query_find_node(host, leader);

    /* The term is optional.  Our terms use the numbers from TERM_NAMED (2^31) on to pack a
     * number with a node's name, so a plain number that large is left out. */
    uint64_t number;
    if (text_parse_uint(term, strlen(term), &number) && number < TERM_NAMED)
        out->term = (uint32_t)number;
    return true;
}

bool state_line_emit_changes(struct host *host, uint8_t id, const struct state_line *line,
                             bool reports_leaders) {
    struct host_node *node = &host->node[id];
    const bool was_leader = reported_state_is_leader(&node->reported);
    const bool was_starting = text_equal(node->reported.role, ROLE_NAME_STARTING);
    const bool is_starting = text_equal(line->role, ROLE_NAME_STARTING);
    const bool is_responding = !is_starting && !text_equal(line->role, ROLE_NAME_UNKNOWN);

    struct parsed_line state = { .fields = STATE_HAS_ROLE,
                                 .leader = line->leader,
                                 .view.voters = line->voters };
    text_copy(state.role, sizeof state.role, state_line_role(line));
    if (line->term != TERM_NONE) {
        state.fields |= STATE_HAS_TERM;
        state.term = line->term;
    }

    /* Once any node has printed a LEADER, a line without one means "follows nobody", as does the
     * line of a node that is not responding.  Otherwise the leader is simply not reported.
     * host_handle_state() derives `names_no_leader` in ROLE events from node->has_reported_leader,
     * but never clears that flag.  Assign it here, because it must be cleared when "starting"
     * ends. */
    node->has_reported_leader = reports_leaders || !is_responding;
    if (node->has_reported_leader)
        state.fields |= STATE_HAS_LEADER;

    /* A node that is not responding keeps its last view of the voters. */
    if (is_responding)
        state.fields |= STATE_HAS_VOTERS;

    if (line->has_exit_status && !text_equal(node->reported.role, ROLE_NAME_EXITED))
        state_line_emit_exit(host, id, line->exit_status, line->exit_reason);
    host_handle_state(host, id, &state);
    return line->is_leader != was_leader || is_starting != was_starting;
}
