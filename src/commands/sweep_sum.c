/* The sum of a sweep: counted and printed. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "commands/report.h"
#include "commands/sweep.h"

uint64_t sweep_seeds(const struct sweep_options *asked) {
    const uint64_t span = asked->last_seed - asked->first_seed; /* seeds less one */
    if (asked->shard - 1 > span) return 0;
    return (span - (asked->shard - 1)) / asked->shards + 1;
}

void sweep_add(struct sweep_sum *sum, const struct sweep_counts *part,
               const struct unjudged *unjudged) {
    struct sweep_counts *to = &sum->counts;
    if (to->runs == 0) sum->unjudged = *unjudged;
    else if (part->runs > 0) unjudged_add(&sum->unjudged, unjudged);
#define X(name) to->name += part->name;
    SWEEP_COUNTS(X)
#undef X
    for (unsigned i = 0; i < SOMETIMES_COUNT; i++) to->sometimes[i] += part->sometimes[i];
    to->seconds += part->seconds;
    if (part->recovery_permille < to->recovery_permille) return;
    if (part->recovery_permille == to->recovery_permille &&
        part->recovery_seed >= to->recovery_seed) {
        return;
    }
    to->recovery_permille = part->recovery_permille;
    to->recovery_seed = part->recovery_seed;
}

bool sweep_describe(struct sweep_sum *sum, const struct sweep_failure *failure) {
    struct sweep_failure *more = realloc(sum->failure, (sum->described + 1) * sizeof *more);
    if (more == NULL) return false;
    sum->failure = more;
    more[sum->described++] = *failure;
    return true;
}

static int by_seed(const void *a, const void *b) {
    const uint64_t x = ((const struct sweep_failure *)a)->seed;
    const uint64_t y = ((const struct sweep_failure *)b)->seed;
    return (x > y) - (x < y);
}

void sweep_sort(struct sweep_sum *sum) {
    if (sum->described > 1) qsort(sum->failure, sum->described, sizeof *sum->failure, by_seed);
}

/* ---- as JSON: sweep_merge.c reads it ---------------------------------------------------- */

static void put_pair(struct writer *out, const char *key, uint64_t first, const char *between,
                     uint64_t second) {
    char text[64];
    snprintf(text, sizeof text, "%" PRIu64 "%s%" PRIu64, first, between, second);
    writer_put(out, key, text);
}

static void put_failure(struct writer *out, const struct sweep_failure *failure) {
    writer_begin(out, NULL, '{');
    writer_seed(out, "seed", failure->seed, NULL);
    writer_put(out, "version", failure->version);
#define X(name, bytes) writer_put(out, #name, failure->name[0] != '\0' ? failure->name : NULL);
    SWEEP_FAILURE_TEXTS(X)
#undef X
#define X(name) writer_put(out, #name, failure->name);
    SWEEP_FAILURE_NUMBERS(X)
#undef X
    writer_end(out);
}

static void print_json(const struct sweep_sum *sum) {
    const struct sweep_options *asked = &sum->asked;
    const struct sweep_counts *counts = &sum->counts;
    struct writer json = { .out = stdout, .json = true }, *out = &json;
    writer_begin(out, NULL, '{');
    put_pair(out, "seeds", asked->first_seed, "..", asked->last_seed);
    put_pair(out, "shard", asked->shard, "/", asked->shards);
    put_pair(out, "nodes", asked->wish.nodes_min, "..", asked->wish.nodes_max);
    writer_put(out, "quorum", quorum_table[asked->wish.policy].name);
    writer_rules(out, "broken", asked->wish.broken);
    writer_put(out, "options", asked->replay + (asked->replay[0] == ' ')); /* as in " --for 1s" */
    writer_put(out, "complete", sweep_is_complete(sum));
    if (sum->missing[0] != '\0') writer_put(out, "missing", sum->missing);
#define X(name) writer_put(out, #name, counts->name);
    SWEEP_COUNTS(X)
#undef X
    writer_begin(out, "failures", '[');
    for (size_t i = 0; i < sum->described; i++) put_failure(out, &sum->failure[i]);
    writer_end(out);
    writer_begin(out, "sometimes", '{');
    for (unsigned i = 0; i < SOMETIMES_COUNT; i++) {
        const enum sometimes_kind kind = (enum sometimes_kind)i;
        if (!sometimes_applies(kind, asked->wish.policy)) continue;
        writer_put(out, sometimes_table[kind].name, counts->sometimes[i]);
    }
    writer_end(out);
    spread_put(&sum->outage, out, "outage_us");
    spread_put(&sum->split, out, "two_leaders_us");
    writer_unjudged(out, "not_judged", &sum->unjudged);
    writer_put(out, "recovery_permille_max", counts->recovery_permille);
    writer_seed(out, "recovery_seed", counts->recovery_seed, NULL);
    writer_put(out, "seconds", counts->seconds);
    writer_put(out, "version", sum->version);
    writer_end(out);
}

