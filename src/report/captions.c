/* The sentences of a report about what was done to a cluster, and about how it was set up. */
#include "report/captions.h"

#include <stddef.h>
#include <stdint.h>

#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "election/quorum.h"
#include "report/run_record.h"
#include "scenario/setting.h"
#include "trace/command.h"
#include "trace/header.h"
#include "trace/subject.h"
#include "view/story.h"

/* ---- commands ---- */

/* Adds the names of some nodes, and marks the leader: "A (the leader) and C". */
static void add_nodes(struct node_set nodes, struct node_set leader, struct text *out) {
    int done = 0;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (!set_has(nodes, node))
            continue;

        text_add_separator(out, done++, set_count(nodes), " and ");
        text_addf(out, "%s%s", node_name(node), set_has(leader, node) ? " (the leader)" : "");
    }
}

static void explain_partition(const struct command *command, struct node_set leader,
                              struct node_set rest, struct text *out) {
    text_add(out, "The network was split into sides that could not reach each other: ");
    for (int i = 0; i < command->group_count; i++) {
        text_add(out, i > 0 ? "; " : "");
        add_nodes(command->group[i], leader, out);
        rest = set_minus(rest, command->group[i]);
    }

    text_add(out, set_is_empty(rest) ? "" : "; ");
    add_nodes(rest, leader, out);
}

/* Explains a command about one link, or about all of them. */
static void explain_links(const struct command *command, struct node_set leader, struct text *out) {
    const bool both_ways = command_is_two_way(command);
    if (command->from == NODE_NONE || command->to == NODE_NONE) {
        text_add(out, "Between all nodes");
    } else {
        text_add(out, both_ways ? "Between " : "From ");
        add_nodes(set_of(command->from), leader, out);
        text_add(out, both_ways ? " and " : " to ");
        add_nodes(set_of(command->to), leader, out);
    }

    const char *fate = command->kind == COMMAND_LOSS        ? "dropped"
                       : command->kind == COMMAND_DUPLICATE ? "delivered twice"
                                                            : "delivered out of order";
    if (command->kind == COMMAND_HEAL)
        text_add(out, ", messages got through again");
    else if (command->kind == COMMAND_CUT)
        text_add(out, ", all messages were dropped");
    else if (command->kind == COMMAND_HOLD)
        text_add(out, ", all messages were held back until the link was healed");
    else if (command->kind == COMMAND_RESET)
        text_add(out, ", any open TCP connection was reset at both ends");
    else if (command->kind == COMMAND_DELAY && command->delay_us == 0)
        text_add(out, ", messages were no longer delayed");
    else if (command->kind == COMMAND_DELAY)
        text_addf(out, ", messages took %s longer", short_time(command->delay_us).data);
    else
        text_addf(out, ", %s of the messages were %s",
                  short_decimal(command->ppm, PPM_PER_ONE / 100).data, fate);
}

/* The text may be in static storage, which the next call overwrites. */
static const char *effect_on_disk(const struct command *command) {
    static char slow[80];
    if (command->is_full)
        return "had no space left on disk";
    if (command->fails)
        return "could no longer sync to disk";
    if (command->hangs)
        return "had to wait without end for each write to disk";
    if (command->delay_us > 0)
        return text_format(slow, sizeof slow, "had to wait %s for each sync to disk",
                           short_time(command->delay_us).data);
    return "could write to disk as usual again";
}

