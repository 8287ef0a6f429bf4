/* `export`: a recorded run as a picture that another program draws.
 *
 * The window is the span of time to show.
 *
 * A trace that was cut short is exported as far as it goes.  Any text in a trace may be hostile,
 * and is escaped by the rules of the format. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/calendar.h"
#include "base/error.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "commands/export_screen.h"
#include "commands/export_story.h"
#include "commands/option_row.h"
#include "commands/options.h"
#include "commands/subcommands.h"
#include "commands/trace_input.h"
#include "election/config.h"
#include "election/elect.h"
#include "election/message.h"
#include "election/quorum.h"
#include "election/reasons.h"
#include "io/output.h"
#include "io/print.h"
#include "io/writer.h"
#include "run/history.h"
#include "run/trace_source.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/logged.h"
#include "trace/names.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "trace/term.h"
#include "view/story.h"
#include "view/story_words.h"
#include "view/view.h"
#include "why/why_logs.h"
#include "why/why_service.h"
#include "why/words.h"

static const struct option_row export_options[] = {
    FORMAT_OPTION("mermaid", "perfetto", "story", "story-json", "text", "ansi", "svg"),
    { "from", "DUR",
      "the cluster time to begin at (mermaid: default the last incident); for logs also 22:03",
      .type = TAKES_MOMENT },
    { "to", "DUR", "the cluster time to end at", .type = TAKES_MOMENT },
    { 0 },
};

static struct trace_input *input;
static const struct trace_header *header;
static const struct subject_info *subject; /* of the header */
static struct names names;                 /* of the members, if the subject has such names */

/* The cluster time to show, both ends included. */
static struct window {
    int64_t from_us, to_us;
    bool given; /* by --from or --to */
} window;

/* Records in `input` the usage error that --from lies after the end of the trace. */
static void refuse_late_window(void) {
    /* The trace has been read to its end, so this is the time of its last event. */
    const int64_t last_us = input->source.t_us;
    struct text end = text_local(64);
    trace_source_add_time(header, last_us, &end);
    input->err = err_describe(&input->info, ERR_USAGE, "export: --from: the %s at %s",
                              header->subject == SUBJECT_LOGS ? "logs end" : "trace ends",
                              subject->has_wall_clock ? end.data : short_time(last_us).data);
}

/* Appends a node's label: "A", "A n1" for a program with names of its own, or the name of a
 * member in logs. */
static void add_node(uint8_t node, struct text *out) {
    text_add(out, subject->has_member_names ? names.of[node] : node_name(node));
    if (header->programs.names[0] != '\0')
        text_addf(out, " %s", header_name(header, node).data);
    if (set_has(header_store(header), node))
        text_add(out, " (store)");
}

/* Appends the label of an event's message: a program's message by its type, one of the built-in
 * election as in "heartbeat of A". */
static void add_message(const struct event *event, struct text *out) {
    if (subject->names_messages)
        text_addf(out, "%s", event->message_type);
    else
        text_addf(out, "%s of %s", message_table[event->message].words, node_name(event->origin));
}

/* ==== Mermaid: a sequence diagram with messages as arrows, and the story as notes.  Without a
 * window it shows one incident; logs are shown whole. */

enum {
    CHART_BYTES_MAX = 50000, /* GitHub refuses a longer diagram */
    ARROWS_MAX = 500,
    ENDING_BYTES = 200, /* kept free for "to be continued" */
    LINE_BYTES = 2048,  /* the longest text, with every character escaped */
    NOTES_MAX = 1024,
    REPEATS_BYTES = 64, /* the longest remark on how often a note was repeated */
    STEP_EVENTS = 64,   /* searched for the fate of a message, in the step in which it arrives */
};

/* The incident to show: the first with a failure, else the last with an election, else the last */
enum interest { INTEREST_ANY, INTEREST_ELECTION, INTEREST_FAILURE };

/* A note about an event of logs, with the later ones that say the same. */
struct logged_note {
    size_t words_at, words_end; /* where its words are in the diagram's text */
    uint8_t node;
    uint32_t times;
    int64_t last_us;
};

struct chart {
    struct story current;   /* the incident being read, or the last one */
    struct story best;      /* the one to show */
    enum interest interest; /* of the best */
    bool failed;            /* in the current one */
    int note_count, notes_drawn;
    struct story_step notes[NOTES_MAX];
    int logged_count;
    int foldable_from; /* the first of `logged` into which a repeat may still be folded */
    struct logged_note logged[NOTES_MAX];
    int arrows;
    struct node_set unreached[NODES_MAX]; /* [from]: who missed its last routine message */
    struct text out;
    bool full;            /* nothing more is drawn */
    size_t reserve_bytes; /* of `out` that may not be used yet */
    size_t after_note;    /* where in `out` the last note ends */
    char buffer[CHART_BYTES_MAX];
};

/* Returns whether the event is a violation that was not expected, or an expectation that was not
 * met. */
static bool is_failure(const struct event *event) {
    return (event->kind == EVENT_VIOLATION && !event->expected) ||
           (event->kind == EVENT_EXPECT && !event->met);
}

/* Adds those steps of a story that are not before the window to the notes that will be drawn. */
static void keep_notes(struct chart *self, const struct story *story) {
    for (int i = 0; i < story->count && self->note_count < NOTES_MAX; i++) {
        if (story->step[i].kind == STORY_VIOLATION)
            continue; /* its event says more */
        if (story->step[i].t_us >= window.from_us)
            self->notes[self->note_count++] = story->step[i];
    }
}

/* Makes the current incident the one to show, unless the best so far is of more interest.  Of
 * equals the later one wins, except that the first with a failure is never replaced. */
