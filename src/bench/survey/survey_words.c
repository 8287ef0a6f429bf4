/* Puts the results of `survey` into words.  Nothing is measured or printed here. */
#include "bench/survey/survey_words.h"

#include <ctype.h>
#include <stdint.h>

#include "bench/survey/survey.h"
#include "bench/survey/survey_advice.h"
#include "bench/survey/survey_faults.h"
#include "bench/survey/survey_line.h"
#include "bench/survey/survey_links.h"
#include "bench/survey/survey_proof.h"
#include "bench/survey/survey_trial.h"
#include "core/base/calendar.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/judge/verdict.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/client_summary.h"
#include "systems/subject/trace/impact.h"
#include "systems/subject/trace/setup.h"

#define VOID_VERDICT "SKIP"

/* ---- the table -------------------------------------------------------------------------- */

void survey_describe_system(const struct survey *self, struct text *out) {
    /* The user's own service has only its command. */
    text_addf(out, "%s", self->header.programs.command);
    if (system_setup(&self->header)->system[0] != '\0')
        text_add(out, survey_is_of_service(self) ? ", with its lock in " : ": ");
    header_add_system(&self->header, out);
}

/* Appends how the rows of a service are run. */
static void describe_trials(const struct survey *self, struct text *out) {
    const int store_nodes = system_setup(&self->header)->store_nodes;
    text_addf(out, ". Each fault strikes %d fresh copies", self->header.elect.nodes - store_nodes);
    if (store_nodes > 1)
        text_addf(out, " with a store of %d nodes", store_nodes);

    if (self->times.for_us > 0)
        text_addf(out, ", and lasts %s.", short_seconds(self->times.for_us).data);
    else
        text_add(out, ", and lasts until the lock has had time to move.");
    text_add(out, " In a last step the copy that works is crashed, and one other must take over.");
}

void survey_describe_method(const struct survey *self, struct text *out) {
    text_add(out, "Measured on ");
    calendar_add_date(out, self->day_us, DATE_WITH_YEAR);
    if (survey_is_of_service(self))
        describe_trials(self, out);
    else
        text_addf(out, ". Each fault lasts %s, on a fresh cluster of %d nodes.",
                  short_seconds(self->fault_us).data, self->header.elect.nodes);

    if (self->repeats > 1)
        text_addf(
            out,
            " Each is run %d times. The table has the median of each column, and then the worst.",
            self->repeats);
    if (self->shard > 0)
        text_addf(out, " This is shard %d of %d.", self->shard, self->shards);
}

bool survey_has_column(const struct survey *self, int column) {
    return column < SUMMARY_TIMES || (column == SUMMARY_LOST_WRITES) != survey_is_of_service(self);
}

const char *survey_heading(int column) {
    if (column >= SUMMARY_NUMBERS)
        return column == SURVEY_LAST_STEP ? "last step" : "verdict";
    return column == SUMMARY_FAILOVER ? "failover time" : summary_info[column].name;
}

struct short_text survey_cell(const struct survey_row *row, int column) {
    if (column == SURVEY_VERDICT && survey_row_is_void(row))
        return short_format(VOID_VERDICT);
    if (column == SURVEY_VERDICT)
        return short_format("%s", verdict_word(survey_row_verdict(row)));
    if (row->status != SURVEY_MEASURED)
        return short_format("-");

    return column == SURVEY_LAST_STEP ? advice_last_step_cell(&row->trial)
                                      : summary_cell(&row->summary, (enum summary_number)column);
}

void survey_describe_link(const struct survey_row *row, struct text *out) {
    const struct survey_link_end *end = row->link.end;
    text_addf(out, "%s (%s) and %s (%s)", node_name(end[0].node), end[0].part,
              node_name(end[1].node), end[1].part);
}

/* Returns the words for the moment of survey_row_origin_us(). */
static const char *origin_words(const struct survey_fault *fault) {
    if (fault->course == COURSE_ROLLING)
        return "the first shutdown";
    return survey_fault_is_repaired(fault) ? "the repair" : "the fault";
}

