/* tests/fuzz/analysis.c - any bytes as the logs of up to four members: whatever they say, in
 * whatever order and by whatever clocks, the analysis keeps the promises of
 * logs/analyse/analysis.c.
 *
 * The first byte chooses the settings.  Each three that follow are a line: who writes it, of whom
 * and in which term; what it means; and how much later it comes, or how the writer's clock jumps.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/duration_range.h"
#include "base/error.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/analyse/analysis.h"
#include "logs/analyse/findings.h"
#include "logs/read/input.h"
#include "logs/read/reader.h"
#include "logs/read/rules.h"
#include "logs/report/account.h"
#include "logs/report/account_text.h"
#include "logs/report/chronicle.h"
#include "logs/report/from_analysis.h"
#include "trace/event.h"
#include "trace/summary.h"

#include "fuzz/fuzz.h"

enum { MEMBERS = 4, LINES_MAX = 200 };

static const char *const settings[] = {
    "= leads with a majority\n= news 2s\n",
    "= leads alone\n= heartbeat 10s\n",
    "= leads unattended\n",
    "= leads with sentinels\n",
    "= quits silently\n",
    "= leads alone\n= unfenced\n",
    "= leads alone\n= shards\n= news 2s\n",
    "= leads together\n",
};
/* Some lines also show a cause, and some causes are inferred. */
static const char causes[] = "cause slow\n"
                             "    says    {me} waited {long} for {who}\n"
                             "    line    says 22 of {who} in {w} {long}\n"
                             "    says    {me} was paused\n"
                             "    inferred  pause\n"
                             "    advice  Look.\n"
                             "request switchover\n"
                             "    says    {me} was asked\n"
                             "    line    says 11 of\n"
                             "    advice  Ask.\n"
                             "obstacle no-quorum\n"
                             "    says    {me} found no quorum\n"
                             "    line    says 26 of\n"
                             "    advice  Count.\n";
/* As a rule has it; its line says its number in this list. */
static const char *const meanings[] = { "leader",
                                        "leads",
                                        "ready",
                                        "steps-down T..2T",
                                        "resigns",
                                        "follower",
                                        "follows",
                                        "follows names",
                                        "lost",
                                        "pre-vote",
                                        "candidate",
                                        "switchover",
                                        "names",
                                        "replicates",
                                        "rival",
                                        "missed T..2T",
                                        "disconnected",
                                        "hears",
                                        "start",
                                        "stopping",
                                        "stop",
                                        "paused",
                                        "trouble",
                                        ">ask",
                                        "<ask >yes",
                                        "<yes",
                                        "note",
                                        "sentinel names",
                                        "sentinel hears",
                                        "sentinel missed T",
                                        "sentinel elected",
                                        "sentinel demotes",
                                        "crashed 0s..T",
                                        "leaderless",
                                        "vacant",
                                        "follower vacant",
                                        "seeks",
                                        "follower seeks",
                                        "wins",
                                        "left disconnected",
                                        "lost disconnected",
                                        "lost missed T",
                                        "leads missed T",
                                        "leads rival",
                                        "follower rival",
                                        "leads paused",
                                        "steps-down",
                                        "names also",
                                        "trouble 0s..T",
                                        "sentinel lost",
                                        "sentinel lost missed T",
                                        "sentinel vacant",
                                        "sentinel start",
                                        "sentinel trouble",
                                        "sentinel <ask >yes",
                                        "candidate >ask",
                                        "hears denies",
                                        "leader 0s..3s" };
enum { MEANINGS_USED = sizeof meanings / sizeof *meanings };

static void must(bool holds, const char *what) {
    if (holds)
        return;
    fprintf(stderr, "%s\n", what);
    abort();
}

static void add_rules(struct log_reader *reader, uint8_t choice) {
    char text[8192];
    struct err_info info;
    int used =
        snprintf(text, sizeof text, "= timeout %s\n= silence T..2T\n%s%s",
                 choice & 32 ? "1s..30s" : "2s", settings[choice % 4 + (choice & 16) / 4], causes);
    for (int i = 0; i < MEANINGS_USED; i++) {
        used +=
            snprintf(text + used, sizeof text - (size_t)used, "%s  says %d of {who} in %s{long}\n",
                     meanings[i], i, choice & 4 ? "{term} " : "{w} ");
    }
    must(log_reader_rules(reader, "f.logs", text, (size_t)used, &info) == ERR_NONE, info.text);
}