static void rate_incident(struct chart *self) {
    enum interest interest = self->failed ? INTEREST_FAILURE : INTEREST_ANY;
    for (int i = 0; i < self->current.count && !self->failed; i++) {
        /* STORY_LEAD is the step in which a node becomes the leader. */
        if (self->current.step[i].kind == STORY_LEAD)
            interest = INTEREST_ELECTION;
    }

    self->failed = false;
    if (interest < self->interest || self->interest == INTEREST_FAILURE)
        return;

    self->interest = interest;
    self->best = self->current;
}

/* Deals with an incident that is over.  A window that the user chose shows the notes of every
 * incident in it. */
static void end_incident(struct chart *self) {
    if (window.given)
        keep_notes(self, &self->current);
    rate_incident(self);
}

/* Keeps self->current up to date with the story after this event, and rates each incident when
 * it ends.  One event may end an incident and begin another. */
static void track_incidents(struct chart *self, const struct event *event) {
    /* An incident is identified by the number of its first event.  `over` says that the cluster
     * has settled; after that, self->current stays as it is until a new one begins. */
    const struct story *story = &history_newest(&input->history)->story;
    const bool was_over = self->current.over;
    const bool is_new = story->count > 0 && story->step[0].first != self->current.step[0].first;
    /* A new incident has begun before the open one had settled. */
    if (!was_over && is_new)
        end_incident(self);
    if (!was_over || !story->over)
        self->current = *story;

    self->failed |= is_failure(event);
    /* The open incident has settled with this event. */
    if (!was_over && !is_new && story->over)
        end_incident(self);
    if (was_over && story->over && self->failed)
        rate_incident(self); /* the failure showed later */
}

/* Appends `words` as text of the diagram.  Many characters have a meaning in Mermaid or in HTML,
 * so all but a few are written as "#CODE;". */
static void add_label(struct text *out, const char *words) {
    for (const char *at = words; *at != '\0'; at++) {
        const unsigned char c = (unsigned char)*at;
        /* Bytes from 0x80 on are parts of UTF-8 characters; `| 32` makes a letter lower case. */
        const bool plain =
            c >= 0x80 || (c >= '0' && c <= '9') || ((c | 32) >= 'a' && (c | 32) <= 'z');

        /* `wrap:` at the beginning of a text is a directive, so a colon stays only before a
         * blank, and not after a p. */
        const bool colon = c == ':' && at[1] == ' ' && (at == words || (at[-1] | 32) != 'p');
        if (plain || colon || strchr(" .,()|/+-=!?'", c) != NULL)
            text_add_char(out, (char)c);
        else
            text_addf(out, "#%u;", c);
    }
}

/* Returns a node's identifier in the diagram's source: its letter, or "m1", "m2" ... in logs,
 * where a letter could be the name of another member. */
static struct short_text id_of(uint8_t node) {
    return subject->has_member_names ? short_format("m%d", node + 1)
                                     : short_format("%s", node_name(node));
}

/* Appends a line to the diagram.  If it does not fit, the chart is full and takes no more lines. */
static void draw_line(struct chart *self, const struct text *line) {
    self->full |= self->out.length + line->length + self->reserve_bytes > self->out.bytes;
    if (self->full)
        return;
    text_add(&self->out, line->data);
    text_add(&self->out, "\n");
}

/* Draws a message from one node to another.  `shape` is Mermaid's arrow, such as "->>", and
 * `remark` is a second line for the label, or NULL.  Between two notes the same arrow is drawn
 * only once, because a losing candidate tries again and again. */
static void draw_arrow(struct chart *self, uint8_t from, const char *shape, uint8_t to,
                       const char *label, const char *remark) {
    struct text line = text_local(LINE_BYTES);
    text_addf(&line, "    %s%s%s: ", id_of(from).data, shape, id_of(to).data);
    add_label(&line, label);
    if (remark != NULL) {
        text_add(&line, "<br/>");
        add_label(&line, remark);
    }

    /* Look for this very line after the last note. */
    const char *at = strstr(self->out.data + self->after_note, line.data);
    while (at != NULL && at[line.length] != '\n')
        at = strstr(at + 1, line.data);
    if (at != NULL)
        return;

    self->full |= self->arrows++ >= ARROWS_MAX;
    draw_line(self, &line);
}

/* Appends the time of a note: the time since the start, or for logs the time of day, with the
 * date unless that is the first day. */
static void add_note_time(int64_t t_us, struct text *out) {
    if (!subject->has_wall_clock) {
        text_add(out, words_moment(t_us).data);
        return;
    }

    if (!logs_same_day(&header->logs, 0, t_us)) {
        logs_add_date(&header->logs, t_us, out);
        text_add_char(out, ' ');
    }

    /* 0 is the number of decimals of the second. */
    logs_add_time(&header->logs, t_us, 0, out);
}

/* Draws a note with a time and `words`.  It spans the nodes in `who` and those between them, or
 * all nodes if the set is empty. */
static void draw_note(struct chart *self, struct node_set who, int64_t t_us, const char *words) {
    struct text line = text_local(LINE_BYTES);
    int first = 0, last = header->elect.nodes - 1;
    /* The participants stand in the order of the ring.  Narrow the span from both ends. */
    while (!set_is_empty(who) && first < last && !set_has(who, header->ring[first]))
        first++;
    while (!set_is_empty(who) && first < last && !set_has(who, header->ring[last]))
        last--;

    text_addf(&line, "    Note over %s", id_of(header->ring[first]).data);
    if (last > first)
        text_addf(&line, ",%s", id_of(header->ring[last]).data);
    text_add(&line, ": ");
    add_note_time(t_us, &line);
    text_add(&line, "<br/>");
    add_label(&line, words);
    draw_line(self, &line);
    self->after_note = self->out.length;
}

