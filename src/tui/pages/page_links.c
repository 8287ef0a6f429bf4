/* The two dialogs that cut links: a partition into groups (key p), and a single link (key c).
 *
 * A link can be cut in each direction separately.  While a dialog is open, the page below previews
 * what it would do; see links_commands(). */
#include "tui/pages/page_links.h"

#include <sys/stat.h>

#include "base/node.h"
#include "base/text.h"
#include "ring/ring.h"
#include "scenario/player.h"
#include "scenario/statement.h"
#include "trace/command.h"
#include "trace/cuts.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/style.h"
#include "tui/keys/key_navigation.h"
#include "tui/model/act.h"
#include "tui/model/answer.h"
#include "tui/model/dashboard.h"
#include "tui/model/pending.h"
#include "tui/model/targets.h"
#include "tui/pages/page_beliefs.h"
#include "tui/pages/pages.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"
#include "tui/widgets/touch.h"
#include "why/why_service.h"

uint8_t links_group[NODES_MAX];

/* The groups are still those that the dialog has suggested, and follow the leader. */
static bool suggested;

static struct {
    uint8_t other; /* the link's other end; the first is the selected node */
    enum { BOTH_WAYS, TO_OTHER, FROM_OTHER, DIRECTIONS } direction;
} cut;

/* Writes the commands that cut the link from `from` to `to` (both directions unless `one_way`), or
 * restore it if it is cut already.  Returns their number.  `heal` restores both directions, so a
 * second command cuts the opposite one again if it is to stay cut.  One that is held is left
 * alone, or its messages would be lost. */
static int toggle_commands(const struct state *state, uint8_t from, uint8_t to, bool one_way,
                           struct command out[LINK_COMMANDS_MAX]) {
    const bool there = state_reaches(state, from, to), back = state_reaches(state, to, from);
    /* Cut if any of the directions meant still works. */
    const bool cuts = there || (back && !one_way);
    const bool back_is_held = cuts_hold(&state->cuts, to, from);
    out[0] = (struct command){ .kind = cuts ? COMMAND_CUT : COMMAND_HEAL,
                               .from = from,
                               .to = to,
                               .one_way = one_way && (cuts || back_is_held) };
    out[1] = (struct command){ .kind = COMMAND_CUT, .from = to, .to = from, .one_way = true };

    const bool back_stays_cut = one_way && !cuts && !back && !back_is_held;
    return back_stays_cut ? 2 : 1;
}

void links_toggle(struct dashboard *d, uint8_t from, uint8_t to) {
    struct command commands[LINK_COMMANDS_MAX];
    act_on_ring(d, commands, toggle_commands(d->view->state, from, to, true, commands));
}

/* Writes the commands that the open dialog would carry out, and returns their number: 0 if none
 * is open, or nothing would change.  A partition into a single group heals all links. */
int links_commands(const struct dashboard *d, struct command out[LINK_COMMANDS_MAX]) {
    const struct state *state = d->view->state;
    if (page_on_top(d) == &cut_page && cut.direction == FROM_OTHER)
        return toggle_commands(state, cut.other, d->selected, true, out);
    if (page_on_top(d) == &cut_page)
        return toggle_commands(state, d->selected, cut.other, cut.direction == TO_OTHER, out);
    if (page_on_top(d) != &partition_page)
        return 0;

    /* A command for no nodes in particular; its groups start empty. */
    out[0] = command_for(COMMAND_PARTITION, SET_EMPTY);
    /* Each pass collects the group of the first node that is left, so no group is empty. */
    for (struct node_set left = set_all(d->view->nodes); !set_is_empty(left);) {
        struct node_set *members = &out[0].group[out[0].group_count++];
        for (uint8_t node = 0; node < d->view->nodes; node++) {
            if (links_group[node] == links_group[set_first(left)])
                *members = set_with(*members, node);
        }
        left = set_minus(left, *members);
    }

    if (out[0].group_count > 1)
        return 1;

    out[0] = command_for(COMMAND_HEAL, SET_EMPTY);
    return state_needs_heal(state) ? 1 : 0;
}

/* Makes links_group[] from these sides.  Every node must be on exactly one. */
static void set_groups(const struct node_set *side, uint8_t nodes) {
    for (uint8_t node = 0; node < nodes; node++) {
        for (links_group[node] = 0; !set_has(side[links_group[node]], node);)
            links_group[node]++;
    }
}

/* Puts the leader and a minority into the first group, unless the user has chosen the groups.  The
 * leader may change while the dialog is open. */
static void suggest_groups(const struct dashboard *d) {
    if (!suggested || page_on_top(d) != &partition_page)
        return;

    const struct node_set minority = targets_minority(d);
    const struct node_set side[] = { minority, set_minus(set_all(d->view->nodes), minority) };
    set_groups(side, d->view->nodes);
}

