/* The default version string, which main() replaces. */
#include "runtime/io/version.h"

const char *program_version = "ringleader";