/* Draws the waiting notes that come before the event with this number in the history, which
 * happens at t_us.  is_loss says that the event drops a message: then a fault of the same
 * instant is drawn first, so that the cause stands above its effect. */
static void draw_notes(struct chart *self, size_t number, int64_t t_us, bool is_loss) {
    for (; self->notes_drawn < self->note_count; self->notes_drawn++) {
        const struct story_step *step = &self->notes[self->notes_drawn];
        /* step->first is the number of the step's first event. */
        const bool later = step->first > number && !(is_loss && story_step_is_cause(step));
        if (step->t_us > t_us || (step->t_us == t_us && later))
            break;

        struct text words = text_local(STORY_SENTENCE_BYTES);
        story_step_describe(step, STORY_SHORT, &words);
        /* STORY_FREE, that the promises of votes have run out, is about all nodes. */
        draw_note(self, step->kind == STORY_FREE ? SET_EMPTY : step->who, step->t_us, words.data);
    }
}

/* Returns whether the delivery or loss of a message deserves an arrow.  A routine message, such
 * as a heartbeat of a leader that the receiver knows already, tells nothing new.  Of those only
 * the first of a series of losses on a link is drawn, which self->unreached keeps track of. */
static bool is_news(struct chart *self, const struct view *view, const struct event *event) {
    const struct state *state = view->state;
    const bool lost = event->kind == EVENT_DROP;
    /* A real system marks its routine messages; a program's are those of a frequent type from a
     * node whose role has not changed.  state_acknowledged() is the leader that a node follows. */
    if (subject->names_messages) {
        if (!event->routine &&
            !view_is_routine(view, event->from, event->message_type, event->t_us))
            return true;
    } else if (event->message != MESSAGE_HEARTBEAT ||
               !state_leads(state, event->origin, event->t_us)) {
        /* Of the built-in election all is news but acknowledgements and a leader's heartbeats. */
        return event->message != MESSAGE_HOPACK;
    } else if (!lost && state_acknowledged(state, event->to, event->t_us) != event->origin) {
        /* The receiver learns of this leader only now. */
        return true;
    }

    struct node_set *unreached = &self->unreached[event->from];
    const bool was_lost = set_has(*unreached, event->to);
    *unreached = lost ? set_with(*unreached, event->to) : set_without(*unreached, event->to);
    return lost && !was_lost;
}

/* `event`, which has this number in the history, delivers a message.  If the receiver drops that
 * message in the same instant, this returns the reason in words, and otherwise NULL. */
static const char *later_drop(size_t number, const struct event *event) {
    static struct event next; /* large */
    for (size_t i = number + 1; i < input->history.count && i <= number + STEP_EVENTS; i++) {
        if (history_get(&input->history, i, &next)->t_us > event->t_us)
            break;
        if (next.kind == EVENT_DROP && next.id == event->id)
            return drop_table[next.reason].words;
    }

    return NULL;
}

/* Draws an arrow if the event with this number in the history delivers or loses a message that
 * is news.  The arrow of a lost message ends in a cross, and that of a pre-vote is dotted. */
static void draw_message(struct chart *self, size_t number, const struct event *event) {
    static struct moment moment; /* large */
    /* The cluster as it was just before this event; the view lives in `moment`. */
    const struct view *view = history_view(&input->history, &moment, number);
    const struct state *state = view->state;
    /* A message that arrived and had no effect is drawn at its delivery, with a remark. */
    const bool lost = event->kind == EVENT_DROP && !drop_table[event->reason].arrived;
    if ((!lost && event->kind != EVENT_DELIVER) || !is_news(self, view, event))
        return;

    struct text words = text_local(200);
    const bool names_messages = subject->names_messages;
    /* The heartbeat of a node that does not lead yet is collecting votes. */
    if (!names_messages && event->message == MESSAGE_HEARTBEAT &&
        !state_leads(state, event->origin, event->t_us)) {
        const struct state_flight *flight = state_flight(state, event->id);
        text_addf(&words, "votes for %s: %s", node_name(event->origin),
                  flight != NULL ? short_letters(flight->votes).data : "");
    } else {
        add_message(event, &words);
    }

    /* term_describe() adds ", term 3", or nothing if the message has no term. */
    if (names_messages)
        term_describe(", ", event->term, &words);
    const char *remark = lost ? drop_table[event->reason].words : later_drop(number, event);
    if (remark == NULL && !state->node[event->from].live)
        remark = "sent before it went down";

    const bool dotted = !names_messages && event->message == MESSAGE_PRE_VOTE;
    const char *shape = text_temp("%s%s", dotted ? "--" : "-", lost ? "x" : ">>");
    draw_arrow(self, event->from, shape, event->to, words.data, remark);
}

/* Draws an event of a run: a failure as a note across all nodes, a message as an arrow. */
static void draw_run_event(struct chart *self, size_t number, const struct event *event) {
    if (!is_failure(event)) {
        draw_message(self, number, event);
        return;
    }

    struct text note = text_local(EVENT_TEXT_BYTES + 40);
    event_describe(event, &note);
    if (note.length > 0)
        draw_note(self, SET_EMPTY, event->t_us, note.data);
}

/* Draws the note for an event of logs, unless it only repeats one: then that one counts it.  A
 * major event (WEIGHT_MARK), such as a change of leader, is folded only into the note just before
 * it, and no later note is folded into one before it. */
