/* The output of `explain`: all of an analysis of logs, or of the chronicle of a trace (periods.h),
 * as JSON; or only the account of either as text. */
#include "logs/report/outage_json.h"

#include "base/duration_range.h"
#include "base/calendar.h"
#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "io/writer.h"
#include "logs/analyse/analysis.h"
#include "logs/analyse/clocks.h"
#include "logs/analyse/ending.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/read/rules.h"
#include "logs/report/account.h"
#include "logs/report/account_text.h"
#include "logs/report/evidence.h"
#include "logs/report/periods.h"
#include "logs/report/reasons.h"
#include "trace/header.h"
#include "trace/term.h"

/* Writes a time in UTC, to the millisecond: 2024-03-05T07:08:09.250Z. */
static void put_time(struct writer *out, const char *key, int64_t t_us) {
    if (!out->json)
        return;

    struct text text = text_local(40);
    calendar_add_date(&text, t_us, DATE_WITH_YEAR);
    text_add(&text, "T");
    calendar_add_time(&text, t_us, 3);
    text_add(&text, "Z");
    writer_put(out, key, text.data);
}

/* Writes an uncertain time as three keys: KEY is the best guess t_us, and KEY_earliest and
 * KEY_latest are the ends of the span, rounded outwards to milliseconds. */
static void put_span(struct writer *out, const char *key, struct span span, int64_t t_us) {
    if (!out->json)
        return;

    struct text earliest = text_local(32), latest = text_local(32);
    text_addf(&earliest, "%s_earliest", key);
    text_addf(&latest, "%s_latest", key);
    put_time(out, key, t_us);
    put_time(out, earliest.data, span.from_us);
    put_time(out, latest.data, span.to_us + US_PER_MS - 1);
}

/* The middle of a span; but a stamp with milliseconds is given as it was written. */
static int64_t best_guess_us(struct span span) {
    return span.to_us - span.from_us <= US_PER_MS ? span.from_us : span_middle(span);
}

/* The beginning and the end of a period.  Where their ranges overlap, the guesses are still in
 * order. */
static void put_from_until(struct writer *out, struct span from, struct span until) {
    const int64_t from_us = best_guess_us(from) < until.to_us ? best_guess_us(from) : until.to_us;
    put_span(out, "from", from, from_us);
    put_span(out, "until", until, best_guess_us(until) > from_us ? best_guess_us(until) : from_us);
}

/* Writes microseconds as a number of seconds, cut to the millisecond: 2.301. */
static void put_seconds(struct writer *out, const char *key, int64_t us) {
    const int64_t ms = us / US_PER_MS;
    struct text digits = text_local(32);
    if (ms < 0)
        text_add_char(&digits, '-');
    text_add(&digits, short_decimal(ms < 0 ? -ms : ms, 1000).data);
    writer_literal(out, key, digits.data, NULL);
}

/* Writes the bounds of a duration, rounded outwards, and whether they rest on the assumption
 * that the members' clocks agree. */
static void put_length(struct writer *out, struct duration_range length) {
    put_seconds(out, "least_s", length.least_us);
    if (length.most_us == TIME_NEVER)
        writer_literal(out, "most_s", "null", NULL);
    else
        put_seconds(out, "most_s", length.most_us + US_PER_MS - 1);
    writer_bool(out, "assumes_clocks_agree", length.assumed, NULL);
}

/* Writes the log line that is the evidence for something, unless `entry` is NULL. */
static void put_line(struct writer *out, const char *key, const struct entry *entry) {
    if (entry == NULL)
        return;

    writer_begin(out, key, '{');
    writer_put(out, "file", entry->log->path);
    writer_put(out, "line", entry->fact->line_no);
    writer_put(out, "text", entry->fact->text);
    writer_end(out);
}

