/* `outage`: what log files tell, in words or as JSON. */
#include <errno.h>

#include "commands.h"

/* ---- JSON ------------------------------------------------------------------------------------ */

static void put_time(struct json *json, const char *key, int64_t t_us) {
    struct text text = text_local(40);
    calendar_add_date(&text, t_us, true);
    text_add(&text, "T");
    calendar_add_time(&text, t_us, 3);
    text_add(&text, "Z");
    json_put(json, key, text.at);
}

/* KEY is the best guess, KEY_earliest and KEY_latest what is sure. */
static void put_span(struct json *json, const char *key, struct span span, int64_t t_us) {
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
static void put_from_until(struct json *json, struct span from, struct span until) {
    const int64_t from_us = best_guess_us(from) < until.to_us ? best_guess_us(from) : until.to_us;
    put_span(json, "from", from, from_us);
    put_span(json, "until", until, best_guess_us(until) > from_us ? best_guess_us(until) : from_us);
}

static void put_length(struct json *json, struct length length) {
    json_put_seconds(json, "least_s", length.least_us);
    json_put_seconds(json, "most_s", length.most_us + US_PER_MS - 1);
    json_put_truth(json, "assumes_clocks_agree", length.assumed);
}

static void put_line(struct json *json, const char *key, const struct entry *entry) {
    if (entry == NULL) return;
    json_begin(json, key, '{');
    json_put(json, "file", entry->log->path);
    json_put(json, "line", entry->fact->line_no);
    json_put(json, "text", entry->fact->text);
    json_end(json, '}');
}

static void put_leaders(struct json *json, const struct account *account) {
    json_begin(json, "leaders", '[');
    for (size_t i = 0; i < account->reign_count; i++) {
        const struct reign *reign = &account->reigns[i];
        json_begin(json, NULL, '{');
        json_put_text(json, "node", account->member[reign->member].name);
        if (reign->term != FACT_NO_TERM) json_put(json, "term", reign->term);
        put_from_until(json, reign->from, reign->until);
        put_time(json, "said_until", reign->said.to_us);
        json_put(json, "ended", ending_name(reign->ending));
        json_put_truth(json, "inferred", ending_is_inferred(reign->ending));
        json_put_truth(json, "led_before", reign->before);
        json_put_truth(json, "went_on", reign->again);
        json_put_truth(json, "hearsay", reign->hearsay);
        put_line(json, "first_line", reign->began);
        put_line(json, "last_line", reign->ended);
        json_end(json, '}');
    }
    json_end(json, ']');
}

static void put_outages(struct json *json, const struct account *account) {
    json_begin(json, "outages", '[');
    for (size_t i = 0; i < account->gap_count; i++) {
        const struct gap *gap = &account->gaps[i];
        json_begin(json, NULL, '{');
        put_from_until(json, gap->from, gap->until);
        put_length(json, gap->length);
        json_put_truth(json, "one_side", gap->one_side);
        json_put_truth(json, "open", gap->before == NULL || gap->after == NULL);
        json_end(json, '}');
    }
    json_end(json, ']');
}

static void put_two_leaders(struct json *json, const struct account *account) {
    json_begin(json, "two_leaders", '[');
    for (size_t i = 0; i < account->overlap_count; i++) {
        const struct overlap *overlap = &account->overlaps[i];
        json_begin(json, NULL, '{');
        json_begin(json, "nodes", '[');
        json_put_text(json, NULL, account->member[overlap->older->member].name);
        json_put_text(json, NULL, account->member[overlap->newer->member].name);
        json_end(json, ']');
        put_from_until(json, overlap->from, overlap->until);
        put_length(json, overlap->length);
        json_put_truth(json, "can_have_acted", overlap->can_have_acted);
        json_put_truth(json, "proven", overlap->proven);
        json_end(json, '}');
    }
    json_end(json, ']');
}

/* A clock of which nothing is known gets no number. */
static void put_clocks(struct json *json, const struct account *account) {
    json_begin(json, "clocks", '[');
    for (const struct member *member = account->member; member < account->member + account->members;
         member++) {
        if (!member->has_log || member_within_us(member) == TIME_NEVER) continue;
        json_begin(json, NULL, '{');
        json_put_text(json, "node", member->name);
        json_put_seconds(json, "ahead_s", member->ahead_us);
        json_put_seconds(json, "within_s",
                         member_within_us(member) +
                             (member_within_us(member) > 0 ? 2 * US_PER_MS - 1 : 0));
        if (member->jump_us != 0) json_put_seconds(json, "jumped_s", member->jump_us);
        if (member->jump_us != 0) put_time(json, "jumped_near", member->jumped_us);
        json_end(json, '}');
    }
    json_end(json, ']');
    json_begin(json, "clocks_unknown", '[');
    for (const struct member *member = account->member; member < account->member + account->members;
         member++) {
        if (member->has_log && member_within_us(member) == TIME_NEVER)
            json_put_text(json, NULL, member->name);
    }
    json_end(json, ']');
    json_put_truth(json, "assumes_clocks_agree", account_assumes_clocks(account));
}

struct json_listener {
    struct listener listener;
    struct json json;
};

static void hear_as_json(struct listener *listener, const char *line) {
    json_put(&((struct json_listener *)listener)->json, NULL, line); /* its first member */
}

static void print_json(const struct account *account, bool all) {
    struct json_listener out = { { hear_as_json }, { .out = stdout } };
    struct json *json = &out.json;
    json_begin(json, NULL, '{');
    json_put_text(json, "system", account->system->name);
    json_put(json, "group", account->group);
    put_time(json, "from", account->logs.from_us);
    put_time(json, "until", account->logs.to_us);
    json_put_truth(json, "zone_known", account->zoned);
    json_put_truth(json, "year_known", account->dated);
    put_leaders(json, account);
    put_outages(json, account);
    put_two_leaders(json, account);
    put_clocks(json, account);
    json_begin(json, "lines", '{');
    json_put(json, "read", account->facts->lines);
    json_put(json, "understood", account_lines(account));
    json_put(json, "without_time", account->facts->unstamped);
    json_put(json, "damaged", account->facts->damaged);
    json_end(json, '}');
    json_begin(json, "story", '[');
    account_tell(account, all, &out.listener);
    json_end(json, ']');
    json_begin(json, "limits", '[');
    account_tell_limits(account, &out.listener);
    json_end(json, ']');
    json_end(json, '}');
    print(stdout, "\n");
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
    enum err err = logs_read(&reader, options_text(options, OPTION_RULES), NULL, 0, info);
    if (err == ERR_NONE) err = logs_explain(reader, options_text(options, OPTION_EXPLAIN), info);
    log_reader_close(reader);
    return err;
}

static enum err write_trace(struct recording *recording, const struct options *options,
                            struct err_info *info) {
    static struct event event;
    const char *path = options_text(options, OPTION_AS_TRACE);
    struct trace_file trace;
    enum err err = output_check(options, path, OUTPUT_TRACE, info);
    if (err == ERR_NONE) err = recording_tell(recording);
    if (err != ERR_NONE) return err;
    FILE *file = output_open(options, path, OUTPUT_TRACE, info);
    if (file == NULL) return ERR_WRITE;
    trace_file_begin(&trace, &recording->header, file);
    while (trace.file != NULL && recording_next(recording, &event, &err, info) == RECORDING_EVENT)
        trace_file_event(&trace, &event);
    trace_file_end(&trace, &recording->verdict);
    errno = trace.failure;
    output_note(file);
    return file == stdout ? ERR_NONE : output_close(file, path, info);
}

int outage_main(const struct options *options) {
    static struct recording recording;
    const char *trace = options_text(options, OPTION_AS_TRACE);
    const bool all = options_has(options, OPTION_ALL);
    struct err_info info = { "" };
    if (options_has(options, OPTION_EXPLAIN)) return setup_fail(explain(options, &info), &info);
    if (options->operand_count == 0)
        return setup_refuse(
            "outage: expected log files, a folder, or a log on stdin (ringleader help logs)");
    enum err err = recording_take_logs(&recording, options, &info);
    if (err == ERR_NONE && trace != NULL) err = write_trace(&recording, options, &info);
    if (err == ERR_NONE && (trace == NULL || !text_equal(trace, "-")))
        (options_format(options) == REPORT_JSON ? print_json : print_story)(recording.account, all);
    recording_close(&recording);
    return setup_fail(err, &info);
}