static void draw_logged_note(struct chart *self, const struct event *event, const char *words) {
    const bool is_major = logged_weight(event) == WEIGHT_MARK;
    struct text label = text_local(LINE_BYTES);
    add_label(&label, words);

    for (int i = self->logged_count - 1; i >= self->foldable_from; i--) {
        struct logged_note *note = &self->logged[i];
        if (note->node == event->node && note->words_end - note->words_at == label.length &&
            memcmp(self->out.data + note->words_at, label.data, label.length) == 0) {
            /* The first repeat needs room for the remark that add_repeats() will insert. */
            const size_t needed_bytes = note->times == 1 ? REPEATS_BYTES : 0;
            self->full |= self->out.length + self->reserve_bytes + needed_bytes > self->out.bytes;
            if (self->full)
                return;

            self->reserve_bytes += needed_bytes;
            note->times++;
            note->last_us = event->t_us;
            return;
        }

        if (is_major)
            break;
    }

    const bool of_member = event->node < header->elect.nodes;
    draw_note(self, of_member ? set_of(event->node) : SET_EMPTY, event->t_us, words);
    if (is_major || self->logged_count == NOTES_MAX)
        self->foldable_from = self->logged_count;
    if (self->full || self->logged_count == NOTES_MAX)
        return;

    /* The words are the end of the line that was just drawn, before its newline. */
    const size_t end = self->out.length - 1;
    self->logged[self->logged_count++] =
        (struct logged_note){ end - label.length, end, event->node, 1, event->t_us };
}

/* Adds to each note that was repeated how often, and until when.  It goes backwards, so that the
 * places of the earlier notes stay valid. */
static void add_repeats(struct chart *self) {
    for (int i = self->logged_count - 1; i >= 0; i--) {
        const struct logged_note *note = &self->logged[i];
        if (note->times == 1)
            continue;

        struct text remark = text_local(REPEATS_BYTES);
        text_addf(&remark, "<br/>(%u times, last at ", note->times);
        add_note_time(note->last_us, &remark);
        text_add_char(&remark, ')');

        /* The text grows by the remark, which then changes places with what follows the words. */
        char *const at = self->buffer + note->words_end;
        const size_t rest_bytes = self->out.length - note->words_end;
        text_add(&self->out, remark.data);
        memmove(at + remark.length, at, rest_bytes);
        memcpy(at, remark.data, remark.length);
    }
}

/* Draws an event of logs: an arrow if both ends of a message are logged, and a note if the event
 * is important enough for the story. */
static void draw_logged_event(struct chart *self, size_t number, const struct event *event) {
    (void)number;
    const bool is_line = event->kind == EVENT_LOG;
    /* An event that is about no member has a `node` beyond them, and likewise `from`. */
    const bool of_member = event->node < header->elect.nodes;
    /* `caused`: the line is about a message, named in `topic`, that `from` logged sending. */
    if (is_line && event->logged.caused && of_member && event->from < header->elect.nodes) {
        const char *label = event->topic[0] != '\0' ? event->topic : "message";
        draw_arrow(self, event->from, "->>", event->node, text_temp("%s", label), NULL);
    }

    if (logged_weight(event) < WEIGHT_STORY)
        return;

    struct text note = text_local(EVENT_TEXT_BYTES + 40);
    /* `false` asks for the full sentence, not the brief one. */
    logged_describe(header, &names, event, false, &note);
    /* `inferred`: no line says so, but it follows from this one. */
    if (is_line && event->logged.inferred)
        text_add(&note, " (inferred)");
    if (note.length > 0)
        draw_logged_note(self, event, note.data);
}

/* Appends the title for a run: its scenario, the version that recorded it, and its seed. */
static void add_run_title(struct text *out) {
    text_addf(out, "%s%s%s, seed %" PRIu64, header->scenario,
              header->scenario[0] != '\0' ? ": " : "", header->program, header->seed);
}

/* Appends the title for logs: their system, first day and time zone. */
static void add_logs_title(struct text *out) {
    text_addf(out, "logs of %s, ", header->logs.system);
    logs_add_date(&header->logs, 0, out);
    text_add_char(out, ' ');
    logs_add_zone(&header->logs, out);
}

/* How a chart shows a subject. */
struct chart_style {
    void (*add_title)(struct text *out);
    /* Draws the arrow or the note of the event that has this number in the history, if any. */
    void (*draw_event)(struct chart *self, size_t number, const struct event *event);
    bool shows_one_incident; /* with its story as notes; otherwise all is shown */
};

/* Returns the functions that draw a Mermaid chart for the subject of this trace. */
static const struct chart_style *chart_style(void) {
    static const struct chart_style run = { add_run_title, draw_run_event, true };
    static const struct chart_style logs = { add_logs_title, draw_logged_event, false };
    static const struct chart_style *const styles[] = {
        [SUBJECT_BUILTIN] = &run, [SUBJECT_PROGRAM] = &run, [SUBJECT_SYSTEM] = &run,
        [SUBJECT_LOGS] = &logs,   [SUBJECT_SERVICE] = &run,
    };
    SUBJECT_TABLE_CHECK(styles);
    return styles[header->subject];
}

/* Writes the head of the diagram: its title, and a participant for each node.  A node whose
 * label is more than its letter gets an alias. */
static void draw_participants(struct text *out) {
    struct text title = text_local(200);
    chart_style()->add_title(&title);
    text_add(out, "sequenceDiagram\n    title ");
    add_label(out, title.data);

    for (const uint8_t *node = header->ring; node < header->ring + header->elect.nodes; node++) {
        struct text name = text_local(200);
        add_node(*node, &name);
        text_addf(out, "\n    participant %s", id_of(*node).data);
        if (!subject->has_member_names && text_equal(name.data, node_name(*node)))
            continue;

        text_add(out, " as ");
        add_label(out, name.data);
    }

    text_add(out, "\n");
}

