/* The built-in election as a model for the search, and the counterexamples that come of it. */
#include <stdlib.h>
#include <string.h>

#include "explore/election_model.h"
#include "explore/search.h"

enum {
    PARALLEL_MIN = 1024,
    SHORTEN_STATES_MAX = 1000000, /* for a search that only shortens a path */
};

/* ---- the model ---- */

static void add_successor(struct explore_state *state, struct move move, struct successors *out) {
    static const uint8_t flags[] = {
        [AGREEMENT_MISSING] = STATE_LEADERLESS,
        [AGREEMENT_REACHED] = STATE_AGREED,
        [LEADER_MISSING] = STATE_LEADERLESS | STATE_ONE_WAY,
        [LEADER_PRESENT] = STATE_AGREED | STATE_ONE_WAY,
    };
    reduce_normalize(state);
    struct successor next = { .bytes = (uint16_t)pack_state(state, out->states + out->used),
                              .fault = move.kind >= MOVE_FIRST_FAULT,
                              .ticks = move.kind == MOVE_TICK ? move.a : 0 };
    if (next.bytes == 0) {
        if (state->overflow) out->no_room++;
        else out->beyond_terms++;
    } else if (state->config->liveness) {
        next.flags = flags[state_judge_agreement(state)];
        next.bound_ticks = (uint8_t)time_min(state_judge_bound_ticks(state), UINT8_MAX);
    }
    successors_add(out, next);
}

static void start(void *context, uint32_t index, struct successors *out) {
    struct explore_state state;
    struct move_log log;
    struct judge_safety judge;
    struct violation violation;
    log.complete = false;
    explore_start(&state, context, index, &log);
    state_judge_resume(&judge, &state);
    /* no node has a lease or a past yet, so nothing can be violated */
    ENSURE(!state_judge_move(&judge, &state, &log, &violation));
    add_successor(&state, (struct move){ MOVE_TICK, 0, 0 }, out);
}

/* Adds a successor for each move, in order, up to the first one that violates something. */
static void add_successors(const struct explore_config *config, const uint8_t *packed, size_t bytes,
                           struct successors *out, struct violation *violation) {
    struct explore_state state, after;
    struct move moves[MOVES_MAX];
    struct move_log log;
    struct judge_safety resumed, judge;
    bool has_judge = false; /* most moves need none */
    log.complete = false;
    unpack_state(packed, bytes, config, &state);
    const int count = explore_moves(&state, moves);
    for (int i = 0; i < count; i++) {
        explore_copy(&after, &state);
        explore_apply(&after, moves[i], &log);
        if (log.count > 0 || log.forged) {
            if (!has_judge) state_judge_resume(&resumed, &state);
            has_judge = true;
            memcpy(&judge, &resumed, judge_safety_bytes(config->elect.nodes));
            if (state_judge_move(&judge, &after, &log, violation)) {
                successors_add(out, (struct successor){ .fault = true });
                out->violation = 1;
                return;
            }
        }
        add_successor(&after, moves[i], out);
    }
}

static enum expansion expand(void *context, const uint8_t *state, size_t bytes, bool alone,
                             struct successors *out) {
    struct violation violation;
    (void)alone;
    add_successors(context, state, bytes, out, &violation);
    return EXPANDED;
}

struct model election_model(struct explore_config *config) {
    REQUIRE(explore_starts(config) < STATE_NONE);
    return (struct model){ .context = config,
                           .starts = (uint32_t)explore_starts(config),
                           .successors_max = MOVES_MAX,
                           .bytes_max = PACK_BYTES_MAX,
                           .parallel_min = PARALLEL_MIN,
                           .keep_edges = config->liveness,
                           .start = start,
                           .expand = expand };
}

/* ---- counterexamples ---- */

/* Finds the moves that lead through these states; from step `calm` on, only fault-free ones.  If
 * the last state has a violating move, that is added.  False: out of memory. */