void survey_describe_proof(const struct survey_row *row, struct text *out) {
    const enum impact proof = row->fault->proof;
    if (row->status != SURVEY_MEASURED)
        return;

    if (row->fault->course == COURSE_EACH_LINK) {
        text_add(out, "Between ");
        survey_describe_link(row, out);
        text_add(out, ": ");
    }

    if (row->proof.impacts.count[proof] > 0) {
        impacts_describe(&row->proof.impacts, out);
    } else {
        impact_describe(proof, 0, out);
        text_add(out, ", so the fault touched nothing");
    }
    text_add_char(out, '.');

    if (row->proof.fate != FATE_UNKNOWN)
        text_add_char(out, ' ');
    const char *noun = row->has_many_leaders ? "primary" : "leader";
    survey_proof_describe_fate(&row->proof, survey_row_is_of_service(row) ? "holder" : noun,
                               origin_words(row->fault), survey_row_origin_us(row), out);
}

/* A busy machine has its mark in the cells, and would bury the advice if each row told of it. */
static void describe_advice(const struct survey_row *row, struct text *out) {
    advice_describe(&row->trial, out);
    if (row->is_in_doubt)
        text_add(out, " But the machine was busy, which can explain it. Repeat it on a quiet one.");
}

void survey_describe_remark(const struct survey_row *row, struct text *out) {
    if (survey_row_is_of_service(row) && row->status == SURVEY_MEASURED) {
        if (!survey_row_is_void(row))
            describe_advice(row, out);
        return;
    }

    const size_t length = out->length;
    if (client_summary(&row->summary)->stale_reads > 0) {
        summary_describe_stale(&row->summary, out);
        text_add(out, row->remark[0] != '\0' ? ". " : ".");
    }

    if (row->remark[0] != '\0')
        text_addf(out, "%s: %s.", row->status == SURVEY_FAILED ? "Not measured" : "Note",
                  row->remark);

    if (row->summary.machine_busy || row->is_in_doubt)
        text_add(out, out->length > length ? " " : "");
    if (row->summary.machine_busy)
        summary_describe_busy(&row->summary, out);
    else if (row->is_in_doubt)
        text_add(out, "The machine was busy. Repeat it on a quiet machine.");
}

/* ---- the details ------------------------------------------------------------------------ */

/* Appends a list of what went wrong within a phase, and for how long. */
static void describe_detail(const struct survey_row *row, const struct survey_detail *detail,
                            struct text *out) {
    const struct {
        int64_t us;
        const char *words;
    } all[] = {
        { detail->no_writes_us, "no write succeeded" },
        { detail->no_leader_us, "no node led" },
        { detail->two_leaders_us, survey_row_rivals(row) },
        { detail->two_writers_us, "two leaders acknowledged writes" },
    };
    size_t shown[COUNT_OF(all)];
    int count = 0;
    for (size_t i = 0; i < COUNT_OF(all); i++) {
        if (all[i].us != TIME_NEVER && all[i].us > 0)
            shown[count++] = i;
    }

    if (count == 0)
        text_add(out, row->has_many_leaders ? "the primaries worked together, without an outage"
                                            : "exactly one node led, without an outage");
    for (int i = 0; i < count; i++) {
        text_add_separator(out, i, count, ", and ");
        text_addf(out, "%s for %s", all[shown[i]].words, summary_time(all[shown[i]].us).data);
    }
}

/* Returns a time as summary_time() shows it from one second on: to the nearest tenth. */
static int64_t as_shown_us(int64_t us) {
    const int64_t tenth_us = US_PER_S / 10;
    return us < US_PER_S ? us : (us + tenth_us / 2) / tenth_us * tenth_us;
}

/* Returns the detail of a phase, such that the downtimes of the two phases add up to that in the
 * table.  They would not by themselves: each is rounded, and the first outage begins with the last
 * write before the fault.  So the first phase with an outage gets what the other leaves.  Half a
 * second or more is an outage of its own before the fault, and stays apart. */
static struct survey_detail detail_to_show(const struct survey_row *row, enum survey_phase phase) {
    struct survey_detail detail = phase == SURVEY_DURING ? row->during : row->after;
    const int64_t during_us = row->during.no_writes_us, after_us = row->after.no_writes_us;
    const int64_t total_us = row->summary.downtime_us;
    if (during_us == TIME_NEVER || after_us == TIME_NEVER || total_us == SUMMARY_UNMEASURED)
        return detail;

