/* The forms of faults, and the parts and causes of a schedule. */
#include "bench/faults/schedule.h"

#include "core/base/require.h"
#include "core/base/text.h"

enum {
    DEPOSES = TRAIT_DEPOSES,
    UNAIMED = TRAIT_UNAIMED,
    REAL = TRAIT_REAL,
    SIMULATED = TRAIT_SIMULATED,
    MAY_LAST = TRAIT_MAY_LAST,
};

#define NO_TURN                                                                                    \
    { 0, 0 }, {                                                                                    \
        0, 0                                                                                       \
    }

/* A clock step outlasts every timeout, but a system that waits it out still recovers in time. */
enum { CLOCK_STEP_TENTHS = 30 };

/* The weights favour what has found mistakes soonest in elections of several kinds: a node that is
 * paused while its messages wait comes back later with what was true before. */
const struct fault_form fault_forms[FAULT_FORM_COUNT] = {
    { FAMILY_RESTART, DEPOSES | MAY_LAST, "kill @", "revive all", { 1, 2 }, { 0, 0 } },
    { FAMILY_RESTART, DEPOSES | REAL, "crash @", "revive all", NO_TURN },
    { FAMILY_RESTART, DEPOSES | REAL, "shutdown @", "revive all", NO_TURN },
    { FAMILY_RESTART, SIMULATED | TRAIT_BRIEF, "kill @", "revive all", { 2, 1 }, { 8, 44 } },
    { FAMILY_RESTART, SIMULATED, "kill @ mid-answer", "revive all", { 1, 0 }, { 32, 3 } },

    { FAMILY_PARTITION, DEPOSES | MAY_LAST, "isolate @", "heal", { 2, 3 }, { 0, 0 } },
    { FAMILY_PARTITION, DEPOSES | REAL, "unplug @", "heal", NO_TURN },
    { FAMILY_PARTITION, MAY_LAST, "cut @ > all", "heal", { 1, 1 }, { 0, 0 } },
    { FAMILY_PARTITION, MAY_LAST, "cut all > @", "heal", { 1, 1 }, { 0, 0 } },
    { FAMILY_PARTITION,
      UNAIMED | MAY_LAST,
      "partition minority | majority",
      "heal",
      { 10, 12 },
      { 0, 0 } },
    { FAMILY_PARTITION, UNAIMED | REAL, "partition leader store leader", "heal", NO_TURN },
    /* Of four nodes, this is the even split. */
    { FAMILY_PARTITION, SIMULATED | MAY_LAST, "partition @ next", "heal", { 4, 6 }, { 0, 0 } },

    { FAMILY_PAUSE, DEPOSES, "pause @", "resume all", { 10, 6 }, { 1, 1 } },

    /* Names reach the links for which there are no words, and many systems break ties by them. */
    { FAMILY_LINK, UNAIMED | MAY_LAST, "cut leader next", "heal", { 1, 1 }, { 2, 2 } },
    { FAMILY_LINK, UNAIMED | MAY_LAST, "cut < ^", "heal", { 5, 1 }, { 0, 0 } },
    { FAMILY_LINK, UNAIMED | MAY_LAST | TRAIT_ONE_WAY, "cut < > ^", "heal", { 1, 1 }, { 0, 0 } },

    { FAMILY_SWITCHOVER, UNAIMED, "resign leader", "", { 0, 4 }, { 14, 32 } },

    { FAMILY_MANAGER, REAL | TRAIT_MAY_HEAL, "crash-manager @", "revive all", NO_TURN },
    { FAMILY_MANAGER, REAL, "stop-manager @", "revive all", NO_TURN },
    { FAMILY_MANAGER, REAL, "pause-manager @", "resume all", NO_TURN },
    { FAMILY_SERVER, REAL | TRAIT_MAY_HEAL, "crash-server @", "revive all", NO_TURN },
    { FAMILY_SERVER, REAL, "stop-server @", "revive all", NO_TURN },
    { FAMILY_SERVER, REAL, "pause-server @", "resume all", NO_TURN },

    { FAMILY_NETWORK, 0, "delay 0.2P @ > all", "delay 0ms", { 1, 1 }, { 0, 0 } },
    { FAMILY_NETWORK, 0, "loss 30 @ > all", "loss 0", { 1, 1 }, { 0, 0 } },
    { FAMILY_NETWORK, 0, "duplicate 30 @ > all", "duplicate 0", NO_TURN },
    { FAMILY_NETWORK, 0, "reorder 30 @ > all", "reorder 0", { 1, 1 }, { 0, 0 } },
    { FAMILY_NETWORK, SIMULATED | UNAIMED, "duplicate 100", "duplicate 0", { 0, 0 }, { 24, 2 } },
    { FAMILY_NETWORK, SIMULATED, "loss 70 all > @", "loss 0", { 1, 1 }, { 0, 0 } },
    { FAMILY_NETWORK, SIMULATED, "delay 0.5P all > @", "delay 0ms", { 2, 7 }, { 0, 0 } },
    { FAMILY_NETWORK, SIMULATED | UNAIMED, "delay 0.1P", "delay 0ms", NO_TURN },
    { FAMILY_NETWORK, SIMULATED | UNAIMED, "delay 0.25P", "delay 0ms", NO_TURN },
    { FAMILY_NETWORK, SIMULATED | UNAIMED, "loss 15\nreorder 30", "loss 0\nreorder 0", NO_TURN },
    /* What is sent meanwhile is overtaken by all that follows it. */
    { FAMILY_NETWORK,
      SIMULATED | TRAIT_BRIEF,
      "delay 1.5P\nreorder 100",
      "delay 0ms\nreorder 0",
      { 0, 0 },
      { 2, 2 } },
    { FAMILY_RESET, REAL, "reset @ all", "", NO_TURN },

    { FAMILY_DISK, 0, "disk @ hangs", "disk all works", { 1, 1 }, { 2, 2 } },
    { FAMILY_DISK, 0, "disk @ slow 1s", "disk all works", NO_TURN },
    { FAMILY_DISK, TRAIT_DAMAGES, "disk @ full", "disk all works\nrevive all", { 0, 0 }, { 3, 3 } },
    { FAMILY_DISK,
      TRAIT_DAMAGES,
      "disk @ fails",
      "disk all works\nrevive all",
      { 2, 2 },
      { 8, 8 } },
    { FAMILY_WIPE, TRAIT_DAMAGES, "wipe @\ncrash @", "revive all", NO_TURN },
    { FAMILY_WIPE,
      TRAIT_DAMAGES | SIMULATED | TRAIT_BRIEF,
      "wipe @\nkill @",
      "revive all",
      { 1, 1 },
      { 20, 20 } },

    { FAMILY_CLOCK, 0, "clock @ +~", "clock all resync", { 1, 1 }, { 10, 10 } },
    { FAMILY_CLOCK, 0, "clock @ -~", "clock all resync", { 4, 4 }, { 5, 5 } },

    { FAMILY_HOLD, SIMULATED, "hold @ all\npause @", "heal\nresume all", { 24, 52 }, { 0, 0 } },
    { FAMILY_HOLD,
      SIMULATED,
      "hold @ > all\ncut all > @\npause @",
      "heal\nresume all",
      { 9, 9 },
      { 0, 0 } },
    { FAMILY_HOLD, SIMULATED, "hold @ all", "heal", { 2, 2 }, { 0, 0 } },
    { FAMILY_HOLD, SIMULATED, "hold @ > all", "heal", { 2, 2 }, { 0, 0 } },
    { FAMILY_HOLD, SIMULATED, "hold all > @", "heal", { 30, 8 }, { 0, 0 } },
    { FAMILY_HOLD, SIMULATED, "hold @ > all\ncut all > @", "heal", { 2, 2 }, { 0, 0 } },
    { FAMILY_HOLD, SIMULATED | UNAIMED, "hold < > ^", "heal", { 4, 1 }, { 0, 0 } },
    /* A turn that only ends the one before it. */
    { FAMILY_HOLD, SIMULATED | UNAIMED, "", "", { 3, 3 }, { 0, 0 } },

    { FAMILY_DRIFT, SIMULATED, "drift all %\ndrift @ -%", "drift all 0", { 0, 0 }, { 2, 2 } },
    { FAMILY_DRIFT, SIMULATED, "drift all -%\ndrift @ %", "drift all 0", { 0, 0 }, { 1, 1 } },
    { FAMILY_TELL, SIMULATED, "tell @ $", "", { 0, 0 }, { 15, 70 } },
};

