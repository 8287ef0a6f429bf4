/* Writes the text of a row's scenario, and parses it. */
#include "bench/survey/survey_script.h"

#include <stdlib.h>
#include <string.h>

#include "bench/survey/survey.h"
#include "bench/survey/survey_faults.h"
#include "bench/survey/survey_links.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/timers.h"
#include "core/scenario/scenario.h"
#include "core/trace/header.h"
#include "runtime/session/catalog.h"
#include "systems/subject/trace/setup.h"

enum { SCRIPT_BYTES = 4096 };

static void parse(const struct text *text, const char *name, struct scenario *out) {
    struct statement_error error;

    /* Our own text has no errors. */
    ENSURE(scenario_parse(text->data, text->length, name, out, &error, 1) == 0);
}

/* Adds statements, of which the first comes after_us after the line above.  The others follow at
 * once, unless they begin with a time of their own. */
static void add_lines(const char *lines, int64_t after_us, struct text *out) {
    for (const char *at = lines, *end = at + strlen(at); at < end; after_us = 0) {
        size_t length;
        const char *line = text_next_line(&at, end, &length);
        if (line[0] != '+')
            text_addf(out, "+%lldus ", (long long)after_us);
        text_addf(out, "%.*s\n", (int)length, line);
    }
}

/* Adds what begins the fault of a row. */
static void add_fault(const struct survey_row *row, struct text *out) {
    const struct survey_link_end *end = row->link.end;
    if (row->fault->course == COURSE_EACH_LINK) {
        add_lines(text_temp("cut %s %s", node_name(end[0].node), node_name(end[1].node)),
                  SURVEY_BEFORE_US, out);
    } else if (row->fault->course == COURSE_ROLLING) {
        add_lines("note the restarts begin", SURVEY_BEFORE_US, out);
        text_add(out, catalog_scenario(row->fault->name)->bytes);
    } else {
        add_lines(row->fault->begin, SURVEY_BEFORE_US, out);
    }
}

void survey_script_of_row(const struct survey *survey, const struct survey_row *row,
                          struct scenario *out) {
    const struct survey_fault *fault = row->fault;
    struct text text = text_local(SCRIPT_BYTES);
    add_fault(row, &text);
    add_lines(fault->end, survey->fault_us, &text);

    /* What has no repair is watched for as long as a fault lasts, since its harm may come late. */
    add_lines("end",
              survey_fault_ends(fault) ? SURVEY_AFTER_US
                                       : time_max(survey->fault_us, SURVEY_AFTER_US),
              &text);

    parse(&text, fault->name, out);
    out->is_built_in = true; /* so --patience ends its waits */
}

int64_t survey_script_expected_us(const struct survey *survey, const struct survey_row *row) {
    const struct trace_header *header = &survey->header;
    int64_t us = 0;
    if (survey_is_of_service(survey))
        return 0;

    struct scenario *scenario = calloc(1, sizeof *scenario);
    if (scenario == NULL)
        return 0;

    survey_script_of_row(survey, row, scenario);
    for (int i = 0; i < scenario->count; i++)
        us = time_plus(us, timers_duration_us(&header->elect.timers, scenario->line[i].time));
    free(scenario);

    /* Its lines wait for as long as the restarts take, which is a guess. */
    if (row->fault->course == COURSE_ROLLING)
        us += system_setup(header)->failover_us + header->elect.nodes * SURVEY_CALM_US;
    return us;
}

void survey_script_of_lines(const char *lines, const char *name, struct scenario *out) {
    struct text text = text_local(SCRIPT_BYTES);
    add_lines(lines, 0, &text);
    parse(&text, name, out);
}
