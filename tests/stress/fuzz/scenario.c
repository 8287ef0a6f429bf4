/* Fuzzes the scenario parser, the statement parser and completion.
 *
 * They must not crash, and error positions must lie within the text.  Parsed input must survive a
 * print-and-parse round trip.  Completions must extend the typed prefix.
 */
#include <string.h>

#include "unit/all_subjects.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/election/cluster_config.h"
#include "core/scenario/completion.h"
#include "core/scenario/scenario.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "runtime/session/subject_builtin.h"

#include "stress/fuzz/fuzz.h"
#include "unit/scenario_print.h"

enum { PRINTED_BYTES = 1 << 20, ERRORS_MAX = 16 };

/* Checks that the statement's commands can be read back from a trace, for every possible leader. */
static void try_commands(const struct statement *statement, uint8_t nodes) {
    static struct command command[STATEMENT_COMMANDS_MAX], reread;
    struct cluster_config ring = { .node_count = nodes };
    for (uint8_t i = 0; i < nodes; i++)
        ring.next[i] = (uint8_t)((i + 1) % nodes);
    for (uint8_t leader = 0; leader < nodes; leader++) {
        const struct selector_context selector_context = {
            .cluster = &ring,
            .leader = leader,
            .anchor = (uint8_t)((leader + 1) % nodes),
            .followers = set_without(set_all(nodes), leader),
            .stores = set_of((uint8_t)(nodes - 1)),
            .store_leader = set_of((uint8_t)(nodes - 1)),
        };
        const int count = statement_resolve_commands(statement, &selector_context, command);
        must(count >= 0 && count <= STATEMENT_COMMANDS_MAX, "more links than there are");
        for (int i = 0; i < count; i++) {
            char line[1024];
            struct text out = text_init(line, sizeof line);
            command_print(&command[i], &out);
            must(command_parse(line, nodes, &reread), "a trace could not be read back");
        }
    }
}

static void try_statement(const char *text, size_t size, uint8_t nodes) {
    struct statement statement, again;
    struct statement_error error;
    char first[1024], second[1024];
    if (!statement_parse(text, size, nodes, &statement, &error)) {
        must(error.column >= 1 && error.column <= size + 1, "the column is outside the text");
        must(error.message[0] != '\0', "an error without a message");
        return;
    }
    struct text out = text_init(first, sizeof first);
    statement_print(&statement, &out);
    must(!out.truncated, "a statement that does not fit");
    must(statement_parse(first, out.length, nodes, &again, &error),
         "the printed statement cannot be parsed");
    out = text_init(second, sizeof second);
    statement_print(&again, &out);
    must(strcmp(first, second) == 0, "printing twice differs");
    if (statement.kind == STATEMENT_COMMAND || statement.kind == STATEMENT_ASK) {
        try_commands(&statement, nodes);
    }
}

static void try_completion(const char *text, size_t size, uint8_t nodes) {
    struct completions candidates;
    const size_t cursor = size / 2;
    completion_find(SYNTAX_STATEMENT, text, cursor, nodes, &candidates);
    must(candidates.start <= cursor, "completion begins after the cursor");
    for (int i = 0; i < candidates.count; i++) {
        const size_t typed = cursor - candidates.start;
        must(strlen(candidates.word[i]) >= typed &&
                 memcmp(candidates.word[i], text + candidates.start, typed) == 0,
             "a candidate does not extend the typed prefix");
    }
}

static void try_scenario(const char *text, size_t size) {
    static struct scenario scenario, again;
    static struct statement_error errors[ERRORS_MAX];
    static char first[PRINTED_BYTES], second[PRINTED_BYTES];
    struct text out;
    const int count = scenario_parse(text, size, "fuzz", &scenario, errors, ERRORS_MAX);
    must(count >= 0 && count <= ERRORS_MAX, "more errors than asked for");
    for (int i = 0; i < count; i++) {
        must(errors[i].line >= 1 && errors[i].column >= 1, "an error without a position");
        must(i == 0 || errors[i - 1].line <= errors[i].line, "errors out of order");
    }
    if (count > 0)
        return;
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        (void)scenario_validate(
            &scenario,
            &(struct trace_header){ .subject = &subject_builtin, .cluster.node_count = nodes },
            errors, ERRORS_MAX);
    }
    out = text_init(first, sizeof first);
    scenario_print(&scenario, &out);
    must(!out.truncated, "a scenario that does not fit");
    must(scenario_parse(first, out.length, "fuzz", &again, errors, ERRORS_MAX) == 0,
         "the printed scenario cannot be parsed");
    out = text_init(second, sizeof second);
    scenario_print(&again, &out);
    must(strcmp(first, second) == 0, "printing a scenario twice differs");
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    const char *text = size > 0 ? (const char *)data : "";
    const uint8_t nodes = (uint8_t)(NODES_MIN + size % (NODES_MAX - NODES_MIN + 1));
    try_scenario(text, size);
    try_statement(text, size, nodes);
    try_completion(text, size, nodes);
    return 0;
}
