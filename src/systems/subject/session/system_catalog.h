/* The built-in real systems, as the command line and the dashboard offer them. */
#pragma once

#include "runtime/session/catalog.h"

extern const struct catalog system_catalog;
