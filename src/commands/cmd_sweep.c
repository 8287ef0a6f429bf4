/* `sweep`: many seeds of random faults in virtual time, on all cores. */
#include <errno.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "commands/report.h"

static const struct option_row options[] = {
    { "nodes", "N|A..B", "2 to 10 nodes, or a range to draw from (default 2..10)", TAKES_RANGE, 'n',
      .min = NODES_MIN, .max = NODES_MAX },
    { "seeds", "A..B", "every seed from A to B (default 1..1000)", TAKES_RANGE,
      .max = UINT64_MAX - 1 },
    { "shard", "I/N", "run part I of N of the seeds (1/8 to 8/8)", .type = TAKES_PART },
    { "for", "DUR", "how long faults continue, cluster time (default: 10 recoveries)",
      TAKES_DURATION, .min = 1 },
    { "tell", "MESSAGE",
      "what programs are told now and then, such as {\"type\":\"stand\"} (repeatable)",
      .type = TAKES_TEXTS },
    JOBS_OPTION,
    { "keep-going", "", "collect failures instead of stopping at the first", .letter = 'k' },
    { "out", "DIR", .help = "keep trace and scenario of each failure there" },
    { "merge", "", .help = "add up what shards printed as JSON, from stdin" },
    { "no-shorten", "", .help = "print the counterexample as found, without shortening it" },
    FORMAT_OPTION("text", "json", "junit"),
    FORCE_OPTION,
    JUDGE_OPTION,
    QUIET_OPTION,
    { 0 },
};

/* ---- one seed whose nodes are programs ------------------------------------------------------- */

/* It is an ordinary session.  Commands are given when a scenario would give them, so that `run`
 * sees the same in the scenario that is saved of it. */
struct injector {
    struct trial *trial;
    const struct fault_plan *plan;
    struct session session;
    struct chooser chance;
    uint16_t next;                /* fault of the plan */
    uint16_t given;               /* commands so far */
    bool time_passed;             /* without an event */
    struct node_set dying;        /* these will die in the middle of their next answer */
    int64_t revive_us[NODES_MAX]; /* when one that has died so comes back, or TIME_NEVER */
};

/* It comes back while its last messages are on their way: that shows if it had stored what it
 * should. */
enum { REVIVE_WITHIN_HOPS = 8 };

static void submit(struct injector *self, const struct command *command) {
    if (self->time_passed) monitor_time(&self->session.monitor, self->session.now_us);
    self->time_passed = false;
    if (self->trial->failed) return;
    self->given++;
    if (command->kind == COMMAND_KILL && command->midway)
        self->dying = set_or(self->dying, command->who);
    if (command->kind == COMMAND_REVIVE) self->dying = set_minus(self->dying, command->who);
    engine_submit(&self->session.engine, command, 1);
}

static void submit_to(struct injector *self, enum command_kind kind, struct node_set who) {
    const struct command command = {
        .kind = kind, .midway = kind == COMMAND_KILL, .who = who, .x = NODE_NONE, .y = NODE_NONE
    };
    submit(self, &command);
}

/* All are alive at the start, before the state has seen them start. */
static struct node_set live_nodes(const struct injector *self) {
    const struct monitor *monitor = &self->session.monitor;
    return monitor->seq > 0 ? state_live(&monitor->state) : set_all(self->plan->config.nodes);
}

/* Then all nodes are to die in their next answer, or one of them, which is often the leader. */
static void revive_and_kill_again(struct injector *self, uint8_t revived) {
    submit_to(self, COMMAND_REVIVE, set_of(revived));
    const struct node_set live = live_nodes(self);
    if (choose(&self->chance, 2) != 0) {
        submit_to(self, COMMAND_KILL, live);
        return;
    }
    const bool plan_is_full =
        self->given + self->plan->count - self->next >= FAULTS_MAX - NODES_MAX;
    if (set_is_empty(live) || plan_is_full) return;
    uint32_t nth = choose(&self->chance, set_count(live));
    uint8_t node = 0;
    while (!set_has(live, node) || nth-- > 0) node++;
    const uint8_t leader = state_leader(&self->session.monitor.state, self->session.now_us);
    if (leader != NODE_NONE && choose(&self->chance, 2) == 0) node = leader;
    submit_to(self, COMMAND_KILL, set_of(node));
}

