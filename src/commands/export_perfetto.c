/* Perfetto: a track for the ring and one for each node; slices say how it stands, messages are
 * instants with an arrow between them.
 *
 * A slice is written when it ends.  Of those that begin in the same instant readers take the
 * longest as the outer one, and of equal ones the first. */
#include <inttypes.h>
#include <string.h>

#include "commands/export.h"

enum {
    DEPTH = 2, /* slices of a track that lie in each other: what it is, and what lasts meanwhile */
    NAME_BYTES_MAX = EVENT_TEXT_BYTES + 40,
    PROCESS = 1,
    TRACK_RING = 1, /* Perfetto puts this one first, and then sorts by number */
};

struct slice {
    char name[NAME_BYTES_MAX]; /* "": none */
    int64_t from_us;
};

enum arrow { ARROW_NONE, ARROW_LEAVES, ARROW_ARRIVES };

/* What has no length: a message that leaves or arrives, or whatever else happened. */
struct sign {
    int track;
    uint64_t seq, id;
    enum arrow arrow;
    struct node_set votes;
    const char *why;            /* NULL: not told */
    const struct event *logged; /* of logs, else NULL */
    char name[NAME_BYTES_MAX];
};

struct export {
    struct export_window window;
    struct state state;
    struct view view;
    struct names names; /* of logs */
    struct writer json;
    int64_t now_us;
    bool begun;                               /* the window */
    struct slice slice[NODES_MAX + 1][DEPTH]; /* of each track, the outer one first */
};

/* ---- records --------------------------------------------------------------------------------- */

/* One a line. */
static void begin_record(struct export *self, const char *phase, int track) {
    if (self->json.needs_comma) fputs(",\n", self->json.out);
    self->json.needs_comma = false;
    writer_begin(&self->json, NULL, '{');
    writer_put(&self->json, "ph", phase);
    writer_put(&self->json, "pid", PROCESS);
    writer_put(&self->json, "tid", track + TRACK_RING);
}

static void begin_timed(struct export *self, const char *phase, const char *category, int track,
                        int64_t t_us) {
    begin_record(self, phase, track);
    writer_put(&self->json, "cat", category);
    writer_put(&self->json, "ts", t_us);
}

static void end_record(struct export *self) {
    writer_end(&self->json);
}

static void name_track(struct export *self, const char *what, int track, const char *name) {
    begin_record(self, "M", track);
    writer_put(&self->json, "name", what);
    writer_begin(&self->json, "args", '{');
    if (name != NULL) writer_put(&self->json, "name", name);
    else writer_put(&self->json, "sort_index", track);
    writer_end(&self->json);
    end_record(self);
}

static void write_head(struct export *self) {
    const struct trace_header *header = &self->view.header;
    struct writer *json = &self->json;
    writer_begin(json, NULL, '{');
    writer_put(json, "displayTimeUnit", "ms");
    writer_begin(json, "otherData", '{');
    writer_put(json, "program", header->program);
    if (header->elect.logs) {
        struct text began = text_local(64);
        logs_add_moment(&header->logs, 0, &began);
        writer_put(json, "logs_of", header->logs.system);
        writer_put(json, "began", began.at);
        names_fit(&self->names, header, NAME_BYTES);
    } else {
        writer_put(json, "scenario", header->scenario);
        writer_put(json, "engine", engine_name(header->engine));
        writer_seed(json, "seed", header->seed, NULL);
    }
    writer_end(json);
    writer_begin(json, "traceEvents", '[');
    fputc('\n', json->out);
    name_track(self, "process_name", 0, header->scenario[0] ? header->scenario : "ringleader");
    name_track(self, "thread_name", 0, header->elect.logs ? "all members" : "ring");
    name_track(self, "thread_sort_index", 0, NULL);
    for (int i = 0; i < self->view.nodes; i++) {
        struct text name = text_local(NAME_BYTES);
        text_add(&name, header->elect.logs ? self->names.of[i] : node_name(header->ring[i]));
        if (header->programs.names[0] != '\0') {
            text_add_char(&name, ' ');
            header_add_name(header, header->ring[i], &name);
        }
        name_track(self, "thread_name", i + 1, name.at);
        name_track(self, "thread_sort_index", i + 1, NULL);
    }
}

/* ---- slices ---------------------------------------------------------------------------------- */

static void say_ring(const struct state *state, int64_t t_us, struct text *out) {
    const struct node_set leaders = state_availability(state, t_us).leaders;
    if (set_is_empty(leaders)) {
        text_add(out, "nobody leads");
        return;
    }
    text_add_names(out, leaders);
    text_add(out, set_count(leaders) > 1 ? " lead" : " leads");
}

