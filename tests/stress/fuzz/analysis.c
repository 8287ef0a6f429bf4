/* Fuzzes the log analysis with the logs of up to four members.  The invariants of
 * logs/analysis/findings.h must hold for any content, order and clock behaviour.
 *
 * The first byte selects the settings.  Each following group of three bytes is one line: its
 * writer, the member it refers to and the term; its meaning; and its delay or a jump of the
 * writer's clock.
 */
#include <stdio.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/time.h"
#include "logs/analysis/analysis.h"
#include "logs/analysis/findings.h"
#include "logs/read/input.h"
#include "logs/read/log_reader.h"
#include "logs/read/log_rules.h"
#include "logs/report/log_report.h"
#include "logs/report/log_report_json.h"
#include "report/document.h"
#include "report/terminal.h"
#include "report/timeline.h"

#include "stress/fuzz/fuzz.h"

enum { MEMBERS = 4, LINES_MAX = 200 };

/* Flags in the first byte.  The two lowest bits select the settings. */
enum {
    HAS_TERMS = 4,
    WHOLE_SECONDS = 8,
    HAS_GROUPS = 16,
    IS_PASTE = 32,
    SOME_WITHOUT_TIME = 64,
    IS_SIGNED = 128
};

static const char *const settings[] = {
    "= leads with a majority\n",
    "= leads alone\n",
    "= leads alone\n= shards\n",
    "= leads together in the group\n",
};
/* Some lines also show a cause. */
static const char causes[] = "cause slow\n"
                             "    message {me} waited {long} for {who}\n"
                             "    line    says 22 of {who} in {w} {long}\n"
                             "    advice  Look.\n"
                             "request switchover\n"
                             "    message {me} was asked\n"
                             "    line    says 3 of\n"
                             "    advice  Ask.\n"
                             "obstacle no-quorum\n"
                             "    message {me} found no quorum\n"
                             "    line    says 26 of\n"
                             "    advice  Count.\n";
/* Meanings in rule syntax.  A generated line contains its index in this list. */
static const char *const meanings[] = {
    "leader",
    "leads",
    "steps-down",
    "resigns",
    "follower",
    "follows",
    "follower follows",
    "lost",
    "pre-vote",
    "candidate",
    "names",
    "other-leader",
    "leads also",
    "stop also",
    "start",
    "stop",
    "crashed",
    "leaderless",
    "follows names",
    ">ask",
    "<ask >yes",
    "<yes",
    "note",
    "leads other-leader",
    "follower other-leader",
    "follower leaderless",
    "candidate >ask",
    "resigns leaderless",
    "start leader",
    "names also",
    "sentinel names",
    "sentinel",
    "sentinel leaderless",
    "sentinel lost",
    "sentinel start",
    "sentinel <ask",
};
enum { MEANINGS_USED = COUNT_OF(meanings) };

static void add_rules(struct log_reader *reader, uint8_t choice) {
    char text[8192];
    struct err_info info;
    int used = snprintf(text, sizeof text, "%s%s", settings[choice % COUNT_OF(settings)], causes);
    for (int i = 0; i < MEANINGS_USED; i++) {
        used += snprintf(
            text + used, sizeof text - (size_t)used, "%s  %s says %d of {who} in %s {long} on %s\n",
            meanings[i], choice & IS_SIGNED ? "{me}" : "{w}", i,
            choice & HAS_TERMS ? "{term}" : "{key}", choice & HAS_GROUPS ? "{group}" : "{w}");
    }
    must(log_reader_add_rules(reader, "f.logs", text, (size_t)used, &info) == ERR_NONE, info.text);
}

static void add_lines(struct log_reader *reader, const uint8_t *data, size_t size) {
    static const char *const paths[MEMBERS] = { "a.log", "b.log", "c.log", "d.log" };
    struct log_input *inputs[MEMBERS] = {};
    struct err_info info;
    long now_ms = 12 * 3600 * 1000, ahead_ms[MEMBERS] = {};
    int term = 1;
    for (const uint8_t *at = data + 1; at + 3 <= data + size; at += 3) {
        const int me = at[0] % MEMBERS, step = at[2] % 64;
        char line[128], fraction[8] = "";
        term += at[0] >> 7;
        if (at[1] >= 248)
            ahead_ms[me] = (at[2] - 128) * 997;
        else
            now_ms += step * (at[2] < 128 ? 3 : at[2] < 224 ? 97 : 1499);
        const long ms = now_ms + ahead_ms[me];
        if ((data[0] & WHOLE_SECONDS) == 0)
            (void)snprintf(fraction, sizeof fraction, ".%03ld", ms % 1000);
        const int length = snprintf(
            line, sizeof line, "2026-03-04 %02ld:%02ld:%02ld%s %c says %d of %c in %d %ds on g%d\n",
            ms / 3600000, ms / 60000 % 60, ms / 1000 % 60, fraction, 'a' + me,
            at[1] % MEANINGS_USED, 'a' + at[0] / 4 % 8, term - (at[0] >> 6 & 1), step,
            at[0] >> 5 & 1);

        const int file = data[0] & IS_PASTE ? 0 : me;
        if (inputs[file] == NULL)
            inputs[file] = log_input_open(reader, paths[file]);
        const size_t skipped =
            (data[0] & SOME_WITHOUT_TIME) != 0 && step % 4 == 0 ? strlen("2026-03-04 12:00:00") : 0;
        (void)log_input_feed(inputs[file], line + skipped, (size_t)length - skipped, &info);
    }
    for (int i = 0; i < MEMBERS; i++) {
        if (inputs[i] != NULL)
            log_input_end(inputs[i]);
    }
}