const struct fault_form *fault_form_named(const char *begin) {
    int form = 0;
    while (form < FAULT_FORM_COUNT && !text_equal(fault_forms[form].begin, begin))
        form++;

    REQUIRE(form < FAULT_FORM_COUNT);
    return &fault_forms[form];
}

void fault_add_beginning(const struct aimed_fault *self, const struct form_words *words,
                         const char *separator, struct text *out) {
#define X(symbol, words, ...) words,
    static const char *const targets[TARGET_COUNT] = { FAULT_TARGETS(X) };
#undef X

    for (const char *at = self->form->begin; *at != '\0'; at++) {
        if (*at == '@')
            text_add(out, words->target != NULL ? words->target : targets[self->target]);
        else if (*at == '<' || *at == '^')
            text_add(out, node_name(self->link[*at == '^']));
        else if (*at == '~')
            text_add(out,
                     short_duration(words->failover_us * CLOCK_STEP_TENTHS / TENTHS_PER_P).data);
        else if (*at == '%')
            text_addf(out, "%u", (unsigned)words->drift_ppm);
        else if (*at == '$')
            text_add(out, words->message);
        else if (*at == '\n')
            text_add(out, separator);
        else
            text_add_char(out, *at);
    }
}

/* ---- causes ---- */

enum { CAUSE_ONE_WAY = FAMILY_COUNT * VICTIM_COUNT, CAUSE_COUNT };
_Static_assert(CAUSE_COUNT <= 64, "a set of causes is a uint64_t");