    const int64_t before_us = total_us - during_us - after_us;
    const enum survey_phase first = during_us > 0 ? SURVEY_DURING : SURVEY_AFTER;
    if (phase == first && detail.no_writes_us > 0 && before_us >= 0 && before_us < US_PER_S / 2)
        detail.no_writes_us =
            as_shown_us(total_us) - (first == SURVEY_DURING ? as_shown_us(after_us) : 0);
    return detail;
}

/* Appends who leads at the end of a row's run, and what became of the writes. */
static void describe_end(const struct survey_row *row, struct text *out) {
    const uint8_t leader = set_count(row->leaders) == 1 ? set_first(row->leaders) : NODE_NONE;
    if (set_is_empty(row->leaders))
        text_add(out, "no node led");
    else if (leader == NODE_NONE)
        text_addf(out, row->ends_with_rivals ? "%s claimed to lead" : "%s were primaries",
                  short_names(row->leaders).data);
    else if (leader == row->proof.old)
        text_addf(out, "the old leader %s led", node_name(leader));
    else if (leader == row->next)
        text_addf(out, "the new leader %s led", node_name(leader));
    else
        text_addf(out, "%s led", node_name(leader));

    if (!row->summary.counts_writes)
        return;

    text_add(out, " (");
    summary_describe_writes(&row->summary, out);
    text_add_char(out, ')');

    struct text clients = text_local(SURVEY_WORDS_BYTES);
    summary_describe_clients(&row->summary, &clients);
    if (clients.length > 0)
        text_addf(out, ". %c%s", toupper((unsigned char)clients.data[0]), clients.data + 1);
}

void survey_describe_phase(const struct survey_row *row, enum survey_phase phase,
                           struct text *out) {
    REQUIRE(row->status == SURVEY_MEASURED && phase != SURVEY_BEFORE);

    static const enum trial_stage stages[] = { [SURVEY_DURING] = TRIAL_FAULT,
                                               [SURVEY_AFTER] = TRIAL_RECOVERY,
                                               [SURVEY_OVER] = TRIAL_LAST_STEP };
    if (survey_row_is_of_service(row)) {
        advice_describe_stage(&row->trial, stages[phase], out);
        return;
    }

    const bool is_repaired = survey_fault_is_repaired(row->fault);
    if (phase == SURVEY_AFTER && !is_repaired)
        return;

    if (phase == SURVEY_OVER) {
        text_add(out, "At the end, ");
        describe_end(row, out);
    } else {
        if (phase == SURVEY_AFTER)
            text_add(out, "After the repair, ");
        else
            text_add(out, is_repaired ? "During the fault, " : "From the fault on, ");
        const struct survey_detail detail = detail_to_show(row, phase);
        describe_detail(row, &detail, out);

        const bool two_claimed = detail.two_leaders_us != TIME_NEVER && detail.two_leaders_us > 0;
        const bool two_wrote = detail.two_writers_us != TIME_NEVER && detail.two_writers_us > 0;
        if (two_claimed && !two_wrote && row->summary.counts_writes)
            text_add(out, ", but were not both seen to acknowledge writes");
    }

    text_add_char(out, '.');
}

/* ---- the legend ------------------------------------------------------------------------- */

/* Does some cell of the table consist of this word? */
static bool table_has(const struct survey *self, const char *word) {
    for (const struct survey_row *row = self->row; row < self->row + self->row_count; row++) {
        for (int column = 0; column < SURVEY_COLUMNS; column++) {
            if (row->status != SURVEY_NOT_RUN && survey_has_column(self, column) &&
                (summary_cell_is(row->line.median[column].data, word) ||
                 summary_cell_is(row->line.worst[column].data, word)))
                return true;
        }
    }

    return false;
}

