/* The traits of each kind of subject. */
#include "trace/subject.h"

/* Traits that a row does not name are false. */
const struct subject_info subject_info[SUBJECT_COUNT] = {
    [SUBJECT_BUILTIN] = {
        .help_word = "ring",
        .has_known_rules = true,
        .has_known_quorum = true,
        .has_vote_timeout = true,
        .can_be_simulated = true,
    },
    [SUBJECT_PROGRAM] = {
        .help_word = "programs",
        .commits_by_majority = true,
        .reports_roles = true,
        .names_messages = true,
        .can_be_simulated = true,
        .runs_command = true,
        .speaks_node_protocol = true,
    },
    [SUBJECT_SYSTEM] = {
        .help_word = "system",
        .reports_roles = true,
        .is_polled = true,
        .names_messages = true,
        .sends_packets = true,
        .runs_in_real_time = true,
        .runs_command = true,
        .has_sandbox = true,
        .has_start_up = true,
    },
    [SUBJECT_SERVICE] = {
        .help_word = "service",
        .reports_roles = true,
        .is_polled = true,
        .names_messages = true,
        .sends_packets = true,
        .reports_work = true,
        .runs_in_real_time = true,
        .runs_command = true,
        .has_sandbox = true,
        .has_start_up = true,
    },
};
