/* Splits the bytes of an input into lines, and finds the origin, time and facts of each.
 *
 * A row is the text between two newlines or carriage returns.  It usually holds one log line.
 */
#include "logs/read/input.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "logs/read/builder.h"
#include "logs/read/date_state.h"
#include "logs/read/fact.h"
#include "logs/read/label.h"
#include "logs/read/line.h"
#include "logs/read/list.h"
#include "logs/read/matcher.h"
#include "logs/read/paste.h"
#include "logs/read/reader_state.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"
#include "logs/read/time_options.h"
#include "logs/read/timestamp.h"
#include "runtime/threads/memory.h"

/* The first FIRST_SAMPLES lines are all sampled.  After that, only lines whose number is a power of
 * two are. */
enum { FIRST_SAMPLES = 16 };
enum { ORIGINS_MAX = 256 };       /* per input; any more share one unnamed origin */
enum { LINES_PER_ROW_MAX = 512 }; /* log lines concatenated without newlines */

/* Logs beyond these limits are rejected. */
enum {
    NAMES_MIB_MAX = 32,
    ALL_ORIGINS_MAX = 10000,
    FACTS_MAX = 500000,
};

static int64_t now_us(void) {
    return (int64_t)time(NULL) * US_PER_S;
}

/* Allocates the parser's buffers and tables on first use. */
static void prepare(struct log_reader *self) {
    if (self->buffers == NULL) {
        self->buffers = xmalloc(sizeof *self->buffers);
        self->buffers->is_not_utf8 = false;
    }
    matcher_compile(self->matcher);
}

/* ---- what was not read ---- */

const char *log_input_rejection(const struct log_input *self) {
    if (self->rejection_reason != NULL)
        return self->rejection_reason;
    if (self->lines == 0)
        return self->has_nul ? "is damaged: it holds only NUL bytes" : "is empty";
    if (self->lines == self->lines_without_time && !self->has_facts)
        return "has no timestamp in a supported format";

    return self->needs_facts && !self->has_facts ? "is not a log" : NULL;
}

void log_input_add_unread(struct log_input *self, const char *reason,
                          const char *recovery_command) {
    struct log_reader *reader = self->reader;
    const struct unread_file file = { self->path, pool_intern(&reader->pool, slice_of(reason)),
                                      pool_intern(&reader->pool, slice_of(recovery_command)) };
    list_add(&reader->unread, file);
    self->is_unread = true;
}

/* Records the `damage` of the current line, which may be NULL.  The line at which decompression
 * failed is reported with that failure. */
static void note_damage(struct log_input *self, const char *damage) {
    if (damage != NULL && self->first_damage == NULL && !self->is_broken) {
        self->first_damage = damage;
        self->first_damaged_line_no = self->line_no;
    }
}

static void add_unread_lines(struct log_input *self) {
    const char *rejection = log_input_rejection(self);
    const bool has_text = self->rejection_reason == NULL && (self->lines > 0 || self->has_nul);
    if (rejection != NULL && has_text && self->is_meant_as_log && !self->is_unread)
        log_input_add_unread(self, rejection, "");
    if (rejection != NULL || self->first_damage == NULL)
        return;

    const uint64_t count = self->damaged_lines;
    log_input_add_unread(
        self,
        text_temp("was not read in full: line %llu %s%s",
                  (unsigned long long)self->first_damaged_line_no, self->first_damage,
                  count > 1
                      ? text_temp(", and %llu lines are damaged in all", (unsigned long long)count)
                      : ""),
        "");
}

/* ---- lines ---- */

static inline bool is_origin(const struct origin *origin, struct slice part, struct slice source,
                             struct slice label) {
    return slice_equal(source, (struct slice){ origin->source, origin->source_length }) &&
           slice_equal(part, (struct slice){ origin->file_label, origin->file_label_length }) &&
           slice_equal(label, (struct slice){ origin->label, origin->label_length });
}

