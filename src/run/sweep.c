/* Runs the seeds of a sweep on worker threads, shrinks those that fail, and adds up the rest.
 *
 * Each seed gives a fault plan: random commands until calm_us, when the last cure has ended all
 * faults, and then quiet until end_us.  A trial is one run of a plan; it has `failed` if a
 * property was violated, and is `broken_off` if it could not be finished.  A plan that is
 * `as_done` lists the commands of an earlier trial exactly, so nothing is added to it.
 * Shrinking removes what a failure does not need.  A shard is every n-th seed, for one of n
 * machines.
 *
 * From other modules:
 *   trial_run()                runs a plan, and returns true if nothing was violated, even if it
 *                              was broken off
 *   trial.done                 the plan as its commands were really carried out
 *   trial.violation            the first violation; `by_time` if no event caused it
 *   trial.recovered_us         the time from calm_us until there was a leader, or -1
 *   plan_recovery_us()         the longest that this may take
 *   plan.programs              the user's programs that the nodes run; NULL for the built-in
 *                              election
 *   fault.at_leader            the command is to hit whoever leads then
 *   monitor                    judges the events; its `state` is the cluster that they describe,
 *                              and `seq` counts them
 *   state_reflects()           the command's effect is in place already
 *   unjudged                   for each property, why the run could not judge it; UNJUDGED_NOT
 *                              if it could
 *   sometimes                  situations that a good sweep should reach now and then; the runs
 *                              that reach each are counted
 *   sum->described             the length of sum->failures; more seeds may have failed
 *   signals_pending()          the number of a signal such as SIGINT that has come, or 0
 *   rng_below(rng, n)          a random number from 0 to n - 1 */
#include "run/sweep.h"

#include <errno.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/node.h"
#include "base/require.h"
#include "base/rng.h"
#include "base/text.h"
#include "base/time.h"
#include "io/interrupt.h"
#include "io/output.h"
#include "io/print.h"
#include "io/version.h"
#include "judge/monitor.h"
#include "judge/unjudged.h"
#include "judge/violations.h"
#include "run/engine.h"
#include "run/programs.h"
#include "run/session.h"
#include "run/trace_file.h"
#include "scenario/setting.h"
#include "sim/fault_plan.h"
#include "sim/sometimes.h"
#include "sim/trial.h"
#include "threads/cluster.h"
#include "threads/sys.h"
#include "threads/waiting.h"
#include "trace/command.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/property.h"
#include "trace/state.h"
#include "trace/summary.h"
#include "why/words.h"

/* ---- adding up ------------------------------------------------------------------------------- */

/* Counts the seeds of the shard: every `shards`-th of the range, beginning with the `shard`-th.
 * `shard` counts from 1, and last_seed is included. */
uint64_t sweep_seed_count(const struct sweep_request *request) {
    const uint64_t span = request->last_seed - request->first_seed; /* the seeds, less one */
    if (request->shard - 1 > span)
        return 0;
    return (span - (request->shard - 1)) / request->shards + 1;
}

/* Keeps the greater value in *worst.  A tie goes to the lower seed, so the order of adding does
 * not matter. */
static void keep_worst(struct sweep_worst *worst, struct sweep_worst other) {
    if (other.value > worst->value || (other.value == worst->value && other.seed < worst->seed))
        *worst = other;
}

/* Adds the counts of one seed, or of a whole shard, to *to. */
static void add_counts(struct sweep_counts *to, const struct sweep_counts *part) {
    /* A property is unjudged only if no run could judge it, so a side without runs has no say. */
    if (to->runs == 0)
        to->unjudged = part->unjudged;
    else if (part->runs > 0)
        unjudged_add(&to->unjudged, &part->unjudged);
    to->runs += part->runs;
    to->failed += part->failed;
    to->events += part->events;
    to->elections += part->elections;
    to->faults += part->faults;
    to->cluster_us += part->cluster_us;
    for (int i = 0; i < SOMETIMES_COUNT; i++)
        to->sometimes[i] += part->sometimes[i];

    keep_worst(&to->recovery, part->recovery);
    keep_worst(&to->recovery_us, part->recovery_us);
    for (int i = 0; i < SWEEP_FIGURE_COUNT; i++) {
        keep_worst(&to->worst[i], part->worst[i]);
        to->measured[i] += part->measured[i];
        to->going_on[i] += part->going_on[i];
    }
}

/* Inserts a copy of the failure into the list, which is sorted by seed.  Returns false if memory
 * runs out. */
bool sweep_add_failure(struct sweep_totals *sum, const struct sweep_failure *failure) {
    struct sweep_failure *all = realloc(sum->failures, (sum->described + 1) * sizeof *all);
    if (all == NULL)
        return false;

    sum->failures = all;
    size_t i = sum->described++;
    for (; i > 0 && all[i - 1].seed > failure->seed; i--)
        all[i] = all[i - 1];
    all[i] = *failure;
    return true;
}

