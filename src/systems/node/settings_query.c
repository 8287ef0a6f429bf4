/* Asks the supervisor of the first leader for the server's settings. */
#include "systems/node/settings_query.h"

#include <string.h>

#include "core/base/text.h"
#include "core/ring/ring.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "runtime/program/host.h"
#include "runtime/program/process.h"
#include "systems/node/supervisor.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/setup.h"

static const char request[] = SUPERVISOR_PREFIX "settings";

static void give_up(struct settings_query *self, struct host *host, const char *why) {
    self->is_over = true;
    ring_note(&host->sim.ring, NOTE_WARNING,
              text_temp("the settings of %s are unknown: %s", node_name(self->node), why));
}

bool settings_query_tick(struct settings_query *self, struct host *host, uint8_t leader) {
    const struct ring *ring = &host->sim.ring;
    if (self->is_over || !system_setup(&host->header)->tells_settings)
        return true;

    if (self->until_us == 0) {
        self->node = leader;
        self->until_us = ring->now_us + header_start_us(&host->header);
        (void)process_write_line(&host->node[leader].process, request, strlen(request));
    } else if (!ring_runs(ring, self->node) || ring->now_us >= self->until_us) {
        give_up(self, host, "it has not answered");
    }

    return self->is_over;
}

/* Takes "SOURCE NAME=VALUE". */
static void emit_setting(const struct settings_query *self, struct ring *ring, const char *line) {
    for (enum setting_source source = 0; source < SETTING_SOURCES; source++) {
        const char *prefix = text_temp("%s ", setting_source_words[source]);
        if (!text_starts(line, prefix) || strchr(line, '=') == NULL)
            continue;

        /* A value that is cut must not look like a whole one. */
        struct text setting = text_local(EVENT_TEXT_BYTES - sizeof "...");
        text_addf(&setting, "%s", line + strlen(prefix));

        struct event event;
        system_event_make(&event, ring->now_us, SYSTEM_EVENT_SETTING, self->node);
        system_event(&event)->setting_source = (uint8_t)source;
        text_format(event.own_text, sizeof event.own_text, "%s%s", setting.data,
                    setting.cut ? "..." : "");
        ring_emit(ring, &event);
    }
}

bool settings_query_take_line(struct settings_query *self, struct host *host, const char *line) {
    if (!text_starts(line, request))
        return false;
    if (self->is_over)
        return true;

    const char *answer = line + strlen(request);
    if (text_starts(answer, " line "))
        emit_setting(self, &host->sim.ring, answer + strlen(" line "));
    else if (text_starts(answer, " failed "))
        give_up(self, host, answer + strlen(" failed "));
    else
        self->is_over = true;
    return true;
}
