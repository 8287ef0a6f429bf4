/* Notes what the user does as the lines of --do, from which a link can repeat the run:
 *
 * "1.2s kill A; 3s heal A B; 9s back 2.5s; kill B"
 *
 * The second world is another run that is shown beside the first.  A detour is a branch on which
 * the reader of a lesson does something that the lesson did not ask for.
 *
 * In d->actions, `text` (stored in `bytes`) holds the lines, `world` is the second world with
 * which the run began, and `looked` says that a line may have changed the page or the second
 * world.  d->second is NULL with one world; its `over` has the settings in which it differs.
 * d->present_us is the time that the cluster has reached; d->now_us and d->view are the time and
 * the cluster that the screen shows, which may be past.  history_until() is the number of events
 * up to and including a time.  Readers fail with reader_fail(), which returns false. */
#include "tui/model/actions.h"

#include "base/reader.h"
#include "base/text.h"
#include "base/time.h"
#include "run/history.h"
#include "scenario/scenario.h"
#include "scenario/setting.h"
#include "tui/model/dashboard.h"

/* ---- lines ------------------------------------------------------------------------------ */

struct short_text actions_time(int64_t t_us) {
    return short_format("%ss", short_decimal(t_us, US_PER_S).data);
}

/* Writes the moment at t_us after `count` events of the run: "2.5s" if all events of that time
 * have happened, or "2.5s -3" if the last three of them have not. */
static struct short_text moment(const struct dashboard *d, int64_t t_us, size_t count) {
    const size_t all = history_until(&d->playhead->history, t_us);
    if (count >= all)
        return actions_time(t_us);
    return short_format("%s -%zu", actions_time(t_us).data, all - count);
}

/* Appends a line to *out, behind a semicolon and with its own semicolons escaped.  If *out ends
 * with a blank, it ends with a time, to which the line belongs: then no separator is added. */
void actions_add(struct text *out, const char *line) {
    const int last = out->length > 0 ? out->data[out->length - 1] : ' ';
    if (last != ' ')
        text_add(out, last == '\\' ? " ; " : "; "); /* a backslash must not escape the separator */

    for (; *line != '\0'; line++) {
        if (*line == ';')
            text_add_char(out, '\\');
        text_add_char(out, *line);
    }
}

/* Appends the present time and, if the past is shown, the `back` line that goes there. */
void actions_add_now(const struct dashboard *d, struct text *out) {
    actions_add(out, text_temp("%s ", actions_time(d->present_us).data));
    if (d->playhead->past)
        text_addf(out, "back %s", moment(d, d->now_us, dashboard_shown_events(d)).data);
}

/* Appends the settings that are given in `over`, separated by commas as --beside takes them. */
static void add_settings(struct text *out, const struct settings *over) {
    const size_t begin = out->length;
    /* The loop skips SETTING_PROGRAM at its own index, and takes it in one extra round at the
     * end. */
    for (unsigned i = 0; i <= SETTING_COUNT; i++) { /* a program comes last: it takes the rest */
        const enum setting setting = i < SETTING_COUNT ? (enum setting)i : SETTING_PROGRAM;
        if (i == SETTING_PROGRAM || !settings_have(over, setting))
            continue;
        if (out->length > begin)
            text_add(out, ", ");
        setting_print(over, setting, out);
    }
}

/* Appends a `beside` line that restores the second world as it is now.  It is left out if
 * playing the lines is sure to end with that world anyway. */
void actions_add_world(const struct dashboard *d, struct text *out) {
    /* Branch 0 is the original run.  beside_line is the line of its scenario's `beside`, or 0. */
    const struct scenario *scenario = d->branches.branch[0].session->scenario;
    struct text world = text_local(BESIDE_BYTES);
    if (d->second != NULL)
        add_settings(&world, &d->second->over);

    /* The scenario opens a second world by itself, but the user has closed that. */
    const bool closed = scenario != NULL && scenario->beside_line > 0 && world.length == 0;
    if (closed || d->actions.looked || !text_equal(world.data, d->actions.world))
        actions_add(out, text_temp("beside %s", world.length > 0 ? world.data : "off"));
}

