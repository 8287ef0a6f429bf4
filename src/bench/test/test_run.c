/* The order goes by what finds most for its time.  A few seeds show what the program is like.
 * One scenario follows at once, since its failure is the easiest to understand.  Random faults get
 * about two thirds of the time.  The model checker finds other mistakes than they do, and most of
 * those in its first seconds. */
#include "bench/test/test_run.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "bench/explore/config.h"
#include "bench/sweep/sweep.h"
#include "bench/sweep/sweep_story.h"
#include "bench/test/searcher.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/tell/words.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/print.h"
#include "runtime/session/programs.h"
#include "runtime/session/setup.h"
#include "runtime/threads/sys.h"

#define X(symbol, key, name) { key, name },
const struct test_search_info test_search_info[TEST_SEARCH_COUNT] = { TEST_SEARCHES(X) };
#undef X

const char *const test_scenarios[TEST_SCENARIO_COUNT] = {
    "leader-dies",   "all-die-and-return", "leader-in-minority",
    "flapping-node", "lossy-ring",         "everyone-restarts",
};

enum {
    USUAL_NODES = 3,
    FIRST_SEEDS = 8,
    SEEDS_LEAST = 120, /* of a later round, each of which has twice as many as the one before */
    SEEDS_MOST = 15360,
    SEEDS_FOR_LASTING = 2,    /* one run with lasting faults for so many others */
    COST_WITHOUT_MEMORY = 15, /* such a program is started anew for each life, in longer runs */
    STATES_LEAST = 100000,
    STATES_GROWTH = 4,
    STATES_MOST = 25600000,
};

#define PROGRESS_EVERY_US (200 * US_PER_MS)

struct tester {
    const struct test_request *request;
    struct test_result *result;
    struct search_context context;
    int exit; /* EXIT_HOLDS, or that of an error */

    size_t next_scenario;
    uint8_t model_nodes; /* of the next check; 0: there is none */
    uint64_t model_states;

    enum test_search search; /* that is going on */
    bool has_failed_before_signal;
    int64_t began_us, shown_us;
    bool shows_progress;
};

static bool goes_on(const struct tester *self) {
    return self->exit == EXIT_HOLDS && !self->result->has_failed && !signals_interrupt();
}

/* ---- progress ---- */

/* Rewrites the line of progress: "12 s of 30 s: random faults, 840 runs so far". */
static void show_progress(struct tester *self, const char *what) {
    const int64_t passed_us = clock_now_us() - self->began_us;
    self->shown_us = passed_us;
    if (self->shows_progress)
        print(stderr, "\r%d s of %s: %s\033[K", (int)(passed_us / US_PER_S),
              words_duration(self->request->limit_us).data, what);
}

static void on_seed(void *context, uint64_t runs, bool is_shrinking) {
    struct tester *self = context;
    struct test_result *result = self->result;
    runs += (self->search == TEST_LASTING ? result->lasting : result->faults).runs;

    if (is_shrinking) {
        self->has_failed_before_signal = signals_pending() == 0;
        result->found_us = clock_now_us() - self->began_us;
        signals_interrupt_after(self->request->limit_us);
        show_progress(self, "a run has failed; shrinking it");
    } else if (clock_now_us() - self->began_us >= self->shown_us + PROGRESS_EVERY_US) {
        show_progress(self, short_format("%s, %" PRIu64 " runs so far",
                                         test_search_info[self->search].name, runs)
                                .data);
    }
}

/* ---- one search ---- */

/* Prepares a search.  If it has a `name`, --trace or else --out gets its trace. */
static void begin_search(struct tester *self, enum test_search search, const char *name) {
    struct test_result *result = self->result;
    const char *folder = self->request->out_folder;
    const char *file = self->request->trace;
    self->search = search;
    self->context.trace = NULL;
    show_progress(self, test_search_info[search].name);

    if (file != NULL && name != NULL)
        self->context.trace = text_format(result->trace, sizeof result->trace, "%s", file);
    else if (folder != NULL && name != NULL)
        self->context.trace =
            text_format(result->trace, sizeof result->trace, "%s/%s.jsonl", folder, name);
}

