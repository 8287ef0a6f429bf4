/* Lists and describes the verbs, variables and metadata keys of an adapter. */
#include "systems/subject/session/adapter_reference.h"

#include <stdlib.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "runtime/io/builtin.h"
#include "runtime/io/manual.h"
#include "runtime/io/print.h"
#include "runtime/session/programs.h"
#include "runtime/threads/memory.h"
#include "systems/subject/session/adapter_file.h"
#include "systems/subject/session/text_cache.h"
#include "systems/subject/trace/operator_action.h"

enum { LINE_COLUMNS = 100, NAME_COLUMNS = 31 }; /* as wide as the Python part */

/* Each table ends with a zeroed row. */
struct reference_row {
    const char *name;
    const char *value; /* of a metadata key: its syntax, or an example */
    const char *help;
};

static const struct reference_row verbs[] = {
    { "version", .help = "Prints the system's name and version, or nothing if it is not installed. "
                         "The only verb of a script that runs outside a node." },
    { "start", .help = "Runs the server in the foreground. Lines NAME=VALUE that it writes to "
                       "/run/client.env are exported by `ringleader exec`; a bare NAME is unset." },
    { "state",
      .help = "Prints `ROLE [TERM [LEADER]] [position=N] [voters=A,B,C]`, once or in a loop. It is "
              "called again when it exits. ROLE is leader, follower, candidate or a word of yours; "
              "`starting[: REASON]` delays the faults, and `exited status=N REASON` means that the "
              "server has ended. The position, such as a log index, gives the replication lag." },
    { "write", .help = "Reads numbers from stdin, stores each, and replies with one line: `yes "
                       "[NODE]` if it was acknowledged, `no [ERROR]` if it certainly had no "
                       "effect, or `unknown [ERROR]`. Only a `yes` can count as lost." },
    { "read", .help = "Prints all stored numbers, one on each line. It must fail if the list may "
                      "be incomplete. If reading empties a queue, append what was read to "
                      "$SHARED_DIR/consumed, which `restore` rolls back." },
    { "lookup", .help = "Reads numbers that were just written, and replies to each with `found "
                        "[NODE]`, `missing [NODE]` or `unknown`. It finds stale reads." },
    { "replica", .help = "Prints the numbers in this node's own copy, without asking another node; "
                         "or `in-sync` if the replication status says so; or `no-data` on a node "
                         "that should have none." },
    { "settings", .help = "Prints `version TEXT` for the running server, and `read NAME=VALUE` for "
                          "each setting that the report should show." },
    { VERB_CHECK_OPTIONS, .help = "Fails if the options are invalid. For --dry-run." },
    { VERB_BEFORE_START, .help = "Runs once for the cluster, before any node is started." },
    { VERB_AFTER_START, .help = "Runs once for the cluster, when all nodes have been started." },
    { "server", .help = "Starts the server again after `crash-server` or `stop-server`." },
    { "manager", .help = "Runs the failover manager again, in the foreground." },
    { "describe", .help = "Only of a class: prints its metadata." },
    { "help", .help = "Only of a class: prints its docstring, options and actions." },
    { "new", .help = "Only of a class: prints a subclass." },
    { "agent", .help = "Only of a class: runs a node's other verbs without loading it again." },
    {},
};

static const struct reference_row actions[] = {
    { "ACTION", .help = "`call ACTION NODE [TARGET]` in a scenario runs it on NODE, with $TARGET. "
                        "Its last line of output is the result." },
    { VERB_RESIGN, .help = "The switchover: makes this leader hand over to another node." },
    { VERB_UPGRADE ", " VERB_DOWNGRADE,
      .help = "Selects other programs. The node is restarted afterwards." },
    {},
};

static const struct reference_row variables[] = {
    { "NODE, NUMBER, IP", .help = "This node's host name, number and address: B, 2, 10.77.0.2." },
    { "NODES, PEERS", .help = "The host names of all nodes, and of the others: `A B C`, `A C`." },
    { "KIND, MEMBERS", .help = "This node's kind, and the nodes of the kind `member`." },
    { "NODE_DIR", .help = "The node's disk, which is subject to disk faults. What was synced "
                          "survives a power loss." },
    { "SHARED_DIR", .help = "A directory that all nodes share." },
    { "TIMEOUTS", .help = "`short` with --timeouts short, and otherwise `default`." },
    { "HAS_CLIENTS", .help = "`no` if no client runs, as under `ringleader with`." },
    { "MOVABLE_ADDRESSES", .help = "`yes` if a node's address may change during the run." },
    { "CONFIG_FILES", .help = "The paths of this node's --config files, one on each line." },
    {},
};