/* Gives the commands that are due.  Returns when the next one is. */
static int64_t inject(struct injector *self) {
    const struct fault_plan *plan = self->plan;
    const struct state *state = &self->session.monitor.state;
    const int64_t now_us = self->session.now_us;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (self->revive_us[node] > now_us) continue;
        self->revive_us[node] = TIME_NEVER;
        if (!set_has(live_nodes(self), node)) revive_and_kill_again(self, node);
    }
    while (self->next < plan->count && plan->fault[self->next].at_us <= now_us) {
        const struct fault *fault = &plan->fault[self->next++];
        struct command command = fault->command;
        const uint8_t leader = fault->at_leader ? state_leader(state, now_us) : NODE_NONE;
        if (leader != NODE_NONE) command.who = set_of(leader);
        /* a repair that would change nothing is left out */
        const bool spares_dying = command.kind == COMMAND_REVIVE && !set_is_empty(self->dying);
        if (!fault->cure || spares_dying || !state_reflects(state, &fault->command))
            submit(self, &command);
    }
    int64_t next_us = self->next < plan->count ? plan->fault[self->next].at_us : TIME_NEVER;
    for (int node = 0; node < NODES_MAX; node++) next_us = time_min(next_us, self->revive_us[node]);
    return next_us;
}

static void inject_to_end(struct injector *self) {
    const struct fault_plan *plan = self->plan;
    struct session *session = &self->session;
    struct trial *trial = self->trial;
    struct event event;
    enum engine_answer answer;
    do {
        const int64_t next_us = trial->failed ? TIME_NEVER : inject(self);
        /* a plan that is being shortened need not wait for what is still open at its end */
        if (trial->failed || (plan->as_done && session->now_us > plan->end_us))
            session_end(session, 0);
        session->until_us = session->engine.stopped ? TIME_NEVER : next_us;
        session->for_us = plan->end_us;
        if (!plan->as_done && session->now_us >= plan->calm_us) { /* until one leads, or too late */
            if (set_is_empty(state_leaders(&session->monitor.state, session->now_us)))
                session->for_us = plan->calm_us + plan_recovery_us(plan) + 1;
            else if (trial->recovered_us < 0) trial->recovered_us = session->now_us - plan->calm_us;
        }

        answer = session_next(session, true, &event);
        self->time_passed = answer == ENGINE_TIME;
        if (answer != ENGINE_EVENT || event.kind != EVENT_STOP || !set_has(self->dying, event.node))
            continue;
        self->dying = set_without(self->dying, event.node);
        if (plan->as_done) continue;
        const int64_t span_us = REVIVE_WITHIN_HOPS * plan->config.timers.hop_us;
        const int64_t at_us = event.t_us + choose(&self->chance, (uint32_t)span_us);
        if (at_us < plan->calm_us) self->revive_us[event.node] = at_us;
    } while (answer == ENGINE_EVENT || answer == ENGINE_TIME);
}

static void play_programs(struct trial *trial, const struct trace_header *header) {
    struct injector *self = calloc(1, sizeof *self);
    if (self == NULL) {
        trial->err = err_say(&trial->info, ERR_NO_MEMORY, "out of memory for a run");
        trial->broken_off = true;
        return;
    }
    struct session *session = &self->session;
    self->trial = trial;
    self->plan = trial->plan;
    chooser_init(&self->chance, header->seed);
    for (int i = 0; i < NODES_MAX; i++) self->revive_us[i] = TIME_NEVER;
    if (session_open(session, &(struct session_options){ .header = header }) == ERR_NONE) {
        session->to = &trial->sink;
        trial->state = &session->monitor.state;
        if (!self->plan->as_done && choose(&self->chance, 4) > 0)
            submit_to(self, COMMAND_KILL, live_nodes(self));
        inject_to_end(self);
    }
    trial->err = session_close(session);
    trial->info = session->info;
    trial->monitor = session->monitor;
    trial->ended_us = session->now_us;
    trial->broken_off = trial->err != ERR_NONE || (!trial->failed && trial->interrupted());
    free(self);
}

