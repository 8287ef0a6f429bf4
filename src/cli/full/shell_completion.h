/* Shell completions. */
#pragma once

/* The completion scripts in assets/help pass this argument, followed by the line up to the
 * cursor. */
#define COMPLETION_ARGUMENT "__complete"

/* What the shell should offer besides the printed words.  Returned to the shell as the exit
 * code. */
enum completion { COMPLETE_NOTHING, COMPLETE_FILES, COMPLETE_COMMANDS };
/* Prints the completions for the last word of `line`, one per line.  A tab and a description may
 * follow each completion. */
enum completion completion_print(const char *line);
