/* A pass is worth only as much as its coverage, so each gap comes with the way to close it. */
#include "bench/test/test_words.h"

#include <inttypes.h>

#include "bench/explore/config.h"
#include "bench/faults/schedule.h"
#include "bench/sweep/sweep.h"
#include "bench/test/test_run.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/judge/unjudged.h"
#include "core/trace/property.h"
#include "core/trace/survives.h"

/* Those that a sweep judges in programs. */
static const enum property properties[] = { PROPERTY_S1, PROPERTY_S2, PROPERTY_S3, PROPERTY_S6,
                                            PROPERTY_L1, PROPERTY_L3, PROPERTY_N1 };

static void add_seconds(struct text *out, int64_t us) {
    text_addf(out, "%.1f s", (double)us / US_PER_S);
}

/* Adds the properties of --require that were not judged. */
static void add_required(const struct test_request *request, const struct test_result *result,
                         struct text *out) {
    const uint64_t required = request->required;
    const bool requires_all = (required >> PROPERTY_COUNT & 1) != 0;
    int count = 0;

    for (enum property property = 0; property < PROPERTY_COUNT; property++) {
        const uint64_t bit = UINT64_C(1) << property;
        if ((requires_all || (required & bit) != 0) && unjudged_any(&result->faults.unjudged, bit))
            text_addf(out, "%s%s", count++ > 0 ? ", " : ", but ", property_name(property));
    }

    text_add(out, " could not be checked (--require)");
}

void test_describe_verdict(const struct test_request *request, const struct test_result *result,
                           int exit, struct text *out) {
    if (result->has_failed) {
        text_add(out, result->failure.seen);
        return;
    }

    text_add(out, "no violation in ");
    add_seconds(out, result->took_us);
    if (result->faults.runs > 0)
        text_addf(out, " and %s random run%s",
                  short_count(result->faults.runs + result->lasting.runs).data,
                  plural(result->faults.runs + result->lasting.runs));

    if (exit >= EXIT_SIGNAL_BASE)
        text_add(out, ", but the test was interrupted");
    else if (result->faults.runs == 0)
        text_add(out, ", but no run with random faults has ended");
    else if (exit == EXIT_INCONCLUSIVE && request->required != 0)
        add_required(request, result, out);
    else if (exit != EXIT_HOLDS)
        text_add(out, ", but an error has ended the test");
}

void test_describe_finding(const struct test_result *result, struct text *out) {
    const struct sweep_failure *seed = result->sweep.described > 0 ? result->sweep.failures : NULL;
    if (result->found_by == TEST_SCENARIOS)
        text_addf(out, "by the scenario %s", result->failed_scenario);
    else if (seed != NULL && seed->faults == 0)
        text_add(out, "without any fault");
    else
        text_addf(out, "by %s%s", result->found_by == TEST_MODEL ? "the " : "",
                  test_search_info[result->found_by].name);

    text_add(out, " after ");
    add_seconds(out, result->found_us);
    if (seed == NULL)
        return;

    const char *shrunk = result->is_partly_shrunk ? "partly shrunk to " : "shrunk to ";
    text_addf(out, ": seed %" PRIu64 ", ", seed->seed);
    if (seed->faults > 0)
        text_addf(out, "%s%" PRIu64 " fault%s ", result->sweep.request.as_found ? "" : shrunk,
                  seed->faults, plural(seed->faults));
    text_addf(out, "on %" PRIu64 " nodes", seed->nodes);
}

/* ---- what was covered ---- */

/* Adds `before` and the scenarios in this state, if there are any.  Returns whether there are. */
static bool add_scenarios(const struct test_result *result, enum test_scenario_state state,
                          const char *before, struct text *out) {
    int count = 0;
    for (int i = 0; i < TEST_SCENARIO_COUNT; i++) {
        if (result->scenario[i] == state)
            text_addf(out, "%s%s", count++ > 0 ? ", " : before, test_scenarios[i]);
    }

    return count > 0;
}

/* Adds the scenarios that have not been judged.  Returns whether there are any. */
static bool describe_other_scenarios(const struct test_result *result, struct text *out) {
    const bool has_unsuited = add_scenarios(result, SCENARIO_UNSUITED, "", out);
    if (has_unsuited)
        text_add(out, " cannot be played on these nodes");
    if (result->unplayable[0] != '\0')
        text_addf(out, "; %s", result->unplayable);

    const char *before = has_unsuited ? "; the test ended before " : "the test ended before ";
    return add_scenarios(result, SCENARIO_UNPLAYED, before, out) || has_unsuited;
}

