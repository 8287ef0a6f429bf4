/* `grade`: which command lines decide each property, and what is said when one fails. */
#include "commands/grade.h"

#include <stdlib.h>
#include <unistd.h>

#include "commands.h"

/* All work is bounded by these.  Raft's three nodes have 171248 states. */
#define THREE " -n 3 --states 400000"
#define NARROW THREE " --duplicates 0 --channel 1"
#define MORE " --kills 0 --states 30000"
#define SWEEP_SEEDS " --seeds 1..12 -n 2..6"
enum { STEP_SEEDS = 3 };
/* What is left of two minutes is for ending the programs. */
#define TIMEOUT_US (110 * US_PER_S)

/* The searches of `check`. */
enum search {
    SEARCH_FOUR,
    SEARCH_FIVE,
    SEARCH_CALM,
    SEARCH_CRASH,
    SEARCH_MID_ANSWER,
    SEARCH_FIRST_CRASH,
    SEARCH_FIRST_MID_ANSWER,
    SEARCH_COUNT
};

enum { S1 = 1 << PROPERTY_S1, S3 = 1 << PROPERTY_S3, S6 = 1 << PROPERTY_S6, L1 = 1 << PROPERTY_L1 };

static const struct {
    const char *options;
    uint32_t properties; /* that are asked of it */
    bool first_election; /* only that; SEARCH_CALM has told its term */
    enum search deeper;  /* reaches further where this one ends at its limit; SEARCH_COUNT: none */
} searches[SEARCH_COUNT] = {
    [SEARCH_FOUR] = { " -n 4" MORE, S1, true, SEARCH_COUNT },
    [SEARCH_FIVE] = { " -n 5" MORE, S1, true, SEARCH_COUNT },
    [SEARCH_CALM] = { THREE " --kills 0", S1 | S3 | S6, false, SEARCH_COUNT },
    [SEARCH_CRASH] = { THREE " --whole-answers", S1, false, SEARCH_FIRST_CRASH },
    [SEARCH_MID_ANSWER] = { THREE, S1 | S3 | L1, false, SEARCH_FIRST_MID_ANSWER },
    [SEARCH_FIRST_CRASH] = { NARROW " --whole-answers", S1, true, SEARCH_COUNT },
    [SEARCH_FIRST_MID_ANSWER] = { NARROW, S1 | S3, true, SEARCH_COUNT },
};

/* A property is looked at only when the one that it rests on holds.  So no flaw is blamed on a
 * crash that shows without one, and who never elects has no point for never electing two. */
static const struct rule_of_grading {
    enum criterion rests_on; /* CRITERION_COUNT: on none */
    enum search search;      /* SEARCH_COUNT: it is no matter for `check` */
    enum property property;
    const char *missing;
} rules[CRITERION_COUNT] = {
    [CRITERION_FAILOVER] = { CRITERION_COUNT, SEARCH_COUNT, PROPERTY_L1,
                             "Three nodes have to elect a leader, and another when it is killed." },
    [CRITERION_ONE_LEADER] = { CRITERION_FAILOVER, SEARCH_CALM, PROPERTY_S1,
                               "Two nodes can lead in one term, though nobody crashes." },
    [CRITERION_MAJORITY] = { CRITERION_ONE_LEADER, SEARCH_FOUR, PROPERTY_S1,
                             "A leader needs the votes of more than half of all nodes, and a vote "
                             "that arrives twice counts once." },
    [CRITERION_FOLLOWERS] = { CRITERION_FAILOVER, SEARCH_CALM, PROPERTY_S6,
                              "A node names a `leader` that does not lead in that term." },
    [CRITERION_TERMS] = { CRITERION_FAILOVER, SEARCH_CALM, PROPERTY_S3,
                          "A node goes back to an older term, though it has not crashed." },
    [CRITERION_STORED_TERM] = { CRITERION_TERMS, SEARCH_MID_ANSWER, PROPERTY_S3,
                                "A node forgets its term in a crash: `store` it, and take it from "
                                "`stored`." },
    [CRITERION_STORED_VOTE] = { CRITERION_ONE_LEADER, SEARCH_CRASH, PROPERTY_S1,
                                "After a crash a term can have two leaders: a node has to `store` "
                                "for whom it voted, and take that from `stored`." },
    [CRITERION_STORE_FIRST] = { CRITERION_STORED_VOTE, SEARCH_MID_ANSWER, PROPERTY_S1,
                                "A message leaves before what it promises is stored: write `store` "
                                "first." },
    [CRITERION_RECOVERY] = { CRITERION_FAILOVER, SEARCH_MID_ANSWER, PROPERTY_L1,
                             "The nodes can come to a state from which nobody ever leads." },
    [CRITERION_SWEEP] = { CRITERION_FAILOVER, SEARCH_COUNT, PROPERTY_COUNT,
                          "Under random crashes, cuts and slow links something goes wrong." },
};

