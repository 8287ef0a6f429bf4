/* The story of the last incident, and the cursor in it. */
#include "tui/pages/incident.h"

#include "run/history.h"
#include "trace/subject.h"
#include "tui/draw/cells.h"
#include "tui/model/answer.h"
#include "tui/model/dashboard.h"
#include "view/story.h"
#include "view/view.h"

/* Returns the story of `view` as of now_us.  With two worlds, the steps about refused writes to
 * the shared resource are left out: they would be mistaken for the clients' writes shown there. */
struct story incident_story_of(const struct dashboard *d, const struct view *view, int64_t now_us) {
    struct story story = view->story;
    /* Add the steps that time alone has caused since the last event, such as a lease's end. */
    story_time(&story, view->state, now_us);
    const int count = story.count;
    story.count = 0;

    for (int i = 0; i < count; i++) {
        if (d->second == NULL || story.step[i].kind != STORY_REFUSED)
            story.step[story.count++] = story.step[i];
    }

    return story;
}

/* Returns the story of the incident that is shown in log files, including steps after the moment
 * shown.  It replays later events until another incident begins, and caches the result. */
static struct story logs_story(const struct dashboard *d) {
    enum { AHEAD_MAX = 2000 }; /* events */
    static struct moment moment;
    static struct story whole;
    static uint64_t run; /* `whole` is cached for this history, */
    static size_t end;   /* up to so many of its events */
    const struct history *history = &d->playhead->history;
    const struct story *begun = &d->view->story;
    /* The number of events up to the moment shown. */
    const size_t shown = dashboard_shown_events(d);
    if (begun->count == 0)
        return *begun;

    /* history->run is unique to each history, and an incident is known by its first event. */
    const bool is_cached =
        run == history->run && whole.step[0].first == begun->step[0].first && shown <= end;
    if (is_cached)
        return whole;

    run = history->run;
    whole = *begun;
    for (end = shown; end < history->count && end < shown + AHEAD_MAX; end++) {
        /* The story after event `end`; `moment` lets history_view() go on from its last call. */
        const struct story *later = &history_view(history, &moment, end + 1)->story;
        if (later->step[0].first != begun->step[0].first)
            break;
        if (later->count == STORY_STEPS_MAX)
            break; /* earlier steps would be dropped */
        whole = *later;
    }

    return whole;
}

/* Returns the story to show.  While the user has picked a step it is the story as it was when
 * picked, which would otherwise shrink on going back in time. */
struct story incident_story(const struct dashboard *d) {
    if (d->story_cursor.picked)
        return d->story_cursor.story;
    /* has_log_events: the run was reconstructed from log files. */
    return subject_info[d->view->header.subject].has_log_events
               ? logs_story(d)
               : incident_story_of(d, d->view, d->now_us);
}

/* Returns the index of the step to draw in `row` of `rows`.  Row 0 always has the first step.
 * The others have the newest steps, or begin at step `picked` (-1: none) if that would be
 * scrolled out. */
int incident_step_in_row(const struct story *story, int picked, int rows, int row) {
    /* The step for row 1: the newest steps fill the rows - 1 rows below the first. */
    int first = story->count > rows ? story->count - rows + 1 : 1;
    if (picked > 0 && picked < first)
        first = picked;
    return row == 0 ? 0 : first + row - 1;
}

/* Puts the cursor on step `at` of the story, or on the nearest one; tells the user if it is
 * empty. */
void incident_pick(struct dashboard *d, int at) {
    d->story_cursor.story = incident_story(d);
    d->story_cursor.picked = d->story_cursor.story.count > 0;
    if (d->story_cursor.picked)
        d->story_cursor.at = clamp(at, 0, d->story_cursor.story.count - 1);
    else
        answer_refuse(d, "nothing has happened yet");
}
