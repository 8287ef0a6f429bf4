/* Formats the steps of an incident.
 *
 * A sentence has three parts: a main clause, a detail, and the reason.  If space is short, parts
 * are omitted and nodes are abbreviated or counted, but the meaning never changes.
 */
#include "core/describe/incident_text.h"

#include <inttypes.h>
#include <string.h>

#include "core/base/json.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/incident.h"
#include "core/describe/compact.h"
#include "core/trace/command.h"
#include "core/trace/property.h"
#include "core/trace/term.h"

/* The brief and full patterns of the main clauses; a NULL `full` means the same as `brief`.  Kinds
 * that are missing here are formatted by a function. */
static const struct {
    const char *brief, *full;
} patterns[INCIDENT_CUSTOM] = {
    [INCIDENT_START] = { "@ {starts|start}", NULL },
    [INCIDENT_KILL] = { "@ {is|are} killed", NULL },
    [INCIDENT_CRASH] = { "@ {crashes|crash}", NULL },
    [INCIDENT_ASKED_TO_SHUT_DOWN] = { "shutdown of @", "@ {is|are} asked to shut down" },
    [INCIDENT_SHUT_DOWN] = { "@ {has|have} shut down", NULL },
    [INCIDENT_EXITED] = { "@ {has|have} ended", "@ ended by {itself|themselves}" },
    [INCIDENT_ERROR] = { "@ {misbehaves|misbehave}", "@ {breaks|break} the protocol" },
    [INCIDENT_REVIVE] = { "@ {is|are} back", NULL },
    [INCIDENT_RESTART] = { "@ {starts|start} again", NULL },
    [INCIDENT_RETURNED] = { "@ {is|are} back", NULL },
    [INCIDENT_WIPED] = { "@ {starts|start} empty",
                         "@ {starts with an empty disk|start with empty disks}" },
    [INCIDENT_BACKUP] = { "@ {is|are} backed up", NULL },
    [INCIDENT_RESTORED] = { "@ {is|are} restored",
                            "@ {starts from its backup|start from their backups}" },
    [INCIDENT_PAUSE] = { "@ {is|are} paused", NULL },
    [INCIDENT_HANG] = { "@ {waits|wait} for disk", "@ {waits for its disk|wait for their disks}" },
    [INCIDENT_RESUME] = { "@ {resumes|resume}", NULL },
    [INCIDENT_RESIGN] = { "@ {resigns|resign}", NULL },
    [INCIDENT_ASKED_TO_RESIGN] = { "@ asked to resign", "@ {is|are} asked to resign" },
    [INCIDENT_UNPLUG] = { "@ {is|are} unplugged", NULL },
    [INCIDENT_PLUG] = { "@ {is|are} plugged in", NULL },
    [INCIDENT_HEAL] = { "links are healed", "all links are healed" },
    [INCIDENT_JOIN] = { "$ joins", "$ joins, so the quorum is larger" },
    [INCIDENT_VOTERS] = { "voters: #", "the voters: #" },
    [INCIDENT_LOCAL_VOTERS] = { "@: new voters", "@ {sees|see} # as the voters" },
    [INCIDENT_HEARTBEAT] = { "heartbeat lost", "$'s heartbeat is lost" },
    [INCIDENT_NO_MAJORITY] = { "heartbeat fails", "$'s heartbeat finds no majority" },
    [INCIDENT_LEASE_EXPIRED] = { "$'s lease expires", NULL },
    [INCIDENT_NO_LEASE] = { "$ has no lease", "$ is the leader without a lease" },
    [INCIDENT_NEW_LEASE] = { "$ has a new lease", NULL },
    [INCIDENT_VOTE_EXPIRED] = { "vote for $ expires", "&'s vote for $ expires" },
    [INCIDENT_NO_QUORUM] = { "no quorum", NULL },
    [INCIDENT_ALL_DOWN] = { "no node is running", NULL },
    [INCIDENT_QUORUM_PENDING] = { "no quorum yet", "no quorum until the members change" },
    [INCIDENT_PRE_VOTE] = { "pre-vote by @", "@ {starts a pre-vote|have begun pre-votes}" },
    [INCIDENT_CANDIDATE] = { "@ {is a candidate|are candidates}", NULL },
    [INCIDENT_NO_CANDIDATE] = { "no candidate", "no node leads or is a candidate" },
    [INCIDENT_CUSTOM_ROLE] = { "@: %", "@ {reports|report} the role %" },
    [INCIDENT_DENY] = { "@ {refuses|refuse} $", "@ {refuses|refuse} to vote for $" },
    [INCIDENT_DENY_PRE_VOTE] = { "@ {refuses|refuse} $", "@ {refuses|refuse} $'s pre-vote" },
    [INCIDENT_GIVE_UP] = { "$ gets no majority", "$ gives up: no majority in time" },
    [INCIDENT_LEAD] = { "$ leads*", NULL },
    [INCIDENT_STILL_LEAD] = { "$ still leads", NULL },
    [INCIDENT_PRIMARIES] = { "{primary|primaries}: @", "@ {is the only primary|are primaries}" },
    [INCIDENT_PRIMARIES_SPLIT] = { "primaries apart", "the primaries are not all connected" },
    [INCIDENT_FOLLOW] = { "@ {follows|follow} $", NULL },
    [INCIDENT_STEP_DOWN] = { "$ steps down", NULL },
    [INCIDENT_NO_RESPONSE] = { "$ stops answering", NULL },
    [INCIDENT_TWO_LEADERS] = { "@ claim to lead", NULL },
    [INCIDENT_SPLIT_BRAIN] = { "split brain", "split brain: @ lead" },
    [INCIDENT_WRITE_REFUSED] = { "resource refuses $", "the resource refuses $'s old term" },
};