static const char misbehaves[] =
    "The program does not keep to the protocol (ringleader help nodes).";

/* What each search has found about each property; "" as a command: nothing so far. */
static struct finding searched[SEARCH_COUNT][PROPERTY_COUNT];

static void decide(struct mark *mark, enum mark_result result, const char *missing) {
    mark->result = result;
    mark->missing = missing;
}

/* ---- check ------------------------------------------------------------------------------ */

/* One search for all properties that are still open.  It ends at the first that breaks, and then
 * tells nothing about the others. */
static void search_once(struct grading *self, enum search search) {
    static struct finding found; /* large */
    struct finding *of = searched[search];
    struct text options = text_local(200);
    uint32_t open = 0;
    text_add(&options, searches[search].options);
    if (searches[search].first_election) text_addf(&options, " --terms %d", self->first_term);
    for (unsigned i = 0; i < PROPERTY_COUNT; i++) {
        if ((searches[search].properties >> i & 1) == 0 || of[i].command[0] != '\0') continue;
        text_addf(&options, " --property %s", property_name((enum property)i));
        open |= 1u << i;
    }
    grade_try_check(self, options.at, &found);
    if (found.first_term > 0 && search == SEARCH_CALM) self->first_term = found.first_term;
    if ((open >> found.broken & 1) != 0) open = 1u << found.broken;
    for (unsigned i = 0; i < PROPERTY_COUNT; i++) {
        if ((open >> i & 1) != 0) of[i] = found;
    }
}

static const struct finding *check(struct grading *self, enum search search,
                                   enum property property) {
    const struct finding *found = &searched[search][property];
    const enum search deeper = searches[search].deeper;
    if (search == SEARCH_CRASH) { /* all its behaviours are among those of the other */
        const struct finding *wider = check(self, SEARCH_MID_ANSWER, property);
        if (wider->holds) return wider;
    }
    while (found->command[0] == '\0' && self->exit == EXIT_HOLDS) search_once(self, search);
    const bool goes_on = found->holds && !found->complete && deeper != SEARCH_COUNT &&
                         (searches[deeper].properties >> property & 1) != 0;
    return goes_on ? check(self, deeper, property) : found;
}

static void mark_by_check(struct grading *self, struct mark *mark, enum search search,
                          const struct rule_of_grading *rule) {
    const enum property property = rule->property;
    struct finding *found = &mark->finding;
    *found = *check(self, search, property);
    const enum unjudged_reason why = found->unjudged.why[property];
    if (found->broken == property) {
        decide(mark, MARK_FAILS, rule->missing);
    } else if (found->broken == PROPERTY_N1) {
        decide(mark, MARK_UNJUDGED, misbehaves);
    } else if (!found->holds) {
        decide(mark, MARK_UNJUDGED, "`check` cannot explore this program (ringleader help nodes).");
    } else if (why == UNJUDGED_TERM || why == UNJUDGED_LEADER) {
        text_copy(found->seen, sizeof found->seen, unjudged_reason(why));
        decide(mark, MARK_UNJUDGED,
               why == UNJUDGED_TERM ? "It takes an election with terms: `term` in every `state`."
                                    : "A follower has to name its `leader` in its `state`.");
    } else {
        mark->result = MARK_HOLDS;
    }
}

/* ---- the marks -------------------------------------------------------------------------- */

