/* The forms of faults, and the parts and causes of a schedule. */
#include "scenario/schedule.h"

#include "base/text.h"

const struct fault_form fault_forms[FAULT_FORM_COUNT] = {
    { FAMILY_RESTART, TRAIT_DEPOSES, "kill @", "revive all" },
    { FAMILY_RESTART, TRAIT_DEPOSES, "crash @", "revive all" },
    { FAMILY_RESTART, TRAIT_DEPOSES, "shutdown @", "revive all" },

    { FAMILY_PARTITION, TRAIT_DEPOSES, "isolate @", "heal" },
    { FAMILY_PARTITION, TRAIT_DEPOSES, "unplug @", "heal" },
    { FAMILY_PARTITION, 0, "cut @ > all", "heal" },
    { FAMILY_PARTITION, 0, "cut all > @", "heal" },
    { FAMILY_PARTITION, TRAIT_UNAIMED, "partition minority | majority", "heal" },
    { FAMILY_PARTITION, TRAIT_UNAIMED, "partition leader store leader", "heal" },

    { FAMILY_PAUSE, TRAIT_DEPOSES, "pause @", "resume all" },

    /* Names reach the links for which there are no words, and many systems break ties by them. */
    { FAMILY_LINK, TRAIT_UNAIMED, "cut leader next", "heal" },
    { FAMILY_LINK, TRAIT_UNAIMED, "cut < ^", "heal" },
    { FAMILY_LINK, TRAIT_UNAIMED | TRAIT_ONE_WAY, "cut < > ^", "heal" },

    { FAMILY_SWITCHOVER, TRAIT_UNAIMED, "resign leader", "" },

    { FAMILY_MANAGER, TRAIT_MAY_HEAL, "crash-manager @", "revive all" },
    { FAMILY_MANAGER, 0, "stop-manager @", "revive all" },
    { FAMILY_MANAGER, 0, "pause-manager @", "resume all" },
    { FAMILY_SERVER, TRAIT_MAY_HEAL, "crash-server @", "revive all" },
    { FAMILY_SERVER, 0, "stop-server @", "revive all" },
    { FAMILY_SERVER, 0, "pause-server @", "resume all" },

    { FAMILY_NETWORK, 0, "delay 0.2P @ > all", "delay 0ms" },
    { FAMILY_NETWORK, 0, "loss 30 @ > all", "loss 0" },
    { FAMILY_NETWORK, 0, "duplicate 30 @ > all", "duplicate 0" },
    { FAMILY_NETWORK, 0, "reorder 30 @ > all", "reorder 0" },
    { FAMILY_NETWORK, 0, "block @ larger-than 600", "heal" },
    { FAMILY_RESET, 0, "reset @ all", "" },

    { FAMILY_DISK, 0, "disk @ hangs", "disk all works" },
    { FAMILY_DISK, 0, "disk @ slow 1s", "disk all works" },
    { FAMILY_DISK, TRAIT_DAMAGES, "disk @ full", "disk all works\nrevive all" },
    { FAMILY_DISK, TRAIT_DAMAGES, "disk @ fails", "disk all works\nrevive all" },
    { FAMILY_WIPE, TRAIT_DAMAGES, "wipe @\ncrash @", "revive all" },

    { FAMILY_CLOCK, 0, "clock @ +~", "clock all resync" },
    { FAMILY_CLOCK, 0, "clock @ -~", "clock all resync" },
};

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
