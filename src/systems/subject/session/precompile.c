/* Runs ringleader-precompile.py, and reads the note that it leaves beside the file. */
#include "systems/subject/session/precompile.h"

#include <limits.h>
#include <stdio.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "runtime/session/programs.h"
#include "runtime/threads/sys.h"
#include "systems/adapters.h"
#include "systems/node/config.h"

#define COMPILE_NS (10 * NS_PER_S)

/* Runs the compiler until it ends, or has had its time. */
static void compile(const char *file, const char *interpreter, const char *search_path) {
    struct text script = text_local(PATH_MAX), command = text_local(PROGRAM_COMMAND_BYTES);
    struct err_info info;
    if (programs_unpack(system_compiler, ".py", &script, &info) != ERR_NONE)
        return;

    text_addf(&command, "exec %s -S ", interpreter);
    text_add_argument(&command, script.data);
    text_add_char(&command, ' ');
    text_add_argument(&command, file);

    char variables[sizeof "PATH=" + SYSTEM_PATH_BYTES] = ""; /* the list ends with a second NUL */
    snprintf(variables, sizeof variables - 1, "PATH=%s", search_path);
    struct process process = { .in = -1, .out = -1, .variables = variables };
    if (command.cut || process_start(&process, &programs_launcher, command.data, &info) != ERR_NONE)
        return;

    process_end(&process, COMPILE_NS);
    process_close(&process);
}

/* Reads the words that start the interpreter of the compiled file.  Returns false unless the note
 * is there, and whole. */
static bool read_note(const char *file, char words[static PATH_MAX]) {
    struct text path = text_local(PATH_MAX);
    text_add(&path, file);
    text_add(&path, ".python");
    FILE *note = fopen(path.data, "re");
    if (note == NULL)
        return false;

    const size_t length = fread(words, 1, PATH_MAX, note);
    fclose(note);
    if (length == 0 || words[length - 1] != '\n')
        return false;

    words[length - 1] = '\0';
    return true;
}

bool precompile_add_command(const char *file, const char *interpreter, const char *search_path,
                            struct text *out) {
    char words[PATH_MAX];
    if (!read_note(file, words)) {
        compile(file, interpreter, search_path);
        if (!read_note(file, words))
            return false;
    }

    text_add(out, words);
    text_add_char(out, ' ');
    text_add_argument(out, file);
    text_add_char(out, 'c'); /* .pyc */
    return true;
}
