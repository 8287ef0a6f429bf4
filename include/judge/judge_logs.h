/* The judge of traces that are made from log files. */
#pragma once

#include <stdbool.h>

struct judge_logs {
    bool any_won;           /* some member has logged that it won a term */
    bool proven, suspected; /* that two leaders could act at once */
};
