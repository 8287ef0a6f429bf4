/* The record of one life of a node: each line that its program got, with the answer. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "runtime/program/response.h"
#include "runtime/program/process.h"
#include "runtime/threads/buffer.h"

/* It begins as zeroes.  Of a very long life, or without memory, only the beginning is recorded. */
struct transcript {
    struct buffer text;  /* lines and answers, in turn */
    struct buffer steps; /* their lengths */
    bool is_full;
};

/* A line that the program has ignored gets no answer. */
void transcript_add_line(struct transcript *self, const char *line, size_t length);
void transcript_add_response(struct transcript *self, const struct response *response);

enum replay_result {
    REPLAY_SAME,
    REPLAY_DIFFERS, /* also if the process ends or hangs */
    REPLAY_UNKNOWN, /* after a signal, without memory, or on a machine that is too busy */
};

/* Gives a process the lines one by one, and compares its answers byte for byte.  It has timeout_ns
 * for each. */
enum replay_result transcript_replay(const struct transcript *self, struct process *process,
                                     int64_t timeout_ns);

/* Leaves an empty record. */
void transcript_free(struct transcript *self);
