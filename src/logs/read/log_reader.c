/* Combines all inputs into `struct facts`: names them after their paths, orders rotated parts, and
 * drops duplicates.
 *
 * Names are interned, so they are compared as pointers.
 */
#include "logs/read/log_reader.h"

#include <stdlib.h>

#include "core/base/calendar.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "logs/read/builder.h"
#include "logs/read/date_state.h"
#include "logs/read/fact.h"
#include "logs/read/input.h"
#include "logs/read/label.h"
#include "logs/read/list.h"
#include "logs/read/matcher.h"
#include "logs/read/reader_state.h"
#include "logs/read/slice.h"
#include "logs/read/stems.h"
#include "logs/read/string_pool.h"
#include "logs/read/time_options.h"
#include "runtime/io/print.h"
#include "runtime/threads/memory.h"

/* Two logs cover the same days if they end within this time of each other. */
#define SAME_DAYS_US (31 * US_PER_DAY)

/* ---- the reader ------------------------------------------------------------------------------ */

struct log_reader *log_reader_open(void) {
    struct log_reader *self = xcalloc(1, sizeof *self);
    self->matcher = matcher_open();
    return self;
}

enum err log_reader_add_rules(struct log_reader *self, const char *path, const char *text,
                              size_t length, struct err_info *info) {
    return matcher_add_rules(self->matcher, path, (struct slice){ text, length }, info);
}

bool log_reader_has_system(const struct log_reader *self, const char *system) {
    return matcher_has_system(self->matcher, system);
}

enum err log_reader_set_times(struct log_reader *self, const struct log_time_request *request,
                              struct err_info *info) {
    struct time_options *options = &self->time_options;
    self->has_time_options = request->dates != NULL || request->zones != NULL;
    if (request->dates != NULL && !time_options_add_dates(options, request->dates, &self->pool))
        return err_describe(info, ERR_USAGE,
                            "--dates: expected day-first, month-first, or months such as "
                            "loka=10,marras=11, not `%s`",
                            text_excerpt(request->dates, 100));
    if (request->zones != NULL && !time_options_add_zones(options, request->zones, &self->pool))
        return err_describe(info, ERR_USAGE,
                            "--zone: expected offsets from UTC, such as +01:00 or "
                            "PST=-08:00,IST=+05:30, not `%s`",
                            text_excerpt(request->zones, 100));
    return ERR_NONE;
}

void log_reader_close(struct log_reader *self) {
    if (self == NULL)
        return;

    for (size_t i = 0; i < self->inputs.count; i++) {
        struct log_input *input = self->inputs.data[i];
        for (size_t a = 0; a < input->origins.count; a++)
            free(input->origins.data[a].builder.facts.data);

        free(input->origins.data);
        free(input->partial.data);
        free(input->samples.data);
        free(input->split[0].bytes.data);
        free(input->split[1].bytes.data);
        free(input);
    }

    free(self->matches.data);
    free(self->matched_text.data);
    matcher_close(self->matcher);
    pool_free(&self->pool);
    free(self->inputs.data);
    free(self->logs.data);
    free(self->skipped_paths.data);
    free(self->unread.data);
    free(self->time_options.dates.data);
    free(self->time_options.zones.data);
    free(self->buffers);
    free(self);
}

/* Appends a sentence without a full stop. */
static void describe_unread(const struct unread_file *file, struct text *out) {
    text_appendf(out, "%s %s", text_excerpt(file->path, 300), file->reason);
    if (*file->recovery_command != '\0')
        text_appendf(out, "; this may recover more: %s", file->recovery_command);
}

void log_reader_print_unread(const struct log_reader *self) {
    LIST_EACH (const struct unread_file, file, &self->unread) {
        struct text message = text_local(4096);
        describe_unread(file, &message);
        print(stderr, "ringleader: %s\n", message.data);
    }
}

enum err log_reader_check_has_logs(const struct log_reader *self, struct err_info *info) {
    const size_t count = self->inputs.count;
    for (size_t i = 0; i < count; i++) {
        if (log_input_rejection(self->inputs.data[i]) == NULL)
            return ERR_NONE;
    }

