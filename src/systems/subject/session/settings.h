/* The settings of real systems and services. */
#pragma once

#include "core/scenario/setting.h"
#include "core/scenario/subject_settings.h"

/* These numbers require that no subject with rows of its own comes earlier in main()'s list. */
#define SETTING_STATE (SETTING_OWN + 0)
#define SETTING_CLIENT (SETTING_OWN + 1)
#define SETTING_OUTSIDE_CLIENT (SETTING_OWN + 2)
#define SETTING_LOOKUP (SETTING_OWN + 3)
#define SETTING_TIMEOUTS (SETTING_OWN + 4)
#define SETTING_FAILOVER (SETTING_OWN + 5)
#define SETTING_PATIENCE (SETTING_OWN + 6)
#define SETTING_MOVABLE_CLOCKS (SETTING_OWN + 7)
#define SETTING_SWITCHOVER_FIRST (SETTING_OWN + 8)
#define SETTING_MAX_LOST (SETTING_OWN + 9)
#define SETTING_KINDS (SETTING_OWN + 10)
#define SETTING_LEADERS (SETTING_OWN + 11)
#define SETTING_MAX_STALE (SETTING_OWN + 12)
#define SETTING_STORE (SETTING_OWN + 13)
#define SETTING_STORE_NODES (SETTING_OWN + 14)
#define SETTING_WORKS (SETTING_OWN + 15)
#define SETTING_BEGINS (SETTING_OWN + 16)
#define SETTING_ENDS (SETTING_OWN + 17)
#define SETTING_IDLE (SETTING_OWN + 18)
#define SETTING_CONFIG (SETTING_OWN + 19)
#define SETTING_APP (SETTING_OWN + 20)
#define SETTING_REQUEST (SETTING_OWN + 21)
#define SETTING_EVERY (SETTING_OWN + 22)
#define SETTING_MAX_LOST_JOBS (SETTING_OWN + 23)
#define SETTING_MAX_DUPLICATE_JOBS (SETTING_OWN + 24)
#define SETTING_JOB_TIMEOUT (SETTING_OWN + 25)

#define SETTINGS_OF_SHAPE (SETTING_BIT(KINDS) | SETTING_BIT(LEADERS))
#define SETTINGS_OF_SERVICES (SETTING_BIT(STORE) | SETTING_BIT(STORE_NODES))
#define SETTINGS_OF_APPS (SETTING_BIT(APP) | SETTING_BIT(REQUEST))
#define SETTINGS_OF_APP_JOBS                                                                       \
    (SETTING_BIT(MAX_LOST_JOBS) | SETTING_BIT(MAX_DUPLICATE_JOBS) | SETTING_BIT(JOB_TIMEOUT))
#define SETTINGS_OF_WORK                                                                           \
    (SETTING_BIT(WORKS) | SETTING_BIT(BEGINS) | SETTING_BIT(ENDS) | SETTING_BIT(IDLE) |            \
     SETTING_BIT(EVERY))

#define KINDS_NEED_SYSTEM "only a real system has nodes of other kinds (ringleader help systems)"

extern const struct subject_settings system_settings, service_settings;
