/* The verdict and the four numbers that the terminal shows after the dashboard is left.
 *
 * They are those of the run up to its present, even if the screen was
 * looking at the past. */
#include "tui/final_verdict.h"

#include <stdio.h>
#include <string.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "core/judge/verdict.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "report/subject_report.h"
#include "runtime/io/print.h"
#include "runtime/session/second_run.h"
#include "runtime/session/session.h"
#include "tui/model/dashboard.h"
#include "tui/subject_tui.h"
#include "tui/tui_options.h"

static struct final_verdict_run {
    char name[160];
    struct verdict verdict;
    char remarks[2000]; /* the subject's, as lines */
} runs[2];
static int run_count;
static bool is_ascii; /* the dashboard was drawn without Unicode */

/* Notes the verdict of one session.  Its name says which run it is and for how long that ran, since
 * the user may have left at any moment.  `label` tells it from another run, or is "". */
static void note_session(struct session *session, const char *label) {
    struct final_verdict_run *run = &runs[run_count++];
    struct text name = text_in(run->name, sizeof run->name);
    const struct trace_header *header = &session->header;
    const struct run_title title = subject_title(header, SCREEN_COLS);
    const int64_t now_us = time_max(session->now_us, session->monitor.state.now_us);

    if (label[0] != '\0')
        text_addf(&name, "%s, ", label);
    else if (title.in_verdict[0] != '\0')
        text_addf(&name, "%.80s, ", title.in_verdict);
    text_addf(&name, "after %s", summary_time(now_us).data);
    session_count_unreached(session);
    run->verdict = verdict_of(&session->monitor, now_us, NULL, 0);

    const struct subject_report *report = subject_report_of(header->subject);
    const struct ended_run ended = {
        .header = header,
        .summary = &run->verdict.summary,
        .own_state = session->monitor.state.own,
        .end_us = now_us,
        .exit = run->verdict.exit,
    };
    struct text remarks = text_in(run->remarks, sizeof run->remarks);
    if (report->describe_result != NULL)
        report->describe_result(&ended, &remarks, NULL);
}

void final_verdict_note(const struct dashboard *d) {
    struct text label = text_local(100);
    run_count = 0;
    is_ascii = d->ascii;

    if (d->second != NULL)
        second_run_label(d->second, RUN_FIRST, &label);
    note_session(d->session, label.data);
    if (d->second == NULL)
        return;

    label = text_in(label.data, label.bytes);
    second_run_label(d->second, RUN_SECOND, &label);
    note_session(&d->second->session, label.data);
}

/* Prints each line that is not empty, indented. */
static void print_remarks(FILE *out, const char *lines) {
    while (*lines != '\0') {
        const size_t length = strcspn(lines, "\n");
        if (length > 0) {
            print(out, VERDICT_INDENT);
            print_lines_until(out, lines, lines + length);
            print(out, "\n");
        }

        lines += length + (lines[length] == '\n');
    }
}

void final_verdict_print(FILE *out) {
    const unsigned style = is_ascii ? SUMMARY_ASCII : 0;

    for (const struct final_verdict_run *run = runs; run < runs + run_count; run++) {
        const struct verdict *verdict = &run->verdict;
        /* After an error there is no verdict, and the error has been printed. */
        if (verdict->reason[0] == '\0')
            continue;

        /* A reason that is not about the writes leaves them to a line of their own. */
        struct text writes = text_local(VERDICT_REASON_BYTES);
        summary_describe_writes(&verdict->summary, &writes);
        const bool tells_writes = strstr(verdict->reason, writes.data) != NULL;

        print_verdict_line(out, verdict_word(verdict->exit), run->name, verdict->reason);
        print(out, VERDICT_INDENT "%s\n", print_numbers(&verdict->summary, style).data);
        if (!tells_writes)
            print(out, VERDICT_INDENT "%s\n", writes.data);
        print_remarks(out, run->remarks);

        struct text busy = text_local(VERDICT_REASON_BYTES);
        summary_describe_busy(&verdict->summary, &busy);
        if (busy.length > 0)
            print(out, VERDICT_INDENT "%s\n", busy.data);
    }
}
