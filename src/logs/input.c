/* From bytes to lines, and from a line to its writer, time and facts. */
#include "logs/input.h"

#include <stdlib.h>
#include <time.h>

enum { AUTHORS_MAX = 256 };     /* of one input; all further ones count as one without a name */
enum { LINES_IN_ONE_MAX = 64 }; /* with no line break between them */

static int64_t now_us(void) {
    return (int64_t)time(NULL) * US_PER_S;
}

static bool prepare(struct log_reader *self) {
    if (self->room == NULL) self->room = malloc(sizeof *self->room);
    if (self->sieve == NULL) self->sieve = sieve_open(self->files.at, self->files.count);
    return self->room != NULL && self->sieve != NULL;
}

/* ---- a fact --------------------------------------------------------------------------------- */

/* {ip} and {port} as one name. */
static const char *address_of(struct pool *pool, const struct pattern_fit *fit) {
    const struct piece ip = fit->field[PATTERN_IP], port = fit->field[PATTERN_PORT];
    if (ip.length == 0 || port.length == 0) return pool_name(pool, ip);
    char both[2 * PATTERN_FIELD_BYTES_MAX + 1];
    memcpy(both, ip.at, ip.length);
    both[ip.length] = ':';
    memcpy(both + ip.length + 1, port.at, port.length);
    return pool_name(pool, (struct piece){ both, ip.length + 1 + port.length });
}

/* All but its time, line and text. */
static bool fill_fact(struct fact *out, struct pool *pool, const struct log_rule *rule,
                      const struct pattern_fit *fit) {
    const struct piece *field = fit->field;
    *out = (struct fact){
        .rule = rule,
        .me = pool_name(pool, field[PATTERN_ME]),
        .who = pool_name(pool, field[PATTERN_WHO]),
        .as = pool_name(pool, field[PATTERN_AS]),
        .group = pool_name(pool, field[PATTERN_GROUP]),
        .key = pool_name(pool, field[PATTERN_KEY]),
        .term = pattern_number(fit, PATTERN_TERM, pattern_number(fit, PATTERN_HEX, FACT_NO_TERM)),
        .count = pattern_number(fit, PATTERN_COUNT, 0),
        .long_us = pattern_long_us(fit),
        .times = 1,
    };
    if (field[PATTERN_IP].length > 0 && field[PATTERN_WHO].length == 0)
        out->who = address_of(pool, fit);
    else if (field[PATTERN_IP].length > 0 && field[PATTERN_AS].length == 0)
        out->as = address_of(pool, fit);
    return out->me != NULL && out->who != NULL && out->as != NULL && out->group != NULL &&
           out->key != NULL;
}

/* ---- a line --------------------------------------------------------------------------------- */

static bool is_author(const struct author *author, struct piece part, struct piece source) {
    return piece_equal(source, (struct piece){ author->source, author->source_length }) &&
           piece_equal(part, (struct piece){ author->part, author->part_length });
}

/* A line without a stamp, which no host's name follows, goes on where the one before was. */
static struct author *author_of(struct log_input *self, const struct log_line *line) {
    struct piece part = line->part.length > 0 ? line->part : piece_of(self->headed);
    struct piece source = line->source;
    const size_t count = self->authors.count;
    if (count > 0) {
        struct author *last = &self->authors.at[self->last];
        const bool goes_on = line->stamp_count == 0 && source.length == 0;
        if (is_author(last, part, goes_on ? piece_of(last->source) : source)) return last;
        /* In a log without prefixes, what looks like one is a row of a table or a file's name. */
        if (line->stamp_count == 0 && count == 1 && last->writer.stamped &&
            last->part_length + last->source_length == 0 && *self->headed == '\0')
            return last;
    }
    for (int tries = count < AUTHORS_MAX ? 1 : 2; tries-- > 0;) {
        for (self->last = 0; self->last < count; self->last++) {
            struct author *author = &self->authors.at[self->last];
            if (is_author(author, part, source)) return author;
        }
        if (tries > 0) part = source = (struct piece){ 0 };
    }
    const struct author author = {
        .part = pool_name(&self->reader->pool, part),
        .source = pool_name(&self->reader->pool, source),
        .part_length = part.length,
        .source_length = source.length,
        .dating.written_us = self->written_us != 0 ? self->written_us : now_us(),
    };
    if (author.part == NULL || author.source == NULL || !list_add(&self->authors, author))
        return NULL;
    return &self->authors.at[count];
}

