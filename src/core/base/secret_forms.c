/* Finds secrets in unparsed text.  A leak is worse than a hidden word, so a value stays visible
 * only for a reason: it is a fencing token, a placeholder, or the next word of a sentence. */
#include "core/base/secret_forms.h"

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "core/base/byte_range.h"
#include "core/base/escaped_scan.h"
#include "core/base/macros.h"
#include "core/base/text.h"

static constexpr struct byte_range NO_SECRET = {};

enum { TO_LOWER = 'a' - 'A' }; /* the bit that makes a letter lower case */

/* These ignore the locale. */
static bool is_upper(char c) {
    return c >= 'A' && c <= 'Z';
}

static bool is_lower(char c) {
    return c >= 'a' && c <= 'z';
}

static bool is_letter(char c) {
    return is_upper(c) || is_lower(c);
}

static bool is_digit(char c) {
    return c >= '0' && c <= '9';
}

static bool contains(struct byte_range text, const char *part) {
    return text_find(text.begin, range_length(text), part) >= 0;
}

/* `words` are in lower case, with a space before and after each. */
static bool is_one_of(struct byte_range word, const char *words) {
    char wanted[24] = " ";
    if (range_length(word) > sizeof wanted - 3)
        return false;

    char *out = wanted + 1;
    for (const char *at = word.begin; at < word.end; at++)
        *out++ = is_upper(*at) ? (char)(*at - 'A' + 'a') : *at;
    *out = ' ';
    return strstr(words, wanted) != NULL;
}

/* Returns the part of its line that precedes `at`, or the end of a long one. */
static struct byte_range line_before(struct byte_range text, const char *at) {
    constexpr ptrdiff_t BYTES_MAX = 256;
    const char *begin = at;
    while (begin > text.begin && begin[-1] != '\n' && at - begin < BYTES_MAX)
        begin--;
    return (struct byte_range){ begin, at };
}

/* ---- names ---- */

enum name_kind {
    NAME_PUBLIC,
    NAME_SECRET,
    NAME_PASSWORD,
    NAME_TOKEN,
    NAME_DIRECTIVE,
    NAME_LOGIN,
    NAME_AUTH,
    NAME_HEADER,
};

static const struct {
    const char *word;
    size_t length;
    char last;
    enum name_kind kind;
} names[] = {
#define X(word, kind) { word, sizeof(word) - 1, (word)[sizeof(word) - 2], NAME_##kind },
#include "core/base/secret_names.inc"
#undef X
};

static bool ends_in_word(struct byte_range text, const char *word, size_t length) {
    for (const char *at = text.end; length > 0 && at > text.begin;) {
        const char c = *--at;
        const bool is_joint = (c == '-' || c == '_' || c == ' ') && is_letter(at[1]);
        if (!is_joint && (is_upper(c) ? c - 'A' + 'a' : c) != word[--length])
            return false;
    }

    return length == 0;
}

static enum name_kind kind_at_end(struct byte_range text) {
    const char last = text.end > text.begin ? (char)(text.end[-1] | TO_LOWER) : '\0';
    for (size_t i = 0; is_lower(last) && i < COUNT_OF(names); i++) {
        if (names[i].last == last && ends_in_word(text, names[i].word, names[i].length))
            return names[i].kind;
    }

    return NAME_PUBLIC;
}

bool secret_forms_ends_in_name(struct byte_range text) {
    return kind_at_end(text) != NAME_PUBLIC;
}

/* Returns the whole name that `text` ends in, with the dashes of an option. */
static struct byte_range last_name(struct byte_range text) {
    constexpr ptrdiff_t NAME_BYTES_MAX = 100;
    const char *at = text.end;
    while (
        at > text.begin && text.end - at < NAME_BYTES_MAX &&
        (is_letter(at[-1]) || is_digit(at[-1]) || at[-1] == '-' || at[-1] == '_' || at[-1] == '.'))
        at--;