/* Returns what a command did to its nodes, in words that follow the names of one or of many. */
static const char *effect_on_nodes(const struct command *command) {
    switch (command->kind) {
    case COMMAND_KILL:
        return command->mid_answer ? "lost power in the middle of the next answer"
                                   : "stopped at once, as in a power loss";
    case COMMAND_CRASH:
        return "crashed, as with `kill -9` of all processes";
    case COMMAND_CRASH_MANAGER:
        return "had only the manager killed, as with `kill -9`, while the other processes went on";
    case COMMAND_CRASH_SERVER:
        return "had only the server killed";
    case COMMAND_STOP_MANAGER:
        return "had only the manager shut down gracefully";
    case COMMAND_STOP_SERVER:
        return "had only the server shut down gracefully";
    case COMMAND_PAUSE_MANAGER:
        return "had only the manager paused";
    case COMMAND_PAUSE_SERVER:
        return "had only the server paused";
    case COMMAND_CALL:
        return "received the request to run this action of the system's file";
    case COMMAND_WIPE:
        return "would find an empty disk at the next start";
    case COMMAND_REVIVE:
        return "started again, with the data on disk";
    case COMMAND_PAUSE:
        return command->before_write ? "paused between the next check of the lease and the write"
                                     : "paused, like a suspended virtual machine";
    case COMMAND_RESUME:
        return "continued after a pause";
    case COMMAND_RESIGN:
        return "received the request to give up the leadership";
    case COMMAND_TELL:
        return "received this message from the test bench";
    case COMMAND_ISOLATE:
        return "could no longer reach any other node";
    case COMMAND_UNPLUG:
        return command->is_ifdown ? "had the network interface taken down"
                                  : "lost the network, as when a cable is pulled";
    case COMMAND_BLOCK:
        return "got a firewall rule that stopped these packets";
    case COMMAND_UNBLOCK:
        return "had this firewall rule removed";
    case COMMAND_PLUG:
        return "got the network cable back";
    case COMMAND_DRIFT:
        return command->drift_ppm == 0  ? "kept the right time again"
               : command->drift_ppm > 0 ? "got a clock that ran fast by so many parts per million"
                                        : "got a clock that ran slow by so many parts per million";
    case COMMAND_CLOCK:
        return command->step_us == 0  ? "had the true time of day again"
               : command->step_us > 0 ? "saw the time of day jump forward by so much"
                                      : "saw the time of day jump back by so much";
    case COMMAND_DISK:
        return effect_on_disk(command);
    case COMMAND_SHUTDOWN:
        return "received SIGTERM, for a graceful shutdown";
    default:
        return "suffered this fault";
    }
}

static bool is_for_all(const struct command *command, const struct trace_header *header) {
    return command_info[command->kind].shape == SHAPE_WHO &&
           set_equal(command->who, set_all(header->elect.nodes));
}

void caption_name_command(const struct command *command, const struct trace_header *header,
                          struct text *out) {
    if (is_for_all(command, header) && !command_is_midway(command))
        text_addf(out, "%s all", command_word(command->kind));
    else
        command_describe(command, out);
}

void caption_command(const struct command *command, const struct record_scene *scene,
                     const struct trace_header *header, struct text *out) {
    const struct node_set leader = scene->leader, emptied = set_and(scene->affected, scene->wiped);
    if (command->kind == COMMAND_NOTE)
        return;

    if (command->kind == COMMAND_READ) {
        text_add(out, "The clients were told to read back all acknowledged writes");
    } else if (command->kind == COMMAND_SEARCH_LOG) {
        text_add(out, "The logs were searched for a text");
    } else if (command->kind == COMMAND_PARTITION) {
        explain_partition(command, leader, set_all(header->elect.nodes), out);
    } else if (command_affects_links(command->kind)) {
        explain_links(command, leader, out);
    } else if (command->kind == COMMAND_REVIVE && !set_is_empty(emptied)) {
        add_nodes(scene->affected, leader, out);
        text_add(out, " started again");
        if (!set_equal(emptied, scene->affected))
            text_addf(out, ", %s", short_names(emptied).data);
        text_add(out, " with an empty disk");
    } else if (command->kind == COMMAND_REVIVE && is_for_all(command, header)) {
        text_add(out, "Every node that was down started again, with the data on its disk");
    } else if (command->kind == COMMAND_RESUME && is_for_all(command, header)) {
        text_add(out, "Every node that was paused continued");
    } else if (set_is_empty(scene->affected) && !set_is_empty(scene->in_part)) {
        text_addf(out, "This was for the manager or server of %s",
                  short_names(scene->in_part).data);
    } else if (set_is_empty(scene->affected)) {
        text_add(out, "This had no effect");
    } else {
        add_nodes(scene->affected, leader, out);
        text_addf(out, " %s", effect_on_nodes(command));
        if (command->kind == COMMAND_ISOLATE &&
            set_is_empty(set_minus(command->who, scene->running)))
            text_add(out, ", but kept running");
    }

    text_add_char(out, '.');
}

/* ---- the story ---- */

const char *caption_step(const struct story_step *step) {
    if (step->kind == STORY_REFUSED)
        return " (the resource is a simulated store to which each leader writes)";
    return "";
}

/* ---- settings ---- */

static const char *explain_quorum(enum quorum_policy policy) {
    if (policy == QUORUM_NONE)
        return "A node could lead without any votes.";
    return policy == QUORUM_ACTIVE ? "A leader needed the votes of a majority of the live nodes."
                                   : "A leader needed the votes of a majority of all nodes.";
}