/* ---- names and quotations ---- */

static void add_nodes(const struct sentence *self, struct node_set nodes) {
    const uint8_t count = set_count(nodes);
    if (count == 1 || self->style.node_format == BY_NAME) {
        text_append(self->out, short_names(nodes).data);
    } else if (self->style.node_format == BY_LETTER) {
        for (struct node_set left = nodes; !set_is_empty(left);
             left = set_without(left, set_first(left)))
            text_appendf(self->out, "%s%s", set_equal(left, nodes) ? "" : ",",
                         node_name(set_first(left)));
    } else {
        text_appendf(self->out, self->style.node_format == BY_COUNT ? "%u nodes" : "%u", count);
    }
}

static void add_quotation(const struct sentence *self) {
    text_appendf(self->out, "%s", self->step->text);
}

void sentence_expand(const struct sentence *self, const char *pattern) {
    const struct incident_step *step = self->step;
    const uint8_t count = set_count(step->nodes);

    for (const char *at = pattern; *at != '\0'; at++) {
        if (*at == '@' && count == step->node_count && count > 1 &&
            step->kind != INCIDENT_SPLIT_BRAIN)
            text_append(self->out, "all");
        else if (*at == '@' || *at == '#')
            add_nodes(self, *at == '@' ? step->nodes : step->voter_set);
        else if (*at == '$' || *at == '&')
            text_append(self->out, node_name(*at == '$' ? step->node : step->other));
        else if (*at == '*')
            term_describe(" ", step->term, self->out);
        else if (*at == '%')
            add_quotation(self);
        else if (*at == '|' || (*at == '{' && count != 1)) /* skip the other form */
            at = strchr(at, *at == '|' ? '}' : '|');
        else if (*at != '{' && *at != '}')
            text_append_char(self->out, *at);
    }
}

/* ---- links ---- */

/* Appends a partition as "partition: AB | CDE", or in the counting formats only the number of
 * sides.  Side sizes are not shown: they would include nodes that are down, and disagree with the
 * vote counts. */
static void add_partition(const struct sentence *self) {
    const struct node_set *side = self->step->side;
    int count = 0;
    while (count < NODES_MAX && !set_is_empty(side[count]))
        count++;

    if (self->style.node_format >= BY_COUNT) {
        text_appendf(self->out, count == 2 ? "partition in two" : "%d-way partition", count);
        return;
    }

    text_append(self->out, sentence_is_brief(self) ? "partition " : "partition: ");
    for (int i = 0; i < count; i++) {
        if (i > 0)
            text_append(self->out, sentence_is_brief(self) ? "|" : " | ");
        text_append(self->out, short_letters(side[i]).data);
    }
}

