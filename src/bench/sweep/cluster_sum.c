/* Writes, reads and adds up the sums of sweeps in real time. */
#include "bench/sweep/cluster_sum.h"

#include <inttypes.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "bench/pool/sum_fields.h"
#include "bench/sweep/findings.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/text.h"
#include "runtime/io/writer.h"

/* The members that have their own names in the JSON. */
#define SUM_TEXTS(X) X(version) X(subject) X(arguments) X(seeds) X(missing) X(doubt)
#define SUM_NUMBERS(X) CLUSTER_COUNTS(X) X(took_us) X(side_by_side)
#define FAILURE_TEXTS(X)                                                                           \
    X(harm) X(kind) X(schedule) X(detail) X(story) X(statements) X(scenario) X(trace)
#define FAILURE_NUMBERS(X) X(faults) X(found_faults) X(repeats) X(recurrences) X(alike) X(found_us)

struct cluster_shard {
    struct cluster_shard *next; /* has a higher number */
    struct cluster_sum sum;
};

int cluster_sum_exit(const struct cluster_sum *self) {
    if (self->failed > 0)
        return EXIT_VIOLATED;
    if (!self->is_complete || self->suspect > 0)
        return EXIT_INCONCLUSIVE;

    return self->runs > 2 * self->inconclusive ? EXIT_HOLDS : EXIT_INCONCLUSIVE;
}

/* ---- writing ---- */

#define PUT_TEXT(name) writer_put(out, #name, self->name[0] != '\0' ? self->name : NULL);
#define PUT_NUMBER(name) writer_put(out, #name, self->name);

static void write_failure(const struct cluster_failure *self, struct writer *out) {
    writer_begin(out, NULL, '{');
    writer_seed(out, "seed", self->seed, NULL);
    writer_put(out, "shrunk", self->is_shrunk);
    FAILURE_NUMBERS(PUT_NUMBER)
    FAILURE_TEXTS(PUT_TEXT)
    writer_end(out);
}

void cluster_sum_write(const struct cluster_sum *self, struct writer *out) {
    writer_begin(out, NULL, '{');
    writer_bool(out, "real_time", true, NULL);
    writer_put(out, "exit", cluster_sum_exit(self));
    writer_put(out, "shard",
               text_temp("%" PRIu64 "/%" PRIu64, self->shard.index, self->shard.count));
    writer_put(out, "complete", self->is_complete);
    writer_put(out, "lacks_client", self->lacks_client);
    SUM_TEXTS(PUT_TEXT)
    SUM_NUMBERS(PUT_NUMBER)

    writer_begin(out, "failures", '[');
    for (int i = 0; i < self->failure_count; i++)
        write_failure(&self->failure[i], out);
    writer_end(out);
    writer_end(out);
}

/* ---- reading ---- */

#define READ_TEXT(name) sum_read_text(object, #name, out->name, sizeof out->name, info);
#define READ_NUMBER(name) out->name = sum_read_count(object, #name, info);

bool cluster_sum_is_meant(const char *object) {
    return json_type_of(object) == JSON_OBJECT && json_find(object, "real_time") != NULL;
}

static void read_failure(const char *object, struct cluster_failure *out, struct err_info *info) {
    out->seed = sum_read_seed(object, "seed", info);
    out->is_shrunk = sum_read_bool(object, "shrunk", info);
    FAILURE_NUMBERS(READ_NUMBER)
    FAILURE_TEXTS(READ_TEXT)
}

static void read_part(const char *object, struct shard_number *out, struct err_info *info) {
    char text[NAME_BYTES];
    sum_read_text(object, "shard", text, sizeof text, info);

    const char *slash = strchr(text, '/');
    if (slash == NULL || !text_parse_uint(text, (size_t)(slash - text), &out->index) ||
        !text_parse_uint(slash + 1, strlen(slash + 1), &out->count) || out->index == 0 ||
        out->index > out->count)
        sum_refuse(info, "`shard`: expected a part such as 3/8");
}

static void read_sum(const char *object, struct cluster_sum *out, struct err_info *info) {
    read_part(object, &out->shard, info);
    out->is_complete = sum_read_bool(object, "complete", info);
    out->lacks_client = sum_read_bool(object, "lacks_client", info);
    SUM_TEXTS(READ_TEXT)
    SUM_NUMBERS(READ_NUMBER)
    if (out->failed + out->inconclusive > out->runs)
        sum_refuse(info, "`failed` and `inconclusive` are more than `runs`");

    struct json_member item;
    for (const char *list = sum_read_list(object, "failures", info); json_next(&list, &item);) {
        if (out->failure_count == FINDINGS_MAX || (uint64_t)out->failure_count == out->failed) {
            sum_refuse(info, "`failures`: there are too many");
            return;
        }

        read_failure(item.value, &out->failure[out->failure_count++], info);
    }
}

