/* The names of the ways in which a leadership can end. */
#include "logs/analyse/ending.h"

const struct ending_row ending_table[] = {
    [ENDING_NONE] = { "open", false, "" },
    [ENDING_UNKNOWN] = { "unknown", true, "" },
    [ENDING_GAVE_WAY] = { "gave way", false, "stepped down" },
    [ENDING_RESIGNED] = { "resigned", false, "stepped down" },
    [ENDING_STOPPED] = { "stopped", false, "was shut down" },
    [ENDING_PAUSED] = { "paused", false, "was paused" },
    [ENDING_DIED] = { "died", true, "probably died" },
    [ENDING_PROBABLY_PAUSED] = { "probably paused", true, "was probably paused" },
    [ENDING_PARTITIONED] = { "partitioned", true, "was probably partitioned" },
    [ENDING_SILENT] = { "silent", true, "probably fell silent" },
    [ENDING_REPLACED] = { "replaced", true, "was replaced" },
};
