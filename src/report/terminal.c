/* Renders a document as plain text.  Lines are counted by rendering without an output stream. */
#include "report/terminal.h"

#include <stdio.h>
#include <string.h>

#include "core/base/text.h"
#include "report/document.h"
#include "runtime/io/print.h"

enum {
    LINE_COLS = 80,
    INDENT_COLS = 2,
    RESULT_COLS = sizeof VERDICT_INDENT - 1,
    GAP_COLS = 2,          /* between two cells */
    WRAPPED_MIN_COLS = 24, /* with less space, an overlong last cell goes below its row */
    BELOW_ROW_COLS = 6,    /* indentation of such a cell */
};

struct cursor {
    FILE *out; /* NULL to only count lines */
    int lines;
    int col;    /* at which the next text begins */
    int blanks; /* pending; written only if text follows */
};

static void move_to(struct cursor *self, int col) {
    if (col <= self->col)
        return;

    self->blanks += col - self->col;
    self->col = col;
}

static void put_bytes(struct cursor *self, const char *text, size_t bytes) {
    if (self->out == NULL || bytes == 0)
        return;

    for (; self->blanks > 0; self->blanks--)
        fputc(' ', self->out);
    for (const char *end = text + bytes; text < end;)
        text += print_character(self->out, text);
}

static void put(struct cursor *self, const char *text) {
    put_bytes(self, text, strlen(text));
    self->col += text_columns(text);
}

static void end_line(struct cursor *self) {
    if (self->out != NULL)
        fputc('\n', self->out);
    *self = (struct cursor){ .out = self->out, .lines = self->lines + 1 };
}

/* Writes `text` wrapped at `indent`, with `prefix` on each line, and ends the last line. */
static void put_wrapped(struct cursor *self, int indent, const char *prefix, const char *text) {
    do {
        move_to(self, indent);
        put(self, prefix);

        const size_t bytes = text_fitting_words_length(text, LINE_COLS - self->col);
        put_bytes(self, text, bytes);
        end_line(self);
        text += bytes + strspn(text + bytes, " ");
    } while (*text != '\0');
}

static void put_code(struct cursor *self, int indent, const char *lines) {
    for (const char *end = lines + strlen(lines); lines < end;) {
        size_t bytes;
        const char *line = text_next_line(&lines, end, &bytes);
        move_to(self, indent);
        put_bytes(self, line, bytes);
        end_line(self);
    }
}

/* ---- tables ---- */

struct table_layout {
    int columns;
    struct block_column column[BLOCK_CELLS_MAX];
    int width_cols[BLOCK_CELLS_MAX];
    bool has_headings;
};

static struct table_layout lay_out(const struct block *head) {
    struct table_layout layout = {};
    layout.columns = block_columns(head, layout.column);

    for (int i = 0; i < layout.columns; i++) {
        layout.width_cols[i] = text_columns(layout.column[i].heading);
        layout.has_headings |= layout.width_cols[i] > 0;
        for (const struct block *info = head->next; block_is_row(info); info = info->next) {
            const int cols = text_columns(info->cell[layout.column[i].cell]);
            if (cols > layout.width_cols[i])
                layout.width_cols[i] = cols;
        }
    }

    return layout;
}

static void put_last_cell(struct cursor *self, const char *text, int column_cols) {
    /* A verdict stays in its row, even beyond the margin. */
    if (column_cols <= text_columns("INCONCLUSIVE")) {
        put(self, text);
        end_line(self);
        return;
    }

    const int free_cols = LINE_COLS - self->col;
    if (free_cols < WRAPPED_MIN_COLS && text[text_fitting_length(text, free_cols)] != '\0') {
        end_line(self);
        move_to(self, BELOW_ROW_COLS);
    }

    put_wrapped(self, self->col, "", text);
}

/* Writes a row, or the headings if `block` is the table itself. */
static void put_row(struct cursor *self, const struct table_layout *layout,
                    const struct block *block) {
    int col = INDENT_COLS;
    for (int i = 0; i < layout->columns; i++) {
        const struct block_column *column = &layout->column[i];
        const char *text = block_is_row(block) ? block->cell[column->cell] : column->heading;
        const int end_col = col + layout->width_cols[i];

        move_to(self, column->style == COLUMN_NUMBER ? end_col - text_columns(text) : col);
        if (i + 1 < layout->columns)
            put(self, text);
        else
            put_last_cell(self, text, layout->width_cols[i]);
        col = end_col + GAP_COLS;
    }
}

static void put_table(struct cursor *self, const struct block *head) {
    const struct table_layout layout = lay_out(head);
    if (layout.has_headings)
        put_row(self, &layout, head);
    for (const struct block *info = head->next; block_is_row(info); info = info->next)
        put_row(self, &layout, info);
}

/* ---- the document ---- */

static void put_block(struct cursor *self, const struct block *block) {
    switch (block->kind) {
    case BLOCK_TITLE:
    case BLOCK_PARAGRAPH:
        put_wrapped(self, 0, "", block->text);
        break;
    case BLOCK_VERDICT:
    case BLOCK_METRIC:
    case BLOCK_TERM:
        put(self, block->cell[0]);
        if (self->col > 0)
            put(self, ": ");
        put_wrapped(self, 0, "", block->cell[1]);
        break;
    case BLOCK_HEADING:
    case BLOCK_SUBHEADING:
    case BLOCK_FOLD:
        if (self->lines > 0)
            end_line(self);
        put_wrapped(self, 0, "", block->text);
        break;
    case BLOCK_NOTE:
        put_wrapped(self, INDENT_COLS, "", block->text);
        break;
    case BLOCK_ITEM:
        put(self, "- ");
        put_wrapped(self, self->col, "", block->text);
        break;
    case BLOCK_QUOTE:
        put_wrapped(self, INDENT_COLS, "> ", block->text);
        break;
    case BLOCK_CODE:
        put_code(self, INDENT_COLS, block->text);
        break;
    case BLOCK_RESULT:
        put(self, block->cell[0]);
        put(self, " ");
        move_to(self, RESULT_COLS);
        put(self, block->cell[1]);
        end_line(self);
        break;
    case BLOCK_DETAIL:
        put_wrapped(self, RESULT_COLS, "", block->text);
        break;
    case BLOCK_LINES:
        put_code(self, RESULT_COLS, block->text);
        break;
    case BLOCK_TABLE:
    case BLOCK_LOG:
        put_table(self, block);
        break;
    case BLOCK_ROW: /* handled by put_table() */
    case BLOCK_TIMELINE:
    case BLOCK_FOLD_END:
        break;
    }
}

/* Returns the number of lines. */
static int put_document(const struct document *document, FILE *out) {
    struct cursor cursor = { .out = out };
    for (const struct block *block = document->first; block != NULL; block = block->next)
        put_block(&cursor, block);
    return cursor.lines;
}

void terminal_write(const struct document *document, FILE *out) {
    (void)put_document(document, out);
}

int terminal_count_lines(const struct document *document) {
    return put_document(document, NULL);
}
