/* Reports in JUnit's XML: one suite with its counts and its time, and a case for each test. */
#include "report/junit.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"

/* Prints `markup` as it is, and then `text` with XML's special characters escaped. */
static void junit_print(FILE *out, const char *markup, const char *text) {
    static const char special[] = "<>&\"";
    static const char *const entities[] = { "lt", "gt", "amp", "quot" };
    print_lines(out, markup);

    while (*text != '\0') {
        const char *found = strchr(special, *text);
        if (found != NULL)
            print(out, "&%s;", entities[found - special]);
        text += found != NULL ? 1 : print_character(out, text);
    }
}

/* Prints the attribute `time`, which is in seconds. */
static void print_time(FILE *out, int64_t us) {
    print(out, " time=\"%" PRId64 ".%06" PRId64 "\"", us / US_PER_S, us % US_PER_S);
}

/* Prints what comes before the cases.  The counts are left out if they are not known yet. */
static void print_head(const struct junit *self, bool knows_counts) {
    const uint64_t *count = self->count;
    junit_print(self->out, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"",
                self->suite);
    fputc('"', self->out);

    if (knows_counts) {
        print(self->out,
              " tests=\"%" PRIu64 "\" failures=\"%" PRIu64 "\" errors=\"%" PRIu64
              "\" skipped=\"%" PRIu64 "\"",
              count[JUNIT_PASSED] + count[JUNIT_FAILED] + count[JUNIT_ERROR] + count[JUNIT_SKIPPED],
              count[JUNIT_FAILED], count[JUNIT_ERROR], count[JUNIT_SKIPPED]);
        print_time(self->out, self->time_us);
    }

    fputs(">\n", self->out);
}

void junit_begin(struct junit *self, FILE *out, const char *suite) {
    *self = (struct junit){ .out = out, .suite = suite };
    self->cases = open_memstream(&self->buffer, &self->bytes);
    if (self->cases != NULL)
        return;

    /* Without memory the cases are written at once, and the reader has to count them. */
    self->cases = out;
    print_head(self, false);
    output_lacks_memory();
}

/* Closes the element that is open within a case, if there is one. */
static void close_element(struct junit *self) {
    if (self->element != NULL)
        print(self->cases, "</%s>\n", self->element);
    self->element = NULL;
}

void junit_end_case(struct junit *self) {
    close_element(self);
    if (self->is_in_case)
        fputs("  </testcase>\n", self->cases);
    self->is_in_case = false;
}

void junit_case(struct junit *self, const char *name, int64_t time_us, enum junit_result result,
                const char *message) {
    static const char *const elements[JUNIT_RESULTS] = { NULL, "failure", "error", "skipped" };
    junit_end_case(self);
    self->count[result]++;
    self->time_us += time_max(time_us, 0);
    self->is_in_case = true;

    junit_print(self->cases, "  <testcase classname=\"ringleader\" name=\"", name);
    fputc('"', self->cases);
    if (time_us != JUNIT_UNTIMED)
        print_time(self->cases, time_us);
    fputs(">\n", self->cases);
    self->element = elements[result];
    if (self->element == NULL)
        return;

    junit_print(self->cases, text_temp("    <%s message=\"", self->element), message);
    fputs("\">", self->cases);
}

void junit_line(struct junit *self, const char *line) {
    if (self->element == NULL) {
        self->element = "system-out";
        fputs("    <system-out>", self->cases);
    }

    junit_print(self->cases, "", line);
    fputc('\n', self->cases);
}

void junit_output(struct junit *self, const char *line) {
    if (self->element != NULL && !text_equal(self->element, "system-out"))
        close_element(self);
    junit_line(self, line);
}

void junit_end(struct junit *self) {
    junit_end_case(self);
    if (self->cases != self->out) {
        fclose(self->cases);
        print_head(self, true);
        if (self->buffer != NULL)
            print_lines(self->out, self->buffer);
        else
            output_lacks_memory();
        free(self->buffer);
    }

    fputs("</testsuite>\n", self->out);
}
