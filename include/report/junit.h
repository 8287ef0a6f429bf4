/* Reports in JUnit's XML.  The head has the counts, so the cases are collected until the end.
 *
 *     struct junit junit;
 *     junit_begin(&junit, stdout, "ringleader run");
 *     junit_case(&junit, "leader-dies", time_us, JUNIT_FAILED, "3 of 9 acknowledged writes lost");
 *     junit_line(&junit, "a line that explains the failure");
 *     junit_output(&junit, "failover 2.5 s");
 *     junit_end(&junit);
 *
 * All strings are escaped, and none is kept.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#define JUNIT_UNTIMED INT64_C(-1)

enum junit_result {
    JUNIT_PASSED,
    JUNIT_FAILED,  /* what is under test is at fault */
    JUNIT_ERROR,   /* the test could not tell */
    JUNIT_SKIPPED, /* it was not run */
    JUNIT_RESULTS
};

struct junit {
    FILE *out;         /* borrowed */
    const char *suite; /* borrowed */
    FILE *cases;       /* writes to `buffer`; without memory for that it is `out` */
    char *buffer;
    size_t bytes;
    uint64_t count[JUNIT_RESULTS];
    int64_t time_us; /* the sum of the cases; the caller may set it before junit_end() */
    bool is_in_case;
    const char *element; /* the open element within the case, or NULL */
};

/* Begins a report with one suite.  *self must stay where it is until junit_end(). */
void junit_begin(struct junit *self, FILE *out, const char *suite);
/* Adds a case that took time_us, or JUNIT_UNTIMED.  `message` says in one line why it did not pass;
 * it is ignored if it passed. */
void junit_case(struct junit *self, const char *name, int64_t time_us, enum junit_result result,
                const char *message);
/* Adds a line to the explanation of the last case, or to its output if it passed or has some. */
void junit_line(struct junit *self, const char *line);
/* Adds a line to the output of the last case. */
void junit_output(struct junit *self, const char *line);
/* Ends the last case, so that what is written to self->cases next is about the whole suite. */
void junit_end_case(struct junit *self);
/* Writes the report, and frees what was collected. */
void junit_end(struct junit *self);
