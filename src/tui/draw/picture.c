#include "tui/draw/picture.h"

#include <string.h>

#include "tui/draw/svg_lines.h"

enum { SVG_BASELINE = 14, SVG_MARGIN = 12 };

static void put_rune(FILE *out, uint32_t rune) {
    char bytes[CELLS_RUNE_BYTES];
    fwrite(bytes, 1, (size_t)cells_encode(rune, bytes), out);
}

/* Columns of the row up to the last one that is not blank. */
static int used_cols(const struct cells *grid, int row) {
    int used = grid->cols;
    while (used > 0 && grid->cell[row][used - 1].rune == ' ' &&
           !grid->cell[row][used - 1].reverse) {
        used--;
    }
    return used;
}

/* ---- text ------------------------------------------------------------------------ */

static void put_text(const struct cells *cells, FILE *out) {
    static char line[CELLS_COLS_MAX * 4 + 1];
    for (int row = 0; row < cells->rows; row++) {
        cells_row_text(cells, row, line, sizeof line);
        fprintf(out, "%s\n", line);
    }
}

/* ---- ANSI ------------------------------------------------------------------------ */

static void put_sgr(FILE *out, struct theme_look look, bool reverse) {
    fputs("\033[0", out);
    if ((look.attributes & THEME_BOLD) != 0) fputs(";1", out);
    if ((look.attributes & THEME_DIM) != 0) fputs(";2", out);
    if ((look.attributes & THEME_UNDERLINE) != 0) fputs(";4", out);
    if (((look.attributes & THEME_REVERSE) != 0) != reverse) fputs(";7", out);
    if (look.fg != THEME_DEFAULT) fprintf(out, ";38;5;%d", look.fg);
    if (look.bg != THEME_DEFAULT) fprintf(out, ";48;5;%d", look.bg);
    fputc('m', out);
}

void picture_run(const struct cells *cells, int row, int col, int end, enum theme theme,
                 enum depth depth, FILE *out) {
    if (theme_unwanted()) depth = DEPTH_MONO;
    for (int i = col; i < end; i++) {
        const struct cell *cell = &cells->cell[row][i];
        if (i == col || !cells_same_look(cell, cell - 1)) {
            put_sgr(out, theme_look(theme, depth, (enum style)cell->style), cell->reverse);
        }
        put_rune(out, cell->rune);
    }
}

static void put_ansi(const struct cells *cells, enum theme theme, enum depth depth, FILE *out) {
    for (int row = 0; row < cells->rows; row++) {
        picture_run(cells, row, 0, used_cols(cells, row), theme, depth, out);
        fputs("\033[0m\n", out);
    }
}

/* ---- SVG --------------------------------------------------------------------------- */

struct colours {
    uint32_t fg, bg;
    bool bold, dim, filled;
};

static struct colours colours_of(const struct cell *cell, enum theme theme, enum depth depth) {
    const struct theme_look look = theme_look(theme, depth, (enum style)cell->style);
    struct colours paint = {
        .fg = look.fg == THEME_DEFAULT ? theme_ink(theme) : theme_rgb(look.fg),
        .bg = look.bg == THEME_DEFAULT ? theme_paper(theme) : theme_rgb(look.bg),
        .bold = (look.attributes & THEME_BOLD) != 0,
        .dim = (look.attributes & THEME_DIM) != 0,
        .filled = look.bg != THEME_DEFAULT,
    };
    if (((look.attributes & THEME_REVERSE) != 0) != cell->reverse) {
        const uint32_t fg = paint.fg;
        paint.fg = paint.bg;
        paint.bg = fg;
        paint.filled = true;
    }
    return paint;
}

static void put_xml(FILE *out, uint32_t rune) {
    if (rune == '<') fputs("&lt;", out);
    else if (rune == '>') fputs("&gt;", out);
    else if (rune == '&') fputs("&amp;", out);
    else put_rune(out, rune);
}

/* Nothing is seen there; the ground of the status line is. */
static bool is_empty_cell(const struct cell *cell) {
    return cell->rune == ' ' && !cell->reverse && cell->style != STYLE_STATUS;
}

int picture_piece_end(const struct cell *line, int col, int cols) {
    int end = col + 1, blanks = 0;
    while (end < cols && cells_same_look(&line[end], &line[col]) &&
           (blanks < 2 || line[end].rune == ' ')) {
        blanks = line[end].rune == ' ' ? blanks + 1 : 0;
        end++;
    }
    while (end > col && is_empty_cell(&line[end - 1])) end--;
    return end;
}