/* Adds a shard's counts, histograms and failures to the sum.  Returns false if memory runs out. */
bool sweep_add(struct sweep_totals *sum, const struct sweep_totals *shard) {
    add_counts(&sum->counts, &shard->counts);
    sum->seconds += shard->seconds;
    for (int figure = 0; figure < SWEEP_FIGURE_COUNT; figure++) {
        for (int i = 0; i < HISTOGRAM_BUCKETS; i++)
            sum->histogram[figure][i] += shard->histogram[figure][i];
    }

    size_t added = 0;
    while (added < shard->described && sweep_add_failure(sum, &shard->failures[added]))
        added++;
    return added == shard->described;
}

/* Returns the bucket for a duration.  The first 1000 are single milliseconds.  Each further
 * power of ten has 900, for its three leading digits from 100 to 999. */
int histogram_bucket(int64_t us) {
    int64_t digits = us / US_PER_MS;
    int bucket = 0;
    for (; digits >= 1000; digits /= 10)
        bucket += 900;
    return bucket + digits < HISTOGRAM_BUCKETS ? bucket + (int)digits : HISTOGRAM_BUCKETS - 1;
}

/* Returns the shortest duration in this bucket; it is the inverse of histogram_bucket(). */
int64_t histogram_us(int bucket) {
    int64_t digits = bucket, unit_us = US_PER_MS;
    for (; digits >= 1000; digits -= 900)
        unit_us *= 10;
    return digits * unit_us;
}

int64_t histogram_percentile_us(const uint64_t runs[HISTOGRAM_BUCKETS], uint64_t percent) {
    uint64_t all = 0, so_far = 0;
    int bucket = 0;
    for (int i = 0; i < HISTOGRAM_BUCKETS; i++)
        all += runs[i];

    /* Without any run the answer is bucket 0.  As percent is at most 100, the loop ends at the
     * last bucket in use at the latest. */
    for (; all > 0; bucket++) {
        so_far += runs[bucket];
        if (so_far * 100 >= all * percent)
            break;
    }

    /* The shortest duration that falls into that bucket. */
    return histogram_us(bucket);
}

/* ---- one seed whose nodes are programs ------------------------------------------------------- */

/* Plays a fault plan on programs, in an ordinary session.  Commands are given when a scenario
 * would give them, so that `run` sees the same in the scenario that is saved of it. */
struct injector {
    struct trial *trial;
    const struct fault_plan *plan;
    struct session session;
    struct rng rng;
    uint16_t next;                /* fault of the plan */
    uint16_t given;               /* commands so far */
    bool time_passed;             /* without an event */
    struct node_set dying;        /* these will die in the middle of their next answer */
    int64_t revive_us[NODES_MAX]; /* when one that has died so comes back, or TIME_NEVER */
};

/* A node that died in an answer comes back while its last messages are still on their way.  That
 * shows whether it had stored its hard state. */
enum { REVIVE_WITHIN_HOPS = 8 };

/* Gives one command, unless the trial has failed, and keeps track of who is about to die.
 * Deadlines that have passed since the last event are judged first. */
static void submit(struct injector *self, const struct command *command) {
    if (self->time_passed)
        monitor_time(&self->session.monitor, self->session.now_us);
    self->time_passed = false;
    if (self->trial->failed)
        return;

    self->given++;
    if (command->kind == COMMAND_KILL && command->mid_answer)
        self->dying = set_or(self->dying, command->who);
    if (command->kind == COMMAND_REVIVE)
        self->dying = set_minus(self->dying, command->who);

    engine_submit(&self->session.engine, command, 1);
}

/* Gives a KILL or a REVIVE for these nodes.  A kill strikes in the middle of the node's next
 * answer. */
static void submit_to(struct injector *self, enum command_kind kind, struct node_set who) {
    const struct command command = { .kind = kind,
                                     .mid_answer = kind == COMMAND_KILL,
                                     .who = who,
                                     .from = NODE_NONE,
                                     .to = NODE_NONE };
    if (!set_is_empty(who))
        submit(self, &command);
}

/* Returns the nodes that are alive.  Before the first event that is all, although the state has
 * not seen them start. */
static struct node_set live_nodes(const struct injector *self) {
    const struct monitor *monitor = &self->session.monitor;
    return monitor->seq > 0 ? state_live(&monitor->state) : set_all(self->plan->config.nodes);
}

/* Revives a node that died in an answer, and arranges the next such death.  Half of the time all
 * live nodes are to die in their next answer; otherwise one is, and often the leader. */
