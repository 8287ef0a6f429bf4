/* The verdict and the four numbers that the terminal shows after the dashboard is left.
 *
 * They are those of the run up to its present, even if the screen was
 * looking at the past. */
#include "tui/parting.h"

#include <stdio.h>
#include <string.h>

#include "base/macros.h"
#include "base/text.h"
#include "base/time.h"
#include "io/print.h"
#include "judge/verdict.h"
#include "run/second_run.h"
#include "run/session.h"
#include "threads/sys.h"
#include "trace/subject.h"
#include "trace/summary.h"
#include "trace/work.h"
#include "tui/model/dashboard.h"

static struct parting_run {
    char name[160];
    struct verdict verdict;
    char measure[400]; /* of a service: whether work or belief was judged */
} runs[2];
static int run_count;
static bool is_ascii; /* the dashboard was drawn without Unicode */

/* Notes the verdict of one session.  Its name says which run it is and for how long that ran, since
 * the user may have left at any moment.  `label` tells it from another run, or is "". */
static void note_session(struct session *session, const char *label) {
    struct parting_run *run = &runs[run_count++];
    struct text name = text_in(run->name, sizeof run->name);
    const struct trace_header *header = &session->header;
    const int64_t now_us = time_max(session->now_us, session->monitor.state.now_us);

    if (label[0] != '\0')
        text_addf(&name, "%s, ", label);
    else if (subject_info[header->subject].reports_work)
        text_addf(&name, "%.80s, ", header->programs.command);
    else if (subject_info[header->subject].has_sandbox && header->programs.system[0] != '\0')
        text_addf(&name, "%s, ", header->programs.system);
    text_addf(&name, "after %s", summary_time(now_us).data);
    session_count_unreached(session);
    run->verdict = verdict_of(&session->monitor, now_us, NULL, 0);

    struct text measure = text_in(run->measure, sizeof run->measure);
    if (subject_info[header->subject].reports_work && session->monitor.state.work.lock_count > 0)
        work_describe_measure(&session->monitor.state.work, &measure);
}

void parting_note(const struct dashboard *d) {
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

/* Prints the downtime of each client if one is outside the cluster, and any stale reads. */
static void print_clients(FILE *out, const struct summary *summary) {
    struct text clients = text_local(300), stale = text_local(VERDICT_REASON_BYTES);
    summary_describe_clients(summary, &clients);
    summary_describe_stale(summary, &stale);
    if (summary->has_outside_client && clients.length > 0)
        print(out, VERDICT_INDENT "%s\n", clients.data);
    if (summary->stale_reads > 0)
        print(out, VERDICT_INDENT "%s\n", stale.data);
}

void parting_print(FILE *out) {
    const unsigned style = is_ascii ? SUMMARY_ASCII : 0;

    for (const struct parting_run *run = runs; run < runs + run_count; run++) {
        const struct verdict *verdict = &run->verdict;
        /* After an error there is no verdict, and the error has been printed. */
        if (verdict->reason[0] == '\0')
            continue;

        /* A reason that is not about the writes leaves them to a line of their own. */
        struct text writes = text_local(VERDICT_REASON_BYTES);
        summary_describe_writes(&verdict->summary, &writes);
        const bool tells_writes = strstr(verdict->reason, writes.data) != NULL;

        print_verdict_line(out, verdict_word(verdict->exit), run->name, verdict->reason);
        print(out, VERDICT_INDENT "%s\n", print_numbers(&verdict->summary, style));
        if (!tells_writes)
            print(out, VERDICT_INDENT "%s\n", writes.data);
        if (!IN_BROWSER)
            print_clients(out, &verdict->summary);
        if (run->measure[0] != '\0')
            print(out, VERDICT_INDENT "%s\n", run->measure);

        struct text busy = text_local(VERDICT_REASON_BYTES);
        summary_describe_busy(&verdict->summary, &busy);
        if (busy.length > 0)
            print(out, VERDICT_INDENT "%s\n", busy.data);
    }
}
