/* Tables that map the JSON fields of a trace to struct members, for jsonl.c.  Define RECORD as the
 * struct type before using the macros. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/macros.h"
#include "core/trace/event.h"
#include "core/trace/header.h"

enum field_presence {
    WHEN_ALWAYS,
    WHEN_SET,    /* omitted if 0, "" or NODE_NONE */
    WHEN_ACTIVE, /* only with the quorum `active` */
};

/* Ordered by JSON type: integers, bool, strings, objects, arrays. */
enum field_type {
    FIELD_NUMBER,         /* from min to max */
    FIELD_VERSION,        /* SCHEMA; not stored */
    FIELD_NUMBER_OR_NULL, /* null: TIME_NEVER */
    FIELD_TERM,           /* 3, [3,"B"] or null */
    FIELD_BOOL,
    FIELD_NODE,         /* "A" */
    FIELD_NODE_OR_NULL, /* null: NODE_NONE */
    FIELD_PROPERTY,     /* "S1" */
    FIELD_WORD,         /* an enum, by its name in a table */
    FIELD_TEXT,         /* char[] */
    FIELD_COMMAND,      /* its canonical text */
    FIELD_SEED,         /* a 64-bit number in a string */
    FIELD_OBJECT,       /* a nested object; its `inner` fields are members of the same struct */
    FIELD_TYPES,        /* message counts by type, {"ask":12} */
    FIELD_SET,          /* ["A","B"] */
    FIELD_CHANGES,      /* membership changes, ["+B","-C"] */
    FIELD_NODES,        /* the node count, written as a list of names */
    FIELD_RING,         /* the nodes in ring order */
    FIELD_RULES,        /* the names of broken rules */
};

struct json_field {
    const char *name; /* NULL ends a table */
    enum field_type type;
    enum field_presence when;
    size_t offset, bytes; /* position and size of the struct member */
    int64_t min, max;     /* FIELD_WORD: max is the number of names */
    const struct json_field *inner;
    const char *const *names; /* FIELD_WORD: the name in the first row of the enum's table */
    size_t row_bytes;
};

#define MEMBER(member) .offset = offsetof(RECORD, member), .bytes = sizeof(((RECORD *)0)->member)
#define FIELD(name, type, member, when) { name, FIELD_##type, WHEN_##when, MEMBER(member) }
#define RANGE(name, member, from, to, when)                                                        \
    { name, FIELD_NUMBER, WHEN_##when, MEMBER(member), .min = from, .max = to }
#define NUMBER(name, member, when)                                                                 \
    RANGE(name, member, 0, sizeof(((RECORD *)0)->member) == 8 ? INT64_MAX : UINT32_MAX, when)
#define TIME(name, member, when) RANGE(name, member, -TRACE_TIME_MAX_US, TRACE_TIME_MAX_US, when)
#define POSITIVE_TIME(name, member, when) RANGE(name, member, 0, TRACE_TIME_MAX_US, when)
#define WORD(name, member, table, column, when)                                                    \
    { name,                                                                                        \
      FIELD_WORD,                                                                                  \
      WHEN_##when,                                                                                 \
      MEMBER(member),                                                                              \
      .max = COUNT_OF(table),                                                                      \
      .names = &table[0] column,                                                                   \
      .row_bytes = sizeof table[0] }
#define FIELDS(...) ((const struct json_field[]){ __VA_ARGS__, { .name = NULL } })
#define OBJECT(name, ...) { name, FIELD_OBJECT, WHEN_ALWAYS, .inner = FIELDS(__VA_ARGS__) }
