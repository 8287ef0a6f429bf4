/* A report as a list of blocks, before it has a format.  report/html.c, report/markdown.c and
 * report/terminal.c write the same document.
 *
 * A block holds plain text and never markup, so each format escapes all of it.  Formats are those
 * of text_addf(): a tab or a newline in the format is kept, and one in an argument is made visible.
 * So a tab can separate the cells of a row, whatever a stranger has written into them.
 *
 * Adding never fails.  If memory runs out, the document notes it, and is not written.
 */
#pragma once

#include <stdbool.h>

#include "report/timeline.h"

enum block_kind {
    BLOCK_TITLE,
    BLOCK_VERDICT, /* two cells: a word such as FAIL, which may be empty, and the reason */
    BLOCK_RESULT,  /* likewise, but on a terminal it is one line, for scripts to read */
    BLOCK_LINES,   /* lines below a result, which are never wrapped */
    BLOCK_METRIC,  /* three cells: a name, a value and its definition */
    BLOCK_HEADING,
    BLOCK_SUBHEADING,
    BLOCK_PARAGRAPH,
    BLOCK_NOTE,  /* a paragraph in small print */
    BLOCK_ITEM,  /* of a list */
    BLOCK_TERM,  /* two cells: a word of a legend, and what it means */
    BLOCK_CODE,  /* lines for a shell, or of a file */
    BLOCK_QUOTE, /* a line of a log */
    BLOCK_TABLE, /* a cell for the heading of each column: see block_columns() */
    BLOCK_LOG,   /* likewise, but Markdown may leave out rows in its middle to save space */
    BLOCK_ROW,   /* of the table or log before it */
    BLOCK_TIMELINE,
    BLOCK_FOLD, /* the blocks up to BLOCK_FOLD_END are shown when a reader clicks on this text */
    BLOCK_FOLD_END,
};

/* How a verdict, a number, a row or a paragraph stands out. */
enum tone { TONE_PLAIN, TONE_GOOD, TONE_WARNING, TONE_BAD, TONE_STRONG };

enum { BLOCK_CELLS_MAX = 16 };

struct block {
    struct block *next;
    enum block_kind kind;
    enum tone tone;
    bool is_minor;                 /* Markdown leaves it out if space is short */
    struct timeline_window window; /* of BLOCK_TIMELINE */
    int cell_count;
    const char *cell[BLOCK_CELLS_MAX]; /* the parts of `text`; those beyond cell_count are "" */
    char text[];
};

enum column_style { COLUMN_TEXT, COLUMN_NUMBER, COLUMN_NOTE };

struct block_column {
    int cell; /* its index in each row */
    enum column_style style;
    const char *heading; /* lasts as long as its block */
};

/* Stores the columns of a table, and returns their number.  If the table has rows, a column that
 * is empty in all of them is left out.  A heading chooses its style by a first character that is
 * not shown: > for numbers, and ~ for an explanation. */
int block_columns(const struct block *table, struct block_column out[BLOCK_CELLS_MAX]);
/* Is this block, which may be NULL, a row? */
bool block_is_row(const struct block *block);

/* It begins as zeroes, and must not move. */
struct document {
    struct block *first; /* owned */
    struct block *last;
    bool adds_minor;    /* the caller sets it for blocks that are minor */
    bool is_ascii;      /* the caller sets it if the locale is not to decide that */
    bool has_busy_note; /* a block explains the mark of a busy machine */
    bool is_out_of_memory;
};

/* Adds a block of at most 8 KiB. */
void document_add(struct document *self, enum block_kind kind, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Likewise, with a tone. */
void document_add_with_tone(struct document *self, enum block_kind kind, enum tone tone,
                            const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Adds a block of any length whose tabs and newlines the caller has put there. */
void document_add_text(struct document *self, enum block_kind kind, enum tone tone,
                       const char *text);
/* Adds a timeline, which is borrowed until the document is freed, and the close-ups that it needs.
 */
void document_add_plots(struct document *self, struct timeline_window whole);

/* Frees the blocks, and leaves an empty document. */
void document_free(struct document *self);
