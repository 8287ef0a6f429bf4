/* logs/record.h - a line of a log that is a JSON object, as text.
 *
 * Not base/json.c, which checks a text before it is read: a record may be cut short or hold bytes
 * that are no UTF-8, and there are millions of them.
 */
#ifndef LOGS_RECORD_H
#define LOGS_RECORD_H

#include "logs/stamp.h"

enum {
    LOG_LINE_BYTES = 65536, /* of a longer line the rest is not looked at */
    LOG_SLACK_BYTES = 32,   /* behind a line's NUL, so that it can be read eight bytes at a time */
};

struct record_room {
    char message[LOG_LINE_BYTES + LOG_SLACK_BYTES];
    char pairs[2 * LOG_LINE_BYTES + LOG_SLACK_BYTES];
};

/* Its pieces are in the room or in the line. */
struct record {
    bool stamped;
    struct stamp stamp;
    struct piece message;        /* unescaped */
    struct piece pairs;          /* all else but the time: " key=value key=value" */
    bool wraps;                  /* the message is another program's line: docker's, journald's */
    struct piece host, tag, pid; /* journald's */
    const char *end; /* behind it; NULL: it is cut short or no JSON from some point on */
};

/* `at` is a `{` in a line of at most LOG_LINE_BYTES, with a NUL and LOG_SLACK_BYTES behind it. */
void record_read(const char *at, struct record_room *room, struct record *out);

#endif
