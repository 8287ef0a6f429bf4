/* Stores the text of a fact as its differences from a model, an earlier text of the same length.
 *
 * A text is cut into words of eight bytes, and `changed_words` has a bit for each that differs.  If
 * there are any, `quote` holds the address of the model, followed by those words. */
#include "logs/read/quotes.h"

#include <stdint.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "base/text.h"
#include "logs/read/fact.h"
#include "logs/read/rules.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"

enum { WORD_BYTES = 8 };

_Static_assert(FACT_TEXT_BYTES <= 32 * WORD_BYTES, "each word needs a bit");

/* Where a word begins in a text of at least one word.  The last one overlaps the one before it. */
static size_t word_offset(unsigned word, size_t length) {
    const size_t offset = (size_t)word * WORD_BYTES;
    return offset + WORD_BYTES <= length ? offset : length - WORD_BYTES;
}

bool quotes_keep(struct quotes *self, struct fact *fact, struct pool *pool) {
    const struct slice text = slice_of(fact->quote);
    const size_t kind = (size_t)fact->rule->line * FACT_TEXT_BYTES + text.length;
    const char **model = &self->model[kind % QUOTE_MODELS];

    char changes[sizeof *model + FACT_TEXT_BYTES];
    size_t used = sizeof *model;
    uint32_t changed_words = 0;
    const bool has_model =
        *model != NULL && strlen(*model) == text.length && text.length >= WORD_BYTES;
    for (unsigned word = 0; has_model && (size_t)word * WORD_BYTES < text.length; word++) {
        const size_t offset = word_offset(word, text.length);
        if (memcmp(text.data + offset, *model + offset, WORD_BYTES) != 0) {
            memcpy(changes + used, text.data + offset, WORD_BYTES);
            used += WORD_BYTES;
            changed_words |= UINT32_C(1) << word;
        }
    }

    if (!has_model || used > text.length * 3 / 4) {
        *model = pool_copy(pool, text);
        changed_words = 0;
    }

    memcpy(changes, model, sizeof *model);
    fact->changed_words = changed_words;
    fact->quote = changed_words != 0 ? pool_copy(pool, (struct slice){ changes, used }) : *model;
    return fact->quote != NULL;
}

bool quotes_keep_names(struct quotes *self, struct fact *fact, struct pool *pool) {
    const struct fact_names *names = fact->names;
    const struct fact_names **recent =
        &self->names[XXH3_64bits(names, sizeof *names) % QUOTE_NAMES];
    if (*recent == NULL || !fact_names_equal(*recent, names))
        *recent = pool_copy_pointers(pool, names, sizeof *names);

    fact->names = *recent;
    return fact->names != NULL;
}

void quotes_hide_passwords(char *text) {
    for (char *at = text; (at = strcasestr(at, "password=")) != NULL;) {
        at += strlen("password=");
        const bool is_quoted = *at == '\'' || *at == '"';
        const char ends[] = { is_quoted ? *at : ' ', '\0' };
        at += is_quoted;
        memset(at, '*', strcspn(at, ends));
    }
}

static struct quote restore(const struct fact *fact) {
    const char *model = fact->quote;
    if (fact->changed_words != 0)
        memcpy(&model, fact->quote, sizeof model);

    struct quote text;
    const size_t length = strlen(model);
    memcpy(text.data, model, length + 1);

    size_t used = sizeof model;
    for (uint32_t left = fact->changed_words; left != 0; left &= left - 1) {
        const size_t offset = word_offset((unsigned)__builtin_ctz(left), length);
        memcpy(text.data + offset, fact->quote + used, WORD_BYTES);
        used += WORD_BYTES;
    }

    return text;
}

struct quote quotes_text(const struct fact *fact) {
    struct quote text = restore(fact);
    quotes_hide_passwords(text.data);
    return text;
}

bool quotes_equal(const struct fact *a, const struct fact *b) {
    return text_equal(restore(a).data, restore(b).data);
}
