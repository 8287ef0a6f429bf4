/* Combines all inputs into `struct facts`: names them after their paths, orders rotated parts,
 * and drops copies and overlaps. */
#include "logs/read/reader.h"

#include <stdlib.h>
#include <string.h>

#include "base/calendar.h"
#include "base/error.h"
#include "base/text.h"
#include "base/time.h"
#include "logs/facts.h"
#include "logs/read/parsing.h"
#include "logs/read/string_pool.h"

/* ---- the parts of a path --------------------------------------------------------------------- */

static const char *base_of(const char *path) {
    const char *slash = strrchr(path, '/');
    return slash != NULL && slash[1] != '\0' ? slash + 1 : path;
}

/* Includes the final slash. */
static struct piece folder_of(const char *path) {
    const char *base = base_of(path);
    while (text_starts(path, "./") && path < base) path += 2;
    return piece_between(path, base);
}

/* The text before the first separator, or all of it. */
static struct piece first_of(struct piece text, char separator) {
    const char *end = text.length > 1 ? memchr(text.at + 1, separator, text.length - 1) : NULL;
    return end != NULL ? piece_between(text.at, end) : text;
}

/* The last component, ignoring a trailing separator. */
static struct piece last_of(struct piece text, char separator) {
    if (text.length > 0 && text.at[text.length - 1] == separator) text.length--;
    const char *before = memrchr(text.at, separator, text.length);
    return before != NULL ? piece_between(before + 1, text.at + text.length) : text;
}

static bool is_date(const char *at) {
    return at[0] == '2' && at[1] == '0' &&
           (skip_digits(at) - at >= 8 ||
            (skip_digits(at) == at + 4 && at[4] == '-' && skip_digits(at + 5) == at + 7));
}

/* The IPv4 address that the name starts with, if any. */
static struct piece address_in(const char *name) {
    const char *at = name;
    for (int i = 0; i < 4; i++) {
        if ((i > 0 && *at++ != '.') || !is_digit(*at)) return (struct piece){ 0 };
        at = skip_digits(at);
    }
    return piece_between(name, at);
}

/* The file name without `.log` and the suffixes of rotation and compression. */
static struct piece name_of(const char *path) {
    const char *base = base_of(path), *at = base + address_in(base).length;
    for (; *at != '\0'; at++) {
        if (at == base || (*at != '.' && *at != '-' && *at != '_')) continue;
        const struct piece word = { at + 1, strcspn(at + 1, ".-_") };
        if (is_date(word.at) ||
            (*at == '.' && piece_among(word, "log txt json jsonl out err gz zst xz bz2 ")))
            break;
        const char *end = skip_digits(word.at);
        if (*at == '.' && end > word.at &&
            (*end == '\0' || piece_among(piece_of(end), ".gz .zst .xz .bz2 ")))
            break;
    }
    return piece_between(base, at);
}

static struct piece plain_stem(const char *path) {
    const struct piece address = address_in(base_of(path));
    return address.length > 0 ? address : first_of(name_of(path), '.');
}

/* The pod in the kubelet's NAMESPACE_POD_UID/CONTAINER/0.log, if the path has that form. */
static struct piece pod_of(const char *path) {
    const struct piece name = name_of(path), folder = folder_of(path);
    const struct piece pod = last_of(piece_between(folder.at, last_of(folder, '/').at), '/');
    const char *first = memchr(pod.at, '_', pod.length), *last = memrchr(pod.at, '_', pod.length);
    if (skip_digits(name.at) != name.at + name.length || first == NULL || last - first < 2)
        return (struct piece){ 0 };
    return piece_between(first + 1, last);
}

/* ---- stems: the part of a path that names the member ----------------------------------------- */

/* Do they differ only in a final letter or number, like A and B or db1 and db2? */
static bool of_a_series(struct piece a, struct piece b) {
    if (piece_equal(a, b) || a.length == 0 || b.length == 0) return false;
    do a.length--;
    while (a.length > 0 && is_digit(a.at[a.length]) && is_digit(a.at[a.length - 1]));
    do b.length--;
    while (b.length > 0 && is_digit(b.at[b.length]) && is_digit(b.at[b.length - 1]));
    return piece_equal(a, b);
}

/* Do the folders name the members?  Yes for a/etcd.log b/etcd.log and a/0.log b/1.log; no for
 * redis/A.log sentinel/A.log redis/B.log. */