static const struct reference_row script_keys[] = {
    { "system", "NAME", "The name in reports. This line makes the file an adapter." },
    { "install", "COMMAND",
      "Shown if `version` prints nothing. With `-p DIR`, DIR/bin is put on the PATH." },
    { "failover", "DUR [DUR]",
      "How long a failover may take; faults and deadlines scale with it. Without it, 3s is "
      "assumed, and a survey row without a failover is inconclusive. Of two values, the first is "
      "for --timeouts short." },
    { "failover-retry", "DUR",
      "Extends deadlines by up to this while a node's role is `backoff`." },
    { "overlap", "DUR [DUR]", "How long two leaders may be active at once." },
    { "timeouts", "default", "The adapter has no short timeouts." },
    { "detector", "NAME", "What detects a failure after one fixed timeout, for a countdown." },
    { "detector-timeout", "NAME...", "The `settings` that determine the wait, for the dashboard." },

    { "nodes", "N", "The default number of nodes; otherwise 3." },
    { "minimum-nodes", "N", "The fewest that can fail over; otherwise the value of `nodes`." },
    { "store-nodes", "1 3 5", "The sizes as a --store, default first. `1+` allows any." },
    { "kinds", "witness D=monitor",
      "The supported kinds of nodes: witness, monitor, arbiter, proxy. An assignment is also a "
      "default." },
    { "voters", "A B C", "The nodes that vote, if not all do." },
    { "leaders", "many", "Several primaries are normal." },
    { "quorum", "KIND", "Whose consent a leader needs: majority (the default), store or none." },
    { "preempts", "yes", "A preferred node takes the leadership back when it returns." },
    { "durable-terms", "no", "Terms may decrease, or have more than one leader." },
    { "fixed-addresses", "REASON", "Why a node cannot change its address. Skips `reschedule`." },
    { "ports", "7000=api 7001=raft", "Labels for packets. Applications use the first port." },
    { "cost", "50 100 1",
      "A node's millicores, MiB of memory and MiB of disk. Limits the parallel clusters." },
    { "user", "root", "The verbs run as root inside their sandbox." },

    { "client", "NAME", "The driver, for the report; or `none` to run without a client." },
    { "client-timeout", "DUR", "The driver's timeout, for the report." },
    { "external-client", "yes",
      "`write` and `lookup` also run on a host without a server, where $NODE is `external`. They "
      "cannot use localhost there: connect to $MEMBERS." },
    { "lookup", "yes", "It has the verb `lookup`." },
    { "stores-data", "no", "A write only tests availability, and nothing is read back." },
    { "replica", "yes", "It has the verb `replica`, so each member is compared with the leader." },
    { "replica-status", "yes",
      "`replica` also runs without clients, and then prints `in-sync` or `no-data`, or fails." },

    { "settings", "yes", "It has the verb `settings`." },
    { "check-options", "yes", "It has the verb `" VERB_CHECK_OPTIONS "`." },
    { "setup-steps", "VERB...", "It has `" VERB_BEFORE_START "`, `" VERB_AFTER_START "` or both." },
    { "server", "TEXT", "A part of the server's command line. It has the verb `server`." },
    { "stop-server", "SIGINT", "The signal of `stop-server`; otherwise SIGTERM." },
    { "manager", "TEXT", "A part of the manager's command line. It has the verb `manager`." },
    { "fencing", "yes", "Nodes can switch each other off; see fence() below." },
    { "actions", "ACTION...", "Its actions." },
    { "optional-target", "ACTION...", "The actions that accept a target." },
    { "required-target", "ACTION...", "The actions that need one." },
    { "procedures", "FAULT=ACTION...",
      "What an operator must do after a fault of `survey`. It runs on the targeted nodes. By "
      "default, `restore` uses that of `kill-all`, and `reschedule` that of `shutdown`." },
    { "preparations", "FAULT=ACTION...", "The same, before the fault." },

    { "config", "NAME...", "It accepts --config, with files of these names." },
    { "variables", "NAME=VALUE...",
      "The environment of --app and of services. {host} is one node, {hosts} and {hosts:PORT} are "
      "all, and {shared} is $SHARED_DIR. The line may be repeated." },
    { "cluster-variables", "NAME=VALUE...", "These take precedence if there are several nodes." },
    {},
};

