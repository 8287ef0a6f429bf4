#include "commands/report.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

/* ---- outcomes ------------------------------------------------------------------------- */

void outcome_begin(struct outcome *self, const struct trace_header *header) {
    self->header = *header;
    story_init(&self->story);
}

/* Is what happens now part of the last incident that is kept? */
static bool goes_on(const struct outcome *self) {
    return self->incident_count > 0 &&
           self->incident[self->incident_count - 1].began_us == self->story.began_us;
}

void outcome_event(struct outcome *self, const struct state *before, const struct event *event) {
    self->t_us = event->t_us;
    story_event(&self->story, before, event);
    if (goes_on(self)) self->incident[self->incident_count - 1] = self->story;
}

static int keep_incident(struct outcome *self) {
    if (self->story.count == 0) return -1;
    if (!goes_on(self)) {
        if (self->incident_count == OUTCOME_INCIDENTS_MAX) return -1;
        self->incident[self->incident_count++] = self->story;
    }
    return self->incident_count - 1;
}

void outcome_end(struct outcome *self, const struct monitor *monitor, int64_t now_us,
                 uint64_t wanted) {
    self->verdict = monitor->verdict;
    self->t_us = now_us;
    self->spent = state_availability(&monitor->state, now_us);
    self->unjudged = monitor_unjudged(monitor, now_us);
    self->logs = monitor->state.logs;
    self->writes = monitor->state.writes;
    if (self->header.elect.clients || !writes_ready(&self->writes))
        wanted |= 1u << PROPERTY_W1; /* the verdict rests on it */
    struct text hint = text_in(self->hint, sizeof self->hint);
    (void)monitor_hint(monitor, &hint);
    if (unjudged_any(&self->unjudged, wanted) && self->verdict.exit == EXIT_HOLDS)
        self->verdict.exit = EXIT_INCONCLUSIVE;
}

void outcome_fail(struct outcome *self, const char *text) {
    if (self->failure_count < OUTCOME_FAILURES_MAX) {
        text_copy(self->failure[self->failure_count], OUTCOME_LINE_BYTES, text);
        self->incident_of[self->failure_count] = -1;
    }
    self->failure_count++;
}

void outcome_fail_there(struct outcome *self, const char *text) {
    const int failure = self->failure_count;
    outcome_fail(self, text);
    if (failure < OUTCOME_FAILURES_MAX) self->incident_of[failure] = keep_incident(self);
    if (self->failed_us == 0) {
        self->failed_us = (self->t_us / US_PER_MS + 1) * US_PER_MS;
    }
}

static int shown(const struct outcome *outcome) {
    return outcome->failure_count < OUTCOME_FAILURES_MAX ? outcome->failure_count
                                                         : OUTCOME_FAILURES_MAX;
}

/* The first word of its line.  NULL: nothing can be said, because the run or the trace did not come
 * to its end; what was found wrong before that can, and a trace that is cut short is judged. */
static const char *judgement(const struct outcome *outcome) {
    switch (outcome->verdict.exit) {
    case EXIT_HOLDS: return "PASS";
    case EXIT_VIOLATED: return "FAIL";
    case EXIT_INCONCLUSIVE: return outcome->cut_short ? "CUT" : "OPEN";
    default: return NULL;
    }
}

static const char *reason(const struct outcome *outcome) {
    static char text[64];
    if (outcome->failure_count > 0) return outcome->failure[0];
    if (outcome->verdict.exit == EXIT_INCONCLUSIVE) return "not everything could be judged";
    if (outcome->verdict.exit <= EXIT_SIGNAL_BASE) return "failed";
    snprintf(text, sizeof text, "ended by signal %d", outcome->verdict.exit - EXIT_SIGNAL_BASE);
    return text;
}

/* ---- foreign text ---------------------------------------------------------------- */

/* In TAP a # begins a directive: a test named "x # TODO" would pass for one. */
static void put(const struct report *self, const char *string) {
    const bool xml = self->format == REPORT_JUNIT, tap = self->format == REPORT_TAP;
    char buffer[6 * OUTCOME_LINE_BYTES]; /* "&quot;" is the longest */
    struct text text = text_in(buffer, sizeof buffer);
    for (; *string != '\0'; string++) {
        if (xml && *string == '<') text_add(&text, "&lt;");
        else if (xml && *string == '&') text_add(&text, "&amp;");
        else if (xml && *string == '>') text_add(&text, "&gt;"); /* of ]]> */
        else if (xml && *string == '"') text_add(&text, "&quot;");
        else {
            if (tap && (*string == '#' || *string == '\\')) text_add_char(&text, '\\');
            text_add_char(&text, *string);
        }
    }
    print(self->out, "%s", buffer);
}