static bool describe_scenarios(const struct test_request *request, const struct test_result *result,
                               struct text *out) {
    if (add_scenarios(result, SCENARIO_PASSED, "", out))
        return true;

    const char *why = test_why_no_scenarios(request);
    if (why != NULL)
        text_add(out, why);
    else if (result->scenario[0] == SCENARIO_UNPLAYED)
        text_add(out, "the test ended before them");
    else
        (void)describe_other_scenarios(result, out);
    return false;
}

static void add_runs(const struct test_request *request, const struct sweep_counts *counts,
                     struct text *out) {
    text_addf(out, "%s run%s of %d", short_count(counts->runs).data, plural(counts->runs),
              (int)request->nodes.first);
    if (request->nodes.last > request->nodes.first)
        text_addf(out, " to %d", (int)request->nodes.last);
    text_addf(out, " nodes, from seed %" PRIu64 " on", request->seeds.first);
}

static void add_moments(const struct sweep_counts *counts, struct text *out) {
#define X(symbol, words, ...) { MOMENT_##symbol, words },
    static const struct {
        enum fault_moment moment;
        const char *words;
    } moments[] = { STEP_MOMENTS(X) };
#undef X

    text_add(out, "; aimed at ");
    for (size_t i = 0; i < COUNT_OF(moments); i++) {
        text_add_separator(out, (int)i, (int)COUNT_OF(moments), " and ");
        text_addf(out, "%s (%s)", moments[i].words,
                  short_count(counts->hits[moments[i].moment]).data);
    }
}

static bool describe_faults(const struct test_request *request, const struct test_result *result,
                            enum test_search search, struct text *out) {
    const struct sweep_counts *counts = search == TEST_LASTING ? &result->lasting : &result->faults;
    if (counts->runs > 0) {
        add_runs(request, counts, out);
        if (search == TEST_FAULTS)
            add_moments(counts, out);
        else
            text_add(out, ", in which cuts or crashes were never repaired");
        return true;
    }

    if (search == TEST_FAULTS || request->tries_lasting_faults)
        text_add(out, "the test ended before them");
    else if (request->refuses_lasting_faults)
        text_add(out, "--no-lasting leaves them out");
    else
        text_add(out, "give --recover, if a leader is due also under cuts that are never healed");
    return false;
}

static void add_model(const struct test_model *model, int nodes, struct text *out) {
    text_addf(out, "%d nodes, ", nodes);
    if (model->random_runs > 0)
        text_addf(out, "%s random runs%s", short_count(model->random_runs).data,
                  model->states > 0 ? " and " : "");
    if (model->states > 0)
        text_addf(out, "%s states", short_count(model->states).data);

    if (!model->is_complete)
        text_add(out, " (not all)");
    else
        text_add(out, model->has_clock ? " (all in which messages are punctual)"
                                       : " (all within its bounds)");
}

static bool describe_model(const struct test_request *request, const struct test_result *result,
                           struct text *out) {
    const size_t length = out->length;
    for (int nodes = 0; nodes <= EXPLORE_NODES_MAX; nodes++) {
        const struct test_model *model = &result->model[nodes];
        if (model->states + model->random_runs == 0)
            continue;

        text_add(out, out->length > length ? "; " : "");
        add_model(model, nodes, out);
    }

    if (out->length > length)
        return true;

    if (result->model_refusal[0] != '\0')
        text_add(out,
                 result->model_refusal + (text_starts(result->model_refusal, "check: ") ? 7 : 0));
    else if (request->nodes.first > EXPLORE_NODES_MAX)
        text_addf(out, "it takes at most %d nodes", EXPLORE_NODES_MAX);
    else if (result->faults.runs > 0 && !result->profile.has_memory)
        text_add(out, "report `memory`, which also makes random faults many times faster");
    else
        text_add(out, "the test ended before it");
    return false;
}

bool test_describe_search(const struct test_request *request, const struct test_result *result,
                          enum test_search search, struct text *out) {
    if (search == TEST_SCENARIOS)
        return describe_scenarios(request, result, out);
    if (search == TEST_MODEL)
        return describe_model(request, result, out);
    return describe_faults(request, result, search, out);
}

static void add_property(enum property property, struct text *out) {
    text_addf(out, "%s (%s)", property_name(property), property_info(property)->title);
}

