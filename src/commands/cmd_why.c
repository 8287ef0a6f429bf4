/* `why`: the answers of why/why.c without the dashboard. */
#include <inttypes.h>

#include "commands.h"

static struct trace_header header;
static struct history history;
static struct why why;

static const char *name_of(uint8_t node) {
    return header.elect.logs ? header.logs.name[node] : node_name(node);
}

static void put_line(struct writer *json, const struct why_line *line) {
    struct text text = text_local(WHY_TEXT_BYTES + 16);
    if (line->label != NULL) text_addf(&text, "%s: ", line->label);
    text_add(&text, line->text);
    writer_put(json, NULL, text.at);
}

/* All of it is printed as text, or put into `json` where there is one. */
static void say_why(struct writer *json, int64_t t_us) {
    if (json == NULL) {
        struct text time = text_local(64);
        recording_add_time(&header, t_us, &time);
        print(stdout, "%s  %s\n", time.at, why.line[0].text);
        for (int i = 1; i < why.count; i++) {
            const char *label = why.line[i].label;
            print(stdout, "  %-8s %s\n", label != NULL ? label : why_kind_label(why.line[i].kind),
                  why.line[i].text);
        }
        return;
    }
    writer_put(json, "t_us", t_us);
    writer_put(json, "says", why.line[0].text);
    if (why.rule >= 0) writer_put(json, "rule_number", why.rule);
    for (unsigned kind = WHY_IS_RULE; kind < WHY_IS_COUNT; kind++) {
        writer_begin(json, why_kind_name((enum why_kind)kind), '[');
        for (int i = 1; i < why.count; i++) {
            if (why.line[i].kind == kind) put_line(json, &why.line[i]);
        }
        writer_end(json);
    }
}

static void answer_event(struct writer *json, size_t number) {
    static struct event event;
    history_get(&history, number, &event);
    why_look(&history, number, &why);
    if (json == NULL) {
        print(stdout, "#%" PRIu64 "  ", event.seq);
    } else {
        writer_put(json, "seq", event.seq);
        writer_put(json, "event", event_name(event.kind));
        if (event.node < NODES_MAX) writer_put(json, "node", name_of(event.node));
    }
    say_why(json, event.t_us);
}

/* How it stands after the events before `end`, and the last thing that happened to it. */
static void answer_node(struct writer *json, const struct view *view, uint8_t node, int64_t at_us,
                        size_t end) {
    if (json != NULL) {
        writer_put(json, "node", name_of(node));
        writer_put(json, "leads", state_leads(view->state, node, at_us));
    }
    why_stands(view, node, at_us, &why);
    say_why(json, at_us);
    const size_t last = why_find(&history, end, end, node, false, WHY_STEPS_TURNS);
    if (last == end) return;
    if (json == NULL) fputs("last, ", stdout);
    else writer_begin(json, "last", '{');
    answer_event(json, last);
    if (json != NULL) writer_end(json);
}

/* only: NODE_NONE for all.  at_us: TIME_NEVER for the end. */
static void answer_nodes(struct writer *json, uint8_t only, int64_t at_us) {
    static struct moment moment;
    const bool one = only != NODE_NONE;
    const size_t end = history_until(&history, at_us);
    const struct view *view = history_view(&history, &moment, end);
    const struct state *state = view->state;
    if (at_us == TIME_NEVER) at_us = state->now_us;
    if (end == history.count) at_us = recording_until(&header, state->now_us, at_us, "why", stderr);
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (one && node != only) continue;
        if (json == NULL && !one && node > 0) putchar('\n');
        if (json != NULL && !one) writer_begin(json, NULL, '{');
        answer_node(json, view, node, at_us, end);
        if (json != NULL && !one) writer_end(json);
    }
}

/* Number of the event with this seq; history.count when there is none. */
static size_t number_of(uint64_t seq) {
    static struct event event;
    size_t number = 0;
    while (number < history.count && history_get(&history, number, &event)->seq != seq) number++;
    return number;
}

/* Of logs by its name, or by a part that only one name has.  NODE_NONE: there is none. */
static uint8_t node_called(const char *word) {
    struct node_set found = SET_EMPTY;
    for (uint8_t node = 0; node < header.elect.nodes; node++) {
        const char *name = name_of(node);
        if (text_equal(name, word)) return node;
        if (word[0] != '\0' && text_find(name, strlen(name), word) >= 0)
            found = set_with(found, node);
    }
    return set_count(found) == 1 ? set_first(found) : NODE_NONE;
}

static int refuse_node(const char *word) {
    struct names names;
    struct text all = text_local(NODES_MAX * (NAME_BYTES + 2));
    if (!header.elect.logs) {
        return setup_refuse("why: --node: the trace's nodes are A to %c",
                            node_letter((uint8_t)(header.elect.nodes - 1)));
    }
    names_fit(&names, &header, NAME_BYTES);
    names_add(&all, &names, set_all(header.elect.nodes));
    return setup_refuse("why: --node: `%.60s`; these logs tell of %s", word, all.at);
}

static int answer(const struct options *options) {
    const bool is_json = options_json(options);
    const bool one = options_has(options, "seq") || options_has(options, "node");
    const uint64_t seq = options_number(options, "seq", 0);
    const size_t number = options_has(options, "seq") ? number_of(seq) : 0;
    struct writer out = { .out = stdout, .json = true }, *json = is_json ? &out : NULL;
    const char *word = options_text(options, "node");
    const uint8_t node = word != NULL ? node_called(word) : NODE_NONE;
    struct err_info info = { "" };
    int64_t at_us = TIME_NEVER;
    if (word != NULL && node == NODE_NONE) return refuse_node(word);
    if (options_moment(options, "at", &header, &at_us, &info) != ERR_NONE)
        return setup_fail(ERR_USAGE, &info);
    if (options_has(options, "seq") && number == history.count) {
        return setup_refuse("why: --seq %" PRIu64 ": the trace has %zu events and none with that "
                            "number",
                            seq, history.count);
    }
    if (is_json) writer_begin(json, NULL, one ? '{' : '[');
    if (options_has(options, "seq")) answer_event(json, number);
    else answer_nodes(json, node, at_us);
    if (is_json) writer_end(json);
    return EXIT_HOLDS;
}

static int why_main(const struct options *options) {
    struct err_info info = { "" };
    if (options_has(options, "seq") &&
        (options_has(options, "at") || options_has(options, "node"))) {
        return setup_refuse("why: --seq asks of one event; --at and --node of a moment");
    }
    const enum err err = recording_load(options, &header, &history, &info);
    if (err != ERR_NONE) return setup_fail(err, &info);
    const int code = answer(options);
    history_close(&history);
    return code;
}

static const struct option_row why_options[] = {
    FORMAT_OPTION("text", "json"),
    AT_OPTION,
    { "seq", "N", "the event with this number (`seq` in the trace)", TAKES_NUMBER, .min = 1,
      .max = UINT64_MAX },
    { "node", "X", "this node only, A to J; for logs its name", .type = TAKES_TEXT },
    { 0 },
};

const struct subcommand cmd_why = {
    .name = "why",
    .operands = "TRACE|LOG...",
    .summary = "why an event happened, or why a node does not lead",
    .options = { why_options, log_options },
    .main = why_main,
};