/* Writes when a tenure began and ended.  One without an end lasts until its last evidence. */
static void put_times_of(struct writer *out, const struct tenure *tenure) {
    /* A leader whose election is in no log may have won at any time before the first line on it. */
    struct span from = tenure->from;
    if (tenure->led_before)
        from.to_us = time_max(from.to_us, time_min(tenure->began->at.to_us, tenure->until.to_us));

    if (tenure->ending != ENDING_NONE) {
        put_from_until(out, from, tenure->until);
        put_time(out, "said_until", tenure->claimed.to_us);
        return;
    }

    const int64_t seen_us = time_max(tenure->seen_us, best_guess_us(tenure->from));
    put_span(out, "from", from, best_guess_us(tenure->from));
    put_span(out, "until", (struct span){ tenure->seen_us, tenure->until.to_us }, seen_us);
    put_time(out, "said_until", seen_us);
}

/* Writes the array "leaders", with one object for each tenure: who led when, how that ended, and
 * the lines that show it. */
static void put_leaders(struct writer *out, const struct analysis *analysis) {
    writer_begin(out, "leaders", '[');
    for (size_t i = 0; i < analysis->tenures.count; i++) {
        const struct tenure *tenure = &analysis->tenures.data[i];
        writer_begin(out, NULL, '{');
        writer_put(out, "node", analysis->member[tenure->member].name);
        if (tenure->term != FACT_NO_TERM)
            writer_put(out, "term", tenure->term);

        put_times_of(out, tenure);
        writer_put(out, "ended", ending_table[tenure->ending].name);
        writer_bool(out, "inferred", ending_table[tenure->ending].inferred, NULL);
        writer_bool(out, "led_before", tenure->led_before, NULL);
        writer_bool(out, "went_on", tenure->resumed, NULL);
        writer_bool(out, "hearsay", tenure->hearsay, NULL);
        put_line(out, "first_line", tenure->began);
        put_line(out, "last_line", tenure->ended);
        writer_end(out);
    }

    writer_end(out);
}

/* Writes the array "outages", with one object for each gap.  It is "open" if the logs begin or
 * end within it, and "one_side" if it only affected those who could not reach the old leader. */
static void put_outages(struct writer *out, const struct analysis *analysis) {
    writer_begin(out, "outages", '[');
    for (size_t i = 0; i < analysis->gaps.count; i++) {
        const struct gap *gap = &analysis->gaps.data[i];
        writer_begin(out, NULL, '{');
        /* One that may not have happened may have been over as soon as it began. */
        struct span until = gap->until;
        if (gap->length.least_us == 0 && !gap->one_side)
            until.from_us = time_min(until.from_us, gap->from.from_us);
        put_from_until(out, gap->from, until);
        put_length(out, gap->length);
        writer_bool(out, "one_side", gap->one_side, NULL);
        writer_bool(out, "certain", !gap->unsure && gap->length.least_us > 0, NULL);
        writer_bool(out, "open", gap->before == NULL || gap->after == NULL, NULL);
        writer_end(out);
    }

    writer_end(out);
}

/* Writes the array "two_leaders", with one object for each overlap; the older leader is named
 * first. */
static void put_two_leaders(struct writer *out, const struct analysis *analysis) {
    writer_begin(out, "two_leaders", '[');
    for (size_t i = 0; i < analysis->overlaps.count; i++) {
        const struct overlap *overlap = &analysis->overlaps.data[i];
        writer_begin(out, NULL, '{');
        writer_begin(out, "nodes", '[');
        writer_put(out, NULL, analysis->member[overlap->older->member].name);
        writer_put(out, NULL, analysis->member[overlap->newer->member].name);
        writer_end(out);
        put_from_until(out, overlap->from, overlap->until);
        put_length(out, overlap->length);
        writer_bool(out, "can_have_acted", overlap->can_have_acted, NULL);
        writer_bool(out, "proven", overlap->proven, NULL);
        writer_end(out);
    }

    writer_end(out);
}

/* Writes the largest jump of each clock that has one, whether or not its offset is known. */
static void put_jumps(struct writer *out, const struct analysis *analysis) {
    writer_begin(out, "clock_jumps", '[');
    for (const struct member *member = analysis->member;
         member < analysis->member + analysis->members; member++) {
        if (member->jump_us == 0)
            continue;

        writer_begin(out, NULL, '{');
        writer_put(out, "node", member->name);
        put_seconds(out, "jumped_s", member->jump_us);
        put_time(out, "jumped_near", member->jumped_us);
        writer_bool(out, "measured", !member->jump_guessed, NULL);
        writer_bool(out, "or_others", member->jump_relative, NULL);
        writer_bool(out, "size_known", !member->jump_vague, NULL);
        if (member->jump_rival != NULL)
            writer_put(out, "or_node", member->jump_rival->name);
        writer_end(out);
    }

    writer_end(out);
}