/* The links of a step.  Both directions between two nodes are one link. */
struct links {
    int count, one_way;
    struct link {
        uint8_t from, to;
        bool is_one_way;
    } link[NODES_MAX * (NODES_MAX - 1) / 2];
};

static struct links links_of(const struct incident_step *step) {
    struct links links = {};
    for (uint8_t from = 0; from < step->node_count; from++) {
        for (uint8_t to = 0; to < step->node_count; to++) {
            const bool is_one_way = !set_has(step->link[to], from);
            if (!set_has(step->link[from], to) || to == from || (!is_one_way && to < from))
                continue;

            links.link[links.count++] = (struct link){ from, to, is_one_way };
            links.one_way += is_one_way;
        }
    }

    return links;
}

/* Appends "A-B, A>C and B>C", where an arrow gives the direction, or "3 links". */
static void add_links(const struct sentence *self, const struct links *links) {
    if (self->style.node_format >= BY_COUNT) {
        text_appendf(self->out, "%d link%s", links->count, plural((uint64_t)links->count));
        return;
    }

    for (int i = 0; i < links->count; i++) {
        const struct link *link = &links->link[i];
        if (self->style.node_format == BY_NAME)
            text_append_separator(self->out, i, links->count, " and ");
        else
            text_append(self->out, i > 0 ? "," : "");
        text_appendf(self->out, "%s%s%s", node_name(link->from), link->is_one_way ? ">" : "-",
                     node_name(link->to));
    }
}

void sentence_add_links(const struct sentence *self) {
    const struct links links = links_of(self->step);
    add_links(self, &links);
}

/* Writes "link A-B is cut", "links A-B and A-C are healed" or "one-way cut: A>B". */
static void add_cuts(const struct sentence *self) {
    const struct links links = links_of(self->step);
    const bool is_cut = self->step->kind == INCIDENT_CUT;
    const bool is_counted = self->style.node_format >= BY_COUNT;

    if (is_cut && links.one_way == links.count && is_counted) {
        text_appendf(self->out, "%d one-way cut%s", links.count, plural((uint64_t)links.count));
    } else if (is_cut && links.one_way == links.count) {
        text_appendf(self->out, "one-way cut%s: ", plural((uint64_t)links.count));
        add_links(self, &links);
    } else {
        if (!is_counted)
            text_appendf(self->out, "link%s ", plural((uint64_t)links.count));
        add_links(self, &links);
        if (self->style.node_format != BY_NUMBER)
            text_append(self->out, links.count == 1 ? " is" : " are");
        text_append(self->out, is_cut ? " cut" : " healed");
    }
}

/* Returns true if the step's links are exactly those from `node`, to it, or both. */
static bool has_only_links_of(const struct incident_step *step, uint8_t node, bool outbound,
                              bool inbound) {
    for (uint8_t from = 0; from < step->node_count; from++) {
        struct node_set expected = inbound ? set_of(node) : SET_EMPTY;
        if (from == node)
            expected = outbound ? set_without(set_all(step->node_count), node) : SET_EMPTY;
        if (!set_equal(step->link[from], expected))
            return false;
    }

    return true;
}

/* Writes "to and from C", "from C" or "to C".  Returns false if the step has other links. */
static bool append_links_of_node(const struct sentence *self, struct text *out) {
    for (uint8_t node = 0; node < self->step->node_count; node++) {
        const char *both = sentence_is_brief(self) ? "to/from" : "to and from";
        const char *direction = has_only_links_of(self->step, node, true, true)    ? both
                                : has_only_links_of(self->step, node, true, false) ? "from"
                                : has_only_links_of(self->step, node, false, true) ? "to"
                                                                                   : NULL;
        if (direction != NULL) {
            text_appendf(out, "%s %s", direction, node_name(node));
            return true;
        }
    }

    return false;
}

/* Appends "from B and D to A", "between A and B" or "between C and each of A and B".  Returns false
 * if none of these forms matches the step's links exactly. */
