/* The help page: the keys of the page below it, beginning with those of its footer.
 *
 * The keys come from the key tables.  The text is in assets/dashboard-help.txt, compiled in as
 * `dashboard_help`.  A section there starts with "[name: kind of run]" and ends with an empty line;
 * each line is "STYLE label | text".
 */
#include "tui/pages/page_help.h"

#include <string.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/subject.h"
#include "runtime/io/builtin.h"
#include "tui/draw/cells.h"
#include "tui/draw/draw.h"
#include "tui/draw/layout.h"
#include "tui/draw/style.h"
#include "tui/keys/key_navigation.h"
#include "tui/keys/key_time.h"
#include "tui/model/dashboard.h"
#include "tui/model/playback.h"
#include "tui/pages/footer.h"
#include "tui/pages/pages.h"
#include "tui/subject_tui.h"
#include "tui/widgets/key.h"
#include "tui/widgets/keymap.h"
#include "tui/widgets/page.h"
#include "tui/widgets/sheet.h"

enum { HELP_COLS = 80, LABEL_COLS = 11, COMMAND_COLS = 29, COLUMN_COLS = 38 };

/* Returns the first line of the section "[name: kind]", or else of the section "[name]".  Returns
 * NULL if neither exists. */
static const char *find_section(const struct builtin *file, const char *name, const char *kind) {
    const char *at = strstr(file->contents, text_temp("[%s: %s]\n", name, kind));
    if (at == NULL)
        at = strstr(file->contents, text_temp("[%s]\n", name));
    return at != NULL ? strchr(at, '\n') + 1 : NULL;
}

const char *help_find_section(const struct dashboard *d, const char *name) {
    const struct subject *subject = d->view->header.subject;
    const struct builtin *subject_help = subject_tui_of(subject)->help;
    const char *at = subject_help != NULL ? find_section(subject_help, name, subject->name) : NULL;
    if (at == NULL)
        at = find_section(dashboard_help, name, subject->has_known_rules ? "ring" : "programs");
    return at != NULL ? at : "";
}

/* Copies the text from *at up to one of the characters `ends` to `out`, without trailing blanks.
 * Moves *at past that character, unless it is the newline. */
static void read_until(const char **at, const char *ends, char out[HELP_TEXT_BYTES]) {
    const size_t length = strcspn(*at, ends);
    struct text text = text_init(out, HELP_TEXT_BYTES);
    text_append_n(&text, *at, length);
    *at += length + ((*at)[length] != '\n');
    while (text.length > 0 && out[text.length - 1] == ' ')
        out[--text.length] = '\0';
}

bool help_next_line(const char **at, struct help_line *out) {
/* The names of the styles without STYLE_, in the order of enum style. */
#define X(symbol, ...) #symbol,
    static const char *const styles[] = { STYLES(X) };
#undef X
    if (strcspn(*at, "\n") == 0)
        return false;

    /* The first word names the style; `label` is used as a temporary. */
    read_until(at, " \n", out->label);
    for (out->style = 0; !text_equal(styles[out->style], out->label);)
        ENSURE(++out->style < STYLE_COUNT);

    *at += strspn(*at, " ");
    read_until(at, "|\n", out->label);
    *at += strspn(*at, " ");
    read_until(at, "\n", out->text);
    (*at)++;
    return true;
}

/* ---- the keys ---- */

/* The groups in which keys are listed, in this order. */
enum key_group {
    GROUP_PAGE_KEYS,
    GROUP_NODES,
    GROUP_FAULTS,
    GROUP_REPAIRS,
    GROUP_PAGES,
    GROUP_TIME,
    GROUP_OTHER,
    GROUPS
};

static enum key_group group_of(const struct key_binding *key) {
    key_handler *const press = key->press;
    if (key->rank == 0)
        return GROUP_PAGE_KEYS;
    if ((key->flags & KEY_CHANGES_CLUSTER) != 0)
        return key->rank < 0 ? GROUP_REPAIRS : GROUP_FAULTS;
    if (press == key_select)
        return GROUP_NODES;
    if (press == key_toggle_page)
        return GROUP_PAGES;
    if (press == key_pause || press == key_step || press == key_jump || press == key_change_speed ||
        press == playback_go_to_present)
        return GROUP_TIME;
    return GROUP_OTHER;
}

struct key_list {
    int count;
    const struct key_binding *key[KEYS_MAX];
};

static void add_key(struct sheet *sheet, const struct key_binding *key) {
    sheet_add(sheet, STYLE_KEY, key->label, STYLE_PLAIN,
              key->help != NULL ? key->help : key->footer_text);
}

/* Adds a heading and its keys: the page's own first, one per row, then the shared keys, in two
 * columns if there is space. */
