/* The two dialogs about links: groups that cannot reach one another (`p`), and one cut (`c`). */
#include <string.h>

#include "tui/draw/parts.h"
#include "tui/pages/pages.h"

/* ---- what both say: the panels and links show it already ------------------------------------- */

/* A refusal stands there first. */
static void say(const struct dashboard *d, const struct layout *layout, const char *statement,
                const char *meaning, struct cells *cells) {
    const struct rect rect = layout->message;
    if (d->answer_bad && d->answer[0] != '\0') return;
    draw_erase(cells, rect);
    const int cols = cells_text(cells, rect, 0, 1, STYLE_TITLE, statement);
    if (rect.rows > 1) (void)draw_lines(cells, rect, 1, STYLE_PLAIN, meaning);
    else draw_text_cut(cells, rect, 0, 3 + cols, rect.cols - cols - 4, STYLE_PLAIN, meaning);
}

/* Nodes in groups, as they are in the dialog. */
static struct command partition_of(const struct dashboard *d) {
    struct command partition = command_of(COMMAND_PARTITION);
    struct node_set left = set_all(d->view->nodes);
    for (uint8_t first = 0; first < d->view->nodes; first++) {
        if (!set_has(left, first)) continue;
        struct node_set members = SET_EMPTY;
        for (uint8_t node = first; node < d->view->nodes; node++) {
            if (d->group[node] == d->group[first]) members = set_with(members, node);
        }
        left = set_minus(left, members);
        partition.group[partition.group_count++] = members;
    }
    return partition;
}

static struct command link_command(enum command_kind kind, uint8_t x, uint8_t y, bool one_way) {
    struct command command = command_of(kind);
    command.x = x;
    command.y = y;
    command.one_way = one_way;
    return command;
}

/* What is cut already is restored instead; the language restores both ways at
 * once, so the other way is cut again when it was. */
static int cut_or_restore(const struct state *state, uint8_t x, uint8_t y, bool one_way,
                          struct command out[LINK_COMMANDS_MAX]) {
    const bool to = state_reaches(state, x, y), back = state_reaches(state, y, x);
    const bool cuts = to || (back && !one_way);
    out[0] = link_command(cuts ? COMMAND_CUT : COMMAND_HEAL, x, y, cuts && one_way);
    out[1] = link_command(COMMAND_CUT, y, x, true);
    return one_way && !cuts && !back ? 2 : 1;
}

int links_commands(const struct dashboard *d, enum page dialog,
                   struct command out[LINK_COMMANDS_MAX]) {
    const struct state *state = d->view->state;
    if (dialog == PAGE_PARTITION) {
        out[0] = partition_of(d);
        if (out[0].group_count > 1) return 1;
        out[0] = command_of(COMMAND_HEAL);
        return cuts_any(&state->cuts) ? 1 : 0;
    }
    if (dialog != PAGE_CUT || d->cut_other >= d->view->nodes) return 0;
    if (d->cut_direction == 2) return cut_or_restore(state, d->cut_other, d->selected, true, out);
    return cut_or_restore(state, d->selected, d->cut_other, d->cut_direction == 1, out);
}

void partition_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    struct command does[LINK_COMMANDS_MAX];
    struct text statement = text_local(96);
    if (links_commands(d, PAGE_PARTITION, does) == 0) {
        say(d, layout,
            "nothing to cut:", "all are in one group; 2 puts the selected node into another",
            cells);
        return;
    }
    command_print(&does[0], &statement);
    say(d, layout, statement.at,
        does[0].kind == COMMAND_HEAL ? "all reach one another again"
                                     : "these groups will not reach one another",
        cells);
}

void cut_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    struct command does[LINK_COMMANDS_MAX];
    char statement[48], meaning[80];
    if (links_commands(d, PAGE_CUT, does) == 0) return;
    const char *x = node_name(does[0].x), *y = node_name(does[0].y);
    const bool cuts = does[0].kind == COMMAND_CUT, both = d->cut_direction == 0;
    struct text words = text_in(statement, sizeof statement);
    text_addf(&words, "%s%s%s%s", cuts ? "cut " : "restore ", x, both ? " " : " > ", y);
    words = text_in(meaning, sizeof meaning);
    if (both) text_add(&words, cuts ? "neither hears the other" : "both hear each other again");
    else text_addf(&words, "%s%s%s", y, cuts ? " hears nothing from " : " hears again from ", x);
    say(d, layout, statement, meaning, cells);
}

/* ---- keys of the groups ---------------------------------------------------------------------- */

/* As the links are now.  Returns how many groups that makes. */
static uint8_t group_by_links(struct dashboard *d, const struct cuts *cuts) {
    struct node_set side[NODES_MAX];
    const uint8_t groups = cuts_sides(cuts, side);
    for (uint8_t node = 0; node < d->view->nodes; node++) {
        for (d->group[node] = 0; !set_has(side[d->group[node]], node);) d->group[node]++;
    }
    return groups;
}

