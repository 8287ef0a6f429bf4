/* Shell completions. */
#pragma once

/* The scripts in assets/help run the program with this word and the line up to the cursor. */
#define COMPLETION_ARGUMENT "__complete"

/* What else a shell may offer; it is the exit code. */
enum completion { COMPLETE_NOTHING, COMPLETE_FILES, COMPLETE_COMMANDS };
/* Prints what the last word of `line` can become, each with its help after a tab. */
enum completion completion_print(const char *line);
