/* Collects one result per shard, and merges them once all files are read. */
#include "campaign/shards.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "campaign/results.h"
#include "campaign/results_json.h"
#include "campaign/results_scanner.h"
#include "core/base/error.h"
#include "core/base/range.h"
#include "core/base/text.h"
#include "runtime/io/lines.h"
#include "runtime/io/print.h"
#include "runtime/threads/memory.h"

enum { LINE_BYTES_MAX = 1 << 30, MISSING_LISTED_MAX = 40 };

struct saved_shard {
    struct saved_shard *next;
    struct results results;
    const char *path; /* borrowed */
    bool is_duplicate;
};

/* ---- reading ---- */

static enum err check_same_campaign(const struct results *first, const struct results *other,
                                    struct err_info *info) {
    if (first->kind != other->kind || first->shard.count != other->shard.count ||
        !text_equal(first->command, other->command))
        return err_describe(info, ERR_USAGE,
                            "this shard is from a different campaign: it is one of %" PRIu64
                            " shards of `%s`, not one of %" PRIu64 " of `%s`",
                            other->shard.count, text_excerpt(other->command, 150),
                            first->shard.count, text_excerpt(first->command, 150));
    if (!text_equal(first->version, other->version))
        return err_describe(info, ERR_USAGE, "this shard was run by %s, but the others by %s",
                            text_excerpt(other->version, 100), text_excerpt(first->version, 100));
    if (!text_equal(first->subject, other->subject))
        return err_describe(info, ERR_USAGE, "this shard tested %s, but the others tested %s",
                            text_excerpt(other->subject, 150), text_excerpt(first->subject, 150));
    if (first->scenarios_hash != other->scenarios_hash)
        return err_describe(info, ERR_USAGE,
                            "this shard ran a different scenario than the others: the scenario "
                            "text changed; run all shards again");

    return ERR_NONE;
}

static bool is_preferred(const struct results *one, const struct results *other) {
    const size_t failed = results_count_exit(one, EXIT_VIOLATED);
    const size_t other_failed = results_count_exit(other, EXIT_VIOLATED);

    if (failed != other_failed)
        return failed > other_failed;
    if (results_are_complete(one) != results_are_complete(other))
        return results_are_complete(one);
    if (one->runs_executed != other->runs_executed)
        return one->runs_executed > other->runs_executed;
    return results_count_exit(one, EXIT_PASS) > results_count_exit(other, EXIT_PASS);
}

static void free_shard(struct saved_shard *shard) {
    results_free(&shard->results);
    free(shard);
}

static void insert(struct shards *self, struct saved_shard *shard) {
    const uint64_t index = shard->results.shard.index;
    struct saved_shard **link = &self->first;
    while (*link != NULL && (*link)->results.shard.index < index)
        link = &(*link)->next;

    struct saved_shard *existing = *link;
    if (existing == NULL || existing->results.shard.index != index) {
        shard->next = existing;
        *link = shard;
        return;
    }

    shard->next = existing->next;
    *link = is_preferred(&shard->results, &existing->results) ? shard : existing;
    (*link)->is_duplicate = true;
    free_shard(*link == shard ? existing : shard);
}

static bool is_compared(const struct shards *self, const struct saved_shard *shard) {
    return shard != NULL && shard->results.kind == self->compared_kind &&
           shard->results.shard.count == 1;
}

static bool has_pair(const struct shards *self) {
    return is_compared(self, self->first) && self->first->next != NULL;
}

bool shards_are_pair(const struct shards *self) {
    return has_pair(self) && self->unread.end == 0;
}

/* Checks that `shard` can be compared with the results that have been read. */
static enum err check_pair(const struct shards *self, const struct saved_shard *shard,
                           struct err_info *info) {
    const char *name = self->compared_kind->name;
    const struct saved_shard *whole = is_compared(self, shard) ? shard : self->first;
    const struct saved_shard *other = whole == shard ? self->first : shard;

    if (other->results.kind != whole->results.kind)
        return err_describe(info, ERR_USAGE,
                            "a %s (%s) cannot be compared with the results of `%s` (%s)", name,
                            text_excerpt(whole->path, 100), other->results.kind->name,
                            text_excerpt(other->path, 100));
    if (!is_compared(self, other))
        return err_describe(info, ERR_USAGE,
                            "a whole %s (%s) cannot be compared with shard %" PRIu64 "/%" PRIu64
                            " (%s); merge the shards first: ringleader explain SHARD... --format "
                            "json > FILE",
                            name, text_excerpt(whole->path, 100), other->results.shard.index,
                            other->results.shard.count, text_excerpt(other->path, 100));
    if (has_pair(self))
        return err_describe(info, ERR_USAGE,
                            "this is a third %s; two are compared at a time, and only the parts of "
                            "a --shard are merged",
                            name);
    return ERR_NONE;
}

