/* Decides which values are secrets, and where each is hidden. */
#include "runtime/session/known_secrets.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/redact.h"
#include "core/base/secret_forms.h"
#include "core/base/text.h"
#include "runtime/io/builtin.h"
#include "runtime/threads/memory.h"

#ifndef __linux__
extern char **environ;
#endif

enum {
    TINY_BYTES = 3,           /* up to this length, a value often occurs by chance */
    WORD_BYTES = 10,          /* up to this length, it may be part of a word or number */
    PHRASE_BYTES = 24,        /* up to this length, it may be one of our own terms */
    KEY_BYTES_MIN = 6,        /* for a variable whose name only hints at a secret */
    PLAIN_KEY_BYTES_MIN = 16, /* the same, if its value may be a name or a quantity */
    ENCODED_BYTES = 512,      /* of a password in a URL */
};

enum source {
    FROM_ENVIRONMENT, /* which a child process inherits */
    FROM_ARGUMENTS,
    FROM_CONFIGURATION,
};

static char list[KNOWN_SECRETS_LIST_BYTES];

/* The filter borrows its values. */
static char pool[KNOWN_SECRETS_POOL_BYTES];
static size_t pool_bytes;

static struct byte_range range_of(const char *string) {
    return (struct byte_range){ string, string + strlen(string) };
}

/* ---- one value ---- */

/* Stars in place of each `redis` or `leader` would break commands and stored files, and would give
 * that password away just as well. */
static bool is_in_manual(struct byte_range value) {
    for (const struct builtin *page = manual_pages; page->name != NULL; page++) {
        const char *end = page->contents + page->length;
        for (const char *at = page->contents;
             (at = memmem(at, (size_t)(end - at), value.begin, range_length(value))) != NULL;
             at++) {
            if ((at == page->contents || !isalnum((unsigned char)at[-1])) &&
                !isalnum((unsigned char)at[range_length(value)]))
                return true;
        }
    }

    return false;
}

static enum redact_scope scope_of(struct byte_range value, enum source source) {
    const size_t length = range_length(value);
    size_t letters = 0, digits = 0;
    for (const char *at = value.begin; at < value.end; at++) {
        letters += isalpha((unsigned char)*at) != 0;
        digits += isdigit((unsigned char)*at) != 0;
    }

    if (length <= TINY_BYTES)
        return REDACT_AS_PASSWORD;

    int64_t us;
    /* A server does print the password of its configuration, but a variable may be unrelated. */
    if (text_parse_duration(value.begin, length, &us) ||
        (length <= PHRASE_BYTES && is_in_manual(value)))
        return source == FROM_CONFIGURATION ? REDACT_IN_OUTPUT : REDACT_AS_PASSWORD;
    return length <= WORD_BYTES && (letters == length || digits == length) ? REDACT_AS_WORD
                                                                           : REDACT_ANYWHERE;
}

/* Each run of a campaign adds the same values again. */
static bool add_copy(struct byte_range value, enum source source) {
    const size_t length = range_length(value);
    const char *copy = memmem(pool, pool_bytes, value.begin, length);
    if (copy == NULL) {
        if (length > sizeof pool - pool_bytes)
            return false;
        copy = memcpy(pool + pool_bytes, value.begin, length);
        pool_bytes += length;
    }

    return redact_add_value((struct byte_range){ copy, copy + length }, scope_of(value, source));
}

static bool add_to_list(struct byte_range line) {
    for (const char *at = list; *at != '\0'; at += strcspn(at, "\n") + 1) {
        if (strcspn(at, "\n") == range_length(line) &&
            memcmp(at, line.begin, range_length(line)) == 0)
            return true;
    }

    const size_t used = strlen(list);
    return text_format_exact(list + used, sizeof list - used, "%.*s\n", (int)range_length(line),
                             line.begin);
}

/* Programs' output is searched line by line, so each line of a key is a value. */
static bool add_lines(struct byte_range value, enum source source) {
    bool fits = true;
    for (const char *at = value.begin; at < value.end;) {
        size_t length;
        struct byte_range line = { .begin = text_next_line(&at, value.end, &length) };
        for (line.end = line.begin + length; line.begin < line.end && *line.begin == ' ';)
            line.begin++;
        if (line.begin < line.end)
            fits &= (source == FROM_ENVIRONMENT || add_to_list(line)) && add_copy(line, source);
    }

    return fits;
}

bool known_secrets_add(const char *value) {
    return add_lines(range_of(value), FROM_CONFIGURATION);
}

const char *known_secrets_list(void) {
    return list;
}

/* ---- command lines and variables ---- */

/* Names such as GOOGLE_APPLICATION_CREDENTIALS and PWD hold paths, which messages must show. */
static bool add_unless_path(struct byte_range value, enum source source) {
    char path[PATH_MAX];
    const bool is_path =
        memchr(value.begin, '/', range_length(value)) != NULL &&
        text_format_exact(path, sizeof path, "%.*s", (int)range_length(value), value.begin) &&
        access(path, F_OK) == 0;
    return is_path || add_lines(value, source);
}