static void add_section(const struct page *page, const char *heading, const struct key_list *keys,
                        struct sheet *sheet) {
    const bool has_columns = page->kind == PAGE_FULL && sheet->outer.cols == HELP_COLS;
    struct key_list shared = {};
    sheet_add_line(sheet, STYLE_TITLE, heading);
    for (int i = 0; i < keys->count; i++) {
        if (has_columns && group_of(keys->key[i]) != GROUP_PAGE_KEYS)
            shared.key[shared.count++] = keys->key[i];
        else
            add_key(sheet, keys->key[i]);
    }

    struct sheet right = *sheet;
    right.margin += COLUMN_COLS;
    for (int i = 0; i < shared.count; i++)
        add_key(i < (shared.count + 1) / 2 ? sheet : &right, shared.key[i]);
}

/* Removes the binding with the label of `key` from the list, and returns it.  Returns `key` if
 * there is none.  A key has a binding for each text in the footer, and only one of them has its
 * help. */
static const struct key_binding *take_binding(struct key_list *list,
                                              const struct key_binding *key) {
    int kept = 0;
    const struct key_binding *found = key;
    for (int i = 0; i < list->count; i++) {
        if (text_equal(list->key[i]->label, key->label))
            found = list->key[i];
        else
            list->key[kept++] = list->key[i];
    }

    list->count = kept;
    return key->help != NULL ? key : found;
}

static void add_legend(const struct dashboard *d, const char *section, struct sheet *sheet) {
    struct help_line line;
    for (const char *at = help_find_section(d, section); help_next_line(&at, &line);)
        sheet_add(sheet, line.style, line.label, STYLE_PLAIN, line.text);
}

/* Adds the commands that lead into a running real cluster. */
static void add_access(const struct dashboard *d, struct sheet *sheet) {
    sheet->row++;
    sheet_add_line(sheet, STYLE_TITLE, "From another terminal");
    sheet->label_cols = COMMAND_COLS;
    add_legend(d, "access", sheet);
    sheet->label_cols = LABEL_COLS;
}

/* Adds the keys that work on `page`: those of its footer, then the others by group. */
static void add_keys(const struct dashboard *d, const struct page *page, struct sheet *sheet) {
    struct key_list all, essential, others = {};
    all.count = keymap_list_keys(d->page_set, page, all.key);
    for (enum key_group group = 0; group < GROUPS; group++) {
        for (int i = 0; i < all.count; i++) {
            if (group_of(all.key[i]) == group && keymap_is_in_help(d, page, all.key[i]))
                others.key[others.count++] = all.key[i];
        }
    }

    struct footer_item items[FOOTER_KEYS_MAX];
    essential.count = footer_list_items(d, page, items);
    for (int i = 0; i < essential.count; i++)
        essential.key[i] = take_binding(&others, items[i].key);

    add_section(page, "Essential keys", &essential, sheet);
    if (page == &main_page && d->view->header.programs.has_app_host)
        add_access(d, sheet);
    if (others.count == 0)
        return;

    sheet->row++;
    add_section(page, "More keys", &others, sheet);
}

/* ---- the page ---- */

/* Returns the page below the help, which is always the top page. */
static const struct page *page_below(const struct dashboard *d) {
    return d->overlay_count > 1 ? d->overlays[d->overlay_count - 2] : page_current_full(d);
}

static void fill(const struct dashboard *d, struct sheet *sheet) {
    add_keys(d, page_below(d), sheet);
    if (page_below(d) != &main_page)
        return;

    sheet->row++;
    sheet_add_line(sheet, STYLE_TITLE, "Symbols");
    add_legend(d, "symbols", sheet);
    add_legend(d, "common symbols", sheet);
}

static void draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    const struct rect above_footer = { 0, 0, layout->footer.row, cells->cols };
    struct sheet sheet = {
        .title = page_below(d) == &main_page ? "help (:help has more)" : "help",
        .outer = draw_centred_rect(above_footer, HELP_COLS),
        .margin = 1,
        .label_cols = LABEL_COLS,
        .shrinks_to_fit = true,
    };
    sheet_draw(d, &help_page, &sheet);

    /* The message row may be covered, so draw the message on the border. */
    if (d->status_message[0] != '\0')
        draw_text_truncated(cells, sheet.outer, sheet.outer.rows - 1, 2, sheet.outer.cols - 4,
                            d->status_is_error ? STYLE_ERROR : STYLE_KEY,
                            text_temp(" %s ", d->status_message));
}

static const struct key_binding keys[] = {
    { "?", page_close, .aliases = "F1 Enter" },
    {},
};

const struct page help_page = {
    .title = "This help",
    .kind = PAGE_SHEET,
    .passes_fault_keys = true,
    .key = { .label = "?" }, /* bound among the global keys, since it works on every page */
    .keys = keys,
    .fill = fill,
    .draw = draw,
};