void test_describe_checked(const struct test_result *result, struct text *out) {
    const size_t length = out->length;
    for (size_t i = 0; i < COUNT_OF(properties) && result->faults.runs > 0; i++) {
        if (result->faults.unjudged.why[properties[i]] != UNJUDGED_NOT)
            continue;

        text_add(out, out->length > length ? ", " : "");
        add_property(properties[i], out);
    }
}

/* ---- what was not ---- */

/* Adds the properties that have this reason not to be judged.  Returns whether there are any. */
static bool describe_unjudged(const struct unjudged *unjudged, enum unjudged_reason why,
                              struct text *out) {
    static const char *const fields[UNJUDGED_COUNT] = {
        [UNJUDGED_TERM] = "term", [UNJUDGED_LEASE] = "lease_ms", [UNJUDGED_LEADER] = "leader"
    };
    const size_t length = out->length;
    unjudged_describe_reason(unjudged, why, out);
    if (out->length > length && fields[why] != NULL)
        text_addf(out, "; if the election has one, report `%s`", fields[why]);
    return out->length > length;
}

/* Adds the faults that the program has not said it survives.  Returns whether there are any. */
static bool describe_unsurvived(unsigned survives, struct text *out) {
#define X(symbol, word, what) { word, what },
    static const struct {
        const char *word, *what;
    } faults[SURVIVES_COUNT] = { SURVIVABLE_FAULTS(X) };
#undef X
    const int count = SURVIVES_COUNT - __builtin_popcount(survives);
    struct text words = text_local(100);

    for (int i = 0, told = 0; i < SURVIVES_COUNT; i++) {
        if ((survives >> i & 1) != 0)
            continue;

        text_addf(&words, "%s\"%s\"", told > 0 ? "," : "", faults[i].word);
        text_add_separator(out, told++, count, " and ");
        text_add(out, faults[i].what);
    }

    if (count > 0)
        text_addf(out,
                  ": if the program is meant to survive that, add \"survives\":[%s] to `init_ok`",
                  words.data);
    return count > 0;
}

/* Adds which random faults were not reached in time.  Returns false if that needs no word. */
static bool describe_other_seeds(const struct test_request *request,
                                 const struct test_result *result, struct text *out) {
    enum { FEW_RUNS = 200 };
    const uint64_t next_seed = request->seeds.first + result->faults.runs;
    if (next_seed > request->seeds.last)
        return false;

    if (request->has_seeds)
        text_addf(out, "the test ended before the seeds %" PRIu64 "..%" PRIu64, next_seed,
                  request->seeds.last);
    else if (result->faults.runs < FEW_RUNS)
        text_add(out, "many mistakes show only after hundreds of runs, so give a longer --time");
    else
        return false;
    return true;
}

/* Adds why a search was not tried, or what it has left out.  Returns false if there is nothing. */
static bool describe_left_out(const struct test_request *request, const struct test_result *result,
                              enum test_search search, struct text *out) {
    struct text words = text_local(TEST_WORDS_BYTES);
    if (!test_describe_search(request, result, search, &words)) {
        text_add(out, words.data);
        return true;
    }

    if (search == TEST_SCENARIOS)
        return describe_other_scenarios(result, out);
    return search == TEST_FAULTS && describe_other_seeds(request, result, out);
}

/* Adds the gap of this kind, if there is one: a search, a reason not to judge, or other faults. */
static bool describe_kind_of_gap(const struct test_request *request,
                                 const struct test_result *result, int kind, struct text *out) {
    if (kind < TEST_SEARCH_COUNT) {
        text_addf(out, "%s: ", test_search_info[kind].name);
        return describe_left_out(request, result, (enum test_search)kind, out);
    }

    if (result->faults.runs == 0)
        return false;
    if (kind == TEST_SEARCH_COUNT + UNJUDGED_COUNT)
        return describe_unsurvived(result->profile.survives, out);

    const enum unjudged_reason why = (enum unjudged_reason)(kind - TEST_SEARCH_COUNT);
    return why != UNJUDGED_NOT && describe_unjudged(&result->faults.unjudged, why, out);
}

bool test_describe_gap(const struct test_request *request, const struct test_result *result,
                       int nth, struct text *out) {
    for (int kind = 0; kind <= TEST_SEARCH_COUNT + UNJUDGED_COUNT; kind++) {
        struct text gap = text_local(TEST_WORDS_BYTES);
        if (describe_kind_of_gap(request, result, kind, &gap) && nth-- == 0) {
            text_add(out, gap.data);
            return true;
        }
    }

    return false;
}