static void revive_and_kill_again(struct injector *self, uint8_t revived) {
    submit_to(self, COMMAND_REVIVE, set_of(revived));
    const struct node_set live = live_nodes(self);
    if (rng_below(&self->rng, 2) != 0) {
        submit_to(self, COMMAND_KILL, live);
        return;
    }

    /* All commands that are given must fit into a plan, so that the run can be repeated.  A plan
     * holds FAULTS_MAX; one command for each node is kept in reserve. */
    const bool plan_is_full =
        self->given + self->plan->count - self->next >= FAULTS_MAX - NODES_MAX;
    if (set_is_empty(live) || plan_is_full)
        return;

    /* Choose a live node at random; half of the time the leader, if there is one, replaces it. */
    uint32_t nth = rng_below(&self->rng, set_count(live));
    uint8_t node = 0;
    while (!set_has(live, node) || nth-- > 0)
        node++;
    const uint8_t leader = state_leader(&self->session.monitor.state, self->session.now_us);
    if (leader != NODE_NONE && rng_below(&self->rng, 2) == 0)
        node = leader;

    submit_to(self, COMMAND_KILL, set_of(node));
}

/* Gives the revivals and the plan's commands that are due.  Returns when the next one is, or
 * TIME_NEVER. */
static int64_t inject(struct injector *self) {
    const struct fault_plan *plan = self->plan;
    const struct state *state = &self->session.monitor.state;
    const int64_t now_us = self->session.now_us;

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (self->revive_us[node] > now_us)
            continue;
        self->revive_us[node] = TIME_NEVER;
        if (!set_has(live_nodes(self), node))
            revive_and_kill_again(self, node);
    }

    while (self->next < plan->count && plan->fault[self->next].at_us <= now_us) {
        const struct fault *fault = &plan->fault[self->next++];
        struct command command = fault->command;

        /* If nobody leads, the command keeps the nodes that the plan has drawn for it. */
        const uint8_t leader = fault->at_leader ? state_leader(state, now_us) : NODE_NONE;
        if (leader != NODE_NONE)
            command.who = set_of(leader);

        /* A cure that would change nothing is left out.  A revival also calls off a pending
         * death. */
        const bool spares_dying = command.kind == COMMAND_REVIVE && !set_is_empty(self->dying);
        if (!fault->cure || spares_dying || !state_reflects(state, &fault->command))
            submit(self, &command);
    }

    int64_t next_us = self->next < plan->count ? plan->fault[self->next].at_us : TIME_NEVER;
    for (int node = 0; node < NODES_MAX; node++)
        next_us = time_min(next_us, self->revive_us[node]);
    return next_us;
}

/* Runs the session to its end, and gives each command at its time.  It also measures how long
 * after the last fault a leader appears, and schedules the revival of nodes that died in an
 * answer. */
static void inject_to_end(struct injector *self) {
    const struct fault_plan *plan = self->plan;
    struct session *session = &self->session;
    struct trial *trial = self->trial;
    struct event event;
    enum engine_answer answer;

    do {
        const int64_t next_us = trial->failed ? TIME_NEVER : inject(self);

        /* A plan that is being shrunk need not wait for what is still open at its end. */
        if (trial->failed || (plan->as_done && session->now_us > plan->end_us))
            session_end(session, 0);

        /* The session returns to us at until_us.  It ends by itself, but not before for_us. */
        session->until_us = session->engine.stopped ? TIME_NEVER : next_us;
        session->for_us = plan->end_us;

        /* After the last fault, run on until some node leads, or until just past the bound for
         * that, so that the monitor sees it missed. */
        if (!plan->as_done && session->now_us >= plan->calm_us) {
            if (set_is_empty(state_leaders(&session->monitor.state, session->now_us)))
                session->for_us = plan->calm_us + plan_recovery_us(plan) + 1;
            else if (trial->recovered_us < 0)
                trial->recovered_us = session->now_us - plan->calm_us;
        }

        answer = session_next(session, true, &event);
        self->time_passed = answer == ENGINE_TIME;

        /* The rest is for the STOP of a node that was to die in an answer. */
        if (answer != ENGINE_EVENT || event.kind != EVENT_STOP || !set_has(self->dying, event.node))
            continue;

        self->dying = set_without(self->dying, event.node);
        if (plan->as_done)
            continue;

        const int64_t span_us = REVIVE_WITHIN_HOPS * plan->config.timers.hop_us;
        const int64_t at_us = event.t_us + rng_below(&self->rng, (uint32_t)span_us);

        /* No fault may reach into the quiet time; the plan's cures revive what is still dead. */
        if (at_us < plan->calm_us)
            self->revive_us[event.node] = at_us;
    } while (answer == ENGINE_EVENT || answer == ENGINE_TIME);
}

/* Runs the trial's plan on nodes that are programs, and stores the outcome in the trial.  It is
 * the trial's `play` function. */