/* A program prints a password without the escapes of its URL or command. */
static bool add_unescaped(struct byte_range value, enum source source) {
    struct text plain = text_local(ENCODED_BYTES);
    for (const char *at = value.begin; at < value.end; at++) {
        uint64_t code;
        const bool is_escape = *at == '%' && value.end - at > 2 &&
                               text_parse_uint((char[]){ '0', 'x', at[1], at[2] }, 4, &code);
        text_append_char(&plain, is_escape ? (char)code : *at);

        const size_t quote_bytes = range_shell_quote_length((struct byte_range){ at, value.end });
        at += is_escape ? 2 : quote_bytes > 0 ? quote_bytes - 1 : 0;
    }

    return plain.truncated || plain.length == range_length(value) ||
           add_lines(range_of(plain.data), source);
}

static bool add_forms(const char *string, enum source source) {
    const struct byte_range text = range_of(string);
    bool fits = true;
    for (struct byte_range found = secret_forms_find(text, string); found.begin != NULL;
         found = secret_forms_find(text, found.end + (*found.end == '@'))) {
        fits &= add_unless_path(found, source) && add_unescaped(found, source);

        /* In `password=x&user=y`, the form cannot tell where the password ends. */
        const char *separator = found.begin + strcspn(found.begin, "&;,");
        if (separator < found.end)
            fits &= add_lines((struct byte_range){ found.begin, separator }, source);
    }

    return fits;
}

static bool ends_with(struct byte_range name, const char *suffix) {
    return range_length(name) >= strlen(suffix) &&
           text_find(name.end - strlen(suffix), strlen(suffix), suffix) == 0;
}

/* Returns true if a variable is a secret by its name. */
static bool is_secret_variable(struct byte_range name, struct byte_range value) {
    const bool is_number = value.begin + strspn(value.begin, "0123456789") >= value.end;
    if (secret_forms_ends_in_name(name))
        return !(is_number && ends_with(name, "token"));

    /* STRIPE_KEY and DB_PASSWORD_2, but not LOCK_KEY=jobs or TOKEN_TTL=500ms */
    bool hints = ends_with(name, "_KEY") || ends_with(name, "_PW") || ends_with(name, "_PAT");
    for (const char *at = name.begin; at < name.end; at++)
        hints |= !isalpha((unsigned char)*at) &&
                 secret_forms_ends_in_name((struct byte_range){ name.begin, at });

    const bool is_plain =
        isdigit((unsigned char)*value.begin) ||
        value.begin + strspn(value.begin, "abcdefghijklmnopqrstuvwxyz:._-") >= value.end;
    return hints && range_length(value) >= (is_plain ? PLAIN_KEY_BYTES_MIN : KEY_BYTES_MIN);
}

/* `word` is part of a string, and may be NAME=VALUE. */
static bool add_variable(struct byte_range word, enum source source) {
    const struct byte_range name = { word.begin, word.begin + strcspn(word.begin, "= -") };
    if (*name.end != '=')
        return true;

    const struct byte_range value = { name.end + 1, word.end };
    const char *colon = memchr(value.begin, ':', range_length(value));
    if (colon != NULL && ends_with(name, "_USER")) /* etcdctl takes USER:PASSWORD */
        return add_lines((struct byte_range){ colon + 1, value.end }, source);
    return !is_secret_variable(name, value) || add_unless_path(value, source);
}

bool known_secrets_add_environment(void) {
    bool fits = true;
    for (char *const *variable = environ; *variable != NULL; variable++)
        fits &= add_variable(range_of(*variable), FROM_ENVIRONMENT) &&
                add_forms(*variable + strcspn(*variable, "="), FROM_ENVIRONMENT);
    return fits;
}

/* Adds the plain assignments of a shell command.  add_forms() finds those with quotes. */
static bool add_assignments(const char *command) {
    bool fits = true;
    for (const char *at = command; *at != '\0'; at += strspn(at, " ;")) {
        const struct byte_range word = { at, at + strcspn(at, " ;") };
        if (at + strcspn(at, " ;$`'\"\\(") == word.end)
            fits &= add_variable(word, FROM_ARGUMENTS);
        at = word.end;
    }

    return fits;
}

bool known_secrets_add_arguments(char *const *arguments) {
    size_t bytes = 1;
    for (char *const *word = arguments; *word != NULL; word++)
        bytes += 4 * strlen(*word) + strlen(" ''");

    bool fits = true, follows_option = false;
    char *buffer = xmalloc(bytes);
    struct text line = text_init(buffer, bytes);
    for (char *const *word = arguments; *word != NULL; word++) {
        /* After `env`, a value may have blanks.  After --app or `sh -c`, it ends at the first. */
        fits &=
            follows_option ? add_assignments(*word) : add_variable(range_of(*word), FROM_ARGUMENTS);
        fits &= add_forms(*word, FROM_ARGUMENTS);
        follows_option = (*word)[0] == '-' && !text_equal(*word, "--");

        text_append_char(&line, ' ');
        text_append_posix_quoted(&line, *word);
    }

    fits &= add_forms(line.data, FROM_ARGUMENTS); /* the value of an option is the next word */
    free(buffer);
    return fits;
}