static bool named_by_folder(const char *const *paths, size_t count, const struct piece *stems) {
    enum { COMPARED_MAX = 64 };
    bool twice = false, numbers = true, folders = false, names_count = false, folders_count = false;
    for (size_t i = 0; i < count; i++) {
        numbers &= skip_digits(stems[i].at) == stems[i].at + stems[i].length;
        for (size_t j = 0; j < i && j < COMPARED_MAX; j++) {
            const struct piece a = folder_of(paths[i]), b = folder_of(paths[j]);
            names_count |= of_a_series(stems[i], stems[j]);
            if (piece_equal(a, b)) continue;
            folders = true;
            twice |= text_equal(base_of(paths[i]), base_of(paths[j]));
            folders_count |= of_a_series(last_of(a, '/'), last_of(b, '/'));
        }
    }
    bool one_name = true;
    for (size_t i = 1; i < count; i++)
        one_name &= piece_equal(name_of(paths[i]), name_of(paths[0]));
    if (folders && (numbers || (one_name && folders_count))) return true;
    return twice && (folders_count || !names_count);
}

/* Removes the leading components that all texts share. */
static void strip_common_start(struct piece *texts, size_t count, char separator) {
    size_t length = texts[0].length;
    for (size_t i = 1; i < count; i++) {
        size_t same = 0;
        while (same < length && same < texts[i].length && texts[i].at[same] == texts[0].at[same])
            same++;
        length = same;
    }
    while (length > 0 && texts[0].at[length - 1] != separator) length--;
    for (size_t i = 0; i < count; i++)
        texts[i] = (struct piece){ texts[i].at + length, texts[i].length - length };
}

void stems_find(const char *const *paths, size_t count, struct piece *out) {
    bool one = true;
    for (size_t i = 0; i < count; i++) {
        out[i] = plain_stem(paths[i]);
        one &= piece_equal(out[i], out[0]);
    }
    if (named_by_folder(paths, count, out)) {
        /* Use the folders, without the components that all start or end with. */
        for (size_t i = 0; i < count; i++) out[i] = folder_of(paths[i]);
        strip_common_start(out, count, '/');
        for (bool same = true; same;) {
            const struct piece last = last_of(out[0], '/');
            for (size_t i = 0; i < count; i++)
                same &= out[i].length > last.length + 1 && piece_equal(last_of(out[i], '/'), last);
            for (size_t i = 0; same && i < count; i++) out[i].length -= last.length + 1;
        }
        for (size_t i = 0; i < count; i++) {
            if (out[i].length > 1) out[i].length--;
            else out[i] = plain_stem(paths[i]);
        }
    } else if (one && count > 1) {
        /* etcd.a.log and etcd.b.log are a and b, but etcd.log and etcd.a.log belong together. */
        for (size_t i = 0; i < count; i++) out[i] = name_of(paths[i]);
        strip_common_start(out, count, '.');
        for (size_t i = 0; i < count; i++) {
            out[i] = first_of(out[i], '.');
            one &= piece_equal(out[i], out[0]);
        }
        for (size_t i = 0; i < count; i++) {
            if (one || out[i].length == 0) out[i] = plain_stem(paths[i]);
        }
    }
    for (size_t i = 0; i < count; i++) {
        if (pod_of(paths[i]).length > 0) out[i] = pod_of(paths[i]);
    }
}

/* Do the names belong to parts of one rotated log? */
static bool same_rotation(const char *a, const char *b) {
    return !text_equal(a, b) && piece_equal(folder_of(a), folder_of(b)) &&
           piece_equal(name_of(a), name_of(b));
}

/* The number or date that rotation has added, or "". */
static const char *rotation_of(const char *path) {
    const struct piece name = name_of(path);
    const char *at = name.at + name.length;
    while (*at != '\0' && !(is_digit(*at) && !is_letter(at[-1]))) at++;
    return at;
}

/* By name: `.3` is older than `.2`, which is older than no suffix.  Dates sort as usual. */
static bool older_by_name(const char *a, const char *b) {
    a = rotation_of(a);
    b = rotation_of(b);
    if (*a == '\0' || *b == '\0') return *a != '\0';
    if (is_date(a) && is_date(b)) return strcmp(a, b) < 0;
    return strtoull(a, NULL, 10) > strtoull(b, NULL, 10);
}