struct hearing {
    struct log_input *input;
    struct writer *writer;
    struct log_line *line;
    size_t facts;
    bool halved; /* what fits may be of another line */
};

static bool hear(void *context, const struct log_rule *rule, const struct pattern_fit *fit) {
    struct hearing *self = context;
    struct log_line *line = self->line;
    const char *seam = self->facts == 0 ? line_seam(line) : NULL;
    if (seam != NULL) {
        line->rest = piece_between(seam, line->plain.at + line->plain.length);
        line->damaged = self->halved = true;
        return false;
    }
    struct waiting_fact *waiting = writer_fact(self->writer);
    if (waiting == NULL || !fill_fact(&waiting->fact, &self->input->reader->pool, rule, fit))
        return false;
    waiting->fact.line_no = self->input->line_no;
    line_excerpt(self->line, fit->whole, waiting->text);
    self->facts++;
    return true;
}

static bool take_sample(struct log_input *self, const struct log_line *line) {
    enum { FIRST_LINES = 16 };
    const uint64_t number = self->lines - self->unstamped;
    if ((number > FIRST_LINES && (number & (number - 1)) != 0) || line->damaged) return true;
    const struct stamp *stamp = line->stamps;
    const struct sample sample = { pool_name(&self->reader->pool, line->text),
                                   (stamp->month * 31 + stamp->day) * US_PER_DAY + stamp->day_us };
    return sample.text != NULL && list_add(&self->samples, sample);
}

static bool take_line(struct log_input *self, struct log_line *line) {
    struct log_reader *reader = self->reader;
    if (line->kind == LINE_HEADS) self->headed = pool_name(&reader->pool, line->part);
    if (line->kind != LINE_SAYS) return self->headed != NULL;
    struct author *author = author_of(self, line);
    if (author == NULL) return false;
    struct span at;
    int64_t moved_us = 0;
    const bool stamped = line->stamp_count > 0 && dating_place(&author->dating, line->stamps,
                                                               line->stamp_count, &at, &moved_us);
    if (moved_us != 0) writer_move(&author->writer, moved_us, &self->direction);
    self->lines++;
    self->unstamped += !stamped;
    if (stamped && self->samples.count == 0) self->first_us = at.from_us;
    if (stamped && !take_sample(self, line)) return false;
    struct hearing hearing = { self, &author->writer, line, 0, false };
    if (!sieve_sift(reader->sieve, line->text, hear, &hearing) && !hearing.halved) return false;
    self->damaged += line->damaged;
    self->has_facts |= hearing.facts > 0;
    return writer_line(&author->writer, line->text, stamped ? &at : NULL, hearing.facts,
                       &self->direction, &reader->pool);
}

/* Bytes without a NUL.  Of a line that is cut the last word may be half a one. */
static bool take_bytes(struct log_input *self, struct piece bytes, bool cut) {
    struct line_room *room = self->reader->room;
    const char *blank = cut ? memrchr(bytes.at, ' ', bytes.length) : NULL;
    struct log_line line;
    line.rest = line_load(room, blank != NULL ? piece_between(bytes.at, blank) : bytes);
    for (int count = 0; line.rest.length > 0 && count < LINES_IN_ONE_MAX; count++) {
        line_read(room, line.rest, &line);
        line.damaged |= cut || (count + 1 == LINES_IN_ONE_MAX && line.rest.length > 0);
        if (!take_line(self, &line)) return false;
    }
    return true;
}

/* After a power cut NULs stand for what was lost. */
static bool take_whole(struct log_input *self, struct piece row, bool cut) {
    const char *at = row.at, *end = row.at + row.length;
    while (at < end) {
        const char *nul = memchr(at, '\0', (size_t)(end - at));
        struct piece bytes = piece_between(at, nul != NULL ? nul : end);
        const bool too_long = bytes.length > LOG_LINE_BYTES;
        at += bytes.length;
        if (too_long) bytes.length = LOG_LINE_BYTES;
        if (!take_bytes(self, bytes, cut || too_long || nul != NULL)) return false;
        while (at < end && *at == '\0') at++;
    }
    return true;
}

/* ---- lines that a container runtime has split ----------------------------------------------- */

struct fragment {
    struct piece text; /* the part of the row that the program has written */
    bool of_stderr, is_last;
};

