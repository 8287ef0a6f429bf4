/* ECMA-48 escape sequences for .ans screenshots and recordings.  The output always targets a
 * 256-colour xterm; the live terminal is drawn by curses instead. */
#include "tui/draw/ansi.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/io/output.h"
#include "runtime/io/print.h"
#include "tui/draw/cells.h"
#include "tui/draw/style.h"
#include "tui/draw/theme.h"
#include "tui/themes.h"

enum { GAP_MAX = 4 }; /* up to this many unchanged cells are cheaper to rewrite than to skip */
static_assert(sizeof(struct cell) == 12, "cells have no padding, so memcmp() compares them");
static_assert(2 * STYLE_COUNT <= 64, "a set of style keys fits into 64 bits");

/* Appends the sequence that selects the cell's attributes and colours (SGR). */
static void append_sgr(struct text *out, const struct cell *cell, enum theme theme) {
    const enum colour_depth depth = theme_may_use_colours() ? DEPTH_256 : DEPTH_MONO;
    const struct theme_attrs attrs = theme_attrs(theme, depth, (enum style)cell->style);

    /* SGR 0 resets everything; 38;5 and 48;5 select the foreground and background colour. */
    text_append(out, "\033[0");
    if (attrs.attributes & THEME_BOLD)
        text_append(out, ";1");
    if (attrs.attributes & THEME_DIM)
        text_append(out, ";2");
    if (attrs.attributes & THEME_UNDERLINE)
        text_append(out, ";4");
    /* A cell's own reverse video cancels that of its style. */
    if (((attrs.attributes & THEME_REVERSE) != 0) != cell->reverse)
        text_append(out, ";7");
    if (attrs.fg != THEME_DEFAULT)
        text_appendf(out, ";38;5;%d", attrs.fg);
    if (attrs.bg != THEME_DEFAULT)
        text_appendf(out, ";48;5;%d", attrs.bg);

    text_append_char(out, 'm');
}

void ansi_write(const struct cells *cells, enum theme theme, FILE *out) {
    for (int row = 0; row < cells->rows; row++) {
        const struct cell *line = cells->cell[row];
        /* 64 bytes are enough for a cell's text and its sequence. */
        struct text text = text_local(CELLS_COLS_MAX * 64);
        int used = cells->cols;
        while (used > 0 && line[used - 1].rune == ' ' && !line[used - 1].reverse)
            used--;

        for (int col = 0; col < used; col++) {
            if (col == 0 || cell_style_key(&line[col]) != cell_style_key(&line[col - 1]))
                append_sgr(&text, &line[col], theme);
            cell_append_text(&line[col], &text);
        }

        fprintf(out, "%s\033[0m\n", text.data);
    }
}

/* ---- recordings: each frame holds only what has changed ---- */

static bool differs(const struct cell *a, const struct cell *b) {
    return memcmp(a, b, sizeof *a) != 0;
}

/* Appends the changed cells of one row that have `style_key`.  Short gaps are rewritten and longer
 * ones skipped.  Terminals disagree about the width of some characters, so the cursor is positioned
 * absolutely after those. */
static void update_row(const struct asciicast *self, const struct cell *line, int row,
                       int style_key, struct text *out) {
    int cursor = -1; /* cursor column in this row, or -1 if unknown */
    for (int col = 0; col < self->cols; col++) {
        const struct cell *cell = &line[col];
        if (cell_style_key(cell) != style_key || !differs(cell, &self->cell[row][col]))
            continue;
        /* A wide character is written with its left half. */
        if (cell->rune == RUNE_RIGHT_HALF)
            continue;

        /* After a character of uncertain width, trust the cursor only if another such character
         * follows directly. */
        const bool after_uncertain = cursor > 0 && cell_has_uncertain_width(&line[cursor - 1]);
        if (after_uncertain && (cursor < col || !cell_has_uncertain_width(cell)))
            cursor = -1;
        /* A gap can be rewritten only if all its cells have this style key and a certain width;
         * then `end` reaches `col`.  H sets the cursor position, and C moves it right. */
        int end = cursor;
        while (end >= 0 && end < col && cell_style_key(&line[end]) == style_key &&
               !cell_has_uncertain_width(&line[end]))
            end++;

        if (cursor < 0) {
            text_appendf(out, "\033[%d;%dH", row + 1, col + 1);
        } else if (end < col || col - cursor > GAP_MAX) {
            text_appendf(out, "\033[%dC", col - cursor);
        } else {
            while (cursor < col)
                cell_append_text(&line[cursor++], out);
        }

        cell_append_text(cell, out);
        cursor = col + 1;
        if (cursor < self->cols && line[cursor].rune == RUNE_RIGHT_HALF)
            cursor++;
    }
}

