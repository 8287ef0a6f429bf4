/* Buffers output for the terminal.
 *
 * A terminal may accept no output for hours, when its connection hangs or its window is stopped,
 * and curses would block that long.  So curses writes to an in-memory file, from which the terminal
 * is fed as fast as it accepts.
 */
#pragma once

#include <stddef.h>
#include <stdio.h>

#include "core/base/error.h"

/* Creates the empty queue.  Fails with ERR_NO_FD, or with ERR_NO_TERMINAL if the file size limit
 * could truncate a frame. */
enum err output_queue_open(struct err_info *info);
/* Does nothing if the queue is not open. */
void output_queue_close(void);

/* Returns the file for curses to write to.  The queue owns it. */
FILE *output_queue_file(void);
/* Appends bytes after those that curses has written. */
void output_queue_append(const char *bytes);
/* Discards all unsent bytes. */
void output_queue_clear(void);
/* Drains the queue into a string instead of the terminal.  Returns false if `size` is too small. */
bool output_queue_drain(char *string, size_t size);

/* Sends queued bytes with at most one write(), so that signals are handled even if it blocks.  If
 * the terminal is gone, drops the bytes; reading a key reports the loss. */
void output_queue_send(int fd);
/* Returns true if output_queue_send() or output_queue_append() left unsent bytes.  New output from
 * curses is not detected, so call output_queue_send() after each frame. */
bool output_queue_has_pending(void);
