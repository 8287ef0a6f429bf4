/* The dialog that partitions the network.  While it is open, the page below shows a preview. */
#include "tui/pages/page_partition.h"

#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/network/network.h"
#include "core/scenario/runner.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "core/trace/subject.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/style.h"
#include "tui/keys/key_navigation.h"
#include "tui/model/action.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/pending.h"
#include "tui/model/targets.h"
#include "tui/model/touch.h"
#include "tui/pages/pages.h"
#include "tui/subject_tui.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"

static uint8_t partition_group[NODES_MAX]; /* of each node; below NODES_MAX */

/* True until the user edits the groups.  Until then, they are recomputed from the current
 * leader. */
static bool is_suggested;

bool partition_get_command(const struct dashboard *d, struct command *out) {
    if (page_on_top(d) != &partition_page)
        return false;

    *out = command_for(COMMAND_PARTITION, SET_EMPTY);
    /* Each pass collects the group of the first node that is left, so no group is empty. */
    for (struct node_set left = set_all(d->view->node_count); !set_is_empty(left);) {
        struct node_set *members = &out->group[out->group_count++];
        for (uint8_t node = 0; node < d->view->node_count; node++) {
            if (partition_group[node] == partition_group[set_first(left)])
                *members = set_with(*members, node);
        }
        left = set_minus(left, *members);
    }

    if (out->group_count > 1)
        return true;

    *out = command_for(COMMAND_HEAL, SET_EMPTY);
    return state_needs_heal(d->view->state);
}

/* Makes partition_group[] from these sides.  Every node must be on exactly one. */
static void set_groups(const struct node_set *side, uint8_t nodes) {
    for (uint8_t node = 0; node < nodes; node++) {
        for (partition_group[node] = 0; !set_has(side[partition_group[node]], node);)
            partition_group[node]++;
    }
}

/* Puts the leader and a minority into the first group, unless the user has chosen the groups.  The
 * leader may change while the dialog is open. */
static void suggest_groups(const struct dashboard *d) {
    if (!is_suggested)
        return;

    const struct node_set minority = targets_minority(d);
    const struct node_set rest = set_minus(set_all(d->view->node_count), minority);
    const struct node_set side[NODES_MAX] = { minority, rest };
    set_groups(side, d->view->node_count);
}

/* Returns true if the suggested partition, which targets the leader, has to wait for one. */
static bool waits_for_leader(const struct dashboard *d) {
    return is_suggested && pending_should_queue(d);
}

static void apply(struct dashboard *d) {
    struct command command;
    suggest_groups(d);
    const bool has_command = partition_get_command(d, &command);
    const bool waits = waits_for_leader(d);
    page_close(d);

    if (!has_command)
        status_message_error(d, "all nodes are in one group, so there is nothing to partition");
    else if (waits)
        pending_add(d, PENDING_PARTITION);
    else if (command.kind == COMMAND_PARTITION && state_reflects_command(d->view->state, &command))
        status_message_error(d, "the network is already partitioned like this%s",
                             if_keyboard(": h heals it"));
    else if (action_prepare(d))
        action_submit(d, &command, 1);
}

/* Draws the dialog's statement and what it means in the message row, unless an error is shown
 * there or another page lies on top. */
static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    const struct rect rect = layout->message;
    struct command command;
    struct text statement = text_local(96), meaning = text_local(80);
    if (page_on_top(d) != &partition_page)
        return;
    suggest_groups(d);
    if (d->status_is_error && d->status_message[0] != '\0')
        return;

    if (!partition_get_command(d, &command)) {
        text_append(&statement, "no partition:");
        text_append(&meaning, "all nodes are in one group; a node's digit moves it");
    } else if (waits_for_leader(d)) {
        text_append(&statement, subject_phrase(d->view->header.subject, PHRASE_PARTITION_NEXT));
        text_append(&meaning, touch_is_enabled() ? "tap \"apply\"" : "p or Enter confirms");
    } else {
        command_print(&command, &statement);
        text_append(&statement, "?");
        text_append(&meaning, touch_is_enabled() ? "this is a preview: tap \"apply\""
                                                 : "this is a preview: p or Enter applies it");
    }

    draw_erase(cells, rect);
    /* The explanation goes into the second row, or else 2 blanks after the statement. */
    const int cols = cells_put_text(cells, rect, 0, 1, STYLE_TITLE, statement.data);
    if (rect.rows > 1)
        draw_wrapped_text(cells, rect, 1, STYLE_PLAIN, meaning.data);
    else
        draw_text_truncated(cells, rect, 0, 3 + cols, rect.cols - cols - 4, STYLE_PLAIN,
                            meaning.data);
}

/* Chooses the initial groups.  In order of preference, they are the groups that a lesson asks for,
 * the current partition, or the leader with a minority.  Always returns true. */
static bool open_partition(struct dashboard *d) {
    struct cuts cuts = d->view->state->cuts;
    struct command requested[STATEMENT_COMMANDS_MAX];
    struct node_set side[NODES_MAX];
    /* Apply a lesson's requested command to a copy of the cuts; cuts_apply() ignores commands that
     * do not affect links.  Skip a heal, which would leave no groups to show. */
    if (runner_requested_commands(&d->session->runner, requested) > 0 &&
        requested[0].kind != COMMAND_HEAL)
        cuts_apply(&cuts, &requested[0]);

    is_suggested = cuts_split_into_groups(&cuts, side) == 1;
    set_groups(side, d->view->node_count);
    suggest_groups(d);
    return true;
}

static bool has_other_node(const struct dashboard *d, uint8_t group) {
    for (uint8_t node = 0; node < d->view->node_count; node++) {
        if (node != d->selected_node && partition_group[node] == group)
            return true;
    }
    return false;
}

static void move_to_new_group(struct dashboard *d) {
    uint8_t group = 0;
    while (has_other_node(d, group))
        group++;

    partition_group[d->selected_node] = group;
    is_suggested = false;
}

/* Moves a node to the next group, or to a new one if there is no other.  Space moves the selected
 * node; a digit first selects its node. */
static void move_to_next_group(struct dashboard *d) {
    if (d->last_key != ' ' && !key_select_node(d, &d->selected_node))
        return;

    for (int step = 1; step < NODES_MAX; step++) {
        const uint8_t group = (uint8_t)((partition_group[d->selected_node] + step) % NODES_MAX);
        if (has_other_node(d, group)) {
            partition_group[d->selected_node] = group;
            is_suggested = false;
            return;
        }
    }
    move_to_new_group(d);
}

static const struct key_binding partition_keys[] = {
    { "Enter", apply, "apply", "apply the partition (also p)", .aliases = "p",
      .flags = KEY_PINNED },
    { "1-9", move_to_next_group, "move a node",
      "move this node into the next group; Space moves the selected one", .aliases = "0 Space" },
    { "n", move_to_new_group, "new group",
      .help = "put the selected node into a group of its own" },
    { "Tab S-Tab", key_select, .help = "select another node", "Left Right Up Down" },
    {},
};

const struct page partition_page = {
    .title = "Partition",
    .kind = PAGE_DIALOG,
    .passes_fault_keys = true,
    .key = { "p", key_toggle_page, "partition", "partition the network", .rank = 1,
             KEY_CHANGES_CLUSTER | KEY_ESSENTIAL },
    .keys = partition_keys,
    .draw = draw,
    .open = open_partition,
};
