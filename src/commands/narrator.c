#include "commands/report.h"

#include <inttypes.h>
#include <stdarg.h>

#include "io.h"

void narrator_init(struct narrator *self, FILE *out, enum narration level) {
    *self = (struct narrator){ .out = out, .level = level };
    for (int i = 0; i < NODES_MAX; i++) self->follows[i] = NODE_NONE;
}

static void line(const struct narrator *self, const struct event *event, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

static void line(const struct narrator *self, const struct event *event, const char *format, ...) {
    va_list arguments;
    print(self->out, "%4" PRId64 ".%03" PRId64 " s  ", event->t_us / US_PER_S,
          event->t_us % US_PER_S / US_PER_MS);
    va_start(arguments, format);
    print_arguments(self->out, format, arguments);
    va_end(arguments);
    fputc('\n', self->out);
    fflush(self->out);
}

void narrator_broken(FILE *out, struct rule_set broken) {
    for (unsigned i = 0; i < RULE_COUNT; i++) {
        const enum rule rule = (enum rule)i;
        if (!rule_broken(broken, rule)) continue;
        print(out, "broken on purpose: %s (%s)\n", rule_table[rule].name, rule_table[rule].change);
    }
}

static void talk_logs_header(struct narrator *self, const struct trace_header *header) {
    struct text text = text_local(NODES_MAX * (NAME_BYTES + 2) + 200);
    struct names names;
    self->logs = header;
    names_fit(&names, header, NAME_BYTES);
    names_add(&text, &names, set_all(header->elect.nodes));
    text_add(&text, "; from ");
    logs_add_moment(&header->logs, 0, &text);
    print(self->out, "logs of %s: %s, by the clock of %s; ~: about then\n", header->logs.system,
          text.at, names.of[header->logs.clock]);
}

/* With the line that it comes from, and the date where that changes. */
static void talk_logged(struct narrator *self, const struct event *event) {
    const struct logs_header *logs = &self->logs->logs;
    struct text time = text_local(32), words = text_local(600);
    struct names names;
    if (logged_weight(event) == WEIGHT_NONE) return;
    if (!logs_same_day(logs, self->dated_us, event->t_us)) {
        logs_add_date(logs, event->t_us, &time);
        print(self->out, "%s\n", time.at);
        time = text_in(time.at, time.bytes);
        self->dated_us = event->t_us;
    }
    names_fit(&names, self->logs, NAME_BYTES);
    if (event->kind == EVENT_LOG) logged_add_time(logs, event, &time);
    logged_say(self->logs, &names, event, false, &words);
    if (event->kind == EVENT_LOG && event->logged.file[0] != '\0')
        text_addf(&words, "  (%s%s:%u)", event->logged.inferred ? "inferred from " : "",
                  event->logged.file, event->line);
    else if (event->kind == EVENT_LOG && event->logged.inferred) text_add(&words, "  (inferred)");
    print(self->out, "%-13s  %s\n", time.at, words.at);
    fflush(self->out);
}

void narrator_header(struct narrator *self, const struct trace_header *header) {
    self->broken = header->elect.broken;
    self->programs = header->elect.programs;
    self->system = header->elect.system;
    if (self->level <= NARRATE_QUIET) return;
    if (header->elect.logs) {
        talk_logs_header(self, header);
        return;
    }
    if (self->programs) {
        struct text hop = text_local(32), system = text_local(100);
        text_add_duration(&hop, header->elect.timers.hop_us);
        print(self->out, "%s: %d nodes, each `%s`, engine %s, seed %" PRIu64 ", hop %s\n",
              header->scenario[0] != '\0' ? header->scenario : "no scenario", header->elect.nodes,
              header->programs.command, engine_name(header->engine), header->seed, hop.at);
        header_add_system(header, &system);
        if (system.length > 0) print(self->out, "%s\n", system.at);
        fflush(self->out);
        return;
    }
    const struct timers *t = &header->elect.timers;
    struct text text = text_local(200);
    static const char *const words[] = {
#define X(symbol, field, word, help) word,
        TIMERS(X)
#undef X
    };
    const int64_t values[] = {
#define X(symbol, field, word, help) t->field,
        TIMERS(X)
#undef X
    };
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        text_addf(&text, "%s%s ", i == 0 ? "" : ", ", words[i]);
        text_add_duration(&text, values[i]);
    }
    print(self->out, "%s: %d nodes, quorum %s, engine %s, seed %" PRIu64 "\n%s\n",
          header->scenario[0] != '\0' ? header->scenario : "no scenario", header->elect.nodes,
          quorum_table[header->elect.policy].name, engine_name(header->engine), header->seed,
          text.at);
    narrator_broken(self->out, header->elect.broken);
    fflush(self->out);
}

/* Beside the column of times: it happens to nobody. */
void narrator_say(struct narrator *self, const char *text) {
    if (self->level <= NARRATE_QUIET) return;
    print(self->out, text[0] != '\0' ? "            %s\n" : "%s\n", text);
    fflush(self->out);
}

