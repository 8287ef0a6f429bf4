/* Subject tables of real systems and services.  Each part is defined in the directory of the same
 * name. */
#include "systems/subject/system_subjects.h"

#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "systems/subject/checker/work_checker.h"
#include "systems/subject/checker/write_checker.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/report/service_report.h"
#include "systems/subject/report/system_report.h"
#include "systems/subject/scenario/statements.h"
#include "systems/subject/session/system_session.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/describe/system_describe.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/tui/service_tui.h"
#include "systems/subject/tui/system_tui.h"

/* Votes and leases are not observable from outside, so these properties cannot be checked. */
#define UNOBSERVABLE_PROPERTIES                                                                    \
    (PROPERTY_BIT(QUORUM_CERTIFICATE) | PROPERTY_BIT(LEASE_WITHIN_VOTES) |                         \
     PROPERTY_BIT(KNOWN_LEADER) | PROPERTY_BIT(FENCING) | PROPERTY_BIT(FIRST_ELECTION))

const struct subject subject_system = {
    .name = "system",
    .session = &system_session,
    .settings = &system_settings,
    .trace = &system_trace,
    .scenario = &system_scenario,
    .checker = &system_checker_ops,
    .describe = &system_describe,
    .tui = &system_tui,
    .report = &system_report,
    .exempt_properties = UNOBSERVABLE_PROPERTIES,
    .custom_properties = { system_properties, work_properties },
    .reports_roles = true,
    .is_polled = true,
    .has_message_types = true,
    .sends_packets = true,
    .runs_in_real_time = true,
    .runs_command = true,
    .has_startup = true,
};

const struct subject subject_service = {
    .name = "service",
    .session = &service_session,
    .settings = &service_settings,
    .trace = &service_trace,
    .scenario = &service_scenario,
    .checker = &service_checker_ops,
    .describe = &service_describe,
    .tui = &service_tui,
    .report = &service_report,
    /* Only the store has terms, and the store's election is not under test. */
    .exempt_properties =
        UNOBSERVABLE_PROPERTIES | PROPERTY_BIT(ELECTION_SAFETY) | PROPERTY_BIT(VOTE_AND_TERM),
    .custom_properties = { work_properties, service_properties },
    .reports_roles = true,
    .is_polled = true,
    .has_message_types = true,
    .sends_packets = true,
    .runs_in_real_time = true,
    .runs_command = true,
    .has_startup = true,
};
