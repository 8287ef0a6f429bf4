#include "commands/log_text.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/calendar.h"
#include "base/text.h"
#include "io/writer.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/logged.h"
#include "trace/names.h"
#include "trace/term.h"
#include "view/view.h"
#include "why/why_logs.h"

/* ---- export ---- */

void logs_add_title(const struct logs_header *logs, struct text *out) {
    text_addf(out, "logs of %s, ", logs->system);
    logs_add_date(logs, 0, out);
    text_add_char(out, ' ');
    logs_add_zone(logs, out);
}

/* A message is an arrow only if both of its ends are logged. */
void logs_chart_words(const struct trace_header *header, const struct names *names,
                      const struct event *event, struct text *arrow, struct text *note) {
    const uint8_t nodes = header->elect.nodes;
    const bool is_line = event->kind == EVENT_LOG;
    if (is_line && event->logged.caused && event->from < nodes && event->node < nodes)
        text_addf(arrow, "%s", event->topic[0] != '\0' ? event->topic : "message");
    if (logged_weight(event) < WEIGHT_STORY) return;
    logged_say(header, names, event, false, note);
    if (is_line && event->logged.inferred) text_add(note, " (inferred)");
}

void logs_add_note_time(const struct logs_header *logs, int64_t t_us, struct text *out) {
    if (!logs_same_day(logs, 0, t_us)) {
        logs_add_date(logs, t_us, out);
        text_add_char(out, ' ');
    }
    logs_add_time(logs, t_us, 0, out);
}

void logs_add_exact_time(const struct logs_header *logs, int64_t t_us, struct text *out) {
    calendar_add_date(out, logs_local_us(logs, t_us), true);
    text_add_char(out, 'T');
    logs_add_time(logs, t_us, 6, out);
}

void logs_name_slices(const struct view *view, const struct names *names, int track, int64_t now_us,
                      struct text out[2]) {
    if (track == 0) {
        struct situation situation;
        logs_situation(view, names, now_us, &situation);
        text_add(&out[0], situation.says[0]);
        return;
    }
    const uint8_t member = (uint8_t)(track - 1);
    const uint32_t term = view->state->node[member].term;
    text_add(&out[0], member_status_info[view->state->logs.member[member].status].word);
    if (term != TERM_NONE) text_addf(&out[0], ", %s %u", view->header.logs.term, term);
    logs_remark(view, names, member, &out[1]);
}

void logs_put_origin(struct writer *out, const struct logs_header *logs) {
    struct text began = text_local(64);
    logs_add_moment(logs, 0, &began);
    writer_put(out, "logs_of", logs->system);
    writer_put(out, "began", began.at);
}

void logs_put_source(struct writer *out, const struct logs_header *logs,
                     const struct event *event) {
    struct text time = text_local(64);
    logs_add_moment(logs, event->t_us, &time);
    writer_put(out, "time", time.at);
    writer_bool(out, "inferred", event->logged.inferred, NULL);
    if (event->logged.text[0] == '\0') return;
    writer_put(out, "log", text_temp("%s:%u", event->logged.file, event->log_line));
    writer_put(out, "line", event->logged.text);
}