/* Returns the meaning of a setting that only a service has, or that means another thing there. */
static const char *explain_in_service(enum setting setting) {
    static const char *const meanings[SETTING_COUNT] = {
        [SETTING_NODES] = "The number of copies of the service. They are called A, B and so on.",
        [SETTING_PROGRAM] = "The command that each copy ran.",
        [SETTING_OVERLAP] = "The test fails if two copies work at once for longer than this.",
        [SETTING_RECOVER] = "The test fails if no copy works this long after the last fault.",
        [SETTING_STABLE] = "The test fails if a working copy that reaches the store does not stay.",
        [SETTING_PATIENCE] = "The run ends if it has to wait longer than this for a copy to work.",
        [SETTING_TIMEOUTS] = ("Whether the store's own timeouts were shortened. Those of the "
                              "service were left as they are."),
        [SETTING_STORE] = "Where the copies took their lock.",
        [SETTING_STORE_NODES] =
            "The number of the store's nodes, which follow those of the copies.",
        [SETTING_WORKS] = "Each line of the service that matched this was a piece of work.",
        [SETTING_BEGINS] = "With a line that matched this, a copy began to work.",
        [SETTING_ENDS] = "With a line that matched this, a copy ended its work.",
        [SETTING_IDLE] = "A copy without a line of work for this long had stopped working.",
    };
    return meanings[setting];
}

const char *caption_setting(enum setting setting, const struct trace_header *header) {
    static const char *const meanings[SETTING_COUNT] = {
        [SETTING_NODES] = "The size of the cluster. Its nodes are called A, B and so on.",
        [SETTING_SEED] = "All random choices of the test bench follow from this number.",
        [SETTING_HOP] = "The time that a message took from one node to another.",
        [SETTING_HEARTBEAT] = "The time between two heartbeats of the leader.",
        [SETTING_LEASE] = "How long a leader could act without new votes.",
        [SETTING_VOTE_TIMEOUT] = "How long a node that had voted would vote for no other.",
        [SETTING_PRE_VOTE_INTERVAL] = "The time between a node's attempts to become the leader.",
        [SETTING_HOP_TIMEOUT] = "How long a node waited for its neighbour before it skipped it.",
        [SETTING_DRIFT] = "The error of the clocks that was allowed for, in parts per million.",
        [SETTING_BREAK] = "These rules of the election were switched off on purpose.",
        [SETTING_RING] = "The order in which messages went round the ring.",
        [SETTING_UNSAFE] = "The timers did not fit each other, on purpose.",
        [SETTING_PROGRAM] = "The command that each node ran.",
        [SETTING_NAMES] = "What the program calls node A.",
        [SETTING_LEADER_SENDS] = "A node counted as the leader when it sent such a message.",
        [SETTING_OVERLAP] = "The test fails if two nodes claim to lead for longer than this.",
        [SETTING_RECOVER] = "The test fails if no node leads this long after the last fault.",
        [SETTING_STABLE] = "The test fails if a leader that reaches a majority does not stay.",
        [SETTING_MAX_OUTAGE] = "The test fails if an outage lasts longer than this.",
        [SETTING_STATE] = "The command that asked each node for its role.",
        [SETTING_CLIENT] = "The command that wrote to the cluster and read the writes back.",
        [SETTING_MOVABLE_CLOCKS] = "The processes were traced, so that their clocks could jump.",
        [SETTING_PATIENCE] = "The run ends if it has to wait longer than this for a single leader.",
        [SETTING_KINDS] = "What these nodes were there for. Only members were expected to lead.",
        [SETTING_LEADERS] = "With many, every node that took writes counted as a leader.",
        [SETTING_OUTSIDE_CLIENT] = "Whether a client also ran on a machine that was no member.",
        [SETTING_LOOKUP] = "Whether the clients also read, to find stale reads.",
        [SETTING_MAX_STALE] = "The test fails if a client has stale reads for longer than this.",
        [SETTING_MAX_LOST] = "The test fails if more acknowledged writes are lost than this.",
    };
    const bool is_system = subject_info[header->subject].has_sandbox;
    if (subject_info[header->subject].reports_work && explain_in_service(setting) != NULL)
        return explain_in_service(setting);

    switch (setting) {
    case SETTING_QUORUM:
        return explain_quorum(header->elect.policy);
    case SETTING_RING:
        return subject_info[header->subject].has_known_rules ? meanings[setting] : NULL;
    case SETTING_SEED:
        return is_system ? NULL : meanings[setting];
    case SETTING_HOP:
        return is_system ? "The delay that the test bench added to each packet."
                         : meanings[setting];
    case SETTING_PROGRAM:
        return header->programs.system[0] != '\0'
                   ? "The test bench's name for its setup of this system, and after it any options "
                     "that the tester gave."
                   : meanings[setting];
    case SETTING_TIMEOUTS:
        return text_equal(header->programs.timeouts, "short")
                   ? "Long timeouts were shortened where possible, to make the test quick. With "
                     "the default ones, the times and the losses can be much larger."
                   : "The system ran with its default timeouts, unless an option changed them.";
    default:
        return meanings[setting];
    }
}
