/* `outage`: what log files tell, in words or as JSON. */
#include <errno.h>

#include "commands.h"

/* ---- JSON ------------------------------------------------------------------------------------ */

static void put_time(struct writer *json, const char *key, int64_t t_us) {
    struct text text = text_local(40);
    calendar_add_date(&text, t_us, true);
    text_add(&text, "T");
    calendar_add_time(&text, t_us, 3);
    text_add(&text, "Z");
    writer_put(json, key, text.at);
}

/* KEY is the best guess, KEY_earliest and KEY_latest what is sure. */
static void put_span(struct writer *json, const char *key, struct span span, int64_t t_us) {
    struct text earliest = text_local(32), latest = text_local(32);
    text_addf(&earliest, "%s_earliest", key);
    text_addf(&latest, "%s_latest", key);
    put_time(json, key, t_us);
    put_time(json, earliest.at, span.from_us);
    put_time(json, latest.at, span.to_us + US_PER_MS - 1);
}

static int64_t best_guess_us(struct span span) {
    return span.to_us - span.from_us <= US_PER_MS ? span.from_us : span_middle(span);
}

/* Where their ranges overlap, the guesses are still in order. */
static void put_from_until(struct writer *json, struct span from, struct span until) {
    const int64_t from_us = best_guess_us(from) < until.to_us ? best_guess_us(from) : until.to_us;
    put_span(json, "from", from, from_us);
    put_span(json, "until", until, best_guess_us(until) > from_us ? best_guess_us(until) : from_us);
}

/* To the millisecond: 2.301. */
static void put_seconds(struct writer *json, const char *key, int64_t us) {
    const int64_t ms = us / US_PER_MS;
    struct text digits = text_local(32);
    if (ms < 0) text_add_char(&digits, '-');
    text_add_decimal(&digits, ms < 0 ? -ms : ms, 1000);
    writer_literal(json, key, digits.at, NULL);
}

static void put_length(struct writer *json, struct length length) {
    put_seconds(json, "least_s", length.least_us);
    put_seconds(json, "most_s", length.most_us + US_PER_MS - 1);
    writer_bool(json, "assumes_clocks_agree", length.assumed, NULL);
}

static void put_line(struct writer *json, const char *key, const struct entry *entry) {
    if (entry == NULL) return;
    writer_begin(json, key, '{');
    writer_put(json, "file", entry->log->path);
    writer_put(json, "line", entry->fact->line_no);
    writer_put(json, "text", entry->fact->text);
    writer_end(json);
}

static void put_leaders(struct writer *json, const struct account *account) {
    writer_begin(json, "leaders", '[');
    for (size_t i = 0; i < account->reign_count; i++) {
        const struct reign *reign = &account->reigns[i];
        writer_begin(json, NULL, '{');
        writer_string(json, "node", account->member[reign->member].name, NULL);
        if (reign->term != FACT_NO_TERM) writer_put(json, "term", reign->term);
        put_from_until(json, reign->from, reign->until);
        put_time(json, "said_until", reign->said.to_us);
        writer_put(json, "ended", ending_name(reign->ending));
        writer_bool(json, "inferred", ending_is_inferred(reign->ending), NULL);
        writer_bool(json, "led_before", reign->before, NULL);
        writer_bool(json, "went_on", reign->again, NULL);
        writer_bool(json, "hearsay", reign->hearsay, NULL);
        put_line(json, "first_line", reign->began);
        put_line(json, "last_line", reign->ended);
        writer_end(json);
    }
    writer_end(json);
}

static void put_outages(struct writer *json, const struct account *account) {
    writer_begin(json, "outages", '[');
    for (size_t i = 0; i < account->gap_count; i++) {
        const struct gap *gap = &account->gaps[i];
        writer_begin(json, NULL, '{');
        put_from_until(json, gap->from, gap->until);
        put_length(json, gap->length);
        writer_bool(json, "one_side", gap->one_side, NULL);
        writer_bool(json, "open", gap->before == NULL || gap->after == NULL, NULL);
        writer_end(json);
    }
    writer_end(json);
}

static void put_two_leaders(struct writer *json, const struct account *account) {
    writer_begin(json, "two_leaders", '[');
    for (size_t i = 0; i < account->overlap_count; i++) {
        const struct overlap *overlap = &account->overlaps[i];
        writer_begin(json, NULL, '{');
        writer_begin(json, "nodes", '[');
        writer_string(json, NULL, account->member[overlap->older->member].name, NULL);
        writer_string(json, NULL, account->member[overlap->newer->member].name, NULL);
        writer_end(json);
        put_from_until(json, overlap->from, overlap->until);
        put_length(json, overlap->length);
        writer_bool(json, "can_have_acted", overlap->can_have_acted, NULL);
        writer_bool(json, "proven", overlap->proven, NULL);
        writer_end(json);
    }
    writer_end(json);
}