/* ---- noting ----------------------------------------------------------------------------- */

/* Starts an empty list, and remembers the second world with which the run begins. */
void actions_begin(struct dashboard *d) {
    struct text world = text_in(d->actions.world, sizeof d->actions.world);
    d->actions.text = text_in(d->actions.bytes, sizeof d->actions.bytes);
    if (d->second != NULL)
        add_settings(&world, &d->second->over);
}

/* Notes a line at the moment that is shown.  Outside a detour it also remembers where the list
 * ended, so that a detour that begins with this line can be taken out again. */
void actions_note(struct dashboard *d, const char *line) {
    /* detour.branches is 0 outside a detour. */
    if (d->lesson.detour.branches == 0)
        d->actions.before_detour = d->actions.text.length;
    actions_add_now(d, &d->actions.text);
    actions_add(&d->actions.text, line);
}

/* Notes which page and which second world are shown, because a lesson is about to take them as
 * the screen that it expects.  If neither needs a line, the time that was noted is removed
 * again. */
void actions_note_look(struct dashboard *d) {
    struct text *text = &d->actions.text, chosen = text_local(BESIDE_BYTES);
    const size_t before = text->length;
    /* An empty line notes only the moment. */
    actions_note(d, "");
    const size_t timed = text->length;

    /* Once `looked` is set, even the home page must be named. */
    if (!dashboard_is_home(d) || d->actions.looked)
        actions_add(text, text_temp("view %s", d->page_name));
    if (d->second == NULL)
        add_settings(&chosen, &d->next->second); /* which `W` would open */
    if (chosen.length > 0)
        actions_add(text, text_temp("beside %s", chosen.data));

    /* Set `looked` before actions_add_world(), which reads it: after the lines above it must
     * restore the second world as it is now. */
    d->actions.looked |= text->length > timed;
    actions_add_world(d, text);
    if (text->length > timed)
        d->actions.looked = true;
    else
        actions_truncate(d, before);
}

void actions_truncate(struct dashboard *d, size_t length) {
    d->actions.text.length = length;
    d->actions.bytes[length] = '\0';
}

/* ---- moments ---------------------------------------------------------------------------- */

/* Appends the moment just after the event of this number, unless the history has dropped it. */
void actions_add_event(const struct dashboard *d, size_t number, struct text *out) {
    if (history_has(&d->playhead->history, number))
        text_addf(out, " %s", moment(d, dashboard_event(d, number).t_us, number + 1).data);
}

/* Reads a moment such as "2.5s" or "2.5s -3" up to the end of the line.  Stores its time, and
 * how many events of the run have happened by then.  Returns false if the reader has failed. */
bool actions_read_moment(const struct dashboard *d, struct reader *in, int64_t *t_us,
                         size_t *count) {
    const struct history *history = &d->playhead->history;
    int64_t less = 0;
    if (!reader_duration(in, t_us))
        return reader_fail(in);
    if (*t_us > d->present_us)
        return reader_fail_with(in, "that time has not come yet");
    /* history_from_us() is the oldest time that the history still has. */
    if (*t_us < history_from_us(history))
        return reader_fail_with(in, "that time is forgotten");

    *count = history_until(history, *t_us);
    /* `most` events happened at exactly t_us; no more than these can be taken off. */
    const int64_t most = (int64_t)(*count - history_until(history, *t_us - 1));
    /* "-3" is read as a negative number from -most to 0, so `less` is never positive. */
    if (reader_starts(in, "-") && !reader_int(in, "a number of events", -most, 0, &less))
        return reader_fail_with(in, "fewer events happened at that time");

    *count -= (size_t)-less;
    /* It fails if anything else follows on the line. */
    return reader_end(in);
}

/* Reads a moment, and stores the number of the last event before it.  Returns false if the
 * reader has failed. */
bool actions_read_event(const struct dashboard *d, struct reader *in, size_t *number) {
    int64_t t_us;
    size_t count = 0;
    if (!actions_read_moment(d, in, &t_us, &count))
        return false;
    /* Events are numbered from 0.  With no event before the moment, this wraps round to
     * SIZE_MAX, which no history has. */
    *number = count - 1;
    return true;
}
