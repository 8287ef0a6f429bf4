/* Reads the structured log formats of Valkey. */
#include "logs/read/valkey.h"

#include <string.h>

#include "logs/read/timestamp.h"

enum { PID_DIGITS_MAX = 10 };

void valkey_parse_logfmt(const char *at, struct record_buffers *buffers, struct record *out) {
    static const char time_key[] = " timestamp=\"", message_key[] = " message=\"";
    *out = (struct record){};
    const char *time = strstr(at, time_key);
    const char *time_end = time != NULL ? strchr(time + strlen(time_key), '"') : NULL;
    const char *message = time_end != NULL ? strstr(time_end, message_key) : NULL;
    if (message == NULL)
        return;

    out->has_timestamp = timestamp_parse(time + strlen(time_key), &out->timestamp) != NULL ||
                         timestamp_parse_epoch(time + strlen(time_key), &out->timestamp) != NULL;

    char *to = buffers->pairs;
    *to++ = ' ';
    to = mempcpy(to, at, (size_t)(time - at));
    to = mempcpy(to, time_end + 1, (size_t)(message - time_end - 1));
    out->pairs = slice_between(buffers->pairs, to);

    /* Valkey replaces the quotes within a message.  A truncated one keeps its whole words. */
    message += strlen(message_key);
    const char *quote = strchr(message, '"'), *end = quote != NULL ? quote : strrchr(message, ' ');
    out->message = slice_between(message, end != NULL ? end : message);
    out->end = quote != NULL ? quote + 1 : NULL;
}

/* Returns the value of `key`, such as " pid=", up to the next blank. */
static struct slice value_of(struct slice pairs, const char *key) {
    const char *at = slice_find(pairs, slice_of(key)), *end = pairs.data + pairs.length;
    if (at == NULL)
        return (struct slice){};

    at += strlen(key);
    const char *blank = memchr(at, ' ', (size_t)(end - at));
    return slice_between(at, blank != NULL ? blank : end);
}

/* Returns the letter at the position of `word` among four `words`, or NUL. */
static char letter_of(struct slice word, const char *const words[4], const char *letters) {
    size_t i = 0;
    while (i < 4 && !slice_equals_string(word, words[i]))
        i++;
    return letters[i];
}

size_t valkey_write_header(const struct record *record, char out[VALKEY_HEADER_BYTES]) {
    static const char *const roles[] = { "primary", "replica", "sentinel", "RDB/AOF" };
    static const char *const levels[] = { "debug", "info", "notice", "warning" };
    const struct slice pairs = record->pairs;
    const struct slice role_word = value_of(pairs, " role=");
    if (role_word.length == 0)
        return 0;

    const struct slice pid = value_of(pairs, " pid=");
    const char role = letter_of(role_word, roles, "MSXC");
    const char level = letter_of(value_of(pairs, " level="), levels, ".-*#");
    if (role == '\0' || level == '\0' || pid.length == 0 || pid.length > PID_DIGITS_MAX)
        return 0;

    const char rest[] = { ':', role, ' ', '|', ' ', level, ' ' };
    memcpy(mempcpy(out, pid.data, pid.length), rest, sizeof rest);
    return pid.length + sizeof rest;
}
