/* Mermaid: what happened as messages between nodes, and the beats of its incidents as notes. */
#include <inttypes.h>
#include <string.h>

#include "commands/export.h"

enum {
    BYTES_MAX = 50000, /* of a diagram: GitHub refuses a longer one */
    ARROWS_MAX = 500,  /* that somebody could still read */
    END_BYTES = 200,   /* kept free for the last words */
    LINE_BYTES = 2048, /* the longest text, each sign by its number */
    BEATS_MAX = 1024,
    NAME_COLS = 24,   /* of a member in logs */
    STEP_EVENTS = 64, /* looked through for what becomes of a message in the step it arrives in */
};

struct chart {
    struct history history;
    struct trace_header header;
    struct names names; /* of logs */
    struct export_window window;
    uint64_t first;       /* event; those before it are not drawn */
    int beat_count, beat; /* how many notes there are to be, and how many stand there */
    struct story_step beats[BEATS_MAX];
    int arrows;
    bool full;
    struct node_set unheard[NODES_MAX]; /* [from]: who missed the last routine message */
    struct text out;
    size_t noted; /* of it, up to the last note */
    char buffer[BYTES_MAX];
};

/* ---- which incident ------------------------------------------------------------------------- */

/* Somebody asks about what failed; else about an election; else about anything. */
enum worth { WORTH_ANY, WORTH_ELECTION, WORTH_FAILURE };

struct search {
    struct story now;  /* the incident at hand, or the last one */
    struct story best; /* the one to tell */
    enum worth worth;
    bool failed; /* something, in the incident at hand */
};

static void add_beats(struct chart *self, const struct story *story) {
    for (int i = 0; i < story->count && self->beat_count < BEATS_MAX; i++) {
        if (story->step[i].kind == STORY_VIOLATION) continue; /* its event says more */
        if (story->step[i].t_us < self->window.from_us) continue;
        self->beats[self->beat_count++] = story->step[i];
    }
}

static void weigh(struct search *search, const struct story *story, bool failed) {
    enum worth worth = failed ? WORTH_FAILURE : WORTH_ANY;
    for (int i = 0; i < story->count && !failed; i++) {
        if (story->step[i].kind == STORY_LEAD) worth = WORTH_ELECTION;
    }
    if (worth < search->worth || search->worth == WORTH_FAILURE) return;
    search->worth = worth;
    search->best = *story;
}

static bool is_failure(const struct event *event) {
    return (event->kind == EVENT_VIOLATION && !event->expected) ||
           (event->kind == EVENT_EXPECT && !event->met);
}

static void end_incident(struct chart *self, struct search *search) {
    if (self->window.given) add_beats(self, &search->now);
    weigh(search, &search->now, search->failed);
    search->failed = false;
}

/* An event may end an incident and begin another. */
static void follow(struct chart *self, struct search *search, const struct event *event) {
    const struct story *story = &history_newest(&self->history)->story;
    const struct story *now = &search->now;
    const bool was_over = now->over;
    const bool another = story->count > 0 && story->step[0].first != now->step[0].first;
    if (!was_over && another) end_incident(self, search);
    if (!was_over || !story->over) search->now = *story;
    search->failed = search->failed || is_failure(event);
    if (!was_over && !another && story->over) end_incident(self, search);
    if (was_over && story->over && search->failed) { /* it has come out later */
        weigh(search, now, true);
        search->failed = false;
    }
}

static void choose_window(struct chart *self, const struct story *story) {
    if (story->count == 0) return;
    add_beats(self, story);
    self->first = story->step[0].first;
    self->window.to_us = story->began_us;
    for (int i = 0; i < story->count; i++) {
        const int64_t last_us = story->step[i].last_us;
        if (last_us > self->window.to_us) self->window.to_us = last_us;
    }
}

/* Reads all, and finds what is to be drawn. */
static enum err load(struct chart *self, const struct options *options, struct err_info *info) {
    static struct recording recording;
    static struct event event;
    static struct search search;
    enum err err = export_open(&recording, options, &self->window, info);
    if (err != ERR_NONE) return err;
    memset(&search, 0, sizeof search);
    search.now.over = true;
    self->header = recording.header;
    if (!history_open(&self->history, &recording.header)) err = ERR_NO_MEMORY;
    else self->history.bytes_max = SIZE_MAX;
    while (err == ERR_NONE && recording_next(&recording, &event, &err, info) == ENGINE_EVENT) {
        history_add(&self->history, &event);
        if (self->history.first > 0) err = ERR_NO_MEMORY;
        if (!self->header.elect.logs) follow(self, &search, &event); /* they are drawn whole */
    }
    recording_close(&recording);
    if (!search.now.over) end_incident(self, &search);
    if (!self->window.given) choose_window(self, &search.best);
    else if (self->window.from_us > 0 && self->history.store != NULL)
        self->first = history_until(&self->history, self->window.from_us - 1);
    return err;
}