static bool append_endpoints(const struct incident_step *step, struct text *out) {
    struct node_set senders = SET_EMPTY, receivers = SET_EMPTY;
    for (uint8_t from = 0; from < step->node_count; from++) {
        senders = set_is_empty(step->link[from]) ? senders : set_with(senders, from);
        receivers = set_union(receivers, step->link[from]);
    }

    bool is_one_way = true;
    for (uint8_t from = 0; from < step->node_count; from++)
        is_one_way &= !set_has(senders, from) || set_equal(step->link[from], receivers);
    if (is_one_way) {
        text_appendf(out, "from %s to %s", short_names(senders).data, short_names(receivers).data);
        return true;
    }

    for (uint8_t hub = 0; hub < step->node_count; hub++) {
        const struct node_set others = set_without(senders, hub);
        bool is_star = set_equal(step->link[hub], others);
        for (uint8_t from = 0; from < step->node_count; from++)
            is_star &= !set_has(others, from) || set_equal(step->link[from], set_of(hub));
        if (!is_star)
            continue;

        text_appendf(out, "between %s and %s%s", node_name(hub),
                     set_count(others) > 1 ? "each of " : "", short_names(others).data);
        return true;
    }

    return false;
}

/* Appends the route of the affected messages: "to and from C", "from B to A", "between A and B" or
 * "on A-B and C>D".  Returns true if that covers all messages from or to one node. */
static bool append_route(const struct sentence *self, struct text *out) {
    const struct links links = links_of(self->step);
    const bool is_counted = self->style.node_format >= BY_COUNT;

    if (links.count > 1 && !is_counted && append_links_of_node(self, out))
        return true;

    if (self->style.node_format != BY_NAME || !append_endpoints(self->step, out)) {
        text_append(out, sentence_is_brief(self) ? "" : "on ");
        add_links(&(struct sentence){ self->step, self->style, out }, &links);
    }

    return false;
}

/* Appends that messages are held, released or discarded. */
static void add_hold(const struct sentence *self) {
    const enum incident_step_kind kind = self->step->kind;
    const bool is_full = self->style.detail_level >= DETAIL_EXTENDED;
    struct text route = text_local(INCIDENT_SENTENCE_BYTES);
    const bool is_all = append_route(self, &route);

    if (sentence_is_brief(self)) {
        const char *verb = kind == INCIDENT_HOLD      ? "held"
                           : kind == INCIDENT_RELEASE ? "released"
                                                      : "lost";
        text_appendf(self->out, "%s: %s", verb, route.data);
    } else if (kind == INCIDENT_HOLD) {
        text_appendf(self->out, "%smessages %s are held%s", is_full && is_all ? "all " : "",
                     route.data, is_full ? " back" : "");
    } else if (kind == INCIDENT_RELEASE) {
        text_appendf(self->out,
                     is_full ? "the held messages %s can arrive now" : "messages %s are released",
                     route.data);
    } else {
        text_appendf(self->out,
                     is_full ? "a cut loses the held messages %s" : "held messages %s are lost",
                     route.data);
    }
}

/* Writes "delay 20 ms", "loss 5% on A>B" or "no more loss". */
static void add_link_fault(const struct sentence *self) {
    const struct incident_step *step = self->step;
    const struct command_info *command = &command_info[step->command];
    const struct links links = links_of(step);
    const bool is_everywhere =
        links.one_way == 0 && 2 * links.count == step->node_count * (step->node_count - 1);

    if (!is_everywhere && self->style.node_format == BY_NUMBER) {
        text_appendf(self->out, step->amount == 0 ? "less %s" : "some %s", command->keyword);
        return;
    }

    if (step->amount == 0)
        text_appendf(self->out, "no more %s", command->keyword);
    else if (command->shape == SHAPE_DURATION)
        text_appendf(self->out, "%s %s", command->keyword, short_time(step->amount).data);
    else
        text_appendf(self->out, "%s %s%%", command->keyword,
                     short_decimal(step->amount, PPM_PER_ONE / 100).data);

    if (is_everywhere)
        return;
    text_append(self->out, sentence_is_brief(self) ? " " : " on ");
    add_links(self, &links);
}

/* ---- other clauses that need more than a pattern ---- */

