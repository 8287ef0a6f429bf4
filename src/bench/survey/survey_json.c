/* Writes the JSON of one fault.  Its members are those of the worst run, so a script that knows
 * nothing of --repeat misses no harm. */
#include "bench/survey/survey_json.h"

#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "bench/survey/survey.h"
#include "bench/survey/survey_advice.h"
#include "bench/survey/survey_faults.h"
#include "bench/survey/survey_line.h"
#include "bench/survey/survey_proof.h"
#include "bench/survey/survey_trial.h"
#include "bench/survey/survey_words.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/summary.h"
#include "runtime/io/output.h"
#include "runtime/io/writer.h"
#include "systems/subject/trace/client_summary.h"
#include "systems/subject/trace/impact.h"

/* Writes a duration; TIME_NEVER, for not measured, is null. */
static void put_duration(struct writer *out, const char *key, int64_t us) {
    if (us == TIME_NEVER)
        writer_literal(out, key, "null", NULL);
    else
        writer_put(out, key, us);
}

static void put_detail(struct writer *out, const char *key, const struct survey_detail *detail) {
    writer_begin(out, key, '{');
    put_duration(out, "no_writes_us", detail->no_writes_us);
    put_duration(out, "no_leader_us", detail->no_leader_us);
    put_duration(out, "two_leaders_us", detail->two_leaders_us);
    put_duration(out, "two_writers_us", detail->two_writers_us);
    writer_end(out);
}

/* Returns who leads at the end: the "old" leader, the "next" one that was elected during the
 * fault, some "other", "none", "two", or "many" primaries that work together. */
static const char *last_leader(const struct survey_row *row) {
    if (set_count(row->leaders) > 1 && !row->ends_with_rivals)
        return "many";
    if (set_count(row->leaders) != 1)
        return set_is_empty(row->leaders) ? "none" : "two";
    if (set_has(row->leaders, row->proof.old))
        return "old";

    return set_has(row->leaders, row->next) ? "next" : "other";
}

/* Writes what the fault has touched, and what became of the old leader. */
static void put_proof(struct writer *out, const struct survey_row *row) {
    const struct survey_proof *proof = &row->proof;
    writer_put(out, "touched", (bool)(proof->impacts.count[row->fault->proof] > 0));
    writer_begin(out, "impact", '{');
    for (enum impact impact = 0; impact < IMPACT_COUNT; impact++) {
        if (proof->impacts.count[impact] > 0)
            writer_put(out, impact_names[impact], proof->impacts.count[impact]);
    }
    writer_end(out);

    writer_begin(out, "old_leader", '{');
    writer_put(out, "node", proof->old != NODE_NONE ? node_name(proof->old) : NULL);
    writer_put(out, "fate", survey_fate_key(proof->fate));
    writer_put(out, "role", proof->role);
    writer_end(out);
    if (row->fault->course != COURSE_EACH_LINK)
        return;

    struct text link = text_local(SURVEY_WORDS_BYTES);
    survey_describe_link(row, &link);
    writer_put(out, "link", link.data);
}

/* Writes the members of a measured run.  `name` tells apart the rows of one `fault`. */
static void put_row(struct writer *out, const struct survey_row *row) {
    writer_put(out, "fault", row->fault->name);
    writer_put(out, "name", row->name);
    writer_summary(out, "summary", &row->summary);
    put_duration(out, "next_leader_us", row->next_us);
    put_detail(out, "during", &row->during);
    put_detail(out, "after", &row->after);
    writer_put(out, "leader", last_leader(row));
    writer_put(out, "acknowledged", row->writes.acknowledged);
    writer_put(out, "lost", row->writes.lost);
    writer_lacks(out, &row->writes);
    writer_put(out, "read_back", row->read_back);
    writer_put(out, "gave_up", row->gave_up);
    writer_put(out, "violated", row->violated);
    writer_put(out, "remark", row->remark);
    put_proof(out, row);
}

