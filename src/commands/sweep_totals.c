/* The sum of a sweep: added up, printed, and read back by `sweep --merge`. */
#include <inttypes.h>
#include <stdlib.h>

#include "commands/report.h"

/* ---- adding up ------------------------------------------------------------------------------- */

uint64_t sweep_seed_count(const struct sweep_request *request) {
    const uint64_t span = request->last_seed - request->first_seed; /* the seeds, less one */
    if (request->shard - 1 > span) return 0;
    return (span - (request->shard - 1)) / request->shards + 1;
}

/* Keeps the greater value and, of equal ones, the lower seed, so the order does not matter. */
static void keep_worst(uint64_t *worst, uint64_t *worst_seed, uint64_t value, uint64_t seed) {
    if (value < *worst || (value == *worst && seed >= *worst_seed)) return;
    *worst = value;
    *worst_seed = seed;
}

void sweep_add_counts(struct sweep_counts *to, const struct sweep_counts *part) {
    if (to->runs == 0) to->unjudged = part->unjudged;
    else if (part->runs > 0) unjudged_add(&to->unjudged, &part->unjudged);
    to->runs += part->runs;
    to->failed += part->failed;
    to->events += part->events;
    to->elections += part->elections;
    to->faults += part->faults;
    to->cluster_us += part->cluster_us;
    to->seconds += part->seconds;
    for (int i = 0; i < SOMETIMES_COUNT; i++) to->sometimes[i] += part->sometimes[i];
    keep_worst(&to->recovery_permille, &to->recovery_seed, part->recovery_permille,
               part->recovery_seed);
}

bool sweep_add_failure(struct sweep_totals *sum, const struct sweep_failure *failure) {
    struct sweep_failure *all = realloc(sum->failures, (sum->described + 1) * sizeof *all);
    if (all == NULL) return false;
    sum->failures = all;
    size_t i = sum->described++;
    for (; i > 0 && all[i - 1].seed > failure->seed; i--) all[i] = all[i - 1];
    all[i] = *failure;
    return true;
}

/* The last bucket takes all that is longer. */
static int bucket_of(int64_t us) {
    int64_t digits = us / US_PER_MS;
    int bucket = 0;
    for (; digits >= 1000; digits /= 10) bucket += 900;
    return bucket + digits < HISTOGRAM_BUCKETS ? bucket + (int)digits : HISTOGRAM_BUCKETS - 1;
}

static int64_t bucket_us(int bucket) {
    int64_t digits = bucket, unit_us = US_PER_MS;
    for (; digits >= 1000; digits -= 900) unit_us *= 10;
    return digits * unit_us;
}

void histogram_add(struct histogram *self, int64_t us, uint64_t seed) {
    self->runs[bucket_of(us)]++;
    keep_worst(&self->worst_us, &self->worst_seed, (uint64_t)us, seed);
}

static int64_t percentile_us(const struct histogram *self, uint64_t percent) {
    uint64_t all = 0, so_far = 0;
    int bucket = 0;
    for (int i = 0; i < HISTOGRAM_BUCKETS; i++) all += self->runs[i];
    while (all > 0 && (so_far += self->runs[bucket]) * 100 < all * percent) bucket++;
    return bucket_us(bucket);
}

/* ---- the fields that are written and read back as they are ----------------------------------- */

struct sum_field {
    const char *key;                                      /* NULL ends a table */
    enum { AS_COUNT, AS_SEED, AS_SECONDS, AS_TEXT } type; /* uint64_t twice, double, char[] */
    size_t offset, bytes;
};
#define FIELD(key, type, record, member)                                                           \
    { key, type, offsetof(record, member), sizeof(((record *)0)->member) }

static const struct sum_field sum_fields[] = {
    FIELD("runs", AS_COUNT, struct sweep_totals, counts.runs),
    FIELD("failed", AS_COUNT, struct sweep_totals, counts.failed),
    FIELD("events", AS_COUNT, struct sweep_totals, counts.events),
    FIELD("elections", AS_COUNT, struct sweep_totals, counts.elections),
    FIELD("faults", AS_COUNT, struct sweep_totals, counts.faults),
    FIELD("cluster_us", AS_COUNT, struct sweep_totals, counts.cluster_us),
    { 0 },
};

