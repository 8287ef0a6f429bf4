/* Parses the model checker's settings.  A setting that does not apply to the chosen model is
 * rejected, never ignored. */
#include "cli/full/model_options.h"

#include <sched.h>
#include <unistd.h>

#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/search.h"
#include "harness/test_suite/search_model.h"
#include "cli/parse.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/time.h"
#include "core/trace/property.h"
#include "runtime/session/diagnostics.h"

enum { FIRST_PASS_STATES = 50000 }; /* program states; takes about 0.1 s */
enum { BASE_BYTES = 6 << 20 };      /* resident memory outside the search */
#define STATES_MAX (UINT32_MAX / 2)

#define SETTING_FOR(nodes, name, argument, help, ...)                                              \
    { name,                                                                                        \
      argument,                                                                                    \
      help,                                                                                        \
      .is_setting = true,                                                                          \
      .listing = TOPIC(MODEL),                                                                     \
      .needs = NEEDS(MODEL) | (nodes),                                                             \
      .type = __VA_ARGS__ }
#define SETTING(...) SETTING_FOR(0, __VA_ARGS__)

/* Faults that only the model of the built-in election has. */
enum { ELECTION_BOUNDS = 1 << BOUND_PAUSES | 1 << BOUND_PARTITIONS | 1 << BOUND_CUTS };