/* ---- one outcome ------------------------------------------------------------------ */

void report_unjudged(FILE *out, const struct unjudged *unjudged) {
    struct text text = text_local(400);
    unjudged_say(unjudged, &text);
    if (text.length > 0) print(out, "; not judged: %s", text.at);
}

static void put_count(FILE *out, uint64_t count, const char *what) {
    print(out, ", %" PRIu64 " %s%s", count, what, count == 1 ? "" : "s");
}

static void put_line(const struct report *self, const char *string) {
    fputs(self->format == REPORT_TEXT ? "      " : "", self->out);
    put(self, string);
    fputc('\n', self->out);
}

static void put_story(const struct report *self, const struct story *story) {
    for (int i = 0; i < story->count; i++) {
        struct text text = text_local(100);
        const int64_t t_us = story->step[i].t_us;
        text_addf(&text, "%4ld.%03ld s  ", (long)(t_us / US_PER_S),
                  (long)(t_us % US_PER_S / US_PER_MS));
        story_step_say(&story->step[i], &text);
        put_line(self, text.at);
    }
}

/* Scripts read one line. */
static void next_clause(const struct report *self) {
    const bool for_people = self->format == REPORT_TEXT && isatty(fileno(self->out)) != 0;
    fputs(for_people ? "\n      " : "; ", self->out);
}

/* Logs know lengths only roughly, and may not show all. */
static void put_logged_sums(const struct report *self, const struct outcome *o) {
    struct text length = text_local(64);
    duration_range_say(o->logs.longest, &length);
    if (o->logs.longest.most_us == 0) fputs("no outage is logged", self->out);
    else
        print(self->out, "longest outage %s%s", length.at,
              o->logs.longest.assumed ? " if the clocks agree" : "");
    report_unjudged(self->out, &o->unjudged);
}

/* "longest outage 155 ms, two leaders 0; not judged: L1 (give --recover)" */
static void put_sums(const struct report *self, const struct outcome *o) {
    const int64_t split_us = o->spent.split_us;
    if (o->header.elect.logs) {
        put_logged_sums(self, o);
        return;
    }
    print(self->out, "%s %s, two leaders %s",
          o->header.elect.clients ? "no leader for" : "longest outage",
          short_time(o->spent.longest.length_us).at, split_us == 0 ? "0" : short_time(split_us).at);
    if (o->writes.confirmed > 0) {
        const struct write_cost cost = writes_cost(&o->writes, 0, o->t_us);
        struct text writes = text_local(600);
        writes_say(&o->writes, &writes);
        next_clause(self);
        print(self->out, "writes: %s", writes.at);
        next_clause(self);
        if (cost.pause_us == 0) fputs("longest outage 0", self->out);
        else
            print(self->out, "longest outage %s (no write that lasts)",
                  short_seconds(cost.pause_us).at);
    }
    report_unjudged(self->out, &o->unjudged);
}

/* Behind all failures of an incident, its story. */
static void put_failures(const struct report *self, const struct outcome *o) {
    for (int i = 0; i < shown(o); i++) {
        const int incident = o->incident_of[i];
        put_line(self, o->failure[i]);
        if (incident < 0 || (i + 1 < shown(o) && o->incident_of[i + 1] == incident)) continue;
        put_story(self, &o->incident[incident]);
    }
    if (o->failure_count > OUTCOME_FAILURES_MAX) {
        fputs(self->format == REPORT_TEXT ? "      " : "", self->out);
        print(self->out, "... and %d more\n", o->failure_count - OUTCOME_FAILURES_MAX);
    }
    if (o->look[0] != '\0') put_line(self, o->look);
}

