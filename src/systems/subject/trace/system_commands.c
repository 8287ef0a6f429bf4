/* The table of system commands, with their parsers and printers. */
#include "systems/subject/trace/system_commands.h"

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/packet_filter.h"

bool command_read_action_name(struct reader *in, char out[ACTION_NAME_BYTES]) {
    return reader_identifier(in, "the name of an action, in lowercase", out, ACTION_NAME_BYTES);
}

static bool read_call(struct reader *in, struct command *out, struct unresolved_args *unresolved) {
    if (!command_read_action_name(in, system_command(out)->action))
        return false;

    struct reader ahead = *in;
    const char *skipped;
    out->is_target_first = reader_any_word(&ahead, &skipped) && reader_word_equals(&ahead, "on");
    return command_read_nodes(in, out, unresolved);
}

static void print_call(const struct command *command, const struct unresolved_args *unresolved,
                       struct text *out) {
    text_appendf(out, " %s", system_command(command)->action);
    command_print_nodes(command, unresolved, out);
}

/* A switchover is not part of reviving a node, even if written as `call resign`. */
static bool call_completes_revive(const struct command *command) {
    return !text_equal(system_command(command)->action, VERB_RESIGN);
}

static bool read_rule(struct reader *in, struct command *out, struct unresolved_args *unresolved) {
    return node_list_read(in, 0, unresolved, &out->nodes) &&
           packet_filter_read(in, out, unresolved);
}

static void print_rule(const struct command *command, const struct unresolved_args *unresolved,
                       struct text *out) {
    node_list_print(command->nodes, unresolved->selectors[0], out);
    packet_filter_print(command, unresolved, out);
}

static bool read_search(struct reader *in, struct command *out,
                        struct unresolved_args *unresolved) {
    struct system_command *search = system_command(out);
    if (!node_list_read(in, 0, unresolved, &out->nodes) ||
        !reader_quoted(in, search->search_text, sizeof search->search_text))
        return false;

    search->is_since_start = reader_word(in, "so-far");
    return true;
}

static void print_search(const struct command *command, const struct unresolved_args *unresolved,
                         struct text *out) {
    const struct system_command *search = system_command(command);
    node_list_print(command->nodes, unresolved->selectors[0], out);
    reader_append_quoted(search->search_text, out);
    if (search->is_since_start)
        text_append(out, " so-far");
}

static const char no_ports[] = "only real systems have ports; `isolate` drops all messages";

