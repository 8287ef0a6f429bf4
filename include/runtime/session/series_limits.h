/* Limits for playing one scenario with many seeds. */
#pragma once

enum { SERIES_SEEDS_MAX = 10000 };
/* A real cluster may fail to start by chance.  After so many errors in a row it is no chance, and
 * the remaining seeds are not played. */
enum { SERIES_ERRORS_MAX = 3 };
