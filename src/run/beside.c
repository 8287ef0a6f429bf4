#include "run.h"

#include <stdlib.h>
#include <string.h>

/* Some 25 ms: a long run must not keep a key waiting, and a program takes its time to answer. */
enum { EVENTS_PER_TURN = 50000, PROGRAM_EVENTS_PER_TURN = 200 };

/* ---- its settings --------------------------------------------------------------------- */

static const char built_in[] = "built-in";

/* Is the first word that of a setting, or a slip for one rather than a program's name? */
static bool means_settings(const char *words) {
    const char *known[SETTING_COUNT];
    struct text word = text_local(NAME_BYTES);
    const size_t length = strcspn(words, " =,+");
    text_add_n(&word, words, length);
    for (unsigned i = 0; i < SETTING_COUNT; i++) {
        known[i] = setting_word((enum setting)i);
        if (text_equal(known[i], word.at)) return true;
    }
    if (length == 0) return true;
    if (gallery_find(words) != NULL || system_find(words) != NULL) return false;
    return strpbrk(word.at, "/.") == NULL && !programs_on_path(word.at) &&
           text_nearest(word.at, known, SETTING_COUNT) != NULL;
}

bool beside_parse(struct settings *over, const char *words, struct statement_error *error) {
    const char *rest = words + strspn(words, " ");
    const bool own = text_starts(rest, built_in) && strcspn(rest, " ,") == sizeof built_in - 1;
    if (own) rest += sizeof built_in - 1;
    if (!own && !means_settings(rest)) {
        settings_init(over);
        return settings_set_program(over, rest, error);
    }
    if (!settings_parse(over, rest, error)) {
        error->column += (uint32_t)(rest - words);
        return false;
    }
    if (own) over->given |= 1u << SETTING_PROGRAM;
    return true;
}

/* What says how to run the first world's nodes, and does not suit these. */
static uint32_t not_inherited(const struct trace_header *first, const struct settings *all) {
    const uint32_t how_to_talk = 1u << SETTING_NAMES | 1u << SETTING_LEADER_SENDS;
    const struct builtin *system = system_find(all->programs.command);
    if (!settings_run_program(all)) return how_to_talk | SETTINGS_OF_SYSTEMS;
    if (system != NULL && system != system_find(first->programs.command))
        return 1u << SETTING_STATE | 1u << SETTING_CLIENT | 1u << SETTING_FAILOVER |
               1u << SETTING_OVERLAP;
    /* Programs have rules of their own; who asks for ours all the same is told so. */
    return SETTINGS_OF_ELECTION | (systems_meant(&all->programs) ? 0 : SETTINGS_OF_SYSTEMS);
}

/* Those of the first run, but for what is set otherwise.  The timers stay, so that nothing else
 * differs; where they do not fit (another hop, more nodes) those that follow from others are
 * derived anew.
 *   derived  0: none; 1: all but the heartbeat; 2: all */
static void lay_over(const struct trace_header *first, const struct settings *over, int derived,
                     struct settings *out) {
    settings_of_run(first, out);
    struct timers *timers = &out->timers;
    if (derived > 0)
        timers->hop_timeout_us = timers->lease_us = timers->promise_us = timers->stand_us = 0;
    if (derived > 1) timers->heartbeat_us = 0;
    if (settings_have(over, SETTING_NODES)) out->ring.count = 0;
    settings_lay(out, over);
    out->given &= ~(not_inherited(first, out) & ~over->given);
}

static bool refuse(struct text *why_not, const char *why) {
    text_add(why_not, why);
    return false;
}