static bool find_moves(const struct search_path *states, uint32_t calm, struct explore_path *path) {
    struct successor next[MOVES_MAX];
    uint8_t state[PACK_BYTES_MAX], *room = malloc(MOVES_MAX * sizeof state);
    if (room == NULL) return false;
    struct successors out = { .next = next, .states = state };
    path->start = states->start;
    start(&path->config, path->start, &out);
    size_t bytes = out.used;

    for (uint32_t i = 0; i < EXPLORE_PATH_MAX; i++) {
        out = (struct successors){ .next = next, .states = room };
        add_successors(&path->config, state, bytes, &out, &path->violation);
        if (out.violation != 0) path->move[path->length++] = (uint8_t)(out.count - 1);
        if (i == states->length) break;
        const uint8_t *at = room;
        uint8_t move = 0;
        while ((i >= calm && next[move].fault) ||
               search_fingerprint(at, next[move].bytes) != states->fingerprint[i]) {
            at += next[move++].bytes;
            ENSURE(move < out.count);
        }
        path->move[path->length++] = move;
        bytes = next[move].bytes;
        memcpy(state, at, bytes);
    }
    free(room);
    return true;
}

/* False: out of memory. */
static bool judge_liveness(struct search *search, struct explore_result *out) {
    struct explore_path *path = &out->path;
    struct livelock livelock;
    /* the full range of terms is not meant as a bound: to leave it without a fault is a race */
    search_liveness(search, path->config.terms == TERMS_MAX, &out->liveness, &livelock);
    out->stats = search->stats;
    out->violated = out->liveness.judged && livelock.kind != LIVELOCK_NONE;
    const bool found = !out->violated || find_moves(&livelock.path, livelock.calm, path);
    free(livelock.path.fingerprint);
    if (!out->violated) return true;

    struct violations violations = { 0 };
    struct text text = violations_add(&violations, PROPERTY_L1, "without any further fault ");
    path->loop = livelock.loop < path->length ? livelock.loop : -1;
    path->race = livelock.kind == LIVELOCK_RACE;
    if (livelock.kind == LIVELOCK_SLOW) {
        text_addf(&text, "it can take %d ticks until agreement lasts; the bound is %d",
                  out->liveness.ticks_max, out->liveness.bound_ticks);
    } else if (path->race) {
        text_add(&text, "a term gets further and further ahead");
    } else {
        text_addf(&text, "the last %d steps can repeat %s",
                  (int)livelock.path.length - livelock.loop,
                  livelock.kind == LIVELOCK_LEADERLESS
                      ? "for ever, and agreement on a leader never lasts"
                      : "any number of times, and agreement be lost then");
    }
    path->violation = violations.v[0];
    return found;
}

bool explore_run(const struct explore_config *config, const struct search_limits *limits,
                 struct explore_result *out) {
    *out = (struct explore_result){ .path = { .config = *config, .loop = -1 } };
    const struct model model = election_model(&out->path.config);
    struct search *search = search_run(&model, limits, &out->stats);
    bool done = search != NULL;
    if (done && out->stats.violation != 0) {
        struct search_path states;
        out->violated = true;
        out->stats.depth++; /* the violating move counts */
        done = search_path(search, out->stats.violating, &states) &&
               find_moves(&states, states.length, &out->path);
        free(states.fingerprint);
    } else if (done && config->liveness && out->stats.limit == LIMIT_NONE) {
        done = judge_liveness(search, out);
    }
    search_close(search);
    return done;
}

/* The search finds the nearest violation that its bounds allow.  But it may use faults that are not
 * needed, and a path to a livelock is far from the shortest.  So search again with each bound as
 * low as it goes, then with fewer nodes, and keep every path that is no longer than the last. */
void explore_shorten(struct explore_result *result, const struct search_limits *limits) {
    struct explore_path *best = &result->path;
    const enum property property = best->violation.property;
    struct search_limits brief = *limits;
    brief.states_max = SHORTEN_STATES_MAX;
    brief.jobs = 1; /* the same path every time */

    for (int i = 0; i <= BOUND_COUNT && result->stats.states <= SHORTEN_STATES_MAX; i++) {
        struct explore_config config = best->config;
        config.properties = UINT32_C(1) << property;
        config.liveness = property_is_liveness(property);
        uint8_t *value = i < BOUND_COUNT ? &config.bound[i] : &config.elect.nodes;
        const uint8_t most = *value;
        for (*value = i < BOUND_COUNT ? 0 : NODES_MIN; *value < most; ++*value) {
            struct explore_result again;
            if (!explore_configure(&config, EXPLORE_UNIT_US)) continue;
            if (!explore_run(&config, &brief, &again) || !again.violated) continue;
            if (again.path.violation.property != property) continue;
            if (again.path.length > best->length) continue;
            *best = again.path;
            break;
        }
    }
    if (best->race) path_cut_race(best);
}