static void play_programs(struct trial *trial, const struct trace_header *header) {
    struct injector *self = calloc(1, sizeof *self);
    if (self == NULL) {
        trial->err = err_describe(&trial->info, ERR_NO_MEMORY, "out of memory for a run");
        trial->broken_off = true;
        return;
    }

    struct session *session = &self->session;
    self->trial = trial;
    self->plan = trial->plan;
    rng_init(&self->rng, header->seed);
    for (int i = 0; i < NODES_MAX; i++)
        self->revive_us[i] = TIME_NEVER;

    if (session_open(session, &(struct session_options){ .header = header }) == ERR_NONE) {
        /* The trial sees each event, and the state before it. */
        session->to = &trial->sink;
        trial->state = &session->monitor.state;

        /* In three runs out of four, every node dies in its first answer. */
        if (!self->plan->as_done && !self->plan->spares_majority && rng_below(&self->rng, 4) > 0)
            submit_to(self, COMMAND_KILL, live_nodes(self));
        inject_to_end(self);
    }

    trial->err = session_close(session);
    trial->info = session->info;
    trial->monitor = session->monitor;
    if (!trial->failed)
        trial->ended_us = session->now_us;
    trial->broken_off = trial->err != ERR_NONE || (!trial->failed && trial->interrupted());
    free(self);
}

/* ---- the workers ----------------------------------------------------------------------------- */

enum {
    DESCRIBED_MAX = 200, /* so many failures are shrunk and listed */
    /* Shrinking takes a few seconds, also where each life of a node is a new Python process. */
    SHRINK_RUNS_MAX = 400,
    SHRINK_LIVES_MAX = 300,
};

/* Shared by the workers.  The lock guards all that follows it. */
struct shared_work {
    const struct sweep_options *options;
    bool shows_progress;
    struct wait_handle waiting; /* for the next seed */
    int64_t began_us;
    pthread_mutex_t lock;
    struct sweep_totals *sum;
    uint64_t next, end; /* the seeds [next, end) are still to be handed out */
    /* Seeds are added in their order, so the sum is the same for any number of workers. */
    uint64_t counted;           /* UINT64_MAX: a failure has ended the sweep */
    struct sweep_counts *early; /* owned; [i] is of seed counted + i, and has no runs until then */
    size_t early_count;
    int64_t shown_us; /* the last line of progress, since began_us; 0: none yet */
    enum err err;     /* the first one */
    struct err_info info;
};

struct sweep_worker {
    struct event_sink sink; /* first, so that write_event() finds the rest */
    struct trace_file trace;
    pthread_t thread;
    struct shared_work *work;
    struct trial trial;
    struct fault_plan plan, scratch;
};

/* Records an error of a worker, unless there is one already.  The lock must be held. */
static void note_error(struct shared_work *work, enum err err, const struct err_info *info) {
    if (work->err != ERR_NONE)
        return;
    work->err = err;
    work->info = *info;
}

/* The worker's sink: writes an event to its trace file. */
static void write_event(struct event_sink *sink, const struct event *event) {
    trace_file_event(&((struct sweep_worker *)sink)->trace, event);
}

/* Runs the worker's plan once more, and writes its trace to `path`.  If that run is interrupted,
 * the file is removed. */
static enum err write_trace(struct sweep_worker *self, const char *path, struct err_info *info) {
    const struct trace_header header = plan_header(&self->plan, program_version);

    /* This refuses to replace a file that is no trace, unless --force is given. */
    FILE *file = output_open(self->work->options->overwrite, path, OUTPUT_TRACE, info);
    if (file == NULL)
        return ERR_WRITE;

    trace_file_begin(&self->trace, &header, file);
    /* The third argument is a sink that gets each event. */
    (void)trial_run(&self->trial, &self->plan, &self->sink);
    trace_file_end(&self->trace, &self->trial.monitor.verdict);
    const enum err err = output_close(file, path, info);
    if (err == ERR_NONE && self->trial.broken_off)
        (void)unlink(path); /* it is incomplete */
    return err;
}

/* Runs the commands of the trial that has just failed as a scenario would give them, and leaves
 * them in self->scratch.  A scenario names its nodes and has no random ties, so it may not fail in
 * the same way.  Returns whether it does. */
static bool fails_as_scenario(struct sweep_worker *self, enum property property) {
    self->scratch = self->trial.done;
    return !trial_run(&self->trial, &self->scratch, NULL) &&
           self->trial.violation.property == property;
}

/* Prints the plan in self->scratch, which the trial has just run, as a scenario that shows the
 * same violation. */
