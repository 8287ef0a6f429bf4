/* Prints how one line of a log is understood: its time, its writer and the rules that match. */
#include "logs/report/one_line.h"

#include <stdio.h>
#include <string.h>

#include "core/base/calendar.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "logs/read/fact.h"
#include "logs/read/input.h"
#include "logs/read/rules.h"
#include "runtime/io/print.h"

/* Prints a name and its value in two columns, unless the value is empty. */
static void print_row(const char *name, const char *value) {
    if (*value != '\0')
        print(stdout, "%-8s %s\n", name, value);
}

/* Prints the line's time in its own zone and as precisely as its stamp gives it, and says what
 * the stamp lacks: zone, year or date. */
static void print_time(const struct log_explanation *line) {
    if (!line->stamped) {
        print_row("time", "none");
        return;
    }

    struct text words = text_local(120);
    const int64_t wall_us = line->at.from_us + line->zone_s * US_PER_S;

    /* The span is as wide as the stamp is coarse: each factor of ten costs one decimal. */
    int digits = 6;
    for (int64_t width_us = line->at.to_us - line->at.from_us; width_us > 0; width_us /= 10)
        digits--;

    if (line->has_day) {
        calendar_add_date(&words, wall_us, line->dated ? DATE_WITH_YEAR : DATE_WITHOUT_YEAR);
        text_add_char(&words, ' ');
    }

    calendar_add_time(&words, wall_us, digits);
    text_add(&words, line->zoned ? " " : ", no zone");
    if (line->zoned)
        calendar_add_zone(&words, line->zone_s);
    if (!line->dated)
        text_add(&words, line->has_day ? ", no year" : ", no date");

    print_row("time", words.data);
}

/* Prints one match of the line: the rule, what it means, and what each field of its pattern,
 * such as {who}, has captured. */
static void print_fact(const struct fact *fact) {
    const struct log_rule *rule = fact->rule;
    print(stdout, "\n");
    print_row("system", rule->system->title);
    print(stdout, "%-8s %s:%d: %s\n", "rule", rule->system->path, rule->line, rule->pattern);

    static const char *const meanings[] = {
#define X(symbol, word, says) word ": " says,
        MEANINGS(X)
#undef X
    };

    for (int i = 0; i < MEANING_COUNT; i++) {
        if ((rule->means >> i & 1u) != 0)
            print_row("means", meanings[i]);
    }

    if (rule->receives[0] != '\0')
        print(stdout, "%-8s a message `%s` has come from {who}\n", "means", rule->receives);
    if (rule->sends[0] != '\0')
        print(stdout, "%-8s a message `%s` leaves for {who}\n", "means", rule->sends);

    if (rule->cause != NULL) {
        print_row(cause_kind_words[rule->cause->kind], rule->cause->name);
        print_row("says", rule->says);
    }

    print_row("words", rule->words);
    print_row("{me}", fact->names.me);
    print_row("{who}", fact->names.who);
    print_row("{as}", fact->names.as);
    print_row("{group}", fact->names.group);
    print_row("{key}", fact->names.key);

    if (fact->term != FACT_NO_TERM)
        print(stdout, "%-8s %u\n", "{term}", (unsigned)fact->term);
    if (fact->count != 0)
        print(stdout, "%-8s %u\n", "{count}", (unsigned)fact->count);
    if (fact->long_us >= 0)
        print_row("{long}", short_duration(fact->long_us).data);
}

enum err one_line_explain(struct log_reader *reader, const char *line, struct err_info *info) {
    struct log_explanation result;
    const enum err err = log_input_explain(reader, line, &result, info);
    if (err != ERR_NONE)
        return err;

    print_time(&result);
    print_row("writer", result.source);
    print_row("text", result.text + strspn(result.text, " \t"));

    for (size_t i = 0; i < result.fact_count; i++)
        print_fact(&result.facts[i]);
    if (result.fact_count == 0)
        print(stdout, "\nNo rule fits this text.\n");

    return ERR_NONE;
}
