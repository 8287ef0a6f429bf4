/* Filters the options of a real system by scope, preserving their quoting. */
#include "systems/node/scoped_options.h"

#include <ctype.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/header.h"

/* One word of the options.  The pointers are in ascending order. */
struct word {
    const char *begin;  /* the blanks before the word */
    const char *scope;  /* after the blanks and any opening quote */
    const char *option; /* after the colon; without a scope the same as `scope` */
    const char *end;
};

static const char *end_of_word(const char *at) {
    for (char quote = '\0'; *at != '\0' && (quote != '\0' || *at != ' '); at++) {
        if (*at == '\\' && quote != '\'' && at[1] != '\0')
            at++;
        else if (*at == quote)
            quote = '\0';
        else if (quote == '\0' && (*at == '\'' || *at == '"'))
            quote = *at;
    }

    return at;
}

/* An address such as A:7000 or A:/path has no scope. */
static const char *skip_scope(const char *scope) {
    const char *at = scope;
    while (isupper((unsigned char)at[0]) && at[1] == ',')
        at += 2;
    const bool has_scope = isupper((unsigned char)at[0]) && at[1] == ':' &&
                           !isdigit((unsigned char)at[2]) && at[2] != '/';
    return has_scope ? at + 2 : scope;
}

/* Advances to the word after self->end.  Returns false if there is none. */
static bool next_word(struct word *self) {
    const char *first = self->end + strspn(self->end, " ");
    self->begin = self->end;
    self->scope = first + (*first == '\'' || *first == '"');
    self->option = skip_scope(self->scope);
    self->end = end_of_word(first);
    return *first != '\0';
}

static void append_word(const struct word *self, struct text *out) {
    text_append_n(out, self->begin, (size_t)(self->scope - self->begin));
    text_append_n(out, self->option, (size_t)(self->end - self->option));
}

void scoped_options_append_common(const char *options, struct text *out) {
    for (struct word word = { .end = options }; next_word(&word);) {
        if (word.option == word.scope)
            append_word(&word, out);
    }
}

void scoped_options_append_for_node(const char *options, uint8_t node, struct text *out) {
    for (struct word word = { .end = options }; next_word(&word);) {
        if (memchr(word.scope, 'A' + node, (size_t)(word.option - word.scope)) != NULL)
            append_word(&word, out);
    }
}

/* ---- checking --------------------------------------------------------------------------- */

static bool has_value(const struct word *self) {
    return self->option + strcspn(self->option, "= ") < self->end;
}

/* In `C:--priority 0` the value would go to all nodes. */
static bool has_detached_value(const struct word *self) {
    struct word next = *self;
    if (has_value(self) || !next_word(&next) || next.option != next.scope)
        return false;
    return isdigit((unsigned char)*next.option) ||
           (*self->option == '-' && *next.option != '-' && !has_value(&next));
}

/* Returns what is wrong with a word that has a scope, or NULL. */
static const char *check_word(const struct word *self, struct node_set nodes) {
    if (self->option == self->end || has_detached_value(self))
        return "scope, name and value must be one word, as in C:NAME=VALUE";
    if (skip_scope(self->option) != self->option)
        return "an option can have only one scope";

    for (const char *at = self->scope; at < self->option; at += strlen("A,")) {
        if (*at - 'A' >= NODES_MAX || !set_has(nodes, (uint8_t)(*at - 'A')))
            return "the system has no such node";
    }

    return NULL;
}

enum err scoped_options_check(const char *options, struct node_set nodes, struct err_info *info) {
    for (struct word word = { .end = options }; next_word(&word);) {
        const char *problem = word.option != word.scope ? check_word(&word, nodes) : NULL;
        if (problem != NULL)
            return err_describe(info, ERR_USAGE, "the option%.*s: %s", (int)(word.end - word.begin),
                                word.begin, problem);
    }

    return ERR_NONE;
}

/* Advances to the next option and past its values, like parse_words() in the adapters.  Stores its
 * name without dashes in *name.  Returns false if there is none. */
static bool next_option(struct word *self, struct text *name) {
    if (!next_word(self))
        return false;

    const char *begin = self->option + strspn(self->option, "-");
    *name = text_init(name->data, name->capacity);
    text_append_n(name, begin, strcspn(begin, "= '\""));

    bool needs_value = !has_value(self);
    for (struct word next = *self; next_word(&next); needs_value = false) {
        const size_t length = (size_t)(next.end - next.option);
        if (text_starts_with(next.option, "--") || memchr(next.option, '=', length) != NULL ||
            (!needs_value && strspn(next.option, "0123456789") < length))
            break;
        self->end = next.end;
    }

    return true;
}

/* A scoped option may override one without a scope. */
static bool scopes_collide(const struct word *one, const struct word *other) {
    for (const char *at = one->scope; at < one->option; at += strlen("A,")) {
        if (memchr(other->scope, *at, (size_t)(other->option - other->scope)) != NULL)
            return true;
    }

    return one->scope == one->option && other->scope == other->option;
}

enum err scoped_options_check_duplicates(const char *options, struct err_info *info) {
    struct text name = text_local(PROGRAM_BYTES), later_name = text_local(PROGRAM_BYTES);
    for (struct word word = { .end = options }; next_option(&word, &name);) {
        for (struct word later = word; next_option(&later, &later_name);) {
            if (text_equal(name.data, later_name.data) && scopes_collide(&word, &later))
                return err_describe(info, ERR_USAGE,
                                    "the option %s takes one value, but is given twice",
                                    text_excerpt(name.data, 200));
        }
    }

    return ERR_NONE;
}
