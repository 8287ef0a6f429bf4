/* What a single word near a log line is likely to be: a level, prose, or the name of a machine. */
#pragma once

#include <stdbool.h>

#include "logs/read/slice.h"

enum { VOCABULARY_BYTES = 4096 };

/* The words of all rule files that help to find the writer of a line, before any rule is tried.
 * Both are lists for slice_among(). */
struct vocabulary {
    char programs[VOCABULARY_BYTES];    /* the names of the systems, `= reads` and `= programs` */
    char writer_keys[VOCABULARY_BYTES]; /* `= writer in` */
};

/* What people call the members of a cluster, as a list for word_among(). */
#define MACHINES "node server host member machine instance pod vm router broker "

/* Consumes the next run of letters, digits, `_`, `.` and `-` in *text, and returns it without
 * punctuation at its ends.  It is empty if there is none. */
struct slice word_next(struct slice *text);

/* As slice_among(), whatever the case of `word`.  The list is in lower case. */
bool word_among(struct slice word, const char *words);

/* Is it a level of severity, such as "WARN" or "E"? */
bool word_is_level(struct slice word);

/* Is it a word such as "the" or "since", which only a sentence has? */
bool word_is_prose(struct slice word);

/* Is it an IPv4 address? */
bool word_is_address(struct slice word);

/* Can it name a host or a container?  Levels, numbers, threads and random ids cannot. */
bool word_is_name(struct slice word);

/* Does a name look like one of a series, as "db2", "etcd-0", "srv-b" and "B" do? */
bool word_is_numbered(struct slice word);

/* Is some part of it among the `programs` of `struct vocabulary`, as in "my-etcd-0"? */
bool word_has_program(struct slice word, const char *programs);

/* Would the name fit any member, as "paste", "etcd" and "redis-server" do? */
bool word_is_generic(struct slice word, const char *programs);

/* Would it even fit any log of any program, as "paste" and "stdin" do? */
bool word_fits_any_log(struct slice word);