static const struct reference_row advice_keys[] = {
    { "advice lost-writes", "TEXT", "Acknowledged writes were lost." },
    { "advice lost-on-restart", "TEXT", "They were lost without a failover." },
    { "advice lost-on-wipe", "TEXT", "They were lost after a node had led with a wiped disk." },
    { "advice split-brain", "TEXT", "Two leaders were active." },
    { "advice downtime", "TEXT", "A failover took too long." },
    { "advice no-majority", "TEXT", "No majority of the voters was left." },
    { "advice app-blocked", "TEXT", "The application's connection got no response." },
    { "advice app-old-primary", "TEXT", "It kept using a former leader." },
    { "advice app-silent-node", "TEXT", "It only retried one unresponsive node." },
    { "advice app-one-address", "TEXT", "It knew only one address." },
    { "advice proxy-sessions", "TEXT", "The proxy kept its connections open." },
    {},
};

static const struct reference_row class_keys[] = {
    { "interpreter", "PATH", "The Python that has the class's libraries." },
    { "config-nodes", "N", "The number of nodes that the --config files describe." },
    { "listed", "...", "A member that they list, and its kind." },
    { "assigned", "...", "A file, and the nodes that get it." },
    { "without-file", "...", "Nodes that get no file of some kind." },
    { "same-identity", "...", "Nodes that share a setting that must be unique." },
    { "replaced", "...", "A setting that the adapter has changed, and why." },
    { "dropped", "...", "A setting that it has removed, and why." },
    { "file-setting", "...", "A setting and its value, for comparing surveys." },
    { "secret", "TEXT", "A password or key to redact from all output." },
    { "proxy-file", "...", "A haproxy.cfg, and the nodes that get it." },
    { "proxy-port", "N", "Its port for applications." },
    { "proxy-servers", "N", "The number of its servers." },
    {},
};

/* ---- lookup ---- */

static bool has_row(const struct reference_row *table, const char *name) {
    while (table->name != NULL && !text_equal(table->name, name))
        table++;
    return table->name != NULL;
}

bool adapter_is_verb(const char *name) {
    return has_row(verbs, name);
}

bool adapter_is_key(const char *key) {
    return has_row(script_keys, key) || has_row(advice_keys, key) || has_row(class_keys, key);
}

bool adapter_is_class_key(const char *key) {
    return has_row(class_keys, key);
}

const char *adapter_closest_key(const char *word) {
    const char *names[COUNT_OF(script_keys) - 1];
    for (size_t i = 0; i < COUNT_OF(names); i++)
        names[i] = script_keys[i].name;
    return text_closest_match(word, names, COUNT_OF(names));
}

/* ---- the reference ---- */

static void print_table(struct manual *out, const char *heading, const struct reference_row *row) {
    manual_print_heading(out, heading);
    for (; row->name != NULL; row++)
        manual_print_row(
            out, row->value != NULL ? text_temp("# %s: %s", row->name, row->value) : row->name,
            row->help);
}

enum err adapter_reference_text(const char **out, struct err_info *info) {
    static const struct builtin package = { .name = "adapter" };
    const char *classes = "Install python3 to see the classes and their methods here.\n";
    const enum err err = programs_is_on_path("python3")
                             ? adapter_file_run_builtin_verb(&package, "help", &classes, info)
                             : ERR_NONE;
    if (err != ERR_NONE)
        return err;

    struct memory_stream stream;
    struct manual page = { .out = memory_stream_open(&stream),
                           .line_width = LINE_COLUMNS,
                           .name_width = NAME_COLUMNS };
    manual_print_paragraphs(&page, help_text("adapter"));
    print_table(&page, "Verbs", verbs);
    print_table(&page, "Actions, which are further verbs that `# actions:` lists", actions);
    print_table(&page, "Variables on a node", variables);
    print_table(&page, "Metadata: comments that begin a line, anywhere in a script", script_keys);
    print_table(&page, "Metadata with advice to print after a failure", advice_keys);
    print_table(&page, "Metadata that a class generates, and a script does not need", class_keys);
    manual_print_paragraphs(&page, help_text("adapter-class"));
    print_lines(page.out, "\n");
    print_lines(page.out, classes);

    char *text = memory_stream_close(&stream);
    *out = text_cache_append("help adapter", text, stream.bytes + 1);
    free(text);
    return ERR_NONE;
}
