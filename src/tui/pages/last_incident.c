/* The story of the last incident, and the cursor in it. */
#include "tui/pages/last_incident.h"

#include "core/describe/incident.h"
#include "core/describe/view.h"
#include "tui/draw/cells.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"

struct story incident_story_of(const struct dashboard *d, const struct view *view, int64_t now_us) {
    struct story story = view->story;
    story_time(&story, view->state, now_us);
    const int count = story.count;
    story.count = 0;

    for (int i = 0; i < count; i++) {
        if (d->second == NULL || story.step[i].kind != STORY_REFUSED)
            story.step[story.count++] = story.step[i];
    }

    return story;
}

struct story incident_story(const struct dashboard *d) {
    if (d->story_cursor.picked)
        return d->story_cursor.story;
    return incident_story_of(d, d->view, d->now_us);
}

void incident_pick(struct dashboard *d, int at) {
    d->story_cursor.story = incident_story(d);
    d->story_cursor.picked = d->story_cursor.story.count > 0;
    if (d->story_cursor.picked)
        d->story_cursor.at = clamp(at, 0, d->story_cursor.story.count - 1);
    else
        answer_refuse(d, "nothing has happened yet");
}
