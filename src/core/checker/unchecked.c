/* The properties that a run could not judge, each with the reason.  A verdict lists them, so that
 * "no violation" is not taken to mean that they hold. */
#include "core/checker/unchecked.h"

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/property.h"

static const char *const reasons[] = {
#define X(symbol, words) [UNJUDGED_##symbol] = (words),
    UNJUDGED_REASONS(X)
#undef X
};

const char *unjudged_reason(enum unjudged_reason why) {
    REQUIRE(why != UNJUDGED_NOT && why < UNJUDGED_OWN);
    return reasons[why];
}

const char *unjudged_words(const struct unjudged *self, enum unjudged_reason why) {
    return why == UNJUDGED_OWN ? self->own->words : unjudged_reason(why);
}

bool unjudged_any(const struct unjudged *self, uint64_t wanted) {
    const bool all = (wanted >> PROPERTY_COUNT & 1) != 0;
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if (self->why[i] != UNJUDGED_NOT && (all || (wanted >> i & 1) != 0))
            return true;
    }
    return false;
}

void unjudged_describe_reason(const struct unjudged *self, enum unjudged_reason why,
                              struct text *out) {
    bool any = false;
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if (self->why[i] != why)
            continue;
        text_addf(out, "%s%s", any ? ", " : "", property_title(i));
        any = true;
    }

    if (any)
        text_addf(out, ": %s", unjudged_words(self, why));
}
