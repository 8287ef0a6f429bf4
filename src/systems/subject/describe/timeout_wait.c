/* Finds the failure detector's timeout.  All values come from the settings in the trace, so they
 * reflect short timeouts, options and the user's configuration files. */
#include "systems/subject/describe/timeout_wait.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/failovers.h"
#include "core/trace/state.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/system_state.h"

/* Returns true if a fault has separated the leader from a majority that has not reacted yet. */
static bool is_waiting(const struct state *state, int64_t now_us) {
    const struct failovers *failovers = &state->availability.failovers;
    const struct node_set survivors =
        set_intersect(state_main_component(state), state_running(state));
    if (!state_is_ready(state) || failovers->fault_end_us != TIME_NEVER ||
        set_has(survivors, failovers->leader) || !state_is_majority(state, survivors))
        return false;

    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (set_has(survivors, node) && state->node[node].role != ROLE_FOLLOWER)
            return false;
    }

    /* Once the expected failover time has passed, a timeout no longer explains the wait. */
    return now_us < time_plus(failovers->fault_start_us, state->cluster.timers.vote_timeout_us);
}

/* Returns the failure detector's timeout as all running servers reported it, or 0. */
static int64_t detector_timeout_us(const struct system_state *system) {
    struct server_setting setting;
    if (system->detector.name[0] == '\0' ||
        server_settings_differ(&system->settings, system->detector.setting))
        return 0;

    for (const char *at = system->settings.lines[SOURCE_REPORTED];
         server_settings_next(&at, &setting);) {
        if (!text_equal(setting.name, system->detector.setting))
            continue;

        const char *in_ms = text_temp("%sms", setting.value);
        int64_t timeout_us;
        if (text_parse_duration(setting.value, strlen(setting.value), &timeout_us) ||
            text_parse_duration(in_ms, strlen(in_ms), &timeout_us))
            return timeout_us;
    }

    return 0;
}

/* Lists the reported settings that determine how long the detection takes. */
static bool describe_settings(const struct system_state *system, struct text *out) {
    const char *listed = text_temp(" %s ", system->detector.setting);
    for (enum setting_source source = 0; source <= SOURCE_CONFIGURED; source++) {
        struct server_setting setting;
        for (const char *at = system->settings.lines[source];
             server_settings_next(&at, &setting);) {
            if (strstr(listed, text_temp(" %s ", setting.name)) == NULL)
                continue;

            text_appendf(out, "%s%s=%s", out->length > 0 ? ", " : "the wait depends on ",
                         setting.name, setting.value);
            if (server_settings_differ(&system->settings, setting.name))
                text_appendf(out, " on %s", short_names(setting.nodes).data);
        }
    }

    return out->length > 0;
}

bool timeout_wait_describe(const struct state *state, int64_t now_us, struct text *out) {
    const struct system_state *system = system_state(state);
    const struct failovers *failovers = &state->availability.failovers;
    if (!is_waiting(state, now_us))
        return false;

    /* Any later fault or repair may have restarted the timer. */
    const int64_t timeout_us = detector_timeout_us(system);
    if (timeout_us == 0 || failovers->last_command_us > failovers->fault_start_us)
        return describe_settings(system, out);

    const int64_t left_us = time_minus(time_plus(failovers->fault_start_us, timeout_us), now_us);
    if (left_us <= 0)
        return false;

    text_appendf(out, "%s waits %s s (%s): ", system->detector.name,
                 short_decimal(timeout_us, US_PER_S).data, system->detector.setting);
    if (left_us < US_PER_S)
        text_append(out, "almost over");
    else
        text_appendf(out, "about %s left", short_whole_seconds(left_us).data);
    return true;
}
