/* Key bindings.  The footer, the help and key dispatch are all generated from tables of struct
 * key_binding. */
#pragma once

#include <stdint.h>

struct dashboard;

enum { KEYS_MAX = 128, KEY_CODES_MAX = 128 };
#define KEYS_SCROLL_ALIASES "PgUp PgDn Home End Space k j WheelUp WheelDown"

/* A key handler.  d->last_key is the code of the pressed key. */
typedef void key_handler(struct dashboard *d);

enum key_flags {
    KEY_CHANGES_CLUSTER = 1 << 0, /* action_prepare() is called first */
    KEY_PINNED = 1 << 1,          /* a narrow footer drops other keys first */
    /* Returns to the shell; the binding exists only if display_can_quit(). */
    KEY_NEEDS_SHELL = 1 << 2,
    KEY_WRITES_FILE = 1 << 3, /* a scenario is untrusted, so it cannot make Enter press this key */
    KEY_ESSENTIAL = 1 << 4,   /* always in the footer of the main page, if the user may act */
    KEY_NAMES_NODE = 1 << 5,  /* the footer appends the selected node's name */
};

/* Conditions under which a key works, or is shown in the footer. */
enum key_condition {
    IF_ALWAYS,
    IF_PRESENT,
    IF_PAST,
    IF_PAST_PLAYING,
    IF_PAST_STOPPED,
    IF_BUILTIN,
    IF_PROCESSES, /* the nodes run a command */
    IF_STDERR,    /* the nodes run a command and have only stderr */
    IF_LOGS,      /* the nodes have log files */
    IF_PACKETS,
    IF_POLLED, /* the nodes' roles are polled (a real system or a service) */
    IF_NOT_POLLED,
    IF_CAN_RESTART,
    IF_CAN_COMPARE, /* a second cluster can be started for comparison */
    IF_CAN_SET_SPEED,
    IF_CAN_PAUSE,
    IF_CAN_RESUME,
    IF_CAN_STEP,
    IF_LEADER, /* there is a leader, or a fault can wait for one */
    IF_ANY_DOWN,
    IF_CUT,
    IF_NODE_RUNS, /* the selected node is running */
    IF_NODE_PAUSED,
};

/* One key binding.  A table ends with {}. */
struct key_binding {
    const char *label; /* key names, as in key scripts: "Z X", "Up Down", "1-9" */
    key_handler *press;
    const char *footer_text; /* text in the footer, or NULL to hide it */
    /* Text in the help, or NULL to hide the key there.  If `rank` is not 0, it must fit in 26
     * columns. */
    const char *help;
    const char *aliases;                 /* more key names, which are not shown */
    int rank;                            /* sort order in the footer and the help, lowest first */
    unsigned flags;                      /* enum key_flags */
    enum key_condition footer_condition; /* must hold for the key to appear in the footer */
    enum key_condition availability; /* must hold for the key to appear in the footer or the help */
    bool (*is_useful)(
        const struct dashboard *d); /* an additional condition for the footer; may be NULL */
};

/* Stores the key codes of `label` and `aliases`, and returns their number. */
int key_get_codes(const struct key_binding *key, int out[KEY_CODES_MAX]);
/* Returns the number of lines that the pressed key scrolls by.  Negative means up. */
int key_scroll_lines(const struct dashboard *d);
/* Returns the digit that selects a node: '1' to '9', and '0' for the tenth. */
int key_for_node(uint8_t node);
/* Changes *node according to the pressed key.  A digit selects a node by number, and other keys
 * move to the next or previous node.  If there is no such node, shows an error and returns
 * false. */
bool key_select_node(struct dashboard *d, uint8_t *node);
