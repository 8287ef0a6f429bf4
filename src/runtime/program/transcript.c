/* Records a life, and plays it to another process. */
#include "runtime/program/transcript.h"

#include <stdlib.h>
#include <string.h>

#include "runtime/program/response.h"
#include "runtime/program/process.h"
#include "runtime/threads/buffer.h"

enum { LIFE_BYTES_MAX = 1 << 20 };

struct life_step {
    size_t line_bytes, answer_bytes;
};

static struct life_step *step_at(const struct life *self, size_t index) {
    return (struct life_step *)(void *)self->steps.data + index;
}

static size_t count_steps(const struct life *self) {
    return self->steps.end / sizeof(struct life_step);
}

void life_add_line(struct life *self, const char *line, size_t length) {
    const struct life_step step = { .line_bytes = length };
    self->is_full = self->is_full || self->text.end > LIFE_BYTES_MAX ||
                    !buffer_add(&self->text, line, length) ||
                    !buffer_add(&self->steps, &step, sizeof step);
}

void life_add_answer(struct life *self, const struct answer *answer) {
    if (self->is_full)
        return;

    self->is_full = !buffer_add(&self->text, answer->lines.data, answer->lines.end);
    if (self->is_full)
        self->steps.end -= sizeof(struct life_step);
    else
        step_at(self, count_steps(self) - 1)->answer_bytes = answer->lines.end;
}

static enum replay_end expect_answer(struct process *process, const char *expected, size_t bytes,
                                     int64_t timeout_ns) {
    struct answer got = { .count = 0 };
    const enum answer_end end = answer_read(&got, process, timeout_ns);
    const bool is_same = end == ANSWER_WHOLE && got.lines.end == bytes &&
                         memcmp(got.lines.data, expected, bytes) == 0;
    answer_free(&got);

    if (is_same)
        return REPLAY_SAME;
    if (end == ANSWER_STARVED || end == ANSWER_NO_MEMORY || answer_is_unwanted(process))
        return REPLAY_UNKNOWN;
    return REPLAY_DIFFERS;
}

enum replay_end life_replay(const struct life *self, struct process *process, int64_t timeout_ns) {
    const char *line = self->text.data;
    enum replay_end end = REPLAY_SAME;

    for (size_t i = 0; i < count_steps(self) && end == REPLAY_SAME; i++) {
        const struct life_step *step = step_at(self, i);
        if (!process_write_line(process, line, step->line_bytes))
            return REPLAY_UNKNOWN;

        if (step->answer_bytes > 0)
            end = expect_answer(process, line + step->line_bytes, step->answer_bytes, timeout_ns);
        line += step->line_bytes + step->answer_bytes;
    }

    return end;
}

void life_free(struct life *self) {
    free(self->text.data);
    free(self->steps.data);
    *self = (struct life){ .is_full = false };
}