/* ---- lines ---------------------------------------------------------------------------------- */

/* Mermaid gives a meaning to many signs, and others have one in HTML: what is not known to have
 * none is told by its number. */
static void add_label(struct text *out, const char *words) {
    for (const char *at = words; *at != '\0'; at++) {
        const unsigned char c = (unsigned char)*at;
        const bool plain =
            c >= 0x80 || (c >= '0' && c <= '9') || ((c | 32) >= 'a' && (c | 32) <= 'z');
        /* `wrap:` at the beginning of a text is an order */
        const bool colon = c == ':' && at[1] == ' ' && (at == words || (at[-1] | 32) != 'p');
        if (plain || colon || strchr(" .,()|/+-=!?'", c) != NULL) text_add_char(out, (char)c);
        else text_addf(out, "#%u;", c);
    }
}

/* False: the diagram is full. */
static bool add_line(struct chart *self, const struct text *line) {
    const size_t kept = self->full ? 2 : END_BYTES;
    if (self->out.length + line->length + kept > self->out.bytes) return false;
    text_add(&self->out, line->at);
    text_add(&self->out, "\n");
    return true;
}

/* What a node is called in the diagram's source.  A letter could be another member's name. */
static const char *id_of(const struct chart *self, uint8_t node) {
    static const char ids[NODES_MAX][4] = { "m1", "m2", "m3", "m4", "m5",
                                            "m6", "m7", "m8", "m9", "m10" };
    return self->header.elect.logs ? ids[node] : node_name(node);
}

static void add_time(const struct chart *self, struct text *out, int64_t t_us) {
    if (self->header.elect.logs) {
        if (!logs_same_day(&self->header.logs, 0, t_us)) {
            logs_add_date(&self->header.logs, t_us, out);
            text_add_char(out, ' ');
        }
        logs_add_time(&self->header.logs, t_us, 0, out);
        return;
    }
    text_addf(out, "%lu.", (unsigned long)(t_us / US_PER_S));
    for (int64_t unit = US_PER_S / 10; unit >= US_PER_MS; unit /= 10) {
        text_add_char(out, (char)('0' + t_us / unit % 10));
    }
    text_add(out, " s");
}

/* Over these nodes and those between them; nobody's is everybody's. */
static bool add_note(struct chart *self, struct node_set who, int64_t t_us, const char *words) {
    const uint8_t *ring = self->header.ring;
    int first = 0, last = self->header.elect.nodes - 1;
    while (!set_is_empty(who) && first < last && !set_has(who, ring[first])) first++;
    while (!set_is_empty(who) && first < last && !set_has(who, ring[last])) last--;
    struct text line = text_local(LINE_BYTES);
    text_addf(&line, "    Note over %s", id_of(self, ring[first]));
    if (last > first) text_addf(&line, ",%s", id_of(self, ring[last]));
    text_add(&line, ": ");
    add_time(self, &line, t_us);
    text_add(&line, "<br/>");
    add_label(&line, words);
    const bool fits = add_line(self, &line);
    self->noted = self->out.length;
    return fits;
}

/* What is to be told before an event; a cause goes before what is lost by it in the same instant.
 */
static bool add_notes(struct chart *self, uint64_t number, int64_t t_us, bool lost) {
    for (; self->beat < self->beat_count; self->beat++) {
        const struct story_step *beat = &self->beats[self->beat];
        const bool later = beat->first > number && !(lost && story_step_is_cause(beat));
        if (beat->t_us > t_us || (beat->t_us == t_us && later)) break;
        struct text words = text_local(120);
        story_step_say(beat, &words);
        const struct node_set who = beat->kind == STORY_FREE ? SET_EMPTY : beat->who;
        if (!add_note(self, who, beat->t_us, words.at)) return false;
    }
    return true;
}

/* ---- messages ------------------------------------------------------------------------------- */

