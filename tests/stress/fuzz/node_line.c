/* Fuzzes the parser of node protocol lines.
 *
 * Error messages must be safe to print.  Parsed values must point into the line and name only
 * existing nodes.  The result must depend only on the line.
 */
#include <stdlib.h>
#include <string.h>

#include "unit/all_subjects.h"
#include "core/base/json.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "runtime/program/node_protocol.h"
#include "runtime/program/process.h"
#include "runtime/session/subject_program.h"

#include "stress/fuzz/fuzz.h"

static void check_value(const char *value, const char *line, size_t size) {
    if (value == NULL)
        return;
    must(value >= line && value < line + size, "a value outside the line");
    must(json_length(value) <= (size_t)(line + size - value), "a value extends past the line");
}

static void check_error(const struct text *error) {
    must(!error->truncated, "the error message is truncated");
    for (const char *at = error->data; *at != '\0';) {
        const size_t bytes = text_char_length(at, error->length);
        must(bytes > 0 && !text_is_unprintable(text_decode_char(at, bytes)),
             "an unprintable character");
        at += bytes;
    }
}

static void try_line(const struct trace_header *header, const char *line, size_t size) {
    struct parsed_line parsed, again;
    /* Leave space for the prefix: the node's name and "node protocol: ". */
    struct text error = text_local(EVENT_TEXT_BYTES - 40), same = text_local(EVENT_TEXT_BYTES - 40);
    const bool good = program_parse_line(header, line, size, &parsed, &error);
    must(good == program_parse_line(header, line, size, &again, &same),
         "the result is not deterministic");
    must(text_equal(error.data, same.data), "the error message is not deterministic");
    must(good == (error.length == 0) || parsed.kind == PARSED_UNKNOWN_DEST,
         "an invalid line has no error message");
    check_error(&error);
    check_value(parsed.body, line, size);
    check_value(parsed.stored_value, line, size);
    check_value(parsed.reason, line, size);
    check_value(parsed.memory, line, size);
    if (parsed.kind == PARSED_MESSAGE)
        must(parsed.to < header->cluster.node_count, "an unknown receiver");
    if (parsed.kind == PARSED_UNKNOWN_DEST)
        must(parsed.to == NODE_NONE, "an unexpected receiver");
    if ((parsed.fields & STATE_HAS_LEADER) != 0) {
        must(parsed.leader == NODE_NONE || parsed.leader < header->cluster.node_count,
             "an unknown leader");
    }
    if ((parsed.fields & STATE_HAS_WAKE) != 0)
        must(parsed.wake_us > 0, "a wake time in the past");
    if ((parsed.fields & STATE_HAS_LEASE) != 0)
        must(parsed.lease_us >= 0, "a negative lease");
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct trace_header header = { .subject = &subject_program };
    char *line = malloc(size + 1); /* exact size, to detect reads past the end */
    if (line == NULL || size > PROGRAM_LINE_BYTES) {
        free(line);
        return 0;
    }
    if (size > 0)
        memcpy(line, data, size);
    header.cluster.node_count = (uint8_t)(NODES_MIN + size % (NODES_MAX - NODES_MIN + 1));
    try_line(&header, line, size);
    text_copy(header.programs.names, sizeof header.programs.names, "node0");
    try_line(&header, line, size);
    free(line);
    return 0;
}