/* Returns what a column of the table means. */
static const char *column_meaning(const struct survey *self, int column) {
    static const char *const of_service[SURVEY_COLUMNS] = {
        [SUMMARY_FAILOVER] = "The time from the fault until another copy worked.",
        [SUMMARY_DOWNTIME] = "The total time in which no copy worked.",
        [SUMMARY_SPLIT_BRAIN] = "The total time in which two copies worked.",
        [SURVEY_LAST_STEP] = "The failover time when the copy that worked after the repair was "
                             "crashed. It is no part of the other columns, and is left out unless "
                             "exactly one copy worked.",
        [SURVEY_VERDICT] = "FAIL: two copies worked for longer than --overlap, or the work did not "
                           "go on. Other downtime fails only with --max-outage.",
    };
    /* The second meaning is for a system without clients, of which only the roles are known. */
    static const char *const columns[SUMMARY_NUMBERS][2] = {
        [SUMMARY_FAILOVER] = { "The time from the fault until a new leader took over.",
                               "The time from the fault until a new leader took over." },
        [SUMMARY_DOWNTIME] = { "The total time in which no write succeeded.",
                               "The total time in which no node led." },
        [SUMMARY_SPLIT_BRAIN] = { "The total time in which two leaders acknowledged writes.",
                                  "The total time in which two leaders could act." },
        [SUMMARY_LOST_WRITES] = { "Acknowledged writes that a later read did not find.",
                                  "Acknowledged writes that are lost. It takes --client." },
    };

    if (column == SUMMARY_DOWNTIME && system_setup(&self->header)->has_outside_client)
        return "The total time in which no write of a client outside the cluster succeeded.";
    return survey_is_of_service(self)
               ? of_service[column]
               : columns[column][system_setup(&self->header)->has_clients ? 0 : 1];
}

static const char *no_failover_meaning(const struct survey *self) {
    if (survey_is_of_service(self))
        return "The holder works at the end, or has handed over without downtime.";
    if (programs_have_many_leaders(&self->header.programs))
        return "Every member is a primary, so none has to take over.";

    return "There was no failover: the old leader leads at the end.";
}

struct survey_legend survey_legend(const struct survey *self) {
    /* What a cell has in place of a number. */
    const struct survey_legend_entry cells[] = {
        { "none", no_failover_meaning(self) },
        { SUMMARY_NOT_COME, SUMMARY_NOT_COME_MEANS },
        { "two", "Two copies took over, and worked at once." },
        { VOID_VERDICT, "The fault touched nothing, so it has tested nothing." },
        { "-", "This could not be measured." },
        { SUMMARY_BUSY_MARK, SUMMARY_BUSY_MEANING },
        { SUMMARY_GOES_ON_MARK, SUMMARY_GOES_ON_MEANS },
    };
    struct survey_legend legend = { .count = 0 };
    _Static_assert(SURVEY_FAULT_COUNT + SURVEY_COLUMNS + COUNT_OF(cells) == COUNT_OF(legend.entry),
                   "a place for each entry");

    for (const struct survey_row *row = self->row; row < self->row + self->row_count; row++) {
        if (row->status != SURVEY_NOT_RUN && row->link_index == 0)
            legend.entry[legend.count++] =
                (struct survey_legend_entry){ row->name, row->fault->meaning };
    }

    for (int column = 0; column < SURVEY_COLUMNS; column++) {
        if (survey_has_column(self, column))
            legend.entry[legend.count++] =
                (struct survey_legend_entry){ survey_heading(column),
                                              column_meaning(self, column) };
    }

    for (size_t i = 0; i < COUNT_OF(cells); i++) {
        if (table_has(self, cells[i].word))
            legend.entry[legend.count++] = cells[i];
    }

    return legend;
}

/* ---- the conclusion --------------------------------------------------------------------- */

/* Some of a survey's rows, in their order. */
struct selection {
    int count;
    const struct survey_row *row[SURVEY_ROWS_MAX];
};

/* The measured rows, sorted by one of their four numbers. */
struct survey_findings {
    struct selection positive, zero, unknown;
};

static void select_row(struct selection *self, const struct survey_row *row) {
    self->row[self->count++] = row;
}

/* Returns the rows that have this status. */
static struct selection with_status(const struct survey *self, enum survey_status status) {
    struct selection rows = { .count = 0 };
    for (int i = 0; i < self->row_count; i++) {
        if (self->row[i].status == status)
            select_row(&rows, &self->row[i]);
    }

    return rows;
}

/* Returns the measured rows whose fault has touched something, or with `are_void` the others. */
static struct selection measured_rows(const struct survey *self, bool are_void) {
    struct selection rows = { .count = 0 };
    for (const struct survey_row *row = self->row; row < self->row + self->row_count; row++) {
        if (row->status == SURVEY_MEASURED && row->line.is_void == are_void)
            select_row(&rows, row);
    }

