/* Saving the run as a scenario and the screen as a picture.  It never overwrites a file and never
 * leaves half of one; a script may write only below the working directory. */
#include "tui/pages/save.h"

#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/io/output.h"
#include "tui/draw/picture.h"
#include "tui/model/answer.h"
#include "tui/model/command_log.h"
#include "tui/model/dashboard.h"
#include "tui/pages/screen.h"
#include "tui/themes.h"
#include "report/command_line.h"
#include "report/repeat.h"

/* Makes a name from the local time that no file has yet, even if a key is pressed twice in a
 * second. */
static void make_up_name(const char *extension, char out[SAVE_PATH_BYTES]) {
    enum { TRIES_MAX = 99 };
    const time_t now = time(NULL);
    char stem[40] = "ringleader";
    struct tm local;
    if (localtime_r(&now, &local) != NULL)
        (void)strftime(stem, sizeof stem, "ringleader-%Y%m%d-%H%M%S", &local);

    text_format(out, SAVE_PATH_BYTES, "%s%s", stem, extension);
    for (int number = 2; number <= TRIES_MAX && access(out, F_OK) == 0; number++)
        text_format(out, SAVE_PATH_BYTES, "%s-%d%s", stem, number, extension);
}

void save_name_file(const char *path, const char *extension, char out[SAVE_PATH_BYTES]) {
    if (*path == '\0') {
        make_up_name(extension, out);
        return;
    }

    const char *slash = strrchr(path, '/');
    text_copy(out, SAVE_PATH_BYTES, path);
    if (strchr(slash == NULL ? path : slash, '.') == NULL)
        text_copy(out + strlen(out), SAVE_PATH_BYTES - strlen(out), extension);
}

bool save_scenario(struct dashboard *d, const char *path) {
    const struct trace_header *header = &d->session->header;
    char file[SAVE_PATH_BYTES], name[NAME_BYTES];
    save_name_file(path, ".ring", file);

    /* The scenario's name is one word: that of the file without folder and extension. */
    const char *base = strrchr(file, '/') != NULL ? strrchr(file, '/') + 1 : file;
    size_t length = strcspn(base, " \t#");
    const size_t extension = strlen(".ring");
    if (length > extension && strncmp(base + length - extension, ".ring", extension) == 0)
        length -= extension;
    if (length == 0)
        text_copy(name, sizeof name, "recorded");
    else
        text_copy(name, length < sizeof name ? length + 1 : sizeof name, base);

    struct err_info info;
    FILE *out = output_new(file, d->scripted, &info);
    if (out != NULL)
        command_log_write(d->command_log, dashboard_present(d)->state, header, name, out);
    if (!output_close_new(out, file, &info))
        return answer_refuse(d, "%s", info.text);

    struct text command = text_local(COMMAND_LINE_BYTES);
    repeat_describe_file(header, file, 0, &command);

    struct text words = answer_begin(d);
    text_add(&words, "saved; play it again: ");
    text_add(&words, command.data);

    return true;
}

void save_by_key(struct dashboard *d) {
    save_scenario(d, "");
}

bool save_screen(struct dashboard *d, const char *path) {
    char file[SAVE_PATH_BYTES];
    enum picture_format format;
    save_name_file(path, ".svg", file);
    if (!picture_format(file, &format))
        return answer_refuse(d, "expected a file's name that ends in .txt, .ans or .svg");

    screen_draw(d); /* without the line that asked for it */
    struct err_info info;
    FILE *out = output_new(file, d->scripted, &info);
    if (out != NULL)
        picture_write(d->cells, format, d->theme, out);
    if (!output_close_new(out, file, &info))
        return answer_refuse(d, "%s", info.text);

    answer_with(d, "saved the screen as %s", file);
    return true;
}