    /* The end of a colour, as in ESC [1m, is no part of it. */
    const char *colour = at;
    while (colour < text.end && is_digit(*colour))
        colour++;
    if (at > text.begin && (at[-1] == '[' || at[-1] == ';') && colour > at &&
        text.end - colour > 1 && *colour == 'm')
        at = colour + 1;
    return (struct byte_range){ at, text.end };
}

/* ---- values that are no secrets ---- */

/* As in `42`, `42.`, `42)`, `4.2` or `42&k=v`; also the name of a node, in a token ring. */
static bool is_fencing_token(struct byte_range value) {
    constexpr size_t DIGITS_MAX = 20;
    if (range_length(value) == 1 && is_upper(*value.begin))
        return true;

    const char *begin = value.begin;
    (void)scan_consume(&value, "-");
    (void)scan_consume_all(&value, "0123456789");
    const size_t digits = (size_t)(value.begin - begin);
    (void)scan_consume_all(&value, "0123456789.:");
    return digits > 0 && digits <= DIGITS_MAX && scan_is_end_or(value, "\"',;&)]}");
}

/* A reference to a variable, or a regular expression, must survive in a command to be repeated. */
static bool is_placeholder(struct byte_range value) {
    if (value.begin == value.end || is_one_of(value, " true false null "))
        return true;
    if (range_starts_with(value, "${"))
        return !contains(value, "-") && !contains(value, "="); /* a default is a secret */

    struct byte_range rest = value;
    if (scan_consume(&rest, "$"))
        return scan_consume(&rest, "(") ||
               (scan_consume_all(&rest, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_") &&
                scan_is_end_or(rest, ";&"));
    if (scan_consume(&rest, "<"))
        return scan_consume_all(&rest, "abcdefghijklmnopqrstuvwxyz-") && scan_consume(&rest, ">");

    return contains(value, "(?<") || contains(value, "(?P<") || contains(value, "[0-9]") ||
           contains(value, "\\d+") || contains(value, "\\w+") || contains(value, "\\S+") ||
           range_starts_with(value, ".*") || range_starts_with(value, ".+");
}

/* Returns true for punctuation, an option, or a word that continues a message about a login. */
static bool is_prose(struct byte_range word) {
    static const char words[] =
        " a access an and are as at authentication before but by called can cannot command "
        "connection context could denied dial does empty eof error expired fail failed fails "
        "failure flag for from has header if in incorrect invalid is it may missing must needs "
        "nil no none not ok on open operation option or permission refused rejected required rpc "
        "set should text that the timeout to token unable unexpected unknown unset was when will "
        "with without would wrong yes ";
    while (word.end > word.begin && strchr(".,:;)!|{[>", word.end[-1]) != NULL)
        word.end--;
    return word.begin == word.end || range_starts_with(word, "--") || is_one_of(word, words);
}

/* Returns true if `word`, a plain word or number, has another word after it in `text`. */
static bool begins_sentence(struct byte_range word, struct byte_range text) {
    const char *at = word.begin;
    while (at < word.end && is_digit(*at))
        at++;
    if (at == word.begin) {
        at += is_upper(*at);
        while (at < word.end && is_lower(*at))
            at++;
    }

    at += at < word.end && *at == ':';
    at += at < text.end && *at == ',';
    return at >= word.end && text.end - at > 1 && *at == ' ' && at[1] != ' ';
}

/* Returns true if `word` is long enough, and mixes letters with digits or inner capitals. */
static bool looks_generated(struct byte_range word, size_t bytes_min) {
    bool has_lower = false, has_upper = false, has_digit = false;
    for (const char *at = word.begin; at < word.end; at++) {
        has_lower |= is_lower(*at);
        has_upper |= is_upper(*at) && at > word.begin;
        has_digit |= is_digit(*at);
    }

    return range_length(word) >= bytes_min && has_lower + has_upper + has_digit >= 2 &&
           !is_prose(word) && !contains(word, "=");
}

/* ---- the value of a name ---- */

enum { PASSWORD_BYTES_MIN = 5, KEY_BYTES_MIN = 16 }; /* where only a blank precedes the value */

/* What is between a name and its value. */
struct separator {
    bool is_key_quoted, has_equals, has_colon, has_blank;
    bool is_empty; /* as in `NAME= command`, unless the blank is a slip */
};

static struct separator consume_separator(struct byte_range *rest) {
    struct separator found = {};
    (void)scan_consume_all(rest, "_0123456789"); /* PASSWORD_2 */
    found.is_key_quoted = scan_consume_all(rest, "\"'");
    if (found.is_key_quoted)
        (void)scan_consume(rest, "]");
    found.has_blank = scan_consume_blanks(rest);
    const bool had_blank = found.has_blank;
    found.has_equals = scan_consume(rest, "=");
    found.has_colon = !found.has_equals && scan_consume(rest, ":");
    if (found.has_equals)
        (void)scan_consume(rest, ">");

    /* In a list of arguments, a comma takes the place of a blank. */
    if (found.has_equals || found.has_colon)
        found.has_blank = scan_consume_blanks(rest);
    else if (found.is_key_quoted && scan_consume(rest, ","))
        found.has_blank = scan_consume_blanks(rest) || scan_starts_with_quote(*rest);
    found.is_empty = found.has_equals && found.has_blank && !had_blank;
    return found;
}

/* `rest` begins with the value of an HTTP header, or with its quote. */
static struct byte_range find_in_header(struct byte_range rest) {
    if (scan_starts_with_quote(rest))
        rest = scan_first_quoted(rest);

    struct byte_range word = scan_first_value(rest, "");
    if (is_one_of(word, " apikey basic bearer digest negotiate token ")) {
        rest.begin = word.end;
        (void)scan_consume_blanks(&rest);
        word = scan_first_value(rest, "");
    }

    return is_prose(word) ? NO_SECRET : word;
}

/* Of two arguments, the first is a user's name.  Both are hidden, since the second may be prose. */
static struct byte_range with_second_argument(struct byte_range first, struct byte_range text) {
    struct byte_range rest = { first.end, text.end };
    const bool is_quoted = scan_consume_all(&rest, "\"'");
    if (is_quoted)
        (void)scan_consume(&rest, ",");
    if ((!scan_consume_blanks(&rest) && !is_quoted) || is_quoted != scan_starts_with_quote(rest))
        return first;

    const struct byte_range second = scan_first_value(rest, "");
    const bool is_other = is_prose(second) || secret_forms_ends_in_name(second) ||
                          second.end[-1] == ':' || (!is_quoted && contains(second, "="));
    return is_other ? first : (struct byte_range){ first.begin, second.end };
}

/* `rest` follows the name and a blank. */
static struct byte_range find_argument(struct byte_range name, enum name_kind kind,
                                       struct separator separator, struct byte_range rest) {
    const bool is_quoted = scan_starts_with_quote(rest);
    const bool is_keyword = kind == NAME_DIRECTIVE || kind == NAME_LOGIN;
    struct byte_range value = scan_first_value(rest, "");
    if (separator.is_key_quoted && !is_quoted)
        return NO_SECRET;

    if (is_keyword || *name.begin == '-') {
        if (!is_quoted && is_prose(value))
            return NO_SECRET;
        return kind == NAME_LOGIN ? with_second_argument(value, rest) : value;
    }

    if (separator.is_key_quoted || is_one_of(name, " pass "))
        return NO_SECRET;
    if (is_quoted)
        return kind == NAME_PASSWORD ? value : NO_SECRET;
    if (is_one_of(value, " is ")) {
        rest.begin = value.end;
        (void)scan_consume_blanks(&rest);
        value = scan_first_value(rest, "");
    }

    const bool is_password = kind == NAME_PASSWORD || kind == NAME_AUTH;
    return looks_generated(value, is_password ? PASSWORD_BYTES_MIN : KEY_BYTES_MIN) ? value
                                                                                    : NO_SECRET;
}

/* `rest` follows the name and its `=` or `:`. */
static struct byte_range find_assigned(struct byte_range name, enum name_kind kind,
                                       struct separator separator, struct byte_range rest) {
    const bool is_quoted = scan_starts_with_quote(rest);
    if (is_quoted && !separator.is_key_quoted && scan_ends_string(rest) &&
        scan_peek((struct byte_range){ scan_peek(rest).end, rest.end }).value != ' ')
        return NO_SECRET; /* the quote closes an enclosing string */

    if (separator.is_key_quoted && scan_consume(&rest, "[")) {
        const char *end = rest.begin;
        while (end < rest.end && *end != ']' && *end != '\n')
            end++;
        return (struct byte_range){ rest.begin, end };
    }

    const struct byte_range value = scan_first_value(rest, separator.is_key_quoted ? ",{}" : "");
    if (separator.is_empty && !is_quoted && (is_upper(name.end[-1]) || contains(value, "=")))
        return NO_SECRET;
    if (kind == NAME_AUTH)
        return looks_generated(value, KEY_BYTES_MIN) ? value : NO_SECRET;
    if (separator.has_equals || separator.is_key_quoted || is_quoted)
        return value;

    /* After a colon may also come the rest of a message, a port, or the name of a passed test. */
    const bool is_password = kind != NAME_SECRET && kind != NAME_TOKEN;
    if (!separator.has_blank)
        return is_password || looks_generated(value, PASSWORD_BYTES_MIN) ? value : NO_SECRET;
    if (is_prose(value) ||
        (range_starts_with(name, "PASS") && range_length(name) == strlen("PASS")))
        return NO_SECRET;
    return is_password || contains(name, "_") || !begins_sentence(value, rest) ? value : NO_SECRET;
}

/* `rest` follows "PRIVATE KEY-----".  Returns the key, up to its last line. */
static struct byte_range find_private_key(struct byte_range rest) {
    constexpr size_t KEY_BYTES_MAX = 8192;
    const size_t bytes = range_length(rest) < KEY_BYTES_MAX ? range_length(rest) : KEY_BYTES_MAX;
    const int end = text_find(rest.begin, bytes, "-----END");
    return end >= 0 ? (struct byte_range){ rest.begin, rest.begin + end }
                    : scan_first_word(rest, "");
}

/* Finds the value in <password>x</password>, {"name": "PASSWORD", "value": "x"} and
 * ('password', 'x').  `rest` follows the name. */
static struct byte_range find_in_pair(struct byte_range text, struct byte_range name,
                                      struct byte_range rest) {
    const char before = name.begin > text.begin ? name.begin[-1] : ' ';
    if (before == '<' && scan_consume(&rest, ">"))
        return scan_first_word(rest, "<");

    const struct separator separator = consume_separator(&rest);
    if (!separator.is_key_quoted || separator.has_colon || separator.has_equals ||
        !scan_starts_with_quote(rest))
        return NO_SECRET;

    const struct byte_range next = scan_first_quoted(rest);
    rest.begin = next.end;
    if (is_one_of(next, " value ") && consume_separator(&rest).has_colon)
        return scan_first_value(rest, ",{}");
    return name.begin - text.begin > 1 && name.begin[-2] == '(' && *name.begin != '-' &&
                   is_lower(name.end[-1])
               ? next
               : NO_SECRET;
}

/* Returns the secret after the name, if any, that ends at `at`. */
static struct byte_range find_after_name(struct byte_range text, const char *at) {
    enum name_kind kind = kind_at_end((struct byte_range){ text.begin, at });
    if (kind == NAME_PUBLIC)
        return NO_SECRET;

    const struct byte_range name = last_name((struct byte_range){ text.begin, at });
    struct byte_range rest = { at, text.end };
    if (range_starts_with(rest, "-----") && contains(line_before(text, at), "-----BEGIN"))
        return find_private_key((struct byte_range){ at + strlen("-----"), text.end });

    const bool is_plain = kind == NAME_PASSWORD || kind == NAME_SECRET || kind == NAME_TOKEN;
    const struct byte_range paired = is_plain ? find_in_pair(text, name, rest) : NO_SECRET;
    if (paired.begin != NULL)
        return kind == NAME_TOKEN && is_fencing_token(paired) ? NO_SECRET : paired;

    const struct separator separator = consume_separator(&rest);
    const bool is_reference = name.begin > text.begin && name.begin[-1] == '$';
    const bool is_assigned = separator.has_equals || separator.has_colon;
    if (!is_assigned && (!separator.has_blank || is_reference))
        return NO_SECRET;

    if (kind == NAME_HEADER) {
        const bool is_scheme = is_one_of(name, " bearer ") && !separator.is_key_quoted;
        return is_assigned || is_scheme ? find_in_header(rest) : NO_SECRET;
    }

    if (kind == NAME_AUTH && (is_upper(at[-1]) || (separator.is_key_quoted && !is_assigned)))
        kind = separator.has_colon ? NAME_SECRET : NAME_LOGIN;
    const struct byte_range value = is_assigned ? find_assigned(name, kind, separator, rest)
                                                : find_argument(name, kind, separator, rest);
    return kind == NAME_TOKEN && value.begin != NULL && is_fencing_token(value) ? NO_SECRET : value;
}

/* ---- addresses and clients ---- */

static bool consume_scheme_end(struct byte_range *rest) {
    struct byte_range after = *rest;
    if (!scan_consume(&after, ":") || !scan_consume(&after, "/") || !scan_consume(&after, "/"))
        return false;

    *rest = after;
    return true;
}

/* Returns the password of the URL, if any, whose "://" begins `rest`. */
static struct byte_range find_in_url(struct byte_range rest) {
    /* Logs are full of URLs, and few have a login. */
    constexpr size_t LOGIN_BYTES_MAX = 2048;
    const size_t bytes =
        range_length(rest) < LOGIN_BYTES_MAX ? range_length(rest) : LOGIN_BYTES_MAX;
    if (memchr(rest.begin, '@', bytes) == NULL || !consume_scheme_end(&rest))
        return NO_SECRET;

    /* Without a password, the user may be an access token. */
    const struct byte_range user = scan_first_word(rest, ":/[@");
    rest.begin = user.end;
    if (scan_peek(rest).value == '@' && looks_generated(user, KEY_BYTES_MIN))
        return user;

    rest.begin = scan_first_word(rest, ":/[").end;
    if (!scan_consume(&rest, ":"))
        return NO_SECRET;

    /* A number before a path, or before the next host of a list, is a port. */
    struct byte_range password = { rest.begin, rest.begin };
    if (scan_consume_all(&rest, "0123456789") && scan_is_end_or(rest, "/,"))
        return NO_SECRET;

    /* An `@` in a password is often not escaped, so use the last one. */
    do {
        rest.begin = scan_first_word(rest, ":@").end;
        if (scan_peek(rest).value == '@')
            password.end = rest.begin;
    } while (!consume_scheme_end(&rest) && scan_consume(&rest, ":@"));

    return password;
}

static struct byte_range after_colon(struct byte_range login) {
    const char *colon = memchr(login.begin, ':', range_length(login));
    return colon != NULL ? (struct byte_range){ colon + 1, login.end } : NO_SECRET;
}

/* Go's drivers write user:password@tcp(host). */
static struct byte_range find_in_data_source(struct byte_range text, const char *at) {
    if (!range_starts_with((struct byte_range){ at, text.end }, "@tcp("))
        return NO_SECRET;

    const struct byte_range line = line_before(text, at);
    const char *begin = at;
    while (begin > line.begin && strchr(" \t\"'", begin[-1]) == NULL)
        begin--;
    return after_colon((struct byte_range){ begin, at });
}

/* Returns the password in the option of a client, if any, that follows the blank or quote at `at`.
 */
static struct byte_range find_in_client_option(struct byte_range text, const char *at) {
    enum value { NEXT_WORD, ATTACHED, AFTER_USER /* the next word is USER:PASSWORD */ };
    static const struct {
        const char *client, *option;
        enum value value;
    } options[] = {
        { "redis-", "-a", NEXT_WORD },    { "valkey-", "-a", NEXT_WORD },
        { "mongosh", "-p", NEXT_WORD },   { "sshpass", "-p", NEXT_WORD },
        { "mysql", "-p", ATTACHED },      { "mariadb", "-p", ATTACHED },
        { "setuser", ">", ATTACHED },     { "curl", "-u", AFTER_USER },
        { "curl", "--user", AFTER_USER }, { "etcdctl", "--user", AFTER_USER },
    };

    for (size_t i = 0; i < COUNT_OF(options); i++) {
        struct byte_range rest = { at + 1, text.end };
        if (!range_starts_with(rest, options[i].option) ||
            !contains(line_before(text, at), options[i].client))
            continue;

        rest.begin += strlen(options[i].option);
        if (options[i].value == ATTACHED)
            return scan_ends_string(rest) ? NO_SECRET : scan_first_value(rest, "");

        const struct separator separator = consume_separator(&rest);
        if (separator.has_blank || separator.has_equals)
            return options[i].value == AFTER_USER ? after_colon(scan_first_value(rest, ""))
                                                  : scan_first_value(rest, "");
    }

    return NO_SECRET;
}

/* ---- searching ---- */

typedef unsigned char byte_vector __attribute__((vector_size(16)));
enum { STEP = sizeof(byte_vector), LETTERS = 3 };

static byte_vector vector_at(const char *at) {
    byte_vector bytes;
    memcpy(&bytes, at, sizeof bytes);
    return bytes;
}

/* A hash of three letters, or of vectors of them. */
#define HASH(a, b, c) ((a) + 2 * (b) + 32 * (c))

/* Marks each of the STEP bytes from `at` where a form may begin, or the last LETTERS of a name.
 * Reads LETTERS more.  All text is searched, and this passes over nearly all of it. */
static byte_vector mark_candidates(const char *at) {
    const byte_vector first = vector_at(at), second = vector_at(at + 1);
    const byte_vector c = vector_at(at + 2) | TO_LOWER, next = vector_at(at + 3) | TO_LOWER;
    const byte_vector hash = HASH(first | TO_LOWER, second | TO_LOWER, c);
    auto fits = hash == (unsigned char)HASH(' ', 'b', 'y'); /* IDENTIFIED BY */
#define X(word, kind)                                                                              \
    if (NAME_##kind != NAME_PUBLIC)                                                                \
        fits |= hash == (unsigned char)HASH((word)[sizeof(word) - 4], (word)[sizeof(word) - 3],    \
                                            (word)[sizeof(word) - 2]);
#include "core/base/secret_names.inc"
#undef X
    auto const ends_word = (c - 'a' < 26) & (next - 'a' >= 26);
    auto const is_option = ((first == ' ') | (first == '\'') | (first == '"')) &
                           ((second == '-') | (second == '>')) & (c != ' ');
    return (byte_vector)((fits & ends_word) | is_option | ((first == '@') & (second == 't')) |
                         ((first == ':') & ((second == '/') | (second == '\\'))));
}

static struct byte_range find_at(struct byte_range text, const char *at) {
    if (*at == ':')
        return find_in_url((struct byte_range){ at, text.end });
    if (*at == '@')
        return find_in_data_source(text, at);
    if ((*at == ' ' || *at == '\'' || *at == '"') && !is_letter(at[1]))
        return find_in_client_option(text, at);
    return find_after_name(text, at + LETTERS);
}

struct byte_range secret_forms_find(struct byte_range text, const char *from) {
    for (size_t done = 0, length = (size_t)(text.end - from); done < length; done += STEP) {
        char padded[STEP + LETTERS];
        const char *at = from + done;
        const byte_vector marks =
            mark_candidates(length - done >= sizeof padded
                                ? at
                                : memcpy(memset(padded, 0, sizeof padded), at, length - done));

        uint64_t halves[2];
        memcpy(halves, &marks, sizeof halves);
        if ((halves[0] | halves[1]) == 0)
            continue;

        const char *first = (const char *)halves, *end = first + STEP;
        for (const char *mark = first; (mark = memchr(mark, 0xff, (size_t)(end - mark))) != NULL;
             mark++) {
            const struct byte_range found = find_at(text, at + (mark - first));
            if (found.begin != NULL && !is_placeholder(found))
                return found;
        }
    }

    return NO_SECRET;
}
