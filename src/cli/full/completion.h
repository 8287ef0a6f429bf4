/* Shell completions. */
#pragma once

/* The completion scripts in assets/help pass this argument, followed by the line up to the
 * cursor. */
#define COMPLETION_ARGUMENT "__complete"

/* What the shell should complete in addition.  Returned as the exit code. */
enum completion { COMPLETE_NOTHING, COMPLETE_FILES, COMPLETE_COMMANDS };
/* Prints the completions for the last word of `line`, one per line, each followed by a tab and its
 * help. */
enum completion completion_print(const char *line);