static bool is_lone_timestamp(const struct log_line *line) {
    if (line->timestamp_count != 1 || line->separator_offset == SIZE_MAX ||
        line->source.length > 0 || line->damage != NULL)
        return false;

    const char *at = line->text.data + line->separator_offset;
    while (*at != '\0' && !is_word_char(*at))
        at++;
    return *at == '\0';
}

/* Erlang writes a message's timestamp on the preceding line.  Returns true for such a line, and
 * applies its timestamp to the next line. */
static bool carry_lone_timestamp(struct log_input *self, struct log_line *line) {
    if (is_lone_timestamp(line)) {
        self->lone_timestamp = line->timestamps[0];
        self->lone_label = pool_intern(&self->reader->pool, line->label.name);
        return true;
    }

    if (line->timestamp_count == 0 && self->lone_label != NULL) {
        line->timestamps[line->timestamp_count++] = self->lone_timestamp;
        line->timestamps->month_name = (struct slice){};
        line->label = (struct label){ .name = slice_of(self->lone_label) };
    }

    self->lone_label = NULL;
    return false;
}

/* Returns true if the file has named exactly one host so far.  Scripts may append lines without a
 * host to such a log. */
static bool has_one_host(const struct log_input *self, const char *part) {
    size_t hosts = 0;
    LIST_EACH (const struct origin, origin, &self->origins)
        hosts += origin->file_label == part && origin->source_length > 0;
    return hosts == 1;
}

/* Returns the label that distinguishes the line's origin.  A host or container is the better name.
 * In a line without a timestamp, only a known label counts, and else that of the previous line. */
static inline struct slice label_of(struct log_input *self, const struct log_line *line) {
    self->has_labels |= line->label.name.length > 0;
    if (!self->has_labels)
        return (struct slice){};

    self->has_thread_labels |= line->label.is_thread;
    if (self->has_thread_labels ||
        (line->source.length > 0 && !slice_equals_string(line->source, "localhost")))
        return (struct slice){};
    if (line->timestamp_count > 0 || line->label.name.length > 0)
        return line->label.name;

    const struct slice label = label_parse(line->text.data, NULL).name;
    LIST_EACH (const struct origin, origin, &self->origins) {
        if (label.length > 0 &&
            slice_equal(label, (struct slice){ origin->label, origin->label_length }))
            return label;
    }

    return slice_of(self->origins.count > 0 ? self->origins.data[self->last_origin].label : "");
}

/* Finds or adds the line's origin, the process that wrote it.  A line without timestamp and host
 * has the origin of the previous line. */
static struct origin *find_or_add_origin(struct log_input *self, const struct log_line *line) {
    struct slice part = line->file_label.length > 0 ? line->file_label : slice_of(self->tail_file);
    struct slice source = line->source, label = label_of(self, line);
    const size_t count = self->origins.count;
    if (count > 0) {
        struct origin *last = &self->origins.data[self->last_origin];
        const bool continues = source.length == 0 &&
                               (line->timestamp_count == 0 || has_one_host(self, last->file_label));
        if (is_origin(last, part, continues ? slice_of(last->source) : source, label))
            return last;

        /* In a log without prefixes, an apparent prefix is really a table row or a file name. */
        if (line->timestamp_count == 0 && count == 1 && last->builder.has_timestamp &&
            last->file_label_length + last->source_length == 0 && *self->tail_file == '\0')
            return last;
    }

    /* Search for the origin.  If the table is full, fall back to the unnamed origin. */
    for (int tries = count < ORIGINS_MAX ? 1 : 2; tries-- > 0;) {
        for (self->last_origin = 0; self->last_origin < count; self->last_origin++) {
            struct origin *origin = &self->origins.data[self->last_origin];
            if (is_origin(origin, part, source, label))
                return origin;
        }

        if (tries > 0) {
            part = (struct slice){};
            source = (struct slice){};
            label = (struct slice){};
        }
    }

