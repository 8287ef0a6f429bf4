/* `why`: the dashboard's answers to "why?", for a recorded run. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "cli/trace_input.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/tell/view.h"
#include "core/tell/why.h"
#include "core/tell/why_node.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/io/writer.h"
#include "runtime/session/history.h"
#include "runtime/session/setup.h"
#include "runtime/session/trace_source.h"
#include "runtime/session/why_look.h"

static const struct option_row why_options[] = {
    FORMAT_OPTION("text", "json"),
    AT_OPTION,
    { "seq", "N", "the event with this number (`seq` in the trace)", TAKES_NUMBER, .min = 1,
      .max = UINT64_MAX },
    { "node", "X", .help = "this node only, A to J" },
    { "verbose", "", "also the rule of the protocol, and all of its conditions", .letter = 'v' },
    { 0 },
};

/* The run that is asked about. */
struct inquiry {
    const struct trace_header *header;
    const struct history *history;
    struct moment *of_nodes, *of_event; /* cursors in the history */
    bool is_plain; /* answers are sentences, without the rules of the built-in election */
};

/* Writes an answer about the moment t_us: its headline, the number of its rule if it has one,
 * and its further lines.  It may change `why`. */
static void put_answer(const struct inquiry *self, struct writer *out, struct why *why,
                       int64_t t_us) {
    if (self->is_plain)
        why_make_plain(why);

    struct text time = text_local(64);
    trace_source_add_time(t_us, &time);
    writer_text(out, "%s  ", time.data);
    writer_put(out, "t_us", t_us);
    writer_show(out, "says", why->line[0].text, "%s\n");
    if (why->rule >= 0)
        writer_put(out, "rule_number", why->rule);

    /* The text has the lines in their order, the JSON has a list for each kind.  A line's own
     * label replaces that of its kind. */
    for (const struct why_line *line = why->line + 1; line < why->line + why->count; line++) {
        const char *label = line->label != NULL ? line->label : why_kind_info[line->kind].label;
        if (self->is_plain)
            writer_text(out, "  %s\n", line->text);
        else
            writer_text(out, "  %-8s %s\n", label, line->text);
    }

    /* WHY_IS_RULE is the first kind that a line after the headline can have. */
    for (enum why_kind kind = WHY_IS_RULE; kind < WHY_IS_COUNT; kind++) {
        writer_begin(out, why_kind_info[kind].name, '[');
        for (const struct why_line *line = why->line + 1; line < why->line + why->count; line++) {
            if (line->kind != kind)
                continue;
            writer_put(out, NULL,
                       line->label != NULL ? text_temp("%s: %s", line->label, line->text)
                                           : line->text);
        }

        writer_end(out);
    }
}

/* Writes the event that has this number in the history, and why it happened.  In JSON it is an
 * object under `key`, which is NULL outside an object. */
static void put_event(const struct inquiry *self, struct writer *out, const char *key,
                      size_t number) {
    struct event event;
    struct why why;
    history_get(self->history, number, &event);
    why_look(self->history, self->of_event, number, &why);
    writer_begin(out, key, '{');
    writer_show(out, "seq", event.seq, "#%s  ");
    writer_put(out, "event", event_name(&event));
    /* An event about the whole cluster has no node. */
    if (event.node < NODES_MAX)
        writer_put(out, "node", node_name(event.node));

    put_answer(self, out, &why, event.t_us);
    writer_end(out);
}

/* Explains the state of node `only`, or of all if that is NODE_NONE, and the last thing that
 * happened to each.  at_us is the moment, or TIME_NEVER for the end of the trace. */
