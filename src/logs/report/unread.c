/* Lists the lines about leaders and elections in logs that no rules understand, or that have no
 * time stamps.  Of the latter it also says what each line means. */
#include "logs/report/unread.h"

#include "core/base/calendar.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "logs/read/fact.h"
#include "logs/read/mentions.h"
#include "logs/read/no_memory.h"
#include "logs/read/reader.h"
#include "logs/read/reader_state.h"
#include "logs/read/rules.h"
#include "logs/read/timestamp.h"
#include "logs/report/wording.h"
#include "report/document.h"
#include "report/terminal.h"
#include "runtime/io/writer.h"

/* The time of a line, with only as much of a date and a zone as its log has; or "". */
static struct short_text time_of(const struct mention *line) {
    const struct date_state *dates = &line->input->origins.data[line->origin].dates;
    struct short_text time;
    struct text out = text_in(time.data, sizeof time.data);
    if (line->at_us == TIME_NEVER)
        return time;

    if (dates->has_days) {
        calendar_add_date(&out, line->at_us, dates->dated ? DATE_WITH_YEAR : DATE_WITHOUT_YEAR);
        text_add_char(&out, ' ');
    }

    calendar_add_time(&out, line->at_us, 3);
    text_add(&out, dates->zoned ? "Z" : "");
    return time;
}

static struct log_phrase meaning_of(const struct mention *line) {
    return wording_trouble(&line->cause, line->writer, line->cause.names.who);
}

/* Returns the line with the deepest cause in logs without any time stamp, or NULL. */
static const struct mention *find_deepest(const struct mentions *mentions) {
    const struct mention *deepest = NULL;
    for (size_t i = 0; i < mentions->lines.count; i++) {
        const struct log_rule *rule = mentions->lines.data[i].cause.rule;
        const struct log_input *input = mentions->lines.data[i].input;
        if (rule == NULL || rule->cause->kind == CAUSE_STEP || input->unstamped < input->lines)
            continue;
        if (deepest == NULL || rule->line < deepest->cause.rule->line)
            deepest = &mentions->lines.data[i];
    }

    return deepest;
}

static void add_opening(struct document *out, const struct mention *deepest) {
    if (deepest == NULL) {
        document_add(
            out, BLOCK_PARAGRAPH,
            "ringleader has not understood these logs, and cannot say who led or what went "
            "wrong. The clocks were not compared.");
        return;
    }

    document_add(out, BLOCK_PARAGRAPH,
                 "Without time stamps, ringleader cannot say who led when. `journalctl` and "
                 "`kubectl logs --timestamps` print them.");
    document_add(out, BLOCK_PARAGRAPH, "Trouble: %s (%s:%llu).", meaning_of(deepest).data,
                 deepest->input->path, (unsigned long long)deepest->line_no);
    document_add(out, BLOCK_REMARK, "General advice: %s", deepest->cause.rule->cause->advice);
}

/* Adds the answer with `shown` of the lines, half from either end. */
static void add_answer(struct document *out, const struct mentions *mentions, size_t shown) {
    const size_t count = mentions->lines.count;
    add_opening(out, find_deepest(mentions));
    document_add(out, BLOCK_HEADING, "Lines that speak of leaders and elections");

    for (size_t i = 0; i < count; i++) {
        const struct mention *line = &mentions->lines.data[i];
        if (i == shown / 2 && shown < count) {
            document_add(out, BLOCK_ITEM, "%zu more, which -v shows", count - shown);
            i += count - shown - 1;
            continue;
        }

        document_add(out, BLOCK_ITEM, "%s%s%s:%llu%s%s: %s", time_of(line).data,
                     line->at_us != TIME_NEVER ? " " : "", line->input->path,
                     (unsigned long long)line->line_no, line->writer[0] != '\0' ? " " : "",
                     line->writer, wording_quote(line->text).data);
        if (line->cause.rule != NULL)
            document_add(out, BLOCK_REMARK, "means: %s", meaning_of(line).data);
    }

    if (mentions->total > count)
        document_add(out, BLOCK_PARAGRAPH,
                     "Only the first %zu of %llu such lines were kept: give a shorter part.", count,
                     (unsigned long long)mentions->total);
}

/* Returns false if memory runs out. */
static bool write_text(const struct mentions *mentions, bool all, FILE *file) {
    struct document answer = { 0 };
    size_t shown = all ? SIZE_MAX : ANSWER_LINES_MAX;
    do {
        document_free(&answer);
        add_answer(&answer, mentions, shown);
    } while (!all && terminal_count_lines(&answer) > ANSWER_LINES_MAX && shown-- > 0);

    const bool has_memory = !answer.lacks_memory;
    if (has_memory)
        terminal_write(&answer, file);
    document_free(&answer);
    return has_memory;
}

static void write_json(const struct mentions *mentions, const char *reason, struct writer *out) {
    writer_begin(out, NULL, '{');
    writer_put(out, "understood", (bool)false);
    writer_put(out, "reason", reason);
    writer_put(out, "left_out", mentions->total - mentions->lines.count);
    writer_begin(out, "mentions", '[');
    LIST_EACH (const struct mention, line, &mentions->lines) {
        writer_new_line(out);
        writer_begin(out, NULL, '{');
        writer_string(out, "time", line->at_us != TIME_NEVER ? time_of(line).data : NULL);
        writer_put(out, "file", line->input->path);
        writer_put(out, "line", line->line_no);
        writer_put(out, "node", line->writer[0] != '\0' ? line->writer : NULL);
        writer_put(out, "text", line->text);
        if (line->cause.rule != NULL) {
            writer_string(out, "says", meaning_of(line).data);
            writer_put(out, "advice", line->cause.rule->cause->advice);
        }

        writer_end(out);
    }

    writer_end(out);
    writer_end(out);
}

enum err unread_write(struct log_reader *reader, enum unread_form form, FILE *out,
                      struct err_info *info) {
    const struct mentions *mentions = log_reader_mentions(reader);
    if (mentions == NULL)
        return logs_no_memory(info);
    if (mentions->lines.count == 0)
        return ERR_TRACE;

    if (form == UNREAD_JSON)
        write_json(mentions, info->text, &(struct writer){ .out = out });
    else if (!write_text(mentions, form == UNREAD_ALL, out))
        return logs_no_memory(info);
    return ERR_NOT_UNDERSTOOD;
}