static enum err read_shard(struct shards *self, const char *object, const char *path,
                           struct err_info *info) {
    struct saved_shard *shard = xcalloc(1, sizeof *shard);
    shard->path = path;
    enum err err = results_json_read(object, self->kinds, &shard->results, info);
    const bool is_second =
        self->first != NULL && (is_compared(self, self->first) || is_compared(self, shard));
    if (err == ERR_NONE && self->first != NULL)
        err = is_second ? check_pair(self, shard, info)
                        : check_same_campaign(&self->first->results, &shard->results, info);

    if (err != ERR_NONE)
        free_shard(shard);
    else if (is_second)
        self->first->next = shard;
    else
        insert(self, shard);
    return err;
}

enum err shards_read(struct shards *self, struct lines *file, struct err_info *info) {
    struct results_scanner scanner = { .file = file, .unread = &self->unread };
    const size_t unread_bytes = self->unread.end;
    const char *object;
    bool has_any = false;
    enum err err;

    file->line_bytes_max = LINE_BYTES_MAX;
    while ((err = results_scanner_next(&scanner, &object, info)) == ERR_NONE && object != NULL) {
        has_any = true;
        err = read_shard(self, object, file->path, info);
        if (err == ERR_USAGE)
            err = results_scanner_error(&scanner, info->text, info);
        if (err != ERR_NONE)
            break;
    }

    results_scanner_free(&scanner);
    if (err == ERR_NONE && !has_any && self->unread.end == unread_bytes) {
        const char *line = text_temp("%s has no results\n", text_excerpt(file->path, 300));
        buffer_add(&self->unread, line, strlen(line));
    }
    return err;
}

const char *shards_take(struct shards *self, struct results *out) {
    struct saved_shard *shard = self->first;
    const char *path = shard->path;

    self->first = shard->next;
    *out = shard->results;
    free(shard);
    return path;
}

/* ---- merging ---- */

static void list_missing(const struct saved_shard *shard, struct text *out) {
    const uint64_t count = shard->results.shard.count;
    int listed = 0;

    for (uint64_t index = 1; index <= count && listed <= MISSING_LISTED_MAX; index++) {
        const bool is_present = shard != NULL && shard->results.shard.index == index;
        const bool is_complete = is_present && results_are_complete(&shard->results);
        if (is_present)
            shard = shard->next;
        if (is_complete)
            continue;

        if (listed++ == MISSING_LISTED_MAX)
            text_append(out, " ...");
        else
            text_appendf(out, "%s%" PRIu64 "/%" PRIu64, listed > 1 ? " " : "", index, count);
    }
}

enum err shards_merge(struct shards *self, struct results *out, struct err_info *info) {
    buffer_add(&self->unread, "", 1);
    const char *unread = self->unread.data;
    const int first_bytes = (int)strcspn(unread, "\n");
    if (self->first == NULL)
        return err_describe(info, ERR_TRUNCATED, "%.*s; there is nothing to merge", first_bytes,
                            unread);
    if (is_compared(self, self->first) && first_bytes > 0)
        return err_describe(info, ERR_TRACE, "%.*s, so the %s in %s is not compared", first_bytes,
                            unread, self->compared_kind->name,
                            text_excerpt(self->first->path, 100));

    const struct results *first = &self->first->results;
    struct text missing = text_local(2000);
    list_missing(self->first, &missing);

    results_init(out, first->kind);
    results_add_lines(out, &out->unread, unread);
    out->version = first->version;
    out->command = first->command;
    out->subject = first->subject;
    out->inputs_json = first->inputs_json;
    out->scenarios_hash = first->scenarios_hash;
    out->missing_shards =
        first->shard.count > 1 ? results_copy_string(out, missing.data) : first->missing_shards;

    for (struct saved_shard *shard = self->first; shard != NULL; shard = shard->next) {
        const struct shard_number number = shard->results.shard;
        if (shard->is_duplicate)
            print(stderr,
                  "ringleader: shard %" PRIu64 "/%" PRIu64
                  " appears more than once; counting it once\n",
                  number.index, number.count);
        results_merge(out, &shard->results);
    }

    return ERR_NONE;
}

void shards_free(struct shards *self) {
    free(self->unread.data);
    self->unread = (struct buffer){};
    while (self->first != NULL) {
        struct saved_shard *next = self->first->next;
        free_shard(self->first);
        self->first = next;
    }
}