static void print_scenario(const struct sweep_worker *self, FILE *file) {
    const struct fault_plan *plan = &self->scratch;
    const struct violation *violation = &self->trial.violation;
    /* The "" stands for the version of ringleader, which a scenario does not record. */
    const struct trace_header header = plan_header(plan, "");
    struct text head = text_local(1200);
    struct settings settings;
    settings_of_run(&header, &settings); /* with all timers: a shrunk ring would get others */
    settings_print(&settings, &head);
    print(file, "# found by a sweep: %s\n", violation->detail);
    print_lines(file, head.data);

    for (int i = 0; i < plan->count; i++) {
        struct text command = text_local(256);
        command_print(&plan->fault[i].command, &command);
        print(file, "%" PRId64 "us %s\n", plan->fault[i].at_us, command.data);
    }

    /* A timeout shows at its very moment.  An event may be one of several at its time. */
    const bool exact = plan->programs != NULL && self->trial.by_time;

    /* So the last line, which keeps the scenario running, then comes 1 us later. */
    print(file, "%" PRId64 "us note the property is violated by now\n", violation->t_us + !exact);
}

static enum err write_scenario(const struct sweep_worker *self, const char *path,
                               struct err_info *info) {
    FILE *file = output_open(self->work->options->overwrite, path, OUTPUT_FOUND, info);
    if (file == NULL)
        return ERR_WRITE;

    print_scenario(self, file);
    return output_close(file, path, info);
}

/* Writes the trace and the scenario of a failure into the folder of --out, if there is one.
 * *failure gets the paths of the files that were written. */
static enum err write_failure(struct sweep_worker *self, struct sweep_failure *failure,
                              struct err_info *info) {
    const char *folder = self->work->options->out_folder;
    const enum property property = self->trial.violation.property;
    char path[SWEEP_PATH_BYTES];
    if (folder == NULL)
        return ERR_NONE;

    snprintf(path, sizeof path, "%s/sweep-%" PRIu64 ".jsonl", folder, failure->seed);
    enum err err = write_trace(self, path, info);
    if (err != ERR_NONE)
        return err;
    if (!self->trial.broken_off)
        text_copy(failure->trace, sizeof failure->trace, path);

    if (!fails_as_scenario(self, property))
        return ERR_NONE;

    snprintf(path, sizeof path, "%s/sweep-%" PRIu64 ".ring", folder, failure->seed);
    err = write_scenario(self, path, info);
    if (err == ERR_NONE)
        text_copy(failure->scenario, sizeof failure->scenario, path);
    return err;
}

/* Keeps a copy of the plan, in place of the example with the highest seed if there is no space. The
 * lock must be held. */
static void keep_example(struct sweep_examples *self, const struct fault_plan *plan) {
    if (self->count < SWEEP_EXAMPLES_MAX) {
        self->plan[self->count++] = *plan;
        return;
    }

    struct fault_plan *highest = self->plan;
    for (int i = 1; i < self->count; i++) {
        if (self->plan[i].seed > highest->seed)
            highest = &self->plan[i];
    }

    if (plan->seed < highest->seed)
        *highest = *plan;
}

const struct fault_plan *sweep_example(const struct sweep_examples *self, uint64_t seed) {
    for (int i = 0; i < self->count; i++) {
        if (self->plan[i].seed == seed)
            return &self->plan[i];
    }
    return NULL;
}

/* Returns the text of print_scenario(), which the caller frees, or NULL without memory. */
static char *scenario_text(const struct sweep_worker *self) {
    char *text = NULL;
    size_t bytes;
    FILE *file = open_memstream(&text, &bytes);
    if (file == NULL)
        return NULL;

    print_scenario(self, file);
    const bool is_complete = !ferror(file);
    if (fclose(file) == 0 && is_complete)
        return text;

    free(text);
    return NULL;
}

bool sweep_replay(const struct fault_plan *plan, struct sweep_replay *replay) {
    struct sweep_worker *self = calloc(1, sizeof *self);
    if (self == NULL)
        return false;

    /* An interrupted sweep is to get its report, too, but a signal ends the runs of programs. */
    self->trial.interrupted = plan->programs != NULL ? signals_interrupt : NULL;
    self->trial.play = play_programs;
    const bool has_failed = !trial_run(&self->trial, plan, replay->to);
    replay->ended_us = self->trial.ended_us;
    if (has_failed && replay->hint != NULL)
        (void)monitor_hint(&self->trial.monitor, replay->hint);
    if (has_failed && !replay->skips_scenario &&
        fails_as_scenario(self, self->trial.violation.property))
        replay->scenario = scenario_text(self);

    free(self);
    return has_failed;
}

/* Counts the faults of a plan: its commands, except for those that end all faults. */
static uint64_t count_faults(const struct fault_plan *plan) {
    uint64_t count = 0;
    for (int i = 0; i < plan->count; i++)
        count += !plan->fault[i].cure;
    return count;
}

