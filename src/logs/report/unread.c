/* Lists the lines about leaders and elections in logs that no rules understand, or that have no
 * time stamps.  Of the latter it also says what each line means. */
#include "logs/report/unread.h"

#include "base/calendar.h"
#include "base/error.h"
#include "base/text.h"
#include "base/time.h"
#include "io/writer.h"
#include "logs/read/fact.h"
#include "logs/read/mentions.h"
#include "logs/read/no_memory.h"
#include "logs/read/reader.h"
#include "logs/read/reader_state.h"
#include "logs/read/rules.h"
#include "logs/read/timestamp.h"
#include "logs/report/account_text.h"
#include "logs/report/reasons.h"

enum { SHOWN_AT_EACH_END = 20, SENTENCE_BYTES = 1024 };

/* Writes the time of a line, with only as much of a date and a zone as its log has. */
static void write_time(const struct mention *line, struct writer *out) {
    const struct date_state *dates = &line->input->origins.data[line->origin].dates;
    if (line->at_us == TIME_NEVER) {
        writer_literal(out, "time", "null", NULL);
        return;
    }

    struct text time = text_local(40);
    if (dates->has_days) {
        calendar_add_date(&time, line->at_us, dates->dated ? DATE_WITH_YEAR : DATE_WITHOUT_YEAR);
        text_add_char(&time, ' ');
    }

    calendar_add_time(&time, line->at_us, 3);
    text_add(&time, dates->zoned ? "Z" : "");
    writer_show(out, "time", time.data, "%s  ");
}

/* Appends what a line with a cause says, in the words of its rule. */
static void add_meaning(const struct mention *line, struct text *out) {
    struct fact fact = line->cause;
    fact.names = &line->names;
    reasons_add_sentence_of_line(&fact, line->writer, out);
}

/* Writes a sentence: in JSON under a key, and in text wrapped behind a label. */
static void write_sentence(const char *key, const char *label, const char *sentence,
                           struct writer *out) {
    struct line_writer lines = line_writer_of(out);
    if (out->json)
        writer_put(out, key, sentence);
    else
        account_text_wrap(label, sentence, ACCOUNT_TERMINAL_COLS, &lines.sink);
}

static void write_line(const struct mention *line, struct writer *out) {
    writer_new_line(out);
    writer_begin(out, NULL, '{');
    write_time(line, out);
    writer_show(out, "file", line->input->path, "%s:");
    writer_show(out, "line", (int64_t)line->line_no, "%s  ");
    writer_show(out, "node", line->writer[0] != '\0' ? line->writer : NULL, "%s  ");
    writer_show(out, "text", line->text, "%s\n");
    if (line->cause.rule != NULL) {
        struct text says = text_local(SENTENCE_BYTES);
        add_meaning(line, &says);
        write_sentence("says", "  means: ", says.data, out);
    }

    writer_end(out);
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

/* Writes what can be said of the logs as a whole. */
static void write_opening(const struct mentions *mentions, struct writer *out) {
    const struct mention *deepest = find_deepest(mentions);
    if (deepest == NULL) {
        writer_text(
            out, "ringleader has not understood these logs, and cannot say who led or what went\n"
                 "wrong. These are their lines that speak of leaders and elections, in order of\n"
                 "time where they have one. The clocks were not compared.\n\n");
        return;
    }

    writer_text(out,
                "Without time stamps, ringleader cannot say who led when, or what caused what.\n"
                "`journalctl` and `kubectl logs --timestamps` print them.\n\n");
    struct text says = text_local(SENTENCE_BYTES);
    add_meaning(deepest, &says);
    text_addf(&says, " (%s:%lu).", deepest->input->path, (unsigned long)deepest->line_no);
    write_sentence("trouble", "Trouble: ", says.data, out);
    write_sentence("advice", "General advice: ", deepest->cause.rule->cause->advice, out);
    writer_text(out, "\n");
}

enum err unread_write(struct log_reader *reader, bool all, struct writer *out,
                      struct err_info *info) {
    const struct mentions *mentions = log_reader_mentions(reader);
    if (mentions == NULL)
        return logs_no_memory(info);

    const size_t count = mentions->lines.count, shown_max = 2 * (size_t)SHOWN_AT_EACH_END;
    const size_t hidden = all || count <= shown_max ? 0 : count - shown_max;
    if (count == 0)
        return ERR_TRACE;

    writer_begin(out, NULL, '{');
    writer_put(out, "understood", (bool)false);
    writer_string(out, "reason", info->text, NULL);
    writer_put(out, "left_out", (int64_t)(mentions->total - count + hidden));
    write_opening(mentions, out);

    writer_begin(out, "mentions", '[');
    for (size_t i = 0; i < count; i++) {
        if (i == SHOWN_AT_EACH_END && hidden > 0) {
            writer_text(out, "... and %zu more, which --all shows ...\n", hidden);
            i += hidden;
        }
        write_line(&mentions->lines.data[i], out);
    }

    writer_end(out);
    if (mentions->total > count)
        writer_text(out, "\nOnly the first %zu of %lu such lines were kept: give a shorter part.\n",
                    count, (unsigned long)mentions->total);
    writer_end(out);
    return ERR_NOT_UNDERSTOOD;
}