    const struct origin origin = {
        .file_label = pool_intern(&self->reader->pool, part),
        .source = pool_intern(&self->reader->pool, source),
        .label = pool_intern(&self->reader->pool, label),
        .file_label_length = part.length,
        .source_length = source.length,
        .label_length = label.length,
        .date_state.modified_us = self->modified_us != 0 ? self->modified_us : now_us(),
    };
    list_add(&self->origins, origin);
    self->reader->origin_count++;
    return &self->origins.data[count];
}

/* Fills self->matches for `line`. */
static void match_line(struct log_reader *self, const struct log_line *line) {
    self->matches.count = 0;
    self->matched_text.count = 0;
    matcher_begin(self->matcher, line->text);
    for (const struct slice *part; (part = matcher_next(self->matcher)) != NULL;) {
        struct fact fact = { .occurrences = 1 };
        matcher_fill_fact(self->matcher, &self->pool, &fact);
        list_add(&self->matches, fact);
        list_add(&self->matched_text, *part);
    }
}

/* Only a restart turns PostgreSQL's primary into a standby.  Without one, any further line of the
 * primary shows a second server. */
static void track_leader(struct origin *origin, const struct fact *fact) {
    const uint32_t meanings = fact->rule->meanings;
    const int64_t at_us = origin->date_state.last_us;
    if ((meanings & MEANS_EVENT) != 0) {
        origin->leader_id = (meanings & MEANS(LEADER)) != 0 ? fact->process.id : 0;
        origin->leader_us = at_us;
        origin->has_follower = false;
    } else if ((meanings & MEANS(FOLLOWER)) != 0 && origin->leader_id != 0) {
        origin->has_follower = fact->process.id != origin->leader_id && at_us > origin->leader_us;
    }
}

/* Passes the matches of a line to its origin.  A {me} captured by one match is copied to the other
 * matches of the same system. */
static void store_matches(struct log_input *self, const struct log_line *line, bool has_time,
                          struct origin *origin) {
    struct log_reader *reader = self->reader;
    struct builder *builder = &origin->builder;
    if (origin->has_follower && line_process(line, &reader->pool).id == origin->leader_id)
        origin->is_mixed = true;

    const size_t count_before = builder->facts.count;
    char text[FACT_TEXT_BYTES];
    for (size_t i = 0; i < reader->matches.count; i++) {
        struct fact fact = reader->matches.data[i];
        LIST_EACH (const struct fact, other, &reader->matches) {
            if (fact.names.me[0] == '\0' && other->rule->system == fact.rule->system)
                fact.names.me = other->names.me;
        }

        line_write_excerpt(line, reader->matched_text.data[i], text);
        fact.line = (struct log_quote){ .line_no = self->line_no, .text = text };
        fact.has_time = has_time;
        fact.process = line_process(line, &reader->pool);
        fact.position = (int64_t)self->lines;
        builder_add_fact(builder, fact, &reader->pool);
        if (fact.process.has_helpers)
            track_leader(origin, &fact);
    }

    reader->fact_count += builder->facts.count - count_before;
}

/* Takes an unlisted zone for the line's last timestamp.  Returns false if there is none. */
static bool take_unlisted_zone(struct log_reader *self, struct log_line *line) {
    struct timestamp *last = line->timestamps + line->timestamp_count - 1;
    const struct slice zone =
        last->has_zone || last->zone_name != NULL || last->form != TIMESTAMP_PLAIN
            ? (struct slice){}
            : line_find_postgres_zone(line);
    if (zone.length > 0)
        last->zone_name = pool_intern(&self->pool, zone);
    return zone.length > 0;
}

/* Applies the user's options to the line's timestamps, and drops one whose month stays unknown.
 * Returns the name of that month, or nothing. */
static inline struct slice complete_timestamps(const struct log_reader *self,
                                               struct log_line *line) {
    struct timestamp *first = line->timestamps;
    if (self->has_time_options)
        time_options_apply(&self->time_options, first, line->timestamp_count);
    if (line->timestamp_count == 0 || first->month != 0 || first->month_name.length == 0)
        return (struct slice){};

    const struct slice name = first->month_name;
    memmove(first, first + 1, (size_t)--line->timestamp_count * sizeof *first);
    return name;
}