/* Replaces the drawn plan of programs by the commands that were really given, and all its cures.
 * A cure that changed nothing was not given, but is needed once shrinking has dropped the `heal`
 * or `revive` that came before it. */
static void adopt_given_commands(struct sweep_worker *self) {
    struct fault_plan *given = &self->scratch;
    *given = self->trial.done;
    while (given->count > 0 && given->fault[given->count - 1].at_us >= given->calm_us)
        given->count--;

    for (int i = 0; i < self->plan.count && given->count < FAULTS_MAX; i++) {
        if (self->plan.fault[i].cure)
            given->fault[given->count++] = self->plan.fault[i];
    }

    self->plan = *given;
}

/* Shrinks the plan that has just failed, writes its files, and adds it to the sum's failures
 * even if they cannot be written.  The lock must not be held. */
static void describe_failure(struct sweep_worker *self) {
    struct shared_work *work = self->work;
    const struct sweep_request *request = &work->sum->request;
    struct fault_plan *plan = &self->plan;
    const struct violation *violation = &self->trial.violation;
    struct err_info info = { "" };

    /* With programs, commands were added during the run; shrink those that were really given. */
    if (plan->programs != NULL)
        adopt_given_commands(self);

    /* Twins, the copies that test a program for determinism, slow shrinking down.  They are
     * needed only if the program itself has failed (N1). */
    if (violation->property != PROPERTY_N1)
        programs_end_twins(plan->seed);

    /* The effort is counted in starts of a node for programs, and otherwise in runs.  `as_found`
     * is the user's wish not to shrink. */
    const int effort = plan->programs != NULL ? SHRINK_LIVES_MAX : SHRINK_RUNS_MAX;
    /* This replaces *plan by a smaller one that still fails, and *violation by that one's. */
    if (!request->as_found)
        (void)trial_shrink(&self->trial, plan, &self->scratch, effort);

    struct sweep_failure failure = { .seed = plan->seed,
                                     .t_us = (uint64_t)violation->t_us,
                                     .nodes = plan->config.nodes };
    failure.faults = count_faults(request->as_found ? &self->trial.done : plan);

    text_copy(failure.property, sizeof failure.property, property_name(violation->property));
    text_copy(failure.detail, sizeof failure.detail, violation->detail);
    snprintf(failure.replay, sizeof failure.replay,
             "ringleader sweep --seeds %" PRIu64 "..%" PRIu64 "%s", plan->seed, plan->seed,
             request->options);
    enum err err = write_failure(self, &failure, &info);

    pthread_mutex_lock(&work->lock);
    if (work->options->examples != NULL)
        keep_example(work->options->examples, plan);
    if (!sweep_add_failure(work->sum, &failure) && err == ERR_NONE)
        err = ERR_NO_MEMORY;
    note_error(work, err, &info);
    pthread_mutex_unlock(&work->lock);
}

/* Returns the counts of the one seed that the worker has just run. */
static struct sweep_counts counts_of(const struct sweep_worker *self) {
    const struct trial *trial = &self->trial;
    const struct monitor *monitor = &trial->monitor;
    const struct availability availability = state_availability(&monitor->state, trial->ended_us);

    /* The time of the recovery, in thousandths of its bound. */
    const int64_t permille =
        time_max(trial->recovered_us, 0) * 1000 / plan_recovery_us(&self->plan);
    struct sweep_counts counts = {
        .runs = 1,
        .failed = trial->failed,
        .events = monitor->verdict.events,
        .elections = monitor->verdict.elections,
        .faults = count_faults(&trial->done),
        .cluster_us = (uint64_t)monitor->state.now_us,
        .recovery = { (uint64_t)permille, self->plan.seed },
        .recovery_us = { (uint64_t)time_max(trial->recovered_us, 0), self->plan.seed },
        .unjudged = monitor_unjudged(monitor, trial->ended_us),
    };

    const struct summary summary = summary_of(&monitor->state, trial->ended_us);
    const int64_t figures_us[SWEEP_FIGURE_COUNT] = {
        [SUMMARY_FAILOVER] = summary.failover_us,
        [SUMMARY_DOWNTIME] = summary.downtime_us,
        [SUMMARY_SPLIT_BRAIN] = summary.split_brain_us,
        [SWEEP_FIGURE_OUTAGE] = summary.downtime_us == SUMMARY_UNMEASURED
                                    ? SUMMARY_UNMEASURED
                                    : summary.longest.length_us,
        [SWEEP_FIGURE_CLAIMS] = availability.split_us,
    };
    for (int i = 0; i < SWEEP_FIGURE_COUNT; i++) {
        if (figures_us[i] == SUMMARY_UNMEASURED)
            continue;
        counts.worst[i] = (struct sweep_worst){ (uint64_t)figures_us[i], self->plan.seed };
        counts.measured[i] = 1;
    }