static void check_same_sweep(const struct cluster_sum *sum, const struct cluster_sum *other,
                             struct err_info *info) {
    if (!text_equal(sum->seeds, other->seeds) || !text_equal(sum->arguments, other->arguments) ||
        sum->shard.count != other->shard.count)
        sum_refuse(info, SUM_OF_ANOTHER_SWEEP);
    if (!text_equal(sum->subject, other->subject) || !text_equal(sum->version, other->version))
        sum_refuse(info, "this is a sum of %s by %s, but an earlier one is of %s by %s",
                   sum->subject, sum->version, other->subject, other->version);
}

static bool says_more(const struct cluster_sum *sum, const struct cluster_sum *other) {
    if (sum->failed != other->failed)
        return sum->failed > other->failed;
    return sum->is_complete != other->is_complete ? sum->is_complete : sum->runs > other->runs;
}

enum err cluster_shards_read(struct cluster_shards *self, const char *object,
                             struct err_info *info) {
    struct cluster_shard *shard = calloc(1, sizeof *shard);
    if (shard == NULL)
        return ERR_NO_MEMORY;

    read_sum(object, &shard->sum, info);
    if (self->first != NULL)
        check_same_sweep(&shard->sum, &self->first->sum, info);
    if (info->text[0] != '\0') {
        free(shard);
        return ERR_USAGE;
    }

    struct cluster_shard **place = &self->first;
    while (*place != NULL && (*place)->sum.shard.index < shard->sum.shard.index)
        place = &(*place)->next;

    if (*place == NULL || (*place)->sum.shard.index > shard->sum.shard.index) {
        shard->next = *place;
        *place = shard;
        return ERR_NONE;
    }

    if (says_more(&shard->sum, &(*place)->sum))
        (*place)->sum = shard->sum;
    free(shard);
    return ERR_NONE;
}

void cluster_shards_free(struct cluster_shards *self) {
    while (self->first != NULL) {
        struct cluster_shard *next = self->first->next;
        free(self->first);
        self->first = next;
    }
}

/* ---- adding up ---- */

/* Of two failures of one kind, the one with fewer faults is kept, or else the more reliable. */
static void add_failure(struct cluster_sum *sum, const struct cluster_failure *failure) {
    for (int i = 0; i < sum->failure_count; i++) {
        struct cluster_failure *known = &sum->failure[i];
        if (!text_equal(known->kind, failure->kind))
            continue;

        const uint64_t alike = known->alike + failure->alike + 1;
        if (failure->faults < known->faults ||
            (failure->faults == known->faults && failure->recurrences > known->recurrences))
            *known = *failure;
        known->alike = alike;
        return;
    }

    if (sum->failure_count < FINDINGS_MAX)
        sum->failure[sum->failure_count++] = *failure;
}

static void add_sum(struct cluster_sum *sum, const struct cluster_sum *part) {
#define X(name) sum->name += part->name;
    CLUSTER_COUNTS(X)
#undef X

    if (part->took_us > sum->took_us)
        sum->took_us = part->took_us;
    if (part->side_by_side > sum->side_by_side)
        sum->side_by_side = part->side_by_side;
    if (sum->doubt[0] == '\0' || part->suspect > 0)
        text_copy(sum->doubt, sizeof sum->doubt, part->doubt);

    for (int i = 0; i < part->failure_count; i++)
        add_failure(sum, &part->failure[i]);
}

void cluster_shards_merge(const struct cluster_shards *self, struct cluster_sum *out) {
    *out = self->first->sum;
    for (const struct cluster_shard *shard = self->first->next; shard != NULL; shard = shard->next)
        add_sum(out, &shard->sum);

    struct text missing = text_in(out->missing, sizeof out->missing);
    const struct cluster_shard *next = self->first;
    for (uint64_t index = 1; index <= out->shard.count; index++) {
        const bool has_come = next != NULL && next->sum.shard.index == index;
        if ((!has_come || !next->sum.is_complete) &&
            !sum_name_missing(index, out->shard.count, &missing))
            break;
        if (has_come)
            next = next->next;
    }

    out->is_complete = missing.length == 0;
    out->shard = (struct shard_number){ 1, 1 };
}