/* Appends a clear-screen sequence, and resets the last frame to blanks with the size of `cells`. */
static void clear_screen(struct asciicast *self, const struct cells *cells, enum theme theme,
                         struct text *out) {
    self->rows = cells->rows;
    self->cols = cells->cols;
    self->theme = theme;

    for (int row = 0; row < self->rows; row++) {
        for (int col = 0; col < self->cols; col++)
            self->cell[row][col] = (struct cell){ .rune = ' ' };
    }

    /* Reset the colours, move the cursor home, and erase from there on. */
    text_append(out, "\033[0m\033[H\033[J");
}

/* Appends the sequences that turn the last frame into `cells`, which must have the same size. */
static void update_screen(struct asciicast *self, const struct cells *cells, struct text *out) {
    const int rows = self->rows, cols = self->cols;
    const size_t row_bytes = (size_t)cols * sizeof(struct cell);
    uint64_t changed[CELLS_ROWS_MAX] = {}; /* per row, a bit for each style key with changes */
    for (int row = 0; row < rows; row++) {
        if (memcmp(cells->cell[row], self->cell[row], row_bytes) == 0)
            continue;

        for (int col = 0; col < cols; col++) {
            const struct cell *cell = &cells->cell[row][col];
            if (differs(cell, &self->cell[row][col]))
                changed[row] |= 1ull << cell_style_key(cell);
        }
    }

    /* Group by style, because changing colours costs more bytes than moving the cursor. */
    for (int style_key = 0; style_key < 2 * STYLE_COUNT; style_key++) {
        const struct cell sample = { .style = (uint8_t)(style_key / 2), .reverse = style_key % 2 };
        const size_t before = out->length;

        for (int row = 0; row < rows; row++) {
            if ((changed[row] >> style_key & 1) == 0)
                continue;
            if (out->length == before)
                append_sgr(out, &sample, self->theme);
            update_row(self, cells->cell[row], row, style_key, out);
        }
    }

    for (int row = 0; row < rows; row++) {
        if (changed[row] != 0)
            memcpy(self->cell[row], cells->cell[row], row_bytes);
    }
}

/* Writes one event of an asciicast: `kind` is 'o' for output, 'r' for a size, or 'm' for a marker.
 */
static void write_event(const struct asciicast *self, int64_t now_us, char kind, const char *data) {
    const long long us = now_us - self->start_us;
    /* A JSON array: seconds since the first frame, the kind, and the data as a quoted string. */
    fprintf(self->file, "[%lld.%06lld, \"%c\", ", us / US_PER_S, us % US_PER_S, kind);
    print_quoted_verbatim(self->file, data);
    fputs("]\n", self->file);
}

void ansi_record_frame(struct asciicast *self, const struct cells *cells, enum theme theme,
                       int64_t now_us) {
    struct text text = text_init(self->output, sizeof self->output);
    const bool resized = self->rows != cells->rows || self->cols != cells->cols;

    /* `rows` is 0 until the first frame, which therefore also counts as resized. */
    if (self->rows == 0) {
        self->start_us = now_us;
        fprintf(self->file,
                OUTPUT_RECORDING_BEGIN "\"width\": %d, \"height\": %d, "
                                       "\"env\": {\"TERM\": \"xterm-256color\"}}\n",
                cells->cols, cells->rows);
        text_append(&text, "\033[?25l"); /* hide the cursor */
    } else if (resized) {
        write_event(self, now_us, 'r', text_temp("%dx%d", cells->cols, cells->rows));
    }

    if (resized || self->theme != theme)
        clear_screen(self, cells, theme, &text);
    update_screen(self, cells, &text);

    if (text.length > 0)
        write_event(self, now_us, 'o', text.data);
    if ((fflush(self->file) != 0 || ferror(self->file)) && self->write_errno == 0)
        self->write_errno = errno;
}

void ansi_record_marker(const struct asciicast *self, const char *label, int64_t now_us) {
    if (self->rows > 0)
        write_event(self, now_us, 'm', label);
}
