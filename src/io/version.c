#include "io.h"

const char *program_version = "ringleader";
