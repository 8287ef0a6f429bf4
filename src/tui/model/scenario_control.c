/* The library of scenarios, and playing one of them on the running ring. */
#include "tui/model/scenario_control.h"

#include <stdlib.h>

#include "core/base/text.h"
#include "core/scenario/scenario.h"
#include "runtime/io/builtin.h"
#include "runtime/session/session.h"
#include "runtime/session/setup.h"
#include "tui/model/action.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/ingest.h"
#include "tui/model/lesson.h"

const char *library_name(int i) {
    return i < builtin_count ? builtins[i].name : NULL;
}

bool library_check_name(struct dashboard *d, const char *name) {
    /* "-" names nothing here, because stdin is the keyboard. */
    if (*name != '\0' && !text_equal(name, "-"))
        return true;
    return answer_refuse(d, "expected the name of a scenario (L lists them), or a file");
}

bool library_play(struct dashboard *d, const char *name) {
    struct diagnostics wrong;
    if (!act_prepare(d) || !library_check_name(d, name))
        return false;

    struct scenario *scenario = setup_load(name, &wrong);
    if (scenario == NULL || !session_play(d->session, scenario, &wrong.first)) {
        free(scenario);
        return answer_refuse(d, "%s", wrong.first.text);
    }

    free(d->played.scenario);
    d->played.scenario = scenario;
    text_copy(d->played.name, sizeof d->played.name, name);
    answer_with(d, "%s begins; Esc ends it", scenario->header.name);
    d->answer_echo = true;
    intake_events(d); /* the next key must find its first page */
    return true;
}

void library_stop(struct dashboard *d) {
    if (!dashboard_plays_scenario(d)) {
        answer_refuse(d, "no scenario is playing; L lists them");
        return;
    }

    session_play(d->session, NULL, NULL);
    lesson_follow(d); /* releases the clock before the next key */
    answer_with(d, "scenario stopped; what it did stays, and L opens it again");
}
