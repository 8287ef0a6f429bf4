/* `sweep --merge`: the sums of shards, read strictly, and added up. */
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "commands/sweep.h"

/* More than that no reader of JSON keeps exactly; many can be added up. */
#define COUNT_MAX (INT64_C(1) << 53)

enum { SUM_BYTES_MAX = 1 << 24 }; /* of one: thousands of failures */

/* One record being read.  The first problem is kept, everything after it is passed over. */
struct record {
    const char *object;
    enum err err;
    struct err_info *info;
};

static void refuse(struct record *in, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

static void refuse(struct record *in, const char *format, ...) {
    va_list arguments;
    if (in->err != ERR_NONE) return;
    in->err = ERR_USAGE;
    struct text text = text_in(in->info->text, sizeof in->info->text);
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
}

/* ---- fields ------------------------------------------------------------------------------ */

/* NULL: there is none of this name, and that is an error. */
static const char *get(struct record *in, const char *key) {
    const char *at = in->object;
    struct json_member member;
    while (in->err == ERR_NONE && json_next(&at, &member)) {
        if (json_string_is(member.name, key)) return member.value;
    }
    refuse(in, "`%s` is missing", key);
    return NULL;
}

static const char *get_value(struct record *in, const char *key, enum json_type type,
                             const char *expected) {
    const char *value = get(in, key);
    if (value == NULL || json_type_of(value) == type) return value;
    refuse(in, "`%s`: expected %s", key, expected);
    return NULL;
}

static int64_t get_number(struct record *in, const char *key, int64_t max) {
    const char *value = get_value(in, key, JSON_INTEGER, "a number");
    int64_t number = 0;
    if (value == NULL || (json_integer(value, &number) && number >= 0 && number <= max)) {
        return number;
    }
    refuse(in, "`%s`: expected a number from 0 to %" PRId64, key, max);
    return 0;
}

/* null: "" */
static void copy_text(struct record *in, const char *key, const char *value, char *out,
                      size_t bytes) {
    struct text text = text_in(out, bytes);
    if (value == NULL || json_type_of(value) == JSON_NULL) return;
    if (json_type_of(value) == JSON_STRING) json_string(value, &text);
    else refuse(in, "`%s`: expected a string", key);
    if (text.cut) refuse(in, "`%s` is too long", key);
}

static uint64_t get_seed(struct record *in, const char *key) {
    char digits[32];
    uint64_t seed = 0;
    copy_text(in, key, get(in, key), digits, sizeof digits);
    if (!text_parse_uint(digits, strlen(digits), &seed)) {
        refuse(in, "`%s`: expected a number in quotes", key);
    }
    return seed;
}

static double get_seconds(struct record *in, const char *key) {
    const char *value = get(in, key);
    struct text digits = text_local(40);
    if (value != NULL) json_quote(value, &digits);
    char *end;
    const double seconds = strtod(digits.at, &end);
    if (end > digits.at && seconds >= 0 && seconds < (double)COUNT_MAX) return seconds;
    refuse(in, "`%s`: expected a duration", key);
    return 0;
}

/* ---- a record ------------------------------------------------------------------------------ */

/* What was asked for, as words of a command line. */
struct asked {
    char word[2 + 4 + RULE_COUNT][64];
    int words;
};

static void add_word(struct record *in, struct asked *self, const char *option, const char *value) {
    char *word = self->word[self->words++];
    const int length = snprintf(word, sizeof self->word[0], "--%s=", option);
    copy_text(in, option, value, word + length, sizeof self->word[0] - (size_t)length);
}

static void read_asked(struct record *in, struct sweep_options *out) {
    struct asked asked = { .word = { "ringleader", "sweep" }, .words = 2 };
    char *line[sizeof asked.word / sizeof asked.word[0] + 1];
    struct json_member rule;
    struct options options;
    struct err_info info = { "" };
    add_word(in, &asked, "seeds", get(in, "seeds"));
    add_word(in, &asked, "shard", get(in, "shard"));
    add_word(in, &asked, "nodes", get(in, "nodes"));
    add_word(in, &asked, "quorum", get(in, "quorum"));
    const char *broken = get_value(in, "broken", JSON_LIST, "a list of rules");
    for (int i = 0; i < RULE_COUNT && broken != NULL && json_next(&broken, &rule); i++) {
        add_word(in, &asked, "break", rule.value);
    }
    for (int i = 0; i < asked.words; i++) line[i] = asked.word[i];
    line[asked.words] = NULL;
    if (in->err != ERR_NONE) return;
    if (options_parse(&options, asked.words, line, &info) != ERR_NONE) refuse(in, "%s", info.text);
    else sweep_take(out, &options);
    out->line = NULL; /* it ends here */
    copy_text(in, "options", get(in, "options"), out->replay, sizeof out->replay);
}

static void read_counts(struct record *in, const struct sweep_options *asked,
                        struct sweep_counts *out) {
    const char *record = in->object;
    const uint64_t seeds = sweep_seeds(asked);
#define X(name) out->name = (uint64_t)get_number(in, #name, COUNT_MAX);
    SWEEP_COUNTS(X)
#undef X
    if (out->runs > seeds) refuse(in, "`runs` is more than the %" PRIu64 " seeds", seeds);
    if (out->failed > out->runs) refuse(in, "`failed` is more than `runs`");
    out->recovery_permille = (uint64_t)get_number(in, "recovery_permille_max", COUNT_MAX);
    out->recovery_seed = get_seed(in, "recovery_seed");
    out->seconds = get_seconds(in, "seconds");
    in->object = get_value(in, "sometimes", JSON_OBJECT, "an object");
    for (unsigned i = 0; i < SOMETIMES_COUNT; i++) {
        const enum sometimes_kind kind = (enum sometimes_kind)i;
        if (!sometimes_applies(kind, asked->wish.policy)) continue;
        out->sometimes[i] =
            (uint64_t)get_number(in, sometimes_table[kind].name, (int64_t)out->runs);
    }
    in->object = record;
}

static void read_spread(struct record *in, const char *key, struct spread *out) {
    const char *record = in->object, *list;
    struct json_member pair, member;
    in->object = get_value(in, key, JSON_OBJECT, "an object");
    if (in->err != ERR_NONE) return;
    out->worst_us = get_number(in, "worst", COUNT_MAX);
    out->worst_seed = get_seed(in, "worst_seed");
    list = get_value(in, "times", JSON_LIST, "a list");
    while (in->err == ERR_NONE && json_next(&list, &pair)) {
        int64_t number[2] = { 0 };
        const char *at = pair.value;
        for (int i = 0; i < 2 && json_type_of(pair.value) == JSON_LIST; i++) {
            if (!json_next(&at, &member) || !json_integer(member.value, &number[i])) break;
        }
        if (number[0] < 0 || number[1] < 1 || number[1] > COUNT_MAX) {
            refuse(in, "`%s`: `times`: expected pairs of a time and a number of runs", key);
            break;
        }
        out->runs[spread_step(number[0])] += (uint64_t)number[1];
    }
    in->object = record;
}

static enum unjudged_reason reason_by_words(const char *words) {
    for (unsigned why = 1; why < UNJUDGED_COUNT; why++) {
        if (text_equal(unjudged_reason((enum unjudged_reason)why), words))
            return (enum unjudged_reason)why;
    }
    return UNJUDGED_NOT;
}

static void read_unjudged(struct record *in, struct unjudged *out) {
    const char *record = in->object, *list = get_value(in, "not_judged", JSON_LIST, "a list");
    struct json_member member;
    while (in->err == ERR_NONE && json_next(&list, &member)) {
        char name[8], why[64];
        in->object = member.value;
        if (json_type_of(member.value) != JSON_OBJECT) refuse(in, "`not_judged`: expected objects");
        copy_text(in, "property", get(in, "property"), name, sizeof name);
        copy_text(in, "why", get(in, "why"), why, sizeof why);
        if (in->err != ERR_NONE) break;
        const enum property property = property_by_name(name);
        const enum unjudged_reason reason = reason_by_words(why);
        if (property == PROPERTY_COUNT || reason == UNJUDGED_NOT)
            refuse(in, "`not_judged`: there is no `%s`", property == PROPERTY_COUNT ? name : why);
        else out->why[property] = reason;
    }
    in->object = record;
}

static void read_failures(struct record *in, struct sweep_sum *out) {
    const char *record = in->object, *list = get_value(in, "failures", JSON_LIST, "a list");
    struct json_member member;
    while (in->err == ERR_NONE && json_next(&list, &member)) {
        struct sweep_failure failure;
        in->object = member.value;
        if (json_type_of(member.value) != JSON_OBJECT) refuse(in, "`failures`: expected objects");
        failure.seed = get_seed(in, "seed");
#define X(name) failure.name = get_number(in, #name, COUNT_MAX);
        SWEEP_FAILURE_NUMBERS(X)
#undef X
#define X(name, bytes) copy_text(in, #name, get(in, #name), failure.name, sizeof failure.name);
        SWEEP_FAILURE_TEXTS(X)
#undef X
        copy_text(in, "version", get(in, "version"), failure.version, sizeof failure.version);
        if (out->described == out->counts.failed) refuse(in, "`failures`: more than `failed`");
        if (in->err == ERR_NONE && !sweep_describe(out, &failure)) in->err = ERR_NO_MEMORY;
    }
    in->object = record;
}

/* *column: where it is wrong, from 0.  Errors: ERR_USAGE, ERR_NO_MEMORY. */
static enum err read_sum(const char *line, size_t length, struct sweep_sum *out, size_t *column,
                         struct err_info *info) {
    struct record in = { .object = line, .info = info };
    *out = (struct sweep_sum){ 0 };
    const bool good = json_check(line, length, column);
    if (good) *column = 0;
    if (!good || json_type_of(line) != JSON_OBJECT) {
        refuse(&in, "expected one object per line, as `sweep --format json` prints it");
    }
    if (in.err == ERR_NONE) read_asked(&in, &out->asked);
    if (in.err == ERR_NONE) read_counts(&in, &out->asked, &out->counts);
    if (in.err == ERR_NONE) read_spread(&in, "outage_us", &out->outage);
    if (in.err == ERR_NONE) read_spread(&in, "two_leaders_us", &out->split);
    if (in.err == ERR_NONE) read_unjudged(&in, &out->unjudged);
    if (in.err == ERR_NONE) read_failures(&in, out);
    copy_text(&in, "version", get(&in, "version"), out->version, sizeof out->version);
    return in.err;
}

/* ---- all of them ------------------------------------------------------------------------- */

/* One sum for each shard. */
struct shards {
    struct sweep_sum *sum;
    size_t count;
};

static struct sweep_sum *find(const struct shards *self, uint64_t shard) {
    for (size_t i = 0; i < self->count; i++) {
        if (self->sum[i].asked.shard == shard) return &self->sum[i];
    }
    return NULL;
}

static bool are_of_one_sweep(const struct sweep_options *a, const struct sweep_options *b) {
    return a->first_seed == b->first_seed && a->last_seed == b->last_seed &&
           a->shards == b->shards && a->wish.nodes_min == b->wish.nodes_min &&
           a->wish.nodes_max == b->wish.nodes_max && a->wish.policy == b->wish.policy &&
           a->wish.broken.bits == b->wish.broken.bits && strcmp(a->replay, b->replay) == 0;
}

/* Of two sums of one shard: what has failed counts, then how far it came. */
static bool tells_more(const struct sweep_counts *a, const struct sweep_counts *b) {
    return a->failed != b->failed ? a->failed > b->failed : a->runs > b->runs;
}

/* What is not kept stays in *sum, or comes back there. */
static enum err keep(struct shards *self, struct sweep_sum *sum, struct err_info *info) {
    struct sweep_sum *twin = find(self, sum->asked.shard);
    if (self->count > 0 && !are_of_one_sweep(&sum->asked, &self->sum->asked)) {
        err_info_say(info, "this is the sum of another sweep: seeds or options differ");
        return ERR_USAGE;
    }
    if (self->count > 0 && !text_equal(sum->version, self->sum->version)) {
        err_info_say(info,
                     "this is a sum of %s, the first one is of %s; a seed is the same run "
                     "only in the same version",
                     sum->version, self->sum->version);
        return ERR_USAGE;
    }
    if (twin == NULL) {
        struct sweep_sum *more = realloc(self->sum, (self->count + 1) * sizeof *more);
        if (more == NULL) return ERR_NO_MEMORY;
        self->sum = more;
        twin = &more[self->count++];
        *twin = (struct sweep_sum){ 0 };
    }
    if (tells_more(&twin->counts, &sum->counts)) return ERR_NONE;
    const struct sweep_sum old = *twin;
    *twin = *sum;
    *sum = old;
    return ERR_NONE;
}

static enum err read_all(struct shards *shards, struct lines *in, struct err_info *info) {
    struct sweep_sum sum;
    const char *line = NULL;
    size_t bytes = 0, column = 0;
    enum err err = lines_next(in, &line, &bytes, info);
    while (err == ERR_NONE && bytes > 0) {
        err = read_sum(line, bytes, &sum, &column, info);
        if (err == ERR_NONE) err = keep(shards, &sum, info);
        free(sum.failure);
        if (err == ERR_NONE) err = lines_next(in, &line, &bytes, info);
    }
    if (err == ERR_NONE && shards->count == 0) {
        in->line_no = 1;
        err = err_say(info, ERR_USAGE, "there is no sum of a sweep");
    }
    if (err == ERR_USAGE) (void)lines_refuse(in, (int)column + 1, info->text, info);
    return err;
}

/* Which shards are to be run again, or for the first time.  One that stopped at a failure would do
 * so again. */
static void name_missing(const struct shards *shards, struct text *out) {
    struct sweep_options asked = shards->sum->asked;
    if (asked.shards == 1) return;
    for (asked.shard = 1; asked.shard <= asked.shards && sweep_seeds(&asked) > 0; asked.shard++) {
        const struct sweep_sum *sum = find(shards, asked.shard);
        if (sum != NULL && (sweep_is_complete(sum) || sum->counts.failed > 0)) continue;
        if (out->length > 0) text_add_char(out, ' ');
        if (out->bytes - out->length < 64) {
            text_add(out, "...");
            return;
        }
        text_addf(out, "%" PRIu64 "/%" PRIu64, asked.shard, asked.shards);
    }
}

enum err sweep_merge(struct sweep_sum *sum, struct err_info *info) {
    struct shards shards = { 0 };
    struct lines in;
    enum err err = lines_open(&in, "-", SUM_BYTES_MAX, info);
    if (err == ERR_NONE) err = read_all(&shards, &in, info);
    lines_close(&in);
    if (err == ERR_NONE) {
        *sum = (struct sweep_sum){ .asked = shards.sum->asked };
        sum->asked.shard = sum->asked.shards = 1;
        text_copy(sum->version, sizeof sum->version, shards.sum->version);
        struct text missing = text_in(sum->missing, sizeof sum->missing);
        name_missing(&shards, &missing);
    }
    for (size_t i = 0; i < shards.count; i++) {
        const struct sweep_sum *part = &shards.sum[i];
        sweep_add(sum, &part->counts, &part->unjudged);
        spread_add(&sum->outage, &part->outage);
        spread_add(&sum->split, &part->split);
        for (size_t j = 0; err == ERR_NONE && j < part->described; j++) {
            if (!sweep_describe(sum, &part->failure[j])) err = ERR_NO_MEMORY;
        }
        free(part->failure);
    }
    free(shards.sum);
    sweep_sort(sum);
    return err;
}
