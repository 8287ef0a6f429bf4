/* Describes the effects of commands in a report. */
#include "report/captions.h"

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "report/phrases.h"
#include "report/run_record.h"
#include "report/subject_report.h"

/* Adds the names of some nodes, and marks the leader: "A (the leader) and C". */
static void append_nodes(struct node_set nodes, struct node_set leader, struct text *out) {
    int index = 0;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (!set_has(nodes, node))
            continue;

        text_append_separator(out, index++, set_count(nodes), " and ");
        text_appendf(out, "%s%s", node_name(node), set_has(leader, node) ? " (the leader)" : "");
    }
}

void caption_append_effect(struct node_set nodes, struct node_set leader, const char *effect,
                           struct text *out) {
    if (set_is_empty(nodes)) {
        text_append(out, "This had no effect");
        return;
    }

    append_nodes(nodes, leader, out);
    text_appendf(out, " %s", effect);
}

static void explain_partition(const struct command *command, struct node_set leader,
                              struct node_set rest, struct text *out) {
    text_append(out, "The network was split into sides that could not reach each other: ");
    for (int i = 0; i < command->group_count; i++) {
        text_append(out, i > 0 ? "; " : "");
        append_nodes(command->group[i], leader, out);
        rest = set_minus(rest, command->group[i]);
    }

    text_append(out, set_is_empty(rest) ? "" : "; ");
    append_nodes(rest, leader, out);
}

void caption_append_links(const struct command *command, struct node_set leader, struct text *out) {
    const bool both_ways = command_is_two_way(command);
    if (command->from == NODE_NONE || command->to == NODE_NONE) {
        text_append(out, "Between all nodes");
    } else {
        text_append(out, both_ways ? "Between " : "From ");
        append_nodes(set_of(command->from), leader, out);
        text_append(out, both_ways ? " and " : " to ");
        append_nodes(set_of(command->to), leader, out);
    }
}

/* Explains a command about one link, or about all of them. */
static void explain_links(const struct command *command, struct node_set leader, struct text *out) {
    caption_append_links(command, leader, out);

    const char *outcome = command->kind == COMMAND_LOSS        ? "dropped"
                          : command->kind == COMMAND_DUPLICATE ? "delivered twice"
                                                               : "delivered out of order";
    if (command->kind == COMMAND_HEAL)
        text_append(out, ", messages got through again");
    else if (command->kind == COMMAND_CUT)
        text_append(out, ", all messages were dropped");
    else if (command->kind == COMMAND_HOLD)
        text_append(out, ", all messages were held back until the link was healed");
    else if (command->kind == COMMAND_DELAY && command->delay_us == 0)
        text_append(out, ", messages were no longer delayed");
    else if (command->kind == COMMAND_DELAY)
        text_appendf(out, ", messages took %s longer", short_time(command->delay_us).data);
    else
        text_appendf(out, ", %s%% of the messages were %s",
                     short_decimal(command->ppm, PPM_PER_ONE / 100).data, outcome);
}

static const char *effect_on_disk(const struct command *command) {
    if (command->is_full)
        return "had no space left on disk";
    if (command->fails)
        return "could no longer sync to disk";
    if (command->hangs)
        return "had to wait indefinitely for each write to disk";
    return "could write to disk as usual again";
}