static void add_unknown_month(struct log_input *self, struct slice month) {
    const char *name = pool_intern(&self->reader->pool, month);
    self->has_unknown_month = true;
    log_input_add_unread(
        self,
        text_temp("has the unknown month `%s` in line %llu, so such lines have no time and show no "
                  "leader: give its number with --dates %s=N",
                  name, (unsigned long long)self->line_no, name),
        "");
}

/* Resolves the time of a parsed line, matches it against the rules, and passes it to its origin's
 * builder.  May set line->rest. */
static void process_line(struct log_input *self, struct log_line *line) {
    struct log_reader *reader = self->reader;
    /* A header from tail names the file of the following lines.  Headers and tool markers are not
     * log lines. */
    if (line->kind == LINE_TAIL_HEADER)
        self->tail_file = pool_intern(&reader->pool, line->file_label);
    if (line->kind != LINE_MESSAGE || carry_lone_timestamp(self, line))
        return;

    struct origin *origin = find_or_add_origin(self, line);
    if (line->timestamp_count > 0 && (origin->has_unlisted_zone || !origin->builder.has_timestamp))
        origin->has_unlisted_zone |= take_unlisted_zone(reader, line);

    const struct slice unknown_month = complete_timestamps(reader, line);
    if (unknown_month.length > 0 && line->timestamp_count == 0 && !self->has_unknown_month)
        add_unknown_month(self, unknown_month);

    /* This line may reveal a year or a zone; all earlier lines must then move by shift_us. */
    struct span at;
    int64_t shift_us = 0;
    const bool has_timestamp =
        line->timestamp_count > 0 && date_state_resolve(&origin->date_state, line->timestamps,
                                                        line->timestamp_count, &at, &shift_us);
    if (shift_us != 0)
        builder_shift_times(&origin->builder, shift_us);

    self->lines++;
    self->lines_without_time += !has_timestamp;
    if (has_timestamp && self->samples.count == 0)
        self->first_us = at.from_us;

    /* Sample a few lines, to detect duplicates of this input. */
    const uint64_t number = self->lines - self->lines_without_time;
    if (has_timestamp && line->damage == NULL &&
        (number <= FIRST_SAMPLES || (number & (number - 1)) == 0)) {
        const struct timestamp *timestamp = line->timestamps;
        /* Omit the year, which may be guessed differently for a duplicate. */
        const struct sample sample = { pool_intern(&reader->pool, line->text),
                                       (timestamp->month * 31 + timestamp->day) * US_PER_DAY +
                                           timestamp->time_of_day_us };
        list_add(&self->samples, sample);
    }

    match_line(reader, line);

    /* Another line may start in the middle of this one, and the match may belong to that line. */
    const char *splice = reader->matches.count > 0 ? line_find_embedded(line) : NULL;
    if (splice != NULL) {
        line->rest = slice_between(splice, line->plain.data + line->plain.length);
        line->damage = "is interrupted by another line";
        reader->matches.count = 0;
    }

    self->damaged_lines += line->damage != NULL;
    note_damage(self, line->damage);
    self->has_facts |= reader->matches.count > 0;
    if (has_timestamp)
        builder_add_timestamp(&origin->builder, at, self->line_no,
                              line->plain.length > 0 ? line->plain : line->text);

    store_matches(self, line, has_timestamp, origin);
}

#define TOO_LONG "is longer than the limit of 64 KiB"
#define TOO_MANY "joins more than the limit of 512 lines"
static_assert(LOG_LINE_BYTES == 64 << 10 && LINES_PER_ROW_MAX == 512);

/* Parses a row, which may hold several log lines.  After a power loss, NULs replace lost data and
 * separate lines.  `cut` says why the end of the row is missing, or is NULL. */