static void add_lines(struct log_reader *reader, const uint8_t *data, size_t size) {
    static const char *const paths[MEMBERS] = { "a.log", "b.log", "c.log", "d.log" };
    struct log_input *inputs[MEMBERS] = { 0 };
    struct err_info info;
    long now_ms = 12 * 3600 * 1000, ahead_ms[MEMBERS] = { 0 };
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
        if ((data[0] & 8) == 0)
            (void)snprintf(fraction, sizeof fraction, ".%03ld", ms % 1000);
        const int length =
            snprintf(line, sizeof line, "2026-03-04 %02ld:%02ld:%02ld%s says %d of %c in %d %ds\n",
                     ms / 3600000, ms / 60000 % 60, ms / 1000 % 60, fraction, at[1] % MEANINGS_USED,
                     'a' + at[0] / 4 % 8, term - (at[0] >> 6 & 1), step);
        if (inputs[me] == NULL)
            inputs[me] = log_input_open(reader, paths[me]);
        (void)log_input_feed(inputs[me], line, (size_t)length, &info);
    }
    for (int i = 0; i < MEMBERS; i++) {
        if (inputs[i] != NULL)
            (void)log_input_end(inputs[i], &info);
    }
}

static bool is_span(struct span span) {
    return span.from_us <= span.to_us && span.from_us > 0 && span.to_us < TIME_NEVER / 2;
}

/* It has no upper bound if nothing compares the clocks, or if no line bounds an end. */
static bool is_length(struct duration_range length) {
    if (length.most_us == TIME_NEVER)
        length.most_us = length.least_us;

    return 0 <= length.least_us && length.least_us <= length.most_us &&
           length.most_us < (int64_t)24 * 3600 * US_PER_S;
}

/* Has a leader heard another?  That proves a split brain whatever the clocks say. */
static bool have_leaders_met(const struct analysis *analysis) {
    const uint64_t both = MEANS(LEADS) | MEANS(RIVAL);
    for (size_t i = 0; i < analysis->entries.count; i++) {
        if ((analysis->entries.data[i].means & both) == both)
            return true;
    }

    return false;
}

static void check_analysis(const struct analysis *analysis) {
    for (size_t i = 0; i < analysis->tenures.count; i++) {
        const struct tenure *tenure = &analysis->tenures.data[i];
        must(tenure->member < analysis->members, "a tenure of nobody");
        must(is_span(tenure->from) && is_span(tenure->until), "a tenure out of time");
        must(tenure->from.from_us <= tenure->until.to_us, "a tenure that ends before it begins");
    }
    for (size_t i = 0; i < analysis->gaps.count; i++) {
        const struct gap *gap = &analysis->gaps.data[i];
        must(is_span(gap->from) && is_span(gap->until), "an outage out of time");
        must(is_length(gap->length), "an outage without a length");
    }
    for (size_t i = 0; i < analysis->overlaps.count; i++) {
        const struct overlap *two = &analysis->overlaps.data[i];
        must(two->older->member != two->newer->member, "a leader beside itself");
        must(is_span(two->from) && is_span(two->until), "two leaders out of time");
        must(is_length(two->length), "two leaders without a length");
        must(!two->proven ||
                 (two->can_have_acted && (!two->length.assumed || have_leaders_met(analysis))),
             "proven by a guess");
    }
}

static void check_line(struct line_sink *self, const char *line) {
    (void)self;
    must(text_columns(line) <= ACCOUNT_TERMINAL_COLS, "a wide line");
}

/* Words a chronicle and lays it out, and frees it. */
static void check_account(struct chronicle *chronicle) {
    struct line_sink sink = { check_line };
    must(chronicle != NULL, "no chronicle");

    for (int all = 0; all < 2; all++) {
        struct account account;
        must(account_make(&account, chronicle, all) == ERR_NONE, "no account");
        must(account.finding.count > 0, "no finding");
        for (enum summary_number number = 0; number < SUMMARY_NUMBERS; number++)
            must(summary_value(&account.summary, number) != 0, "an all-clear");

        account_text_story(&account, ACCOUNT_TERMINAL_COLS, &sink);
        account_text_limits(&account, true, ACCOUNT_TERMINAL_COLS, &sink);
        account_free(&account);
    }

    chronicle_free(chronicle);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    if (size < 4 || size > 1 + 3 * LINES_MAX)
        return 0;
    struct log_reader *reader = log_reader_open();
    struct analysis analysis;
    struct err_info info;
    add_rules(reader, data[0]);
    add_lines(reader, data, size);
    if (analysis_open(&analysis, log_reader_finish(reader), &(struct analysis_options){ 0 },
                      &info) == ERR_NONE) {
        check_analysis(&analysis);
        check_account(from_analysis(&analysis));
    }
    analysis_close(&analysis);
    log_reader_close(reader);
    return 0;
}