    return rows;
}

/* Sorts measured rows by whether their `number` is above 0, is 0, or is not known. */
static struct survey_findings findings_of(const struct selection *measured,
                                          enum summary_number number) {
    struct survey_findings found = { .positive.count = 0 };
    for (int i = 0; i < measured->count; i++) {
        const int64_t value = measured->row[i]->line.value[number];
        if (value == SUMMARY_UNMEASURED)
            select_row(&found.unknown, measured->row[i]);
        else if (number == SUMMARY_SPLIT_BRAIN && measured->row[i]->line.is_split_timeless)
            select_row(&found.positive, measured->row[i]);
        else
            select_row(value > 0 ? &found.positive : &found.zero, measured->row[i]);
    }

    return found;
}

/* Appends the faults of the rows: "`kill`, `pause` and `kill-all`". */
static void add_faults(const struct selection *rows, struct text *out) {
    for (int i = 0; i < rows->count; i++) {
        text_add_separator(out, i, rows->count, " and ");
        text_addf(out, "`%s`", rows->row[i]->name);
    }
}

/* The ways in which a clause of the conclusion speaks of one number. */
struct survey_clause {
    const char *positive; /* after the faults for which it is above 0 */
    const char *zero;     /* after the faults for which it is 0 */
    const char *nowhere;  /* it is 0 for all faults of the survey */
    const char *unknown;  /* no row has measured it */
};

/* Appends one clause.  It says "no fault" only if all row_count rows of the survey have a 0. */
static void add_clause(const struct survey_clause *clause, const struct survey_findings *found,
                       int row_count, struct text *out) {
    if (found->positive.count > 0) {
        add_faults(&found->positive, out);
        text_addf(out, " %s", clause->positive);
    } else if (found->zero.count == 0) {
        text_add(out, clause->unknown);
    } else if (found->zero.count == row_count && row_count > 1) {
        text_add(out, clause->nowhere);
    } else {
        add_faults(&found->zero, out);
        text_addf(out, " %s", clause->zero);
    }
}

/* Removes all rows but the one with the longest downtime from `rows`, which must not be empty, and
 * returns that downtime. */
static struct short_text keep_longest_downtime(struct selection *rows) {
    for (int i = 1; i < rows->count; i++) {
        if (rows->row[i]->line.value[SUMMARY_DOWNTIME] > rows->row[0]->line.value[SUMMARY_DOWNTIME])
            rows->row[0] = rows->row[i];
    }

    rows->count = 1;
    return rows->row[0]->line.worst[SUMMARY_DOWNTIME];
}

/* Appends the sentence about lost writes, split brain and downtime, and then one for each of them
 * that only some rows could measure.  The survey has row_count rows, measured or not. */
static void add_findings(const struct selection *measured, int row_count, struct text *out) {
    struct text longest = text_local(80);
    const struct survey_clause clauses[] = {
        { "lost acknowledged writes", "lost no acknowledged write",
          "no fault lost an acknowledged write", "lost writes could not be counted" },
        { "caused split brain", "caused no split brain", "no fault caused split brain",
          "split brain could not be measured" },
        { longest.data, "caused no downtime", "no fault caused downtime",
          "downtime could not be measured" },
    };
    static const char *const subjects[] = { "Lost writes", "Split brain", "Downtime" };
    struct survey_findings found[] = { findings_of(measured, SUMMARY_LOST_WRITES),
                                       findings_of(measured, SUMMARY_SPLIT_BRAIN),
                                       findings_of(measured, SUMMARY_DOWNTIME) };
    struct selection *down = &found[2].positive;
    if (down->count > 0)
        text_addf(&longest,
                  measured->count > 1 ? "caused the longest downtime, %s" : "caused %s of downtime",
                  keep_longest_downtime(down).data);

    for (size_t i = 0; i < COUNT_OF(found); i++) {
        text_add(out, i == 0 ? "" : i == 1 ? "; " : "; and ");
        add_clause(&clauses[i], &found[i], row_count, out);
    }
    text_add_char(out, '.');

    for (size_t i = 0; i < COUNT_OF(found); i++) {
        if (found[i].unknown.count == 0 || found[i].unknown.count == measured->count)
            continue;

        text_addf(out, " %s could not be measured for ", subjects[i]);
        add_faults(&found[i].unknown, out);
        text_add_char(out, '.');
    }
}

