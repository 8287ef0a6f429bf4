/* The words of all rule files that help to find the writer of a line, before any rule is tried. */
#pragma once

enum { VOCABULARY_BYTES = 4096 };

/* Both are lists for slice_among(). */
struct vocabulary {
    char programs[VOCABULARY_BYTES];    /* the names of the systems, `= reads` and `= programs` */
    char writer_keys[VOCABULARY_BYTES]; /* `= writer in` */
};
