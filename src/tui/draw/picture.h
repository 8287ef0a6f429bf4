/* tui/draw/picture.h - a screen as text, as text with colours, or as an SVG picture. */
#ifndef TUI_DRAW_PICTURE_H
#define TUI_DRAW_PICTURE_H

#include <stdbool.h>
#include <stdio.h>

#include "tui/draw/cells.h"
#include "tui/draw/theme.h"

/* Formats but SVG and ANSI are text. */
void picture_write(const struct cells *cells, enum picture_format format, enum theme theme,
                   enum depth depth, FILE *out);

/* Cells [col, end) of a row for a terminal, with the sequences that give them their look. */
void picture_run(const struct cells *cells, int row, int col, int end, enum theme theme,
                 enum depth depth, FILE *out);

/* How an SVG picture begins; `</svg>` ends it. */
void picture_svg_begin(int rows, int cols, enum theme theme, FILE *out);
/* Where the piece ends that begins at col: words of one look, parted by single blanks, so that each
 * stands in its column and what changes often is short.  col: nothing is seen there. */
int picture_piece_end(const struct cell *line, int col, int cols);
/* A piece: its ground, their lines, then their text, stretched to the
 * cells so that columns stay aligned whatever font a reader has.
 *   count  at least 1 */
void picture_svg_piece(const struct cell *cell, int count, int row, int col, enum theme theme,
                       enum depth depth, FILE *out);

/* The format a file's name ends in: .txt, .ans or .svg; false: none of them. */
bool picture_format(const char *path, enum picture_format *out);

#endif