    counts.going_on[SUMMARY_FAILOVER] = summary.leadership == LEADERSHIP_VACANT;
    counts.going_on[SUMMARY_DOWNTIME] = summary.goes_on[SUMMARY_DOWNTIME];
    counts.going_on[SUMMARY_SPLIT_BRAIN] = summary.goes_on[SUMMARY_SPLIT_BRAIN];
    counts.going_on[SWEEP_FIGURE_OUTAGE] =
        summary.goes_on[SUMMARY_DOWNTIME] &&
        availability.last_down.length_us == summary.longest.length_us;

    /* Recovery (L1) is judged after the faults.  A run that failed amid them is not listed as
     * unable to judge it. */
    if (trial->failed && counts.unjudged.why[PROPERTY_L1] == UNJUDGED_FAULTS)
        counts.unjudged.why[PROPERTY_L1] = UNJUDGED_NOT;
    for (enum sometimes_kind kind = 0; kind < SOMETIMES_COUNT; kind++)
        counts.sometimes[kind] = sometimes_saw(&trial->sometimes, kind);

    return counts;
}

/* Adds one seed to the counts and the histograms.  An entry without runs adds nothing. */
static void add_seed(struct sweep_totals *sum, const struct sweep_counts *seed) {
    add_counts(&sum->counts, seed);
    for (int i = 0; i < SWEEP_FIGURE_COUNT; i++)
        sum->histogram[i][histogram_bucket((int64_t)seed->worst[i].value)] += seed->measured[i];
}

/* Takes the result of the nth seed of the shard.  It waits in work->early until all seeds before
 * it are done, so that they are added in order.  The lock must be held. */
static void count_seed(struct shared_work *work, uint64_t nth, struct sweep_counts counts) {
    if (work->counted == UINT64_MAX)
        return;

    /* Make space for all seeds that have been handed out and are not yet counted.  On failure,
     * an `end` of 0 stops the workers. */
    const size_t begun = (size_t)(work->next - work->counted);
    struct sweep_counts *early = realloc(work->early, begun * sizeof *early);
    if (early == NULL) {
        note_error(work, ERR_NO_MEMORY, &(struct err_info){ "out of memory for the sum" });
        work->end = 0;
        return;
    }

    work->early = early;
    while (work->early_count < begun)
        early[work->early_count++] = (struct sweep_counts){ 0 };
    early[nth - work->counted] = counts;

    /* Add the finished seeds at the front; an entry without runs is still being run. */
    while (work->early_count > 0 && early->runs > 0) {
        add_seed(work->sum, early);
        if (early->failed > 0 && !work->options->keep_going) {
            /* Later seeds do not count, even if other workers have run them. */
            work->early_count = 0;
            work->counted = UINT64_MAX;
            return;
        }

        memmove(early, early + 1, --work->early_count * sizeof *early);
        work->counted++;
    }
}

/* Rewrites the line of progress, at most five times a second: "1204 of 100000 seeds, 0 failed,
 * 812 a second, 2 min left".  The lock must be held. */
static void show_progress(struct shared_work *work) {
    const uint64_t seeds = sweep_seed_count(&work->sum->request), runs = work->sum->counts.runs;
    const int64_t passed_us = clock_now_us() - work->began_us;
    struct text pace = text_local(100);
    if (passed_us - work->shown_us < 200 * US_PER_MS)
        return;

    work->shown_us = passed_us;
    if (runs > 0 && passed_us >= US_PER_S) { /* before that it means little */
        const double per_second = (double)runs * US_PER_S / (double)passed_us;
        const double left_us = (double)(seeds - runs) / per_second * US_PER_S;

        /* An estimate beyond 1e15 us, some 30 years, counts as never, which also keeps the cast
         * in range. */
        text_addf(&pace, ", %.*f a second, %s left", per_second < 10 ? 1 : 0, per_second,
                  words_duration(left_us < 1e15 ? (int64_t)left_us : TIME_NEVER).data);
    }

    /* The escape sequence erases the rest of the line. */
    print(stderr, "\r%" PRIu64 " of %" PRIu64 " seeds, %" PRIu64 " failed%s\033[K", runs, seeds,
          work->sum->counts.failed, pace.data);
}

/* The body of a worker thread: takes the next seed, runs it and counts it, until none is left or
 * a signal comes.  It holds the lock except while it runs or shrinks a plan. */