/* Takes what a search has left in result->failure. */
static void end_search(struct tester *self, int code) {
    struct test_result *result = self->result;
    self->exit = code;
    result->found_by = self->search;
    result->is_partly_shrunk = signals_interrupt();

    /* A signal may have reached the programs, too, and then it is no mistake that they end. */
    result->has_failed =
        result->failure.fails && (signals_pending() == 0 || self->has_failed_before_signal);

    if (!result->has_failed)
        result->trace[0] = '\0';
    else if (result->found_us == 0)
        result->found_us = clock_now_us() - self->began_us;
}

/* Takes back the trace and the story of a search whose failure is none of the program. */
static void forget_failure(struct tester *self) {
    if (self->context.story != NULL)
        rewind(self->context.story);
    if (self->context.trace != NULL)
        (void)unlink(self->context.trace);
}

/* ---- the built-in scenarios ---- */

/* Returns the number of nodes for a scenario, or 0 if none that was asked for suits it.  Each needs
 * a majority to be left when a node is lost. */
static int nodes_for(const struct tester *self, const struct scenario *scenario) {
    const struct number_range asked = self->request->nodes;
    uint64_t nodes = asked.first > USUAL_NODES ? asked.first : USUAL_NODES;
    if (settings_have(&scenario->header, SETTING_NODES))
        nodes = scenario->header.nodes;
    return nodes >= asked.first && nodes <= asked.last ? (int)nodes : 0;
}

/* Replaces the time limits of a scenario's expectations. */
static void set_limits(struct scenario *scenario, int64_t limit_us) {
    for (int i = 0; i < scenario->count; i++) {
        struct statement *statement = &scenario->line[i].statement;
        if (statement->kind == STATEMENT_EXPECT && statement->condition.has_within)
            statement->condition.span = (struct duration){ limit_us, DURATION_US };
    }
}

static int64_t recover_us(const struct tester *self) {
    return self->result->sweep.request.programs.recover_us;
}

/* Adds to an expectation that was not met that its limit is not to blame. */
static void add_recover(const struct tester *self, struct search_verdict *failure) {
    const struct search_verdict found = *failure;
    text_format(failure->seen, sizeof failure->seen, "%s; it also fails with the %s of --recover",
                found.seen, words_duration(recover_us(self)).data);
}

/* Plays a scenario as it is written, as the command that repeats it will.  That is done only after
 * a failure, so that a test which passes leaves the trace of an earlier one alone. */
static enum test_scenario_state confirm_failure(struct tester *self, const char *words,
                                                const struct scenario *scenario, const char *name) {
    struct search_verdict *failure = &self->result->failure;
    const bool was_late = failure->is_late;
    begin_search(self, TEST_SCENARIOS, name);
    const int code =
        self->request->searcher->scenario(&self->context, words, scenario, name, failure);

    /* A limit that only the scenario has set must not pass for the mistake. */
    const bool is_same = failure->is_late == was_late && !failure->is_unplayable;
    const enum test_scenario_state state = !failure->fails ? SCENARIO_PASSED
                                           : is_same       ? SCENARIO_FAILED
                                                           : SCENARIO_UNSUITED;
    failure->fails = state == SCENARIO_FAILED;
    if (!failure->fails)
        forget_failure(self);
    else if (failure->is_late && failure->unexpected)
        add_recover(self, failure);

    self->result->failed_scenario = name;
    end_search(self, code);
    return state;
}

/* Plays a scenario with --recover for its time limits, since nobody has asked for its own. */
static enum test_scenario_state play_scenario(struct tester *self, const char *name,
                                              const struct scenario *scenario) {
    struct search_verdict *verdict = &self->result->failure;
    const int nodes = nodes_for(self, scenario);
    if (nodes == 0)
        return SCENARIO_UNSUITED;

    struct text words = text_local(100);
    text_addf(&words, "run --engine sim --seed %" PRIu64 " -n %d", self->request->seeds.first,
              nodes);

    struct scenario *patient = malloc(sizeof *patient);
    if (patient == NULL) {
        self->exit = exit_code_report(ERR_NO_MEMORY, NULL);
        return SCENARIO_UNPLAYED;
    }

    *patient = *scenario;
    set_limits(patient, recover_us(self));

    begin_search(self, TEST_SCENARIOS, NULL);
    struct search_context untold = self->context;
    untold.story = NULL;
    self->exit = self->request->searcher->scenario(&untold, words.data, patient, name, verdict);
    free(patient);

    if (!goes_on(self) && !verdict->holds)
        return SCENARIO_UNPLAYED;
    if (verdict->fails && !verdict->is_unplayable)
        return confirm_failure(self, words.data, scenario, name);
    if (verdict->is_unplayable && self->result->unplayable[0] == '\0')
        text_format(self->result->unplayable, sizeof self->result->unplayable, "with %d nodes, %s",
                    nodes, verdict->seen);
    return verdict->holds ? SCENARIO_PASSED : SCENARIO_UNSUITED;
}

