/* A counterexample of other people's programs, as text and as a trace. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "commands/check_programs.h"

/* No way to a violation lasts as long. */
#define STUCK_US (100 * US_PER_S)

struct path_writer {
    struct explorer_reader reader; /* events come in here, go on into the monitor … */
    struct event_sink out;         /* … and come out of it here */
    struct program_check *check;
    FILE *text; /* NULL: not wanted */
    struct monitor monitor;
    struct trace_file trace;
    int64_t now_us;
    int lines;     /* of this step so far */
    uint32_t next; /* step */
};

/* What is said by another line, or by nobody doing anything. */
static bool is_shown(const struct path_writer *self, const struct event *event) {
    switch ((int)event->kind) {
    case EVENT_VIOLATION:
    case EVENT_LEASE:
    case EVENT_START: return false;
    case EVENT_STOP: return self->lines > 1;
    case EVENT_ROLE: return self->next > 0 || event->role != ROLE_FOLLOWER;
    default: return true;
    }
}

/* The first line of a step says what happened, the others what came of it. */
static void say(struct path_writer *self, const struct event *event) {
    char words[1024];
    struct text text = text_in(words, sizeof words);
    if (self->lines == 0 && self->next == 0) {
        print(self->text, "   0  %8s  all start at once\n", short_time(event->t_us).at);
        self->lines++;
    }
    if (!is_shown(self, event)) return;
    if (event->kind == EVENT_COMMAND) text_add(&text, "--- ");
    event_say(event, &text);
    if (self->lines++ > 0) print(self->text, "          %s\n", words);
    else print(self->text, "%4u  %8s  %s\n", self->next, short_time(event->t_us).at, words);
}

static void come_out(struct event_sink *sink, const struct event *event) {
    struct path_writer *self =
        (struct path_writer *)((char *)sink - offsetof(struct path_writer, out));
    trace_file_event(&self->trace, event);
    if (self->text != NULL) say(self, event);
    if (event->kind != EVENT_VIOLATION) return;
    text_copy(self->check->detail, sizeof self->check->detail, event->text);
    self->monitor.judged = 0; /* once is enough */
}

static void go_in(struct event_sink *sink, const struct event *event) {
    struct path_writer *self = (struct path_writer *)sink; /* its first member's first */
    self->now_us = event->t_us;
    monitor_event(&self->monitor, event);
}

static void put_note(struct path_writer *self, int64_t t_us, const char *note) {
    struct event event;
    memset(&event, 0, sizeof event);
    event.kind = EVENT_COMMAND;
    event.node = NODE_NONE;
    event.t_us = t_us;
    event.command.kind = COMMAND_NOTE;
    event.command.x = event.command.y = NODE_NONE;
    text_copy(event.command.note, sizeof event.command.note, note);
    go_in(&self->reader.sink, &event);
}

static void note_stuck(struct path_writer *self, uint32_t number) {
    const struct explored *result = &self->check->explorer.result;
    char note[80];
    struct text text = text_in(note, sizeof note);
    if (result->broken != PROPERTY_L1) return;
    if (number == result->stuck) put_note(self, self->now_us, "from here on nobody can ever lead");
    if (result->loop == 0 || number != result->length - result->loop) return;
    text_addf(&text, "the next %u steps can repeat for ever", (unsigned)result->loop);
    put_note(self, self->now_us, note);
}

/* Nothing in it breaks at one moment: so time goes on until it is long enough. */
static void end_stuck(struct path_writer *self) {
    const struct explored *result = &self->check->explorer.result;
    if (result->broken != PROPERTY_L1) return;
    put_note(self, self->now_us + STUCK_US + 1,
             result->loop > 0 ? "and so on for ever"
             : result->race   ? "and so on, in higher and higher terms"
                              : "nothing can happen any more: nothing is under way, and nobody "
                                "waits for a wake");
}

static void end_step(struct explorer_reader *reader, uint32_t number,
                     const struct world_move *move) {
    struct path_writer *self = (struct path_writer *)reader; /* its first member */
    (void)move;
    note_stuck(self, number);
    self->next = number + 1;
    self->lines = 0;
}

/* Time plays no part here, but a judge of a trace asks only after a while whether somebody has led,
 * and how long two have. */
static int64_t overlap_us(const struct explored *result) {
    return (result->length + 1) * EXPLORER_STEP_US;
}

static void judge_rest(struct path_writer *self) {
    const struct monitor *monitor = &self->monitor;
    const int64_t open_us = monitor_open_us(monitor, self->now_us);
    if (open_us != TIME_PAST) monitor_time(&self->monitor, open_us + 1);
}

enum err check_programs_tell(struct program_check *self, FILE *out, struct err_info *info) {
    const char *path = options_text(self->line, "trace");
    struct explorer *explorer = &self->explorer;
    const struct explored *result = &explorer->result;
    FILE *file = path != NULL ? output_open(self->line, path, OUTPUT_TRACE, info) : NULL;
    struct path_writer *writer = calloc(1, sizeof *writer); /* large */
    if (writer == NULL) return ERR_NO_MEMORY;
    writer->reader = (struct explorer_reader){ .sink = { go_in }, .step = end_step };
    writer->out.put = come_out;
    writer->check = self;
    writer->text = options_has(self->line, "quiet") ? NULL : out;
    if (result->broken == PROPERTY_L1) explorer->header.programs.recover_us = STUCK_US;
    explorer->header.programs.overlap_us = overlap_us(result);
    monitor_init(&writer->monitor, &explorer->header, &writer->out);
    writer->monitor.judged = UINT32_C(1) << result->broken;
    trace_file_begin(&writer->trace, &explorer->header, file);
    if (out != NULL)
        print(out, "\ncounterexample, %" PRIu32 " step%s\n", result->length,
              result->length == 1 ? "" : "s");
    enum err err = explorer_tell(explorer, &writer->reader) ? ERR_NONE : ERR_NO_MEMORY;
    end_stuck(writer);
    judge_rest(writer);
    trace_file_end(&writer->trace, &writer->monitor.verdict);
    free(writer);
    if (out != NULL) print(out, "VIOLATED: %s\n", self->detail);
    if (out != NULL && result->broken == PROPERTY_L1) {
        fputs("stuck for ever: whatever arrives and whoever is woken, in any order, nobody leads\n",
              out);
    }
    if (file != NULL && err == ERR_NONE) err = output_close(file, path, info);
    if (path != NULL && file == NULL) err = ERR_WRITE; /* *info has the reason */
    if (out != NULL && path == NULL) {
        print_again(out, "to see it in the dashboard: add --trace FILE, then ringleader replay ",
                    "FILE");
    } else if (out != NULL && err == ERR_NONE && strcmp(path, "-") != 0) {
        print_again(out, "open it: ringleader replay ", path);
    }
    if (out != NULL) fputs("\n", out);
    return err;
}