/* Writes how far each member's clock is ahead of the reference clock, to within what error, and
 * its largest jump.  Members whose offset has no bounds are listed under "clocks_unknown"
 * instead. */
static void put_clocks(struct writer *out, const struct analysis *analysis) {
    writer_begin(out, "clocks", '[');
    for (const struct member *member = analysis->member;
         member < analysis->member + analysis->members; member++) {
        if (!member->has_log || clocks_error_us(member) == TIME_NEVER)
            continue;
        writer_begin(out, NULL, '{');
        writer_put(out, "node", member->name);
        put_seconds(out, "ahead_s", member->ahead_us);

        /* Both numbers are cut to milliseconds, so the error grows by up to two. */
        const int64_t error_us = clocks_error_us(member);
        put_seconds(out, "within_s", error_us + (error_us > 0 ? 2 * US_PER_MS - 1 : 0));
        if (member->jump_us != 0) {
            put_seconds(out, "jumped_s", member->jump_us);
            put_time(out, "jumped_near", member->jumped_us);
        }
        writer_end(out);
    }

    writer_end(out);
    writer_begin(out, "clocks_unknown", '[');
    for (const struct member *member = analysis->member;
         member < analysis->member + analysis->members; member++) {
        if (member->has_log && clocks_error_us(member) == TIME_NEVER)
            writer_put(out, NULL, member->name);
    }

    writer_end(out);
    put_jumps(out, analysis);

    /* Does a duration, or the order of two leaders, depend on clocks only assumed to agree? */
    writer_bool(out, "assumes_clocks_agree", analysis_assumes_clocks(analysis), NULL);
}

/* Writes the array "without_leader": when single nodes had no leader, beyond the outages. */
static void put_waits(struct writer *out, const struct analysis *analysis) {
    writer_begin(out, "without_leader", '[');
    for (size_t i = 0; i < analysis->waits.count; i++) {
        const struct wait *wait = &analysis->waits.data[i];
        if (!analysis_tells_wait(analysis, wait))
            continue;

        writer_begin(out, NULL, '{');
        writer_put(out, "node", analysis->member[wait->first->member].name);
        writer_put(out, "lost", wait->lost != NODE_NONE ? analysis->member[wait->lost].name : NULL);
        put_time(out, "from", wait->first->at.from_us);
        put_time(out, "until", wait->seen_us);
        put_length(out, evidence_wait_length(wait));
        writer_bool(out, "may_have_breaks", wait->has_holes, NULL);
        put_line(out, "first_line", wait->first);
        writer_end(out);
    }

    writer_end(out);
}

/* Writes the fields of a trouble into an open object. */
static void put_trouble(struct writer *out, const struct analysis *analysis,
                        const struct trouble *trouble) {
    enum { TEXT_BYTES = 2048 };
    struct text sentence = text_local(TEXT_BYTES), play = text_local(TEXT_BYTES);
    reasons_add_sentence(analysis, trouble, &sentence);
    reasons_add_play(analysis, trouble, &play);

    writer_put(out, "name", trouble->cause->name);
    writer_put(out, "kind", cause_kind_words[trouble->cause->kind]);
    writer_put(out, "node",
               trouble->member != NODE_NONE ? analysis->member[trouble->member].name : NULL);
    writer_put(out, "says", sentence.data);
    put_time(out, "from", trouble->at.from_us);
    put_time(out, "until", trouble->last_us);
    writer_put(out, "times", trouble->times);
    if (trouble->long_us >= 0)
        put_seconds(out, "longest_s", trouble->long_us);
    put_line(out, "line", trouble->line);
    writer_put(out, "advice", trouble->cause->advice);
    writer_put(out, "play", play.length > 0 ? play.data : NULL);
}