/* ---- the workers ----------------------------------------------------------------------------- */

enum {
    DESCRIBED_MAX = 200, /* failures */
    /* Shortening takes a few seconds, also where each life of a node is a new Python process. */
    SHRINK_RUNS_MAX = 400,
    SHRINK_LIVES_MAX = 300,
};

struct seed_result {
    uint64_t nth;
    struct sweep_counts counts;
    int64_t outage_us, split_us;
};

/* Shared by the workers.  The lock guards all that follows it. */
struct work {
    const struct options *line;
    bool keep_going;
    pthread_mutex_t lock;
    struct sweep_totals *sum;
    uint64_t next, end; /* the seeds [next, end) are still to be handed out */
    /* Seeds are added in their order, so the sum is the same for any number of workers. */
    uint64_t counted;          /* UINT64_MAX: a failure has ended the sweep */
    struct seed_result *early; /* owned; finished before their turn */
    size_t early_count;
    int running;
    enum err err; /* the first one */
    struct err_info info;
};

struct worker {
    struct event_sink sink; /* first, so that write_event() finds the rest */
    struct trace_file trace;
    pthread_t thread;
    struct work *work;
    struct trial trial;
    struct fault_plan plan, scratch;
};

static void note_error(struct work *work, enum err err, const struct err_info *info) {
    if (work->err != ERR_NONE) return;
    work->err = err;
    work->info = *info;
}

static void write_event(struct event_sink *sink, const struct event *event) {
    trace_file_event(&((struct worker *)sink)->trace, event);
}

/* Runs the plan once more, into a file. */
static enum err write_trace(struct worker *self, const char *path, struct err_info *info) {
    const struct trace_header header = plan_header(&self->plan, program_version);
    FILE *file = output_open(self->work->line, path, OUTPUT_TRACE, info);
    if (file == NULL) return ERR_WRITE;
    trace_file_begin(&self->trace, &header, file);
    (void)trial_run(&self->trial, &self->plan, &self->sink);
    trace_file_end(&self->trace, &self->trial.monitor.verdict);
    const enum err err = output_close(file, path, info);
    if (err == ERR_NONE && self->trial.broken_off) (void)unlink(path); /* it is incomplete */
    return err;
}

/* Of the plan in `scratch`, which the trial has just run. */
static enum err write_scenario(const struct worker *self, const char *path, struct err_info *info) {
    const struct fault_plan *plan = &self->scratch;
    const struct violation *violation = &self->trial.violation;
    const struct trace_header header = plan_header(plan, "");
    struct text head = text_local(1200);
    struct settings settings;
    FILE *file = output_open(self->work->line, path, OUTPUT_FOUND, info);
    if (file == NULL) return ERR_WRITE;
    settings_of_run(&header, &settings); /* with all timers: a shortened ring would get others */
    settings_print(&settings, &head);
    print(file, "# found by a sweep: %s\n", violation->detail);
    print_lines(file, head.at);
    for (int i = 0; i < plan->count; i++) {
        struct text command = text_local(256);
        command_print(&plan->fault[i].command, &command);
        print(file, "%" PRId64 "us %s\n", plan->fault[i].at_us, command.at);
    }
    /* A timeout shows at its very moment.  An event may be one of several at its time. */
    const bool exact = plan->programs != NULL && self->trial.by_time;
    print(file, "%" PRId64 "us note the property is violated by now\n", violation->t_us + !exact);
    return output_close(file, path, info);
}

/* Writes the files of --out; *failure names those that exist. */
static enum err write_failure(struct worker *self, struct sweep_failure *failure,
                              struct err_info *info) {
    const char *folder = options_text(self->work->line, "out");
    const enum property property = self->trial.violation.property;
    char path[SWEEP_PATH_BYTES];
    if (folder == NULL) return ERR_NONE;
    snprintf(path, sizeof path, "%s/sweep-%" PRIu64 ".jsonl", folder, failure->seed);
    enum err err = write_trace(self, path, info);
    if (err != ERR_NONE) return err;
    if (!self->trial.broken_off) text_copy(failure->trace, sizeof failure->trace, path);

    /* A scenario names its nodes and has no random ties, so it may not fail in the same way. */
    self->scratch = self->trial.done;
    if (trial_run(&self->trial, &self->scratch, NULL) || self->trial.violation.property != property)
        return ERR_NONE;
    snprintf(path, sizeof path, "%s/sweep-%" PRIu64 ".ring", folder, failure->seed);
    err = write_scenario(self, path, info);
    if (err == ERR_NONE) text_copy(failure->scenario, sizeof failure->scenario, path);
    return err;
}