/* The suggested partition is aimed at the leader.  Would it have to wait for one? */
static bool waits_for_leader(const struct dashboard *d) {
    return page_on_top(d) == &partition_page && suggested && pending_would_wait(d);
}

/* Closes the dialog and carries out its commands. */
static void apply(struct dashboard *d) {
    struct command commands[LINK_COMMANDS_MAX];
    suggest_groups(d);
    const int count = links_commands(d, commands);
    const bool waits = waits_for_leader(d);
    page_close(d);

    if (count == 0)
        answer_refuse(d, "all nodes are in one group, so there is nothing to partition");
    else if (waits)
        pending_add(d, PENDING_PARTITION);
    else if (commands[0].kind == COMMAND_PARTITION && state_reflects(d->view->state, commands))
        answer_refuse(d, "the network is partitioned like this already: h heals it");
    else if (act_prepare(d))
        act_on_ring(d, commands, count);
}

/* Draws the dialog's statement and what it means in the message row, unless an error is shown
 * there or another page lies on top. */
static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    const struct rect rect = layout->message;
    struct command commands[LINK_COMMANDS_MAX];
    struct text statement = text_local(96), meaning = text_local(80);
    suggest_groups(d);
    if (d->answer_bad && d->answer[0] != '\0')
        return;
    if (page_on_top(d) != &cut_page && page_on_top(d) != &partition_page)
        return;

    if (links_commands(d, commands) == 0) {
        text_add(&statement, "no partition:");
        text_add(&meaning, "all nodes are in one group; 2 moves the selected one");
    } else if (waits_for_leader(d)) {
        text_add(&statement, subject_reports_work(d->view->header.subject)
                                 ? "partition the next copy that works?"
                                 : "partition the next leader from the majority?");
        text_add(&meaning, touch_is_on() ? "tap \"apply\"" : "p or Enter confirms");
    } else if (page_on_top(d) == &partition_page) {
        command_print(&commands[0], &statement);
        text_add(&statement, "?");
        text_add(&meaning, touch_is_on() ? "this is a preview: tap \"apply\""
                                         : "this is a preview: p or Enter applies it");
    } else {
        const char *from = node_name(commands[0].from), *to = node_name(commands[0].to);
        const bool cuts = commands[0].kind == COMMAND_CUT, both = cut.direction == BOTH_WAYS;
        text_addf(&statement, "%s %s%s%s", cuts ? "cut" : "restore", from, both ? " " : " > ", to);
        if (both)
            text_addf(&meaning, "messages will %s in both directions",
                      cuts ? "be dropped" : "pass");
        else
            text_addf(&meaning, "messages from %s to %s will %s", from, to,
                      cuts ? "be dropped" : "pass");
    }

    draw_erase(cells, rect);
    /* The statement follows a margin of one column.  The meaning goes into the second row, or
     * else 2 blanks behind the statement, up to a right margin of 1. */
    const int cols = cells_text(cells, rect, 0, 1, STYLE_TITLE, statement.data);
    if (rect.rows > 1)
        draw_lines(cells, rect, 1, STYLE_PLAIN, touch_hint(meaning.data));
    else
        draw_text_cut(cells, rect, 0, 3 + cols, rect.cols - cols - 4, STYLE_PLAIN, meaning.data);
}

/* ---- a partition ----------------------------------------------------------------------------- */

/* Chooses the groups that the partition dialog starts with: what a lesson asks for, or the
 * groups that exist already, or else the leader with a minority.  Returns true: it always opens. */
static bool open_partition(struct dashboard *d) {
    struct cuts cuts = d->view->state->cuts;
    struct command asked[STATEMENT_COMMANDS_MAX];
    struct node_set side[NODES_MAX];
    /* Apply the command that a lesson asks the user for to a copy of the cuts.  player_asked()
     * returns the number of such commands, and cuts_command() ignores one that is not about
     * links.  A heal would leave no groups to show. */
    if (player_asked(&d->session->player, asked) > 0 && asked[0].kind != COMMAND_HEAL)
        cuts_command(&cuts, &asked[0]);

    /* cuts_sides() fills in the connected groups, and returns their number. */
    suggested = cuts_sides(&cuts, side) == 1;
    if (suggested) {
        side[0] = targets_minority(d);
        side[1] = set_minus(set_all(d->view->nodes), side[0]);
    }

    set_groups(side, d->view->nodes);
    return true;
}

/* Puts the selected node into the group of the digit that was pressed.  Groups are numbered like
 * nodes, as there are at most as many. */
static void to_group(struct dashboard *d) {
    uint8_t number = 0;
    if (!key_to_node(d, &number)) {
        answer_refuse(d, "there cannot be more groups than nodes");
        return;
    }

    links_group[d->selected] = number;
    suggested = false;
}