/* Writes the arrays "causes", which explain an incident each, and "troubles", of the whole logs. */
static void put_causes(struct writer *out, const struct analysis *analysis) {
    static const char *const explains[] = {
        [EXPLAINS_LIKELY] = "incident",
        [EXPLAINS_POSSIBLY] = "incident",
        [EXPLAINS_NO_FAILOVER] = "no failover",
        [EXPLAINS_DELAY] = "late failover",
    };

    writer_begin(out, "causes", '[');
    for (size_t i = 0; i < analysis->explanations.count; i++) {
        const struct explanation *explanation = &analysis->explanations.data[i];
        if (explanation->role == EXPLAINS_NOTHING || explanation->role == EXPLAINS_UNKNOWN)
            continue;

        writer_begin(out, NULL, '{');
        writer_put(out, "explains", explains[explanation->role]);
        put_span(out, "incident", explanation->incident, best_guess_us(explanation->incident));
        writer_bool(out, "likely", explanation->role != EXPLAINS_POSSIBLY, NULL);
        put_trouble(out, analysis, &explanation->trouble);
        writer_end(out);
    }

    writer_end(out);
    writer_begin(out, "troubles", '[');
    for (size_t i = 0; i < analysis->troubles.count; i++) {
        writer_begin(out, NULL, '{');
        put_trouble(out, analysis, &analysis->troubles.data[i]);
        writer_end(out);
    }

    writer_end(out);
}

/* Writes the fields that need the analysis of the logs. */
static void put_analysis(struct writer *out, const struct analysis *analysis) {
    writer_put(out, "system", analysis->system->name);
    writer_put(out, "title", analysis->title);
    writer_put(out, "group", analysis->group);
    put_time(out, "from", analysis->logs.from_us);
    put_time(out, "until", analysis->logs.to_us);
    writer_bool(out, "zone_known", analysis->zoned, NULL);
    writer_bool(out, "year_known", analysis->dated, NULL);

    put_leaders(out, analysis);
    put_outages(out, analysis);
    put_waits(out, analysis);
    put_two_leaders(out, analysis);
    put_causes(out, analysis);
    put_clocks(out, analysis);

    writer_begin(out, "lines", '{');
    writer_put(out, "read", analysis->facts->lines);
    /* "understood" counts the log lines behind the entries. */
    writer_put(out, "understood", analysis_lines(analysis));
    writer_put(out, "without_time", analysis->facts->unstamped);
    writer_put(out, "damaged", analysis->facts->damaged);
    writer_end(out);
}

/* ---- a trace --------------------------------------------------------------------------------- */

/* Writes a time: of logs as put_span() does, and of a run as KEY_us. */
static void put_moment(struct writer *out, const struct chronicle *chronicle, const char *key,
                       struct span at) {
    if (chronicle->analysis != NULL)
        put_span(out, key, at, best_guess_us(at));
    else
        writer_put(out, text_temp("%s_us", key), at.from_us);
}

/* Writes when a period began, and its length.  One of logs may have no upper bound. */
static void put_period(struct writer *out, const struct chronicle *chronicle, struct span from,
                       struct duration_range length) {
    put_moment(out, chronicle, "from", from);
    if (chronicle->analysis == NULL) {
        writer_put(out, "length_us", length.most_us);
    } else if (length.most_us < TRACE_TIME_MAX_US) {
        put_length(out, length);
    } else {
        put_seconds(out, "least_s", length.least_us);
        writer_literal(out, "most_s", "null", NULL);
        writer_bool(out, "assumes_clocks_agree", length.assumed, NULL);
    }
}

/* Writes the array "leaders" of a trace.  A lead that has not ended lacks "until". */
static void put_leads(struct writer *out, const struct chronicle *chronicle) {
    writer_begin(out, "leaders", '[');
    for (size_t i = 0; i < chronicle->leads.count; i++) {
        const struct lead *lead = &chronicle->leads.data[i];
        const bool has_words = lead->ending != ENDING_NONE;
        writer_begin(out, NULL, '{');
        writer_put(out, "node", chronicle->name[lead->node]);
        if (lead->term != TERM_NONE)
            writer_put(out, "term", term_number(lead->term));

        put_moment(out, chronicle, "from", lead->from);
        if (lead->ending != ENDING_NONE)
            put_moment(out, chronicle, "until", lead->until);

        writer_put(out, "ended", has_words ? lead->how : ending_table[lead->ending].name);
        writer_bool(out, "went_on", lead->resumed, NULL);
        writer_end(out);
    }

    writer_end(out);
}

