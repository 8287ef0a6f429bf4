/* Fuzzes the log reader.  The input is a rules file, a line `%%`, and a log.
 *
 * Without that line, the whole input is the log and default rules apply.  The facts must satisfy
 * the invariants of logs/read/fact.h, regardless of how the input is split into pieces.
 */
#include <string.h>

#include "core/base/error.h"
#include "core/base/time.h"
#include "logs/read/fact.h"
#include "logs/read/input.h"
#include "logs/read/line.h"
#include "logs/read/log_reader.h"
#include "logs/read/reader_state.h" /* struct log_input */
#include "logs/read/slice.h"

#include "stress/fuzz/fuzz.h"

static const char plain_rules[] = "leader  {me} became {w} at term {term}\n"
                                  "leads  I lead\n"
                                  "follower  ({group}) Entering\n"
                                  "start  :M |...Ready\n";

/* Returns a checksum of the log's facts. */
static uint64_t check_log(const struct log *log) {
    uint64_t sum = strlen(log->source) + strlen(log->stem);
    for (size_t i = 0; i < log->fact_count; i++) {
        const struct fact *fact = &log->facts[i];
        const struct log_quote *line = &fact->line;
        must(line->at.from_us <= line->at.to_us, "a timestamp ends before it begins");
        must(i == 0 || fact[-1].position <= fact->position, "out of order");
        must(i == 0 || fact[-1].backward_jumps <= fact->backward_jumps,
             "the count of backward jumps decreased");
        must(fact->backward_jumps <= log->backward_jumps,
             "a fact has more backward jumps than its log");
        must(fact->occurrences > 0 && strlen(line->text) < FACT_TEXT_BYTES, "a malformed fact");
        sum = sum * 31 + (uint64_t)line->at.to_us + line->line_no + strlen(fact->names.who) +
              fact->occurrences;
    }
    return sum;
}

static uint64_t read_in_pieces(struct slice rules, struct slice log, size_t piece_bytes_max) {
    struct err_info info;
    struct log_reader *reader = log_reader_open();
    (void)log_reader_add_rules(reader, "f.logs", rules.data, rules.length, &info);
    struct log_input *input = log_input_open(reader, "a.log");
    input->modified_us = INT64_C(1709700000) * US_PER_S;
    for (size_t at = 0; at < log.length; at += piece_bytes_max)
        (void)log_input_feed(input, log.data + at,
                             log.length - at < piece_bytes_max ? log.length - at : piece_bytes_max,
                             &info);
    log_input_end(input);
    const struct facts *facts = log_reader_finish(reader);
    uint64_t sum = facts->lines;
    must(facts->lines_without_time <= facts->lines && facts->damaged_lines <= facts->lines,
         "a count exceeds the number of lines");
    for (size_t i = 0; i < facts->log_count; i++)
        sum = sum * 31 + check_log(&facts->logs[i]);
    log_reader_close(reader);
    return sum;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    if (size == 0 || size > LOG_LINE_BYTES)
        return 0;
    struct slice rules = slice_of(plain_rules), log = { (const char *)data, size };
    const char *between = slice_find(log, slice_of("\n%%\n"));
    if (between != NULL) {
        rules = slice_between(log.data, between);
        log = slice_between(between + 4, log.data + size);
    }
    must(read_in_pieces(rules, log, size) == read_in_pieces(rules, log, 1 + size % 13),
         "the result is not deterministic");
    return 0;
}