static const struct sum_field last_fields[] = {
    FIELD("recovery_permille_max", AS_COUNT, struct sweep_totals, counts.recovery_permille),
    FIELD("recovery_seed", AS_SEED, struct sweep_totals, counts.recovery_seed),
    FIELD("seconds", AS_SECONDS, struct sweep_totals, counts.seconds),
    FIELD("version", AS_TEXT, struct sweep_totals, version),
    { 0 },
};

static const struct sum_field failure_fields[] = {
    FIELD("seed", AS_SEED, struct sweep_failure, seed),
    FIELD("version", AS_TEXT, struct sweep_failure, version),
    FIELD("property", AS_TEXT, struct sweep_failure, property),
    FIELD("detail", AS_TEXT, struct sweep_failure, detail),
    FIELD("replay", AS_TEXT, struct sweep_failure, replay),
    FIELD("trace", AS_TEXT, struct sweep_failure, trace),
    FIELD("scenario", AS_TEXT, struct sweep_failure, scenario),
    FIELD("t_us", AS_COUNT, struct sweep_failure, t_us),
    FIELD("nodes", AS_COUNT, struct sweep_failure, nodes),
    FIELD("faults", AS_COUNT, struct sweep_failure, faults),
    { 0 },
};

/* ---- printing -------------------------------------------------------------------------------- */

static void put_fields(struct writer *out, const struct sum_field *field, const void *record) {
    for (; field->key != NULL; field++) {
        const void *value = (const char *)record + field->offset;
        const char *text = value;
        switch (field->type) {
        case AS_COUNT: writer_put(out, field->key, *(const uint64_t *)value); break;
        case AS_SEED: writer_seed(out, field->key, *(const uint64_t *)value, NULL); break;
        case AS_SECONDS: writer_put(out, field->key, *(const double *)value); break;
        case AS_TEXT: writer_put(out, field->key, text[0] != '\0' ? text : NULL); break;
        }
    }
}

static void put_failure(struct writer *out, const struct sweep_failure *failure,
                        const struct sweep_request *request) {
    const struct programs *programs = request->wish.programs;
    struct text trace = text_local(2 * SWEEP_PATH_BYTES);
    struct text scenario = text_local(2 * SWEEP_PATH_BYTES);
    writer_begin(out, NULL, '{');
    put_fields(out, failure_fields, failure);
    writer_end(out);

    text_add_shell_word(&trace, failure->trace);
    text_add_shell_word(&scenario, failure->scenario);
    writer_text(out, "seed %" PRIu64 ": %s\n", failure->seed, failure->detail);
    writer_text(out, "  %s%" PRIu64 " fault%s on %" PRIu64 " nodes, violated at %s\n",
                request->as_found ? "" : "shortened to ", failure->faults, plural(failure->faults),
                failure->nodes, short_time((int64_t)failure->t_us).at);
    writer_text(out, "  again:    %s" VERSION_COMMENT "\n", failure->replay, failure->version);
    if (failure->trace[0] == '\0')
        writer_text(out, "  look:     the same with --out DIR keeps its trace\n");
    else
        writer_text(out, "  look:     ringleader replay %s" VERSION_COMMENT "\n", trace.at,
                    program_version);
    if (failure->scenario[0] != '\0')
        writer_text(out, "  scenario: ringleader run %s%s%s\n", scenario.at,
                    programs != NULL ? " -- " : "", programs != NULL ? programs->command : "");
}

/* What a good search should have seen.  The text ends with what it has never seen. */
static void put_sometimes(struct writer *out, const struct sweep_totals *sum) {
    const bool as_text = sum->counts.runs > 0 && sum->request.wish.programs == NULL;
    const uint64_t *runs = sum->counts.sometimes;
    if (as_text) writer_text(out, "sometimes (in how many runs):\n");
    writer_begin(out, "sometimes", '{');
    for (enum sometimes_kind kind = 0; kind < SOMETIMES_COUNT; kind++) {
        if (!sometimes_applies(kind, sum->request.wish.policy)) continue;
        writer_put(out, sometimes_table[kind].name, runs[kind]);
        if (as_text && runs[kind] > 0)
            writer_text(out, "%10" PRIu64 "  %s\n", runs[kind], sometimes_table[kind].help);
    }
    writer_end(out);
    for (enum sometimes_kind kind = 0; as_text && kind < SOMETIMES_COUNT; kind++) {
        if (sometimes_applies(kind, sum->request.wish.policy) && runs[kind] == 0)
            writer_text(out, "     NEVER  %s\n", sometimes_table[kind].help);
    }
}