static void parse_row(struct log_input *self, struct slice row, const char *cut) {
    const char *at = row.data, *end = row.data + row.length;
    while (at < end) {
        const char *nul = self->has_nul ? memchr(at, '\0', (size_t)(end - at)) : NULL;
        struct slice bytes = slice_between(at, nul != NULL ? nul : end);
        const char *damage = nul != NULL ? "has NUL bytes (lost data, or not UTF-8)" : cut;
        at += bytes.length;
        if (bytes.length > LOG_LINE_BYTES) {
            bytes.length = LOG_LINE_BYTES;
            damage = TOO_LONG;
        }

        /* NULs before the first line are no loss: a log rotated by truncation begins with them. */
        if (self->lines > 0)
            note_damage(self, damage);

        /* The last word of a truncated line may be incomplete. */
        const char *blank = damage != NULL ? memrchr(bytes.data, ' ', bytes.length) : NULL;
        struct log_line line;
        line.rest = line_load(self->reader->buffers,
                              blank != NULL ? slice_between(bytes.data, blank) : bytes,
                              self->has_special_bytes);

        for (int count = 1; line.rest.length > 0 && count <= LINES_PER_ROW_MAX; count++) {
            line_parse(self->reader->buffers, matcher_writer_keys(self->reader->matcher), line.rest,
                       &line);
            if (damage != NULL)
                line.damage = damage;
            else if (count == LINES_PER_ROW_MAX && line.rest.length > 0)
                line.damage = TOO_MANY;
            process_line(self, &line);
        }

        struct facts *facts = &self->reader->facts;
        if (self->reader->buffers->is_not_utf8 && facts->not_utf8_path == NULL) {
            facts->not_utf8_path = self->path;
            facts->not_utf8_line_no = self->line_no;
        }

        while (at < end && *at == '\0')
            at++;
    }
}

/* ---- lines that a container runtime has split ------------------------------------------------ */

struct fragment {
    struct slice text; /* what the program itself wrote */
    bool is_stderr, is_last;
};

/* Returns true and fills `out` if the row has the kubelet's format, `TIMESTAMP stderr P text`.  The
 * last fragment of a line has F instead of P. */
static bool is_cri_fragment(struct slice row, struct fragment *out) {
    enum { SECONDS_END = 19, TIMESTAMP_BYTES_MAX = 35, TAG_BYTES = 9 };
    /* The timestamp looks like 2024-03-05T10:00:00, and the tag like " stderr P". */
    if (row.length < SECONDS_END + TAG_BYTES || row.data[10] != 'T')
        return false;

    const char *end = row.data + row.length,
               *tag = memchr(row.data, ' ', row.length - TAG_BYTES + 1);
    if (tag == NULL || tag - row.data > TIMESTAMP_BYTES_MAX)
        return false;

    out->is_stderr = memcmp(tag, " stderr ", 8) == 0;
    if (!out->is_stderr && memcmp(tag, " stdout ", 8) != 0)
        return false;

    out->is_last = tag[8] != 'P';
    out->text = slice_between(tag + TAG_BYTES < end ? tag + TAG_BYTES + 1 : end, end);
    return true;
}

/* Returns true and fills `out` if the row is a fragment in Docker's format,
 * `{"log":"text","stream":"stderr",…`.  The last fragment ends with an escaped newline.  Docker
 * splits at 16 KiB, so a shorter text without the newline is also complete (a collector stripped
 * it). */
static bool is_docker_fragment(const struct log_input *self, struct slice row,
                               struct fragment *out) {
    enum { SPLIT_BYTES = 16384, START_BYTES = 8 };
    static const char stream[] = "\",\"stream\":\"std";
    /* A short row can only be a fragment if it completes a line that has begun.  START_BYTES is
     * the length of `{"log":"`. */
    const bool is_continuation = self->split[0].bytes.count + self->split[1].bytes.count > 0;
    if (row.length <= (is_continuation ? START_BYTES : SPLIT_BYTES) ||
        memcmp(row.data, "{\"log\":\"", START_BYTES) != 0)
        return false;

    const char *text = row.data + START_BYTES;
    /* Exclude the last byte, so that "std" is always followed by the `e` of stderr or the `o` of
     * stdout. */
    const char *end = slice_find(slice_between(text, row.data + row.length - 1), slice_of(stream));
    if (end == NULL)
        return false;

    out->text = slice_between(text, end);
    out->is_stderr = end[sizeof stream - 1] == 'e';
    out->is_last = out->text.length < SPLIT_BYTES || memcmp(end - 2, "\\n", 2) == 0;
    return true;
}

