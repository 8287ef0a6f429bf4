/* Allocation that cannot fail.  If memory runs out, the program ends, so callers check nothing.
 * Release the memory with free(). */
#pragma once

#include <stddef.h>
#include <stdio.h>

/* Ends the program with a message and EXIT_ENVIRONMENT, from any thread.  It first restores the
 * terminal and flushes stdout.  A trace is flushed after each event, and is left without a verdict.
 * The exit makes the launcher's guard kill the nodes and remove their files (program/launcher.h).
 * Call this directly only when a library reports that its own allocation failed. */
[[noreturn]] void out_of_memory(void);
/* Sets the function with which out_of_memory() restores the terminal.  A forked child does not call
 * it.  Set it before any thread starts. */
void memory_set_terminal_restorer(void (*restore)(void));

/* Returns `memory`, the result of a library's allocation, unless it is NULL. */
[[gnu::returns_nonnull]] void *memory_check(void *memory);

/* Like the standard functions.  They also return memory for a size of 0. */
[[gnu::returns_nonnull, gnu::malloc]] void *xmalloc(size_t bytes);
[[gnu::returns_nonnull, gnu::malloc]] void *xcalloc(size_t count, size_t bytes);
[[gnu::returns_nonnull]] void *xrealloc(void *old, size_t bytes);
[[gnu::returns_nonnull, gnu::malloc]] char *xstrdup(const char *string);
[[gnu::returns_nonnull, gnu::malloc]] char *xstrndup(const char *string, size_t bytes_max);

/* A stream that writes to memory.  Do not copy or move it while it is open. */
struct memory_stream {
    FILE *file;
    char *text;   /* after closing: the NUL-terminated output, which the caller frees */
    size_t bytes; /* its length */
};

/* Opens the stream, and returns self->file. */
FILE *memory_stream_open(struct memory_stream *self);
/* Returns the number of bytes written so far. */
size_t memory_stream_flush(struct memory_stream *self);
/* Closes the stream, and returns self->text. */
[[gnu::returns_nonnull]] char *memory_stream_close(struct memory_stream *self);
