/* A format-independent report, as a list of blocks.  report/html.c, report/markdown.c and
 * report/terminal.c render it.
 *
 * Blocks hold plain text, never markup, so each renderer escapes everything.  Format strings are
 * those of text_appendf(): tabs and newlines are preserved in the format, but escaped in arguments.
 * So a tab safely separates cells, even if their content is untrusted.
 */
#pragma once

#include "report/timeline.h"

enum block_kind {
    BLOCK_TITLE,
    BLOCK_VERDICT, /* two cells: a word such as FAIL, which may be empty, and the reason */
    BLOCK_RESULT,  /* like BLOCK_VERDICT, but a single line on a terminal, for scripts */
    BLOCK_LINES,   /* lines below a result; never wrapped */
    BLOCK_DETAIL,  /* a paragraph below a result */
    BLOCK_METRIC,  /* three cells: a name, a value and its definition */
    BLOCK_HEADING,
    BLOCK_SUBHEADING,
    BLOCK_PARAGRAPH,
    BLOCK_NOTE,  /* a paragraph in small print */
    BLOCK_ITEM,  /* of a list */
    BLOCK_TERM,  /* two cells: a legend entry and its meaning */
    BLOCK_CODE,  /* shell commands or file contents */
    BLOCK_QUOTE, /* a line of a log */
    BLOCK_TABLE, /* one cell per column heading; see block_columns() */
    BLOCK_LOG,   /* a table whose middle rows Markdown may omit */
    BLOCK_ROW,   /* of the preceding table or log */
    BLOCK_TIMELINE,
    BLOCK_FOLD, /* a collapsed section, up to BLOCK_FOLD_END */
    BLOCK_FOLD_END,
};

/* The highlighting of a verdict, metric, row or paragraph. */
enum tone { TONE_PLAIN, TONE_GOOD, TONE_WARNING, TONE_BAD, TONE_STRONG };

enum { BLOCK_CELLS_MAX = 16 };

struct block {
    struct block *next;
    enum block_kind kind;
    enum tone tone;
    bool is_minor;                 /* Markdown omits it if space is short */
    struct timeline_window window; /* of BLOCK_TIMELINE */
    int cell_count;
    const char *cell[BLOCK_CELLS_MAX]; /* point into `text`; "" beyond cell_count */
    char text[];
};

enum column_style { COLUMN_TEXT, COLUMN_NUMBER, COLUMN_NOTE };

struct block_column {
    int cell; /* its index in each row */
    enum column_style style;
    const char *heading; /* valid as long as the block */
};

/* Stores the columns of a table, and returns their number.  Columns that are empty in all rows are
 * omitted, unless there are no rows.  A heading that starts with `>` selects COLUMN_NUMBER, and one
 * that starts with `~` selects COLUMN_NOTE.  That character is stripped. */
int block_columns(const struct block *table, struct block_column out[BLOCK_CELLS_MAX]);
/* Returns true if `block`, which may be NULL, is a row. */
bool block_is_row(const struct block *block);

/* Zero-initialize before use, and do not move. */
struct document {
    struct block *first; /* owned */
    struct block *last;
    bool marks_new_blocks_minor; /* set by the caller to mark new blocks as minor */
    bool is_ascii;               /* set by the caller to force ASCII regardless of the locale */
    /* A block already explains the mark on results measured under machine load. */
    bool has_busy_note;
};

/* Adds a block of formatted text, truncated to 16 KiB. */
void document_add(struct document *self, enum block_kind kind, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Like document_add(), with a tone. */
void document_add_with_tone(struct document *self, enum block_kind kind, enum tone tone,
                            const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Adds a block of any length.  Tabs and newlines in `text` are taken as separators. */
void document_add_text(struct document *self, enum block_kind kind, enum tone tone,
                       const char *text);
/* Adds a timeline, and close-ups (enlarged parts) from timeline_find_close_ups().  The timeline is
 * borrowed until the document is freed. */
void document_add_plots(struct document *self, struct timeline_window whole);

/* Frees the blocks, and leaves an empty document. */
void document_free(struct document *self);