/* Writes an array of failovers, or of the outages of a trace. */
static void put_vacancies(struct writer *out, const struct chronicle *chronicle, const char *key,
                          const struct vacancy *vacancies, size_t count) {
    writer_begin(out, key, '[');
    for (size_t i = 0; i < count; i++) {
        const bool has_one_leader = !chronicle->summary.has_many_leaders;
        const uint8_t before = has_one_leader ? vacancies[i].before : NODE_NONE;
        const uint8_t after = has_one_leader ? vacancies[i].after : NODE_NONE;
        writer_begin(out, NULL, '{');
        put_period(out, chronicle, vacancies[i].from, vacancies[i].length);
        writer_put(out, "old_leader", before != NODE_NONE ? chronicle->name[before] : NULL);
        writer_put(out, "new_leader", after != NODE_NONE ? chronicle->name[after] : NULL);
        writer_end(out);
    }

    writer_end(out);
}

/* Writes the array "two_leaders" of a trace. */
static void put_rivalries(struct writer *out, const struct chronicle *chronicle) {
    writer_begin(out, "two_leaders", '[');
    for (size_t i = 0; i < chronicle->rivalries.count; i++) {
        const struct rivalry *rivalry = &chronicle->rivalries.data[i];
        writer_begin(out, NULL, '{');
        writer_begin(out, "nodes", '[');
        for (uint8_t node = 0; node < chronicle->nodes; node++) {
            if (set_has(rivalry->nodes, node))
                writer_put(out, NULL, chronicle->name[node]);
        }
        writer_end(out);

        put_period(out, chronicle, rivalry->from, rivalry->length);
        writer_bool(out, "can_have_acted", rivalry->both_acted, NULL);
        writer_end(out);
    }

    writer_end(out);
}

/* Writes the fields of a trace. */
static void put_trace(struct writer *out, const struct chronicle *chronicle) {
    writer_bool(out, "cut_short", chronicle->cut_short, NULL);
    put_leads(out, chronicle);
    put_vacancies(out, chronicle, "outages", chronicle->vacancies.data, chronicle->vacancies.count);
    put_rivalries(out, chronicle);

    writer_begin(out, "faults", '[');
    for (size_t i = 0; i < chronicle->faults.count; i++) {
        writer_begin(out, NULL, '{');
        writer_put(out, "t_us", chronicle->faults.data[i].t_us);
        writer_put(out, "statement", chronicle->faults.data[i].statement);
        writer_end(out);
    }

    writer_end(out);
}

/* ---- the whole ------------------------------------------------------------------------------- */

void outage_json_write(const struct chronicle *chronicle, const struct account *account,
                       bool verbose, struct writer *out) {
    struct line_writer lines = line_writer_of(out);
    writer_begin(out, NULL, '{');
    if (chronicle->analysis != NULL)
        put_analysis(out, chronicle->analysis);
    else
        put_trace(out, chronicle);
    put_vacancies(out, chronicle, "failovers", chronicle->failovers.data,
                  chronicle->failovers.count);
    writer_summary(out, "summary", &account->summary);

    /* Only the story and the limits are shown in text mode, with the empty line that
     * writer_text() adds there. */
    const int cols = out->json ? ACCOUNT_UNWRAPPED_COLS : ACCOUNT_TERMINAL_COLS;
    writer_begin(out, "story", '[');
    account_text_story(account, cols, &lines.sink);
    writer_end(out);
    if (verbose || account->unknown.count > 0)
        writer_text(out, "\n");

    writer_begin(out, "limits", '[');
    account_text_limits(account, verbose || out->json, cols, &lines.sink);
    writer_end(out);
    writer_end(out);
}