static bool make_header(struct beside *self, struct text *why_not) {
    struct complaints wrong;
    for (int derived = 0; derived < 3; derived++) {
        struct settings all;
        lay_over(&self->first, &self->over, derived, &all);
        if (systems_meant(&all.programs) != self->first.elect.system)
            return refuse(why_not,
                          "a real system runs only beside a real one; see ringleader compare");
        if (!setup_header(&all, NULL, NULL, &self->header, &wrong)) continue;
        text_copy(self->header.scenario, sizeof self->header.scenario, self->first.scenario);
        if (!self->header.elect.system) self->header.engine = ENGINE_SIM;
        return true;
    }
    setup_why_not(&wrong, why_not);
    return false;
}

static bool can_be(const struct beside *self, struct text *why_not) {
    const struct settings *over = &self->over;
    const uint8_t nodes = self->first.elect.nodes;
    if (self->first.engine == ENGINE_CHECK)
        return refuse(why_not, "check has chosen what happens in this run: it cannot be simulated");
    if (settings_have(over, SETTING_ENGINE) && over->engine != ENGINE_SIM)
        return refuse(why_not, self->first.elect.system ? "a real system has only one engine"
                                                        : "the second world is always simulated");
    if (!settings_have(over, SETTING_NODES) || over->nodes >= nodes) return true;
    text_addf(why_not, "it needs the nodes A to %s, too: what happens to them happens in both",
              node_name((uint8_t)(nodes - 1)));
    return false;
}

/* ---- opening --------------------------------------------------------------------------- */

static void hear(struct event_sink *sink, const struct event *event) {
    history_add(&((struct beside *)sink)->history, event); /* its first member */
}
_Static_assert(offsetof(struct beside, sink) == 0, "hear() finds the world from its sink");

static void end(struct beside *self) {
    (void)session_close(&self->session);
    history_close(&self->history);
}

/* From the beginning.  False: why_session() tells. */
static bool begin(struct beside *self) {
    const struct session_options opening = { .header = &self->header, .interactive = true };
    end(self);
    self->followed = 0;
    self->paired_us = TIME_PAST;
    self->impaired = SET_EMPTY;
    for (uint8_t i = 0; i < NODES_MAX; i++) self->partners.of[i] = i;
    if (!history_open(&self->history, &self->header)) return false;
    programs_watched(true);
    const enum err err = session_open(&self->session, &opening);
    programs_watched(false);
    if (err != ERR_NONE) return false;
    self->session.to = &self->sink;
    history_follow(&self->history, &self->session.monitor.state);
    return true;
}

static const char *why_session(const struct beside *self) {
    const struct session *session = &self->session;
    if (session->info.text[0] != '\0') return session->info.text;
    return err_text(session->err != ERR_NONE ? session->err : ERR_NO_MEMORY);
}

static bool plan(struct beside *self, const struct trace_header *first, const struct settings *over,
                 struct text *why_not) {
    self->first = *first;
    self->over = *over;
    /* `quorum none` beside a program: only the built-in election has that */
    if (first->elect.programs && !first->elect.system && (over->given & SETTINGS_OF_ELECTION) != 0)
        self->over.given |= 1u << SETTING_PROGRAM;
    return can_be(self, why_not) && make_header(self, why_not);
}

bool beside_can_be(const struct trace_header *first, const struct settings *over,
                   struct text *why_not) {
    static struct beside planned; /* large */
    return plan(&planned, first, over, why_not);
}

struct beside *beside_open(const struct trace_header *first, const struct settings *over,
                           struct text *why_not) {
    struct beside *self = calloc(1, sizeof *self);
    if (self == NULL) {
        text_add(why_not, "out of memory");
        return NULL;
    }
    self->sink.put = hear;
    if (plan(self, first, over, why_not)) {
        if (begin(self)) return self;
        text_add(why_not, why_session(self));
    }
    beside_close(self);
    return NULL;
}

void beside_close(struct beside *self) {
    if (self == NULL) return;
    end(self);
    free(self);
}

/* ---- partners ------------------------------------------------------------------------------ */

