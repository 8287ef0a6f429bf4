/* The reader itself, and its answer: the writers of all inputs as `struct facts`. */

#include <stdlib.h>

#include "logs/input.h"
#include "logs/stems.h"

struct log_reader *log_reader_open(void) {
    return calloc(1, sizeof(struct log_reader));
}

static void forget_answer(struct log_reader *self) {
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
    forget_answer(self);
    for (size_t i = 0; i < self->inputs.count; i++) log_input_free(self->inputs.at[i]);
    for (size_t i = 0; i < self->files.count; i++) rule_file_close(self->files.at[i]);
    sieve_close(self->sieve);
    pool_free(&self->pool);
    free(self->inputs.at);
    free(self->files.at);
    free(self->logs.at);
    free(self->skipped.at);
    free(self->room);
    free(self);
}

enum err log_reader_rules(struct log_reader *self, const char *path, const char *text,
                          size_t length, struct err_info *info) {
    REQUIRE(self->sieve == NULL);
    struct rule_file *file;
    const enum err err = rule_file_read(&file, path, (struct piece){ text, length }, info);
    if (err != ERR_NONE) return err;
    for (size_t i = 0; i < self->files.count; i++) {
        if (!text_equal(self->files.at[i]->system.name, file->system.name)) continue;
        rule_file_close(self->files.at[i]);
        self->files.at[i] = file;
        return ERR_NONE;
    }
    if (list_add(&self->files, file)) return ERR_NONE;
    rule_file_close(file);
    return logs_no_memory(info);
}

enum err log_reader_check(const struct log_reader *self, struct err_info *info) {
    const size_t count = self->inputs.count;
    for (size_t i = 0; i < count; i++) {
        if (log_input_lack(self->inputs.at[i]) == NULL) return ERR_NONE;
    }
    if (count == 0) return err_say(info, ERR_TRACE, "there is no log");
    return err_say(info, ERR_TRACE, "%s %s%s", self->inputs.at[0]->path,
                   log_input_lack(self->inputs.at[0]),
                   count > 1 ? ", and no other file is a log" : "");
}

/* ---- names ---------------------------------------------------------------------------------- */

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

/* What the lines say of their writer, else the file that grep or tail has them from. */
static const char **sources_of(struct log_reader *self, const struct log_input *input) {
    const struct author *authors = input->authors.at;
    const char **names = malloc((input->authors.count + 1) * sizeof *names);
    size_t parts = 0;
    for (size_t i = 0; names != NULL && i < input->authors.count; i++) {
        if (authors[i].writer.stamped && *authors[i].part != '\0') names[parts++] = authors[i].part;
    }
    if (names == NULL || !to_stems(self, names, parts)) {
        free(names);
        return NULL;
    }
    for (size_t i = input->authors.count; i-- > 0;) {
        const char *source = authors[i].source;
        const char *part =
            authors[i].writer.stamped && *authors[i].part != '\0' ? names[--parts] : NULL;
        names[i] =
            part != NULL && (*source == '\0' || text_equal(source, "localhost")) ? part : source;
    }
    return names;
}

/* ---- the parts of a rotated log ------------------------------------------------------------- */

static int64_t last_us_of(const struct log_input *input) {
    return input->authors.count > 0 ? input->authors.at[input->last].dating.last_us : TIME_PAST;
}

/* By the seconds in which they end, else by those in which they begin, else by their names. */
static bool is_older(const struct log_input *a, const struct log_input *b) {
    const int64_t a_s = last_us_of(a) / US_PER_S, b_s = last_us_of(b) / US_PER_S;
    if (a_s != b_s) return a_s < b_s;
    if (a->first_us / US_PER_S != b->first_us / US_PER_S) return a->first_us < b->first_us;
    return stems_is_older(a->path, b->path);
}

/* Parts come together, the older ones first: that decides between equal times. */
static void order_parts(struct log_reader *self) {
    struct log_input **inputs = self->inputs.at;
    for (size_t i = 1; i < self->inputs.count; i++) {
        struct log_input *input = inputs[i];
        size_t to = i;
        while (to > 0 && !stems_are_parts(input->path, inputs[to - 1]->path)) to--;
        if (to == 0 || input->stem != NULL) continue;
        while (to > 0 && stems_are_parts(input->path, inputs[to - 1]->path) &&
               is_older(input, inputs[to - 1]))
            to--;
        for (size_t k = i; k > to; k--) inputs[k] = inputs[k - 1];
        inputs[to] = input;
    }
}

static bool begins_with(const struct log_input *input, const struct log_input *start) {
    if (start->samples.count == 0 || start->samples.count > input->samples.count) return false;
    for (size_t i = 0; i < start->samples.count; i++) {
        const struct sample a = input->samples.at[i], b = start->samples.at[i];
        if (a.text != b.text || a.stamp_us != b.stamp_us) return false;
    }
    return true;
}

/* What a program repeats within one stamp may be all that a rotated part has. */
static bool may_repeat(const struct log_input *input, const struct log_input *other) {
    const struct sample *samples = input->samples.at;
    return samples[0].stamp_us == samples[input->samples.count - 1].stamp_us &&
           (stems_is_older(input->path, other->path) || stems_is_older(other->path, input->path));
}

/* Has another input of the same stem all its lines?  Of two that are equal the first counts. */
static bool is_copy(const struct log_reader *self, const char *const *stems, size_t index) {
    const struct log_input *input = self->inputs.at[index];
    for (size_t i = 0; i < self->inputs.count; i++) {
        const struct log_input *other = self->inputs.at[i];
        const bool has_more =
            other->lines != input->lines ? other->lines > input->lines : i < index;
        if (has_more && stems[i] == stems[index] && begins_with(other, input) &&
            !may_repeat(input, other))
            return true;
    }
    return false;
}

