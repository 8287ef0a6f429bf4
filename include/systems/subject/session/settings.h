/* The command-line and scenario settings that are specific to real systems and services. */
#pragma once

#include "core/scenario/setting.h"
#include "core/scenario/subject_settings.h"

/* These values of enum setting are valid only if no subject that main() registers earlier adds
 * settings. */
#define SETTING_STATE (SETTING_CUSTOM + 0)
#define SETTING_CLIENT (SETTING_CUSTOM + 1)
#define SETTING_EXTERNAL_CLIENT (SETTING_CUSTOM + 2)
#define SETTING_LOOKUP (SETTING_CUSTOM + 3)
#define SETTING_TIMEOUTS (SETTING_CUSTOM + 4)
#define SETTING_FAILOVER (SETTING_CUSTOM + 5)
#define SETTING_WAIT_TIMEOUT (SETTING_CUSTOM + 6)
#define SETTING_MOVABLE_CLOCKS (SETTING_CUSTOM + 7)
#define SETTING_SWITCHOVER_FIRST (SETTING_CUSTOM + 8)
#define SETTING_MAX_LOST (SETTING_CUSTOM + 9)
#define SETTING_KINDS (SETTING_CUSTOM + 10)
#define SETTING_LEADERS (SETTING_CUSTOM + 11)
#define SETTING_MAX_STALE (SETTING_CUSTOM + 12)
#define SETTING_STORE (SETTING_CUSTOM + 13)
#define SETTING_STORE_NODES (SETTING_CUSTOM + 14)
#define SETTING_WORKS (SETTING_CUSTOM + 15)
#define SETTING_BEGINS (SETTING_CUSTOM + 16)
#define SETTING_ENDS (SETTING_CUSTOM + 17)
#define SETTING_IDLE (SETTING_CUSTOM + 18)
#define SETTING_CONFIG (SETTING_CUSTOM + 19)
#define SETTING_APP (SETTING_CUSTOM + 20)
#define SETTING_REQUEST (SETTING_CUSTOM + 21)
#define SETTING_EVERY (SETTING_CUSTOM + 22)
#define SETTING_MAX_LOST_JOBS (SETTING_CUSTOM + 23)
#define SETTING_MAX_DUPLICATE_JOBS (SETTING_CUSTOM + 24)
#define SETTING_JOB_TIMEOUT (SETTING_CUSTOM + 25)
#define SETTING_PUBLISH (SETTING_CUSTOM + 26)
#define SETTING_HOST_PORT (SETTING_CUSTOM + 27)
#define SETTING_MOVABLE_ADDRESSES (SETTING_CUSTOM + 28)
#define SETTING_LEADER_NAME_DELAY (SETTING_CUSTOM + 29)

#define SETTINGS_OF_TOPOLOGY (SETTING_BIT(KINDS) | SETTING_BIT(LEADERS))
#define SETTINGS_OF_SERVICES (SETTING_BIT(STORE) | SETTING_BIT(STORE_NODES))
#define SETTINGS_OF_APPS (SETTING_BIT(APP) | SETTING_BIT(REQUEST))
#define SETTINGS_OF_APP_JOBS                                                                       \
    (SETTING_BIT(MAX_LOST_JOBS) | SETTING_BIT(MAX_DUPLICATE_JOBS) | SETTING_BIT(JOB_TIMEOUT))
#define SETTINGS_OF_WORK                                                                           \
    (SETTING_BIT(WORKS) | SETTING_BIT(BEGINS) | SETTING_BIT(ENDS) | SETTING_BIT(IDLE) |            \
     SETTING_BIT(EVERY))

#define KINDS_NEED_SYSTEM "only a real system has nodes of other kinds (ringleader help systems)"

extern const struct subject_settings system_settings, service_settings;
