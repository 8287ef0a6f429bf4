/* Formats quoted log lines.  An event contains only the name of the matching log rule, so the
 * rule's advice is looked up here. */
#include "systems/subject/report/quote_report.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "logs/live/line_matcher.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/report/failure_report.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/log_quotes.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"

/* Errors are compared by suffix, because the two lines may have been truncated differently. */
enum { MATCH_SUFFIX_BYTES = 32 };

struct shown_line {
    uint8_t node;
    struct node_set others;
    int64_t at_us;
    uint32_t count;
    const struct quoted_exit *exit; /* NULL unless the line reports an exit */
    const char *text, *problem, *advice;
    int advice_bytes; /* the part of `advice` that applies to this run */
    bool is_step_down_reason;
};

struct shown_lines {
    struct log_quotes quotes;     /* owns all strings except the advice */
    struct line_matcher *matcher; /* owns the advice; NULL if unused */
    int count;
    struct shown_line line[NODES_MAX * (1 + LAST_LINES_MAX) + QUOTES_SHOWN_MAX];
};

static bool ends_like(const char *text, const char *other) {
    size_t length = strlen(other);
    while (length > 0 && other[length - 1] == '.') /* such as the mark of a shortened line */
        length--;

    const size_t bytes = length > MATCH_SUFFIX_BYTES ? MATCH_SUFFIX_BYTES : length;
    return length > 0 && memmem(text, strlen(text), other + length - bytes, bytes) != NULL;
}

/* Returns the exit line that has the same error as `quote`, or else appends a new line. */
static struct shown_line *find_or_add_line(struct shown_lines *self,
                                           const struct log_quote *quote) {
    for (struct shown_line *line = self->line; line < self->line + self->count; line++) {
        if (line->exit != NULL &&
            (line->node == quote->node || set_has(quote->others, line->node)) &&
            (ends_like(line->text, quote->text) || ends_like(quote->text, line->text)))
            return line;
    }

    self->line[self->count] = (struct shown_line){ .node = quote->node,
                                                   .others = quote->others,
                                                   .at_us = quote->first_us,
                                                   .count = quote->count,
                                                   .text = quote->text,
                                                   .advice = "" };
    return &self->line[self->count++];
}

/* Returns true if only the user's service or application has failed, on a cluster with a leader. */
static bool is_cluster_fine(const struct finished_run *run) {
    const struct system_state *state = run->private_state;
    const bool is_by_app =
        run->violated == PROPERTY_APPLICATION || run->violated == PROPERTY_AT_MOST_ONCE ||
        run->violated == PROPERTY_AT_LEAST_ONCE ||
        (run->violated == PROPERTY_COUNT && state->app.condition == APP_NO_BASELINE);
    return !state->failure.was_leaderless &&
           (state->has_store || (state->app.is_present && is_by_app));
}

static void set_advice(const struct system_state *state, struct line_advice advice,
                       struct shown_line *line) {
    line->advice = advice.text;
    line->advice_bytes =
        (int)(server_settings_have(&state->settings, advice.unless) ? advice.general_bytes
                                                                    : strlen(advice.text));
}

static void add_quote(const struct finished_run *run, const struct log_quote *quote,
                      struct shown_lines *self) {
    struct shown_line *line = find_or_add_line(self, quote);
    line->problem = quote->problem;
    line->is_step_down_reason = quote == &self->quotes.step_down;
    if (failure_report_lacks_majority(run))
        return;

    if (self->matcher == NULL)
        self->matcher = line_matcher_open("");
    set_advice(run->private_state, line_matcher_advice(self->matcher, quote->rules, quote->problem),
               line);
}

/* Collects why the leader stepped down and all exits, then fills the remaining slots with log
 * lines. */
static void collect_problems(const struct finished_run *run, struct shown_lines *self) {
    const struct system_state *state = run->private_state;
    const bool is_startup = self->quotes.phase == QUOTES_STARTUP;
    const bool quotes_logs = is_startup || !is_cluster_fine(run);

    /* A failed startup produces no event. */
    if (is_startup)
        log_quotes_mark_failed(&self->quotes);
    if (quotes_logs && self->quotes.step_down.count > 0)
        add_quote(run, &self->quotes.step_down, self);

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        const struct quoted_exit *exit = &self->quotes.exit[node];
        if (exit->count > 0)
            self->line[self->count++] =
                (struct shown_line){ node,        SET_EMPTY, exit->at_us, exit->count, exit,
                                     exit->error, "",        "",          0,           false };
    }
    if (!quotes_logs)
        return;

    /* The lines that hint at other causes of lost writes are routine after a blackout. */
    const bool is_blackout = state->failure.was_all_down && state->power.largest.lost_bytes > 0 &&
                             !state->failure.had_empty_leader;
    const bool has_lost = state->writes.lost > (uint64_t)system_setup(run->header)->max_lost.count;
    const struct log_quote *quotes[QUOTES_SHOWN_MAX];
    const int count = log_quotes_select(&self->quotes, QUOTES_SHOWN_MAX - self->count,
                                        has_lost && !is_blackout, quotes);
    for (int i = 0; i < count; i++)
        add_quote(run, quotes[i], self);
}