/* Two exports of a journal, or a tail beside the whole; also one behind the other in a file. */
static void cut_overlaps(struct log_reader *self) {
    struct log *logs = self->logs.at;
    size_t kept = 0;
    for (size_t i = 0; i < self->logs.count; i++) {
        for (size_t j = 0; j < i && logs[i].span_count > 0; j++) {
            struct log *a = &logs[j], *b = &logs[i];
            if (a->stem != b->stem || a->source != b->source || a->span_count == 0) continue;
            if (a->spans[0].from_us <= b->spans[0].from_us) stretch_cut_overlap(a, b);
            else stretch_cut_overlap(b, a);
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

/* A log may be rotated within a second: then the facts on both sides narrow each other. */
static void join_parts(struct log *older, struct log *newer) {
    if (older->fact_count == 0 || newer->fact_count == 0 || older->source != newer->source ||
        !stems_are_parts(older->path, newer->path))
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

/* ---- the answer ----------------------------------------------------------------------------- */

/* Where a year had to be guessed, a log of the same days that tells its own knows better. */
static int64_t better_year_us(const struct log_reader *self, const struct dating *guessed) {
    for (size_t i = 0; !guessed->dated && i < self->inputs.count; i++) {
        const struct log_input *input = self->inputs.at[i];
        for (size_t a = 0; log_input_lack(input) == NULL && a < input->authors.count; a++) {
            const struct dating *known = &input->authors.at[a].dating;
            if (!known->dated) continue;
            const int64_t years_us = dating_years_us(guessed->last_us, known->last_us);
            if (llabs(guessed->last_us + years_us - known->last_us) < 31 * US_PER_DAY)
                return years_us;
        }
    }
    return 0;
}

/* A part of a rotated log may have none of the lines that tell the zone of the others.  Then the
 * dating of a part that has; NULL. */
static const struct dating *zone_lender(const struct log_reader *self, const char *path,
                                        const struct author *author) {
    for (size_t i = 0; !author->dating.zoned && i < self->inputs.count; i++) {
        const struct log_input *input = self->inputs.at[i];
        for (size_t a = 0; a < input->authors.count; a++) {
            const struct author *other = &input->authors.at[a];
            if (other->dating.knows_bare && other->source == author->source &&
                stems_are_parts(input->path, path))
                return &other->dating;
        }
    }
    return NULL;
}

/* The writer may have lines in its queue and get more: it is a copy that is flushed. */
static bool add_logs(struct log_reader *self, const struct author *author,
                     struct direction direction, struct log log) {
    struct writer copy;
    bool good =
        writer_copy(&copy, &author->writer) && writer_flush(&copy, &direction, &self->texts);
    if (good) writer_move(&copy, better_year_us(self, &author->dating), &direction);
    const struct dating *lender = zone_lender(self, log.path, author);
    if (good && lender != NULL) writer_move(&copy, -lender->bare_zone_s * US_PER_S, &direction);
    log.zoned = author->dating.zoned || lender != NULL;
    log.dated = author->dating.dated;
    log.zone_s = lender != NULL ? lender->bare_zone_s : dating_zone_s(&author->dating);
    for (size_t i = 0; good && i < copy.stretches.count; i++) {
        good = list_add(&self->logs, log);
        if (good) writer_give(&copy, i, &direction, &self->logs.at[self->logs.count - 1]);
    }
    writer_free(&copy);
    return good;
}

static bool add_input(struct log_reader *self, const struct log_input *input, const char *stem) {
    const char **sources = sources_of(self, input);
    bool good = sources != NULL;
    for (size_t i = 0; good && i < input->authors.count; i++) {
        const struct log log = { .path = input->path, .stem = stem, .source = sources[i] };
        good = add_logs(self, &input->authors.at[i], input->direction, log);
    }
    free(sources);
    self->facts.lines += input->lines;
    self->facts.unstamped += input->unstamped;
    self->facts.damaged += input->damaged;
    return good;
}

/* For each input its stem, or NULL if it is no log; the caller frees them.  NULL: no memory. */
static const char **stems_of(struct log_reader *self) {
    const size_t inputs = self->inputs.count;
    const char **stems = calloc(2 * inputs + 1, sizeof *stems);
    if (stems == NULL) return NULL;
    const char **found = stems + inputs;
    size_t count = 0;
    for (size_t i = 0; i < inputs; i++) {
        const struct log_input *input = self->inputs.at[i];
        if (log_input_lack(input) == NULL && input->stem == NULL) found[count++] = input->path;
    }
    if (!to_stems(self, found, count)) {
        free(stems);
        return NULL;
    }
    for (size_t i = 0; i < inputs; i++) {
        const struct log_input *input = self->inputs.at[i];
        if (log_input_lack(input) == NULL) stems[i] = input->stem != NULL ? input->stem : *found++;
    }
    return stems;
}

const struct facts *log_reader_facts(struct log_reader *self) {
    forget_answer(self);
    order_parts(self);
    const char **stems = stems_of(self);
    bool good = stems != NULL;
    for (size_t i = 0; good && i < self->inputs.count; i++) {
        const struct log_input *input = self->inputs.at[i];
        if (stems[i] != NULL) good = is_copy(self, stems, i) || add_input(self, input, stems[i]);
        else if (input->ended) good = list_add(&self->skipped, input->path);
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
