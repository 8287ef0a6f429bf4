/* Small macros that any file may need. */
#pragma once

/* The browser build has no threads, processes, signals or log files.  A call that this constant
 * makes dead needs no stand-in in src/web. */
#ifdef __wasm__
#define IN_BROWSER 1
#else
#define IN_BROWSER 0
#endif

#define COUNT_OF(array) (sizeof(array) / sizeof(array)[0])

/* The value of a macro as a string literal, so that a help text can name the number that the code
 * uses.  It must be a macro: of an enumerator this gives the name. */
#define TEXT_OF(macro) TEXT_OF_TOKENS(macro)
#define TEXT_OF_TOKENS(tokens) #tokens
