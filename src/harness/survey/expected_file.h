/* The file of `survey --expected`, which lists the accepted failures and the limits of each row:
 *
 *     partition   lost-writes<=60  downtime<=10s    # replication is asynchronous
 *     wipe        lost-writes
 *     clock-back  skip
 *
 * The names are those of survey_checks.h; assets/manual/ci.md has the rules.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "harness/survey/survey_checks.h"
#include "harness/survey/survey_faults.h"
#include "harness/survey/survey_links.h"
#include "core/base/text.h"
#include "core/trace/header.h"

#define EXPECTED_NO_LIMIT INT64_MAX
enum {
    EXPECTED_FILE_BYTES = 1 << 16,
    EXPECTED_ROWS_MAX = SURVEY_FAULTS_MAX + SURVEY_LINKS_MAX,
};

struct expected_row {
    struct short_text name;
    bool is_skipped;
    uint32_t checks; /* the set that the line names */
    /* For each member of `checks`: microseconds, a count, or EXPECTED_NO_LIMIT. */
    int64_t limits[SURVEY_CHECK_COUNT];

    /* Where the row is in the file; all are 0 if it is not there.  The offsets into `text` are
     * those of its name, of its first term, and of the end of its last word. */
    uint32_t line;
    size_t name_at, terms_at, end_at;
};

struct expected_file {
    const char *path; /* borrowed, as is `header` */
    const struct trace_header *header;
    char text[EXPECTED_FILE_BYTES + 1];
    int row_count;
    struct expected_row rows[EXPECTED_ROWS_MAX]; /* in the order of their lines */
};

/* Reads the file for a survey of `header`.  If is_for_update is set, the file must be replaceable,
 * and is taken as empty if it does not exist.  Returns EXIT_PASS, or prints all errors with their
 * positions and returns an exit code. */
int expected_file_read(struct expected_file *self, const char *path,
                       const struct trace_header *header, bool is_for_update);

/* Returns the row's line, or one without any terms if the file has none. */
struct expected_row expected_file_find(const struct expected_file *self, const char *name);

/* Returns the kinds of failure that the row accepts.  A limit of 0 accepts nothing. */
uint32_t expected_row_accepted(const struct expected_row *self);
/* Appends the row's terms as they are written in the file. */
void expected_row_format_terms(const struct expected_row *self, struct text *out);