/* Shortens the plan that has just failed, and adds it to the sum even if its files cannot be
 * written. The lock must not be held. */
static void describe_failure(struct worker *self) {
    struct work *work = self->work;
    const struct sweep_request *request = &work->sum->request;
    struct fault_plan *plan = &self->plan;
    const struct violation *violation = &self->trial.violation;
    struct err_info info = { "" };
    if (plan->programs != NULL) *plan = self->trial.done;
    if (violation->property != PROPERTY_N1) programs_end_twins(plan->seed);
    const int effort = plan->programs != NULL ? SHRINK_LIVES_MAX : SHRINK_RUNS_MAX;
    if (!request->as_found) (void)trial_shrink(&self->trial, plan, &self->scratch, effort);

    struct sweep_failure failure = { .seed = plan->seed,
                                     .t_us = (uint64_t)violation->t_us,
                                     .nodes = plan->config.nodes };
    for (int i = 0; i < plan->count; i++) failure.faults += !plan->fault[i].cure;
    text_copy(failure.property, sizeof failure.property, property_name(violation->property));
    text_copy(failure.detail, sizeof failure.detail, violation->detail);
    text_copy(failure.version, sizeof failure.version, program_version);
    snprintf(failure.replay, sizeof failure.replay,
             "ringleader sweep --seeds %" PRIu64 "..%" PRIu64 "%s", plan->seed, plan->seed,
             request->options);
    enum err err = write_failure(self, &failure, &info);

    pthread_mutex_lock(&work->lock);
    if (!sweep_add_failure(work->sum, &failure) && err == ERR_NONE) err = ERR_NO_MEMORY;
    note_error(work, err, &info);
    pthread_mutex_unlock(&work->lock);
}

static struct seed_result result_of(const struct worker *self, uint64_t nth) {
    const struct trial *trial = &self->trial;
    const struct monitor *monitor = &trial->monitor;
    const struct availability availability = state_availability(&monitor->state, trial->ended_us);
    struct sweep_counts counts = {
        .runs = 1,
        .failed = trial->failed,
        .events = monitor->verdict.events,
        .elections = monitor->verdict.elections,
        .faults = self->plan.count,
        .cluster_us = (uint64_t)monitor->state.now_us,
        .recovery_seed = self->plan.seed,
        .unjudged = monitor_unjudged(monitor, trial->ended_us),
    };
    if (trial->failed && counts.unjudged.why[PROPERTY_L1] == UNJUDGED_FAULTS)
        counts.unjudged.why[PROPERTY_L1] = UNJUDGED_NOT; /* it was stopped amid its faults */
    for (enum sometimes_kind kind = 0; kind < SOMETIMES_COUNT; kind++)
        counts.sometimes[kind] = sometimes_saw(&trial->sometimes, kind);
    if (trial->recovered_us >= 0)
        counts.recovery_permille =
            (uint64_t)(trial->recovered_us * 1000 / plan_recovery_us(&self->plan));
    return (struct seed_result){ nth, counts, availability.longest.length_us,
                                 availability.split_us };
}

static void add_to_sum(struct sweep_totals *sum, const struct seed_result *result) {
    sweep_add_counts(&sum->counts, &result->counts);
    histogram_add(&sum->outage, result->outage_us, result->counts.recovery_seed);
    histogram_add(&sum->split, result->split_us, result->counts.recovery_seed);
}

