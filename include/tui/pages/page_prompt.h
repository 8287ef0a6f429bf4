/* The `:` line. */
#include <stdbool.h>
#include <sys/stat.h>

#include "tui/model/dashboard.h"
#include "tui/widgets/key.h"

#pragma once

/* A word of the `:` line that is no statement of the scenario language. */
struct prompt_command {
    const char *word, *syntax, *help; /* help NULL: not listed */
    /* rest: what follows the word.  False: the answer says what is wrong with it. */
    bool (*run)(struct dashboard *d, const char *rest);
    key_handler *action;        /* instead of `run`, for a word that stands alone */
    const char *(*name)(int i); /* the i-th name that may follow; NULL: no more */
};

/* Sets *out to the nth word of this run, counted from 0.  Returns false after the last. */
bool prompt_command_at(const struct dashboard *d, int nth, struct prompt_command *out);
/* Opens the `:` line with this text in it. */
void prompt_begin(struct dashboard *d, const char *text);
/* Does the same as typing this line at the prompt, and Enter. */
void prompt_execute(struct dashboard *d, const char *text);
/* What is wrong with the line; "" if nothing is. */
const char *prompt_error(void);
