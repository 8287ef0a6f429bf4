/* Cuts a paste into excerpts: at a heading, where the time goes back after a break, and where the
 * lines name another process.  Which excerpts are one member's is for analyse/writers.c to say. */
#include "logs/read/excerpts.h"

#include <string.h>

#include "core/base/calendar.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "logs/read/fact.h"
#include "logs/read/heading.h"
#include "logs/read/line.h"
#include "logs/read/slice.h"
#include "logs/read/timestamp.h"

enum { EXCERPTS_MAX = 40 };

/* The threads of one process may write their lines this much out of order. */
#define DISORDER_US (100 * US_PER_MS)

/* The same for the output of a command, which may hold the lines of several processes. */
#define OUTPUT_DISORDER_US (2 * US_PER_S)

/* Begins another excerpt, under the heading that was announced, if any. */
static void begin_excerpt(struct excerpts *self) {
    if (self->number == EXCERPTS_MAX)
        return;

    self->is_paste = true;
    self->number++;
    self->is_output = self->output_follows && self->announced[0] != '\0';
    memcpy(self->heading, self->announced, sizeof self->heading);
}

void excerpts_see_unstamped(struct excerpts *self, const struct log_line *line) {
    const bool has_heading = self->announced[0] != '\0';
    if ((!has_heading && !self->awaits_stamp) || line->plain.length == 0)
        return;

    /* The command has printed no log, so the lines that are introduced now may be anybody's. */
    if (!self->has_banner && heading_introduces(line->plain)) {
        self->announced[0] = '\0';
        if (self->awaits_stamp)
            begin_excerpt(self);
        self->awaits_stamp = false;
        return;
    }

    /* A log may begin with a banner, or in the middle of a stack trace. */
    if (has_heading && (self->output_follows || heading_is_output(line->plain))) {
        begin_excerpt(self);
        self->announced[0] = '\0';
        self->awaits_stamp = true;
        self->ascends = false;
    }
}

void excerpts_see_text(struct excerpts *self, const struct log_line *line) {
    if ((!self->is_paste && self->line_no > 0) || line->plain.length == 0 ||
        line->source.length + line->part.length > 0)
        return;

    struct text name = text_local(sizeof self->announced);
    const bool is_banner = heading_is_banner(line->plain);
    if (self->has_banner && !is_banner)
        return;

    /* Only lines without words, such as "...", may stand between another heading and its excerpt.
     */
    self->has_banner = is_banner;
    if (heading_name(line->plain, self->programs, &name) ||
        (line->kind == LINE_MESSAGE && strpbrk(line->plain.data, "aeiou") != NULL &&
         strchr(line->plain.data, ' ') != NULL)) {
        text_copy(self->announced, sizeof self->announced, name.data);
        self->output_follows =
            name.length > 0 && (is_banner || heading_is_command(line->plain, self->programs));
    }
}

/* The letters for a role that matter here.  A child is a part of its server. */
enum { ROLE_SENTINEL = 'X', ROLE_CHILD = 'C' };

/* What stands right before a stamp in "12:M |" or "[12] |".  What is not given is 0. */
struct process_mark {
    uint32_t pid;
    char role;
};

static struct process_mark process_mark_of(const struct log_line *line) {
    const struct process_mark none = { 0 };
    if (line->bar == SIZE_MAX || line->bar < strlen("1:M "))
        return none;

    const char *start = line->text.data, *last = start + line->bar - strlen("M ");
    const bool has_role = last[-1] == ':';
    const char *end = has_role ? last - 1 : last, *digits = end;
    while (digits > start && is_digit(digits[-1]))
        digits--;

    /* Behind other words, a number in brackets may count something else. */
    const bool is_bracketed = *start == '[' && digits == start + 1 && *end == ']';
    uint64_t pid;
    if ((!has_role && !is_bracketed) || !text_parse_uint(digits, (size_t)(end - digits), &pid))
        return none;

    return (struct process_mark){ (uint32_t)pid, has_role ? *last : '\0' };
}

static void see_process(struct excerpts *self, const struct log_line *line) {
    const struct process_mark mark = process_mark_of(line);

    /* A server that starts calls itself a child, too. */
    if (mark.pid == 0 ||
        (mark.role == ROLE_CHILD && strstr(line->text.data, " is starting") == NULL))
        return;

    self->pid = mark.pid;
    self->is_sentinel = mark.role == ROLE_SENTINEL;
}

/* Is `now` clearly earlier than `before`?  Only stamps of one kind and month are compared. */
static bool goes_back(const struct stamp *before, const struct stamp *now, int64_t disorder_us) {
    const int64_t back_us = (before->day - now->day) * US_PER_DAY + before->day_us - now->day_us;
    return now->month == before->month && now->form == before->form &&
           now->zoned == before->zoned && now->zone_s == before->zone_s &&
           back_us > disorder_us + now->grain_us;
}

void excerpts_see_stamp(struct excerpts *self, const struct log_line *line,
                        const struct stamp *stamp, uint64_t line_no) {
    const bool has_heading = self->announced[0] != '\0';
    const bool after_break = self->line_no > 0 && line_no > self->line_no + 1;
    self->has_preface |= self->line_no == 0 && line_no > 1 && !self->is_log_file;
    self->line_no = line_no;
    self->is_paste |= has_heading;

    /* An export may name only the host, on which a server and its Sentinel both run. */
    if (!self->is_paste && line->source.length > 0)
        self->is_sentinel = process_mark_of(line).role == ROLE_SENTINEL;
    if (!self->is_paste && (!self->has_preface || line_no > PASTE_LINES_MAX))
        return;

    const bool back =
        goes_back(&self->stamp, stamp, self->is_output ? OUTPUT_DISORDER_US : DISORDER_US);
    const bool is_named = line->source.length + line->part.length > 0;
    if (has_heading || (after_break && back && self->ascends && !is_named))
        begin_excerpt(self);

    /* A viewer may show the newest line first, with a break after each. */
    const bool is_same_entry = stamp != line->stamps;
    if (!is_same_entry)
        self->ascends =
            !back && self->stamp.grain_us != 0 &&
            (self->ascends || !after_break || goes_back(stamp, &self->stamp, DISORDER_US));
    self->announced[0] = '\0';
    self->awaits_stamp = false;
    self->stamp = *stamp;
    if (self->is_paste && self->heading[0] == '\0')
        see_process(self, line);
}