static void add_drift(const struct sentence *self) {
    const int64_t ppm = self->step->amount;
    if (ppm == 0) {
        sentence_expand(self, sentence_is_brief(self)
                                  ? "no drift of @"
                                  : "{@'s clock runs|the clocks of @ run} right again");
        return;
    }

    const struct short_text percent = short_decimal(ppm < 0 ? -ppm : ppm, PPM_PER_ONE / 100);
    if (sentence_is_brief(self)) {
        sentence_expand(self, "drift @ ");
        text_appendf(self->out, "%s%s%%", ppm < 0 ? "-" : "+", percent.data);
    } else {
        sentence_expand(self, "{@'s clock runs|the clocks of @ run} ");
        text_appendf(self->out, "%s%% %s", percent.data, ppm < 0 ? "slow" : "fast");
    }
}

/* Writes "A's clock jumps back by 90s", or briefly "clock A -90s". */
static void add_clock(const struct sentence *self) {
    const int64_t step_us = self->step->amount;
    if (sentence_is_brief(self)) {
        sentence_expand(self, "clock @ ");
        text_append(self->out, step_us != 0 ? short_offset(step_us).data : "resync");
    } else if (step_us == 0) {
        sentence_expand(self, "{@'s clock jumps|the clocks of @ jump} to the true time");
    } else {
        sentence_expand(self, "{@'s clock jumps|the clocks of @ jump} ");
        text_appendf(self->out, "%s by %s", step_us < 0 ? "back" : "forward",
                     short_offset_size(step_us).data);
    }
}

static void add_disk(const struct sentence *self) {
    const int64_t disk_us = self->step->disk_us;
    sentence_expand(self,
                    sentence_is_brief(self) ? "{@'s disk|disks @} " : "{@'s disk|the disks of @} ");
    if (disk_us == INCIDENT_DISK_HANGS)
        sentence_expand(self, "{hangs|hang}");
    else if (disk_us == INCIDENT_DISK_FAILS)
        sentence_expand(self, "{fails|fail}");
    else if (disk_us == INCIDENT_DISK_FULL)
        sentence_expand(self, "{is|are} full");
    else
        sentence_expand(self, disk_us == 0 ? "{works|work}" : "{is|are} slow");
}

/* Appends the message of a `tell`, or only its type. */
static void add_tell(const struct sentence *self) {
    const struct incident_step *step = self->step;
    struct text type = text_local(INCIDENT_TEXT_BYTES);
    const char *value = json_is_object(step->text) ? json_find(step->text, "type") : NULL;
    if (value != NULL && json_type_of(value) == JSON_STRING)
        json_decode_string(value, &type);

    sentence_expand(self, sentence_is_brief(self) ? "tell @ " : "@ {is|are} told ");
    if (sentence_is_full(self) && !step->is_text_truncated)
        add_quotation(self);
    else
        text_appendf(self->out, "%s", type.length > 0 ? type.data : "something");
}

static const char *ordinal_suffix(uint32_t number) {
    static const char *const endings[] = { "th", "st", "nd", "rd" };
    const bool is_teen = number % 100 / 10 == 1;
    return endings[is_teen || number % 10 > 3 ? 0 : number % 10];
}