/* `STAMP stderr P text`; the last one has F. */
static bool is_of_cri(struct piece row, struct fragment *out) {
    enum { SECONDS_END = 19, STAMP_BYTES_MAX = 35, TAG_BYTES = 9 };
    if (row.length < SECONDS_END + TAG_BYTES || row.at[10] != 'T') return false;
    const char *end = row.at + row.length, *tag = memchr(row.at, ' ', row.length - TAG_BYTES + 1);
    if (tag == NULL || tag - row.at > STAMP_BYTES_MAX) return false;
    out->of_stderr = memcmp(tag, " stderr ", 8) == 0;
    if (!out->of_stderr && memcmp(tag, " stdout ", 8) != 0) return false;
    out->is_last = tag[8] != 'P';
    out->text = piece_between(tag + TAG_BYTES < end ? tag + TAG_BYTES + 1 : end, end);
    return true;
}

/* `{"log":"text","stream":"stderr",…`; the last text ends with \n.  Docker splits at 16 KiB: a
 * shorter one without \n is whole, and has passed a collector that strips it. */
static bool is_of_docker(const struct log_input *self, struct piece row, struct fragment *out) {
    enum { SPLIT_BYTES = 16384, START_BYTES = 8 };
    static const char stream[] = "\",\"stream\":\"std";
    const bool awaited = self->split[0].bytes.count + self->split[1].bytes.count > 0;
    if (row.length <= (awaited ? START_BYTES : SPLIT_BYTES) ||
        memcmp(row.at, "{\"log\":\"", START_BYTES) != 0)
        return false;
    const char *text = row.at + START_BYTES;
    const char *end = piece_find(piece_between(text, row.at + row.length - 1), piece_of(stream));
    if (end == NULL) return false;
    out->text = piece_between(text, end);
    out->of_stderr = end[sizeof stream - 1] == 'e';
    out->is_last = out->text.length < SPLIT_BYTES || memcmp(end - 2, "\\n", 2) == 0;
    return true;
}

static bool take_joined(struct log_input *self, struct split_line *line, bool cut) {
    if (line->bytes.count == 0) return true;
    const uint64_t line_no = self->line_no;
    self->line_no = line->line_no;
    const bool good = take_whole(self, (struct piece){ line->bytes.at, line->bytes.count }, cut);
    self->line_no = line_no;
    line->bytes.count = 0;
    return good;
}

/* What stands between two line breaks.  Fragments are joined to one row, which begins as the first
 * does and ends as the last. */
static bool take_row(struct log_input *self, struct piece row, bool cut) {
    struct fragment fragment;
    self->line_no++;
    if (!is_of_cri(row, &fragment) && !is_of_docker(self, row, &fragment))
        return take_whole(self, row, cut);
    struct split_line *line = &self->split[fragment.of_stderr];
    const bool is_first = line->bytes.count == 0;
    if (is_first && fragment.is_last) return take_whole(self, row, cut);
    if (is_first) line->line_no = self->line_no;
    const struct piece ending = fragment.is_last ? row : fragment.text;
    for (const char *at = is_first ? row.at : fragment.text.at;
         at < ending.at + ending.length && line->bytes.count <= LOG_LINE_BYTES; at++) {
        if (!list_add(&line->bytes, *at)) return false;
    }
    return !fragment.is_last || take_joined(self, line, cut);
}

/* ---- bytes ---------------------------------------------------------------------------------- */

/* Keeps the beginning of a line until its end comes; of many NULs one is enough. */
static bool keep_partial(struct log_input *self, const char *at, const char *end) {
    for (; at < end && !self->overlong; at++) {
        const size_t count = self->partial.count;
        if (*at == '\0' && (count == 0 || self->partial.at[count - 1] == '\0')) continue;
        if (count == LOG_LINE_BYTES) self->overlong = true;
        else if (!list_add(&self->partial, *at)) return false;
    }
    return true;
}

static bool take_partial(struct log_input *self) {
    const struct piece row = { self->partial.count > 0 ? self->partial.at : "",
                               self->partial.count };
    const bool cut = self->overlong;
    self->partial.count = 0;
    self->overlong = false;
    return take_row(self, row, cut);
}

static bool feed(struct log_input *self, const char *at, const char *end) {
    for (const char *next; (next = memchr(at, '\n', (size_t)(end - at))) != NULL; at = next + 1) {
        if (self->partial.count == 0 ? !take_row(self, piece_between(at, next), false)
                                     : !keep_partial(self, at, next) || !take_partial(self))
            return false;
    }
    return keep_partial(self, at, end);
}

