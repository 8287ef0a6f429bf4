/* Defaults for the subject's dashboard hooks. */
#include "tui/subject_tui.h"

#include "core/base/node.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/subject_trace.h"
#include "tui/draw/appearance.h"
#include "tui/draw/style.h"

const char *subject_phrase(const struct subject *subject, enum tui_phrase phrase) {
#define X(symbol, text) text,
    static const char *const defaults[] = { PHRASES(X) };
#undef X
    const char *custom = subject_tui_of(subject)->phrases[phrase];
    return custom != NULL ? custom : defaults[phrase];
}

/* Returns true if a running node reaches no working leader, or reports that it knows none.  That
 * includes a node that still follows a leader that is down. */
static bool is_leaderless(const struct state *state, uint8_t node, int64_t now_us) {
    if (!set_has(state_running(state), node))
        return false;

    const bool reports_leader = !state->subject->is_polled && !state->node[node].reports_no_leader;
    if (reports_leader && state_accepted_leader(state, node, now_us) == NODE_NONE)
        return true;

    for (uint8_t other = 0; other < state->cluster.node_count; other++) {
        if (state_status(state, other, now_us) == STATUS_LEADER &&
            set_has(state_component(state, other), node))
            return false;
    }
    return true;
}

struct node_appearance subject_node_appearance(const struct state *state, uint8_t node,
                                               int64_t now_us) {
    const struct subject_tui *tui = subject_tui_of(state->subject);
    const enum node_status status = state_status(state, node, now_us);
    struct node_appearance appearance = { .status = status,
                                          .appearance = appearance_of_status[status] };

    appearance.is_leaderless = !tui->hides_election && is_leaderless(state, node, now_us);
    if (appearance.is_leaderless && status == STATUS_FOLLOWER) {
        appearance.appearance.style = STYLE_WARN;
        appearance.appearance.glyph = "○";
    }

    if (tui->describe_node != NULL)
        tui->describe_node(state, node, now_us, &appearance);
    return appearance;
}

struct run_title subject_title(const struct trace_header *header, int cols) {
    const struct subject_tui *tui = subject_tui_of(header->subject);
    struct run_title title = { .product = "",
                               .command = header->programs.command,
                               .verdict_name = "" };

    if (tui->describe_title != NULL)
        tui->describe_title(header, cols, &title);
    return title;
}

struct glyph subject_glyph(const struct subject *subject, const struct event *event) {
    const struct glyph *glyphs = subject_tui_of(subject)->glyphs;
    if (event->kind != EVENT_CUSTOM || glyphs == NULL)
        return appearance_of_event(event);

    const struct glyph custom = glyphs[event->custom_info - subject_trace_of(subject)->events];
    return custom.symbol != NULL ? custom : appearance_of_event(event);
}
