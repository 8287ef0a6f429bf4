/* The ring election of election/ as a subject, and as the base of others. */
#pragma once

#include "core/judge/judge_election.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"

extern const struct subject subject_builtin;
extern const struct subject_session builtin_session;
extern const struct subject_scenario builtin_scenario;

/* The members of a struct subject whose nodes run this election. */
#define RUNS_BUILTIN_ELECTION                                                                      \
    .session = &builtin_session, .scenario = &builtin_scenario, .judge = &election_judge,          \
    .exempt_properties = PROPERTY_BIT(N1), .has_known_rules = true, .has_known_quorum = true,      \
    .has_vote_timeout = true