static void say_node(const struct view *view, uint8_t node, int64_t t_us, struct text out[DEPTH]) {
    const struct state *state = view->state;
    const struct state_node *n = &state->node[node];
    const enum node_status status = state_status(state, node, t_us);
    const bool leads = status == STATUS_LEADER || status == STATUS_LAPSED;
    const char *told = view->reported[node].role;
    if (status == STATUS_DOWN) return; /* a gap */
    if (status == STATUS_STALLED || told[0] == '\0')
        text_add(&out[0], status_word(status == STATUS_LAPSED ? STATUS_LEADER : status));
    else text_addf(&out[0], "%s", told);
    if ((leads || status == STATUS_ELECTED) && n->term != TERM_NONE)
        text_addf(&out[0], ", term %s", short_term(n->term).at);
    if (state_leads(state, node, t_us) && n->lease_us != TIME_NEVER) text_add(&out[1], "lease");
    if (n->role != ROLE_FOLLOWER) return;
    if (t_us < n->promise_us && n->voted != NODE_NONE)
        text_addf(&out[1], "vote promised to %s", node_name(n->voted));
    else if (state->elect.programs && n->follows != NODE_NONE)
        text_addf(&out[1], "follows %s", node_name(n->follows));
}

/* Of logs: track 0 says who leads, the others how a member stands. */
static void say_logged(const struct export *self, int track, struct text out[DEPTH]) {
    if (track == 0) {
        struct situation situation;
        logs_situation(&self->view, &self->names, self->now_us, &situation);
        text_add(&out[0], situation.says[0]);
        return;
    }
    const uint8_t node = (uint8_t)(track - 1);
    const uint32_t term = self->state.node[node].term;
    text_add(&out[0], member_status_info[self->state.logs.member[node].standing].word);
    if (term != TERM_NONE) text_addf(&out[0], ", %s %u", self->view.header.logs.term, term);
    logs_remark(&self->view, &self->names, node, &out[1]);
}

static void say_track(const struct export *self, int track, int64_t t_us, struct text out[DEPTH]) {
    if (self->view.header.elect.logs) say_logged(self, track, out);
    else if (track == 0) say_ring(self->view.state, t_us, &out[0]);
    else say_node(&self->view, self->view.header.ring[track - 1], t_us, out);
}

static void end_slice(struct export *self, int track, const struct slice *slice, int64_t t_us) {
    begin_timed(self, "X", "state", track, slice->from_us);
    writer_put(&self->json, "dur", t_us - slice->from_us);
    writer_put(&self->json, "name", slice->name);
    end_record(self);
}

/* How all stand at that time, which is later than the last one.  Nobody stands at the `end`. */
static void note_slices(struct export *self, int64_t t_us, bool end) {
    for (int track = 0; track <= self->view.nodes; track++) {
        struct slice *slice = self->slice[track];
        char buffer[DEPTH][sizeof slice->name];
        struct text name[DEPTH];
        for (int i = 0; i < DEPTH; i++) name[i] = text_in(buffer[i], sizeof buffer[i]);
        if (!end) say_track(self, track, t_us, name);
        bool another = false; /* what lies in a slice ends with it */
        for (int i = 0; i < DEPTH; i++) {
            another = another || !text_equal(slice[i].name, name[i].at);
            if (!another) continue;
            if (slice[i].name[0] != '\0') end_slice(self, track, &slice[i], t_us);
            text_copy(slice[i].name, sizeof slice[i].name, name[i].at);
            slice[i].from_us = t_us;
        }
    }
}

/* ---- signs ----------------------------------------------------------------------------------- */

static void write_source(struct export *self, const struct event *event) {
    struct text time = text_local(64), place = text_local(64);
    logs_add_moment(&self->view.header.logs, event->t_us, &time);
    writer_put(&self->json, "time", time.at);
    writer_bool(&self->json, "inferred", event->logged.inferred, NULL);
    if (event->logged.text[0] == '\0') return;
    text_addf(&place, "%s:%u", event->logged.file, event->line);
    writer_put(&self->json, "log", place.at);
    writer_put(&self->json, "line", event->logged.text);
}

static void write_sign(struct export *self, const struct sign *sign) {
    struct writer *json = &self->json;
    const bool flows = sign->arrow != ARROW_NONE;
    begin_timed(self, flows ? "X" : "i", flows ? "message" : "event", sign->track, self->now_us);
    if (flows) writer_put(json, "dur", 0);
    else writer_put(json, "s", "t");
    writer_put(json, "name", sign->name);
    if (flows) {
        writer_seed(json, "bind_id", sign->id, NULL); /* any string of digits */
        writer_bool(json, sign->arrow == ARROW_LEAVES ? "flow_out" : "flow_in", true, NULL);
    }
    writer_begin(json, "args", '{');
    writer_put(json, "seq", sign->seq); /* for `why --seq` */
    if (!set_is_empty(sign->votes)) writer_put(json, "votes", short_set(sign->votes).at);
    if (sign->why != NULL) writer_put(json, "why", sign->why);
    if (sign->logged != NULL) write_source(self, sign->logged);
    writer_end(json);
    end_record(self);
}

