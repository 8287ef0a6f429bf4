/* The names of election's tables. */
#include "election.h"

static const char *const role_names[] = {
#define X(symbol, name) [ROLE_##symbol] = name,
    ROLES(X)
#undef X
};

static const struct {
    int rule;
    const char *name, *words;
} whys[] = {
#define X(symbol, rule, name, words) [WHY_##symbol] = { rule, name, words },
    REASONS(X)
#undef X
};

static const struct {
    const char *name, *words;
    bool arrived;
} drops[] = {
#define X(symbol, name, arrived, words) [DROP_##symbol] = { name, words, arrived },
    DROP_REASONS(X)
#undef X
};

const char *role_name(enum role role) {
    REQUIRE(role < ROLE_COUNT);
    return role_names[role];
}

const char *reason_name(enum reason why) {
    REQUIRE(why < WHY_COUNT);
    return whys[why].name;
}

const char *reason_words(enum reason why) {
    REQUIRE(why < WHY_COUNT);
    return whys[why].words;
}

int reason_rule(enum reason why) {
    REQUIRE(why < WHY_COUNT);
    return whys[why].rule;
}

const char *drop_reason_name(enum drop_reason reason) {
    REQUIRE(reason < DROP_COUNT);
    return drops[reason].name;
}

const char *drop_reason_words(enum drop_reason reason) {
    REQUIRE(reason < DROP_COUNT);
    return drops[reason].words;
}

bool drop_reason_arrived(enum drop_reason reason) {
    REQUIRE(reason < DROP_COUNT);
    return drops[reason].arrived;
}
