/* A subject is what is under test: the built-in election, a program, or whatever else has nodes.
 *
 * It is a table with some traits and a part for each folder that calls it.  A part, and a function
 * in a part, may be NULL unless its declaration says otherwise; the folder then goes by the traits.
 * main() passes in the list of subjects, and the header of a run points at one of them.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

enum { PROPERTY_TABLES = 2 };

struct subject {
    /* Its word in results, and in the headings of the dashboard's help, as in "[keys: ring]". */
    const char *name;

    /* ---- its parts, each declared in the header of the same name ---- */

    const struct subject_session *session;   /* when it is meant, and how its nodes start */
    const struct subject_settings *settings; /* the settings that it adds */
    const struct subject_trace *trace;       /* its faults, its events, what it adds to the state */
    const struct subject_scenario *scenario; /* what scenarios can ask of it */
    const struct subject_checker *checker;   /* how it is judged */
    const struct subject_describe *describe; /* how it is told */
    const struct subject_report *report;     /* what its reports show */
    const struct subject_tui *tui;           /* what its panels show */

    /* A bit for each of the PROPERTIES that is not judged in it. */
    uint32_t exempt_properties;
    /* Further ones of its own.  A table is NULL, or ends with a row of zeroes.  The last table of a
     * subject may also be the first of the next. */
    const struct property_info *custom_properties[PROPERTY_TABLES];

    /* ---- what is known of its election ---- */

    /* Its rules and timers are those of election/, so its steps can be explained and foreseen.
     * Otherwise only the nodes, the ring and the hop of its elect_config are facts: the other
     * timers are units for scenarios, and the policy is QUORUM_NONE. */
    bool has_known_rules;
    /* It is known how many votes a leader needs, and whose. */
    bool has_known_quorum;
    /* A vote expires, and every leader has a lease that rests on such votes.
     * A node can keep the role of leader after its lease is over. */
    bool has_vote_timeout;
    /* A leader with a term and no lease is assumed to need a majority to commit, as in Raft. */
    bool commits_by_majority;

    /* ---- what its events tell ---- */

    /* A node reports its role in a word of its own.  It may report a term and a leader, or not. */
    bool reports_roles;
    /* Roles are found by asking each node again and again.  A report is late by up to one poll,
     * may be "starting" or "unknown", and cannot be traced to the message that caused it. */
    bool is_polled;
    /* A message has a type of the subject's own, in event.message_type, and no message_kind. */
    bool names_messages;
    /* Messages are network packets.  They are many, and few of the routine ones become events. */
    bool sends_packets;

    /* ---- how it runs ---- */

    /* It runs by the machine's clock: never faster or in steps, and never the same way twice.
     * Any other subject can run in the simulator, too. */
    bool runs_in_real_time;
    /* Each node is a process that header.programs.command starts. */
    bool runs_command;
    /* Its processes read and write the lines of the node protocol. */
    bool speaks_node_protocol;
    /* The cluster takes time to form.  The run proper begins with EVENT_READY. */
    bool has_startup;
};

/* Sets the subjects that this program has, once and before it starts a thread.  The list is
 * borrowed, and ends with NULL.  Where several could be meant, the last one is; the first is meant
 * if no other is. */
void subjects_register(const struct subject *const *list);
/* Returns that list. */
const struct subject *const *subjects_all(void);
/* Returns the subject of this name, or NULL. */
const struct subject *subject_by_name(const char *name);

/* Some structs have a member `own` with room for data whose type only the subject knows.  It begins
 * as zeroes and is copied with its struct, so it must not own memory. */
#define PRIVATE_STORAGE(bytes) _Alignas(int64_t) unsigned char private_data[bytes]
/* That room in *holder as a pointer to `type`, which is const if *holder is.  Requires
 * -fno-strict-aliasing (src/DECISIONS.md). */
#define PRIVATE_DATA(type, holder)                                                                 \
    ((__typeof__(PRIVATE_DATA_POINTER(type, (holder)->private_data)))(holder)->private_data)
#define PRIVATE_DATA_POINTER(type, bytes)                                                          \
    _Generic(&(bytes)[0], const unsigned char * : (const type *)0, default : (type *)0)
/* Fails to compile unless `type` fits into the room of `holder_type`. */
#define PRIVATE_DATA_FITS(type, holder_type)                                                       \
    _Static_assert(sizeof(type) <= sizeof((holder_type *)0)->private_data,                         \
                   #holder_type " needs more room")