/* ---- the reader ------------------------------------------------------------------------------ */

struct log_reader *log_reader_open(void) {
    struct log_reader *self = calloc(1, sizeof *self);
    if (self != NULL) self->matcher = matcher_open();
    if (self != NULL && self->matcher != NULL) return self;
    free(self);
    return NULL;
}

static void free_result(struct log_reader *self) {
    for (size_t i = 0; i < self->logs.count; i++) {
        free(self->logs.at[i].facts);
        free(self->logs.at[i].spans);
    }
    self->logs.count = self->skipped.count = 0;
    self->facts = (struct facts){ 0 };
    pool_free(&self->texts);
}

void log_reader_close(struct log_reader *self) {
    if (self == NULL) return;
    free_result(self);
    for (size_t i = 0; i < self->inputs.count; i++) {
        struct log_input *input = self->inputs.at[i];
        for (size_t a = 0; a < input->origins.count; a++)
            builder_free(&input->origins.at[a].builder);
        free(input->origins.at);
        free(input->partial.at);
        free(input->samples.at);
        free(input->split[0].bytes.at);
        free(input->split[1].bytes.at);
        free(input);
    }
    matcher_close(self->matcher);
    pool_free(&self->pool);
    free(self->inputs.at);
    free(self->logs.at);
    free(self->skipped.at);
    free(self->buffers);
    free(self);
}

/* Why the input is not a log, to follow its name in a message; NULL if it is one. */
static const char *why_no_log(const struct log_input *self) {
    if (self->refusal != NULL) return self->refusal;
    if (self->lines == 0) return "is empty";
    if (self->lines == self->unstamped) return "has no line with a time stamp";
    return self->needs_facts && !self->has_facts ? "is not a log" : NULL;
}

enum err log_reader_check(const struct log_reader *self, struct err_info *info) {
    const size_t count = self->inputs.count;
    for (size_t i = 0; i < count; i++) {
        if (why_no_log(self->inputs.at[i]) == NULL) return ERR_NONE;
    }
    if (count == 0) return err_say(info, ERR_TRACE, "there is no log");
    return err_say(info, ERR_TRACE, "%s %s%s", self->inputs.at[0]->path,
                   why_no_log(self->inputs.at[0]), count > 1 ? ", and no other file is a log" : "");
}

/* ---- names ----------------------------------------------------------------------------------- */

/* Turns paths into their stems.  False: no memory. */
static bool to_stems(struct log_reader *self, const char **paths, size_t count) {
    struct piece *stems = malloc((count + 1) * sizeof *stems);
    bool good = stems != NULL;
    if (good) stems_find(paths, count, stems);
    for (size_t i = 0; good && i < count; i++) {
        paths[i] = pool_name(&self->pool, stems[i]);
        good = paths[i] != NULL;
    }
    free(stems);
    return good;
}

/* For each origin, the source named in its lines, else the file that grep or tail named. */
static const char **sources_of(struct log_reader *self, const struct log_input *input) {
    const struct origin *origins = input->origins.at;
    const char **names = malloc((input->origins.count + 1) * sizeof *names);
    size_t parts = 0;
    for (size_t i = 0; names != NULL && i < input->origins.count; i++) {
        if (origins[i].builder.stamped && *origins[i].part != '\0')
            names[parts++] = origins[i].part;
    }
    if (names == NULL || !to_stems(self, names, parts)) {
        free(names);
        return NULL;
    }
    for (size_t i = input->origins.count; i-- > 0;) {
        const char *source = origins[i].source;
        const char *part =
            origins[i].builder.stamped && *origins[i].part != '\0' ? names[--parts] : NULL;
        names[i] =
            part != NULL && (*source == '\0' || text_equal(source, "localhost")) ? part : source;
    }
    return names;
}

/* ---- the parts of a rotated log -------------------------------------------------------------- */

/* Compares the second in which they end, then the one in which they begin, then their names. */
static bool is_older(const struct log_input *a, const struct log_input *b) {
    const int64_t a_us = a->origins.count > 0 ? a->origins.at[a->last].dates.last_us : TIME_PAST;
    const int64_t b_us = b->origins.count > 0 ? b->origins.at[b->last].dates.last_us : TIME_PAST;
    if (a_us / US_PER_S != b_us / US_PER_S) return a_us < b_us;
    if (a->first_us / US_PER_S != b->first_us / US_PER_S) return a->first_us < b->first_us;
    return older_by_name(a->path, b->path);
}

