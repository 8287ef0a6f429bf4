#include "tui/save.h"

#include <string.h>
#include <time.h>
#include <unistd.h>

#include "tui/draw/draw.h"
#include "tui/pages/pages.h"

/* ---- a new file ------------------------------------------------------------------------- */

/* A person may write anywhere, a script may not. */
static FILE *open_new(struct dashboard *d, const char *path) {
    struct err_info info;
    FILE *file = output_new(path, d->script != NULL, &info);
    if (file == NULL) answer_refuse(d, "%s", info.text);
    return file;
}

static bool close_new(struct dashboard *d, FILE *file, const char *path) {
    struct err_info info;
    if (output_close(file, path, &info) == ERR_NONE) return true;
    unlink(path); /* half of it is worth nothing */
    return answer_refuse(d, "%s", info.text);
}

/* The path, with the ending if it has none; "ringleader-20261217-162400.ring" for "". */
static void name_file(const char *path, const char *ending, char *out, size_t bytes) {
    const time_t now = time(NULL);
    struct tm local;
    char date[40];
    struct text text = text_in(out, bytes);
    const char *slash = strrchr(path, '/');
    const bool ends = strchr(slash == NULL ? path : slash, '.') != NULL;
    if (*path == '\0' && localtime_r(&now, &local) != NULL &&
        strftime(date, sizeof date, "ringleader-%Y%m%d-%H%M%S", &local) > 0) {
        text_add(&text, date);
    }
    text_add(&text, path);
    if (!ends) text_add(&text, ending);
}

/* ---- the scenario -------------------------------------------------------------------------- */

/* The name in a scenario is one word: the file's without folder and ending. */
static void name_scenario(const char *path, char name[NAME_BYTES]) {
    const char *base = strrchr(path, '/');
    base = base == NULL ? path : base + 1;
    size_t length = strcspn(base, " \t#");
    if (length > 5 && strncmp(base + length - 5, ".ring", 5) == 0) length -= 5;
    if (length >= NAME_BYTES) length = NAME_BYTES - 1;
    memcpy(name, base, length);
    name[length] = '\0';
    if (length == 0) memcpy(name, "recorded", sizeof "recorded");
}

bool save_scenario(struct dashboard *d, const char *path) {
    const struct trace_header *header = &d->session->header;
    char file[TYPED_BYTES + 40], name[NAME_BYTES];
    name_file(path, ".ring", file, sizeof file);
    name_scenario(file, name);
    FILE *out = open_new(d, file);
    if (out == NULL) return false;
    recorder_write(d->recorder, present_view(d)->state, header, name, out);
    if (!close_new(d, out, file)) return false;
    struct text words = answer_begin(d, false);
    text_add(&words, "saved; play it again: ringleader run ");
    text_add_shell_word(&words, file);
    if (header->elect.programs) text_addf(&words, " -- %s", header->programs.command);
    return true;
}

void key_save(struct dashboard *d, int code) {
    (void)code;
    if (!link_to_page(d)) (void)save_scenario(d, "");
}

/* ---- the screen ----------------------------------------------------------------------------- */

bool save_screen(struct dashboard *d, const char *path) {
    char file[TYPED_BYTES + 40];
    enum picture_format format;
    name_file(path, ".svg", file, sizeof file);
    if (!picture_format(file, &format)) {
        return answer_refuse(d, "expected a file's name that ends in .txt, .ans or .svg");
    }
    screen_draw(d); /* without the line that asked for it */
    FILE *out = open_new(d, file);
    if (out == NULL) return false;
    picture_write(&d->cells, format, d->theme, d->depth, out);
    if (!close_new(d, out, file)) return false;
    answer_with(d, "saved the screen as %s", file);
    return true;
}

void key_picture(struct dashboard *d, int code) {
    (void)code;
    (void)save_screen(d, "");
}