enum fault_victim fault_victim(const struct aimed_fault *self) {
#define X(symbol, words, victim, weight) victim,
    static const enum fault_victim victims[TARGET_COUNT] = { FAULT_TARGETS(X) };
#undef X
    return victims[self->target];
}

uint64_t fault_cause(const struct aimed_fault *self) {
    if ((self->form->traits & TRAIT_ONE_WAY) != 0)
        return UINT64_C(1) << CAUSE_ONE_WAY;
    return UINT64_C(1) << (self->form->family * VICTIM_COUNT + fault_victim(self));
}

void fault_causes_describe(uint64_t causes, struct text *out) {
#define X(symbol, name, weight) name,
    static const char *const families[FAMILY_COUNT] = { FAULT_FAMILIES(X) };
#undef X
    static const char *const victims[VICTIM_COUNT] = { "the leader", "another node", "most nodes",
                                                       "the store" };

    for (int cause = 0, told = 0; cause < CAUSE_COUNT; cause++) {
        const int family = cause / VICTIM_COUNT;
        if ((causes >> cause & 1) == 0)
            continue;

        text_add_separator(out, told++, __builtin_popcountll(causes), " and ");
        if (cause == CAUSE_ONE_WAY)
            text_add(out, "a one-way cut");
        else if (family == FAMILY_LINK || family == FAMILY_SWITCHOVER)
            text_addf(out, "a %s", families[family]);
        else
            text_addf(out, "a %s of %s", families[family], victims[cause % VICTIM_COUNT]);
    }
}

/* ---- parts ---- */

struct schedule schedule_part(const struct schedule *self, unsigned part) {
    struct schedule kept = { .count = 0 };
    enum fault_moment most_distant = MOMENT_SETTLED; /* since the last fault that was kept */

    for (int i = 0; i < self->count; i++) {
        if (self->fault[i].moment < most_distant)
            most_distant = self->fault[i].moment;
        if ((part >> i & 1) == 0)
            continue;

        kept.fault[kept.count] = self->fault[i];
        kept.fault[kept.count++].moment = most_distant;
        most_distant = MOMENT_TOGETHER;
    }

    return kept;
}

void schedule_drop(struct schedule *self, uint64_t dropped) {
    int kept = 0;
    for (int i = 0; i < self->count; i++) {
        struct aimed_fault *fault = &self->fault[i];
        if ((dropped >> i & 1) == 0) {
            self->fault[kept++] = *fault;
        } else if (i + 1 < self->count && fault[1].moment == MOMENT_TOGETHER) {
            fault[1].moment = fault->moment;
            fault[1].delay_tenths = fault->delay_tenths;
            fault[1].delay_hops = fault->delay_hops;
            fault[1].skips = fault->skips;
        }
    }

    self->count = kept;
}

unsigned schedule_last_episode(const struct schedule *self) {
    int first = 0;
    for (int i = 0; i < self->count; i++) {
        if (self->fault[i].moment == MOMENT_SETTLED)
            first = i;
    }

    return schedule_first(self->count) & ~schedule_first(first);
}

uint64_t schedule_causes(const struct schedule *self) {
    const unsigned episode = schedule_last_episode(self);
    uint64_t causes = 0;
    for (int i = 0; i < self->count; i++) {
        if ((episode >> i & 1) != 0)
            causes |= fault_cause(&self->fault[i]);
    }

    return causes;
}