const struct command_info system_commands[] = {
    [SYSTEM_COMMAND_CRASH_MANAGER] = {
        .keyword = "crash-manager",
        .listing = TOPIC(SYSTEMS),
        .syntax = "crash-manager WHO...",
        .help = "only a real system's manager, such as Patroni, gets SIGKILL; `revive` restarts it",
        .shape = SHAPE_NODES,
        .traits = NEEDS_LIVE_NODE,
    },
    [SYSTEM_COMMAND_CRASH_SERVER] = {
        .keyword = "crash-server",
        .listing = TOPIC(SYSTEMS),
        .syntax = "crash-server WHO...",
        .help = "only the database gets SIGKILL; its manager keeps running",
        .shape = SHAPE_NODES,
        .traits = NEEDS_LIVE_NODE,
    },
    [SYSTEM_COMMAND_PAUSE_MANAGER] = {
        .keyword = "pause-manager",
        .listing = TOPIC(SYSTEMS),
        .syntax = "pause-manager WHO...",
        .help = "only a real system's manager hangs",
        .shape = SHAPE_NODES,
        .traits = NEEDS_LIVE_NODE,
    },
    [SYSTEM_COMMAND_PAUSE_SERVER] = {
        .keyword = "pause-server",
        .listing = TOPIC(SYSTEMS),
        .syntax = "pause-server WHO...",
        .help = "only its database hangs",
        .shape = SHAPE_NODES,
        .traits = NEEDS_LIVE_NODE,
    },
    [SYSTEM_COMMAND_STOP_MANAGER] = {
        .keyword = "stop-manager",
        .listing = TOPIC(SYSTEMS),
        .syntax = "stop-manager WHO...",
        .help = "graceful shutdown of only its manager, until `revive`",
        .shape = SHAPE_NODES,
        .traits = NEEDS_LIVE_NODE,
    },
    [SYSTEM_COMMAND_STOP_SERVER] = {
        .keyword = "stop-server",
        .listing = TOPIC(SYSTEMS),
        .syntax = "stop-server WHO...",
        .help = "graceful shutdown of only its database, until `revive`",
        .shape = SHAPE_NODES,
        .traits = NEEDS_LIVE_NODE,
    },
    [SYSTEM_COMMAND_CALL] = {
        .keyword = "call",
        .listing = TOPIC(SYSTEMS),
        .syntax = "call ACTION WHO... [to WHO]",
        .help = "runs an action of a real system's adapter inside the node, and waits for it to "
                "end",
        .shape = SHAPE_CUSTOM,
        .traits = HAS_TARGET | NEEDS_LIVE_NODE,
        .read = read_call,
        .print = print_call,
        .completes_revive = call_completes_revive,
    },
    [SYSTEM_COMMAND_BLOCK] = {
        .keyword = "block",
        .listing = TOPIC(SYSTEMS),
        .syntax = "block WHO... [PACKETS] [with WHO...]",
        .help = "a firewall drops packets until `heal`: all, or port N, vrrp, arp, icmp or "
                "multicast; inbound or outbound, and reject, may follow",
        .shape = SHAPE_CUSTOM,
        .traits = HAS_PEERS,
        .read = read_rule,
        .print = print_rule,
        .unsupported_text = no_ports,
    },
    [SYSTEM_COMMAND_UNBLOCK] = {
        .keyword = "unblock",
        .listing = TOPIC(SYSTEMS),
        .syntax = "unblock WHO... [...]",
        .help = "removes the `block` that has the same arguments",
        .shape = SHAPE_CUSTOM,
        .traits = ENDS_FAULT | HAS_PEERS,
        .read = read_rule,
        .print = print_rule,
        .unsupported_text = no_ports,
    },
    [SYSTEM_COMMAND_RESET] = {
        .keyword = "reset",
        .listing = TOPIC(SYSTEMS),
        .syntax = "reset WHO WHO",
        .help = "the TCP connections between two nodes of a real system are reset, at both ends",
        .shape = SHAPE_PAIR,
        .unsupported_text = "only real systems have TCP connections to reset; `cut` makes a link "
                            "fail",
    },
    [SYSTEM_COMMAND_UNRESOLVE] = {
        .keyword = "unresolve",
        .listing = TOPIC(SYSTEMS),
        .syntax = "unresolve WHO...",
        .help = "the node's host name stops resolving on other hosts, until `resolve` or `heal`",
        .shape = SHAPE_NODES,
        .traits = FOLLOWS_STOP,
    },
    [SYSTEM_COMMAND_RESOLVE] = {
        .keyword = "resolve",
        .listing = TOPIC(SYSTEMS),
        .syntax = "resolve WHO...",
        .help = "the node's host name resolves again",
        .shape = SHAPE_NODES,
        .traits = ENDS_FAULT,
    },
    [SYSTEM_COMMAND_READDRESS] = {
        .keyword = "readdress",
        .listing = TOPIC(SYSTEMS),
        .syntax = "readdress WHO...",
        .help = "the node has a new IP address at its next start, and its old one is silent",
        .shape = SHAPE_NODES,
        .traits = FOLLOWS_STOP,
    },
    [SYSTEM_COMMAND_READ] = {
        .keyword = "read",
        .listing = TOPIC(RUNNER),
        .syntax = "read",
        .help = "the clients of a real system read back the acknowledged writes, as soon as one "
                "node leads",
        .shape = SHAPE_PLAIN,
        .traits = IS_PASSIVE,
    },
    [SYSTEM_COMMAND_SEARCH_LOG] = {
        .keyword = "search-log",
        .listing = TOPIC(RUNNER),
        .syntax = "search-log WHO... \"TEXT\" [so-far]",
        .help = "used by `expect log`: records the first line that contains TEXT in the trace",
        .shape = SHAPE_CUSTOM,
        .traits = IS_PASSIVE | IS_UNLISTED,
        .read = read_search,
        .print = print_search,
    },
    [SYSTEM_COMMAND_COMPARE] = {
        .keyword = "compare",
        .listing = TOPIC(RUNNER),
        .syntax = "compare",
        .help = "used by `expect ready`: each member's data is compared with the leader's",
        .shape = SHAPE_PLAIN,
        .traits = IS_PASSIVE | IS_UNLISTED | IS_IMPLICIT,
    },
    [SYSTEM_COMMAND_CHECK_MEMBERS] = {
        .keyword = "check-members",
        .listing = TOPIC(RUNNER),
        .syntax = "check-members WHO...",
        .help = "ends a run: members that are up and connected must become healthy",
        .shape = SHAPE_NODES,
        .traits = IS_PASSIVE | IS_UNLISTED | IS_IMPLICIT,
    },
};

enum system_command_kind system_command_kind(const struct command *command) {
    enum system_command_kind kind = 0;
    while (kind < SYSTEM_COMMAND_NONE && command_info_of(command) != &system_commands[kind])
        kind++;
    return kind;
}

struct command system_command_make(enum system_command_kind kind) {
    return (struct command){ .kind = COMMAND_CUSTOM,
                             .custom_info = &system_commands[kind],
                             .from = NODE_NONE,
                             .to = NODE_NONE };
}
