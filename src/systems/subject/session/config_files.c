/* Validates and copies the --config files.  The adapter interprets their contents. */
#include "systems/subject/session/config_files.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/hash.h"
#include "core/base/node.h"
#include "core/base/redact.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/io/builtin.h"
#include "runtime/session/programs.h"
#include "runtime/threads/memory.h"
#include "systems/subject/session/systems.h"
#include "systems/subject/session/text_cache.h"
#include "systems/subject/trace/configuration.h"

enum { CONFIG_BYTES_MAX = 1 << 20 };

/* For a NUL byte, as in UTF-16.  A built-in adapter rejects other encodings in the same words. */
static const char NOT_TEXT[] = "this is not UTF-8 text; save the file as UTF-8";

/* Reads a file into the zeroed buffer text[0, CONFIG_BYTES_MAX].  Returns an error message, or
 * NULL. */
static const char *read_text(const char *path, char *text) {
    struct stat status;
    if (stat(path, &status) != 0)
        return errno == ENOENT ? "no such file" : strerror(errno);
    if (S_ISDIR(status.st_mode))
        return "this is a directory; use --config once for each file";
    if (!S_ISREG(status.st_mode))
        return "this is a pipe or a device; save the text in a file, so that the run can be "
               "repeated";

    FILE *file = fopen(path, "re");
    if (file == NULL)
        return strerror(errno);

    const size_t length = fread(text, 1, CONFIG_BYTES_MAX + 1, file);
    const int error = ferror(file) ? errno : 0;
    fclose(file);
    if (error != 0)
        return strerror(error);
    if (length > CONFIG_BYTES_MAX)
        return "a configuration file must not exceed 1 MiB";
    return strlen(text) < length ? NOT_TEXT : NULL;
}

/* Sets *out to the file's contents, cached at the first call. */
static enum err read_once(const char *path, const char **out, struct err_info *info) {
    char key[sizeof "--config " + PATH_MAX];
    ENSURE(text_format_exact(key, sizeof key, "--config %s", path));
    *out = text_cache_find(key);
    if (*out != NULL)
        return ERR_NONE;

    char *text = xcalloc(CONFIG_BYTES_MAX + 1, 1);
    const char *problem = read_text(path, text);
    if (problem == NULL)
        *out = text_cache_append(key, text, strlen(text) + 1);

    int line = 1;
    for (const char *at = text; problem == NOT_TEXT && *at != '\0'; at++)
        line += *at == '\n';
    free(text);

    if (problem == NOT_TEXT)
        return err_describe(info, ERR_USAGE, "%s:%d: %s", text_excerpt(path, 200), line, problem);
    if (problem != NULL)
        return err_describe(info, ERR_USAGE, "--config %s: %s", text_excerpt(path, 200), problem);
    return ERR_NONE;
}

/* Each copy has a directory of its own, since two files may have the same name. */
static enum err copy_file(const char *path, int number, struct text *out, struct err_info *info) {
    const char *slash = strrchr(path, '/');
    char name[32 + PATH_MAX];
    ENSURE(text_format_exact(name, sizeof name, "config/%d/%s", number,
                             slash != NULL ? slash + 1 : path));
    struct builtin file = { .name = name };
    enum err err = read_once(path, &file.contents, info);
    if (err != ERR_NONE)
        return err;

    struct text copy = text_local_exact(PATH_MAX);
    file.length = strlen(file.contents);
    err = programs_extract_file(&file, "", &copy, info);
    ENSURE(err != ERR_NONE || !copy.truncated);
    text_append(out, number > 1 ? "\n" : "");
    text_append(out, copy.data);
    return err;
}

/* Copies the path in the first line of *paths, and advances *paths to the next line. */
static enum err next_path(const char **paths, const char *home, char out[PATH_MAX],
                          struct err_info *info) {
    size_t length = 0;
    const bool has_scope = !set_is_empty(config_parse_scope(paths));
    const char *line =
        **paths != '\0' ? text_next_line(paths, *paths + strlen(*paths), &length) : "";

    /* A shell does not expand the tilde after a scope. */
    const bool is_in_home = has_scope && home != NULL && text_starts_with(line, "~/");
    if (!text_format_exact(out, PATH_MAX, "%s%.*s", is_in_home ? home : "",
                           (int)length - is_in_home, line + is_in_home))
        return err_describe(info, ERR_USAGE, "--config: the path is too long after expanding ~");
    return ERR_NONE;
}

enum err config_files_copy(const char *paths, const char *home, char out[CONFIG_FILES_BYTES],
                           struct err_info *info) {
    struct text copies = text_init_exact(out, CONFIG_FILES_BYTES);
    enum err err = ERR_NONE;
    for (int number = 1; err == ERR_NONE && *paths != '\0'; number++) {
        char path[PATH_MAX];
        err = next_path(&paths, home, path, info);
        if (err == ERR_NONE)
            err = copy_file(path, number, &copies, info);
    }

    if (err == ERR_NONE && copies.truncated)
        return err_describe(
            info, ERR_USAGE,
            "--config: too many files: the paths of their copies in $TMPDIR exceed %d bytes",
            CONFIG_FILES_BYTES - 1);
    return err;
}

enum err config_files_hash(const char *paths, const char *home, struct buffer *out,
                           struct err_info *info) {
    while (*paths != '\0') {
        char path[PATH_MAX];
        const char *argument = paths, *contents = "";
        enum err err = next_path(&paths, home, path, info);
        if (err == ERR_NONE)
            err = read_once(path, &contents, info);
        if (err != ERR_NONE)
            return err;

        char *masked = xstrdup(contents);

        redact_in_place(masked, strlen(masked));
        struct config_hash file = { .hash = hash_string(masked) };
        free(masked);
        text_format(file.argument, sizeof file.argument, "%.*s", (int)strcspn(argument, "\n"),
                    argument);
        buffer_add(out, &file, sizeof file);
    }

    return ERR_NONE;
}
