/* Fuzzes the trace reader, the checkers and `explain`.  Each line must survive a read-write round
 * trip, and its event is fed to a monitor and a run record. */
#include <string.h>

#include "unit/all_subjects.h"
#include "cli/full/explain_incident.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/checker/monitor.h"
#include "core/trace/header.h"
#include "core/trace/jsonl.h"
#include "report/run_record.h"
#include "runtime/session/subject_builtin.h"

#include "stress/fuzz/fuzz.h"

static struct monitor monitor;

static void print(const struct trace_line *record, const struct trace_header *header, char *line) {
    struct text text = text_init(line, TRACE_LINE_BYTES);
    if (record->kind == LINE_HEADER)
        jsonl_write_header(&record->header, &text);
    if (record->kind == LINE_EVENT)
        jsonl_write_event(&record->event, header, &text);
    if (record->kind == LINE_VERDICT)
        jsonl_write_verdict(&record->verdict, header, &text);
    must(!text.truncated, "a record that does not fit its line");
}

static void read_again(const struct trace_line *record, const struct trace_header *header) {
    static struct trace_line again;
    static char first[TRACE_LINE_BYTES], second[TRACE_LINE_BYTES];
    struct err_info info;
    int column;
    print(record, header, first);
    must(jsonl_read_line(first, strlen(first), header, &again, &column, &info) == ERR_NONE,
         "the written line cannot be parsed");
    print(&again, header, second);
    must(strcmp(first, second) == 0, "writing twice differs");
}

/* Reads the valid prefix of the trace.  Sets *run once the header has been read. */
static void read_trace(const uint8_t *data, size_t size, struct run_record **run) {
    static struct trace_line record;
    struct trace_header header = { .subject = &subject_builtin, .cluster.node_count = 0 };
    int64_t t_us = 0;
    for (size_t at = 0, end; at < size; at = end + 1) {
        struct err_info info = {};
        int column;
        for (end = at; end < size && data[end] != '\n';)
            end++;
        const bool begun = header.cluster.node_count != 0;
        const enum err err =
            jsonl_read_line((const char *)data + at, end - at, &header, &record, &column, &info);
        must(err == ERR_NONE || info.text[0] != '\0', "an error without a message");
        must(column >= 1 && (size_t)column <= end - at + 1, "the column is outside the line");
        if (err != ERR_NONE || begun == (record.kind == LINE_HEADER))
            return;
        if (!begun) {
            header = record.header;
            monitor_init(&monitor, &header, NULL);
            *run = run_record_new(&header);
            must(*run != NULL, "no record");
        }
        read_again(&record, &header);
        if (record.kind != LINE_EVENT)
            continue;
        if (record.event.t_us < t_us)
            return; /* session/trace_source.c rejects this */
        t_us = record.event.t_us;
        monitor_handle_event(&monitor, &record.event);
        run_record_handle_event(*run, &record.event);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct run_record *run = NULL;
    read_trace(data, size, &run);
    if (run == NULL)
        return 0;

    enum { LINES_MAX = 10 };
    struct text incident = text_local(2 * LINES_MAX * INCIDENT_SENTENCE_BYTES);
    run_record_finish(run, 0);
    explain_incident_append_around(run, run->state.now_us / 2, LINES_MAX, &incident);

    int lines = 0;
    for (size_t i = 0; i < incident.length; i++)
        lines += incident.data[i] == '\n';
    must(lines <= LINES_MAX, "the incident summary is too long");

    run_record_free(run);
    return 0;
}
