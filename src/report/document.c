/* The list of blocks of a report. */
#include "report/document.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/text.h"
#include "report/timeline.h"
#include "runtime/threads/memory.h"

enum { FORMATTED_BYTES = 16384 };

/* Splits the text of a block at its tabs.  Code and quotes are always a single cell. */
static void split_cells(struct block *block) {
    for (int i = 0; i < BLOCK_CELLS_MAX; i++)
        block->cell[i] = "";

    const bool has_cells =
        block->kind != BLOCK_CODE && block->kind != BLOCK_LINES && block->kind != BLOCK_QUOTE;
    char *at = block->text;
    block->cell[block->cell_count++] = at;
    while (has_cells && block->cell_count < BLOCK_CELLS_MAX && (at = strchr(at, '\t')) != NULL) {
        *at++ = '\0';
        block->cell[block->cell_count++] = at;
    }
}

bool block_is_row(const struct block *block) {
    return block != NULL && block->kind == BLOCK_ROW;
}

static struct block_column column_of(const struct block *table, int cell) {
    const char *heading = table->cell[cell];
    if (heading[0] == '>')
        return (struct block_column){ cell, COLUMN_NUMBER, heading + 1 };
    if (heading[0] == '~')
        return (struct block_column){ cell, COLUMN_NOTE, heading + 1 };
    return (struct block_column){ cell, COLUMN_TEXT, heading };
}

static bool is_column_shown(const struct block *table, int cell) {
    for (const struct block *info = table->next; block_is_row(info); info = info->next) {
        if (info->cell[cell][0] != '\0')
            return true;
    }

    return !block_is_row(table->next);
}

int block_columns(const struct block *table, struct block_column out[BLOCK_CELLS_MAX]) {
    int count = 0;
    for (int cell = 0; cell < table->cell_count; cell++) {
        if (is_column_shown(table, cell))
            out[count++] = column_of(table, cell);
    }

    return count;
}

void document_add_text(struct document *self, enum block_kind kind, enum tone tone,
                       const char *text) {
    const size_t bytes = strlen(text) + 1;
    struct block *block = xcalloc(1, sizeof *block + bytes);

    block->kind = kind;
    block->tone = tone;
    block->is_minor = self->marks_new_blocks_minor;
    memcpy(block->text, text, bytes);
    split_cells(block);

    struct block **link = self->last != NULL ? &self->last->next : &self->first;
    *link = block;
    self->last = block;
}

__attribute__((format(printf, 4, 0))) static void add_formatted(struct document *self,
                                                                enum block_kind kind,
                                                                enum tone tone, const char *format,
                                                                va_list arguments) {
    struct text text = text_local(FORMATTED_BYTES);
    text_vappendf(&text, format, arguments);
    document_add_text(self, kind, tone, text.data);
}

void document_add(struct document *self, enum block_kind kind, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    add_formatted(self, kind, TONE_PLAIN, format, arguments);
    va_end(arguments);
}

void document_add_with_tone(struct document *self, enum block_kind kind, enum tone tone,
                            const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    add_formatted(self, kind, tone, format, arguments);
    va_end(arguments);
}

static void add_timeline(struct document *self, struct timeline_window window) {
    document_add_text(self, BLOCK_TIMELINE, TONE_PLAIN, "");
    self->last->window = window;
}

void document_add_plots(struct document *self, struct timeline_window whole) {
    /* Leave a little space after the end, so that a state that began at the last instant is
     * visible. */
    whole.until_us += time_max((whole.until_us - whole.from_us) / 100, 1);
    struct timeline_window close_up[TIMELINE_CLOSE_UPS_MAX];
    add_timeline(self, whole);

    const bool was_minor = self->marks_new_blocks_minor;
    const int count = timeline_find_close_ups(whole, close_up);
    self->marks_new_blocks_minor = true;
    for (int i = 0; i < count; i++) {
        struct text from = text_local(64), until = text_local(64);
        timeline_append_time(whole.timeline, close_up[i].from_us, &from);
        timeline_append_time(whole.timeline, close_up[i].until_us, &until);
        document_add(self, BLOCK_SUBHEADING, "Close-up: %s to %s", from.data, until.data);
        add_timeline(self, close_up[i]);
    }

    self->marks_new_blocks_minor = was_minor;
}

void document_free(struct document *self) {
    while (self->first != NULL) {
        struct block *next = self->first->next;
        free(self->first);
        self->first = next;
    }

    *self = (struct document){};
}