/* Events in their plain words. */
static void say(const struct narrator *self, const struct event *event, const char *prefix) {
    struct text text = text_local(400);
    event_say_broken(event, self->broken, &text);
    line(self, event, "%s%s", prefix, text.at);
}

/* In the program's words, if it has any.  That it leads it says with its lease; that it is a
 * follower is no news at the start. */
static void talk_own_role(const struct narrator *self, const struct event *event, bool led) {
    const bool follower = text_equal(event->word, "follower");
    const char *why = event->text;
    if (self->system && text_equal(event->word, "starting")) return; /* as its START has said */
    if (self->system && text_equal(event->word, "unknown")) {
        line(self, event, "%c does not answer", node_letter(event->node));
        return;
    }
    if (event->role == ROLE_LEADER || (follower && !led && !self->stands[event->node])) return;
    line(self, event, "Node %c: \"%s%s%s%s.\"", node_letter(event->node),
         led        ? "I am no longer the leader"
         : follower ? "I give up"
                    : "I am ",
         led || follower               ? ""
         : event->role == ROLE_ELECTED ? "a candidate"
                                       : event->word,
         why[0] != '\0' ? ": " : "", why);
}

static void talk_role(struct narrator *self, const struct event *event, bool led) {
    const char name = node_letter(event->node);
    if (self->programs) {
        talk_own_role(self, event, led);
        self->stands[event->node] = event->role == ROLE_ELECTED;
        return;
    }
    if (event->role == ROLE_ELECTED) {
        line(self, event, "Node %c: \"I ask for your votes in term %" PRIu32 ".\"", name,
             event->term);
    } else if (event->role == ROLE_FOLLOWER) { /* a leader says so with its lease */
        line(self, event, "Node %c: \"%s: %s.\"", name,
             led ? "I am no longer the leader" : "I give up", reason_table[event->why].words);
    }
}

/* Of its work a leader tells less and less: duties 1 2 3 10 20 30 100 ... */
static bool is_news(uint32_t times) {
    while (times > 3 && times % 10 == 0) times /= 10;
    return times <= 3;
}

/* What only --verbose is interested in. */
static bool is_routine(const struct event *event) {
    return event->kind == EVENT_SIGN || event->kind == EVENT_RELEASE || event->kind == EVENT_SEND ||
           event->kind == EVENT_DELIVER || event->kind == EVENT_DROP || event->kind == EVENT_SKIP ||
           event->kind == EVENT_ALARM || event->kind == EVENT_STORE ||
           event->kind == EVENT_CONFIRM || event->kind == EVENT_ERROR || /* told by its violation */
           (event->kind == EVENT_WRITE && event->accepted) ||
           (event->kind == EVENT_DUTY && !is_news(event->count));
}

static void talk_stand(struct narrator *self, const struct event *event) {
    const bool again = self->stands[event->node];
    self->stands[event->node] = true;
    if (again && self->level != NARRATE_VERBOSE) return;
    line(self, event, "Node %c: \"I stand for election.\"", node_letter(event->node));
}

void narrator_event(struct narrator *self, const struct event *event) {
    const bool failed = event->kind == EVENT_EXPECT && !event->met;
    if (self->level == NARRATE_SILENT) return;
    if (self->logs != NULL) {
        talk_logged(self, event);
        return;
    }
    if (self->level == NARRATE_QUIET && event->kind != EVENT_VIOLATION && !failed) return;
    if (self->level != NARRATE_VERBOSE && is_routine(event)) return;
    const uint8_t node = event->node < NODES_MAX ? event->node : 0;
    const char name = node_letter(node);
    const bool led = self->leads[node];
    const uint8_t followed = self->follows[node];
    switch ((int)event->kind) {
    case EVENT_START:
    case EVENT_STOP:
    case EVENT_STAND:
        self->leads[node] = false;
        self->follows[node] = NODE_NONE;
        if (event->kind == EVENT_STAND) talk_stand(self, event);
        else say(self, event, "");
        return;
    case EVENT_ROLE:
        self->leads[node] = led && event->role == ROLE_LEADER;
        if (event->role == ROLE_ELECTED) self->follows[node] = NODE_NONE;
        talk_role(self, event, led);
        return;
    case EVENT_LEASE:
        self->leads[node] = true;
        self->stands[node] = false;
        if (!led) line(self, event, "Node %c: \"I am the leader!\"", name);
        return;
    case EVENT_FOLLOW:
        self->follows[node] = event->leader;
        self->stands[node] = false;
        if (followed == event->leader || event->leader == NODE_NONE || event->leader == node)
            return;
        line(self, event, "Node %c: \"Node %c is the leader.\"", name, node_letter(event->leader));
        return;
    case EVENT_DUTY:
        line(self, event, "Node %c: \"Leader duty %" PRIu32 ", term %" PRIu32 ".\"", name,
             event->count, event->term);
        return;
    case EVENT_COMMAND: say(self, event, "--- "); return;
    case EVENT_EXPECT: say(self, event, failed ? "FAILED  " : "ok      "); return;
    default: say(self, event, ""); return;
    }
}