/* Does the message say only what its receiver knows? */
static bool is_routine(const struct view *view, const struct event *event) {
    const struct state *state = view->state;
    if (state->elect.programs)
        return event->routine || view_is_routine(view, event->from, event->word, event->t_us);
    if (event->message != MESSAGE_LEADER || !state_leads(state, event->origin, event->t_us))
        return event->message == MESSAGE_HOPACK;
    return event->kind == EVENT_DROP ||
           state_acknowledged(state, event->to, event->t_us) == event->origin;
}

/* Of what is routine, the first that a node misses is news. */
static bool is_news(struct chart *self, const struct view *view, const struct event *event) {
    const bool lost = event->kind == EVENT_DROP;
    if (!is_routine(view, event)) return true;
    if (event->message == MESSAGE_HOPACK) return false;
    struct node_set *unheard = &self->unheard[event->from];
    const bool told = set_has(*unheard, event->to);
    *unheard = lost ? set_with(*unheard, event->to) : set_without(*unheard, event->to);
    return lost && !told;
}

static void say_message(const struct state *state, const struct event *event, struct text *out) {
    const char *origin = node_name(event->origin);
    if (state->elect.programs) {
        text_addf(out, "%s", event->word);
        if (event->term != TERM_NONE) text_addf(out, ", term %s", short_term(event->term).at);
        return;
    }
    if (event->message == MESSAGE_LEADER && !state_leads(state, event->origin, event->t_us)) {
        const struct state_flight *flight = export_flight(state, event->id);
        text_addf(out, "votes for %s: ", origin);
        text_add_set(out, flight != NULL ? flight->signatures : SET_EMPTY, NULL);
        return;
    }
    text_addf(out, "%s of %s", message_table[event->message].words, origin);
}

/* Why the message that arrives now has no effect; DROP_COUNT: it has one. */
static enum drop_reason refused(const struct history *history, size_t number,
                                const struct event *event) {
    static struct event next;
    for (size_t i = number + 1; i < history->count && i <= number + STEP_EVENTS; i++) {
        if (history_get(history, i, &next)->t_us > event->t_us) break;
        if (next.kind == EVENT_DROP && next.id == event->id) return next.reason;
    }
    return DROP_COUNT;
}

/* Whoever stands in vain stands again and again: between two notes the same is said once. */
static bool is_said(const struct chart *self, const struct text *line) {
    const char *at = strstr(self->out.at + self->noted, line->at);
    while (at != NULL && at[line->length] != '\n') at = strstr(at + 1, line->at);
    return at != NULL;
}

static bool add_message(struct chart *self, const struct view *view, size_t number,
                        const struct event *event) {
    const bool lost = event->kind == EVENT_DROP;
    const bool arrives = event->kind == EVENT_DELIVER;
    if ((!lost || drop_table[event->reason].arrived) && !arrives) return true;
    if (!is_news(self, view, event)) return true;
    const bool dotted = !self->header.elect.programs && event->message == MESSAGE_ELECTION;
    const enum drop_reason reason = lost ? event->reason : refused(&self->history, number, event);
    struct text line = text_local(LINE_BYTES), words = text_local(200);
    text_addf(&line, "    %s%s%s%s: ", node_name(event->from), dotted ? "--" : "-",
              lost ? "x" : ">>", node_name(event->to));
    say_message(view->state, event, &words);
    add_label(&line, words.at);
    if (reason < DROP_COUNT) {
        text_add(&line, "<br/>");
        add_label(&line, drop_table[reason].words);
    } else if (!view->state->node[event->from].live) {
        text_add(&line, "<br/>sent before it died");
    }
    if (is_said(self, &line)) return true;
    return self->arrows++ < ARROWS_MAX && add_line(self, &line);
}

/* ---- logs ----------------------------------------------------------------------------------- */

/* The beats of their story are notes, messages of which both ends are logged arrows. */
static bool add_logged(struct chart *self, const struct event *event) {
    struct text line = text_local(LINE_BYTES), words = text_local(EVENT_TEXT_BYTES + 40);
    const uint8_t nodes = self->header.elect.nodes;
    if (event->kind == EVENT_LOG && event->logged.caused && event->from < nodes &&
        event->node < nodes) {
        text_addf(&line, "    %s->>%s: ", id_of(self, event->from), id_of(self, event->node));
        text_addf(&words, "%s", event->word[0] != '\0' ? event->word : "message");
        add_label(&line, words.at);
        if (!is_said(self, &line) && (self->arrows++ >= ARROWS_MAX || !add_line(self, &line)))
            return false;
    }
    if (logged_weight(event) < WEIGHT_STORY) return true;
    words = text_in(words.at, words.bytes);
    logged_say(&self->header, &self->names, event, false, &words);
    if (event->kind == EVENT_LOG && event->logged.inferred) text_add(&words, " (inferred)");
    return add_note(self, event->node < nodes ? set_of(event->node) : SET_EMPTY, event->t_us,
                    words.at);
}