    if (self->unread.count > 0) {
        struct text message = err_info_begin(info);
        describe_unread(self->unread.data, &message);
        if (self->unread.count > 1)
            text_append(&message, "; no other file is a readable log");
        return ERR_TRACE;
    }

    if (count == 0)
        return err_describe(info, ERR_TRACE, "no logs found");

    const size_t first = self->inputs.data[0]->is_unpacked;
    return err_describe(info, ERR_TRACE, "%s %s%s",
                        text_excerpt(self->inputs.data[first]->path, 300),
                        log_input_rejection(self->inputs.data[first]),
                        count > first + 1 ? ", and no other file is a log" : "");
}

/* ---- names ----------------------------------------------------------------------------------- */

/* Replaces each path by its stem (see stems.h). */
static void replace_with_stems(struct log_reader *self, const char **paths, size_t count) {
    struct slice *stems = xmalloc(count * sizeof *stems);
    stems_find(paths, count, stems);
    for (size_t i = 0; i < count; i++)
        paths[i] = pool_intern(&self->pool, stems[i]);
    free(stems);
}

static bool has_content(const struct origin *origin) {
    return origin->builder.has_timestamp || origin->builder.facts.count > 0;
}

/* Returns true if this origin's file names only one host while another file in the input names
 * none.  Only the file names can then show which lines belong together. */
static bool is_named_by_file(const struct log_input *input, const struct origin *origin) {
    bool has_hostless = false;
    for (size_t i = 0; i < input->origins.count; i++) {
        const struct origin *other = &input->origins.data[i];
        if (other->builder.facts.count == 0)
            continue;
        if (other->file_label == origin->file_label && other->source != origin->source)
            return false;
        has_hostless |= other->file_label_length > 0 && other->source_length == 0;
    }

    return has_hostless;
}

/* Returns the name of each origin of `input`: the host or container in its lines, or else the file
 * named by grep or tail.  The caller frees the array. */
static const char **make_sources(struct log_reader *self, const struct log_input *input) {
    const struct origin *origins = input->origins.data;
    const char **names = xmalloc(input->origins.count * sizeof *names);
    size_t parts = 0;

    for (size_t i = 0; i < input->origins.count; i++) {
        if (has_content(&origins[i]) && *origins[i].file_label != '\0')
            names[parts++] = origins[i].file_label;
    }

    replace_with_stems(self, names, parts);

    /* The stems are packed at the front of `names`.  Going backwards moves each to its origin's
     * place without overwriting one that is still needed. */
    for (size_t i = input->origins.count; i-- > 0;) {
        const char *source = origins[i].source;

        /* "localhost" does not distinguish nodes, so prefer the file name. */
        const char *part =
            has_content(&origins[i]) && *origins[i].file_label != '\0' ? names[--parts] : NULL;
        const bool is_nameless = *source == '\0' || text_equal(source, "localhost");
        names[i] =
            part != NULL && (is_nameless || is_named_by_file(input, &origins[i])) ? part : source;
    }

    return names;
}

/* ---- the parts of a rotated log -------------------------------------------------------------- */

/* Returns true if `a` is the older part of a rotated log.  Compares the end times, then the start
 * times (both in whole seconds), then the names. */
static bool is_older(const struct log_input *a, const struct log_input *b) {
    const int64_t a_us = a->origins.count > 0 ? a->origins.data[a->last_origin].date_state.last_us
                                              : TIME_DISTANT_PAST;
    const int64_t b_us = b->origins.count > 0 ? b->origins.data[b->last_origin].date_state.last_us
                                              : TIME_DISTANT_PAST;
    if (a_us / US_PER_S != b_us / US_PER_S)
        return a_us < b_us;
    if (a->first_us / US_PER_S != b->first_us / US_PER_S)
        return a->first_us < b->first_us;

    return stems_is_older_by_name(a->path, b->path);
}

/* Groups the parts of each rotated log, oldest first.  This order breaks ties between equal
 * timestamps. */
