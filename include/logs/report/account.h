/* What `explain` tells, in words but without a layout: sentences and tables.
 *
 * No text has a line break, and what a stranger wrote is made visible.  It is not escaped for any
 * markup.  account_text.h lays an account out for a terminal. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/error.h"
#include "trace/summary.h"

struct chronicle;

/* A list of texts, which owns them. */
struct account_texts {
    char **data;
    size_t count, capacity;
};

enum { ACCOUNT_COLUMNS_MAX = 5 };

struct account_table {
    const char *title; /* static storage */
    int columns;
    char heading[ACCOUNT_COLUMNS_MAX][32];
    struct account_texts cells; /* row after row; a cell may be "" */
    size_t left_out;            /* rows that only --all lists */
};

/* The tables, in the order in which they are shown.  One without rows is not shown. */
enum account_table_kind {
    ACCOUNT_LEADERS,
    ACCOUNT_FAILOVERS, /* only of a run; of logs they are among the outages */
    ACCOUNT_OUTAGES,
    ACCOUNT_WAITS, /* single nodes without a leader */
    ACCOUNT_SPLIT_BRAIN,
    ACCOUNT_STALE_CLAIMS, /* two nodes claimed to lead, but only one could act */
    ACCOUNT_TROUBLES,
    ACCOUNT_STEPS, /* of an excerpt, instead of the troubles */
    ACCOUNT_UNEXPLAINED,
    ACCOUNT_FAULTS,
    ACCOUNT_TABLE_COUNT
};

/* The texts of one reason.  All but the first may be "". */
enum account_reason_part {
    REASON_SENTENCE, /* "Likely cause: …" */
    REASON_LINE,     /* "a.log:7: …" */
    REASON_ADVICE,
    REASON_COMMAND, /* that plays it on a real cluster */
    REASON_PARTS
};

/* The members are in the order in which they are shown. */
struct account {
    struct account_texts finding;  /* whole sentences, the most important first; at least one */
    struct account_texts reasons;  /* REASON_PARTS texts for each */
    size_t reasons_left_out;       /* that only --all tells */
    struct summary summary;        /* the four numbers */
    bool has_numbers;              /* false for logs that measure none of them */
    struct account_texts incident; /* whole sentences: how it began, and how the logs end */
    char source[2048]; /* what was read: "etcd: the logs of A, B and C, 2026-12-23, …" */
    struct account_table table[ACCOUNT_TABLE_COUNT];
    struct account_texts notes;   /* whole sentences: the clocks, other elections, damaged lines */
    const char *unknown_title;    /* "These logs cannot tell"; static storage */
    struct account_texts unknown; /* each continues that title, and says where to look */
    struct account_texts details; /* whole sentences for --verbose: how much was read */
};

/* Puts a chronicle into words.  Long tables keep their most important rows, unless `all` are
 * wanted; every split brain is always listed.  ERR_NO_MEMORY.  Free it after an error, too. */
enum err account_make(struct account *self, const struct chronicle *chronicle, bool all);
/* Frees what the account owns, but not *self. */
void account_free(struct account *self);

static inline size_t account_rows(const struct account_table *table) {
    return table->columns > 0 ? table->cells.count / (size_t)table->columns : 0;
}
/* Requires that the table has this row and this column. */
static inline const char *account_cell(const struct account_table *table, size_t row, int column) {
    return table->cells.data[row * (size_t)table->columns + (size_t)column];
}
/* Does any row have a text in this column?  An empty column is not shown. */
bool account_has_column(const struct account_table *table, int column);