enum err log_input_feed(struct log_input *self, const char *bytes, size_t length,
                        struct err_info *info) {
    REQUIRE(!self->ended);
    if (length == 0) return ERR_NONE;
    /* A stream is written to now, unless a 29 February has shown that it is of an earlier year. */
    for (size_t i = 0; self->written_us == 0 && i < self->authors.count; i++) {
        struct dating *dating = &self->authors.at[i].dating;
        if (now_us() - dating->written_us < 300 * US_PER_DAY) dating->written_us = now_us();
    }
    return prepare(self->reader) && feed(self, bytes, bytes + length) ? ERR_NONE
                                                                      : logs_no_memory(info);
}

enum err log_input_end(struct log_input *self, struct err_info *info) {
    bool good = self->partial.count == 0 || take_partial(self);
    good = good && take_joined(self, &self->split[0], true) &&
           take_joined(self, &self->split[1], true);
    self->ended = true;
    for (size_t i = 0; good && i < self->authors.count; i++)
        good = writer_flush(&self->authors.at[i].writer, &self->direction, &self->reader->pool);
    return good ? ERR_NONE : logs_no_memory(info);
}

/* ---- the input ------------------------------------------------------------------------------ */

struct log_input *log_reader_input(struct log_reader *self, const char *path, const char *stem) {
    struct log_input *input = calloc(1, sizeof *input);
    if (input == NULL) return NULL;
    input->reader = self;
    input->path = pool_name(&self->pool, piece_of(path));
    input->stem = stem != NULL ? pool_name(&self->pool, piece_of(stem)) : NULL;
    input->headed = "";
    if (input->path != NULL && (stem == NULL || input->stem != NULL) &&
        list_add(&self->inputs, input))
        return input;
    free(input);
    return NULL;
}

const char *log_input_lack(const struct log_input *self) {
    if (self->refusal != NULL) return self->refusal;
    if (self->lines == 0) return "is empty";
    if (self->lines == self->unstamped) return "has no line with a time stamp";
    return self->needs_facts && !self->has_facts ? "is no log" : NULL;
}

void log_input_free(struct log_input *self) {
    for (size_t i = 0; i < self->authors.count; i++) writer_free(&self->authors.at[i].writer);
    free(self->authors.at);
    free(self->partial.at);
    free(self->samples.at);
    free(self->split[0].bytes.at);
    free(self->split[1].bytes.at);
    free(self);
}

/* ---- one line, explained -------------------------------------------------------------------- */

struct explaining {
    struct pool *pool;
    const struct log_line *line;
    struct log_explanation *out;
    bool failed;
};

static bool hear_to_explain(void *context, const struct log_rule *rule,
                            const struct pattern_fit *fit) {
    struct explaining *self = context;
    struct fact *fact = &self->out->facts[self->out->fact_count++];
    char text[FACT_TEXT_BYTES];
    line_excerpt(self->line, fit->whole, text);
    self->failed = !fill_fact(fact, self->pool, rule, fit);
    fact->at = self->out->at;
    fact->last_us = fact->at.from_us;
    fact->line_no = 1;
    fact->text = pool_name(self->pool, piece_of(text));
    self->failed |= fact->text == NULL;
    return !self->failed && self->out->fact_count < LOG_FITS_MAX;
}

enum err log_reader_explain(struct log_reader *self, const char *line, struct log_explanation *out,
                            struct err_info *info) {
    *out = (struct log_explanation){ .source = "", .text = "" };
    if (!prepare(self)) return logs_no_memory(info);
    const size_t length = strcspn(line, "\n");
    const struct piece loaded = line_load(
        self->room, (struct piece){ line, length < LOG_LINE_BYTES ? length : LOG_LINE_BYTES });
    if (loaded.length == 0) return ERR_NONE;
    struct log_line read;
    line_read(self->room, loaded, &read);
    struct dating dating = { .written_us = now_us() };
    int64_t moved_us;
    out->stamped = read.stamp_count > 0 &&
                   dating_place(&dating, read.stamps, read.stamp_count, &out->at, &moved_us);
    out->zoned = dating.zoned;
    out->dated = dating.dated;
    out->has_day = dating.has_days;
    out->zone_s = dating.zone_s;
    out->source = pool_name(&self->pool, read.source.length > 0 ? read.source : read.part);
    out->text = read.text.at;
    struct explaining explaining = { &self->pool, &read, out, false };
    (void)sieve_sift(self->sieve, read.text, hear_to_explain, &explaining);
    return explaining.failed || out->source == NULL ? logs_no_memory(info) : ERR_NONE;
}
