/* The command prompt (`:`). */
#include <sys/stat.h>

#include "tui/model/dashboard.h"
#include "tui/widgets/key.h"

#pragma once

/* A dashboard command: a prompt command that is not a scenario statement. */
struct prompt_command {
    const char *word, *syntax, *help; /* if `help` is NULL, the command is hidden */
    /* Runs the command; `rest` is the line after `word`.  If the arguments are invalid, shows an
     * error and returns false. */
    bool (*run)(struct dashboard *d, const char *rest);
    key_handler *action; /* instead of `run`, for a command without arguments */
    const char *(*completion_at)(
        int i); /* returns completion `i` for the argument, or NULL past the last */
};

/* Sets *out to command number `nth` (from 0) among those available in this run.  Returns false past
 * the last command. */
bool prompt_command_at(const struct dashboard *d, int nth, struct prompt_command *out);
/* Opens the prompt with `text` already typed. */
void prompt_begin(struct dashboard *d, const char *text);
/* Runs `text` as if it had been entered at the prompt. */
void prompt_execute(struct dashboard *d, const char *text);
/* Returns the current error message, or "". */
const char *prompt_error(void);