static void put_histogram(struct writer *out, const char *key, const struct histogram *self) {
    const int64_t median_us = percentile_us(self, 50), p99_us = percentile_us(self, 99);
    if (self->worst_us == 0) writer_text(out, "never");
    else
        writer_text(out, "median %s, 99 of 100 within %s, worst %s (seed %" PRIu64 ")",
                    short_time(median_us).at, short_time(p99_us).at,
                    short_time((int64_t)self->worst_us).at, self->worst_seed);
    writer_begin(out, key, '{');
    writer_put(out, "median", median_us);
    writer_put(out, "p99", p99_us);
    writer_put(out, "worst", self->worst_us);
    writer_seed(out, "worst_seed", self->worst_seed, NULL);
    writer_begin(out, "times", '['); /* pairs of a duration and a number of runs */
    for (int i = 0; i < HISTOGRAM_BUCKETS; i++) {
        if (self->runs[i] == 0) continue;
        writer_begin(out, NULL, '[');
        writer_put(out, NULL, bucket_us(i));
        writer_put(out, NULL, self->runs[i]);
        writer_end(out);
    }
    writer_end(out);
    writer_end(out);
}

static void put_outages(struct writer *out, const struct sweep_totals *sum) {
    writer_text(out, "longest outage: ");
    put_histogram(out, "outage_us", &sum->outage);
    writer_text(out, "; two leaders: ");
    put_histogram(out, "two_leaders_us", &sum->split);
}

static void put_statistics(struct writer *out, const struct sweep_totals *sum) {
    const struct sweep_counts *counts = &sum->counts;
    const struct programs *programs = sum->request.wish.programs;
    put_sometimes(out, sum);
    writer_text(out,
                "%" PRIu64 " faults, %" PRIu64 " events, %" PRIu64 " elections, %" PRIu64
                " s of virtual time in %.1f s\n",
                counts->faults, counts->events, counts->elections, counts->cluster_us / US_PER_S,
                counts->seconds);
    put_outages(out, sum);
    writer_text(out, "\n");
    if (programs != NULL) {
        const int64_t slowest_us = programs->recover_us * (int64_t)counts->recovery_permille / 1000;
        writer_text(out, "once faults stopped, somebody had to lead within %s (--recover)",
                    short_time(programs->recover_us).at);
        if (slowest_us > 0)
            writer_text(out, "; the slowest took %s, seed %" PRIu64, short_time(slowest_us).at,
                        counts->recovery_seed);
        writer_text(out, "\n");
    } else if (counts->recovery_permille > 0) {
        writer_text(out,
                    "slowest recovery once faults stopped: %.1f%% of the bound, seed %" PRIu64 "\n",
                    (double)counts->recovery_permille / 10, counts->recovery_seed);
    }
}

/* The last line of the text. */
static void put_verdict(struct writer *out, const struct sweep_totals *sum) {
    const struct sweep_request *request = &sum->request;
    const struct plan_options *wish = &request->wish;
    const uint64_t runs = sum->counts.runs, seeds = sweep_seed_count(request);
    writer_text(out, "%" PRIu64 " run%s of %d", runs, plural(runs), wish->nodes_min);
    if (wish->nodes_max > wish->nodes_min) writer_text(out, "..%d", wish->nodes_max);
    if (wish->programs != NULL) writer_text(out, " nodes, each `%s`", wish->programs->command);
    else writer_text(out, " nodes, quorum %s", quorum_table[wish->policy].name);
    writer_text(out, ", seeds %" PRIu64 "..%" PRIu64, request->first_seed, request->last_seed);
    if (request->shards > 1)
        writer_text(out, ", shard %" PRIu64 "/%" PRIu64, request->shard, request->shards);
    if (sum->counts.failed == 0) writer_text(out, ": no violation");
    else writer_text(out, ": %" PRIu64 " FAILED", sum->counts.failed);
    if (runs < seeds)
        writer_text(out, ", stopped after %" PRIu64 " of %" PRIu64 " seeds", runs, seeds);
    if (sum->missing[0] != '\0') writer_text(out, "; run again: --shard %s", sum->missing);
    writer_unjudged(out, "not_judged", &sum->counts.unjudged);
    writer_text(out, "\n");
}