/* Has the same been done to both, so that nothing changes if they swap partners? */
static bool are_alike(const struct beside *self, const struct state *state, uint8_t x, uint8_t y) {
    const struct node_set free = set_minus(state_awake(state), self->impaired);
    if (!set_has(free, x) || !set_has(free, y)) return false;
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        const uint8_t swapped = i == x ? y : i == y ? x : i;
        if (state_reaches(state, x, i) != state_reaches(state, y, swapped) ||
            state_reaches(state, i, x) != state_reaches(state, swapped, y))
            return false;
    }
    return true;
}

static void pair(const struct beside *self, const struct state *second, uint8_t node,
                 uint8_t partner, struct partners *partners) {
    uint8_t other = 0;
    if (!are_alike(self, second, partners->of[node], partner)) return;
    while (partners->of[other] != partner) other++;
    partners->of[other] = partners->of[node];
    partners->of[node] = partner;
}

/* Namesakes where that can be, then leader with leader. */
struct partners beside_partners(const struct beside *self, const struct state *first,
                                const struct state *second, int64_t now_us) {
    struct partners partners = self->partners;
    const int64_t its_us = beside_us(self, now_us);
    const uint8_t leader = state_leader(first, now_us), its_leader = state_leader(second, its_us);
    for (uint8_t i = 0; i < second->elect.nodes; i++) pair(self, second, i, i, &partners);
    if (leader != NODE_NONE && its_leader != NODE_NONE &&
        !state_leads(second, partners.of[leader], its_us))
        pair(self, second, leader, its_leader, &partners);
    return partners;
}

static struct node_set partners_of(const struct partners *self, struct node_set nodes) {
    struct node_set partners = SET_EMPTY;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (set_has(nodes, i)) partners = set_with(partners, self->of[i]);
    }
    return partners;
}

void partners_apply(const struct partners *self, struct command *command) {
    command->who = partners_of(self, command->who);
    if (command->x < NODES_MAX) command->x = self->of[command->x];
    if (command->y < NODES_MAX) command->y = self->of[command->y];
    for (uint8_t i = 0; i < command->group_count; i++)
        command->group[i] = partners_of(self, command->group[i]);
}

static void note_impaired(struct beside *self, const struct command *command) {
    struct node_set who = command->who;
    const bool fault = command->fails || command->hangs || command->delay_us != 0 ||
                       command->ppm != 0 || command->drift_ppm != 0;
    if (command_affects_links(command->kind) && command->x < NODES_MAX && command->y < NODES_MAX) {
        if (fault) who = set_with(set_of(command->x), command->y);
    } else if (command->kind != COMMAND_DISK && command->kind != COMMAND_DRIFT) {
        return;
    }
    self->impaired = fault ? set_or(self->impaired, who) : set_minus(self->impaired, who);
}

/* The command at self->followed.  Those of one instant have the same partners. */
static void carry_out(struct beside *self, const struct history *first, struct event *did) {
    if (did->t_us != self->paired_us) {
        const struct view *then = history_view(first, &self->of_first, self->followed);
        self->partners =
            beside_partners(self, then->state, &self->session.monitor.state, did->t_us);
        self->paired_us = did->t_us;
    }
    partners_apply(&self->partners, &did->command);
    note_impaired(self, &did->command);
    session_submit(&self->session, &did->command, 1);
}

/* ---- following --------------------------------------------------------------------------- */

/* Simulate up to to_us.  False: not all of it, or it failed. */
static bool run_to(struct beside *self, int64_t to_us, int *events) {
    static struct event event;
    self->session.until_us = to_us;
    for (; *events > 0; --*events) {
        if (session_next(&self->session, false, &event) != ENGINE_EVENT)
            return self->session.err == ERR_NONE;
    }
    return false;
}

/* The next command of the first world, not later than to_us. */
static bool next_command(struct beside *self, const struct history *first, int64_t to_us,
                         struct event *out) {
    for (;;) {
        const size_t at = history_find(first, HISTORY_TURNS, self->followed, true, out);
        self->followed = at;
        if (at == first->count || out->t_us > to_us) return false;
        if (out->kind == EVENT_COMMAND) return true;
        self->followed++;
    }
}

