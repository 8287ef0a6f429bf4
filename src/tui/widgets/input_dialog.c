/* Line editing for the text input dialog. */
#include "tui/widgets/input_dialog.h"

#include "tui/model/dashboard.h"
#include "tui/terminal/keycodes.h"
#include "tui/widgets/key.h"
#include "tui/widgets/line_editor.h"
#include "tui/widgets/page.h"

static struct line_editor *line;

static void (*on_change)(struct dashboard *d);

void input_open(struct dashboard *d, const struct page *page, struct line_editor *edited,
                void (*changed)(struct dashboard *d)) {
    line = edited;
    on_change = changed;
    line->cursor = line->length;
    page_open(d, page);
}

bool input_insert_char(struct dashboard *d, int code) {
    if (page_on_top(d)->kind != PAGE_INPUT)
        return false;
    if (code < ' ' || code > '~')
        return true;

    /* The range from the cursor to the cursor is empty, so this only inserts. */
    line_editor_replace(line, line->cursor, &(char){ (char)code }, 1);
    on_change(d);
    return true;
}

/* Handles the pressed editing key.  The control keys follow readline. */
static void edit(struct dashboard *d) {
    const bool at_end = line->cursor == line->length;
    int from = line->cursor;
    switch (d->last_key) {
    case CODE_LEFT:
    case CONTROL('B'):
        line->cursor -= from > 0;
        break;
    case CODE_RIGHT:
    case CONTROL('F'):
        line->cursor += !at_end;
        break;
    case CODE_HOME:
    case CONTROL('A'):
        line->cursor = 0;
        break;
    case CODE_END:
    case CONTROL('E'):
        line->cursor = line->length;
        break;
    case CODE_DELETE:
    case CONTROL('D'):
        /* line_editor_replace() with "" deletes from `from` up to the cursor, so step over the
         * character first. */
        line->cursor += !at_end;
        line_editor_replace(line, from, "", 0);
        break;
    case CONTROL('W'):
        while (from > 0 && line->text[from - 1] == ' ')
            from--;
        while (from > 0 && line->text[from - 1] != ' ')
            from--;
        line_editor_replace(line, from, "", 0);
        break;
    case CONTROL('U'):
        line_editor_set(line, "");
        break;
    case CODE_ESC:
    case CONTROL('G'):
        line_editor_set(line, "");
        page_close(d);
        break;
    default: /* Backspace; in an empty line it deletes the : or / and so closes the dialog */
        if (line->length == 0)
            page_close(d);
        line_editor_replace(line, from - (from > 0), "", 0);
    }

    on_change(d);
}

const struct key_binding input_keys[] = {
    { "Left Right", edit, .help = "move in the line (also Home, End, ^A, ^E)",
      "Home End ^B ^F ^A ^E" },
    { "Backspace", edit, .help = "delete a character (also Delete); ^W a word, ^U the line",
      "Delete ^H ^D ^W ^U" },
    { "Esc", edit, "cancel", "cancel", .aliases = "^G", .rank = 9, KEY_PINNED },
    {},
};
