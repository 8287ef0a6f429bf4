/* The bytes that wait for the terminal.
 *
 * A terminal may take no output for hours, when its connection hangs or its window is stopped, and
 * curses would block that long.  So curses writes into a file in memory, which takes a frame of any
 * size at once.  That file is the queue: the terminal gets from it as much as it will take. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

#include "core/base/error.h"

/* Creates the empty queue.  Fails with ERR_NO_FD, or with ERR_NO_TERMINAL if the limit on file
 * sizes could cut a frame. */
enum err output_queue_open(struct err_info *info);
/* Does nothing if the queue is not open. */
void output_queue_close(void);

/* The file for curses to write to.  It stays the queue's. */
FILE *output_queue_file(void);
/* Appends bytes behind those that curses has written. */
void output_queue_add(const char *bytes);
/* Drops all that has not been sent. */
void output_queue_clear(void);
/* Empties the queue into a string instead of the terminal.  False: `size` bytes are too few. */
bool output_queue_drain(char *string, size_t size);

/* Calls write() on `fd` at most once, so that signals are seen even where that can block.  If the
 * terminal is gone, the bytes are dropped: reading a key will report it. */
void output_queue_send(int fd);
/* Are bytes left from output_queue_send(), or added since?  It does not see what curses has written
 * since, so send after each frame. */
bool output_queue_is_waiting(void);
