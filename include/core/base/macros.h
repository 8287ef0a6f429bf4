/* General-purpose macros. */
#pragma once

#define COUNT_OF(array) (sizeof(array) / sizeof(array)[0])

/* Expands a macro and turns its value into a string literal.  Does not work for enumerators. */
#define STRINGIFY(macro) STRINGIFY_TOKENS(macro)
#define STRINGIFY_TOKENS(tokens) #tokens