/* Writes how long a stage of a trial lasted and what it cost, or null if it was left out. */
static void put_stage(struct writer *out, const char *key, const struct service_trial *trial,
                      enum trial_stage stage, const struct trial_takeover *takeover) {
    const struct trial_mark *from = &trial->mark[stage], *to = from + 1;
    if (stage != TRIAL_FAULT && trial_stage_us(trial, stage) == 0) {
        writer_literal(out, key, "null", NULL);
        return;
    }

    writer_begin(out, key, '{');
    writer_put(out, "length_us", trial_stage_us(trial, stage));
    writer_put(out, "downtime_us", to->downtime_us - from->downtime_us);
    writer_put(out, "split_brain_us", to->split_us - from->split_us);
    if (takeover != NULL)
        put_duration(out, "takeover_us", takeover->took_us);
    writer_end(out);
}

/* Writes the members of a measured run of a service. */
static void put_trial(struct writer *out, const struct survey_row *row) {
    const struct service_trial *trial = &row->trial;
    struct text remark = text_local(SURVEY_WORDS_BYTES);
    survey_describe_remark(row, &remark);

    writer_put(out, "fault", row->name);
    writer_put(out, "name", row->name);
    writer_put(out, "verdict", survey_cell(row, SURVEY_VERDICT).data);
    writer_put(out, "failure", advice_failure_key(trial->failure));
    writer_summary(out, "summary", &row->summary);
    put_stage(out, "during", trial, TRIAL_FAULT, &trial->failover);
    put_stage(out, "after", trial, TRIAL_RECOVERY, NULL);
    put_stage(out, "last_step", trial, TRIAL_LAST_STEP, &trial->last_step);
    writer_put(out, "two_took_over", trial->has_two_successors);
    writer_put(out, "split_brain_goes_on", row->summary.goes_on[SUMMARY_SPLIT_BRAIN]);
    writer_put(out, "proves_little", advice_proves_little(trial));
    writer_put(out, "violated", row->violated);
    writer_put(out, "remark", remark.data);
    put_proof(out, row);
}

static void put_cells(struct writer *out, const char *key, const struct survey *survey,
                      const struct short_text cells[]) {
    writer_begin(out, key, '{');
    for (int column = 0; column < SURVEY_VERDICT; column++) {
        if (survey_has_column(survey, column))
            writer_put(out, survey_heading(column), cells[column].data);
    }
    writer_end(out);
}

/* Writes the numbers of each run that was measured. */
static void put_runs(struct writer *out, const struct survey_row runs[], int count) {
    writer_begin(out, "runs", '[');
    for (const struct survey_row *run = runs; run < runs + count; run++) {
        if (run->status != SURVEY_MEASURED)
            continue;

        writer_begin(out, NULL, '{');
        writer_summary(out, "summary", &run->summary);
        if (!survey_row_is_of_service(run))
            writer_put(out, "leader", last_leader(run));
        writer_put(out, "violated", run->violated);
        writer_end(out);
    }
    writer_end(out);
}

void survey_json_of_line(struct survey_line *line, const struct survey *survey,
                         const struct survey_row *worst, const struct survey_row runs[],
                         int count) {
    struct writer out = { .out = fmemopen(line->json, sizeof line->json - 1, "w"), .json = true };
    if (out.out == NULL) {
        text_copy(line->json, sizeof line->json, "{}");
        output_lacks_memory();
        return;
    }

    writer_begin(&out, NULL, '{');
    if (survey_row_is_of_service(worst))
        put_trial(&out, worst);
    else
        put_row(&out, worst);

    put_cells(&out, "cells", survey, line->median);
    if (count > 1) {
        put_cells(&out, "worst_cells", survey, line->worst);
        put_runs(&out, runs, count);
    }

    writer_end(&out);
    if (fclose(out.out) != 0)
        output_lacks_memory();
    line->json[strcspn(line->json, "\n")] = '\0';
}