/* Appends the findings of a single fault, with their amounts.  Returns false, and appends nothing,
 * if one of them is not known. */
static bool add_single_finding(const struct survey_row *row, struct text *out) {
    const int64_t *value = row->line.value;
    if (value[SUMMARY_LOST_WRITES] == SUMMARY_UNMEASURED ||
        value[SUMMARY_DOWNTIME] == SUMMARY_UNMEASURED ||
        value[SUMMARY_SPLIT_BRAIN] == SUMMARY_UNMEASURED)
        return false;

    text_addf(out, "`%s` lost %s acknowledged write%s", row->name,
              value[SUMMARY_LOST_WRITES] > 0 ? row->line.worst[SUMMARY_LOST_WRITES].data : "no",
              plural((uint64_t)value[SUMMARY_LOST_WRITES]));

    const int64_t times_us[] = { value[SUMMARY_SPLIT_BRAIN], value[SUMMARY_DOWNTIME] };
    for (size_t i = 0; i < COUNT_OF(times_us); i++) {
        text_add(out, i == 0 ? ", and caused " : " and ");
        text_add(out, times_us[i] > 0 ? text_temp("%s of", summary_time(times_us[i]).data) : "no");
        text_add(out, i == 0 ? " split brain" : " downtime");
    }

    text_add_char(out, '.');
    return true;
}

/* Appends a sentence that names the faults of the rows between `before` and `after`, unless there
 * are no rows. */
static void add_sentence(const char *before, const struct selection *rows, const char *after,
                         struct text *out) {
    if (rows->count == 0)
        return;

    text_addf(out, " %s ", before);
    add_faults(rows, out);
    text_add(out, after);
}

/* Appends the sentences about the rows that a busy machine can have changed. */
static void add_busy(const struct selection *measured, struct text *out) {
    struct selection busy = { .count = 0 }, in_doubt = { .count = 0 };
    for (int i = 0; i < measured->count; i++) {
        if (measured->row[i]->line.is_busy)
            select_row(&busy, measured->row[i]);
        if (measured->row[i]->line.is_in_doubt)
            select_row(&in_doubt, measured->row[i]);
    }

    add_sentence("The machine was busy during", &busy, ", which can have changed the times.", out);
    add_sentence("That leaves open whether", &in_doubt, " would miss a time limit on a quiet one.",
                 out);
}

/* Appends which shards of a merged survey lack a result. */
static void add_open_shards(const struct survey *self, struct text *out) {
    bool is_open[SURVEY_FAULT_COUNT + 1] = { false }; /* later shards have no fault */
    for (const struct survey_row *row = self->row; row < self->row + self->row_count; row++)
        is_open[survey_shard_of(self, row->fault)] |= row->line.runs < self->repeats;

    int count = 0;
    for (int shard = 1; shard <= SURVEY_FAULT_COUNT; shard++) {
        if (is_open[shard])
            text_addf(out, "%s %d/%d", count++ == 0 ? " Still to run: --shard" : ",", shard,
                      self->shards);
    }
    text_add(out, count > 0 ? "." : "");
}

/* Appends the sentences about the rows that have no result. */
static void add_missing(const struct survey *self, struct text *out) {
    const struct selection failed = with_status(self, SURVEY_FAILED);
    const struct selection not_run = with_status(self, SURVEY_NOT_RUN);
    const struct selection are_void = measured_rows(self, true);
    struct selection partial = { .count = 0 };
    for (const struct survey_row *row = self->row; row < self->row + self->row_count; row++) {
        if (row->status == SURVEY_MEASURED && row->line.runs < self->repeats)
            select_row(&partial, row);
    }

    add_sentence("The fault touched nothing in", &are_void, ", which does not count as passed.",
                 out);
    add_sentence("The run of", &failed, " ended early, without a result.", out);
    add_sentence("Some runs of", &partial, " have no result.", out);
    if (survey_is_merged(self)) {
        add_sentence("No shard has brought", &not_run, ".", out);
        add_open_shards(self, out);
    } else {
        add_sentence(self->signal != 0 ? "The survey was interrupted before"
                                       : "The survey stopped before",
                     &not_run, ".", out);
    }

    for (int i = 0; i < self->left_out_count; i++)
        text_addf(out, " `%s` was left out: %s.", self->left_out[i].fault->name,
                  self->left_out[i].why);
}

