/* Carries out the command lines of which `test` is made. */
#pragma once

#include "bench/test/searcher.h"

/* The `user` of its context is the struct options of `test`. */
extern const struct searcher command_searcher;
