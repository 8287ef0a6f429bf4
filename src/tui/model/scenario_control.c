/* Starts and stops a scenario on the running cluster. */
#include "tui/model/scenario_control.h"

#include <stdlib.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "runtime/io/builtin.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/session.h"
#include "runtime/session/setup.h"
#include "tui/model/action.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/ingest.h"
#include "tui/model/lesson.h"
#include "tui/model/touch.h"

const char *scenario_control_builtin_name(int i) {
    return i < builtin_count ? builtins[i].name : NULL;
}

bool scenario_control_check_name(struct dashboard *d, const char *name) {
    /* "-" is not allowed, because stdin is the keyboard. */
    if (*name != '\0' && !text_equal(name, "-"))
        return true;
    return status_message_error(d, "expected the name of a scenario%s, or a file",
                                if_keyboard(" (L lists them)"));
}

bool scenario_control_start(struct dashboard *d, const char *name) {
    struct diagnostics diagnostics;
    if (!action_prepare(d) || !scenario_control_check_name(d, name))
        return false;

    struct scenario *scenario = setup_load(name, &diagnostics);
    if (scenario == NULL || !session_set_scenario(d->session, scenario, &diagnostics.first_error)) {
        free(scenario);
        return status_message_error(d, "%s", diagnostics.first_error.text);
    }

    free(d->started.scenario);
    d->started.scenario = scenario;
    ENSURE(text_copy_exact(d->started.name, sizeof d->started.name, name));
    status_message_info(d, "%s started%s", scenario->settings.name, if_keyboard("; Esc stops it"));
    d->status_is_echo = true;
    ingest_events(d); /* reach the first page before the next key */
    return true;
}

void scenario_control_stop(struct dashboard *d) {
    if (!dashboard_is_running_scenario(d)) {
        status_message_error(d, "no scenario is running%s", if_keyboard("; L lists them"));
        return;
    }

    session_set_scenario(d->session, NULL, NULL);
    lesson_update(d); /* releases the clock before the next key */
    status_message_info(d, "scenario stopped; its effects remain%s",
                        if_keyboard(", and L opens it again"));
}
