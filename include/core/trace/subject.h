/* A subject is the system under test.  It is one of:
 * - the built-in election;
 * - a node program, which speaks the JSON node protocol;
 * - a real system: a database or server cluster, run through an adapter;
 * - a service: the user's program, whose instances compete for a lock in a lock store.
 *
 * A subject consists of traits and one table of hooks per layer.  Any table or hook may be NULL
 * unless documented otherwise; the layer then falls back on the traits.  main() registers the
 * subjects, and each run's header points to one.
 */
#pragma once

#include <stdint.h>

enum { CUSTOM_PROPERTY_TABLES = 2 };

struct subject {
    /* Used in results and in dashboard help headings, as in "[keys: ring]". */
    const char *name;

    /* ---- hook tables, each declared in the header of the same name ---- */

    const struct subject_session *session;   /* command-line matching and node startup */
    const struct subject_settings *settings; /* additional settings */
    const struct subject_trace *trace;       /* additional faults, events and state */
    const struct subject_scenario *scenario; /* additional scenario features */
    const struct subject_checker *checker;   /* property checks */
    const struct subject_describe *describe; /* descriptions for users */
    const struct subject_report *report;     /* report content */
    const struct subject_tui *tui;           /* dashboard content */

    /* Bitmask of the PROPERTIES that are not checked for this subject. */
    uint32_t exempt_properties;
    /* Additional properties.  Each table is NULL or ends with a zeroed row.  The last table of a
     * subject may also be the first of the next. */
    const struct property_info *custom_properties[CUSTOM_PROPERTY_TABLES];

    /* ---- election traits ---- */

    /* The subject uses the rules and timers of election/: the voters and the quorum size are known,
     * every lease is backed by votes that expire, and steps can be explained and predicted.
     * Otherwise only the node count, ring and hop of its cluster_config are real: the other timers
     * are just units for scenarios, and the policy is QUORUM_NONE. */
    bool has_known_rules;
    /* A leader with a term and no lease is assumed to need a majority to commit, as in Raft. */
    bool commits_by_majority;

    /* ---- event traits ---- */

    /* Nodes report their roles as strings, and optionally a term and a leader. */
    bool reports_roles;
    /* Roles are polled.  A report is up to one poll late, may be "starting" or "unknown", and
     * cannot be traced to the message that caused it. */
    bool is_polled;
    /* Messages have a subject-defined event.message_type instead of a message_kind. */
    bool has_message_types;
    /* Messages are network packets.  Only a sample of the routine ones become events. */
    bool sends_packets;

    /* ---- execution traits ---- */

    /* The subject runs only in wall clock time: no speed-up, no stepping, no reproducibility.
     * Other subjects can also run in the simulator. */
    bool runs_in_real_time;
    /* Each node is a process started by header.programs.command. */
    bool runs_command;
    /* The processes speak the node protocol on stdin and stdout. */
    bool speaks_node_protocol;
    /* The cluster takes time to form; the run begins with EVENT_READY. */
    bool has_startup;
};

/* Registers the subjects.  Call it once, before starting any thread.  The list is borrowed and
 * NULL-terminated.  If several subjects match a command line or trace, the last wins.  The first is
 * the default. */
void subjects_register(const struct subject *const *list);
const struct subject *const *subjects_all(void);
/* Returns the subject with this name, or NULL. */
const struct subject *subject_by_name(const char *name);

/* Declares a member `private_data` for subject-specific data.  It is zero-initialized and copied
 * with its struct, so it must not own memory. */
#define PRIVATE_STORAGE(bytes) alignas(int64_t) unsigned char private_data[bytes]
/* Returns the private data of *holder as a pointer to `type`, const if *holder is.  Requires
 * -fno-strict-aliasing (src/DECISIONS.md). */
#define PRIVATE_DATA(type, holder)                                                                 \
    ((typeof(PRIVATE_DATA_POINTER(type, (holder)->private_data)))(holder)->private_data)
#define PRIVATE_DATA_POINTER(type, bytes)                                                          \
    _Generic(&(bytes)[0], const unsigned char *: (const type *)0, default: (type *)0)
/* Asserts at compile time that `type` fits into the private data of `holder_type`. */
#define PRIVATE_DATA_FITS(type, holder_type)                                                       \
    static_assert(sizeof(type) <= sizeof((holder_type *)0)->private_data,                          \
                  #holder_type " needs more private storage")
