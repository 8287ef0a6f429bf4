/* Shell completions. */
#pragma once

/* What else a shell may offer; it is the exit code. */
enum completion { COMPLETE_NOTHING, COMPLETE_FILES, COMPLETE_COMMANDS };
/* Prints what the last word of `line` can become, each with its help after a tab. */
enum completion completion_answer(const char *line);