static void add_main_clause(const struct sentence *self) {
    const struct incident_step *step = self->step;
    const char *brief = patterns[step->kind].brief, *full = patterns[step->kind].full;

    /* "pre-vote by 8" would read like the name of a node. */
    if (self->style.node_format == BY_NUMBER && step->kind == INCIDENT_PRE_VOTE) {
        text_appendf(self->out, "%u pre-votes", set_count(step->nodes));
        return;
    }

    switch (step->kind) {
    case INCIDENT_PARTITION:
        add_partition(self);
        break;
    case INCIDENT_CUT:
    case INCIDENT_HEAL_SOME:
        add_cuts(self);
        break;
    case INCIDENT_HOLD:
    case INCIDENT_RELEASE:
    case INCIDENT_DISCARD:
        add_hold(self);
        break;
    case INCIDENT_LINK_FAULT:
        add_link_fault(self);
        break;
    case INCIDENT_DRIFT:
        add_drift(self);
        break;
    case INCIDENT_CLOCK:
        add_clock(self);
        break;
    case INCIDENT_DISK:
        add_disk(self);
        break;
    case INCIDENT_TELL:
        add_tell(self);
        break;
    case INCIDENT_REQUEST_VOTES:
        sentence_expand(self, step->needs_other_votes ? "$ requests votes" : "$ announces itself");
        break;
    case INCIDENT_CANDIDATE_AGAIN:
        text_appendf(self->out,
                     sentence_is_brief(self) ? "%s's %u%s try"
                                             : "%s is a candidate for the %u%s time",
                     node_name(step->node), step->repeat_count, ordinal_suffix(step->repeat_count));
        break;
    case INCIDENT_SECOND_LEADER:
        sentence_expand(self, step->reason == BECAUSE_BOTH_COMMIT ? "$ leads: split brain"
                                                                  : "$ leads, as does &");
        break;
    case INCIDENT_VIOLATION:
        if (step->reason == BECAUSE_OVERLAP_EXCEEDED)
            text_append(self->out, "overlap too long");
        else if (step->property == PROPERTY_ELECTION_SAFETY && !sentence_is_brief(self))
            text_append(self->out, "two nodes have led in one term");
        else
            text_append(self->out, property_info(step->property)->violation_label);
        break;
    default:
        sentence_expand(self, sentence_is_brief(self) || full == NULL ? brief : full);
    }
}

/* ---- details and reasons ---- */

/* Appends the detail that follows the main clause.  step->quorum_size is 0 for node programs. */
static void add_detail(const struct sentence *self) {
    const struct incident_step *step = self->step;
    struct text *out = self->out;

    switch (step->kind) {
    case INCIDENT_KILL:
    case INCIDENT_CRASH:
    case INCIDENT_ASKED_TO_SHUT_DOWN:
    case INCIDENT_UNPLUG:
    case INCIDENT_PAUSE:
        /* The step has a term only if the node led.  With several nodes, "it" would be unclear. */
        if (step->term != 0 && set_count(step->nodes) == 1)
            sentence_expand(self, step->term == TERM_NONE ? ": it was the leader" : ": it led*");
        break;
    case INCIDENT_TELL:
        if (step->repeat_count > 1)
            text_appendf(out, " %" PRIu32 " times", step->repeat_count);
        break;
    case INCIDENT_DISK:
        if (step->disk_us > 0 && step->disk_us != INCIDENT_DISK_HANGS)
            text_appendf(out, ": %s", short_time(step->disk_us).data);
        break;
    case INCIDENT_NO_QUORUM:
        text_appendf(out, ": it takes %u of %u votes", step->quorum_size, step->voter_count);
        break;
    case INCIDENT_REQUEST_VOTES:
        if (step->needs_other_votes)
            text_appendf(out, ": it needs %u of %u", step->quorum_size, step->voter_count);
        else
            text_append(out, " as the leader");
        break;
    case INCIDENT_CANDIDATE:
        if (step->term != TERM_NONE)
            sentence_expand(self, " in*");
        break;
    case INCIDENT_LEAD:
    case INCIDENT_STILL_LEAD:
        if (step->needs_other_votes)
            text_appendf(out, " with %u of %u votes", step->votes, step->voter_count);
        else if (step->voter_count == 1)
            text_append(out, " as the only voter");
        break;
    default:
        break;
    }
}

/* Appends since when a node has been a candidate, and who has not replied. */
static void add_election_attempts(const struct sentence *self) {
    const struct incident_step *step = self->step;
    struct text *out = self->out;
    text_appendf(out, " since %s", compact_timestamp(step->first_us).data);
    if (step->term != TERM_NONE)
        sentence_expand(self, ", now in*");

    if (!set_is_empty(step->unresponsive)) {
        text_appendf(out, "; %s got ", short_names(step->unresponsive).data);
        sentence_expand(self, "its \"%\" and sent no vote or other answer");
    }

    if (!set_is_empty(step->unreached)) {
        sentence_expand(self, "; its \"%\" has not reached ");
        text_append(out, short_names(step->unreached).data);
    }
}

/* Explains the ">" notation, using the first one-way link as an example. */
static void explain_arrow(const struct sentence *self) {
    const struct links links = links_of(self->step);
    for (const struct link *link = links.link; link < links.link + links.count; link++) {
        if (!link->is_one_way)
            continue;

        text_appendf(self->out, " (from %s to %s%s)", node_name(link->from), node_name(link->to),
                     links.one_way > 1 ? ", and so on" : "");
        return;
    }
}

