/* Small macros that any file may need. */
#pragma once

#define COUNT_OF(array) (sizeof(array) / sizeof(array)[0])
/* For the few functions that run for every event: inlines all that they call in their file. */
#define HOT_PATH __attribute__((flatten))