const char *test_why_no_scenarios(const struct test_request *request) {
    if (!set_is_empty(request->programs->voters))
        return "the built-in ones are for clusters in which every node votes";
    if (request->nodes.last < USUAL_NODES)
        return "the built-in ones need three nodes";
    return NULL;
}

/* Plays the scenarios up to the one with this index. */
static void try_scenarios(struct tester *self, size_t end) {
    if (test_why_no_scenarios(self->request) != NULL)
        return;

    for (; self->next_scenario < end && goes_on(self); self->next_scenario++) {
        const char *name = test_scenarios[self->next_scenario];
        struct diagnostics wrong;
        struct scenario *scenario = setup_load_builtin(name, &wrong);

        if (scenario != NULL)
            self->result->scenario[self->next_scenario] = play_scenario(self, name, scenario);
        else
            self->exit = diagnostics_print(&wrong);
        free(scenario);
    }
}

/* ---- random faults ---- */

/* Adds the results of a part of a sweep, in which the seeds have begun at the lowest that is left.
 */
static void take_seeds(struct tester *self, struct sweep_counts *counts) {
    struct test_result *result = self->result;
    const struct sweep_totals *sum = &result->sweep;
    sweep_counts_add(counts, &sum->counts);
    result->profile = sum->request.plan.profile;

    if (result->has_failed)
        text_copy(result->trace, sizeof result->trace, sum->failures->trace);
}

/* Plays the next seeds, at most so many.  Returns false if none is left after those. */
static bool try_seeds(struct tester *self, enum test_search search, uint64_t count) {
    const struct test_request *request = self->request;
    struct test_result *result = self->result;
    struct sweep_counts *counts = search == TEST_LASTING ? &result->lasting : &result->faults;
    if (counts->runs > request->seeds.last - request->seeds.first)
        return false;
    if (!goes_on(self))
        return true;

    const uint64_t first = request->seeds.first + counts->runs;
    const uint64_t last =
        request->seeds.last - first < count ? request->seeds.last : first + count - 1;
    struct text words = text_local(200);
    text_addf(&words, "sweep --seeds %" PRIu64 "..%" PRIu64 " -n %d..%d%s%s", first, last,
              (int)request->nodes.first, (int)request->nodes.last,
              search == TEST_LASTING ? " --lasting" : "", request->as_found ? " --no-shrink" : "");

    const struct sweep_options how = { .out_folder = request->out_folder,
                                       .trace = request->trace,
                                       .examples = &result->examples,
                                       .progress = on_seed,
                                       .context = self };
    begin_search(self, search, NULL);
    end_search(self, self->request->searcher->seeds(&self->context, words.data, &how,
                                                    &result->sweep, &result->failure));
    take_seeds(self, counts);
    return last < request->seeds.last;
}

/* Plays a round of about so many runs, of both kinds.  Returns as try_seeds(). */
static bool try_faults(struct tester *self, uint64_t count) {
    if (!self->result->profile.has_memory)
        count /= COST_WITHOUT_MEMORY;

    const bool has_more = try_seeds(self, TEST_FAULTS, count);
    const uint64_t lasting_due = 1 + self->result->faults.runs / SEEDS_FOR_LASTING;
    if (self->request->tries_lasting_faults && lasting_due > self->result->lasting.runs)
        (void)try_seeds(self, TEST_LASTING, lasting_due - self->result->lasting.runs);
    return has_more;
}

/* ---- the model checker ---- */