/* Every seed is a test case.  Those that passed are only counted, but they come in order. */
static void put_junit(struct writer *out, const struct sweep_totals *sum) {
    size_t next = 0;
    writer_text(out, JUNIT_HEAD, (int)sum->counts.runs);
    for (uint64_t nth = 0; nth < sum->counts.runs; nth++) {
        const uint64_t seed = sweep_nth_seed(&sum->request, nth);
        const bool failed = next < sum->described && sum->failures[next].seed == seed;
        writer_text(out, JUNIT_CASE "seed %" PRIu64 "\" time=\"0.000000\"%s>\n", seed,
                    failed ? "" : "/");
        if (!failed) continue;
        const struct sweep_failure *failure = &sum->failures[next++];
        junit_print(out->out, "    <failure message=\"", failure->detail);
        junit_print(out->out, "\">", failure->detail);
        junit_print(out->out, "\n", failure->replay);
        junit_print(out->out, "", text_temp(VERSION_COMMENT, failure->version));
        writer_text(out, "\n</failure>\n  </testcase>\n");
    }
    writer_text(out, "  <system-out>");
    put_outages(out, sum);
    writer_unjudged(out, NULL, &sum->counts.unjudged);
    writer_text(out, "</system-out>\n</testsuite>\n");
}

void sweep_print(const struct sweep_totals *sum, const struct options *line) {
    const struct sweep_request *request = &sum->request;
    struct writer writer = { .out = stdout, .json = options_json(line) }, *out = &writer;
    if (options_has(line, "format") && text_equal(options_text(line, "format"), "junit")) {
        put_junit(out, sum);
        return;
    }
    writer_begin(out, NULL, '{');
    writer_put(out, "seeds",
               text_temp("%" PRIu64 "..%" PRIu64, request->first_seed, request->last_seed));
    writer_put(out, "shard", text_temp("%" PRIu64 "/%" PRIu64, request->shard, request->shards));
    writer_put(out, "nodes", text_temp("%d..%d", request->wish.nodes_min, request->wish.nodes_max));
    writer_put(out, "quorum", quorum_table[request->wish.policy].name);
    writer_rules(out, "broken", request->wish.broken);
    writer_put(out, "options", request->options + (request->options[0] == ' '));
    writer_bool(out, "complete", sum->counts.runs >= sweep_seed_count(request), NULL);
    if (sum->missing[0] != '\0') writer_put(out, "missing", sum->missing);
    put_fields(out, sum_fields, sum);
    writer_begin(out, "failures", '[');
    for (size_t i = 0; i < sum->described; i++) put_failure(out, &sum->failures[i], request);
    writer_end(out);
    if (sum->counts.failed > sum->described)
        writer_text(out, "... and %" PRIu64 " more failing seeds\n",
                    sum->counts.failed - sum->described);
    if (out->json || !options_has(line, "quiet")) put_statistics(out, sum);
    put_verdict(out, sum);
    put_fields(out, last_fields, sum);
    writer_end(out);
}

/* ---- reading one sum ------------------------------------------------------------------------- */

#define COUNT_MAX (INT64_C(1) << 53) /* what every reader of JSON keeps exactly */

/* The first problem is kept in *info, whose text is empty until then. */
#define refuse(info, ...) ((info)->text[0] == '\0' ? err_info_say(info, __VA_ARGS__) : (void)0)

/* NULL: it is missing, or `object` is NULL or no object. */
static const char *member(const char *object, const char *key, struct err_info *info) {
    struct json_member found;
    const bool is_object = object != NULL && json_type_of(object) == JSON_OBJECT;
    while (is_object && json_next(&object, &found)) {
        if (json_string_is(found.name, key)) return found.value;
    }
    refuse(info, "`%s` is missing", key);
    return NULL;
}

