/* A label is a name that somebody has put before each line, in no fixed format: `NAME - `, `NAME:`,
 * `[NAME] `, or just `NAME `.  It may name a node, but also a program or a thread, so it counts
 * only if a file has several. */
#pragma once

#include <stddef.h>

#include "logs/read/slice.h"

struct log;
struct pool;

struct label {
    struct slice name; /* empty if there is no label */
    const char *end;   /* of the label and its separator */
    bool is_thread;    /* such as "[main]"; the other labels of that log are then threads, too */
};

/* Returns true for a severity level such as "WARN" or "E". */
bool label_is_level(struct slice word);

/* Parses the label at the start of the NUL-terminated `line`.  `timestamp` is the start of the
 * line's first timestamp, or NULL if that is unknown. */
struct label label_parse(const char *line, const char *timestamp);

/* Makes labels the sources of their logs wherever they tell nodes apart, and clears the others.
 * The logs of a file must be adjacent. */
void label_name_sources(struct log *logs, size_t count, struct pool *names);
