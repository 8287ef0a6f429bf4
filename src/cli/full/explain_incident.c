/* Selects and formats the steps of an incident summary.  A shortened summary keeps only the key
 * steps. */
#include "cli/full/explain_incident.h"

#include "core/base/text.h"
#include "core/describe/incident.h"
#include "core/describe/incident_steps.h"
#include "report/run_record.h"
#include "report/incident_summary.h"
#include "runtime/io/writer.h"

static void append_step(const struct incident_step *step, struct text *out) {
    struct text line = text_local(INCIDENT_SENTENCE_BYTES);
    incident_step_append_line(step, &line);
    text_appendf(out, "%s\n", line.data);
}

static void append_omitted_note(uint64_t count, const char *advice, struct text *out) {
    text_appendf(out, "%12s(%s step%s omitted: %s)\n", "", short_count(count).data,
                 count == 1 ? "" : "s", advice);
}

void explain_incident_append_all(const struct run_record *record, struct text *out) {
    int count;
    const struct incident_step *steps = run_record_steps(record, &count);

    for (int i = 0; i < count; i++) {
        if (i == RECORD_LIST_MAX / 2 && record->steps.dropped_count > 0)
            append_omitted_note(record->steps.dropped_count, "-vv prints every event", out);
        append_step(&steps[i], out);
    }
}

static bool is_key_step(const struct incident_step *step) {
    return incident_step_has_flag(step, IS_CONTEXT) || incident_step_has_flag(step, IS_HIGHLIGHTED);
}

/* Returns how many key steps to skip so that a third of those shown come after focus_us. */
static int count_skipped(const struct run_record *record, int64_t focus_us, int shown) {
    int count, before = 0, after = 0;
    const struct incident_step *steps = run_record_steps(record, &count);

    for (int i = 0; i < count; i++) {
        before += is_key_step(&steps[i]) && steps[i].t_us <= focus_us;
        after += is_key_step(&steps[i]) && steps[i].t_us > focus_us && after < shown / 3;
    }

    return before + after > shown ? before + after - shown : 0;
}

void explain_incident_append_around(const struct run_record *record, int64_t focus_us,
                                    int lines_max, struct text *out) {
    int count;
    const struct incident_step *steps = run_record_steps(record, &count);
    if (count <= lines_max) {
        explain_incident_append_all(record, out);
        return;
    }

    int before = 0;
    while (before < count && steps[before].t_us <= focus_us)
        before++;
    const int fault = incident_main_fault(steps, before),
              last_fault = incident_last_fault(steps, before);

    /* Never skip the faults; skip later key steps instead. */
    const int shown_max = lines_max - 1;
    int skipped = count_skipped(record, focus_us, shown_max), shown = 0;
    for (int i = 0; i < count && shown < shown_max; i++) {
        if (!is_key_step(&steps[i]) || (i != fault && i != last_fault && skipped-- > 0))
            continue;

        append_step(&steps[i], out);
        shown++;
    }

    append_omitted_note((uint64_t)(count - shown) + record->steps.dropped_count, "see -v", out);
}

void explain_incident_write_json(const void *record, struct writer *out) {
    const struct run_record *run = record;
    int count;
    const struct incident_step *steps = run_record_steps(run, &count);

    writer_begin(out, "incident", '[');
    for (int i = 0; i < count; i++)
        incident_step_write_json(&steps[i], out);
    writer_end(out);
    writer_put(out, "incident_omitted", run->steps.dropped_count);
}