/* An empty one if there is none. */
static const char *list_member(const char *object, const char *key, struct err_info *info) {
    const char *list = member(object, key, info);
    if (list != NULL && json_type_of(list) == JSON_LIST) return list;
    refuse(info, "`%s`: expected a list", key);
    return "[]";
}

/* Reads `value`, which may be NULL after an error, into the field of the record. */
static void read_value(const char *value, const struct sum_field *field, void *record,
                       struct err_info *info) {
    void *to = (char *)record + field->offset;
    struct text text = field->type == AS_TEXT ? text_in(to, field->bytes) : text_local(40);
    int64_t count = -1;
    char *end;
    if (value == NULL) return;
    const enum json_type type = json_type_of(value);
    if (type == JSON_STRING) json_string(value, &text);
    switch (field->type) {
    case AS_COUNT:
        if (type == JSON_INTEGER && json_integer(value, &count) && count >= 0 && count <= COUNT_MAX)
            *(uint64_t *)to = (uint64_t)count;
        else refuse(info, "`%s`: expected a number from 0 to %" PRId64, field->key, COUNT_MAX);
        break;
    case AS_SEED:
        if (!text_parse_uint(text.at, text.length, to))
            refuse(info, "`%s`: expected a number in quotes", field->key);
        break;
    case AS_SECONDS: {
        const double seconds = strtod(value, &end); /* the object's brace ends it at the latest */
        if (end > value && seconds >= 0 && seconds < (double)COUNT_MAX) *(double *)to = seconds;
        else refuse(info, "`%s`: expected a duration", field->key);
        break;
    }
    case AS_TEXT:
        if (type != JSON_STRING && type != JSON_NULL)
            refuse(info, "`%s`: expected a string", field->key);
        if (text.cut) refuse(info, "`%s` is too long", field->key);
        break;
    }
}

/* Reads a member that is in no table into a variable of its type. */
#define read_member(object, key, type, variable, info)                                             \
    read_value(member(object, key, info), &(struct sum_field){ key, type, 0, sizeof(variable) },   \
               &(variable), info)

static void read_fields(const char *object, const struct sum_field *field, void *record,
                        struct err_info *info) {
    for (; field->key != NULL; field++)
        read_value(member(object, field->key, info), field, record, info);
}

/* What was asked for is made into a command line again, and checked as one. */
static void read_request(const char *object, struct sweep_request *out, struct err_info *info) {
    static const char *const keys[] = { "seeds", "shard", "nodes", "quorum" };
    enum { FIXED = 2 + COUNT_OF(keys), WORDS = FIXED + RULE_COUNT };
    char words[WORDS][80] = { "ringleader", "sweep" }, *argv[WORDS + 1] = { words[0], words[1] },
         value[64] = "";
    struct json_member rule;
    struct options line;
    int count = 2;
    for (; count < FIXED; count++) {
        read_member(object, keys[count - 2], AS_TEXT, value, info);
        argv[count] = text_format(words[count], sizeof words[0], "--%s=%s", keys[count - 2], value);
    }
    for (const char *list = list_member(object, "broken", info);
         count < WORDS && json_next(&list, &rule); count++) {
        read_value(rule.value, &(struct sum_field){ "broken", AS_TEXT, 0, sizeof value }, value,
                   info);
        argv[count] = text_format(words[count], sizeof words[0], "--break=%s", value);
    }
    if (info->text[0] != '\0' || options_parse(&line, count, argv, info) != ERR_NONE) return;
    sweep_read_request(out, &line);
    read_member(object, "options", AS_TEXT, out->options, info);
}

static void read_histogram(const char *sum, const char *key, struct histogram *out,
                           struct err_info *info) {
    const char *object = member(sum, key, info);
    struct json_member pair, us, runs;
    read_member(object, "worst", AS_COUNT, out->worst_us, info);
    read_member(object, "worst_seed", AS_SEED, out->worst_seed, info);
    for (const char *list = list_member(object, "times", info); json_next(&list, &pair);) {
        int64_t duration_us = 0, count = 0;
        if (json_type_of(pair.value) == JSON_LIST && json_next(&pair.value, &us) &&
            json_next(&pair.value, &runs) && json_integer(us.value, &duration_us) &&
            json_integer(runs.value, &count) && duration_us >= 0 && count >= 1 &&
            count <= COUNT_MAX)
            out->runs[bucket_of(duration_us)] += (uint64_t)count;
        else refuse(info, "`%s`: `times`: expected pairs of a time and a number of runs", key);
    }
}

