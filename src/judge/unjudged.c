/* The properties that a run could not judge, each with the reason.  A verdict lists them, so that
 * "no violation" is not taken to mean that they hold. */
#include "judge/unjudged.h"

#include "base/require.h"
#include "base/text.h"
#include "trace/property.h"

/* Returns the words for a reason, such as "no node tells a term". */
const char *unjudged_reason(enum unjudged_reason why) {
/* UNJUDGED_REASONS calls X with the symbol and the words of each reason. */
#define X(symbol, reason) [UNJUDGED_##symbol] = reason,
    static const char *const reasons[] = { UNJUDGED_REASONS(X) };
#undef X
    REQUIRE(why != UNJUDGED_NOT && why < UNJUDGED_COUNT);
    return reasons[why];
}

/* Is one of the `wanted` properties unjudged?  Bit i stands for property i, and bit
 * PROPERTY_COUNT for all of them. */
bool unjudged_any(const struct unjudged *self, uint64_t wanted) {
    const bool all = (wanted >> PROPERTY_COUNT & 1) != 0;
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if (self->why[i] != UNJUDGED_NOT && (all || (wanted >> i & 1) != 0))
            return true;
    }
    return false;
}

/* Writes the unjudged properties grouped by reason: "S1, S3 (no node tells a term), L1 (...)". */
void unjudged_describe(const struct unjudged *self, struct text *out) {
    const char *separator = "";
    for (enum unjudged_reason why = UNJUDGED_NOT + 1; why < UNJUDGED_COUNT; why++) {
        bool any = false;

        for (int i = 0; i < PROPERTY_COUNT; i++) {
            if (self->why[i] != why)
                continue;
            text_addf(out, "%s%s", separator, property_info[i].name);
            separator = ", ";
            any = true;
        }

        if (any)
            text_addf(out, " (%s)", unjudged_reason(why));
    }
}

/* Merges in the result of another run.  UNJUDGED_NOT is the smallest reason, so a property stays
 * unjudged only if neither run could judge it. */
void unjudged_add(struct unjudged *self, const struct unjudged *other) {
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if (other->why[i] < self->why[i])
            self->why[i] = other->why[i];
    }
}
