/* The styles and glyphs of nodes, messages and events. */
#include "tui/draw/appearance.h"

#include <stddef.h>

#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "tui/draw/style.h"

const struct appearance appearance_of_status[STATUS_COUNT] = {
    [STATUS_DOWN] = { STYLE_DOWN, "✖", U'·' },
    [STATUS_PAUSED] = { STYLE_PAUSED, "‖", U'‖' },
    [STATUS_LEADER] = { STYLE_LEADER, "★", U'█' },
    [STATUS_LEASE_EXPIRED] = { STYLE_WARN, "☆", U'░' },
    [STATUS_CANDIDATE] = { STYLE_CANDIDATE, "◆", U'┃' },
    [STATUS_PRE_CANDIDATE] = { STYLE_PRE_CANDIDATE, "◇", U'│' },
    [STATUS_FOLLOWER] = { STYLE_FOLLOWER, "●", U'│' },
};

const struct appearance appearance_of_message[MESSAGE_COUNT] = {
    [MESSAGE_PRE_VOTE] = { STYLE_PRE_VOTE, "◇", U'╌' },
    [MESSAGE_HEARTBEAT] = { STYLE_HEARTBEAT, "◉", U'─' },
    [MESSAGE_RESIGNATION] = { STYLE_FOLLOWER, "○", U'─' },
    [MESSAGE_ACKNOWLEDGEMENT] = { STYLE_DIM, "·", U'·' },
};

struct glyph appearance_of_event(const struct event *event) {
    static const struct glyph glyphs[EVENT_COUNT] = {
        [EVENT_STOP] = { STYLE_BAD, "✖", 9, "down" },
        [EVENT_START] = { STYLE_GOOD, "●", 9, "starts" },
        [EVENT_ERROR] = { STYLE_BAD, "✗", 9, "error" },
        [EVENT_PAUSE] = { STYLE_PAUSED, "‖", 8, "paused" },
        [EVENT_HANG] = { STYLE_PAUSED, "‖", 8, "disk" },
        [EVENT_RESUME] = { STYLE_GOOD, "●", 8, "resumes" },
        [EVENT_LEASE] = { STYLE_LEADER, "★", 7, NULL },
        [EVENT_ROLE] = { STYLE_FOLLOWER, "●", 5, NULL },
        [EVENT_PRE_VOTE] = { STYLE_PRE_CANDIDATE, "◇", 4, NULL },
        [EVENT_VOTE] = { STYLE_GOOD, "✓", 3, NULL },
        [EVENT_RELEASE] = { STYLE_FOLLOWER, "○", 3, "free" },
        [EVENT_SKIP] = { STYLE_WARN, "→", 2, NULL },
        [EVENT_FOLLOW] = { STYLE_FOLLOWER, "●", 0, NULL },
        [EVENT_SEND] = { STYLE_PRE_VOTE, "•", 0, NULL },
        [EVENT_COMMAND] = { STYLE_TITLE, "»", 0, NULL },
    };

    const enum event_kind kind = event->kind;
    if (kind == EVENT_ROLE && event->role == ROLE_LEADER)
        return glyphs[EVENT_LEASE];
    if (kind == EVENT_ROLE && event->role == ROLE_CANDIDATE)
        return (struct glyph){ STYLE_CANDIDATE, "◆", 6, NULL };
    if (kind == EVENT_VIOLATION || (kind == EVENT_EXPECT && !event->met))
        return (struct glyph){ event->expected ? STYLE_WARN : STYLE_BAD, "!", 0, NULL };
    if (kind == EVENT_WRITE && !event->accepted)
        return (struct glyph){ STYLE_WARN, "!", 0, NULL };

    return glyphs[kind].symbol != NULL ? glyphs[kind] : (struct glyph){ STYLE_DIM, "·", 0, NULL };
}
