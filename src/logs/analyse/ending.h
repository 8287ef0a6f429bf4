/* The ways in which a leadership can end. */
#pragma once

#include <stdbool.h>

/* Why a leader could no longer act. */
enum ending {
    ENDING_NONE,     /* it still leads when the logs end */
    ENDING_UNKNOWN,  /* no log shows what became of it */
    ENDING_GAVE_WAY, /* to a higher term or to another leader */
    ENDING_RESIGNED,
    ENDING_STOPPED,
    ENDING_PAUSED,          /* it logged that it did not run */
    ENDING_DIED,            /* its log stops, and resumes with a start or not at all */
    ENDING_PROBABLY_PAUSED, /* its log stops and resumes later */
    ENDING_PARTITIONED,     /* it runs, but has lost contact with the others */
    ENDING_SILENT,          /* the others no longer hear it: dead, frozen or cut off */
    ENDING_REPLACED,        /* another member leads, and nothing shows why */
};

extern const struct ending_row {
    const char *name; /* in JSON */
    bool inferred;
    const char *words; /* in the report, after the member's name */
} ending_table[];
