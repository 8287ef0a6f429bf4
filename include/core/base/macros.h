/* Small macros that any file may need. */
#pragma once

#define COUNT_OF(array) (sizeof(array) / sizeof(array)[0])

/* The value of a macro as a string literal, so that a help text can name the number that the code
 * uses.  It must be a macro: of an enumerator this gives the name. */
#define STRINGIFY(macro) STRINGIFY_TOKENS(macro)
#define STRINGIFY_TOKENS(tokens) #tokens