/* Appends a time to the microsecond, in the form that --from takes. */
static void add_exact_time(int64_t t_us, struct text *out) {
    if (!subject->has_wall_clock) {
        text_add(out, short_duration(t_us).data);
        return;
    }

    /* The date and time are local to the logs; `true` includes the year, and 6 is the number of
     * decimals. */
    calendar_add_date(out, logs_local_us(&header->logs, t_us), true);
    text_add_char(out, 'T');
    logs_add_time(&header->logs, t_us, 6, out);
}

/* Ends a chart that has run out of space with a last note, in the bytes reserved for that, and
 * tells the user how to export the rest, which begins at rest_us. */
static void end_full_chart(struct chart *self, int64_t rest_us) {
    struct text rest = text_local(32);
    add_exact_time(rest_us, &rest);
    self->full = false;
    /* Keep only the space for the line's newline and the final NUL. */
    self->reserve_bytes = 2;
    draw_note(self, SET_EMPTY, rest_us, "to be continued");
    print(stderr,
          "ringleader: export: GitHub draws no more than %d characters, and nobody reads more "
          "than %d messages: --from %s has the rest\n",
          CHART_BYTES_MAX, ARROWS_MAX, rest.data);
}

/* Draws the events and notes of the window.  If the user gave none, the window becomes the span
 * of the most interesting incident, if there is one. */
static void draw_events(struct chart *self) {
    const struct story *story = &self->best;
    /* Begin with the first event at or after from_us. */
    size_t number = window.from_us > 0 ? history_until(&input->history, window.from_us - 1) : 0;
    if (!window.given && story->count > 0) {
        keep_notes(self, story);
        number = story->step[0].first;
        /* The window ends with the last time at which any of the steps happened. */
        window.to_us = story->began_us;
        for (int i = 0; i < story->count; i++)
            window.to_us = time_max(window.to_us, story->step[i].last_us);
    }

    const size_t end = history_until(&input->history, window.to_us);
    for (; number < end && !self->full; number++) {
        const struct event *event = history_get(&input->history, number, &input->event);
        draw_notes(self, number, event->t_us, event->kind == EVENT_DROP);
        chart_style()->draw_event(self, number, event);
    }

    add_repeats(self);

    /* history_get() has left in input->event the event that no longer fitted. */
    if (self->full)
        end_full_chart(self, input->event.t_us);
    else
        draw_notes(self, number, window.to_us, false);
}

/* Reads the whole trace, and prints the diagram as a Markdown code block.  An error is left in
 * `input`. */
static void export_mermaid(void) {
    static struct chart self; /* large */
    memset(&self, 0, sizeof self);
    /* No incident is open before the first event. */
    self.current.over = true;
    self.reserve_bytes = ENDING_BYTES;
    self.out = text_in(self.buffer, CHART_BYTES_MAX);

    while (trace_input_keep_next(input)) {
        if (chart_style()->shows_one_incident)
            track_incidents(&self, &input->event);
    }

    if (!self.current.over)
        end_incident(&self);
    if (trace_input_failed(input))
        return;
    if (window.from_us > input->source.t_us) {
        refuse_late_window();
        return;
    }

    draw_participants(&self.out);
    draw_events(&self);
    fputs("```mermaid\n", stdout);
    print_lines(stdout, self.out.data);
    fputs("```\n", stdout);
    output_note(stdout);
}

/* ==== Perfetto (Chrome's Trace Event Format): a track for the ring and one for each node.  Slices
 * show their state; a message is two instants with an arrow.  It is written while it is read.
 *
 * A slice is written when it ends.  Of slices that begin in the same instant, readers take the
 * longest as the outer one, and of equal ones the first. */

enum {
    SLICE_DEPTH = 2, /* a role, and within it a lease or a promise */
    SLICE_NAME_BYTES = EVENT_TEXT_BYTES + 40,
};

struct timeline;

/* How a timeline shows a subject. */
struct timeline_style {
    const char *first_track; /* the name of track 0, which is about all nodes */
    /* Writes the members of "otherData" that say where the trace comes from. */
    void (*put_origin)(struct writer *out);
    /* What a track shows now: its outer and its inner slice.  Either may stay empty. */
    void (*name_slices)(const struct timeline *self, int track, struct text out[SLICE_DEPTH]);
    /* Writes an event as an instant, unless it is routine. */
    void (*put_instant)(struct timeline *self, const struct event *event);
};

struct timeline {
    const struct timeline_style *style;
    struct state state;
    struct view view;
    struct writer out;
    int64_t now_us;
    bool begun; /* the window */
    struct open_slice {
        char name[SLICE_NAME_BYTES]; /* "": none */
        int64_t from_us;
    } slice[NODES_MAX + 1][SLICE_DEPTH]; /* track 0 is the ring's; the outer slice first */
};

/* Begins the JSON object of a record on a track; the caller ends it.  `phase` is the format's
 * type of record: "X" a slice, "i" an instant, "M" metadata.  `category` is NULL for metadata,
 * which has no time. */
static void begin_record(struct writer *out, const char *phase, int track, const char *category,
                         int64_t t_us) {
    writer_new_line(out);
    writer_begin(out, NULL, '{');
    writer_put(out, "ph", phase);
    writer_put(out, "pid", 1);
    writer_put(out, "tid", track + 1); /* Perfetto puts 1 first, and then sorts by number */
    if (category == NULL)
        return;

    writer_put(out, "cat", category);
    writer_put(out, "ts", t_us);
}