/* Takes a result, and adds all whose turn has come to the sum.  The lock is held. */
static void count_result(struct work *work, struct seed_result result) {
    if (work->counted == UINT64_MAX) return;
    struct seed_result *early = realloc(work->early, (work->early_count + 1) * sizeof *early);
    if (early == NULL) {
        note_error(work, ERR_NO_MEMORY, &(struct err_info){ "out of memory for the sum" });
        work->end = 0;
        return;
    }
    work->early = early;
    early[work->early_count++] = result;
    for (size_t i = 0; i < work->early_count;) {
        if (early[i++].nth != work->counted) continue;
        result = early[i - 1];
        early[i - 1] = early[--work->early_count];
        add_to_sum(work->sum, &result);
        work->counted++;
        i = 0;
        if (result.counts.failed == 0 || work->keep_going) continue;
        work->early_count = 0; /* the sweep ends here, whatever other workers have begun */
        work->counted = UINT64_MAX;
    }
}

static void *work_through_seeds(void *argument) {
    struct worker *self = argument;
    struct work *work = self->work;
    const struct sweep_totals *sum = work->sum;
    pthread_mutex_lock(&work->lock);
    while (work->next < work->end) {
        const uint64_t nth = work->next++;
        pthread_mutex_unlock(&work->lock);
        plan_draw(&self->plan, &sum->request.wish, sweep_nth_seed(&sum->request, nth));
        const bool holds = trial_run(&self->trial, &self->plan, NULL);
        pthread_mutex_lock(&work->lock);

        note_error(work, self->trial.err, &self->trial.info);
        if (self->trial.err != ERR_NONE) work->end = 0;
        if (self->trial.broken_off) break;
        count_result(work, result_of(self, nth));
        if (holds) continue;
        if (!work->keep_going) { /* the worker keeps its failure, in case it is the first of all */
            work->end = 0;
            break;
        }
        if (sum->described >= DESCRIBED_MAX &&
            sum->failures[DESCRIBED_MAX - 1].seed < self->plan.seed)
            continue;
        pthread_mutex_unlock(&work->lock);
        describe_failure(self);
        pthread_mutex_lock(&work->lock);
    }
    work->running--;
    pthread_mutex_unlock(&work->lock);
    return NULL;
}

/* The main thread only watches for signals, and shows the progress:
 * "1204 of 100000 seeds, 0 failed, 812 a second, 2 min left". */
static void watch(struct work *work, bool shows_progress, int64_t from_us) {
    const uint64_t seeds = sweep_seed_count(&work->sum->request);
    int64_t shown_us = from_us;
    for (bool over = false; !over;) {
        (void)sys_poll(NULL, 0, 25 * NS_PER_MS);
        pthread_mutex_lock(&work->lock);
        over = work->running == 0;
        const uint64_t runs = work->sum->counts.runs, failed = work->sum->counts.failed;
        if (signals_pending() != 0) work->end = 0;
        pthread_mutex_unlock(&work->lock);
        if (!shows_progress || clock_now_us() - shown_us < 200 * US_PER_MS) continue;

        shown_us = clock_now_us();
        struct text pace = text_local(100);
        if (runs > 0 && shown_us - from_us >= US_PER_S) { /* before that it means little */
            const double per_second = (double)runs * US_PER_S / (double)(shown_us - from_us);
            const double left_us = (double)(seeds - runs) / per_second * US_PER_S;
            text_addf(&pace, per_second < 10 ? ", %.1f a second, " : ", %.0f a second, ",
                      per_second);
            text_add(&pace, words_duration(left_us < 1e15 ? (int64_t)left_us : TIME_NEVER).at);
            text_add(&pace, " left");
        }
        print(stderr, "\r%" PRIu64 " of %" PRIu64 " seeds, %" PRIu64 " failed%s\033[K", runs, seeds,
              failed, pace.at);
    }
    if (shown_us > from_us) fputs("\r\033[K", stderr);
}

/* Returns their number.  The lock is held.  After an error, those already started find no work. */
static int start_workers(struct work *work, struct worker *workers[JOBS_MAX]) {
    const int jobs = options_jobs(work->line, JOBS_MAX);
    int count = 0;
    while (count < jobs && (uint64_t)count < work->end) {
        struct worker *worker = calloc(1, sizeof *worker);
        if (worker != NULL) {
            worker->sink.put = write_event;
            worker->work = work;
            worker->trial.interrupted = signals_interrupt;
            worker->trial.play = play_programs;
        }
        if (worker != NULL && sys_thread(&worker->thread, work_through_seeds, worker)) {
            workers[count++] = worker;
            continue;
        }
        work->err = err_say(&work->info, ERR_NO_THREAD,
                            "cannot start a job: %s; take fewer (--jobs)", strerror(errno));
        work->end = 0;
        free(worker);
    }
    work->running = count;
    return count;
}