/* A message that leaves, arrives, or ends on its way. */
static void read_message(const struct export *self, const struct event *event,
                         const struct state_flight *flight, struct sign *out) {
    struct text name = text_in(out->name, sizeof out->name);
    if (event->kind == EVENT_DROP) {
        text_add(&name, drop_table[event->reason].arrived ? "no effect: " : "lost: ");
        out->why = drop_table[event->reason].words;
    }
    if (self->view.state->elect.programs) text_addf(&name, "%s", event->word);
    else
        text_addf(&name, "%s of %s", message_table[event->message].words, node_name(event->origin));
    if (event->kind != EVENT_SEND) { /* an arrow that began before the window has no other end */
        const bool whole = flight != NULL && flight->sent_us >= self->window.from_us;
        out->arrow = whole ? ARROW_ARRIVES : ARROW_NONE;
        return;
    }
    out->arrow = ARROW_LEAVES;
    if (event->message == MESSAGE_LEADER) out->votes = event->signatures;
    if (event->why != WHY_UNTOLD) out->why = reason_table[event->why].words;
}

/* False: it is routine, and no message that anybody waits for. */
static bool read_sign(const struct export *self, const struct event *event, struct sign *out) {
    const struct state *state = self->view.state;
    const bool drop = event->kind == EVENT_DROP;
    const bool sends = event->kind == EVENT_SEND;
    const struct state_flight *flight = export_flight(state, event->id);
    uint8_t node = event->node;
    *out = (struct sign){ .seq = event->seq, .id = event->id };
    if (event->message == MESSAGE_HOPACK) return false;
    if (sends || event->kind == EVENT_DELIVER || (drop && flight != NULL)) {
        node = sends ? event->from : event->to;
        read_message(self, event, flight, out);
    } else {
        if (history_kind(event) == HISTORY_ROUTINE) return false;
        if (event->kind == EVENT_LIST && state->elect.policy != QUORUM_ACTIVE) return false;
        struct text name = text_in(out->name, sizeof out->name);
        if (state->elect.logs) logged_say(&self->view.header, &self->names, event, false, &name);
        else event_say_broken(event, state->elect.broken, &name);
        if (state->elect.logs && event->kind == EVENT_LOG) out->logged = event;
    }
    out->track = node < self->view.nodes ? self->view.place[node] + 1 : 0;
    return true;
}

/* ---- time ------------------------------------------------------------------------------------ */

/* Nothing happens until then, but leases and promises end. */
static void pass_time(struct export *self, int64_t until_us) {
    const int64_t from_us = self->window.from_us;
    if (!self->begun && until_us > from_us) { /* the window begins between two events */
        self->begun = true;
        self->now_us = from_us;
        note_slices(self, from_us, false);
    }
    while (self->begun) {
        const int64_t next_us = state_next_change(self->view.state, self->now_us);
        if (next_us >= until_us) return;
        self->now_us = next_us;
        note_slices(self, next_us, false);
    }
}

static void take(struct export *self, const struct event *event) {
    static struct sign sign;
    if (event->t_us > self->now_us) {
        if (self->begun) note_slices(self, self->now_us, false);
        pass_time(self, event->t_us);
        self->now_us = event->t_us;
    }
    self->begun = self->begun || event->t_us >= self->window.from_us;
    if (self->begun && read_sign(self, event, &sign)) write_sign(self, &sign);
    view_event(&self->view, event);
    state_event(&self->state, event);
}

int export_perfetto(const struct options *options) {
    static struct recording recording;
    static struct export export;
    static struct event event;
    struct err_info info = { "" };
    struct export_window window;
    enum err err = export_open(&recording, options, &window, &info);
    if (err != ERR_NONE) return setup_fail(err, &info);
    memset(&export, 0, sizeof export);
    export.window = window;
    export.json = (struct writer){ .out = stdout, .json = true };
    export.now_us = -1;
    state_init(&export.state, &recording.header.elect);
    view_init(&export.view, &recording.header, &export.state);
    write_head(&export);
    while (!ferror(stdout) && recording_next(&recording, &event, &err, &info) == ENGINE_EVENT &&
           event.t_us <= window.to_us) {
        take(&export, &event);
        output_note(stdout);
    }
    recording_close(&recording);
    if (export.begun) note_slices(&export, export.now_us, false);
    if (recording.t_us > window.to_us) pass_time(&export, window.to_us + 1);
    note_slices(&export, export.now_us + 1, true);
    fputs("\n", stdout);
    writer_end(&export.json);
    writer_end(&export.json);
    if (err == ERR_NONE && !export.begun)
        return export_refuse_late(&recording.header, recording.t_us);
    return setup_fail(err, &info);
}
