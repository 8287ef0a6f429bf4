/* Checks the first line of a script. */
#include "runtime/session/script_check.h"

#include <limits.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "runtime/io/print.h"
#include "runtime/io/text_file.h"

/* The kernel reads no more than this of a shebang line, and a binary program begins with ASCII. */
enum { FIRST_LINE_BYTES = 256, MAGIC_BYTES = 2 };

const char *script_quote_if_path(const char *command, struct text *buffer) {
    struct stat status;
    if (strchr(command, '/') == NULL || stat(command, &status) != 0 || !S_ISREG(status.st_mode))
        return command;

    text_append_posix_quoted(buffer, command);
    return buffer->data;
}

/* Returns what follows the last slash or blank. */
static const char *last_name(const char *text) {
    const char *name = text + strlen(text);
    while (name > text && strchr("/ \t", name[-1]) == NULL)
        name--;
    return name;
}

static bool is_shell(const char *name) {
    return text_equal(name, "sh") || text_equal(name, "bash") || text_equal(name, "dash");
}

/* `edit` is the command of sed that removes the problem. */
static enum err reject(const char *path, const char *problem, const char *edit,
                       struct err_info *info) {
    struct text message = err_info_begin(info);
    text_appendf(&message, "`%s` cannot run, because it %s; to fix that: sed -i '%s' ",
                 text_excerpt(path, 200), problem, edit);
    text_append_shell_path(&message, path);
    return ERR_USAGE;
}

/* The kernel does not see a shebang line after a byte order mark, so sh runs the file. */
static enum err check_hidden_shebang(const char *path, const struct text_lines *first,
                                     struct err_info *info) {
    static atomic_bool has_warned;
    struct text shebang = text_local(FIRST_LINE_BYTES);
    const char *options = memmem(first->line, first->length, " -", 2);
    text_append_n(&shebang, first->line,
                  options != NULL ? (size_t)(options - first->line) : first->length);

    const char *interpreter = last_name(shebang.data);
    if (!is_shell(interpreter))
        return reject(path, "has a byte order mark (BOM) before its `#!`", "1s/^[^#]*//", info);
    if (!text_equal(interpreter, "sh") && !atomic_exchange(&has_warned, true))
        print(stderr,
              "ringleader: warning: `%s` has a byte order mark (BOM) before its `#!`, so sh runs "
              "it instead of %s\n",
              path, interpreter);
    return ERR_NONE;
}

/* `interpreter` is NULL if the file is executed itself. */
static enum err check_file(const char *path, const char *interpreter, struct err_info *info) {
    char begin[FIRST_LINE_BYTES];
    size_t length;
    (void)text_file_read_regular(path, begin, sizeof begin, &length, &(struct err_info){});

    const size_t valid = text_utf8_length(begin, length);
    if (valid < length && valid < MAGIC_BYTES)
        return err_describe(info, ERR_USAGE, "%s:1: " NOT_UTF8, text_excerpt(path, 300),
                            (unsigned char)begin[valid]);

    struct text_lines first = text_lines_of(begin, length);
    if (!text_lines_next(&first) || valid < first.length)
        return ERR_NONE;

    /* Python accepts both CRLF and the mark, but the kernel must find it first. */
    if ((interpreter == NULL || is_shell(interpreter)) &&
        memchr(begin, '\r', (size_t)(first.at - begin)) != NULL)
        return reject(path, "has Windows line ends (CRLF)", "s/\\r$//", info);
    if (interpreter == NULL && text_starts_with(begin, BYTE_ORDER_MARK "#!"))
        return check_hidden_shebang(path, &first, info);
    return ERR_NONE;
}

enum err script_check_command(const char *command, struct err_info *info) {
    struct text program = text_local(PATH_MAX), script = text_local(PATH_MAX);
    bool is_literal = true;
    const char *rest = text_read_shell_word(command, &program, &is_literal);
    if (!is_literal)
        return ERR_NONE;

    const char *name = last_name(program.data);
    (void)text_read_shell_word(rest, &script, &is_literal);
    if (is_literal && (is_shell(name) || text_starts_with(name, "python")) &&
        check_file(script.data, name, info) != ERR_NONE)
        return ERR_USAGE;
    return strchr(program.data, '/') != NULL ? check_file(program.data, NULL, info) : ERR_NONE;
}
