/* The last incident and its selected step. */
#include "tui/pages/last_incident.h"

#include "core/describe/incident.h"
#include "core/describe/view.h"
#include "tui/draw/cells.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"

struct incident last_incident_of_view(const struct dashboard *d, const struct view *view,
                                      int64_t now_us) {
    struct incident incident = view->incident;
    incident_handle_time(&incident, view->state, now_us);
    const int count = incident.count;
    incident.count = 0;

    for (int i = 0; i < count; i++) {
        if (d->comparison == NULL || incident.steps[i].kind != INCIDENT_WRITE_REFUSED)
            incident.steps[incident.count++] = incident.steps[i];
    }

    return incident;
}

struct incident last_incident_shown(const struct dashboard *d) {
    if (d->incident_cursor.is_selected)
        return d->incident_cursor.incident;
    return last_incident_of_view(d, d->view, d->now_us);
}

void last_incident_select_step(struct dashboard *d, int index) {
    d->incident_cursor.incident = last_incident_shown(d);
    d->incident_cursor.is_selected = d->incident_cursor.incident.count > 0;
    if (d->incident_cursor.is_selected)
        d->incident_cursor.step = clamp(index, 0, d->incident_cursor.incident.count - 1);
    else
        status_message_error(d, "nothing has happened yet");
}
