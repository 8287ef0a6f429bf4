#include <stdlib.h>

#include "run.h"

struct replay {
    struct engine engine;
    struct recording recording;
    struct event event; /* the next one, if has_event */
    bool has_event;
    int64_t now_us; /* of the last event that was handed out */
    bool stopped;
};

static struct replay *of(struct engine *engine) {
    return (struct replay *)engine; /* the first member */
}

static int64_t replay_now(const struct engine *engine) {
    return ((const struct replay *)engine)->now_us;
}

static void note_progress(struct replay *self) {
    const struct lines *file = &self->recording.lines;
    if (self->recording.reader != NULL || file->file_bytes <= file->taken_bytes) return;
    self->engine.read_permille = (uint32_t)(file->taken_bytes / (file->file_bytes / 1000 + 1));
}

static enum engine_answer replay_next(struct engine *engine, int64_t until_us, bool wait,
                                      struct event *out) {
    struct replay *self = of(engine);
    if (self->stopped) return ENGINE_END;
    if (!self->has_event) {
        self->recording.hurried = !wait;
        const enum recording_answer answer =
            recording_next(&self->recording, &self->event, &engine->err, &engine->info);
        note_progress(self);
        if (answer == RECORDING_IDLE) return ENGINE_IDLE;
        if (answer == RECORDING_FAILED) return ENGINE_FAILED;
        if (answer == RECORDING_END) return ENGINE_END;
        self->has_event = true;
    }
    if (self->event.t_us > until_us) return ENGINE_TIME;
    self->has_event = false;
    *out = self->event;
    self->now_us = out->t_us;
    return ENGINE_EVENT;
}

static void replay_stop(struct engine *engine) {
    of(engine)->stopped = true;
}

static void replay_close(struct engine *engine) {
    recording_close(&of(engine)->recording);
    free(engine);
}

static const struct engine_ops replay_ops = {
    .next = replay_next,
    .now_us = replay_now,
    .stop = replay_stop,
    .close = replay_close,
};

enum err engine_replay_open(const struct options *line, struct trace_header *header,
                            struct engine **out, struct err_info *info) {
    struct replay *self = calloc(1, sizeof *self);
    *out = NULL;
    if (self == NULL) return ERR_NO_MEMORY;
    const enum err err = recording_take(&self->recording, line, info);
    if (err != ERR_NONE) {
        free(self);
        return err;
    }
    *header = self->recording.header;
    programs_from_trace(header->programs.command);
    self->engine.ops = &replay_ops;
    self->engine.fd = -1;
    const bool whole = self->recording.reader != NULL || self->recording.lines.file_bytes > 0;
    self->engine.read_permille = whole ? 1000 : 0;
    note_progress(self);
    *out = &self->engine;
    return ERR_NONE;
}
