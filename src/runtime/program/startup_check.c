/* Detects programs that fail to start.  The error names no node, since all run the same program and
 * any may fail first. */
#include "runtime/program/startup_check.h"

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/program/response.h"
#include "runtime/program/stderr_tail.h"
#include "runtime/program/node_protocol.h"
#include "runtime/program/process.h"
#include "runtime/threads/buffer.h"

#define SERVER_ADVICE                                                                              \
    "It was run as a node program (ringleader help nodes). A server that uses the network "        \
    "itself needs --works PATTERN or --state COMMAND (ringleader help embedded)."

enum { EXCERPT_BYTES = 230, BRIEF_EXCERPT_BYTES = 100 };

struct stdout_summary {
    bool has_responded;
    struct text parse_error; /* for the first invalid line that looks like JSON */
    struct stderr_tail tail; /* the lines that are not messages */
};

static void summarize_stdout(const struct trace_header *header, const struct response *response,
                             struct stdout_summary *out) {
    const char *line;
    for (size_t at = 0, length; response_next_line(response, &at, &line, &length);) {
        struct parsed_line parsed;
        struct text error = text_local(EXCERPT_BYTES);
        const bool is_valid = program_parse_line(header, line, length, &parsed, &error);

        out->has_responded |= parsed.kind == PARSED_INIT_OK || parsed.kind == PARSED_STATE;
        if (parsed.body == NULL)
            stderr_tail_add(&out->tail, line, length);
        if (line[0] == '{' && error.length > 0 && out->parse_error.length == 0)
            text_appendf(&out->parse_error, "%s%s",
                         is_valid || parsed.body == NULL ? "a line on stdout " : "", error.data);
    }
}

/* Appends the program's non-message output.  Returns false if there is none. */
static bool append_stdout(const struct stdout_summary *printed, struct text *out) {
    struct text excerpt = text_local(EXCERPT_BYTES);
    stderr_tail_describe(&printed->tail, &excerpt);
    if (excerpt.length > 0)
        text_appendf(out, "; on stdout it printed: %s", excerpt.data);
    return excerpt.length > 0;
}

static void describe_exit(const struct process *process, const struct stdout_summary *printed,
                          struct text *out) {
    struct text exit_status = text_local(EXCERPT_BYTES);
    process_describe_exit(process, &exit_status);
    text_appendf(out, "the program failed to start: it exited with %s", exit_status.data);
    (void)append_stdout(printed, out);
}

static void describe_timeout(const struct process *process, const struct stdout_summary *printed,
                             struct text *out, struct err_info *info) {
    text_append(out, "the program did not respond to \"init\" with \"init_ok\"");
    if (printed->parse_error.length > 0) {
        text_appendf(out, ": %s", printed->parse_error.data);
        return;
    }

    if (append_stdout(printed, out))
        return;
    if (process->is_skipping_line || buffer_bytes(&process->output) > 0) {
        text_append(out, ": its line does not end with a newline");
        return;
    }

    struct text excerpt = text_local(BRIEF_EXCERPT_BYTES);
    process_append_error_line(process, &excerpt);
    if (excerpt.length > 0)
        text_appendf(out, "; its last output: %s", excerpt.data);
    err_info_add_detail(
        info, "A node must flush stdout after each line (Python: print(..., flush=True); C: "
              "setvbuf(stdout, NULL, _IOLBF, 0)), and not read all of stdin first.");
}

enum err startup_check_response(const struct trace_header *header, const struct process *process,
                                const struct response *response, enum response_status status,
                                struct err_info *info) {
    const bool is_unfinished = status == RESPONSE_TIMED_OUT || status == RESPONSE_NO_INIT_OK ||
                               status == RESPONSE_TOO_LONG;
    if ((!is_unfinished && status != RESPONSE_EXITED) || response_is_cancelled(process))
        return ERR_NONE;

    struct stdout_summary printed = { .parse_error = text_local(EXCERPT_BYTES) };
    summarize_stdout(header, response, &printed);
    if (is_unfinished && printed.has_responded)
        return ERR_NONE;

    struct text reason = err_info_begin(info);
    if (is_unfinished)
        describe_timeout(process, &printed, &reason, info);
    else
        describe_exit(process, &printed, &reason);

    if (!printed.has_responded)
        err_info_add_detail(info, SERVER_ADVICE);
    return ERR_START_FAILED;
}
