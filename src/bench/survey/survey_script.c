/* Writes the text of a row's scenario, and parses it. */
#include "bench/survey/survey_script.h"

#include <string.h>

#include "bench/survey/survey_faults.h"
#include "core/base/require.h"
#include "runtime/session/catalog.h"

#define EXPECT_SUCCESSOR "expect leader in others within 20P\n"
#define LAST_STEP "expect leader within 20P\ncrash leader\n" EXPECT_SUCCESSOR "+1P end"

static void parse(const char *script, struct scenario *out) {
    struct statement_error error;
    ENSURE(scenario_parse(script, strlen(script), "survey", out, &error, 1) == 0);
}

void survey_script_add(const char *statements, int64_t after_us, struct text *out) {
    for (const char *at = statements, *end = at + strlen(at); at < end; after_us = 0) {
        size_t length;
        const char *line = text_next_line(&at, end, &length);
        if (line[0] != '+')
            text_addf(out, "+%lldus ", (long long)after_us);
        text_addf(out, "%.*s\n", (int)length, line);
    }
}

/* Without clients, the expectations about their writes are left out. */
static void add_built_in(const char *scenario, bool has_clients, struct text *out) {
    for (const char *at = scenario, *end = at + strlen(at); at < end;) {
        size_t length;
        const char *line = text_next_line(&at, end, &length);
        const bool needs_clients = text_find(line, length, "expect writes") >= 0 ||
                                   text_find(line, length, "expect nothing lost") >= 0;
        if (has_clients || !needs_clients)
            text_addf(out, "%.*s\n", (int)length, line);
    }
}

static void add_fault(const struct survey_row *row, struct text *out) {
    const struct fault_form *fault = row->plan.fault;
    if (fault->survey->course == COURSE_ROLLING) {
        survey_script_add("note the restarts begin", SURVEY_BEFORE_US, out);
        add_built_in(catalog_scenario(fault->name)->bytes, row->plan.has_clients, out);
        return;
    }

    const struct survey_link_end *end = row->link.end;
    const struct form_words link = { .from = node_name(end[0].node), .to = node_name(end[1].node) };
    struct text statements = text_local(SURVEY_STATEMENTS_BYTES);
    survey_fault_add_beginning(fault, link, &statements);
    survey_script_add(statements.data, SURVEY_BEFORE_US, out);
}

/* Does the fault leave the leader down, so that another node has to take over? */
static bool stops_leader(const struct fault_survey *fault) {
    return fault->proof == IMPACT_NODES_STOPPED && fault->course == COURSE_FIXED &&
           fault->target == NULL;
}

/* A node that returned would reset the connections on which the application hangs, or hide that
 * no other can take over. */
static void add_repair(const struct survey_row *row, struct text *out) {
    const char *repair = survey_fault_repair(row->plan.fault);
    struct text statements = text_local(SURVEY_SCRIPT_BYTES);
    if (row->plan.must_fail_over && stops_leader(row->plan.fault->survey))
        text_add(&statements, EXPECT_SUCCESSOR);
    if (row->plan.has_app && strstr(repair, "revive") != NULL)
        text_add(&statements, "wait app settled\n");

    text_add(&statements, repair);
    survey_script_add(statements.data, row->plan.times.for_us, out);
}

void survey_script_of_row(const struct survey_row *row, struct scenario *out) {
    if (survey_row_is_of_service(row)) {
        parse(row->script[0] != '\0' ? row->script : "+0s end\n", out);
        return;
    }

    /* What has no repair is watched for as long as a fault lasts, since its harm may come late.
     * Before a last step, the nodes get that time to rejoin. */
    const int64_t for_us = row->plan.times.for_us;
    const bool ends_soon = survey_fault_ends(row->plan.fault) && !row->plan.has_last_step;
    const int64_t watch_us = time_max(ends_soon ? 0 : for_us, SURVEY_AFTER_US);

    struct text script = text_local(SURVEY_SCRIPT_BYTES);
    add_fault(row, &script);
    add_repair(row, &script);
    survey_script_add(row->plan.has_last_step ? LAST_STEP : "end", watch_us, &script);

    parse(script.data, out);
    out->is_built_in = true; /* so --set patience ends its waits */
}

void survey_script_of_statements(const char *statements, struct scenario *out) {
    struct text script = text_local(SURVEY_SCRIPT_BYTES);
    survey_script_add(statements, 0, &script);
    parse(script.data, out);
}