enum err sweep_run(struct sweep_totals *sum, const struct options *line, struct err_info *info) {
    struct worker *workers[JOBS_MAX], *first = NULL;
    struct work work = { line, options_has(line, "keep-going"), PTHREAD_MUTEX_INITIALIZER,
                         .sum = sum };
    const bool shows_progress = isatty(STDERR_FILENO) != 0 && !options_has(line, "quiet");
    const int64_t from_us = clock_now_us();
    sweep_read_request(&sum->request, line);
    text_copy(sum->version, sizeof sum->version, program_version);
    work.end = sweep_seed_count(&sum->request);

    pthread_mutex_lock(&work.lock);
    const int count = start_workers(&work, workers);
    pthread_mutex_unlock(&work.lock);
    watch(&work, shows_progress, from_us);
    for (int i = 0; i < count; i++) {
        ENSURE(pthread_join(workers[i]->thread, NULL) == 0);
        if (workers[i]->trial.failed && (first == NULL || workers[i]->plan.seed < first->plan.seed))
            first = workers[i];
    }

    if (first != NULL && !work.keep_going) {
        if (shows_progress)
            print(stderr, "seed %" PRIu64 ": %s; looking for a shorter way there\033[K",
                  first->plan.seed, first->trial.violation.detail);
        describe_failure(first);
        if (shows_progress) fputs("\r\033[K", stderr);
    }
    for (int i = 0; i < count; i++) free(workers[i]);
    for (size_t i = 0; i < work.early_count; i++) add_to_sum(sum, &work.early[i]);
    free(work.early);
    if (sum->described > DESCRIBED_MAX) sum->described = DESCRIBED_MAX;
    sum->counts.seconds = (double)(clock_now_us() - from_us) / US_PER_S;
    *info = work.info;
    return work.err;
}

/* ---- the command ----------------------------------------------------------------------------- */

void sweep_read_request(struct sweep_request *self, const struct options *line) {
    const struct settings *settings = &line->settings;
    struct plan_options *wish = &self->wish;
    *self = (struct sweep_request){
        .wish = { .nodes_min = (uint8_t)options_number(line, "nodes", NODES_MIN),
                  .nodes_max = (uint8_t)options_second(line, "nodes", NODES_MAX),
                  .policy = settings->quorum,
                  .broken = settings->broken,
                  .timers = settings->timers,
                  .max_outage_us = settings->max_outage_us,
                  .faults_us = options_us(line, "for", 0),
                  .messages = line->repeated,
                  .message_count = line->repeated_count },
        .programs = settings->programs,
        .first_seed = options_number(line, "seeds", 1),
        .last_seed = options_second(line, "seeds", 1000),
        .shard = options_number(line, "shard", 1),
        .shards = options_second(line, "shard", 1),
        .as_found = options_has(line, "no-shorten"),
    };
    if (settings_run_program(settings)) {
        wish->programs = &self->programs;
        wish->policy = QUORUM_MAJORITY; /* which survives every kind of fault */
        /* A program's answer takes thousands of times as long as a step of ours: fewer faults. */
        if (wish->faults_us == 0) wish->faults_us = 3 * US_PER_S;
        if (wish->timers.hop_us == 0) wish->timers.hop_us = 5 * US_PER_MS;
        /* Ten elections of a program whose timeout is two or three seconds. */
        if (self->programs.recover_us == 0) self->programs.recover_us = 30 * US_PER_S;
    }

    struct text again = text_in(self->options, sizeof self->options);
    options_print_settings(settings, &again);
    if (options_has(line, "nodes")) text_addf(&again, " --nodes %s", options_text(line, "nodes"));
    if (options_has(line, "for")) text_addf(&again, " --for %s", options_text(line, "for"));
    if (self->as_found) text_add(&again, " --no-shorten");
    for (int i = 0; i < line->repeated_count; i++) {
        text_add(&again, " --tell ");
        text_add_shell_word(&again, line->repeated[i]);
    }
    options_print_program(settings, &again);
}

