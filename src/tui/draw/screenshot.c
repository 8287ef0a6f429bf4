/* Writes screenshots as plain text, ANSI text or SVG. */
#include "tui/draw/screenshot.h"

#include <stdio.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "tui/draw/ansi.h"
#include "tui/draw/cells.h"
#include "tui/draw/style.h"
#include "tui/draw/theme.h"
#include "tui/themes.h"

enum { CELL_WIDTH = 9, CELL_HEIGHT = 19, BASELINE = 14, MARGIN = 12 }; /* pixels */

/* Vertical lines overlap the next row slightly, or anti-aliasing shows a seam. */
static const struct screenshot_stroke strokes[] = {
    { U'─', 1, "m0 9.5h9" },
    { U'│', 1, "m4.5-.25v19.5" },
    { U'━', 3, "m0 9.5h9" },
    { U'┃', 3, "m4.5-.25v19.5" },
    { U'┏', 3, "m4.5 19v-9.5h4.5" },
    { U'┓', 3, "m4.5 19v-9.5h-4.5" },
    { U'┛', 3, "m4.5 0v9.5h-4.5" },
    { U'┗', 3, "m4.5 0v9.5h4.5" },
    { U'╸', 3, "m0 9.5h4.5" },
    { U'┼', 1, "m4.5 0v19m-4.5-9.5h9" },
    { U'╭', 1, "m4.5 19v-5q0-4.5 4.5-4.5" },
    { U'╮', 1, "m4.5 19v-5q0-4.5-4.5-4.5" },
    { U'╯', 1, "m4.5 0v5q0 4.5-4.5 4.5" },
    { U'╰', 1, "m4.5 0v5q0 4.5 4.5 4.5" },
    { U'═', 1, "m0 7.5h9m-9 4h9" },
    { U'╪', 1, "m4.5-.25v19.5m-4.5-11.75h9m-9 4h9" },
    { U'╌', 1, "m.75 9.5h3m1.5 0h3" },
    { U'┊', 1, "m4.5 1.5v2m0 2.75v2m0 2.75v2m0 2.75v2" },
    { U'█', 9, "m4.5-.25v19.5" },
};

const struct screenshot_stroke *screenshot_find_stroke(uint32_t rune) {
    /* No box character comes before this one, so ordinary text skips the search. */
    for (size_t i = 0; rune >= U'─' && i < COUNT_OF(strokes); i++) {
        if (strokes[i].rune == rune)
            return &strokes[i];
    }
    return NULL;
}

/* A run of adjacent cells with the same style. */
struct svg_span {
    const struct cell *cell;
    int count, x, y;
    uint32_t foreground;
    uint8_t attributes;
};

/* Writes one SVG path for all box characters in the span whose strokes are `width` pixels wide.
 * Adjacent horizontal strokes are merged. */
static void write_strokes(const struct svg_span *span, int width, FILE *out) {
    bool any = false;
    for (int i = 0; i < span->count; i++) {
        const uint32_t rune = span->cell[i].rune;
        const struct screenshot_stroke *stroke = screenshot_find_stroke(rune);
        if (stroke == NULL || stroke->width_px != width)
            continue;

        if (!any) {
            fprintf(out, "<path stroke=\"#%06x\"", span->foreground);
            if (span->attributes & THEME_DIM)
                fputs(" opacity=\"0.6\"", out);
            if (width != 1)
                fprintf(out, " stroke-width=\"%d\"", width);
            fputs(" d=\"", out);
        }

        any = true;
        const int first = i, x = span->x + i * CELL_WIDTH;
        /* A horizontal line runs through the middle of the row: 9.5 of its 19 pixels. */
        if (rune == U'─' || rune == U'━') {
            while (i + 1 < span->count && span->cell[i + 1].rune == rune)
                i++;
            fprintf(out, "M%d %d.5h%d", x, span->y + CELL_HEIGHT / 2, (i + 1 - first) * CELL_WIDTH);
        } else {
            fprintf(out, "M%d %d%s", x, span->y, stroke->path);
        }
    }

    if (any)
        fputs("\"/>\n", out);
}

static bool is_text(const struct cell *cell) {
    return cell->rune != ' ' && screenshot_find_stroke(cell->rune) == NULL;
}

/* Writes the span's other characters as one SVG text element, scaled to its cells so that columns
 * align in any font. */
static void write_text(const struct svg_span *span, uint32_t default_foreground, FILE *out) {
    const struct cell *cell = span->cell;
    int from = 0, end = span->count;
    while (from < end && !is_text(&cell[from]))
        from++;
    while (end > from && !is_text(&cell[end - 1]))
        end--;
    if (from == end)
        return;

    struct text text = text_local(CELLS_ROW_BYTES);
    for (int i = from; i < end; i++) {
        /* Browsers collapse several blanks, but not no-break spaces.  A stroke also leaves a
         * blank.  cell[i - 1] exists, because cell[from] is text. */
        if (!is_text(&cell[i]))
            text_append(&text, is_text(&cell[i - 1]) ? " " : "\u00a0");
        else if (cell[i].rune == '<')
            text_append(&text, "&lt;");
        else if (cell[i].rune == '>')
            text_append(&text, "&gt;");
        else if (cell[i].rune == '&')
            text_append(&text, "&amp;");
        else
            cell_append_text(&cell[i], &text);
    }

    fprintf(out, "<text x=\"%d\" y=\"%d\"", span->x + from * CELL_WIDTH, span->y + BASELINE);
    if (end - from > 1)
        fprintf(out, " textLength=\"%d\"", (end - from) * CELL_WIDTH);

    /* Adjusting only the spacing would break up joined scripts. */
    if (cell_has_uncertain_width(&cell[from]))
        fputs(" lengthAdjust=\"spacingAndGlyphs\"", out);
    if (span->foreground != default_foreground)
        fprintf(out, " fill=\"#%06x\"", span->foreground);
    if (span->attributes & THEME_BOLD)
        fputs(" font-weight=\"bold\"", out);
    if (span->attributes & THEME_DIM)
        fputs(" opacity=\"0.6\"", out);

    fprintf(out, ">%s</text>\n", text.data);
}