/* Groups the parts of a rotated log, oldest first.  This order decides between equal times. */
static void order_parts(struct log_reader *self) {
    struct log_input **inputs = self->inputs.at;
    for (size_t i = 1; i < self->inputs.count; i++) {
        struct log_input *input = inputs[i];
        size_t to = i;
        while (to > 0 && !same_rotation(input->path, inputs[to - 1]->path)) to--;
        if (to == 0 || input->stem != NULL) continue;
        while (to > 0 && same_rotation(input->path, inputs[to - 1]->path) &&
               is_older(input, inputs[to - 1]))
            to--;
        for (size_t k = i; k > to; k--) inputs[k] = inputs[k - 1];
        inputs[to] = input;
    }
}

/* Does another input with the same stem contain all its lines?  Of equal ones the first is kept. */
static bool is_copy(const struct log_reader *self, const char *const *stems, size_t index) {
    const struct log_input *input = self->inputs.at[index];
    const struct sample *samples = input->samples.at;
    const size_t count = input->samples.count;
    for (size_t i = 0; i < self->inputs.count; i++) {
        const struct log_input *other = self->inputs.at[i];
        const bool has_more =
            other->lines != input->lines ? other->lines > input->lines : i < index;
        if (!has_more || stems[i] != stems[index] || count == 0 || count > other->samples.count)
            continue;
        size_t same = 0;
        while (same < count && samples[same].text == other->samples.at[same].text &&
               samples[same].stamp_us == other->samples.at[same].stamp_us)
            same++;
        if (same < count) continue;
        /* A rotated part may hold nothing but lines that the program repeated within one stamp. */
        const bool rotated =
            older_by_name(input->path, other->path) || older_by_name(other->path, input->path);
        if (!rotated || samples[0].stamp_us != samples[count - 1].stamp_us) return true;
    }
    return false;
}

/* Overlaps come from two exports of a journal, a tail next to the whole, or concatenated files. */
static void cut_overlaps(struct log_reader *self) {
    struct log *logs = self->logs.at;
    size_t kept = 0;
    for (size_t i = 0; i < self->logs.count; i++) {
        for (size_t j = 0; j < i && logs[i].span_count > 0; j++) {
            struct log *a = &logs[j], *b = &logs[i];
            if (a->stem != b->stem || a->source != b->source || a->span_count == 0) continue;
            if (a->spans[0].from_us <= b->spans[0].from_us) log_cut_overlap(a, b);
            else log_cut_overlap(b, a);
        }
    }
    for (size_t i = 0; i < self->logs.count; i++) {
        if (logs[i].span_count > 0) {
            logs[kept++] = logs[i];
            continue;
        }
        if (i + 1 < self->logs.count) logs[i + 1].resumes = false;
        free(logs[i].facts);
        free(logs[i].spans);
    }
    self->logs.count = kept;
}

/* If a log was rotated within one second, the facts on both sides narrow each other's times. */
static void join_parts(struct log *older, struct log *newer) {
    if (older->fact_count == 0 || newer->fact_count == 0 || older->source != newer->source ||
        !same_rotation(older->path, newer->path))
        return;
    const struct span last = older->facts[older->fact_count - 1].at, first = newer->facts[0].at;
    if (last.from_us > first.to_us) return;
    for (size_t i = 0; i < newer->fact_count && newer->facts[i].at.from_us < last.from_us; i++) {
        struct fact *fact = &newer->facts[i];
        if (fact->at.to_us < last.from_us) continue;
        fact->at.from_us = last.from_us;
        if (fact->last_us < last.from_us) fact->last_us = last.from_us;
    }
    for (size_t i = older->fact_count; i-- > 0 && older->facts[i].at.to_us > first.to_us;) {
        if (older->facts[i].at.from_us <= first.to_us) older->facts[i].at.to_us = first.to_us;
    }
}

/* ---- the result ------------------------------------------------------------------------------ */

