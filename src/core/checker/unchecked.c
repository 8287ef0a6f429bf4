/* Formats the unchecked properties.  A verdict lists them so that "no violation" is not misread as
 * proof that they hold. */
#include "core/checker/unchecked.h"

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/property.h"

static const char *const reasons[] = {
#define X(symbol, text) [UNCHECKED_##symbol] = (text),
    UNCHECKED_REASONS(X)
#undef X
};

const char *unchecked_reason_text(enum unchecked_reason reason) {
    REQUIRE(reason != UNCHECKED_NONE && reason < UNCHECKED_CUSTOM);
    return reasons[reason];
}

const char *unchecked_text(const struct unchecked *self, enum unchecked_reason reason) {
    return reason == UNCHECKED_CUSTOM ? self->custom->text : unchecked_reason_text(reason);
}

bool unchecked_any_required(const struct unchecked *self, uint64_t required) {
    const bool all = (required >> PROPERTY_COUNT & 1) != 0;
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if (self->reason[i] != UNCHECKED_NONE && (all || (required >> i & 1) != 0))
            return true;
    }
    return false;
}

void unchecked_describe_reason(const struct unchecked *self, enum unchecked_reason reason,
                               struct text *out) {
    bool any = false;
    for (int i = 0; i < PROPERTY_COUNT; i++) {
        if (self->reason[i] != reason)
            continue;
        text_appendf(out, "%s%s", any ? ", " : "", property_title(i));
        any = true;
    }

    if (any)
        text_appendf(out, ": %s", unchecked_text(self, reason));
}