static void text_outcome(const struct report *self, const struct outcome *o) {
    const struct trace_verdict *v = &o->verdict;
    const char *word = judgement(o);
    if (word == NULL) {
        print(self->out, "ERROR %s: %s\n", o->name, reason(o));
        return;
    }
    print(self->out, "%-5s %s: ", word, o->name);
    if (o->header.elect.logs) print(self->out, "logs of %s", o->header.logs.system);
    else
        print(self->out, "%" PRIu64 " of %" PRIu64 " expectations met", v->expectations_met,
              v->expectations_met + v->expectations_failed);
    put_count(self->out, v->violations, "violation");
    put_count(self->out, v->elections, "election");
    put_count(self->out, v->events, "event");
    if (!o->header.elect.logs) print(self->out, ", seed %" PRIu64, o->header.seed);
    next_clause(self);
    put_sums(self, o);
    fputc('\n', self->out);
    if (o->hint[0] != '\0') put_line(self, o->hint);
    if (v->exit != EXIT_HOLDS) put_failures(self, o);
}

static void json_system(struct writer *out, const struct outcome *o) {
    const struct write_cost cost = writes_cost(&o->writes, 0, o->t_us);
    writer_put(out, "system", o->header.programs.system);
    writer_put(out, "timeouts", o->header.programs.timeouts);
    if (!o->header.elect.clients) return;
    writer_begin(out, "writes", '{');
    writer_put(out, "confirmed", o->writes.confirmed);
    writer_put(out, "gone", o->writes.gone);
    writer_put(out, "outage_us", cost.pause_us);
    writer_put(out, "outage_from_us", cost.pause_from_us);
    writer_put(out, "two_writers_us", cost.two_us);
    writer_end(out);
}

static void json_setup(struct writer *out, const struct trace_header *header) {
    writer_put(out, "engine", header->elect.logs ? "logs" : engine_name(header->engine));
    writer_put(out, "nodes", header->elect.nodes);
    if (header->elect.logs) {
        writer_put(out, "system", header->logs.system);
        return;
    }
    writer_put(out, "quorum", quorum_table[header->elect.policy].name);
    if (header->elect.programs) writer_put(out, "program", header->programs.command);
    writer_seed(out, "seed", header->seed, NULL);
}

static void json_spent(struct writer *out, const struct outcome *o) {
    if (o->header.elect.logs) {
        writer_put(out, "outage_least_us", o->logs.longest.least_us);
        if (o->logs.longest.most_us != TIME_NEVER)
            writer_put(out, "outage_most_us", o->logs.longest.most_us);
        return;
    }
    writer_put(out, "outage_us", o->spent.longest.length_us);
    writer_put(out, "outage_from_us", o->spent.longest.from_us);
    writer_put(out, "two_leaders_us", o->spent.split_us);
}

static void json_outcome(const struct report *self, const struct outcome *o) {
    const struct trace_verdict *v = &o->verdict;
    struct writer run = { .out = self->out, .json = true, .depth = 1 };
    fputs(self->given == 0 ? "\n" : ",\n", self->out);
    writer_begin(&run, NULL, '{');
    writer_put(&run, "name", o->name);
    writer_put(&run, "file", o->source);
    writer_put(&run, "exit", v->exit);
    if (o->cut_short) writer_bool(&run, "complete", false, NULL);
    json_setup(&run, &o->header);
    writer_put(&run, "t_us", o->t_us);
    writer_put(&run, "events", v->events);
    writer_put(&run, "violations", v->violations);
    writer_begin(&run, "expectations", '{');
    writer_put(&run, "met", v->expectations_met);
    writer_put(&run, "failed", v->expectations_failed);
    writer_end(&run);
    writer_put(&run, "elections", v->elections);
    json_spent(&run, o);
    if (o->header.elect.system) json_system(&run, o);
    writer_unjudged(&run, "not_judged", &o->unjudged);
    if (o->hint[0] != '\0') writer_string(&run, "hint", o->hint, NULL);
    writer_begin(&run, "failures", '[');
    for (int i = 0; i < shown(o); i++) writer_put(&run, NULL, o->failure[i]);
    writer_end(&run);
    writer_end(&run);
}

/* A string of YAML may be one of JSON. */
static void tap_field(const struct report *self, const char *key, const char *string) {
    print(self->out, "  %s ", key);
    print_quoted(self->out, string);
    fputc('\n', self->out);
}