/* Parses the fragments collected so far as one row, under the line number of the first. */
static void process_joined(struct log_input *self, struct split_line *line, const char *cut) {
    if (line->bytes.count == 0)
        return;

    const uint64_t line_no = self->line_no;
    self->line_no = line->line_no;
    parse_row(self, (struct slice){ line->bytes.data, line->bytes.count }, cut);
    self->line_no = line_no;
    line->bytes.count = 0;
}

/* Parses a row, or collects it if it is a fragment of a line that a container runtime has split.
 * The joined row has the prefix of the first fragment and the suffix of the last. */
static void process_row(struct log_input *self, struct slice row, const char *cut) {
    struct fragment fragment;
    if (paste_may_have_margin(row))
        row = paste_trim_margin(row);
    if (!is_cri_fragment(row, &fragment) && !is_docker_fragment(self, row, &fragment)) {
        parse_row(self, row, cut);
        return;
    }

    struct split_line *line = &self->split[fragment.is_stderr];
    const bool is_first = line->bytes.count == 0;
    if (is_first && fragment.is_last) {
        parse_row(self, row, cut);
        return;
    }
    if (is_first)
        line->line_no = self->line_no;

    /* Copy the fragment's text, plus the prefix of the first fragment and the suffix of the last.
     * One byte beyond LOG_LINE_BYTES lets parse_row() detect an overlong line. */
    const struct slice ending = fragment.is_last ? row : fragment.text;
    for (const char *at = is_first ? row.data : fragment.text.data;
         at < ending.data + ending.length && line->bytes.count <= LOG_LINE_BYTES; at++)
        list_add(&line->bytes, *at);

    if (fragment.is_last)
        process_joined(self, line, cut);
}

/* ---- bytes ----------------------------------------------------------------------------------- */

/* Buffers the bytes of a row whose line break has not arrived yet, up to LOG_LINE_BYTES.  Runs
 * of NULs are collapsed. */
static void buffer_partial(struct log_input *self, const char *at, const char *end) {
    for (; at < end && !self->partial_is_truncated; at++) {
        const size_t count = self->partial.count;
        if (*at == '\0' && count > 0 && self->partial.data[count - 1] == '\0')
            continue;
        if (count == LOG_LINE_BYTES)
            self->partial_is_truncated = true;
        else
            list_add(&self->partial, *at);
    }
}

static void process_partial(struct log_input *self) {
    const struct slice row = { self->partial.count > 0 ? self->partial.data : "",
                               self->partial.count };
    const char *cut = self->partial_is_truncated ? TOO_LONG : NULL;
    self->partial.count = 0;
    self->partial_is_truncated = false;
    process_row(self, row, cut);
}

/* Processes the row whose last bytes are [at, end). */
static inline void end_row(struct log_input *self, const char *at, const char *end) {
    if (self->partial.count > 0) {
        buffer_partial(self, at, end);
        process_partial(self);
    } else if (at < end) {
        process_row(self, slice_between(at, end), NULL);
    }
}

/* Limits the tables that grow with the number of distinct lines, which even a small archive can
 * make huge. */