/* What the file says about time holds in the sweep, too. */
static void sweep(struct grading *self, struct finding *out) {
    struct settings settings = self->scenario->header;
    struct text options = text_local(200);
    settings.given &= 1u << SETTING_HOP | 1u << SETTING_OVERLAP | 1u << SETTING_RECOVER;
    text_add(&options, SWEEP_SEEDS);
    options_print_settings(&settings, &options);
    grade_try_sweep(self, options.at, out);
}

static const struct mark *mark_criterion(struct grading *self, enum criterion criterion);

/* False: `mark` has no points, because `other` has none. */
static bool rests_on(struct mark *mark, const struct mark *other) {
    if (other->result == MARK_HOLDS) return true;
    mark->result = MARK_BLOCKED;
    mark->cause = other->result == MARK_BLOCKED ? other->cause : other;
    return false;
}

static void show_progress(const struct mark *mark) {
    if (isatty(STDERR_FILENO) != 0) print(stderr, "\r%s\033[K", mark != NULL ? mark->title : "");
}

static bool has_lines(const struct scenario *scenario, int step, enum statement_kind kind) {
    for (int i = 0; i < scenario->count; i++) {
        const struct scenario_line *line = &scenario->line[i];
        if (exercise_plays(&scenario->exercise, step, i) && !line->built_in &&
            line->statement.kind == kind)
            return true;
    }
    return false;
}

static const char *missing_in_scenario(const struct finding *found) {
    if (found->broken == PROPERTY_N1) return misbehaves;
    return found->unexpected ? "The nodes do not do what the scenario expects."
                             : "The scenario shows something that must never happen.";
}

/* Lines that expect nothing are passed by a program that does nothing. */
static const struct mark *mark_step(struct grading *self, int step) {
    const struct settings *header = &self->scenario->header;
    struct mark *mark = &self->mark[MARK_OF_STEP + step];
    const bool seeded = settings_have(header, SETTING_SEED);
    if (mark->result != MARK_OPEN) return mark;
    show_progress(mark);
    for (uint64_t i = 1; i <= (seeded ? 1 : STEP_SEEDS); i++) {
        grade_try_step(self, step, seeded ? header->seed : i, &mark->finding);
        if (mark->finding.holds) continue;
        decide(mark, MARK_FAILS, missing_in_scenario(&mark->finding));
        return mark;
    }
    mark->result = MARK_HOLDS;
    if (!has_lines(self->scenario, step, STATEMENT_EXPECT))
        (void)rests_on(mark, mark_criterion(self, CRITERION_FAILOVER));
    return mark;
}

static void mark_by_trying(struct grading *self, enum criterion criterion) {
    struct mark *mark = &self->mark[criterion];
    if (criterion == CRITERION_FAILOVER) grade_try_failover(self, &mark->finding);
    else sweep(self, &mark->finding);
    decide(mark, mark->finding.holds ? MARK_HOLDS : MARK_FAILS,
           mark->finding.broken == PROPERTY_N1 ? misbehaves : rules[criterion].missing);
}

/* Whatever the step says in which it stands. */
static const struct mark *mark_criterion(struct grading *self, enum criterion criterion) {
    const struct rule_of_grading *rule = &rules[criterion];
    struct mark *mark = &self->mark[criterion];
    if (mark->result != MARK_OPEN) return mark;
    if (rule->rests_on != CRITERION_COUNT && !rests_on(mark, mark_criterion(self, rule->rests_on)))
        return mark;
    show_progress(mark);
    if (rule->search == SEARCH_COUNT) mark_by_trying(self, criterion);
    else mark_by_check(self, mark, rule->search, rule);
    if (mark->result != MARK_HOLDS) return mark;
    if (criterion == CRITERION_MAJORITY) mark_by_check(self, mark, SEARCH_FIVE, rule);
    /* what `check` cannot tell, the sweep has to: it waits for a leader, too */
    if (criterion == CRITERION_RECOVERY && mark->finding.unjudged.why[PROPERTY_L1] != UNJUDGED_NOT)
        (void)rests_on(mark, mark_criterion(self, CRITERION_SWEEP));
    return mark;
}