/* ---- as text ------------------------------------------------------------------------ */

static void print_failure(const struct sweep_failure *failure, const struct sweep_options *asked) {
    const struct programs *programs = asked->wish.programs;
    print(stdout, "seed %" PRIu64 ": %s\n", failure->seed, failure->detail);
    print(stdout, "  %s%" PRId64 " fault%s on %" PRId64 " nodes, violated at %s\n",
          asked->as_found ? "" : "shortened to ", failure->faults, failure->faults == 1 ? "" : "s",
          failure->nodes, short_time(failure->t_us).at);
    print(stdout, "  again:    %s" VERSION_COMMENT "\n", failure->replay, failure->version);
    if (failure->trace[0] != '\0')
        print_again(stdout, "  look:     ringleader replay ", failure->trace);
    else print(stdout, "  look:     the same with --out DIR keeps its trace\n");
    if (failure->scenario[0] == '\0') return;
    struct text file = text_local(2 * SWEEP_PATH_BYTES);
    text_add_shell_word(&file, failure->scenario);
    print(stdout, "  scenario: ringleader run %s%s%s\n", file.at, programs != NULL ? " -- " : "",
          programs != NULL ? programs->command : "");
}

/* What a good search must have seen; what it has not comes last. */
static void print_sometimes(const struct sweep_sum *sum) {
    puts("sometimes (in how many runs):");
    for (int never = 0; never <= 1; never++) {
        for (unsigned i = 0; i < SOMETIMES_COUNT; i++) {
            const enum sometimes_kind kind = (enum sometimes_kind)i;
            const uint64_t runs = sum->counts.sometimes[i];
            if (!sometimes_applies(kind, sum->asked.wish.policy) || (runs == 0) != never) continue;
            if (never) print(stdout, "     NEVER  %s\n", sometimes_table[kind].help);
            else print(stdout, "%10" PRIu64 "  %s\n", runs, sometimes_table[kind].help);
        }
    }
}

static void say_outages(const struct sweep_sum *sum, struct text *out) {
    text_add(out, "longest outage: ");
    spread_say(&sum->outage, out);
    text_add(out, "; two leaders: ");
    spread_say(&sum->split, out);
}

static void print_counts(const struct sweep_sum *sum) {
    struct text outages = text_local(300);
    const struct sweep_counts *counts = &sum->counts;
    if (counts->runs > 0 && sum->asked.wish.programs == NULL) print_sometimes(sum);
    print(stdout,
          "%" PRIu64 " faults, %" PRIu64 " events, %" PRIu64 " elections, %" PRIu64
          " s of virtual time in %.1f s\n",
          counts->faults, counts->events, counts->elections, counts->cluster_us / US_PER_S,
          counts->seconds);
    say_outages(sum, &outages);
    print(stdout, "%s\n", outages.at);
    if (sum->asked.wish.programs != NULL) {
        const int64_t due_us = sum->asked.wish.programs->recover_us;
        const int64_t slowest_us = due_us * (int64_t)counts->recovery_permille / 1000;
        print(stdout, "once faults stopped, somebody had to lead within %s (--recover)",
              short_time(due_us).at);
        if (slowest_us > 0) {
            print(stdout, "; the slowest took %s, seed %" PRIu64, short_time(slowest_us).at,
                  counts->recovery_seed);
        }
        putchar('\n');
        return;
    }
    if (counts->recovery_permille == 0) return;
    print(stdout,
          "slowest recovery once faults stopped: %" PRIu64 ".%" PRIu64
          "%% of the bound, seed %" PRIu64 "\n",
          counts->recovery_permille / 10, counts->recovery_permille % 10, counts->recovery_seed);
}