/* Adds the last line of an instance, or names the instance at an equal line of another. */
static void add_last_line(struct shown_lines *self, uint8_t node, const struct last_line *last) {
    for (struct shown_line *line = self->line; line < self->line + self->count; line++) {
        if (text_equal(line->text, last->text)) {
            line->others = set_without(set_with(line->others, node), line->node);
            return;
        }
    }

    self->line[self->count++] =
        (struct shown_line){ node, SET_EMPTY, last->at_us, 1, NULL, last->text, "", "", 0, false };
}

/* The caller must close self->matcher. */
static void collect_lines(const struct finished_run *run, struct shown_lines *self) {
    const struct system_state *state = run->private_state;
    *self = (struct shown_lines){ .quotes = state->quotes };
    if (run->exit_code == EXIT_VIOLATED || run->exit_code == EXIT_INCONCLUSIVE)
        collect_problems(run, self);

    const bool has_failed = run->exit_code == EXIT_VIOLATED ||
                            (run->exit_code == EXIT_INCONCLUSIVE && state->quotes.has_failed);

    /* The newest lines come first, since a survey shows only the first few. */
    for (int i = LAST_LINES_MAX - 1; i >= 0 && has_failed; i--) {
        for (uint8_t node = 0; node < NODES_MAX; node++) {
            if (self->quotes.last_line[node][i].text[0] != '\0')
                add_last_line(self, node, &self->quotes.last_line[node][i]);
        }
    }
}

static void describe_line(const struct shown_line *line, struct text *out) {
    text_appendf(out, "%s %s: ", node_name(line->node), short_seconds(line->at_us).data);
    if (line->exit != NULL)
        text_appendf(out, "exited with status %u%s", line->exit->status,
                     line->text[0] != '\0' ? ": " : "");
    text_appendf(out, "%s", line->text);

    const bool repeats = line->count > 1, has_others = !set_is_empty(line->others);
    if (repeats)
        text_appendf(out, " (%s times%s", short_count(line->count).data, has_others ? "; " : ")");
    if (has_others)
        text_appendf(out, "%salso on %s)", repeats ? "" : " (", short_names(line->others).data);
    text_append_char(out, '\n');
}

void quote_report_describe(const struct finished_run *run, struct text *quotes,
                           struct text *advice) {
    struct shown_lines shown;
    collect_lines(run, &shown);
    for (int i = 0; i < shown.count; i++) {
        describe_line(&shown.line[i], quotes);
        text_appendf(advice, "%.*s\n", shown.line[i].advice_bytes, shown.line[i].advice);
    }
    line_matcher_close(shown.matcher);
}

static void write_line(const struct shown_line *line, struct writer *out) {
    writer_begin(out, NULL, '{');
    writer_put(out, "node", node_name(line->node));
    writer_put(out, "t_us", line->at_us);
    writer_put(out, "line", line->text);
    writer_put(out, "count", line->count);
    if (!set_is_empty(line->others))
        writer_put(out, "also_on", short_letters(line->others).data);
    if (line->exit != NULL)
        writer_put(out, "exit_status", line->exit->status);
    if (line->is_step_down_reason)
        writer_bool(out, "step_down_reason", true);
    if (line->problem[0] != '\0') {
        writer_put(out, "problem", line->problem);
        writer_put(out, "advice", text_temp("%.*s", line->advice_bytes, line->advice));
    }
    writer_end(out);
}

void quote_report_write_json(const struct finished_run *run, struct writer *out) {
    struct shown_lines shown;
    collect_lines(run, &shown);
    if (shown.count > 0) {
        writer_begin(out, "log_lines", '[');
        for (int i = 0; i < shown.count; i++)
            write_line(&shown.line[i], out);
        writer_end(out);
    }

    line_matcher_close(shown.matcher);
}
