/* The error names no node: all run the same program, and which one fails first is chance. */
#include "runtime/program/startup_check.h"

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/program/response.h"
#include "runtime/program/stderr_tail.h"
#include "runtime/program/node_protocol.h"
#include "runtime/program/process.h"
#include "runtime/threads/buffer.h"

#define WAY_FOR_SERVERS                                                                            \
    "\nIt was run as a JSON node (ringleader help nodes). A server that uses the network itself "  \
    "needs --works PATTERN or --state COMMAND (ringleader help embedded)."

enum { WORDS_BYTES = 230, BRIEF_WORDS_BYTES = 100 }; /* they leave space for the advice */

/* What a program has written to stdout. */
struct printed {
    bool has_answered;
    struct text mistake;     /* of the first wrong line that may be meant as a message */
    struct last_words words; /* of the lines that are no messages */
};

static void read_printed(const struct trace_header *header, const struct answer *answer,
                         struct printed *out) {
    const char *line;
    for (size_t at = 0, length; answer_next(answer, &at, &line, &length);) {
        struct parsed_line parsed;
        struct text wrong = text_local(WORDS_BYTES);
        const bool is_valid = program_parse(header, line, length, &parsed, &wrong);

        out->has_answered |= parsed.kind == PARSED_READY || parsed.kind == PARSED_STATE;
        if (parsed.body == NULL)
            last_words_take(&out->words, line, length);
        if (line[0] == '{' && wrong.length > 0 && out->mistake.length == 0)
            text_addf(&out->mistake, "%s%s",
                      is_valid || parsed.body == NULL ? "a line on stdout " : "", wrong.data);
    }
}

/* Returns false if it has printed nothing but messages. */
static bool add_stdout(const struct printed *printed, struct text *out) {
    struct text words = text_local(WORDS_BYTES);
    last_words_describe(&printed->words, &words);
    if (words.length > 0)
        text_addf(out, "; on stdout it printed: %s", words.data);
    return words.length > 0;
}

static void describe_exit(const struct process *process, const struct printed *printed,
                          struct text *out) {
    struct text how = text_local(WORDS_BYTES);
    process_describe_exit(process, &how);
    text_addf(out, "the program cannot start: it ended with %s", how.data);
    (void)add_stdout(printed, out);
}

static void describe_silence(const struct process *process, const struct printed *printed,
                             struct text *out) {
    text_add(out, "the program has not answered \"init\" with \"init_ok\"");
    if (printed->mistake.length > 0) {
        text_addf(out, ": %s", printed->mistake.data);
        return;
    }

    if (add_stdout(printed, out))
        return;
    if (process->skips || buffer_bytes(&process->output) > 0) {
        text_add(out, ": its line does not end with a newline");
        return;
    }

    struct text words = text_local(BRIEF_WORDS_BYTES);
    process_last_words(process, &words);
    if (words.length > 0)
        text_addf(out, "; its last output: %s", words.data);
    text_add(out, "\nA node must flush stdout after each line (Python: print(..., flush=True); C: "
                  "setvbuf(stdout, NULL, _IOLBF, 0)), and not read all of stdin first.");
}

enum err first_answer_check(const struct trace_header *header, const struct process *process,
                            const struct answer *answer, enum answer_end end,
                            struct err_info *info) {
    const bool is_unfinished =
        end == ANSWER_SILENT || end == ANSWER_UNREADY || end == ANSWER_TOO_LONG;
    if ((!is_unfinished && end != ANSWER_ENDED) || answer_is_unwanted(process))
        return ERR_NONE;

    struct printed printed = { .mistake = text_local(WORDS_BYTES) };
    read_printed(header, answer, &printed);
    if (is_unfinished && printed.has_answered)
        return ERR_NONE;

    struct text reason = text_local(sizeof info->text - sizeof WAY_FOR_SERVERS);
    if (is_unfinished)
        describe_silence(process, &printed, &reason);
    else
        describe_exit(process, &printed, &reason);

    struct text text = text_in(info->text, sizeof info->text);
    text_add(&text, reason.data);
    text_add(&text, printed.has_answered ? "" : WAY_FOR_SERVERS);
    return ERR_NO_START;
}