/* Writes the metadata record `what`.  It gives the track (or process) a name, or, if `name` is
 * NULL, its place in the order of tracks. */
static void put_metadata(struct writer *out, const char *what, int track, const char *name) {
    begin_record(out, "M", track, NULL, 0);
    writer_put(out, "name", what);
    writer_begin(out, "args", '{');
    if (name != NULL)
        writer_put(out, "name", name);
    else
        writer_put(out, "sort_index", track);

    writer_end(out);
    writer_end(out);
}

/* Writes what identifies a run, as members of the open JSON object. */
static void put_run_origin(struct writer *out) {
    writer_put(out, "scenario", header->scenario);
    writer_put(out, "engine", engine_name(header->engine));
    writer_seed(out, "seed", header->seed, NULL);
}

/* Writes what identifies logs, as members of the open JSON object. */
static void put_logs_origin(struct writer *out) {
    const struct logs_header *logs = &header->logs;
    struct text began = text_local(64);
    /* Time 0 is the moment at which the logs begin. */
    logs_add_moment(logs, 0, &began);
    writer_put(out, "logs_of", logs->system);
    writer_put(out, "began", began.data);
}

/* Writes the head of the file, opens its list of records, and names and orders the tracks. */
static void begin_timeline(struct timeline *self) {
    struct writer *out = &self->out;
    writer_begin(out, NULL, '{');
    writer_put(out, "displayTimeUnit", "ms");
    writer_begin(out, "otherData", '{');
    writer_put(out, "program", header->program);
    self->style->put_origin(out);
    writer_end(out);
    writer_begin(out, "traceEvents", '[');
    put_metadata(out, "process_name", 0,
                 header->scenario[0] != '\0' ? header->scenario : "ringleader");

    for (int track = 0; track <= header->elect.nodes; track++) {
        struct text name = text_local(NAME_BYTES);
        if (track > 0)
            add_node(header->ring[track - 1], &name);
        else
            text_add(&name, self->style->first_track);

        put_metadata(out, "thread_name", track, name.data);
        put_metadata(out, "thread_sort_index", track, NULL);
    }
}

/* Returns the name of a slice for a node's status, which tells pre-candidates from candidates. */
static const char *status_in_json(enum node_status status) {
    if (status == STATUS_PRE_CANDIDATE)
        return "pre-candidate";
    if (status == STATUS_CANDIDATE)
        return "candidate";
    return status_word(status);
}

/* Names the slices of node `id` at t_us.  out[0] gets its role, in the program's own word if it
 * reports one.  out[1] gets what it holds within that role: a lease, a valid vote, or a
 * leader to follow.  A leader whose lease has lapsed keeps its role and loses only the inner
 * slice. */
static void name_node_slices(const struct view *view, uint8_t id, int64_t t_us,
                             struct text out[SLICE_DEPTH]) {
    const struct state *state = view->state;
    const struct state_node *node = &state->node[id];
    enum node_status status = state_status(state, id, t_us);
    const char *reported = view->reported[id].role;
    if (status == STATUS_DOWN)
        return; /* a gap */
    if (status == STATUS_LAPSED)
        status = STATUS_LEADER;

    /* A stalled program cannot report that it is, so that status wins over its own word. */
    text_addf(&out[0], "%s",
              status == STATUS_STALLED || reported[0] == '\0' ? status_in_json(status) : reported);
    if (status == STATUS_LEADER || status == STATUS_CANDIDATE)
        term_describe(", ", node->term, &out[0]);
    /* A program that leads without reporting a lease has one that ends at TIME_NEVER. */
    if (state_leads(state, id, t_us) && node->lease_us != TIME_NEVER)
        text_add(&out[1], "lease");
    if (node->role != ROLE_FOLLOWER)
        return;
    /* Only the built-in election has promises: until promise_us a node votes only for `voted`. */
    if (t_us < node->promise_us && node->voted != NODE_NONE)
        text_addf(&out[1], "vote for %s is valid", node_name(node->voted));
    else if (!subject->has_promises && node->follows != NODE_NONE)
        text_addf(&out[1], "follows %s", node_name(node->follows));
}

/* Names the slice of a service: who works, or what one node does.  As on the dashboard, a copy
 * counts as working until its next line is overdue. */
static void name_service_slice(const struct timeline *self, int track, struct text *out) {
    const struct node_set workers = why_service_workers(&self->state, self->now_us);
    if (track == 0)
        text_addf(out, "%s work%s", short_names(workers).data, set_count(workers) > 1 ? "" : "s");
    else if (self->state.node[header->ring[track - 1]].live)
        text_add(out, why_service_word(&self->state, header->ring[track - 1], self->now_us));
}

/* Names the slices that a track of a run shows now: track 0 says who leads, and each other track
 * shows one node. */
static void name_run_slices(const struct timeline *self, int track, struct text out[SLICE_DEPTH]) {
    if (subject_reports_work(header->subject)) {
        name_service_slice(self, track, &out[0]);
    } else if (track == 0) {
        const struct node_set leaders = state_availability(&self->state, self->now_us).leaders;
        text_addf(&out[0], "%s %s", short_names(leaders).data,
                  set_count(leaders) > 1 ? "lead" : "leads");
    } else {
        name_node_slices(&self->view, header->ring[track - 1], self->now_us, out);
    }
}

/* Names the slices that a track of logs shows now: track 0 sums up the situation, and each other
 * track has a member's status and term, with a remark as the inner slice. */
