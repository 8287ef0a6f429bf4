/* The transcript of one incarnation of a node: each line sent to its program, with the response. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "runtime/program/response.h"
#include "runtime/program/process.h"
#include "runtime/threads/buffer.h"

/* Zero-initialize.  Recording stops at a size limit. */
struct transcript {
    struct buffer text;  /* lines and responses, alternating */
    struct buffer steps; /* their lengths */
    bool is_full;
};

/* These append an input line and its response.  A line that the program ignored has no response. */
void transcript_add_line(struct transcript *self, const char *line, size_t length);
void transcript_add_response(struct transcript *self, const struct response *response);

enum replay_result {
    REPLAY_SAME,
    REPLAY_DIFFERS, /* also if the process exits or hangs */
    REPLAY_UNKNOWN, /* after a signal, or on a busy machine */
};

/* Sends the recorded lines to `process` and compares its responses byte for byte.  timeout_ns
 * applies to each response. */
enum replay_result transcript_replay(const struct transcript *self, struct process *process,
                                     int64_t timeout_ns);

/* Frees the transcript and leaves it empty. */
void transcript_free(struct transcript *self);
