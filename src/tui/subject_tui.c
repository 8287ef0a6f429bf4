/* What the dashboard shows where a subject does not say otherwise. */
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
#define X(symbol, words) words,
    static const char *const usual[] = { PHRASES(X) };
#undef X
    const char *own = subject_tui_of(subject)->phrases[phrase];
    return own != NULL ? own : usual[phrase];
}

/* Returns whether a running node is cut off from every working leader, or reports that it knows
 * none.  A node that still believes in a dead leader is leaderless, too. */
static bool is_leaderless(const struct state *state, uint8_t node, int64_t now_us) {
    if (!set_has(state_awake(state), node))
        return false;

    const bool reports_leader = !state->subject->is_polled && !state->node[node].silent;
    if (reports_leader && state_acknowledged(state, node, now_us) == NODE_NONE)
        return true;

    for (uint8_t other = 0; other < state->elect.nodes; other++) {
        if (state_status(state, other, now_us) == STATUS_LEADER &&
            set_has(state_component(state, other), node))
            return false;
    }
    return true;
}

struct node_look subject_node_look(const struct state *state, uint8_t node, int64_t now_us) {
    const struct subject_tui *tui = subject_tui_of(state->subject);
    const enum node_status status = state_status(state, node, now_us);
    struct node_look look = { .status = status, .look = look_of_status[status] };

    look.is_leaderless = !tui->hides_election && is_leaderless(state, node, now_us);
    if (look.is_leaderless && status == STATUS_FOLLOWER) {
        look.look.style = STYLE_WARN;
        look.look.glyph = "○";
    }

    if (tui->describe_node != NULL)
        tui->describe_node(state, node, now_us, &look);
    return look;
}

struct run_title subject_title(const struct trace_header *header, int cols) {
    const struct subject_tui *tui = subject_tui_of(header->subject);
    struct run_title title = { .product = "",
                               .command = header->programs.command,
                               .in_verdict = "" };

    if (tui->describe_title != NULL)
        tui->describe_title(header, cols, &title);
    return title;
}

struct glyph subject_glyph(const struct subject *subject, const struct event *event) {
    const struct glyph *glyphs = subject_tui_of(subject)->glyphs;
    if (event->kind != EVENT_OWN || glyphs == NULL)
        return look_of_event(event);

    const struct glyph own = glyphs[event->own_info - subject_trace_of(subject)->events];
    return own.symbol != NULL ? own : look_of_event(event);
}