/* The next check has one more node if this one was complete, and otherwise more states. */
static void plan_next_check(struct tester *self, bool is_complete) {
    if (is_complete || self->model_states * STATES_GROWTH > STATES_MOST) {
        self->model_nodes++;
        self->model_states = STATES_LEAST;
    } else {
        self->model_states *= STATES_GROWTH;
    }

    if (self->model_nodes > self->request->nodes.last || self->model_nodes > EXPLORE_NODES_MAX)
        self->model_nodes = 0;
}

static void try_model(struct tester *self) {
    struct test_result *result = self->result;
    const struct search_verdict *found = &result->failure;
    if (!goes_on(self) || self->model_nodes == 0 || !result->profile.has_memory)
        return;

    /* With more jobs, the limit on states would not end it at the same place every time. */
    struct text words = text_local(100);
    text_addf(&words, "check -j 1 -n %d --states %" PRIu64, self->model_nodes, self->model_states);
    begin_search(self, TEST_MODEL, "check");
    end_search(self, self->request->searcher->states(&self->context, words.data, &result->failure));
    if (!found->has_steps)
        result->trace[0] = '\0';

    if (!found->holds && !found->fails) {
        text_copy(result->model_refusal, sizeof result->model_refusal, found->seen);
        self->model_nodes = 0;
        return;
    }

    /* One that the time has cut short may have got less far than the one before. */
    struct test_model *model = &result->model[self->model_nodes];
    model->states = found->states > model->states ? found->states : model->states;
    model->random_runs =
        found->random_runs > model->random_runs ? found->random_runs : model->random_runs;
    model->is_complete = found->complete && found->holds;
    model->has_clock = found->has_clock;
    plan_next_check(self, found->complete);
}

/* ---- all of them ---- */

static void take_turns(struct tester *self) {
    /* Only the first run starts each program twice, to test that it is deterministic. */
    programs_first_seed(self->request->seeds.first);
    (void)try_seeds(self, TEST_FAULTS, FIRST_SEEDS);
    programs_end_twins(self->request->seeds.first);

    try_scenarios(self, 1);
    bool has_seeds = try_faults(self, SEEDS_LEAST);
    try_model(self);

    uint64_t count = 2 * SEEDS_LEAST;
    has_seeds = has_seeds && try_faults(self, count);
    try_scenarios(self, TEST_SCENARIO_COUNT);

    while (has_seeds && goes_on(self)) {
        count = 2 * count < SEEDS_MOST ? 2 * count : SEEDS_MOST;
        has_seeds = try_faults(self, count);
        if (has_seeds)
            try_model(self);
    }
}

/* Returns the number of nodes for the first check, or 0 if all that are asked for are too many. */
static uint8_t first_model_nodes(struct number_range nodes) {
    if (nodes.first > EXPLORE_NODES_MAX)
        return 0;
    if (nodes.first > USUAL_NODES)
        return (uint8_t)nodes.first;
    return (uint8_t)(nodes.last < USUAL_NODES ? nodes.last : USUAL_NODES);
}

int test_run(const struct test_request *request, struct test_result *out) {
    size_t story_bytes;
    struct tester self = {
        .request = request,
        .result = out,
        .context = { .user = request->user },
        .model_nodes = first_model_nodes(request->nodes),
        .model_states = STATES_LEAST,
        .began_us = clock_now_us(),
        .shows_progress = request->shows_progress && isatty(STDERR_FILENO) != 0,
    };

    /* Without memory for it, a failure has no story. */
    if (!request->is_quiet)
        self.context.story = open_memstream(&out->story, &story_bytes);

    take_turns(&self);

    if (out->has_failed && out->examples.count > 0 && out->failure.t_us > 0 &&
        self.context.story != NULL)
        sweep_story_write(self.context.story, out->examples.plan);
    if (self.context.story != NULL)
        (void)fclose(self.context.story);
    if (self.shows_progress)
        fputs("\r\033[K", stderr);

    out->took_us = clock_now_us() - self.began_us;
    return self.exit;
}

void test_result_free(struct test_result *self) {
    free(self->story);
    free(self->sweep.failures);
    self->story = NULL;
    self->sweep.failures = NULL;
}
