/* A key: one row of a table, from which the footer, the help and the dispatch of keys follow. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

struct dashboard;

enum { KEYS_MAX = 128, KEY_CODES_MAX = 128 };
#define KEYS_SCROLL_ALIASES "PgUp PgDn Home End Space k j WheelUp WheelDown"

/* What a key does.  d->key tells which one was pressed. */
typedef void key_handler(struct dashboard *d);

enum key_flags {
    KEY_CHANGES_CLUSTER = 1 << 0, /* changes the cluster: action_prepare() comes first */
    KEY_PINNED = 1 << 1,          /* a narrow footer drops other keys first */
    KEY_NEEDS_SHELL = 1 << 2,     /* returns to the shell: exists only if display_can_quit() */
    KEY_WRITES_FILE = 1 << 3,     /* may write a file: a scenario cannot make Enter press it */
    KEY_ESSENTIAL = 1 << 4,       /* always in the footer of the main page, if the user may act */
    KEY_NAMES_NODE = 1 << 5,      /* the footer adds the selected node to its word */
};

/* When a key works, or is shown in the footer. */
enum key_condition {
    IF_ALWAYS,
    IF_PRESENT,
    IF_PAST,
    IF_PAST_PLAYING,
    IF_PAST_STOPPED,
    IF_BUILTIN,
    IF_PROCESSES, /* the nodes run a command, and ... */
    IF_STDERR,    /* ... only write to stderr, or ... */
    IF_LOGS,      /* ... keep logs */
    IF_PACKETS,
    IF_POLLED, /* the nodes are those of a real system or a service */
    IF_NOT_POLLED,
    IF_CAN_RESTART,
    IF_CAN_COMPARE, /* with a second cluster */
    IF_CAN_SET_SPEED,
    IF_CAN_PAUSE,
    IF_CAN_RESUME,
    IF_CAN_STEP,
    IF_LEADER, /* or a fault can wait for one */
    IF_ANY_DOWN,
    IF_CUT,
    IF_NODE_RUNS, /* the selected one */
    IF_NODE_PAUSED,
};

/* One row of a table of keys.  A table ends with { 0 }. */
struct key {
    const char *label; /* names of keys as in scripts: "Z X", "Up Down", "1-9" */
    key_handler *press;
    const char *footer_text; /* for the footer; NULL: not there */
    const char *help; /* for the help, at most 26 columns unless the rank is 0; NULL: not there */
    const char *aliases;          /* more keys that do the same, but are not in the label */
    int rank;                     /* order in the footer and the help: the lowest first */
    unsigned flags;               /* enum key_flags */
    enum key_condition when;      /* the footer shows it */
    enum key_condition available; /* otherwise neither the footer nor the help has it */
    bool (*is_useful)(
        const struct dashboard *d); /* a further condition for the footer; may be NULL */
};

/* The codes of its label and of `aliases`.  Returns their number. */
int key_codes(const struct key *key, int out[KEY_CODES_MAX]);
/* Lines that d->key scrolls or moves a cursor; negative: up. */
int key_lines(const struct dashboard *d);
/* Returns the digit that selects a node: '1' to '9', and '0' for the tenth. */
int key_of_node(uint8_t node);
/* Changes *node as d->key asks: to the node of a digit, or to the next or previous one.
 * False: there is no such node, and the answer says so. */
bool key_to_node(struct dashboard *d, uint8_t *node);