static void name_logs_slices(const struct timeline *self, int track, struct text out[SLICE_DEPTH]) {
    const struct view *view = &self->view;
    if (track == 0) {
        struct situation situation;
        /* Of the three lines in `says`, only the first names the slice. */
        why_logs_situation(view, &names, self->now_us, &situation);
        text_add(&out[0], situation.says[0]);
        return;
    }

    const uint8_t member = (uint8_t)(track - 1);
    /* TERM_NONE: the logs tell no term.  logs.term is the system's own word for one. */
    const uint32_t term = view->state->node[member].term;
    text_add(&out[0], member_status_info[view->state->logs.member[member].status].word);
    if (term != TERM_NONE)
        text_addf(&out[0], ", %s %u", view->header.logs.term, term);

    why_logs_remark(view, &names, member, &out[1]);
}

/* Moves on to t_us.  Each slice whose name changes there is written out, and a new one begins.
 * is_end says that the timeline ends, so that all open slices are written. */
static void update_slices(struct timeline *self, int64_t t_us, bool is_end) {
    self->now_us = t_us;
    for (int track = 0; track <= self->view.nodes; track++) {
        struct text name[SLICE_DEPTH] = { text_local(SLICE_NAME_BYTES),
                                          text_local(SLICE_NAME_BYTES) };
        bool ends = false; /* an inner slice ends with the outer one */
        if (!is_end)
            self->style->name_slices(self, track, name);

        for (int i = 0; i < SLICE_DEPTH; i++) {
            struct open_slice *slice = &self->slice[track][i];
            ends |= !text_equal(slice->name, name[i].data);
            if (!ends)
                continue;

            if (slice->name[0] != '\0') {
                begin_record(&self->out, "X", track, "state", slice->from_us);
                writer_put(&self->out, "dur", t_us - slice->from_us);
                writer_put(&self->out, "name", slice->name);
                writer_end(&self->out);
            }

            text_copy(slice->name, sizeof slice->name, name[i].data);
            slice->from_us = t_us;
        }
    }
}

/* Lets time pass up to, but not including, until_us.  There is no event before then, but leases
 * and promises run out, and that changes slices. */
static void pass_time(struct timeline *self, int64_t until_us) {
    if (self->begun) {
        update_slices(self, self->now_us, false); /* after all events of this instant */
    } else if (until_us > window.from_us) {       /* the window begins between two events */
        self->begun = true;
        update_slices(self, window.from_us, false);
    }

    while (self->begun) {
        /* The next instant at which time alone changes the state, or TIME_NEVER. */
        const int64_t next_us = state_next_change(&self->state, self->now_us);
        if (next_us >= until_us)
            break;
        update_slices(self, next_us, false);
    }
}

/* Begins the record of something without a duration on the track of `node`, and opens its
 * "args"; the caller ends both.  `flow` is "flow_out" or "flow_in" at the ends of a message's
 * arrow, and otherwise NULL.  Arrows attach to slices, so their ends are slices of length 0. */
static void begin_instant(struct timeline *self, const struct event *event, uint8_t node,
                          const char *name, const char *flow) {
    struct writer *out = &self->out;
    /* `place` is the node's position in the ring.  An event of no node goes to track 0.  "s":
     * "t" confines an instant to its track. */
    const int track = node < self->view.nodes ? self->view.place[node] + 1 : 0;
    begin_record(out, flow != NULL ? "X" : "i", track, flow != NULL ? "message" : "event",
                 self->now_us);
    if (flow != NULL)
        writer_put(out, "dur", 0);
    else
        writer_put(out, "s", "t");

    writer_put(out, "name", name);
    if (flow != NULL) {
        writer_seed(out, "bind_id", event->id, NULL); /* any string of digits */
        writer_bool(out, flow, true, NULL);
    }

    writer_begin(out, "args", '{');
    writer_put(out, "seq", event->seq); /* for `why --seq` */
}

/* Writes an event of a run as an instant.  The sending of a message and its delivery or loss are
 * the two ends of an arrow.  Acknowledgements of single hops and other routine events are left
 * out, as is the membership unless the quorum depends on it. */
static void put_run_instant(struct timeline *self, const struct event *event) {
    const struct elect_config *elect = &header->elect;
    /* NULL unless the event is about a message that was on its way until now.  A drop without a
     * flight ends no arrow, and is treated like any other event. */
    const struct state_flight *flight = state_flight(&self->state, event->id);
    const bool drop = event->kind == EVENT_DROP, sends = event->kind == EVENT_SEND;
    struct text name = text_local(SLICE_NAME_BYTES);
    struct writer *out = &self->out;
    if (event->message == MESSAGE_HOPACK)
        return;

    if (sends || event->kind == EVENT_DELIVER || (drop && flight != NULL)) {
        /* an arrow that began before the window has no other end */
        const char *flow = flight != NULL && flight->sent_us >= window.from_us ? "flow_in" : NULL;
        if (drop)
            text_add(&name, drop_table[event->reason].arrived ? "no effect: " : "lost: ");

        add_message(event, &name);
        begin_instant(self, event, sends ? event->from : event->to, name.data,
                      sends ? "flow_out" : flow);
        if (sends && event->message == MESSAGE_HEARTBEAT && !set_is_empty(event->votes))
            writer_put(out, "votes", short_set(event->votes).data);
        if (sends && event->why != WHY_NONE)
            writer_put(out, "why", reason_table[event->why].words);
        if (drop)
            writer_put(out, "why", drop_table[event->reason].words);
    } else {
        /* Lines of work are what a service is checked by. */
        if (history_kind(event) == HISTORY_ROUTINE && event->kind != EVENT_WORK)
            return;
        if (event->kind == EVENT_MEMBERSHIP && elect->policy != QUORUM_ACTIVE)
            return;
        /* The event's sentence, without the checks that rules broken by --break skip. */
        event_describe_in(event, elect, &name);
        begin_instant(self, event, event->node, name.data, NULL);
    }

    writer_end(out);
    writer_end(out);
}

