#include "tui/draw/film.h"

#include <stdlib.h>
#include <string.h>

#include "tui/draw/picture.h"

/* ---- frames --------------------------------------------------------------------------- */

static bool same_cells(const struct cell *a, const struct cell *b, int count) {
    int same = 0;
    while (same < count && cells_same(&a[same], &b[same])) same++;
    return same == count;
}

static struct film_piece **bucket_of(struct film *self, const struct film_piece *piece) {
    uint32_t hash = (uint32_t)(piece->row * CELLS_COLS_MAX + piece->col);
    for (int i = 0; i < piece->count; i++)
        hash = (hash ^ piece->cell[i].rune ^ (uint32_t)piece->cell[i].style << 24) * 16777619u;
    return &self->bucket[(hash ^ hash >> 16) % FILM_PIECES_MAX];
}

/* The piece as it is kept. */
static struct film_piece *keep(struct film *self, const struct film_piece *seen) {
    struct film_piece **bucket = bucket_of(self, seen);
    for (struct film_piece *at = *bucket; at != NULL; at = at->next) {
        if (at->row == seen->row && at->col == seen->col && at->count == seen->count &&
            same_cells(at->cell, seen->cell, seen->count))
            return at;
    }
    struct film_piece *piece = &self->piece[self->pieces++];
    struct cell *cell = &self->cell[self->cells];
    memcpy(cell, seen->cell, (size_t)seen->count * sizeof *cell);
    self->cells += seen->count;
    *piece = *seen;
    piece->cell = cell;
    piece->next = *bucket;
    *bucket = piece;
    return piece;
}

static void see(struct film *self, const struct film_piece *seen) {
    struct film_piece *piece = keep(self, seen);
    if (piece->last != NULL && piece->last->to == self->frames) {
        piece->last->to++;
        return;
    }
    struct film_span *span = &self->span[self->spans++];
    *span = (struct film_span){ .from = self->frames, .to = self->frames + 1 };
    if (piece->last == NULL) piece->first = span;
    else piece->last->next = span;
    piece->last = span;
}

static bool has_room(const struct film *self, int cells) {
    return self->frames < FILM_FRAMES_MAX && self->pieces + cells <= FILM_PIECES_MAX &&
           self->spans + cells <= FILM_SPANS_MAX && self->cells + cells <= FILM_CELLS_MAX;
}

void film_frame(struct film *self, const struct cells *cells, int64_t now_us) {
    if (!has_room(self, cells->rows * cells->cols)) return;
    self->at_us[self->frames] = now_us;
    if (self->rows < cells->rows) self->rows = cells->rows;
    if (self->cols < cells->cols) self->cols = cells->cols;
    for (int row = 0; row < cells->rows; row++) {
        const struct cell *line = cells->cell[row];
        for (int col = 0; col < cells->cols;) {
            const int end = picture_piece_end(line, col, cells->cols);
            struct film_piece seen = { .cell = line + col, .row = row, .col = col };
            seen.count = end - col;
            if (end > col) see(self, &seen);
            col = end > col ? end : col + 1;
        }
    }
    self->frames++;
}

/* ---- the picture ------------------------------------------------------------------------ */

/* Pieces that are seen at the same times stand together. */
static int compare_times(const struct film_piece *a, const struct film_piece *b) {
    const struct film_span *x = a->first, *y = b->first;
    while (x != NULL && y != NULL && x->from == y->from && x->to == y->to) {
        x = x->next;
        y = y->next;
    }
    if (x == NULL || y == NULL) return (x != NULL) - (y != NULL);
    return x->from != y->from ? x->from - y->from : x->to - y->to;
}

static int compare(const void *a, const void *b) {
    const struct film_piece *x = a, *y = b;
    const int times = compare_times(x, y);
    if (times != 0) return times;
    return x->row != y->row ? x->row - y->row : x->col - y->col;
}

/* Percent of all the time, to some milliseconds, as CSS wants it. */
static void put_moment(const struct film *self, int frame, FILE *out) {
    const int64_t all_us = self->at_us[self->frames] - self->at_us[0];
    ENSURE(all_us > 0);
    const int64_t share = (self->at_us[frame] - self->at_us[0]) * 10000 / all_us;
    fprintf(out, "%lld.%02lld%%", (long long)(share / 100), (long long)(share % 100));
}

static bool is_seen_last(const struct film *self, const struct film_piece *piece) {
    return piece->last->to == self->frames;
}

/* When it appears, or when it goes; `step-end` keeps either until the next. */
static void put_moments(const struct film *self, const struct film_piece *piece, bool seen,
                        FILE *out) {
    const char *comma = "";
    if (!seen && piece->first->from > 0 && is_seen_last(self, piece)) {
        fputs("0%", out);
        comma = ",";
    }
    for (const struct film_span *span = piece->first; span != NULL; span = span->next) {
        const int frame = seen ? span->from : span->to;
        if (frame == self->frames) break;
        fputs(comma, out);
        put_moment(self, frame, out);
        comma = ",";
    }
    if (*comma != '\0') fprintf(out, "{visibility:%s}", seen ? "visible" : "hidden");
}

static bool is_always_seen(const struct film *self, const struct film_piece *piece) {
    return piece->first->from == 0 && piece->first->to == self->frames;
}

static bool begins_group(const struct film *self, int i) {
    return i == 0 || compare_times(&self->piece[i - 1], &self->piece[i]) != 0;
}

static void put_style(const struct film *self, FILE *out) {
    const int64_t all_ms = (self->at_us[self->frames] - self->at_us[0]) / 1000;
    fprintf(out, "<style>g{visibility:hidden;animation:%lldms step-end infinite}\n",
            (long long)all_ms);
    for (int i = 0; i < self->pieces; i++) {
        if (!begins_group(self, i) || is_always_seen(self, &self->piece[i])) continue;
        fprintf(out, "@keyframes a%d{", i);
        put_moments(self, &self->piece[i], true, out);
        put_moments(self, &self->piece[i], false, out);
        fputs("}\n", out);
    }
    fputs("@media(prefers-reduced-motion){g{animation:none!important}}</style>\n", out);
}

static void put_group(const struct film *self, int i, FILE *out) {
    const struct film_piece *piece = &self->piece[i];
    fprintf(out, "<g style=\"animation-name:a%d%s\">", i,
            is_seen_last(self, piece) ? ";visibility:visible" : "");
}

void film_write(struct film *self, enum theme theme, enum depth depth, FILE *out) {
    self->at_us[self->frames] = self->at_us[self->frames - 1] + FILM_REST_US;
    qsort(self->piece, (size_t)self->pieces, sizeof *self->piece, compare);
    picture_svg_begin(self->rows, self->cols, theme, out);
    put_style(self, out);
    bool open = false;
    for (int i = 0; i < self->pieces; i++) {
        const struct film_piece *piece = &self->piece[i];
        if (begins_group(self, i)) {
            if (open) fputs("</g>\n", out);
            open = !is_always_seen(self, piece);
            if (open) put_group(self, i, out);
        }
        picture_svg_piece(piece->cell, piece->count, piece->row, piece->col, theme, depth, out);
    }
    fputs(open ? "</g>\n</svg>\n" : "</svg>\n", out);
}
