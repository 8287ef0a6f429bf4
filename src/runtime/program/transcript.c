/* Records a transcript and replays it to another process. */
#include "runtime/program/transcript.h"

#include <stdlib.h>
#include <string.h>

#include "runtime/program/response.h"
#include "runtime/program/process.h"
#include "runtime/threads/buffer.h"

enum { TRANSCRIPT_BYTES_MAX = 1 << 20 };

struct transcript_step {
    size_t line_bytes, response_bytes;
};

static struct transcript_step *step_at(const struct transcript *self, size_t index) {
    return (struct transcript_step *)self->steps.data + index;
}

static size_t count_steps(const struct transcript *self) {
    return self->steps.end / sizeof(struct transcript_step);
}

void transcript_add_line(struct transcript *self, const char *line, size_t length) {
    const struct transcript_step step = { .line_bytes = length };
    self->is_full |= self->text.end > TRANSCRIPT_BYTES_MAX;
    if (self->is_full)
        return;

    buffer_add(&self->text, line, length);
    buffer_add(&self->steps, &step, sizeof step);
}

void transcript_add_response(struct transcript *self, const struct response *response) {
    if (self->is_full)
        return;

    buffer_add(&self->text, response->lines.data, response->lines.end);
    step_at(self, count_steps(self) - 1)->response_bytes = response->lines.end;
}

static enum replay_result expect_response(struct process *process, const char *expected,
                                          size_t bytes, int64_t timeout_ns) {
    struct response actual = { .line_count = 0 };
    const enum response_status status = response_read(&actual, process, timeout_ns);
    const bool is_same = status == RESPONSE_COMPLETE && actual.lines.end == bytes &&
                         memcmp(actual.lines.data, expected, bytes) == 0;
    response_free(&actual);

    if (is_same)
        return REPLAY_SAME;
    if (status == RESPONSE_CPU_STARVED || response_is_cancelled(process))
        return REPLAY_UNKNOWN;
    return REPLAY_DIFFERS;
}

enum replay_result transcript_replay(const struct transcript *self, struct process *process,
                                     int64_t timeout_ns) {
    const char *line = self->text.data;
    enum replay_result result = REPLAY_SAME;

    for (size_t i = 0; i < count_steps(self) && result == REPLAY_SAME; i++) {
        const struct transcript_step *step = step_at(self, i);
        if (!process_write_line(process, line, step->line_bytes))
            return REPLAY_UNKNOWN;

        if (step->response_bytes > 0)
            result =
                expect_response(process, line + step->line_bytes, step->response_bytes, timeout_ns);
        line += step->line_bytes + step->response_bytes;
    }

    return result;
}

void transcript_free(struct transcript *self) {
    free(self->text.data);
    free(self->steps.data);
    *self = (struct transcript){ .is_full = false };
}