/* Writes an event's time of day, and from which line of which log it comes. */
static void put_source(struct writer *out, const struct event *event) {
    struct text time = text_local(64);
    logs_add_moment(&header->logs, event->t_us, &time);
    writer_put(out, "time", time.data);
    writer_bool(out, "inferred", event->logged.inferred, NULL);
    if (event->logged.text[0] == '\0')
        return;

    writer_put(out, "log", text_temp("%s:%u", event->logged.file, event->log_line));
    writer_put(out, "line", event->logged.text);
}

/* Writes an event of logs as an instant, unless it is routine. */
static void put_logged_instant(struct timeline *self, const struct event *event) {
    if (history_kind(event) == HISTORY_ROUTINE)
        return;

    struct text name = text_local(SLICE_NAME_BYTES);
    /* `false` asks for the full sentence, not the brief one. */
    logged_describe(header, &names, event, false, &name);
    begin_instant(self, event, event->node, name.data, NULL);
    if (event->kind == EVENT_LOG)
        put_source(&self->out, event);

    writer_end(&self->out);
    writer_end(&self->out);
}

/* Returns the functions that write a Perfetto timeline for the subject of this trace. */
static const struct timeline_style *timeline_style(void) {
    static const struct timeline_style run = { "ring", put_run_origin, name_run_slices,
                                               put_run_instant };
    static const struct timeline_style logs = { "all nodes", put_logs_origin, name_logs_slices,
                                                put_logged_instant };
    static const struct timeline_style *const styles[] = {
        [SUBJECT_BUILTIN] = &run, [SUBJECT_PROGRAM] = &run, [SUBJECT_SYSTEM] = &run,
        [SUBJECT_LOGS] = &logs,   [SUBJECT_SERVICE] = &run,
    };
    SUBJECT_TABLE_CHECK(styles);
    return styles[header->subject];
}

/* Reads the trace up to the end of the window, and writes the timeline to stdout as it goes.
 * Events before the window only update the state.  An error is left in `input`. */
static void export_perfetto(void) {
    static struct timeline self; /* large */
    const struct event *event = &input->event;
    /* now_us begins before 0, so that the first event counts as a new instant. */
    self = (struct timeline){ .style = timeline_style(),
                              .out = { .out = stdout, .json = true },
                              .now_us = -1 };
    state_init(&self.state, header);
    view_init(&self.view, header, &self.state);
    begin_timeline(&self);

    while (trace_input_next(input) && event->t_us <= window.to_us) {
        if (event->t_us > self.now_us)
            pass_time(&self, event->t_us);
        self.now_us = event->t_us;
        self.begun |= event->t_us >= window.from_us;
        if (self.begun)
            /* The state is still that before the event, so it has the flight of a delivery. */
            self.style->put_instant(&self, event);

        /* The view has to see each event before the state does. */
        view_event(&self.view, event);
        state_event(&self.state, event);
        output_note(stdout);
    }

    /* Go on to the end of the window if the trace does, and close all slices 1 us later, so that
     * those of the last instant have a length. */
    pass_time(&self, input->source.t_us > window.to_us ? window.to_us + 1 : self.now_us);
    update_slices(&self, self.now_us + 1, true);
    fputc('\n', stdout);
    writer_end(&self.out);
    writer_end(&self.out);
    if (input->err == ERR_NONE && !self.begun)
        refuse_late_window();
}

/* ==== The command */

/* Sets `window` from --from and --to.  Returns ERR_USAGE if a time is not valid for this trace,
 * or if they are in the wrong order. */
static enum err read_window(const struct options *options, struct err_info *info) {
    window = (struct window){ 0, TIME_NEVER,
                              options_has(options, "from") || options_has(options, "to") };
    /* options_moment() leaves the default as it is if the option was not given. */
    enum err err = options_moment(options, "from", header, &window.from_us, info);
    if (err == ERR_NONE)
        err = options_moment(options, "to", header, &window.to_us, info);
    if (err != ERR_NONE || window.from_us <= window.to_us)
        return err;

    return err_describe(info, ERR_USAGE, "export: --from %s is later than --to %s",
                        options_text(options, "from"), options_text(options, "to"));
}

/* Opens the trace or logs, exports them in the chosen format, and returns the exit code. */
static int export_main(const struct options *options) {
    if (export_screen_is_asked(options))
        return export_screen(options);

    /* Format 0 is "mermaid". */
    const bool is_mermaid = options_word_index(options, "format", 0) == 0;
    input = trace_input_open(options);
    header = &input->source.header;
    if (!trace_input_failed(input))
        input->err = read_window(options, &input->info);
    if (trace_input_failed(input))
        return trace_input_close(input);

    const char *format = is_mermaid ? "mermaid" : options_text(options, "format");
    if (text_starts(format, "story")) {
        export_story(input, window.from_us, window.to_us, text_equal(format, "story-json"));
        return trace_input_close(input);
    }

    subject = &subject_info[header->subject];
    /* Names are shortened to 24 columns for the heads of a diagram, and kept distinct. */
    if (subject->has_member_names)
        names_fit(&names, header, is_mermaid ? 24 : NAME_BYTES);
    if (is_mermaid)
        export_mermaid();
    else
        export_perfetto();

    return trace_input_close(input);
}

const struct subcommand cmd_export = {
    .name = "export",
    .operands = "TRACE|LOG...",
    .summary = "turn a trace into Mermaid, Perfetto, its story, or one screen",
    .options = { export_options, export_screen_options, log_options, screen_options },
    .main = export_main,
};