/* What was done in the first world is done here, then time goes on.  False: not all of it. */
static bool live_through(struct beside *self, const struct history *first, int64_t to_us) {
    static struct event did;
    int events = self->header.elect.programs ? PROGRAM_EVENTS_PER_TURN : EVENTS_PER_TURN;
    while (next_command(self, first, to_us, &did)) {
        if (!run_to(self, did.t_us, &events)) return false;
        carry_out(self, first, &did);
        self->followed++;
    }
    return run_to(self, to_us, &events);
}

/* The same in real time.  Commands wait until this world has started. */
static bool keep_up(struct beside *self, const struct history *first, int64_t to_us) {
    static struct event did;
    const struct engine *engine = self->session.engine;
    int events = EVENTS_PER_TURN;
    self->behind_us = to_us - engine->ops->now_us(engine);
    while (writes_ready(&self->session.monitor.state.writes) &&
           next_command(self, first, to_us, &did)) {
        if (did.command.kind != COMMAND_NOTE) carry_out(self, first, &did);
        self->followed++;
    }
    return run_to(self, TIME_NEVER, &events);
}

void beside_pause(struct beside *self, bool paused) {
    if (self->header.elect.system) self->session.engine->ops->pause(self->session.engine, paused);
}

enum beside_answer beside_follow(struct beside *self, const struct history *first, int64_t to_us,
                                 struct text *why_not) {
    const bool another = self->run != history_run(first);
    const bool fresh = !another || self->run == 0 || begin(self);
    self->history.bytes_max = first->bytes_max;
    self->run = history_run(first);
    if (fresh && self->followed < first->first) {
        text_add(why_not, "the beginning of the run is forgotten");
        return BESIDE_FAILED;
    }
    if (fresh && (self->header.elect.system ? keep_up : live_through)(self, first, to_us))
        return BESIDE_THERE;
    if (fresh && self->session.err == ERR_NONE) return BESIDE_BEHIND;
    text_add(why_not, why_session(self));
    return BESIDE_FAILED;
}

/* ---- asking -------------------------------------------------------------------------------- */

int64_t beside_us(const struct beside *self, int64_t now_us) {
    return now_us > self->behind_us ? now_us - self->behind_us : 0;
}

const struct view *beside_view(struct beside *self, int64_t now_us) {
    now_us = beside_us(self, now_us);
    if (now_us >= self->session.now_us) return history_newest(&self->history);
    return history_view(&self->history, &self->moment, history_until(&self->history, now_us));
}

const struct monitor *beside_monitor(const struct beside *self) {
    return &self->session.monitor;
}

void beside_say(const struct beside *self, bool second, struct text *out) {
    struct settings all;
    settings_of_run(second ? &self->header : &self->first, &all);
    all.mended = all.broken.bits == 0; /* "break none" */
    const bool program = settings_run_program(&all);
    uint32_t said =
        self->over.given & ~(1u << SETTING_NAME | 1u << SETTING_UNSAFE | 1u << SETTING_ENGINE);
    if (program) said &= ~SETTINGS_OF_ELECTION;
    const char *before = "";
    if (settings_have(&self->over, SETTING_PROGRAM)) {
        text_addf(out, "%s", program ? all.programs.command : built_in);
        before = ", ";
    }
    for (unsigned i = 0; i < SETTING_COUNT; i++) {
        if ((said >> i & 1) == 0 || i == SETTING_PROGRAM) continue;
        text_add(out, before);
        setting_print(&all, (enum setting)i, out);
        before = ", ";
    }
}

bool beside_is_left(const struct beside *self) {
    return self->header.elect.policy == QUORUM_NONE && self->first.elect.policy != QUORUM_NONE;
}
