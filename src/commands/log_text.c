#include "commands/log_text.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/calendar.h"
#include "base/error.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "commands/option_row.h"
#include "commands/report.h"
#include "io/print.h"
#include "io/trace_or_logs.h"
#include "io/writer.h"
#include "logs/read/load.h"
#include "logs/read/reader.h"
#include "run/options.h"
#include "run/setup.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/logged.h"
#include "trace/names.h"
#include "trace/term.h"
#include "view/view.h"
#include "why/why_logs.h"

const struct option_row log_options[] = {
    { "system", "NAME", .help = "which system, if the logs are of several: etcd, patroni, ..." },
    { "group", "NAME", .help = "which queue, stream or lease, if the logs have several" },
    { "timeout", "DUR", "the system's time-out, if its logs do not state it", TAKES_DURATION,
      .min = 1000 },
    { "rules", "FILE", .help = "what the lines of your own service mean (ringleader help logs)" },
    { 0 },
};

/* ---- command lines that make no sense ---- */

enum err logs_refuse_mixed(const struct options *line, struct err_info *info) {
    const int count = line->operand_count;
    int trace = 0;
    if (count == 1) return ERR_NONE;
    while (trace < count && !trace_or_logs_is_trace(line->operands[trace])) trace++;
    for (int i = 0; trace < count && i < count; i++) {
        const char *path = line->operands[i];
        struct log_reader *reader;
        struct stat about;
        /* A pipe can be read only once.  What is not a log either gets its error as a trace. */
        if (text_equal(path, "-") || stat(path, &about) != 0 || trace_or_logs_is_trace(path))
            continue;
        if (!S_ISREG(about.st_mode) && !S_ISDIR(about.st_mode)) continue;
        const enum err err =
            logs_load(&reader, options_text(line, "rules"), &path, 1, &(struct err_info){ "" });
        log_reader_close(reader);
        if (err == ERR_NO_MEMORY) return err;
        if (err != ERR_NONE) continue;
        return err_say(info, ERR_USAGE,
                       "%.150s is a trace and %.150s is not: name either a trace or logs",
                       line->operands[trace], path);
    }
    return ERR_NONE;
}

int logs_refuse_as_scenario(const struct options *line) {
    const char *word = line->operands[0], *slash = strrchr(word, '/');
    const char *name = slash != NULL ? slash + 1 : word;
    const char *more = line->operand_count > 1 ? " ..." : "";
    struct stat about;
    const bool is_log = (stat(word, &about) == 0 && S_ISDIR(about.st_mode)) ||
                        strstr(name, ".log") != NULL || line->operand_count > 1;
    if (!is_log || strstr(name, ".ring") != NULL) return EXIT_HOLDS;
    return setup_refuse("logs need a command: `ringleader outage %.100s%s` reports what happened, "
                        "`ringleader replay %.100s%s` shows it",
                        word, more, word, more);
}

int logs_check_follow(const struct options *line) {
    if (options_has(line, "headless"))
        return setup_refuse(
            "--follow needs the dashboard: later lines may change what earlier ones "
            "meant, and --headless cannot take back what it has printed");
    if (options_has(line, "at"))
        return setup_refuse("--follow starts in the present and cannot be used with --at");
    return EXIT_HOLDS;
}

enum err logs_refuse_member(const struct trace_header *header, const char *word,
                            struct err_info *info) {
    struct text all = text_local(NODES_MAX * (NAME_BYTES + 2));
    struct names names;
    names_fit(&names, header, NAME_BYTES);
    names_add(&all, &names, set_all(header->elect.nodes));
    return err_say(info, ERR_USAGE, "why: --node: `%.60s`; the members in these logs are %s", word,
                   all.at);
}

/* ---- replay --headless and verify ---- */

void narrate_logs_header(FILE *out, const struct trace_header *header) {
    struct text text = text_local(NODES_MAX * (NAME_BYTES + 2) + 200);
    struct names names;
    names_fit(&names, header, NAME_BYTES);
    names_add(&text, &names, set_all(header->elect.nodes));
    text_add(&text, "; from ");
    logs_add_moment(&header->logs, 0, &text);
    print(out, "logs of %s: %s, by the clock of %s; ~: approximate\n", header->logs.system, text.at,
          names.of[header->logs.clock]);
}

void narrate_logged(struct narrator *self, const struct event *event) {
    const struct logs_header *logs = &self->header->logs;
    struct text date = text_local(32), time = text_local(32), words = text_local(600);
    struct names names;
    if (logged_weight(event) == WEIGHT_NONE) return;
    if (!logs_same_day(logs, self->dated_us, event->t_us)) {
        logs_add_date(logs, event->t_us, &date);
        print(self->out, "%s\n", date.at);
        self->dated_us = event->t_us;
    }
    names_fit(&names, self->header, NAME_BYTES);
    logged_say(self->header, &names, event, false, &words);
    if (event->kind == EVENT_LOG) {
        logged_add_time(logs, event, &time);
        if (event->logged.file[0] != '\0')
            text_addf(&words, "  (%s%s:%u)", event->logged.inferred ? "inferred from " : "",
                      event->logged.file, event->log_line);
        else if (event->logged.inferred) text_add(&words, "  (inferred)");
    }
    print(self->out, "%-13s  %s\n", time.at, words.at);
}

void report_logged_outage(struct writer *out, const struct logs_state *logs) {
    struct text range = text_local(64);
    duration_range_say(logs->longest, &range);
    if (logs->longest.most_us == 0) writer_text(out, "no outage is logged");
    else
        writer_text(out, "longest outage %s%s", range.at,
                    logs->longest.assumed ? " if the clocks agree" : "");
    writer_put(out, "outage_least_us", logs->longest.least_us);
    if (logs->longest.most_us != TIME_NEVER)
        writer_put(out, "outage_most_us", logs->longest.most_us);
}

void logs_add_violated(const struct logs_header *logs, const struct event *cause,
                       struct text *out) {
    if (cause->logged.file[0] != '\0')
        text_addf(out, "%s:%u:1: ", cause->logged.file, cause->log_line);
    text_add(out, "violated at ");
    logs_add_moment(logs, cause->t_us, out);
}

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