/* ---- all of it ------------------------------------------------------------------------------ */

static void add_head(struct chart *self) {
    const struct trace_header *header = &self->header;
    struct text line = text_local(LINE_BYTES), words = text_local(200);
    if (header->elect.logs) {
        names_fit(&self->names, header, NAME_COLS);
        text_addf(&words, "logs of %s, ", header->logs.system);
        logs_add_date(&header->logs, 0, &words);
        text_add_char(&words, ' ');
        logs_add_zone(&header->logs, &words);
    } else {
        text_addf(&words, "%s%s%s, seed %" PRIu64, header->scenario,
                  header->scenario[0] ? ": " : "", header->program, header->seed);
    }
    text_add(&line, "sequenceDiagram\n    title ");
    add_label(&line, words.at);
    (void)add_line(self, &line);
    for (uint8_t i = 0; i < header->elect.nodes; i++) {
        const uint8_t node = header->ring[i];
        line = text_in(line.at, line.bytes);
        text_addf(&line, "    participant %s", id_of(self, node));
        if (header->elect.logs) {
            text_add(&line, " as ");
            add_label(&line, self->names.of[node]);
        } else if (header->programs.names[0] != '\0') {
            words = text_in(words.at, words.bytes);
            header_add_name(header, node, &words);
            text_addf(&line, " as %s ", node_name(node));
            add_label(&line, words.at);
        }
        (void)add_line(self, &line);
    }
}

/* Of what failed, the words of the run. */
static bool add_event(struct chart *self, const struct view *view, size_t number,
                      const struct event *event) {
    struct text words = text_local(EVENT_TEXT_BYTES + 40);
    if (self->header.elect.logs) return add_logged(self, event);
    if (!is_failure(event)) return add_message(self, view, number, event);
    event_say(event, &words);
    return add_note(self, SET_EMPTY, event->t_us, words.at);
}

/* The time from which on there was no more room; TIME_NEVER: there was. */
static int64_t draw(struct chart *self) {
    static struct moment moment;
    static struct event event;
    const struct history *history = &self->history;
    const size_t end = history_until(history, self->window.to_us);
    size_t number = self->first;
    add_head(self);
    for (; number < end; number++) {
        history_get(history, number, &event);
        const struct view *view = history_view(history, &moment, number);
        if (!add_notes(self, number, event.t_us, event.kind == EVENT_DROP)) return event.t_us;
        if (!add_event(self, view, number, &event)) return event.t_us;
    }
    (void)add_notes(self, number, self->window.to_us, false);
    return TIME_NEVER;
}

static void print_chart(struct chart *self) {
    const int64_t rest_us = draw(self);
    if (rest_us != TIME_NEVER) {
        struct text rest = text_local(32);
        if (self->header.elect.logs) {
            calendar_add_date(&rest, logs_local_us(&self->header.logs, rest_us), true);
            text_add_char(&rest, 'T');
            logs_add_time(&self->header.logs, rest_us, 6, &rest);
        } else {
            text_add_duration(&rest, rest_us);
        }
        self->full = true;
        (void)add_note(self, SET_EMPTY, rest_us, "to be continued");
        print(stderr,
              "ringleader: export: GitHub draws no more than %d characters, and nobody reads more "
              "than %d messages: --from %s has the rest\n",
              BYTES_MAX, ARROWS_MAX, rest.at);
    }
    fputs("```mermaid\n", stdout);
    print_lines(stdout, self->out.at);
    fputs("```\n", stdout);
    output_note(stdout);
}

int export_mermaid(const struct options *options) {
    static struct chart chart;
    struct err_info info = { "" };
    memset(&chart, 0, sizeof chart);
    chart.out = text_in(chart.buffer, sizeof chart.buffer);
    const enum err err = load(&chart, options, &info);
    int code = EXIT_HOLDS;
    if (err == ERR_NONE || err == ERR_CUT_SHORT) {
        const int64_t last_us = history_newest(&chart.history)->state->now_us;
        if (chart.window.from_us > last_us) code = export_refuse_late(&chart.header, last_us);
        else print_chart(&chart);
    }
    history_close(&chart.history);
    return code != EXIT_HOLDS ? code : setup_fail(err, &info);
}