/* Returns the command's effect as a predicate that fits one node or several. */
static const char *effect_on_nodes(const struct command *command) {
    switch (command->kind) {
    case COMMAND_KILL:
        return command->mid_response ? "lost power in the middle of the next reply"
                                     : "stopped immediately, as in a power loss";
    case COMMAND_CRASH:
        return "crashed, as with `kill -9` of all processes";
    case COMMAND_WIPE:
        return "would find an empty disk at the next start";
    case COMMAND_BACKUP:
        return "had the disk copied, during a brief pause of the whole cluster";
    case COMMAND_RESTORE:
        return "would find the disk of the last backup at the next start";
    case COMMAND_REVIVE:
        return "started again, with the data on disk";
    case COMMAND_PAUSE:
        return command->before_write ? "paused between the next check of the lease and the write"
                                     : "paused, like a suspended virtual machine";
    case COMMAND_RESUME:
        return "continued after a pause";
    case COMMAND_RESIGN:
        return "received a request to step down";
    case COMMAND_TELL:
        return "received this message from ringleader";
    case COMMAND_ISOLATE:
        return "could no longer reach any other node";
    case COMMAND_UNPLUG:
        return "lost the network, as when a cable is pulled";
    case COMMAND_PLUG:
        return "had the network cable reconnected";
    case COMMAND_DRIFT:
        return command->drift_ppm == 0  ? "had a clock without drift again"
               : command->drift_ppm > 0 ? "had a clock that ran fast by this rate"
                                        : "had a clock that ran slow by this rate";
    case COMMAND_CLOCK:
        return command->step_us == 0  ? "had the correct time of day again"
               : command->step_us > 0 ? "saw the time of day jump forward by that much"
                                      : "saw the time of day jump back by that much";
    case COMMAND_DISK:
        return effect_on_disk(command);
    case COMMAND_SHUTDOWN:
        return "received SIGTERM, for a graceful shutdown";
    default:
        return "suffered this fault";
    }
}

static bool is_for_all(const struct command *command, const struct trace_header *header) {
    return command_info_of(command)->shape == SHAPE_NODES &&
           set_equal(command->nodes, set_all(header->cluster.node_count));
}

void caption_append_command(const struct command *command, const struct trace_header *header,
                            struct text *out) {
    if (is_for_all(command, header) && !command_is_deferred(command))
        text_appendf(out, "%s all", command_keyword(command));
    else
        command_describe(command, out);
}

/* Appends with which disk `nodes` started, naming them unless they are all of `started`. */
static void append_disk(struct node_set nodes, struct node_set started, const char *disk,
                        struct text *out) {
    if (set_is_empty(nodes))
        return;

    if (!set_equal(nodes, started))
        text_appendf(out, ", %s", short_names(nodes).data);
    text_appendf(out, " %s", disk);
}

void caption_describe_command(const struct command *command, const struct command_context *context,
                              const struct trace_header *header, struct text *out) {
    const struct node_set leader = context->leader,
                          wiped = set_intersect(context->affected, context->wiped),
                          restored = set_intersect(context->affected, context->restored);
    const struct subject_report *report = subject_report_of(header->subject);
    if (command->kind == COMMAND_NOTE)
        return;

    if (command->kind == COMMAND_CUSTOM && report->caption == NULL) {
        text_append(out, command->custom_info->help);
    } else if (command->kind == COMMAND_CUSTOM) {
        report->caption(command, context, out);
    } else if (command->kind == COMMAND_PARTITION) {
        explain_partition(command, leader, set_all(header->cluster.node_count), out);
    } else if (command_affects_links(command)) {
        explain_links(command, leader, out);
    } else if (command->kind == COMMAND_REVIVE && !set_is_empty(set_union(wiped, restored))) {
        append_nodes(context->affected, leader, out);
        text_append(out, " started again");
        append_disk(wiped, context->affected, "with an empty disk", out);
        append_disk(restored, context->affected, "from the last backup", out);
    } else if (command->kind == COMMAND_REVIVE && is_for_all(command, header)) {
        text_append(out, "Every node that was down started again, with the data on its disk");
    } else if (command->kind == COMMAND_RESUME && is_for_all(command, header)) {
        text_append(out, "Every node that was paused continued");
    } else if (set_is_empty(context->affected) && !set_is_empty(context->partly_affected)) {
        text_appendf(out, "This applied to %s of %s", phrases_of(header).node_part,
                     short_names(context->partly_affected).data);
    } else if (command->kind == COMMAND_DISK && command->delay_us > 0) {
        const char *effect =
            text_temp("had to wait %s for each sync to disk", short_time(command->delay_us).data);
        caption_append_effect(context->affected, leader, effect, out);
    } else {
        caption_append_effect(context->affected, leader, effect_on_nodes(command), out);
        if (command->kind == COMMAND_ISOLATE &&
            set_is_empty(set_minus(command->nodes, context->running)))
            text_append(out, ", but kept running");
    }

    text_append_char(out, '.');
}