static void tap_failures(const struct report *self, const struct outcome *o) {
    fputs("  ---\n", self->out);
    tap_field(self, "file:", o->source);
    if (!o->header.elect.logs) print(self->out, "  seed: \"%" PRIu64 "\"\n", o->header.seed);
    tap_field(self, "message:", reason(o));
    if (o->failure_count > 0) fputs("  failures:\n", self->out);
    for (int i = 0; i < shown(o); i++) tap_field(self, "  -", o->failure[i]);
    fputs("  ...\n", self->out);
}

static void tap_outcome(const struct report *self, const struct outcome *o) {
    const bool holds = o->verdict.exit == EXIT_HOLDS;
    print(self->out, "%s %d - ", holds ? "ok" : "not ok", self->given + 1);
    put(self, o->name);
    fputc('\n', self->out);
    if (!holds) tap_failures(self, o);
    fputs("# ", self->out);
    put_sums(self, o);
    fputc('\n', self->out);
}

static void junit_outcome(const struct report *self, const struct outcome *o) {
    const char *kind = o->verdict.exit == EXIT_VIOLATED ? "failure" : "error";
    fputs("  <testcase classname=\"ringleader\" name=\"", self->out);
    put(self, o->name);
    print(self->out, "\" time=\"%" PRId64 ".%06" PRId64 "\"", o->t_us / US_PER_S,
          o->t_us % US_PER_S);
    if (o->verdict.exit == EXIT_HOLDS && self->sums != NULL) {
        fputs("/>\n", self->out);
        return;
    }
    fputs(">\n", self->out);
    if (o->verdict.exit != EXIT_HOLDS) {
        print(self->out, "    <%s message=\"", kind);
        put(self, reason(o));
        fputs("\">", self->out);
        put_failures(self, o);
        print(self->out, "</%s>\n", kind);
    }
    if (self->sums == NULL) {
        fputs("    <system-out>", self->out);
        put_sums(self, o);
        fputs("</system-out>\n", self->out);
    }
    fputs("  </testcase>\n", self->out);
}

/* ---- all of them ------------------------------------------------------------------------ */

enum report_format options_format(const struct options *line) {
    const char *word = options_text(line, "format");
    if (word != NULL && text_equal(word, "junit")) return REPORT_JUNIT;
    return (enum report_format)options_number(line, "format", REPORT_TEXT);
}

void report_begin(struct report *self, FILE *out, enum report_format format, int total) {
    *self = (struct report){ .out = out, .format = format, .total = total };
    if (format == REPORT_TAP) print(out, "TAP version 13\n1..%d\n", total);
    if (format == REPORT_JSON) {
        print(out, "{\"program\":\"%s\",\"runs\":[", program_version);
    }
    if (format != REPORT_JUNIT) return;
    print(out,
          "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
          "<testsuite name=\"ringleader\" tests=\"%d\">\n",
          total);
}

void report_outcome(struct report *self, const struct outcome *outcome) {
    if (self->format == REPORT_JSON) json_outcome(self, outcome);
    else if (self->format == REPORT_TAP) tap_outcome(self, outcome);
    else if (self->format == REPORT_JUNIT) junit_outcome(self, outcome);
    else text_outcome(self, outcome);
    self->given++;
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if (outcome->unjudged.why[i] != UNJUDGED_NOT)
            self->unjudged.why[i] = outcome->unjudged.why[i];
    }
    if (outcome->verdict.exit != EXIT_HOLDS) self->failed++;
    fflush(self->out);
}

void report_end(struct report *self) {
    const int passed = self->given - self->failed;
    if (self->format == REPORT_TEXT && self->given > 1) {
        print(self->out, "%d passed, %d failed", passed, self->failed);
        report_unjudged(self->out, &self->unjudged);
        fputc('\n', self->out);
    } else if (self->format == REPORT_JSON) {
        print(self->out, "\n],\"passed\":%d,\"failed\":%d}\n", passed, self->failed);
    } else if (self->format == REPORT_JUNIT) {
        if (self->sums != NULL) {
            print(self->out, "  <system-out>%s", self->sums);
            report_unjudged(self->out, &self->unjudged);
            fputs("</system-out>\n", self->out);
        }
        fputs("</testsuite>\n", self->out);
    } else if (self->format == REPORT_TAP && self->given < self->total) {
        fputs("Bail out! ended before all were played\n", self->out);
    }
    fflush(self->out);
}