/* Appends the first sentence of a service's conclusion. */
static void add_score(const struct selection *measured, const struct selection *violated,
                      int row_count, struct text *out) {
    int passed = 0;
    for (int i = 0; i < measured->count; i++)
        passed += measured->row[i]->line.exit == EXIT_HOLDS;

    if (measured->count == 0) {
        text_add(out, "Nothing was measured");
    } else if (row_count == 1 && passed + violated->count == 1) {
        text_addf(out, "The service %s ", passed == 1 ? "passes" : "fails");
        add_faults(measured, out);
    } else if (violated->count > 0) {
        text_addf(out, "The service fails %d of %d faults: ", violated->count, row_count);
        add_faults(violated, out);
    } else if (passed == row_count && row_count > 2) {
        text_addf(out, "The service passes all %d faults", row_count);
    } else {
        text_addf(out, "The service passes %d of %d fault%s", passed, row_count,
                  plural((uint64_t)row_count));
    }

    text_add_char(out, '.');
}

static void conclude_service(const struct survey *self, struct text *out) {
    const struct selection measured = measured_rows(self, false);
    struct selection violated = { .count = 0 }, weak = { .count = 0 };
    struct selection down = findings_of(&measured, SUMMARY_DOWNTIME).positive;
    for (int i = 0; i < measured.count; i++) {
        if (measured.row[i]->line.failed_runs > 0)
            select_row(&violated, measured.row[i]);
        if (measured.row[i]->line.proves_little)
            select_row(&weak, measured.row[i]);
    }

    add_score(&measured, &violated, self->row_count, out);
    add_sentence("The lock may not have had time to move in", &weak, ", so that proves little.",
                 out);
    if (down.count > 0 && measured.count > 1) {
        const struct short_text longest = keep_longest_downtime(&down);
        add_sentence(text_temp("The longest downtime was %s, in", longest.data), &down, ".", out);
    }

    add_busy(&measured, out);
    add_missing(self, out);
    if (measured.count > 0) {
        text_add_char(out, ' ');
        text_add(out, measured.row[0]->line.measure);
    }
}

static void conclude_system(const struct survey *self, struct text *out) {
    const struct selection measured = measured_rows(self, false);
    struct selection violated = { .count = 0 }, unread = { .count = 0 };
    struct selection gave_up = { .count = 0 }, stale = { .count = 0 };
    for (int i = 0; i < measured.count; i++) {
        if (measured.row[i]->line.has_stale_reads)
            select_row(&stale, measured.row[i]);
        if (measured.row[i]->line.gave_up)
            select_row(&gave_up, measured.row[i]);
        if (measured.row[i]->line.failed_runs > 0)
            select_row(&violated, measured.row[i]);
        if (measured.row[i]->line.is_unread)
            select_row(&unread, measured.row[i]);
    }

    text_add(out,
             self->repeats > 1 && measured.count > 0 ? "Conclusion: at worst, " : "Conclusion: ");
    if (measured.count == 0)
        text_add(out, "nothing was measured.");
    else if (measured.count > 1 || !add_single_finding(measured.row[0], out))
        add_findings(&measured, self->row_count - measured_rows(self, true).count, out);

    add_sentence("Reads were stale in", &stale, ".", out);
    add_sentence("No single leader came in time after", &gave_up,
                 "; to wait longer, give --patience.", out);

    /* Writes that turn out to be lost also count as downtime. */
    add_sentence("No client could read back after", &unread,
                 ", so writes may be lost unnoticed, and the downtime may be longer.", out);
    add_busy(&measured, out);
    add_missing(self, out);
    add_sentence(self->strict ? "The survey fails because of"
                              : "With --strict, the survey would fail because of",
                 &violated, ".", out);
}

void survey_conclude(const struct survey *self, struct text *out) {
    if (survey_is_of_service(self))
        conclude_service(self, out);
    else
        conclude_system(self, out);
}
