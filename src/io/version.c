#include "io/version.h"

const char *program_version = "ringleader";