static void check_entries(const struct analysis *analysis) {
    for (size_t i = 0; i < analysis->entries.count; i++) {
        const struct log_entry *entry = &analysis->entries.data[i];
        must(entry->peer == LOG_NODE_NONE || entry->peer < analysis->node_count, "an unknown node");
        must(i == 0 || entry[-1].order_us <= entry->order_us, "entries out of order");

        for (const struct log_entry *earlier = analysis->entries.data; earlier < entry; earlier++) {
            if (earlier->log == entry->log && earlier->node == entry->node)
                must(earlier->fact->position <= entry->fact->position, "a log out of order");
        }
    }
}

static void check_leadership(const struct analysis *analysis, const struct leadership *lead) {
    must(lead->node < analysis->node_count, "a leadership of an unknown node");
    must(lead == analysis->leaderships.data || lead[-1].first <= lead->first,
         "leaderships out of order");
    must(lead->first <= lead->last, "a leadership ends before it begins");
    must(lead->first->fact->has_time && lead->last->fact->has_time, "a leadership without a time");
    must(!lead->is_ended || lead->superseded_by == NULL,
         "a leadership both ended and was superseded");
    must(!analysis->nodes[lead->node].is_mixed, "a leadership in a log of several nodes");

    const struct log_entry *const member_rules[] = { lead->first, lead->last, lead->superseded_by };
    for (size_t i = 0; i < COUNT_OF(member_rules); i++)
        must(member_rules[i] == NULL ||
                 (member_rules[i]->node == lead->node && !entry_is_from_sentinel(member_rules[i])),
             "hearsay");
}

static void check_overlap(const struct overlap *overlap) {
    must(overlap->earlier->node != overlap->later->node, "a leader overlaps with itself");
    must(overlap->interval.length_us == time_max(0, overlap->last->at_us - overlap->first->at_us),
         "a length that is not that between its lines");
}

static void check_analysis(const struct analysis *analysis) {
    check_entries(analysis);
    LIST_EACH (const struct leadership, lead, &analysis->leaderships)
        check_leadership(analysis, lead);
    LIST_EACH (const struct overlap, overlap, &analysis->overlaps)
        check_overlap(overlap);
    LIST_EACH (const struct role_change, change, &analysis->changes) {
        must(change == analysis->changes.data || change[-1].first < change->first,
             "changes out of order");
        must(change->first->node == change->last->node, "a repetition by another node");
    }
    LIST_EACH (const struct problem, problem, &analysis->problems) {
        must(problem->first <= problem->worst && problem->worst <= problem->last, "a stray line");
        must(problem->count > 0 && problem->count <= LINES_MAX, "a wrong count");
        must(fact_compare_names(problem->first->fact, problem->last->fact) == 0,
             "a count of several peers");
    }
}

static void check_log_report(const struct analysis *analysis, enum log_report_detail extent) {
    struct document document = {};
    struct timeline picture = {};
    log_report_add(&document, analysis, extent, extent == LOG_REPORT_ALL ? &picture : NULL);

    must(terminal_count_lines(&document) > 0, "the report is empty");
    document_free(&document);
    timeline_free(&picture);

    FILE *null_output = fopen("/dev/null", "w");
    log_report_json_write(null_output, analysis);
    fclose(null_output);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    if (size < 4 || size > 1 + 3 * LINES_MAX)
        return 0;
    struct log_reader *reader = log_reader_open();
    struct analysis *analysis;
    struct err_info info;
    add_rules(reader, data[0]);
    add_lines(reader, data, size);
    if (analysis_new(&analysis, log_reader_finish(reader), &(struct analysis_options){}, &info) ==
        ERR_NONE) {
        check_analysis(analysis);
        check_log_report(analysis, LOG_REPORT_BRIEF);
        check_log_report(analysis, LOG_REPORT_ALL);
    }
    analysis_free(analysis);
    log_reader_close(reader);
    return 0;
}