static void order_rotated_files(struct log_reader *self) {
    struct log_input **inputs = self->inputs.data;
    for (size_t i = 1; i < self->inputs.count; i++) {
        struct log_input *input = inputs[i];
        /* An insertion sort: find the nearest earlier part of the same log, then go back past
         * the parts that are newer. */
        size_t to = i;
        while (to > 0 && !stems_are_same_rotated_log(input->path, inputs[to - 1]->path))
            to--;
        if (to == 0)
            continue;

        while (to > 0 && stems_are_same_rotated_log(input->path, inputs[to - 1]->path) &&
               is_older(input, inputs[to - 1]))
            to--;
        for (size_t k = i; k > to; k--)
            inputs[k] = inputs[k - 1];

        inputs[to] = input;
    }
}

/* Returns true if, going by the samples, another input with the same stem contains all lines of
 * this one.  Of identical inputs, the first is not a duplicate. */
static bool is_duplicate(const struct log_reader *self, const char *const *stems, size_t index) {
    const struct log_input *input = self->inputs.data[index];
    const struct sample *samples = input->samples.data;
    const size_t count = input->samples.count;

    for (size_t i = 0; i < self->inputs.count; i++) {
        const struct log_input *other = self->inputs.data[i];
        const bool has_more =
            other->lines != input->lines ? other->lines > input->lines : i < index;
        if (!has_more || stems[i] != stems[index] || count == 0 || count > other->samples.count)
            continue;

        /* Samples are taken at fixed line numbers, so those of an earlier copy are a prefix of the
         * original's. */
        size_t same = 0;
        while (same < count && samples[same].text == other->samples.data[same].text &&
               samples[same].timestamp_us == other->samples.data[same].timestamp_us)
            same++;
        if (same < count)
            continue;

        /* A rotated part may consist only of lines that the program repeated with the same
         * timestamp. */
        const bool rotated = stems_is_older_by_name(input->path, other->path) ||
                             stems_is_older_by_name(other->path, input->path);
        if (!rotated || samples[0].timestamp_us != samples[count - 1].timestamp_us)
            return true;
    }

    return false;
}

/* ---- result ---- */

/* Returns the shift that corrects a guessed year, based on another log that covers the same days
 * and includes the year, or 0.  A log without dates is shifted to the nearest day of the other
 * log. */
static int64_t year_correction_us(const struct log_reader *self, const struct date_state *guessed) {
    for (size_t i = 0; !guessed->has_year && i < self->inputs.count; i++) {
        const struct log_input *input = self->inputs.data[i];
        for (size_t a = 0; log_input_rejection(input) == NULL && a < input->origins.count; a++) {
            const struct date_state *known = &input->origins.data[a].date_state;
            if (guessed->has_timestamp && !guessed->has_date && known->has_date) {
                const int64_t apart_us = known->last_us - guessed->last_us;
                const int64_t half_us = (apart_us < 0 ? -US_PER_DAY : US_PER_DAY) / 2;
                return (apart_us + half_us) / US_PER_DAY * US_PER_DAY;
            }

            if (!known->has_year)
                continue;
            const int64_t years_us = date_state_year_shift_us(guessed->last_us, known->last_us);
            if (llabs(guessed->last_us + years_us - known->last_us) < SAME_DAYS_US)
                return years_us;
        }
    }

    return 0;
}

/* Some tools export the newest line first.  A single backward jump is just a late line. */
static enum line_order line_order_of(const struct log_input *input) {
    uint64_t back = 0, forward = 0;
    LIST_EACH (const struct origin, origin, &input->origins) {
        back += origin->builder.violations[OLDEST_FIRST].all;
        forward += origin->builder.violations[NEWEST_FIRST].all;
    }

    return back > 1 && back > forward ? NEWEST_FIRST : OLDEST_FIRST;
}