/* Checks --tell, and the timers on every size of ring; makes the folder of --out. */
static int prepare(const struct options *line) {
    const char *folder = options_text(line, "out");
    struct settings settings = line->settings;
    struct trace_header header;
    struct complaints wrong;
    struct stat status;
    if (line->repeated_count > 0 && !settings_run_program(&settings))
        return setup_refuse("--tell needs a program for the nodes: ringleader ... -- PROGRAM");
    for (int i = 0; i < line->repeated_count; i++) {
        struct reader reader;
        char body[NOTE_BYTES];
        reader_init(&reader, line->repeated[i], strlen(line->repeated[i]), NODES_MAX);
        if (!reader_object(&reader, body, sizeof body) && !reader_fail(&reader))
            return setup_refuse("--tell: %s", reader.error.message);
    }

    settings.given |= SETTING_BIT(NODES);
    settings.nodes = (uint8_t)options_number(line, "nodes", NODES_MIN);
    for (; !settings.unsafe && settings.nodes <= options_second(line, "nodes", NODES_MAX);
         settings.nodes++) {
        (void)setup_header(&settings, NULL, NULL, &header, &wrong);
        if (setup_say(&wrong) != EXIT_HOLDS) return EXIT_USAGE;
    }

    if (folder == NULL) return EXIT_HOLDS;
    if (strlen(folder) + sizeof "/sweep-18446744073709551615.jsonl" > SWEEP_PATH_BYTES) {
        errno = ENAMETOOLONG;
    } else if (mkdir(folder, 0777) == 0 || errno == EEXIST) {
        if (stat(folder, &status) == 0 && S_ISDIR(status.st_mode)) return EXIT_HOLDS;
        errno = ENOTDIR;
    }
    print(stderr, "ringleader: sweep: --out: cannot make %s: %s\n", folder, strerror(errno));
    return EXIT_ENVIRONMENT;
}

static int sweep_main(const struct options *line) {
    static struct sweep_totals sum; /* large */
    struct err_info info = { "" };
    const bool merges = options_has(line, "merge");
    int code = merges ? EXIT_HOLDS : prepare(line);
    if (code != EXIT_HOLDS) return code;
    if (!merges) {
        signals_install();
        programs_first_seed(options_number(line, "seeds", 1) + options_number(line, "shard", 1) -
                            1);
    }
    const enum err err = merges ? sweep_merge(&sum, &info) : sweep_run(&sum, line, &info);

    const bool has_result = err == ERR_NONE || !merges; /* a failure counts without its files */
    if (has_result) sweep_print(&sum, line);
    free(sum.failures);
    code = setup_fail(err, &info);
    if (has_result && sum.counts.failed > 0) return EXIT_VIOLATED;
    if (code != EXIT_HOLDS) return code;
    const bool is_open = sum.counts.runs < sweep_seed_count(&sum.request) ||
                         unjudged_any(&sum.counts.unjudged, options_number(line, "judge", 0));
    return is_open ? EXIT_INCONCLUSIVE : EXIT_HOLDS;
}

static void list_faults(struct manual *out) {
    manual_head(out, "Kinds of faults (* not with quorum none)");
#define X(symbol, name, policies, help)                                                            \
    manual_row(out, (policies) == BY_ALL ? name : name " *", help);
    FAULT_KINDS(X)
#undef X
}

const struct subcommand cmd_sweep = {
    .name = "sweep",
    .operands = "",
    .summary = "many seeds of random faults in virtual time",
    .options = { options },
    .settings = ALL_SETTINGS & ~(SETTING_BIT(NODES) | SETTING_BIT(SEED) | SETTING_BIT(ENGINE) |
                                 SETTING_BIT(RING) | SETTINGS_OF_SYSTEMS),
    .takes_program = true,
    .needs_virtual_time = true,
    .has_verdict = true,
    .more_help = list_faults,
    .main = sweep_main,
};