static void *work_through_seeds(void *argument) {
    struct sweep_worker *self = argument;
    struct shared_work *work = self->work;
    const struct sweep_totals *sum = work->sum;
    pthread_mutex_lock(&work->lock);

    while (work->next < work->end && signals_pending() == 0) {
        const uint64_t nth = work->next++;
        pthread_mutex_unlock(&work->lock);
        /* Make the random plan of this seed; request.plan has the options for all plans. */
        plan_draw(&self->plan, &sum->request.plan, sweep_nth_seed(&sum->request, nth));
        const bool holds = trial_run(&self->trial, &self->plan, NULL);
        pthread_mutex_lock(&work->lock);

        /* ERR_NONE records nothing.  A real error leaves no seeds for any worker. */
        note_error(work, self->trial.err, &self->trial.info);
        if (self->trial.err != ERR_NONE)
            work->end = 0;
        if (self->trial.broken_off)
            break;

        count_seed(work, nth, counts_of(self));
        waiting_progress(work->waiting);
        if (work->shows_progress)
            show_progress(work);
        if (holds)
            continue;
        if (!work->options->keep_going) {
            /* The worker keeps its failure; sweep_run() describes the one with the lowest seed. */
            work->end = 0;
            break;
        }

        /* Only the failures with the lowest seeds are listed. */
        if (sum->described >= DESCRIBED_MAX &&
            sum->failures[DESCRIBED_MAX - 1].seed < self->plan.seed)
            continue;

        pthread_mutex_unlock(&work->lock);
        describe_failure(self);
        pthread_mutex_lock(&work->lock);
    }

    pthread_mutex_unlock(&work->lock);
    return NULL;
}

/* Starts a worker's thread.  If that fails it returns false, and leaves no seeds for the workers
 * that have started.  The lock must be held. */
static bool start_worker(struct shared_work *work, struct sweep_worker *worker) {
    worker->sink.put = write_event;
    worker->work = work;

    /* A trial asks `interrupted` now and then, and calls `play` if the nodes are programs. */
    worker->trial.interrupted = signals_interrupt;
    worker->trial.play = play_programs;
    if (sys_thread(&worker->thread, work_through_seeds, worker))
        return true;

    work->err = err_describe(&work->info, ERR_NO_THREAD,
                             "cannot start a job: %s; try fewer (--jobs)", strerror(errno));
    work->end = 0;
    return false;
}

/* Starts the workers and waits for them.  If the sweep stops at its first failure, that is
 * shrunk here, once it is known which seed is the lowest. */
enum err sweep_run(struct sweep_totals *sum, const struct sweep_options *options,
                   struct err_info *info) {
    struct shared_work work = {
        .options = options,
        .shows_progress = isatty(STDERR_FILENO) != 0 && !options->quiet,
        .began_us = clock_now_us(),
        .lock = PTHREAD_MUTEX_INITIALIZER,
        .sum = sum,
        .end = sweep_seed_count(&sum->request),
    };
    const int jobs = work.end < (uint64_t)options->jobs ? (int)work.end : options->jobs;
    /* A shard can be without seeds, and so without workers. */
    struct sweep_worker *workers = jobs > 0 ? calloc((size_t)jobs, sizeof *workers) : NULL;
    struct sweep_worker *first = NULL;
    int started = 0;
    text_copy(sum->version, sizeof sum->version, program_version);
    if (workers == NULL && jobs > 0)
        return ERR_NO_MEMORY;

    work.waiting = waiting_begin("the next seed of the sweep to end", TIME_NEVER);
    pthread_mutex_lock(&work.lock);
    while (started < jobs && start_worker(&work, &workers[started]))
        started++;
    pthread_mutex_unlock(&work.lock);

    for (int i = 0; i < started; i++) {
        ENSURE(pthread_join(workers[i].thread, NULL) == 0);
        if (workers[i].trial.failed && (first == NULL || workers[i].plan.seed < first->plan.seed))
            first = &workers[i];
    }

    if (first != NULL && !options->keep_going) {
        waiting_progress(work.waiting);
        waiting_update(work.waiting,
                       text_temp("the failure of seed %" PRIu64 " to be shrunk", first->plan.seed),
                       TIME_NEVER, false);
        if (work.shows_progress)
            print(stderr, "\rseed %" PRIu64 ": %s; shrinking it\033[K", first->plan.seed,
                  first->trial.violation.detail);
        describe_failure(first);
    }

    waiting_end(&work.waiting);

    /* Erase the line of progress, if one may have been written. */
    if (work.shows_progress && (work.shown_us > 0 || first != NULL))
        fputs("\r\033[K", stderr);

    /* After an interruption, some finished seeds still wait for an earlier one. */
    for (size_t i = 0; i < work.early_count; i++)
        add_seed(sum, &work.early[i]);
    free(work.early);
    free(workers);
    /* Workers may have described more; the list is sorted, so the lowest seeds stay. */
    if (sum->described > DESCRIBED_MAX)
        sum->described = DESCRIBED_MAX;

    sum->seconds = (double)(clock_now_us() - work.began_us) / US_PER_S;
    *info = work.info;
    return work.err;
}