/* What most people come for, ready to be done: the leader (or the selected node) is cut off with as
 * many behind it as `minority` means, but those who are left should be able to elect. */
static void group_minority(struct dashboard *d) {
    const struct state *state = d->view->state;
    const struct elect_config *elect = &state->elect;
    const uint8_t leader = state_leader(state, d->now_us);
    const uint8_t first = leader != NODE_NONE ? leader : d->selected;
    const struct whom whom = { elect, leader, first };
    const struct node_set behind = whom_nodes(&whom, 1u << WHO_MINORITY), live = state_live(state);
    struct node_set minority = set_of(first);
    for (uint8_t node = elect->next[first]; set_has(behind, node); node = elect->next[node]) {
        const struct node_set rest = set_minus(live, set_with(minority, node));
        if (node == first || !quorum_holds(elect->policy, elect->nodes, live, rest)) break;
        minority = set_with(minority, node);
    }
    for (uint8_t node = 0; node < elect->nodes; node++)
        d->group[node] = set_has(minority, node) ? 0 : 1;
}

void key_partition(struct dashboard *d, int code) {
    (void)code;
    if (!may_act(d)) return;
    struct cuts cuts = d->view->state->cuts;
    struct command asked[STATEMENT_COMMANDS_MAX]; /* by a lesson: that is what is proposed */
    if (player_asked(&d->session->player, asked) > 0 && asked[0].kind != COMMAND_HEAL)
        (void)cuts_command(&cuts, &asked[0]);
    if (group_by_links(d, &cuts) == 1) group_minority(d);
    page_open(d, PAGE_PARTITION);
}

/* Round through the groups there are, which are two at least; a third is made with 3. */
static void to_next_group(struct dashboard *d) {
    uint8_t most = 1;
    for (uint8_t node = 0; node < d->view->nodes; node++) {
        if (d->group[node] > most) most = d->group[node];
    }
    d->group[d->selected] = (uint8_t)((d->group[d->selected] + 1) % (most + 1));
}

void key_group(struct dashboard *d, int code) {
    const int group = code == '0' ? 9 : code - '1';
    if (group < d->view->nodes) d->group[d->selected] = (uint8_t)group;
    else answer_refuse(d, "there cannot be more groups than nodes");
}

void key_group_next(struct dashboard *d, int code) {
    if (code != ' ' && code - 'a' >= d->view->nodes) {
        answer_refuse(d, "there is no such node");
        return;
    }
    if (code != ' ') d->selected = (uint8_t)(code - 'a');
    to_next_group(d);
}

/* ---- keys of one link ------------------------------------------------------------------------ */

void key_cut(struct dashboard *d, int code) {
    (void)code;
    if (!may_act(d)) return;
    d->cut_other = d->page == PAGE_BELIEFS ? d->link_to : d->view->header.elect.next[d->selected];
    if (d->cut_other >= d->view->nodes || d->cut_other == d->selected) {
        d->cut_other = (uint8_t)((d->selected + 1) % d->view->nodes);
    }
    d->cut_direction = 0;
    page_open(d, PAGE_CUT);
}

void key_cut_direction(struct dashboard *d, int code) {
    (void)code;
    d->cut_direction = (d->cut_direction + 1) % 3;
}

void key_cut_other(struct dashboard *d, int code) {
    const uint8_t nodes = d->view->nodes;
    int other = d->cut_other;
    if (code >= 'a' && code <= 'j') {
        other = code - 'a';
    } else if (code >= '0' && code <= '9') {
        other = code == '0' ? 9 : code - '1';
    } else {
        const int step =
            code == CODE_BACKTAB || code == CODE_UP || code == CODE_LEFT ? nodes - 1 : 1;
        do other = (other + step) % nodes;
        while (other == d->selected);
    }
    if (other >= nodes) answer_refuse(d, "there is no such node");
    else if (other == d->selected) answer_refuse(d, "a link has two ends: choose another node");
    else d->cut_other = (uint8_t)other;
}

void apply_cut(struct dashboard *d, uint8_t x, uint8_t y) {
    struct command does[LINK_COMMANDS_MAX];
    (void)act_on_ring(d, does, cut_or_restore(d->view->state, x, y, true, does));
}

void key_apply(struct dashboard *d, int code) {
    struct command does[LINK_COMMANDS_MAX];
    const int count = links_commands(d, page_on_top(d), does);
    (void)code;
    page_close(d);
    if (!may_act(d)) return;
    if (count > 0) (void)act_on_ring(d, does, count);
    else answer_refuse(d, "all nodes are in one group: nothing to cut");
}
