/* Prints how one log line is parsed: its time, its writer and the rules that match. */
#include "logs/report/one_line.h"

#include <stdio.h>
#include <string.h>

#include "core/base/calendar.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "logs/read/fact.h"
#include "logs/read/input.h"
#include "logs/read/log_rules.h"
#include "runtime/io/print.h"

static void print_row(const char *name, const char *value) {
    if (*value != '\0')
        print(stdout, "%-8s %s\n", name, value);
}

/* Prints the line's time in its own zone and resolution, and notes a missing zone, year or date. */
static void print_time(const struct parsed_line_info *line) {
    if (!line->has_timestamp) {
        print_row("time", "none");
        return;
    }

    struct text text = text_local(120);
    const int64_t wall_us = line->at.from_us + line->utc_offset_s * US_PER_S;

    /* Each factor of ten in the span's width removes one decimal. */
    int digits = 6;
    for (int64_t width_us = line->at.to_us - line->at.from_us; width_us > 0; width_us /= 10)
        digits--;

    if (line->has_date) {
        calendar_append_date(&text, wall_us, line->has_year ? DATE_WITH_YEAR : DATE_WITHOUT_YEAR);
        text_append_char(&text, ' ');
    }

    calendar_append_time(&text, wall_us, digits);
    text_append(&text, line->has_zone ? " " : ", no zone");
    if (line->has_zone)
        calendar_append_zone(&text, line->utc_offset_s);
    if (!line->has_year)
        text_append(&text, line->has_date ? ", no year" : ", no date");

    print_row("time", text.data);
}

static void print_fact(const struct fact *fact) {
    const struct log_rule *rule = fact->rule;
    print(stdout, "\n");
    print_row("system", rule->system->title);
    print(stdout, "%-8s %s:%d: %s\n", "rule", rule->system->path, rule->line_no, rule->pattern);

    static const char *const meanings[] = {
#define X(symbol, word, says) word ": " says,
        MEANINGS(X)
#undef X
    };

    for (int i = 0; i < MEANING_COUNT; i++) {
        if ((rule->meanings >> i & 1u) != 0)
            print_row("means", meanings[i]);
    }

    if (rule->received_message[0] != '\0')
        print(stdout, "%-8s a message `%s` was received from {who}\n", "means",
              rule->received_message);
    if (rule->sent_message[0] != '\0')
        print(stdout, "%-8s a message `%s` was sent to {who}\n", "means", rule->sent_message);

    if (rule->cause != NULL) {
        print_row(cause_kind_keywords[rule->cause->kind], rule->cause->name);
        print_row("message", rule->description);
    }

    print_row("detail", rule->detail);
    print_row("{me}", fact->names.me);
    print_row("{who}", fact->names.who);
    print_row("{as}", fact->names.as);
    print_row("{group}", fact->names.group);
    print_row("{key}", fact->names.key);

    if (fact->term != FACT_NO_TERM)
        print(stdout, "%-8s %u\n", "{term}", (unsigned)fact->term);
    if (fact->count != 0)
        print(stdout, "%-8s %u\n", "{count}", (unsigned)fact->count);
    if (fact->duration_us >= 0)
        print_row("{long}", short_duration(fact->duration_us).data);
}

void one_line_explain(struct log_reader *reader, const char *line) {
    struct parsed_line_info result;
    log_input_explain(reader, line, &result);

    print_time(&result);
    print_row("writer", result.source);
    print_row("text", result.text + strspn(result.text, " \t"));

    for (size_t i = 0; i < result.fact_count; i++)
        print_fact(&result.facts[i]);
    if (result.fact_count == 0)
        print(stdout, "\nNo rule matches this text.\n");
}
