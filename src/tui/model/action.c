/* Submits the user's commands to the cluster. */
#include "tui/model/action.h"

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "runtime/session/engine.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/ingest.h"
#include "tui/model/journal.h"
#include "tui/model/lesson.h"
#include "tui/model/limits.h"
#include "tui/model/playback.h"

bool action_prepare(struct dashboard *d) {
    if (!dashboard_require_writable(d))
        return false;

    if (d->playhead->is_past)
        playback_go_to_present(d);
    return true;
}

void action_submit(struct dashboard *d, const struct command *commands, int count) {
    REQUIRE(!d->playhead->is_past);

    lesson_check_commands(d, commands, count);
    for (int i = 0; i < count; i++)
        journal_add_command(d, &commands[i]);
    engine_submit(&d->session->engine, commands, count);

    if (d->status_message[0] == '\0') {
        struct text command = text_local(STATUS_MESSAGE_BYTES);
        command_print(commands, &command);
        status_message_info(d, "%s", command.data);
        d->status_is_echo = true;
    }

    ingest_events(d); /* the next key must see the effect: `K` twice, `k` then `r` */
}

void action_submit_to_node(struct dashboard *d, enum command_kind kind, uint8_t node) {
    struct command command = command_for(kind, set_of(node));
    action_submit(d, &command, 1);
}