static enum err check_limits(const struct log_input *self, struct err_info *info) {
    if (self->reader->pool.name_bytes > (size_t)NAMES_MIB_MAX << 20)
        return err_describe(
            info, ERR_BUDGET,
            "at %s, the names in the logs exceed %d MiB: pass logs of a shorter period", self->path,
            NAMES_MIB_MAX);
    if (self->reader->origin_count > ALL_ORIGINS_MAX)
        return err_describe(
            info, ERR_BUDGET,
            "at %s, the logs exceed %d log sources: pass only the logs of one cluster", self->path,
            ALL_ORIGINS_MAX);
    if (self->reader->fact_count > FACTS_MAX)
        return err_describe(info, ERR_BUDGET,
                            "at %s, the logs exceed %d distinct lines about elections: pass logs "
                            "of a shorter period",
                            self->path, FACTS_MAX);

    return ERR_NONE;
}

enum err log_input_feed(struct log_input *self, const char *bytes, size_t length,
                        struct err_info *info) {
    REQUIRE(!self->has_ended);

    if (length == 0)
        return ERR_NONE;

    self->has_nul = self->has_nul || memchr(bytes, '\0', length) != NULL;
    self->has_special_bytes =
        self->has_special_bytes || paste_has_special_bytes((struct slice){ bytes, length });

    const char *at = bytes, *end = bytes + length;
    const char *newline = memchr(at, '\n', length), *carriage_return = memchr(at, '\r', length);
    prepare(self->reader);
    while (newline != NULL || carriage_return != NULL) {
        if (carriage_return == NULL || (newline != NULL && newline < carriage_return)) {
            end_row(self, at, newline);
            self->line_no = ++self->newlines + 1;
            at = newline + 1;
            newline = memchr(at, '\n', (size_t)(end - at));
        } else {
            end_row(self, at, carriage_return);
            self->line_no += self->newlines == 0;
            at = carriage_return + 1;
            carriage_return = memchr(at, '\r', (size_t)(end - at));
        }
    }

    buffer_partial(self, at, end);
    return check_limits(self, info);
}

void log_input_end(struct log_input *self) {
    if (self->partial.count > 0)
        process_partial(self);
    /* A split line whose last fragment never arrived counts as truncated. */
    process_joined(self, &self->split[0], "lacks its last fragment");
    process_joined(self, &self->split[1], "lacks its last fragment");
    add_unread_lines(self);
    self->has_ended = true;
    list_free(&self->partial);
    list_free(&self->split[0].bytes);
    list_free(&self->split[1].bytes);
}

/* ---- opening ---- */

struct log_input *log_input_open(struct log_reader *self, const char *path) {
    struct log_input *input = xcalloc(1, sizeof *input);
    input->reader = self;
    input->path = input->naming_path = pool_intern(&self->pool, slice_of(path));
    input->tail_file = "";
    input->line_no = 1;
    list_add(&self->inputs, input);
    return input;
}

/* ---- explain --line ---- */

void log_input_explain(struct log_reader *self, const char *line, struct parsed_line_info *out) {
    *out = (struct parsed_line_info){ .source = "", .text = "" };
    prepare(self);

    const size_t length = strcspn(line, "\n");
    const struct slice loaded =
        line_load(self->buffers,
                  (struct slice){ line, length < LOG_LINE_BYTES ? length : LOG_LINE_BYTES }, true);
    if (loaded.length == 0)
        return;

    struct log_line read;
    line_parse(self->buffers, matcher_writer_keys(self->matcher), loaded, &read);

    if (read.timestamp_count > 0)
        (void)take_unlisted_zone(self, &read);
    (void)complete_timestamps(self, &read);

    /* There are no earlier lines to supply a year or zone, or to be shifted. */
    struct date_state dates = { .modified_us = now_us() };
    int64_t shift_us;
    out->has_timestamp =
        read.timestamp_count > 0 &&
        date_state_resolve(&dates, read.timestamps, read.timestamp_count, &out->at, &shift_us);
    out->has_zone = dates.has_zone;
    out->has_year = dates.has_year;
    out->has_date = dates.has_date;
    out->utc_offset_s = dates.utc_offset_s;
    out->source = pool_intern(&self->pool, read.source.length > 0 ? read.source : read.file_label);
    out->text = read.text.data;

    match_line(self, &read);
    out->facts = self->matches.data;
    out->fact_count = self->matches.count;
}