const struct option_row model_options[] = {
/* clang-format off */
#define X(symbol, name, count, help) \
    SETTING_FOR((ELECTION_BOUNDS >> BOUND_##symbol & 1) != 0 ? NEEDS(ELECTION) : 0, \
            name, "K", help, TAKES_NUMBER, .max = BOUND_MAX, .default_value = #count, \
            .program_default = BOUND_##symbol == BOUND_DUPLICATES ? "1" : NULL),
    BOUNDS(X)
#undef X
    SETTING_FOR(NEEDS(PROGRAM),
            "sends", "K", "maximum number of --send messages sent",
            TAKES_NUMBER, .max = BOUND_MAX, .default_value = "3",
            .requires_one_of = WORD_LIST("send")),
    SETTING("terms", "T",
            "maximum term spread; for programs, the highest term (default: the term after each "
            "node has been a candidate " STRINGIFY(ELECTIONS_PER_NODE) " times)",
            TAKES_NUMBER, .min = 1, .max = EXPLORE_TERMS_MAX),
    SETTING("channel", "K", "maximum queued messages for a paused node or on a program's link",
            TAKES_NUMBER, .min = 1, .max = QUEUE_CAPACITY_MAX, .default_value = "2"),
    SETTING_FOR(NEEDS(ELECTION),
            "hop-ticks", "K", "hop delay in ticks", TAKES_NUMBER, .max = DELAY_TICKS_MAX),
    SETTING_FOR(NEEDS(ELECTION),
            "lease-ticks", "K", "lease length in ticks", TAKES_NUMBER, .min = 1, .max = 50),
    SETTING_FOR(NEEDS(ELECTION),
            "clocks", "exact|drift", "with drift, each clock is 20% fast or slow",
            TAKES_CHOICE, .choices = WORD_LIST("exact", "drift"), .default_value = "exact"),
    SETTING_FOR(NEEDS(ELECTION),
            "start", "boot|any", "start from boot, or from arbitrary local states",
            TAKES_CHOICE, .choices = WORD_LIST("boot", "any"), .default_value = "boot"),
    SETTING_FOR(NEEDS(ELECTION),
            "between-ticks", "", "faults begin and end only between two ticks", TAKES_TEXT),
    SETTING_FOR(NEEDS(ELECTION),
            "liveness", "", "require a leader once the faults stop", TAKES_TEXT),
    SETTING("property", "P", "check only this property (repeatable)", TAKES_PROPERTIES,
            .choices = WORD_LIST("election-safety", "single-leader", "vote-and-term",
                               "quorum-certificate", "lease-within-votes", "known-leader",
                               "fencing", "recovery")),
    SETTING("reduction", "yes|no", "state reduction; `no` is slower, with the same verdict",
            TAKES_CHOICE, .choices = WORD_LIST("yes", "no")),
    SETTING("states", "MAX", "stop after this many states",
            TAKES_NUMBER, .min = 1, .max = STATES_MAX),
    SETTING("memory", "SIZE", "memory limit", TAKES_BYTES, .default_value = "4G"),
    {},
    /* clang-format on */
};

static uint8_t small_number(const struct options *options, const char *name) {
    return (uint8_t)options_value(options, name).number;
}

/* Returns --jobs, or else the number of cores, capped at SEARCH_JOBS_MAX. */
static int read_jobs(const struct options *options) {
    long cores = sysconf(_SC_NPROCESSORS_ONLN);
#ifdef CPU_COUNT
    cpu_set_t allowed; /* Slurm, cpusets or taskset may restrict the CPUs */
    if (sched_getaffinity(0, sizeof allowed, &allowed) == 0)
        cores = CPU_COUNT(&allowed);
#endif
    const uint64_t jobs = options_number(options, "jobs", cores < 1 ? 1 : (uint64_t)cores);
    return jobs > SEARCH_JOBS_MAX ? SEARCH_JOBS_MAX : (int)jobs;
}

static struct search_limits read_limits(const struct options *options) {
    const uint64_t all_bytes = options_value(options, "memory").bytes;
    const uint64_t bytes = all_bytes > BASE_BYTES ? all_bytes - BASE_BYTES : 0;

    return (struct search_limits){
        .jobs = read_jobs(options),
        .states_max = options_number(options, "states", STATES_MAX),
        .memory_max_bytes = bytes < SIZE_MAX / 4 ? (size_t)bytes : SIZE_MAX / 4,
    };
}

static int read_for_programs(const struct options *options, const struct test_request *test,
                             struct explore_config *out) {
    if ((options_choice_bits(options, "property", 0) & ~(uint64_t)PROGRAM_CHECK_PROPERTIES) != 0)
        return diagnostics_usage_error(
            "test: --set property: programs support only election-safety, "
            "single-leader, vote-and-term, known-leader and recovery");

    out->highest_term = (uint8_t)options_number(options, "terms", 0);
    out->uses_symmetry = !options_is(options, "reduction", "no");
    out->first_pass_states = out->uses_symmetry ? FIRST_PASS_STATES : 0;

    out->messages = test->messages;
    out->message_count = (uint8_t)test->message_count;
    out->max_injections = small_number(options, "sends");
    out->has_late_bound = options_has(options, "late");
    out->until_ms = (uint16_t)time_min((test->fault_phase_us + US_PER_MS - 1) / US_PER_MS,
                                       EXPLORE_UNTIL_MAX_MS);
    return EXIT_PASS;
}

static int read_for_election(const struct options *options, const struct test_request *test,
                             struct explore_config *out) {
    out->cluster.policy = test->spec.header.cluster.policy;
    out->cluster.broken_rules = test->spec.header.cluster.broken_rules;
    out->max_term_spread = (uint8_t)options_number(options, "terms", EXPLORE_TERMS_MAX);
    out->ticks.hop = (uint8_t)options_number(options, "hop-ticks", 0);
    out->ticks.lease = (uint8_t)options_number(options, "lease-ticks", 0);
    out->has_drift = options_is(options, "clocks", "drift");
    out->has_arbitrary_start = options_is(options, "start", "any");
    out->faults_only_between_ticks = options_has(options, "between-ticks");

    /* Always use relative terms; otherwise the state space is infinite. */
    out->reductions = options_is(options, "reduction", "no") ? 1 << REDUCE_TERMS : REDUCE_ALL;
    out->checks_liveness =
        options_has(options, "liveness") ||
        (options_choice_bits(options, "property", 0) >> PROPERTY_RECOVERY & 1) != 0;
    if (out->checks_liveness && out->cluster.policy == QUORUM_NONE)
        return diagnostics_usage_error(
            "test: --set liveness: --quorum none does not guarantee a leader");

    return EXIT_PASS;
}

int model_options_read(const struct options *options, const struct test_request *test,
                       struct model_request *out) {
    const struct number_range nodes = search_model_cluster_sizes(test);
    if (nodes.last > EXPLORE_NODES_MAX)
        return diagnostics_usage_error("test: the model checker supports at most %d nodes",
                                       EXPLORE_NODES_MAX);

    *out = (struct model_request){
        .config = { .cluster.node_count = (uint8_t)nodes.first,
                    .queue_capacity = small_number(options, "channel"),
                    .properties = (uint32_t)options_choice_bits(options, "property", UINT32_MAX) },
        .limits = read_limits(options),
        .has_term_bound = options_has(options, "terms"),
        .allows_unsafe_timers = test->settings->unsafe,
        .should_shrink = test->should_shrink,
    };
    for (int i = 0; i < BOUND_COUNT; i++) {
        out->config.bound[i] = small_number(options, bound_names[i]);
        out->has_fault_bounds |= options_has(options, bound_names[i]);
    }

    if (test->spec.header.subject->runs_command)
        return read_for_programs(options, test, &out->config);

    struct err_info info = {};
    const int code = read_for_election(options, test, &out->config);
    return code != EXIT_PASS ? code
                             : diagnostics_report(model_request_configure(out, &info), &info);
}