static void add_reason(const struct sentence *self) {
    const struct incident_step *step = self->step;

    if (step->kind == INCIDENT_CANDIDATE_AGAIN)
        add_election_attempts(self);
    if (step->kind == INCIDENT_TWO_LEADERS || step->kind == INCIDENT_SPLIT_BRAIN)
        text_append(self->out, " at the same time");
    if (step->kind == INCIDENT_CUT)
        explain_arrow(self);

    switch ((enum incident_reason)step->reason) {
    case BECAUSE_OF_MESSAGE:
        sentence_expand(self, " after \"%\" from &");
        break;
    case BECAUSE_OF_TIMER:
        text_append(self->out, " when its timer fires");
        break;
    case BECAUSE_REPORTED:
        sentence_expand(self, "; it says \"%\"");
        break;
    case BECAUSE_OF_VOTE:
        sentence_expand(self, set_equal(step->nodes, set_of(step->other))
                                  ? ": its vote for itself is still valid"
                                  : ": {its vote|their votes} for & {is|are} still valid");
        break;
    case BECAUSE_OF_TERM:
        sentence_expand(self, ": $'s term is not high enough");
        break;
    case BECAUSE_OVERLAP_EXCEEDED:
        text_append(self->out, ": several nodes have led concurrently for longer than is allowed");
        break;
    case BECAUSE_BOTH_COMMIT:
    case BECAUSE_UNKNOWN:
        break;
    }
}

/* ---- a sentence ---- */

static void add_custom(const struct sentence *self, const struct incident_step_info *info) {
    if (info->describe != NULL)
        info->describe(self);
    else
        sentence_expand(self,
                        sentence_is_brief(self) || info->full == NULL ? info->brief : info->full);
}

static void append_sentence(const struct incident_step *step, struct sentence_style style,
                            struct text *out) {
    const struct sentence self = { step, style, out };
    if (step->custom_info != NULL) {
        add_custom(&self, step->custom_info);
        return;
    }

    add_main_clause(&self);
    if (style.detail_level >= DETAIL_EXTENDED)
        add_detail(&self);
    if (style.detail_level >= DETAIL_FULL)
        add_reason(&self);
}

void incident_step_describe(const struct incident_step *step, enum incident_text_length length,
                            struct text *out) {
    enum { BRIEF_COLS = 18, SECOND_LEADER_COLS = 20, SHORT_COLS = 35 };
    /* The first style that fits is used. */
    static const struct sentence_style styles[] = {
        { DETAIL_EXTENDED, BY_NAME }, { DETAIL_BASIC, BY_NAME },   { DETAIL_BASIC, BY_LETTER },
        { DETAIL_BASIC, BY_COUNT },   { DETAIL_BRIEF, BY_LETTER }, { DETAIL_BRIEF, BY_COUNT },
        { DETAIL_BRIEF, BY_NUMBER },
    };
    if (length == INCIDENT_FULL) {
        append_sentence(step, (struct sentence_style){ DETAIL_FULL, BY_NAME }, out);
        return;
    }

    const int brief_cols = step->kind == INCIDENT_SECOND_LEADER ? SECOND_LEADER_COLS : BRIEF_COLS;
    const int cols = length == INCIDENT_BRIEF ? brief_cols : SHORT_COLS;
    const bool is_quotation =
        incident_step_has_flag(step, IS_QUOTATION) && length == INCIDENT_SHORT;
    struct text attempt = text_local(INCIDENT_SENTENCE_BYTES);

    for (size_t i = 0; i < COUNT_OF(styles); i++) {
        if (styles[i].detail_level != DETAIL_BRIEF ? length == INCIDENT_BRIEF : is_quotation)
            continue;

        attempt = text_init(attempt.data, attempt.capacity);
        append_sentence(step, styles[i], &attempt);
        if (text_columns(attempt.data) <= cols) {
            text_append(out, attempt.data);
            return;
        }
    }

    text_append_n(out, attempt.data, text_fitting_length(attempt.data, cols - 1));
    text_append(out, "…");
}