static void put_nodes(const struct inquiry *self, struct writer *out, uint8_t only, int64_t at_us) {
    struct why why;
    const size_t end = history_until(self->history, at_us);
    const struct view *view = history_view(self->history, self->of_nodes, end);
    if (at_us == TIME_NEVER)
        at_us = view->state->now_us;
    /* A moment beyond the end of the trace becomes that end, with a note on stderr. */
    if (end == self->history->count)
        at_us = trace_source_until(view->state->now_us, at_us, "why", stderr);
    /* The answers about all nodes are a JSON list; that about one is a bare object. */
    if (only == NODE_NONE)
        writer_begin(out, NULL, '[');

    for (uint8_t node = 0; node < self->header->elect.nodes; node++) {
        if (only != NODE_NONE && node != only)
            continue;
        if (only == NODE_NONE && node > 0)
            writer_text(out, "\n");

        writer_begin(out, NULL, '{');
        writer_put(out, "node", node_name(node));
        writer_put(out, "leads", state_leads(view->state, node, at_us));
        why_node(view, node, at_us, &why);
        put_answer(self, out, &why, at_us);

        const size_t last = why_find_own(self->history, end, node);
        if (last != end) {
            writer_text(out, "Its last event: ");
            put_event(self, out, "last", last);
        }

        writer_end(out);
    }

    if (only == NODE_NONE)
        writer_end(out);
}

/* Returns the trace's node with this letter, in either case, or NODE_NONE. */
static uint8_t find_node(const struct inquiry *self, const char *word) {
    for (uint8_t node = 0; node < self->header->elect.nodes; node++) {
        if (strcasecmp(node_name(node), word) == 0)
            return node;
    }

    return NODE_NONE;
}

/* Prints the answer about the event of --seq, or else about the nodes at a moment.  Returns
 * ERR_USAGE if the trace has no such event or node. */
static enum err answer(const struct inquiry *self, const struct options *options,
                       struct err_info *info) {
    struct event event;
    struct writer out = { .out = stdout, .json = options_json(options) };
    if (options_has(options, "seq")) {
        const uint64_t seq = options_number(options, "seq", 0);

        for (size_t number = 0; number < self->history->count; number++) {
            if (history_get(self->history, number, &event)->seq != seq)
                continue;
            put_event(self, &out, NULL, number);
            return ERR_NONE;
        }

        return err_describe(info, ERR_USAGE,
                            "why: --seq %" PRIu64
                            ": the trace has %zu events and none with that number",
                            seq, self->history->count);
    }

    const char *word = options_text(options, "node");
    const uint8_t node = word != NULL ? find_node(self, word) : NODE_NONE;
    if (word != NULL && node == NODE_NONE) {
        return err_describe(info, ERR_USAGE, "why: --node: the trace's nodes are A to %s",
                            node_name((uint8_t)(self->header->elect.nodes - 1)));
    }

    put_nodes(self, &out, node, options_us(options, "at", TIME_NEVER));
    return ERR_NONE;
}

/* Reads the whole trace into memory, answers the question, and returns the exit code. */
static int why_main(const struct options *options) {
    if (options_has(options, "seq") && (options_has(options, "at") || options_has(options, "node")))
        return setup_refuse("why: --seq asks about one event; --at and --node about a moment");

    struct trace_input input;
    trace_input_open(&input, options);
    while (trace_input_keep_next(&input))
        continue;
    if (trace_input_failed(&input))
        return trace_input_close(&input);

    (void)exit_code_report(input.err,
                           &input.info); /* a trace that is cut short is only a warning */
    const struct trace_header *header = &input.source.header;
    const struct inquiry inquiry = {
        .header = header,
        .history = &input.history,
        .of_nodes = calloc(1, sizeof(struct moment)),
        .of_event = calloc(1, sizeof(struct moment)),
        .is_plain = header->subject->has_known_rules && !options_json(options) &&
                    !options_has(options, "verbose"),
    };
    if (inquiry.of_nodes == NULL || inquiry.of_event == NULL)
        input.err = err_describe(&input.info, ERR_NO_MEMORY, "out of memory");
    else
        input.err = answer(&inquiry, options, &input.info);

    free(inquiry.of_nodes);
    free(inquiry.of_event);
    return trace_input_close(&input);
}

const struct subcommand cmd_why = {
    .name = "why",
    .operands = "TRACE",
    .summary = "explain why an event happened, or why a node does not lead",
    .options = { why_options },
    .main = why_main,
};
