/* The program's name and version.  main() replaces this value, which unit tests keep. */
#include "runtime/io/version.h"

const char *program_version = "ringleader";