static bool is_text(const struct cell *cell) {
    return cell->rune != ' ' && !svg_lines_has(cell->rune);
}

void picture_svg_piece(const struct cell *cell, int count, int row, int col, enum theme theme,
                       enum depth depth, FILE *out) {
    const int x = SVG_MARGIN + col * SVG_CELL_W, y = SVG_MARGIN + row * SVG_CELL_H;
    const struct colours paint = colours_of(cell, theme, depth);
    int from = 0, end = count;
    if (paint.filled) {
        fprintf(out, "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"#%06x\"/>\n", x, y,
                count * SVG_CELL_W, SVG_CELL_H, paint.bg);
    }
    svg_lines_put(out, cell, 0, count, x, y, paint.fg, paint.dim);
    while (from < end && !is_text(&cell[from])) from++;
    while (end > from && !is_text(&cell[end - 1])) end--;
    if (from == end) return;
    fprintf(out, "<text x=\"%d\" y=\"%d\"", x + from * SVG_CELL_W, y + SVG_BASELINE);
    if (end - from > 1) fprintf(out, " textLength=\"%d\"", (end - from) * SVG_CELL_W);
    if (paint.fg != theme_ink(theme)) fprintf(out, " fill=\"#%06x\"", paint.fg);
    fprintf(out, "%s%s>", paint.bold ? " font-weight=\"bold\"" : "",
            paint.dim ? " opacity=\"0.6\"" : "");
    for (int i = from; i < end; i++) {
        /* browsers make one of several blanks, unless they are no-break spaces */
        if (is_text(&cell[i])) put_xml(out, cell[i].rune);
        else put_rune(out, is_text(&cell[i - 1]) ? ' ' : 0xa0);
    }
    fputs("</text>\n", out);
}

void picture_svg_begin(int rows, int cols, enum theme theme, FILE *out) {
    const int width = 2 * SVG_MARGIN + cols * SVG_CELL_W;
    const int height = 2 * SVG_MARGIN + rows * SVG_CELL_H;
    fprintf(
        out,
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" width=\"%d\" "
        "height=\"%d\" font-family=\"ui-monospace,Menlo,Consolas,'DejaVu Sans Mono',monospace\" "
        "font-size=\"15\" fill=\"#%06x\">\n"
        "<style>path{fill:none}</style>\n"
        "<rect width=\"100%%\" height=\"100%%\" rx=\"8\" fill=\"#%06x\"/>\n",
        width, height, width, height, theme_ink(theme), theme_paper(theme));
}

static void put_svg(const struct cells *cells, enum theme theme, enum depth depth, FILE *out) {
    picture_svg_begin(cells->rows, cells->cols, theme, out);
    for (int row = 0; row < cells->rows; row++) {
        const struct cell *line = cells->cell[row];
        for (int col = 0; col < cells->cols;) {
            const int end = picture_piece_end(line, col, cells->cols);
            if (end > col) picture_svg_piece(line + col, end - col, row, col, theme, depth, out);
            col = end > col ? end : col + 1;
        }
    }
    fputs("</svg>\n", out);
}

/* ---- files ------------------------------------------------------------------------- */

void picture_write(const struct cells *cells, enum picture_format format, enum theme theme,
                   enum depth depth, FILE *out) {
    if (format == PICTURE_SVG) put_svg(cells, theme, depth, out);
    else if (format == PICTURE_ANSI) put_ansi(cells, theme, depth, out);
    else put_text(cells, out);
}

bool picture_format(const char *path, enum picture_format *out) {
    static const struct {
        const char *ending;
        enum picture_format format;
    } endings[] = { { ".txt", PICTURE_TEXT }, { ".ans", PICTURE_ANSI }, { ".svg", PICTURE_SVG } };
    const size_t length = strlen(path);
    for (size_t i = 0; i < sizeof endings / sizeof endings[0]; i++) {
        const size_t ending = strlen(endings[i].ending);
        if (length <= ending || strcmp(path + length - ending, endings[i].ending) != 0) continue;
        if (path[length - ending - 1] == '/') continue;
        *out = endings[i].format;
        return true;
    }
    return false;
}
