/* What the author of a broken program is told. */
#include <string.h>

#include "program.h"

void host_complain(struct host *self, uint8_t node, enum host_mistake mistake, const char *format,
                   ...) {
    struct host_node *n = &self->node[node];
    struct text text = text_local(EVENT_TEXT_BYTES);
    va_list arguments;
    const bool known = (self->mistakes >> mistake & 1) != 0;
    n->mistakes |= 1u << mistake;
    self->mistakes |= 1u << mistake;
    if (known) return;
    program_add_name(&self->header, node, &text);
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
    host_error(self, node, false, text.at);
}

void host_remark(struct host *self, uint8_t node, enum host_remark remark) {
    static const char *const texts[] = {
        [REMARK_JOINED] = "writes two messages on one line: do two threads print at once?",
        [REMARK_SERVICE] = "asks a service of Maelstrom that is not here, and gets an error",
        [REMARK_RESIGN] = "is not asked to hand over: Maelstrom has no message for that",
    };
    struct command note = { .kind = COMMAND_NOTE };
    struct text text = text_in(note.note, sizeof note.note);
    if (self->lockstep || (self->remarks >> remark & 1) != 0) return;
    self->remarks |= 1u << remark;
    program_add_name(&self->header, node, &text);
    text_addf(&text, " %s", texts[remark]);
    ring_command(&self->sim.ring, &note);
}

void host_complain_of(struct host *self, uint8_t node, const struct spoken *spoken,
                      const char *wrong) {
    if (spoken->body == NULL) {
        host_complain(self, node, MISTAKE_LINE, ": line %u on stdout %s", self->node[node].heard,
                      wrong);
    } else {
        host_complain(self, node, MISTAKE_FIELD, ": %s", wrong);
    }
}

void host_say_extra(struct host *self, uint8_t node) {
    host_complain(self, node, MISTAKE_EXTRA,
                  " goes on after a \"state\": each answer ends with exactly one");
}

void host_pass_over_extra(struct host *self, uint8_t node) {
    const char *line;
    size_t length;
    struct spoken spoken;
    for (int i = 0; i < PROGRAM_LINES_MAX; i++) { /* a flood is its next answer */
        if (process_hear(&self->node[node].process, &line, &length) != PROCESS_LINE) return;
        struct text wrong = text_local(EVENT_TEXT_BYTES);
        self->node[node].heard++;
        if (!spoken_read(&self->header, line, length, &spoken, &wrong))
            host_complain_of(self, node, &spoken, wrong.at);
        else if (spoken.body != NULL) host_say_extra(self, node);
    }
}

void host_ended(struct host *self, uint8_t node) {
    struct text end = text_local(EVENT_TEXT_BYTES);
    process_say_end(&self->node[node].process, &end);
    host_ended_with(self, node, end.at);
}

void host_ended_with(struct host *self, uint8_t node, const char *end) {
    struct text text = text_local(EVENT_TEXT_BYTES);
    program_add_name(&self->header, node, &text);
    text_add(&text, " ended by itself ");
    if (text_equal(end, self->end)) text_add(&text, "in the same way");
    else text_addf(&text, "with %s", end);
    text_copy(self->end, sizeof self->end, end);
    host_error(self, node, true, text.at);
    host_kill(self, node, true);
}