/* Returns the length of the span at `cell`, up to `cells_max`.  A span ends after two blanks, and
 * where cell_has_uncertain_width() changes.  Trailing invisible cells are dropped, so it may be
 * empty. */
static int span_length(const struct cell *cell, int cells_max) {
    int count = 1;
    for (int blanks = 0; count < cells_max; count++) {
        const struct cell *next = &cell[count];
        if (next->rune == RUNE_RIGHT_HALF)
            continue;
        if (cell_style_key(next) != cell_style_key(cell))
            break;
        if (next->rune != ' ' &&
            (blanks >= 2 || cell_has_uncertain_width(next) != cell_has_uncertain_width(cell)))
            break;

        blanks = next->rune == ' ' ? blanks + 1 : 0;
    }

    if (cell->reverse || cell->style == STYLE_STATUS)
        return count; /* blanks with a background are visible */
    while (count > 0 && cell[count - 1].rune == ' ')
        count--;
    return count;
}

/* Writes the screen as SVG: for each span the background, the strokes and the text. */
static void write_svg(const struct cells *cells, enum theme theme, FILE *out) {
    const struct theme_attrs plain = { THEME_DEFAULT, THEME_DEFAULT, 0 };
    const int width = 2 * MARGIN + cells->cols * CELL_WIDTH;
    const int height = 2 * MARGIN + cells->rows * CELL_HEIGHT;
    fprintf(
        out,
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" width=\"%d\" "
        "height=\"%d\" font-family=\"ui-monospace,Menlo,Consolas,'DejaVu Sans Mono',monospace\" "
        "font-size=\"15\" fill=\"#%06x\">\n"
        "<style>path{fill:none}</style>\n"
        "<rect width=\"100%%\" height=\"100%%\" rx=\"8\" fill=\"#%06x\"/>\n",
        width, height, width, height, theme_foreground_rgb(theme, plain),
        theme_background_rgb(theme, plain));

    for (int at = 0; at < cells->rows * cells->cols; at++) {
        const int row = at / cells->cols, col = at % cells->cols;
        const struct cell *cell = &cells->cell[row][col];
        const struct theme_attrs attrs = theme_attrs(theme, DEPTH_256, (enum style)cell->style);
        /* A cell's own reverse video cancels that of its style. */
        const bool reverse = ((attrs.attributes & THEME_REVERSE) != 0) != cell->reverse;
        const uint32_t foreground = theme_foreground_rgb(theme, attrs),
                       background = theme_background_rgb(theme, attrs);
        struct svg_span span = {
            .cell = cell,
            .count = span_length(cell, cells->cols - col),
            .x = MARGIN + col * CELL_WIDTH,
            .y = MARGIN + row * CELL_HEIGHT,
            .foreground = reverse ? background : foreground,
            .attributes = attrs.attributes,
        };
        if (span.count == 0)
            continue;

        if (reverse || attrs.bg != THEME_DEFAULT) {
            fprintf(out, "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"#%06x\"/>\n",
                    span.x, span.y, span.count * CELL_WIDTH, CELL_HEIGHT,
                    reverse ? foreground : background);
        }

        /* The three widths in `strokes`. */
        write_strokes(&span, 1, out);
        write_strokes(&span, 3, out);
        write_strokes(&span, CELL_WIDTH, out);
        write_text(&span, theme_foreground_rgb(theme, plain), out);
        at += span.count - 1;
    }

    fputs("</svg>\n", out);
}

void screenshot_write(const struct cells *cells, enum screenshot_format format, enum theme theme,
                      FILE *out) {
    if (format == SCREENSHOT_SVG) {
        write_svg(cells, theme, out);
    } else if (format == SCREENSHOT_ANSI) {
        ansi_write(cells, theme, out);
    } else {
        for (int row = 0; row < cells->rows; row++) {
            char line[CELLS_ROW_BYTES];
            cells_row_text(cells, row, line, sizeof line);
            fprintf(out, "%s\n", line);
        }
    }
}

bool screenshot_format_from_path(const char *path, enum screenshot_format *out) {
    const char *dot = strrchr(path, '.');
    /* A dot that begins the file's name, as in ".svg", is no extension. */
    if (dot == NULL || dot == path || dot[-1] == '/')
        return false;
    if (text_equal(dot, ".txt"))
        *out = SCREENSHOT_TEXT;
    else if (text_equal(dot, ".ans"))
        *out = SCREENSHOT_ANSI;
    else if (text_equal(dot, ".svg"))
        *out = SCREENSHOT_SVG;
    else
        return false;

    return true;
}
