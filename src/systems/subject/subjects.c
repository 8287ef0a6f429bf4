/* The tables of a real system and of a service.  Each part is made in the folder of its name. */
#include "systems/subject/subjects.h"

#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "systems/subject/checker/work_checker.h"
#include "systems/subject/checker/write_checker.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/report/service_report.h"
#include "systems/subject/report/system_report.h"
#include "systems/subject/scenario/statements.h"
#include "systems/subject/session/session.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/describe/system_describe.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/tui/service.h"
#include "systems/subject/tui/system.h"

/* From outside, too little is seen of votes and leases to judge these. */
#define UNSEEN_PROPERTIES                                                                          \
    (PROPERTY_BIT(S4) | PROPERTY_BIT(S5) | PROPERTY_BIT(S6) | PROPERTY_BIT(S8) | PROPERTY_BIT(L2))

const struct subject subject_system = {
    .name = "system",
    .session = &system_session,
    .settings = &system_settings,
    .trace = &system_trace,
    .scenario = &system_scenario,
    .judge = &system_judge,
    .tell = &system_tell,
    .tui = &system_tui,
    .report = &system_report,
    .exempt_properties = UNSEEN_PROPERTIES,
    .own_properties = { system_properties, work_properties },
    .reports_roles = true,
    .is_polled = true,
    .names_messages = true,
    .sends_packets = true,
    .runs_in_real_time = true,
    .runs_command = true,
    .has_start_up = true,
};

const struct subject subject_service = {
    .name = "service",
    .session = &service_session,
    .settings = &service_settings,
    .trace = &service_trace,
    .scenario = &service_scenario,
    .judge = &service_judge,
    .tell = &service_tell,
    .tui = &service_tui,
    .report = &service_report,
    /* Only its store has terms, and that is not under test. */
    .exempt_properties = UNSEEN_PROPERTIES | PROPERTY_BIT(S1) | PROPERTY_BIT(S3),
    .own_properties = { work_properties, service_properties },
    .reports_roles = true,
    .is_polled = true,
    .names_messages = true,
    .sends_packets = true,
    .runs_in_real_time = true,
    .runs_command = true,
    .has_start_up = true,
};