/* Moves a node to the next group, cycling through those that exist, at least two.  Space moves
 * the selected node; a letter first selects its node. */
static void to_next_group(struct dashboard *d) {
    uint8_t last = 1;
    if (d->key != ' ' && !key_to_node(d, &d->selected))
        return;

    for (uint8_t node = 0; node < d->view->nodes; node++) {
        if (links_group[node] > last)
            last = links_group[node];
    }

    links_group[d->selected] = (uint8_t)((links_group[d->selected] + 1) % (last + 1));
    suggested = false;
}

static const struct key partition_keys[] = {
    { "Enter", apply, "apply", "apply the partition; so does a second p", .also = "p",
      .flags = KEY_PINNED },
    { "a-j", to_next_group, "move a node",
      "move node A to J into the next group; Space moves the selected one", .also = "Space" },
    { "1-9", to_group, "group", "move the selected node into this group", .also = "0" },
    { "Tab S-Tab", key_select, .help = "select another node", "Left Right Up Down" },
    { 0 },
};

const struct page partition_page = {
    .title = "Partition",
    .kind = PAGE_DIALOG,
    .yields_to_faults = true,
    .key = { "p", key_page, "partition",
             "partition the network: shows a preview, which a second p or Enter applies", .rank = 1,
             KEY_ACTS },
    .keys = partition_keys,
    .draw = draw,
    .open = open_partition,
};

/* ---- one link -------------------------------------------------------------------------------- */

/* In a service the links that matter lead from a copy to the store, or to its leader.  Returns the
 * other end of such a link of the selected node, or `otherwise`. */
static uint8_t other_end_in_service(const struct dashboard *d, uint8_t otherwise) {
    const struct node_set store = why_service_store(d->view->state);
    const struct node_set leader = who_store_leader(d->view->state);
    const uint8_t other = set_has(store, d->selected)
                              ? targets_leader(d)
                              : set_first(set_is_empty(leader) ? store : leader);
    return other != NODE_NONE ? other : otherwise;
}

/* Starts the dialog for a link of the selected node.  The other end is the one under the cursor
 * of the page of beliefs, or else the next in the ring.  Returns true: it always opens. */
static bool open_cut(struct dashboard *d) {
    cut.direction = BOTH_WAYS;
    /* page_full() is the page below all sheets and dialogs.  The cursor of the beliefs may be on
     * the selected node itself, which is no link. */
    cut.other =
        page_full(d) == &beliefs_page ? beliefs_cursor : d->view->header.elect.next[d->selected];
    if (subject_reports_work(d->view->header.subject) && page_full(d) != &beliefs_page)
        cut.other = other_end_in_service(d, cut.other);
    if (cut.other == d->selected)
        cut.other = (uint8_t)((d->selected + 1) % d->view->nodes);
    return true;
}

/* Cycles through the directions to cut: both, towards the other end, and from it. */
static void next_direction(struct dashboard *d) {
    (void)d;
    cut.direction = (cut.direction + 1) % DIRECTIONS;
}

/* Sets the link's other end to the node that the key names or steps to; it cannot be the
 * selected node.  Digits and letters name a node, while Tab and the arrows step. */
static void choose_other(struct dashboard *d) {
    /* Tab lies below '0' and the codes of the arrows outside this range, which has the digits
     * and the letters of the ten possible nodes. */
    const bool is_step = d->key < '0' || d->key > 'j'; /* these pass over the selected node */
    uint8_t other = cut.other;
    if (!key_to_node(d, &other))
        return;
    if (other == d->selected && is_step)
        key_to_node(d, &other);
    if (other != d->selected)
        cut.other = other;
    else
        answer_refuse(d, "a link has two ends: choose another node");
}

/* Makes the clicked node the link's other end.  Returns false if no node was clicked. */
static bool click_other(struct dashboard *d, struct click click) {
    d->key = 'a' + (int)click.number; /* the node's letter does the same */
    if (click.on == CLICK_NODE)
        choose_other(d);
    return click.on == CLICK_NODE;
}

static const struct key cut_keys[] = {
    { "Enter", apply, "apply", "cut or restore the link", .flags = KEY_PINNED },
    { "Space", next_direction, "direction", .help = "choose both directions, or one of them" },
    { "Tab a-j", choose_other, "other end", "choose the other end of the link",
      .also = "0-9 S-Tab Up Down Left Right" },
    { 0 },
};

const struct page cut_page = {
    .title = "Cutting a link",
    .kind = PAGE_DIALOG,
    .yields_to_faults = true,
    .key = { "c", key_page, "cut a link", "cut or restore one link, in both directions or in one",
             .rank = 4, KEY_ACTS },
    .keys = cut_keys,
    .draw = draw,
    .open = open_cut,
    .click = click_other,
};
