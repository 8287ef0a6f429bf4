#ifndef TRACE_FIELDS_H
#define TRACE_FIELDS_H

#include "trace.h"

/* ==== What stands in the records of a trace: one table for writer and reader.
 *
 * A row is a field: its JSON name, how its value is written, where it lies in the record's
 * struct, and when it is there.  A further field is a further row; unless it is ALWAYS there,
 * traces of older programs stay readable.
 */

enum field_when {
    WHEN_ALWAYS,
    WHEN_NEW,    /* always written, but traces of older programs lack it */
    WHEN_SET,    /* left out when it is 0, or nobody */
    WHEN_ACTIVE, /* with the quorum `active` alone */
};

enum field_type {
    FIELD_NUMBER,         /* from min to max */
    FIELD_NUMBER_OR_NULL, /* null: the greatest that its member can be */
    FIELD_TERM,           /* 3, [3,"B"] or null */
    FIELD_BOOL,
    FIELD_WORD,         /* a word of a table: see `word` */
    FIELD_TEXT,         /* char[] */
    FIELD_NODE,         /* "A" */
    FIELD_NODE_OR_NULL, /* null: NODE_NONE */
    FIELD_SET,          /* ["A","B"] */
    FIELD_CHANGES,      /* of the active list, LIST alone: ["+B","-C"] */
    FIELD_COMMAND,      /* its canonical text */
    FIELD_OBJECT,       /* of the fields `inner`, which lie in the same struct */
    /* of the header alone */
    FIELD_VERSION, /* TRACE_SCHEMA, kept nowhere */
    FIELD_SEED,    /* a 64-bit number in a string */
    FIELD_NODES,   /* a number of nodes, as their names */
    FIELD_RING,    /* the nodes in their order */
    FIELD_RULES,   /* the names of broken rules */
    FIELD_MEMBERS, /* what logs call the nodes, ["etcd-1","etcd-2"] */
    FIELD_TIMES,   /* one for each node, [0,-2300,null]; null: TIME_NEVER */
    /* of the verdict alone */
    FIELD_TYPES, /* how many messages of each type, {"ask":12} */
};

struct field {
    const char *name; /* NULL: the end of a record's fields */
    enum field_type type;
    enum field_when when;
    size_t offset, bytes; /* of the member of the struct */
    int64_t min, max;
    const char *(*word)(unsigned value); /* NULL beyond the last one */
    const struct field *inner;
};

/* In the order in which they are written. */
extern const struct field header_fields[];
extern const struct field log_header_fields[]; /* in their place, where there is a field `logs` */
/* The first ones, t_us, seq and event, are the same for every kind.
 *   programs  the nodes are other people's programs */
enum { STAMP_FIELDS = 3 };
const struct field *event_fields(enum event_kind kind, bool programs);
const struct field *verdict_fields(bool programs);

static inline const void *field_of(const struct field *field, const void *record) {
    return (const char *)record + field->offset;
}
/* Of any width: numbers, words, nodes, bools. */
int64_t field_number(const struct field *field, const void *record);
/* What stands for null in a NUMBER_OR_NULL. */
int64_t field_null(const struct field *field);
void field_set_number(const struct field *field, void *record, int64_t value);

#endif
