/* Goal: no trace, whoever wrote it, breaks its reader, the judges or `explain`, and what was read
 * is written as it was understood.  Method: every line is read, written, read and written again;
 * its event goes into a monitor and into an account. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "all_subjects.h"
#include "bench/account/trace_account.h"
#include "bench/account/trace_answer.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/judge/monitor.h"
#include "core/trace/header.h"
#include "core/trace/jsonl.h"
#include "report/document.h"
#include "report/terminal.h"
#include "runtime/session/subject_builtin.h"

#include "fuzz/fuzz.h"

static struct monitor monitor;

static void must(int holds, const char *what) {
    if (holds)
        return;
    fprintf(stderr, "%s\n", what);
    abort();
}

static void print(const struct trace_line *record, const struct trace_header *header, char *line) {
    struct text text = text_in(line, TRACE_LINE_BYTES);
    if (record->kind == LINE_HEADER)
        jsonl_write_header(&record->header, &text);
    if (record->kind == LINE_EVENT)
        jsonl_write_event(&record->event, header, &text);
    if (record->kind == LINE_VERDICT)
        jsonl_write_verdict(&record->verdict, header, &text);
    must(!text.cut, "a record that does not fit its line");
}

static void read_again(const struct trace_line *record, const struct trace_header *header) {
    static struct trace_line again;
    static char first[TRACE_LINE_BYTES], second[TRACE_LINE_BYTES];
    struct err_info info;
    int column;
    print(record, header, first);
    must(jsonl_read_line(first, strlen(first), header, &again, &column, &info) == ERR_NONE,
         "the written line is no good");
    print(&again, header, second);
    must(strcmp(first, second) == 0, "writing twice differs");
}

/* Reads as far as the trace is valid.  *account is set once there is a header. */
static void read_trace(const uint8_t *data, size_t size, struct trace_account **account) {
    static struct trace_line record;
    struct trace_header header = { .subject = &subject_builtin, .elect.nodes = 0 };
    int64_t t_us = 0;
    for (size_t at = 0, end; at < size; at = end + 1) {
        struct err_info info = { "" };
        int column;
        for (end = at; end < size && data[end] != '\n';)
            end++;
        const bool begun = header.elect.nodes != 0;
        const enum err err =
            jsonl_read_line((const char *)data + at, end - at, &header, &record, &column, &info);
        must(err == ERR_NONE || info.text[0] != '\0', "an error without a message");
        must(column >= 1 && (size_t)column <= end - at + 1, "the column is outside the line");
        if (err != ERR_NONE || begun == (record.kind == LINE_HEADER))
            return;
        if (!begun) {
            header = record.header;
            monitor_init(&monitor, &header, NULL);
            *account = trace_account_new(&header);
            must(*account != NULL, "no account");
        }
        read_again(&record, &header);
        if (record.kind != LINE_EVENT)
            continue;
        if (record.event.t_us < t_us)
            return; /* session/trace_source.c refuses it */
        t_us = record.event.t_us;
        monitor_event(&monitor, &record.event);
        trace_account_event(*account, &record.event);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct trace_account *account = NULL;
    read_trace(data, size, &account);
    if (account == NULL)
        return 0;

    struct document answer = { 0 };
    must(trace_account_end(account, false), "no account");
    trace_answer_within(&answer, account, 40);
    must(terminal_count_lines(&answer) <= 40, "the answer is too long");
    document_free(&answer);
    trace_account_free(account);
    return 0;
}