/* A step whose own scenario fails is not done, and gives no points at all. */
static void mark_all(struct grading *self) {
    struct mark *steps = &self->mark[MARK_OF_STEP];
    const int count = self->scenario->exercise.step_count;
    const struct mark *first = mark_step(self, count > 0);
    /* whatever such a program got would be luck */
    for (int i = 0; programs_launcher.unrepeatable && i < MARK_COUNT; i++) {
        if (self->mark[i].result == MARK_OPEN) (void)rests_on(&self->mark[i], first);
    }
    for (int step = 2; step <= count; step++) (void)mark_step(self, step);
    for (int pass = 0; pass < 2; pass++) { /* the second when no other rests on them any more */
        for (unsigned i = 0; i < CRITERION_COUNT; i++) {
            struct mark *mark = &self->mark[i];
            const bool undone = mark->step > 0 && steps[mark->step].result == MARK_FAILS;
            if (mark->points == 0) continue;
            if (!undone) (void)mark_criterion(self, (enum criterion)i);
            else if (pass == 1 && (mark->result == MARK_OPEN || mark->result == MARK_HOLDS))
                (void)rests_on(mark, &steps[mark->step]);
        }
    }
    show_progress(NULL);
}

static void list_marks(struct grading *self) {
    const struct exercise *exercise = &self->scenario->exercise;
    for (unsigned i = 0; i < CRITERION_COUNT; i++) {
        self->mark[i] = (struct mark){ .name = criterion_word((enum criterion)i),
                                       .title = criterion_title((enum criterion)i),
                                       .step = exercise->points[i].step,
                                       .points = points_count(&exercise->points[i]) };
    }
    for (int step = exercise->step_count > 0; step <= exercise->step_count; step++) {
        self->mark[MARK_OF_STEP + step] =
            (struct mark){ .name = "scenario",
                           .title = step > 0 ? "what this step expects" : "what the file expects",
                           .step = step,
                           .points = points_count(&exercise->step[step].points) };
    }
}

static int grade_main(const struct options *line) {
    static struct grading self;
    struct trace_header header;
    struct complaints wrong;
    const char *source = line->operands[0];
    if (!settings_run_program(&line->settings))
        return setup_refuse("grade: which program? ringleader grade SCENARIO -- python3 node.py");
    if (text_equal(source, "-"))
        return setup_refuse("grade: the commands that it prints need a file, not stdin");
    struct scenario *scenario = setup_load(source, &wrong);
    if (scenario != NULL) (void)setup_header(&line->settings, scenario, source, &header, &wrong);
    int code = setup_say(&wrong);
    if (scenario != NULL && code == EXIT_HOLDS) {
        self.line = line;
        self.first_term = 1;
        self.scenario = scenario;
        signals_install();
        signals_interrupt_after(options_us(line, "timeout", TIMEOUT_US));
        programs_launcher.gives_up = signals_interrupt;
        list_marks(&self);
        mark_all(&self);
        code = grade_report(&self);
    }
    free(scenario);
    return code;
}

static void list_criteria(struct manual *out) {
    manual_head(out, "PROPERTY, as in `points 5 sweep`");
#define X(symbol, word, title) manual_row(out, word, title);
    CRITERIA(X)
#undef X
}

static const struct option_row grade_options[] = {
    { "timeout", "DUR", "give up without points after this much real time (default 110s)",
      TAKES_DURATION, .min = 1 },
    JOBS_OPTION,
    FORMAT_OPTION("text", "json"),
    { 0 },
};

const struct subcommand cmd_grade = {
    .name = "grade",
    .operands = "SCENARIO",
    .summary = "points for a program, by an exercise",
    .options = { grade_options },
    .notes =
        "The program comes after --. Any scenario is an exercise; a sweep and `check` always\n"
        "belong to it. Exit code 0 for full points, else 1; 3 and no points if it is too slow.\n"
        "To build Raft's election in four steps (ringleader help teaching):\n\n"
        "  ringleader new build-raft.ring\n"
        "  ringleader grade build-raft -- python3 node.py\n",
    .takes_program = true,
    .needs_virtual_time = true,
    .more_help = list_criteria,
    .main = grade_main,
};