/* Adds an origin's lines to the result, if it has content. */
static void add_log(struct log_reader *self, const struct log_input *input, struct origin *origin,
                    struct log log) {
    struct builder *lines = &origin->builder;
    if (!has_content(origin))
        return;

    builder_shift_times(lines, year_correction_us(self, &origin->date_state));
    const struct date_state *dates = &origin->date_state;

    /* A rotated part may have no line that shows the zone.  Take it from another part. */
    const struct date_state *sibling = NULL;
    for (size_t i = 0; !dates->has_zone && i < self->inputs.count; i++) {
        const struct log_input *part = self->inputs.data[i];

        for (size_t a = 0; sibling == NULL && a < part->origins.count; a++) {
            const struct origin *other = &part->origins.data[a];
            if (other->date_state.is_local_offset_known && other->source == origin->source &&
                stems_are_same_rotated_log(part->path, log.path))
                sibling = &other->date_state;
        }
    }

    /* The times were parsed as UTC, so subtract the zone offset. */
    if (sibling != NULL)
        builder_shift_times(lines, -sibling->local_utc_offset_s * US_PER_S);
    log.is_mixed = origin->is_mixed;
    log.has_zone = dates->has_zone || sibling != NULL;
    log.unknown_zone = dates->is_local_offset_known || sibling != NULL ? NULL : dates->unknown_zone;
    log.is_date_order_assumed = date_state_assumes_order(dates);
    log.has_year = origin->date_state.has_year;
    log.is_time_only = !origin->date_state.has_date;

    /* The log's zone is the one that most of its timestamps use. */
    log.utc_offset_s =
        dates->zoneless_line_balance > 0 ? dates->local_utc_offset_s : dates->utc_offset_s;
    if (sibling != NULL)
        log.utc_offset_s = sibling->local_utc_offset_s;

    builder_finish(lines, line_order_of(input), &log);
    list_add(&self->logs, log);
}

/* Returns an array with the stem of each input, or NULL for one that is not a log.  The caller
 * frees it. */
static const char **make_stems(struct log_reader *self) {
    const size_t inputs = self->inputs.count;
    const char **stems = xcalloc(2 * inputs, sizeof *stems);
    const char **found = stems + inputs; /* the second half is scratch space */
    size_t count = 0;

    for (size_t i = 0; i < inputs; i++) {
        const struct log_input *input = self->inputs.data[i];
        if (log_input_rejection(input) == NULL)
            found[count++] = input->naming_path;
    }

    replace_with_stems(self, found, count);
    for (size_t i = 0; i < inputs; i++) {
        const struct log_input *input = self->inputs.data[i];
        if (log_input_rejection(input) == NULL)
            stems[i] = *found++;
    }

    return stems;
}

const struct facts *log_reader_finish(struct log_reader *self) {
    /* Release this memory for the analysis. */
    matcher_free_tables(self->matcher);
    order_rotated_files(self);
    const char **stems = make_stems(self);

    for (size_t i = 0; i < self->inputs.count; i++) {
        const struct log_input *input = self->inputs.data[i];
        self->facts.broken_count += input->is_broken;
        self->facts.rejected_count += stems[i] == NULL && !input->is_unpacked;
        if (stems[i] == NULL && !input->is_unpacked && !input->is_unread) {
            if (self->skipped_paths.count == 0)
                self->facts.skip_reason = log_input_rejection(input);
            list_add(&self->skipped_paths, input->path);
        }
        if (stems[i] == NULL || is_duplicate(self, stems, i))
            continue;

        const char *previous = i > 0 ? self->inputs.data[i - 1]->path : input->path;
        const bool follows_gap = stems_has_rotation_gap(previous, input->path);
        const char **sources = make_sources(self, input);

        for (size_t a = 0; a < input->origins.count; a++) {
            const struct log log = {
                .path = input->path,
                .stem = stems[i],
                .source = sources[a],
                .label = input->has_thread_labels ? "" : input->origins.data[a].label,
                .file = (uint32_t)i,
                .follows_gap = follows_gap,
            };
            add_log(self, input, &input->origins.data[a], log);
        }

        free(sources);
        self->facts.lines += input->lines;
        self->facts.lines_without_time += input->lines_without_time;
        self->facts.damaged_lines += input->damaged_lines;
    }

    free(stems);
    label_name_sources(self->logs.data, self->logs.count, &self->pool);
    self->facts.logs = self->logs.data;
    self->facts.log_count = self->logs.count;
    self->facts.skipped_paths = self->skipped_paths.data;
    self->facts.skipped_count = self->skipped_paths.count;
    self->facts.unread = self->unread.data;
    self->facts.unread_count = self->unread.count;
    return &self->facts;
}