/* A clock of which nothing is known gets no number. */
static void put_clocks(struct writer *json, const struct account *account) {
    writer_begin(json, "clocks", '[');
    for (const struct member *member = account->member; member < account->member + account->members;
         member++) {
        if (!member->has_log || member_within_us(member) == TIME_NEVER) continue;
        writer_begin(json, NULL, '{');
        writer_string(json, "node", member->name, NULL);
        put_seconds(json, "ahead_s", member->ahead_us);
        put_seconds(json, "within_s",
                    member_within_us(member) +
                        (member_within_us(member) > 0 ? 2 * US_PER_MS - 1 : 0));
        if (member->jump_us != 0) put_seconds(json, "jumped_s", member->jump_us);
        if (member->jump_us != 0) put_time(json, "jumped_near", member->jumped_us);
        writer_end(json);
    }
    writer_end(json);
    writer_begin(json, "clocks_unknown", '[');
    for (const struct member *member = account->member; member < account->member + account->members;
         member++) {
        if (member->has_log && member_within_us(member) == TIME_NEVER)
            writer_string(json, NULL, member->name, NULL);
    }
    writer_end(json);
    writer_bool(json, "assumes_clocks_agree", account_assumes_clocks(account), NULL);
}

struct json_listener {
    struct listener listener;
    struct writer json;
};

static void hear_as_json(struct listener *listener, const char *line) {
    writer_put(&((struct json_listener *)listener)->json, NULL, line); /* its first member */
}

static void print_json(const struct account *account, bool all) {
    struct json_listener out = { { hear_as_json }, { .out = stdout, .json = true } };
    struct writer *json = &out.json;
    writer_begin(json, NULL, '{');
    writer_string(json, "system", account->system->name, NULL);
    writer_put(json, "group", account->group);
    put_time(json, "from", account->logs.from_us);
    put_time(json, "until", account->logs.to_us);
    writer_bool(json, "zone_known", account->zoned, NULL);
    writer_bool(json, "year_known", account->dated, NULL);
    put_leaders(json, account);
    put_outages(json, account);
    put_two_leaders(json, account);
    put_clocks(json, account);
    writer_begin(json, "lines", '{');
    writer_put(json, "read", account->facts->lines);
    writer_put(json, "understood", account_lines(account));
    writer_put(json, "without_time", account->facts->unstamped);
    writer_put(json, "damaged", account->facts->damaged);
    writer_end(json);
    writer_begin(json, "story", '[');
    account_tell(account, all, &out.listener);
    writer_end(json);
    writer_begin(json, "limits", '[');
    account_tell_limits(account, &out.listener);
    writer_end(json);
    writer_end(json);
}

/* ---- words ----------------------------------------------------------------------------------- */

static void hear_as_text(struct listener *listener, const char *line) {
    (void)listener;
    print(stdout, "%s\n", line);
}

static void print_story(const struct account *account, bool all) {
    struct listener out = { hear_as_text };
    account_tell(account, all, &out);
    print(stdout, "\n");
    account_tell_limits(account, &out);
}

static enum err explain(const struct options *options, struct err_info *info) {
    struct log_reader *reader;
    enum err err = logs_read(&reader, options_text(options, "rules"), NULL, 0, info);
    if (err == ERR_NONE) err = logs_explain(reader, options_text(options, "explain"), info);
    log_reader_close(reader);
    return err;
}

static enum err write_trace(struct recording *recording, const struct options *options,
                            struct err_info *info) {
    static struct event event;
    const char *path = options_text(options, "trace");
    struct trace_file trace;
    enum err err = output_check(options, path, OUTPUT_TRACE, info);
    if (err == ERR_NONE) err = recording_tell(recording);
    if (err != ERR_NONE) return err;
    FILE *file = output_open(options, path, OUTPUT_TRACE, info);
    if (file == NULL) return ERR_WRITE;
    trace_file_begin(&trace, &recording->header, file);
    while (trace.file != NULL && recording_next(recording, &event, &err, info) == ENGINE_EVENT)
        trace_file_event(&trace, &event);
    trace_file_end(&trace, &recording->verdict);
    errno = trace.failure;
    output_note(file);
    return file == stdout ? ERR_NONE : output_close(file, path, info);
}

static int outage_main(const struct options *options) {
    static struct recording recording;
    const char *trace = options_text(options, "trace");
    const bool all = options_has(options, "all");
    struct err_info info = { "" };
    if (options_has(options, "explain")) return setup_fail(explain(options, &info), &info);
    if (options->operand_count == 0)
        return setup_refuse(
            "outage: expected log files, a folder, or a log on stdin (ringleader help logs)");
    enum err err = recording_take_logs(&recording, options, &info);
    if (err == ERR_NONE && trace != NULL) err = write_trace(&recording, options, &info);
    if (err == ERR_NONE && (trace == NULL || !text_equal(trace, "-")))
        (options_json(options) ? print_json : print_story)(recording.account, all);
    recording_close(&recording);
    return setup_fail(err, &info);
}

static const struct option_row outage_options[] = {
    { "trace", "FILE", "also write the logs as a trace (- = only that, to stdout)",
      .type = TAKES_TEXT },
    FORMAT_OPTION("text", "json"),
    FORCE_OPTION,
    { "all", "", "list every leader, not only ten lines", .type = TAKES_NOTHING },
    { "explain", "LINE", "say how this line of a log is understood", .type = TAKES_TEXT },
    { 0 },
};

const struct subcommand cmd_outage = {
    .name = "outage",
    .operands = "[LOG...]",
    .summary = "who led when, and what went wrong: from log files",
    .options = { outage_options, log_options },
    .main = outage_main,
};