static void print_verdict(const struct sweep_sum *sum) {
    const struct sweep_options *asked = &sum->asked;
    const uint64_t runs = sum->counts.runs;
    const struct programs *programs = asked->wish.programs;
    const int least = asked->wish.nodes_min, most = asked->wish.nodes_max;
    print(stdout, "%" PRIu64 " run%s of %d", runs, runs == 1 ? "" : "s", least);
    if (most > least) print(stdout, "..%d", most);
    fputs(" nodes, ", stdout);
    if (programs != NULL) print(stdout, "each `%s`", programs->command);
    else print(stdout, "quorum %s", quorum_table[asked->wish.policy].name);
    print(stdout, ", seeds %" PRIu64 "..%" PRIu64, asked->first_seed, asked->last_seed);
    if (asked->shards > 1)
        print(stdout, ", shard %" PRIu64 "/%" PRIu64, asked->shard, asked->shards);
    if (sum->counts.failed == 0) fputs(": no violation", stdout);
    else print(stdout, ": %" PRIu64 " FAILED", sum->counts.failed);
    if (!sweep_is_complete(sum)) {
        print(stdout, ", stopped after %" PRIu64 " of %" PRIu64 " seeds", runs, sweep_seeds(asked));
    }
    if (sum->missing[0] != '\0') print(stdout, "; run again: --shard %s", sum->missing);
    report_unjudged(stdout, &sum->unjudged);
    putchar('\n');
}

/* ---- as JUnit's XML: every seed is a test ------------------------------------------------- */

/* Of the seeds that were tried without a failure only their number is known; they come in order. */
static void print_junit(const struct sweep_sum *sum) {
    const struct sweep_options *asked = &sum->asked;
    struct outcome outcome;
    struct report report;
    struct text sums = text_local(300);
    size_t next = 0;
    memset(&outcome, 0, sizeof outcome);
    say_outages(sum, &sums);
    report_begin(&report, stdout, REPORT_JUNIT, (int)sum->counts.runs);
    report.sums = sums.at;
    for (uint64_t nth = 0; nth < sum->counts.runs; nth++) {
        const uint64_t seed = asked->first_seed + asked->shard - 1 + nth * asked->shards;
        const bool failed = next < sum->described && sum->failure[next].seed == seed;
        struct text name = text_in(outcome.name, sizeof outcome.name);
        text_addf(&name, "seed %lu", (unsigned long)seed);
        outcome.verdict.exit = failed ? EXIT_VIOLATED : EXIT_HOLDS;
        outcome.failure_count = 0;
        outcome.look[0] = '\0';
        if (failed) {
            outcome_fail(&outcome, sum->failure[next].detail);
            struct text look = text_in(outcome.look, sizeof outcome.look);
            text_addf(&look, "%s" VERSION_COMMENT, sum->failure[next].replay,
                      sum->failure[next].version);
            next++;
        }
        report_outcome(&report, &outcome);
    }
    report.unjudged = sum->unjudged;
    report_end(&report);
}

void sweep_print(const struct sweep_sum *sum, enum report_format format, bool quiet) {
    if (format == REPORT_JSON) {
        print_json(sum);
        return;
    }
    if (format == REPORT_JUNIT) {
        print_junit(sum);
        return;
    }
    for (size_t i = 0; i < sum->described; i++) print_failure(&sum->failure[i], &sum->asked);
    if (sum->counts.failed > sum->described) {
        print(stdout, "... and %" PRIu64 " more failing seeds\n",
              sum->counts.failed - sum->described);
    }
    if (!quiet) print_counts(sum);
    print_verdict(sum);
}