static void read_counts(const char *object, struct sweep_totals *out, struct err_info *info) {
    struct sweep_counts *counts = &out->counts;
    struct json_member item;
    const uint64_t seeds = sweep_seed_count(&out->request);
    read_fields(object, sum_fields, out, info);
    if (counts->runs > seeds) refuse(info, "`runs` is more than the %" PRIu64 " seeds", seeds);
    if (counts->failed > counts->runs) refuse(info, "`failed` is more than `runs`");
    read_fields(object, last_fields, out, info);
    for (enum sometimes_kind kind = 0; kind < SOMETIMES_COUNT; kind++) {
        if (sometimes_applies(kind, out->request.wish.policy))
            read_member(member(object, "sometimes", info), sometimes_table[kind].name, AS_COUNT,
                        counts->sometimes[kind], info);
        if (counts->sometimes[kind] > counts->runs)
            refuse(info, "`%s` is more than `runs`", sometimes_table[kind].name);
    }
    for (const char *list = list_member(object, "not_judged", info); json_next(&list, &item);) {
        char name[8] = "", words[64] = "";
        read_member(item.value, "property", AS_TEXT, name, info);
        read_member(item.value, "why", AS_TEXT, words, info);
        const enum property property = property_by_name(name);
        enum unjudged_reason why = UNJUDGED_NOT + 1;
        while (why < UNJUDGED_COUNT && !text_equal(unjudged_reason(why), words)) why++;
        if (property < PROPERTY_COUNT && why < UNJUDGED_COUNT) counts->unjudged.why[property] = why;
        else
            refuse(info, "`not_judged`: there is no `%s`",
                   property == PROPERTY_COUNT ? name : words);
    }
}

/* *out begins as zeroes.  ERR_USAGE, ERR_NO_MEMORY. */
static enum err read_sum(const char *object, struct sweep_totals *out, struct err_info *info) {
    struct json_member item;
    read_request(object, &out->request, info);
    if (info->text[0] != '\0') return ERR_USAGE;
    read_counts(object, out, info);
    read_histogram(object, "outage_us", &out->outage, info);
    read_histogram(object, "two_leaders_us", &out->split, info);
    for (const char *list = list_member(object, "failures", info); json_next(&list, &item);) {
        struct sweep_failure failure = { .seed = 0 };
        read_fields(item.value, failure_fields, &failure, info);
        if (out->described == out->counts.failed) refuse(info, "`failures`: more than `failed`");
        if (info->text[0] != '\0') break;
        if (!sweep_add_failure(out, &failure)) return ERR_NO_MEMORY;
    }
    return info->text[0] != '\0' ? ERR_USAGE : ERR_NONE;
}

/* ---- merging --------------------------------------------------------------------------------- */

struct shards {
    struct sweep_totals *sum; /* owned; one for each shard that was read */
    size_t count;
};

static struct sweep_totals *find_shard(const struct shards *self, uint64_t shard) {
    for (size_t i = 0; i < self->count; i++) {
        if (self->sum[i].request.shard == shard) return &self->sum[i];
    }
    return NULL;
}

/* Of two sums of one shard, the one with more failures counts, and then the one with more runs.  If
 * *sum is kept, its failures move into *self. */
static enum err keep_shard(struct shards *self, struct sweep_totals *sum, struct err_info *info) {
    const struct sweep_totals *first = self->count > 0 ? self->sum : sum;
    const struct sweep_request *a = &sum->request, *b = &first->request;
    if (a->first_seed != b->first_seed || a->last_seed != b->last_seed || a->shards != b->shards ||
        a->wish.nodes_min != b->wish.nodes_min || a->wish.nodes_max != b->wish.nodes_max ||
        a->wish.policy != b->wish.policy || a->wish.broken.bits != b->wish.broken.bits ||
        !text_equal(a->options, b->options))
        return err_say(info, ERR_USAGE,
                       "this is the sum of another sweep: seeds or options differ");
    if (!text_equal(sum->version, first->version))
        return err_say(info, ERR_USAGE,
                       "this is a sum of %s, the first one is of %s; a seed is the same run "
                       "only in the same version",
                       sum->version, first->version);