/* Corrects a guessed year from another log that covers the same days and states its year. */
static int64_t better_year_us(const struct log_reader *self, const struct date_state *guessed) {
    for (size_t i = 0; !guessed->dated && i < self->inputs.count; i++) {
        const struct log_input *input = self->inputs.at[i];
        for (size_t a = 0; why_no_log(input) == NULL && a < input->origins.count; a++) {
            const struct date_state *known = &input->origins.at[a].dates;
            if (!known->dated) continue;
            const int64_t years_us = year_shift_us(guessed->last_us, known->last_us);
            if (llabs(guessed->last_us + years_us - known->last_us) < 31 * US_PER_DAY)
                return years_us;
        }
    }
    return 0;
}

/* Flushes a copy of the builder, because the original may still receive lines. */
static bool add_logs(struct log_reader *self, const struct origin *origin,
                     struct direction direction, struct log log) {
    struct builder copy;
    bool good =
        builder_copy(&copy, &origin->builder) && builder_flush(&copy, &direction, &self->texts);
    if (good) builder_shift(&copy, better_year_us(self, &origin->dates), &direction);
    /* A rotated part may lack the lines that show the zone.  Take it from another part. */
    const struct date_state *sibling = NULL;
    for (size_t i = 0; !origin->dates.zoned && i < self->inputs.count; i++) {
        const struct log_input *input = self->inputs.at[i];
        for (size_t a = 0; sibling == NULL && a < input->origins.count; a++) {
            const struct origin *other = &input->origins.at[a];
            if (other->dates.knows_local && other->source == origin->source &&
                same_rotation(input->path, log.path))
                sibling = &other->dates;
        }
    }
    if (good && sibling != NULL)
        builder_shift(&copy, -sibling->local_zone_s * US_PER_S, &direction);
    log.zoned = origin->dates.zoned || sibling != NULL;
    log.dated = origin->dates.dated;
    /* the zone in which most of its stamps are written */
    log.zone_s = origin->dates.unzoned_lead > 0 ? origin->dates.local_zone_s : origin->dates.zone_s;
    if (sibling != NULL) log.zone_s = sibling->local_zone_s;
    for (size_t i = 0; good && i < copy.segments.count; i++) {
        good = list_add(&self->logs, log);
        if (good) builder_take(&copy, i, &direction, &self->logs.at[self->logs.count - 1]);
    }
    builder_free(&copy);
    return good;
}

/* The stem of each input, or NULL for one that is not a log.  The caller frees the array. */
static const char **stems_of(struct log_reader *self) {
    const size_t inputs = self->inputs.count;
    const char **stems = calloc(2 * inputs + 1, sizeof *stems);
    if (stems == NULL) return NULL;
    const char **found = stems + inputs;
    size_t count = 0;
    for (size_t i = 0; i < inputs; i++) {
        const struct log_input *input = self->inputs.at[i];
        if (why_no_log(input) == NULL && input->stem == NULL) found[count++] = input->path;
    }
    if (!to_stems(self, found, count)) {
        free(stems);
        return NULL;
    }
    for (size_t i = 0; i < inputs; i++) {
        const struct log_input *input = self->inputs.at[i];
        if (why_no_log(input) == NULL) stems[i] = input->stem != NULL ? input->stem : *found++;
    }
    return stems;
}

const struct facts *log_reader_facts(struct log_reader *self) {
    free_result(self);
    order_parts(self);
    const char **stems = stems_of(self);
    bool good = stems != NULL;
    for (size_t i = 0; good && i < self->inputs.count; i++) {
        const struct log_input *input = self->inputs.at[i];
        if (stems[i] == NULL && input->ended) good = list_add(&self->skipped, input->path);
        if (stems[i] == NULL || is_copy(self, stems, i)) continue;
        const char **sources = sources_of(self, input);
        good = sources != NULL;
        for (size_t a = 0; good && a < input->origins.count; a++) {
            const struct log log = { .path = input->path, .stem = stems[i], .source = sources[a] };
            good = add_logs(self, &input->origins.at[a], input->direction, log);
        }
        free(sources);
        self->facts.lines += input->lines;
        self->facts.unstamped += input->unstamped;
        self->facts.damaged += input->damaged;
    }
    free(stems);
    if (good) cut_overlaps(self);
    for (size_t i = 1; good && i < self->logs.count; i++)
        join_parts(&self->logs.at[i - 1], &self->logs.at[i]);
    self->facts.logs = self->logs.at;
    self->facts.log_count = self->logs.count;
    self->facts.skipped = self->skipped.at;
    self->facts.skipped_count = self->skipped.count;
    return good ? &self->facts : NULL;
}
