#include "election.h"

static const struct {
    int number;
    const char *name, *change, *caught;
} rows[] = {
#define X(symbol, number, name, change, caught) [RULE_##symbol] = { number, name, change, caught },
    RULES(X)
#undef X
};

const char *rule_name(enum rule rule) {
    REQUIRE(rule < RULE_COUNT);
    return rows[rule].name;
}

int rule_number(enum rule rule) {
    REQUIRE(rule < RULE_COUNT);
    return rows[rule].number;
}

const char *rule_change(enum rule rule) {
    REQUIRE(rule < RULE_COUNT);
    return rows[rule].change;
}

const char *rule_caught(enum rule rule) {
    REQUIRE(rule < RULE_COUNT);
    return rows[rule].caught;
}

enum rule rule_by_name(const char *name) {
    for (unsigned rule = 0; rule < RULE_COUNT; rule++) {
        if (text_equal(rows[rule].name, name)) return (enum rule)rule;
    }
    return RULE_COUNT;
}