    struct sweep_totals *kept = find_shard(self, a->shard);
    if (kept == NULL) {
        struct sweep_totals *more = realloc(self->sum, (self->count + 1) * sizeof *more);
        if (more == NULL) return ERR_NO_MEMORY;
        self->sum = more;
        kept = &more[self->count++];
    } else {
        const struct sweep_counts *old = &kept->counts, *new = &sum->counts;
        if (old->failed != new->failed ? old->failed > new->failed : old->runs > new->runs)
            return ERR_NONE;
        free(kept->failures);
    }
    *kept = *sum;
    sum->failures = NULL;
    return ERR_NONE;
}

static enum err read_shards(struct shards *shards, struct err_info *info) {
    static struct sweep_totals sum; /* large */
    struct lines in;
    const char *line;
    size_t bytes, column = 0;
    enum err err = lines_open(&in, "-", 1 << 24, info); /* a line may have thousands of failures */
    while (err == ERR_NONE && (err = lines_next(&in, &line, &bytes, info)) == ERR_NONE &&
           bytes > 0) {
        size_t wrong;
        memset(&sum, 0, sizeof sum);
        if (!json_check(line, bytes, &wrong)) {
            column = wrong;
            err = err_say(info, ERR_USAGE,
                          "expected one object per line, as `sweep --format json` prints it");
        }
        if (err == ERR_NONE) err = read_sum(line + strspn(line, " \t\r"), &sum, info);
        if (err == ERR_NONE) err = keep_shard(shards, &sum, info);
        free(sum.failures);
    }
    if (err == ERR_NONE && shards->count == 0) {
        in.line_no = 1;
        err = err_say(info, ERR_USAGE, "there is no sum of a sweep");
    }
    if (err == ERR_USAGE) (void)lines_refuse(&in, (int)column + 1, info->text, info);
    lines_close(&in);
    return err;
}

/* The shards that are absent or unfinished.  One that stopped at a failure would do so again. */
static void name_missing(const struct shards *shards, struct text *out) {
    struct sweep_request request = shards->sum->request;
    for (request.shard = 1; request.shards > 1 && request.shard <= request.shards;
         request.shard++) {
        const struct sweep_totals *sum = find_shard(shards, request.shard);
        const uint64_t seeds = sweep_seed_count(&request);
        if (seeds == 0) return;
        if (sum != NULL && (sum->counts.runs >= seeds || sum->counts.failed > 0)) continue;
        if (out->length > 0) text_add_char(out, ' ');
        if (out->bytes - out->length < 64) {
            text_add(out, "...");
            return;
        }
        text_addf(out, "%" PRIu64 "/%" PRIu64, request.shard, request.shards);
    }
}

static void merge_histogram(struct histogram *to, const struct histogram *part) {
    for (int i = 0; i < HISTOGRAM_BUCKETS; i++) to->runs[i] += part->runs[i];
    keep_worst(&to->worst_us, &to->worst_seed, part->worst_us, part->worst_seed);
}

enum err sweep_merge(struct sweep_totals *sum, struct err_info *info) {
    struct shards shards = { 0 };
    struct text missing = text_in(sum->missing, sizeof sum->missing);
    enum err err = read_shards(&shards, info);
    if (err == ERR_NONE) {
        sum->request = shards.sum->request;
        sum->request.shard = sum->request.shards = 1;
        text_copy(sum->version, sizeof sum->version, shards.sum->version);
        name_missing(&shards, &missing);
    }
    for (size_t i = 0; i < shards.count; i++) {
        const struct sweep_totals *part = &shards.sum[i];
        sweep_add_counts(&sum->counts, &part->counts);
        merge_histogram(&sum->outage, &part->outage);
        merge_histogram(&sum->split, &part->split);
        for (size_t k = 0; err == ERR_NONE && k < part->described; k++) {
            if (!sweep_add_failure(sum, &part->failures[k])) err = ERR_NO_MEMORY;
        }
        free(part->failures);
    }
    free(shards.sum);
    return err;
}
