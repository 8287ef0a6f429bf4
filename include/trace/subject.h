/* What is under test, and how the subjects differ.
 *
 * Code asks for the trait that it depends on, as in subject_info[state->subject].has_vote_timeout.
 * Where a whole job differs, it has a table with a row for each subject, and SUBJECT_TABLE_CHECK()
 * behind it.  It compares with a SUBJECT_ constant only to name a subject, as in a message.
 *
 * To add a subject, add it at the end of the enum and give it a row in subject_info.  The compiler
 * then names each table that lacks it.  PROPERTIES in property.h says what is judged in it.
 */
#pragma once

#include <stdbool.h>

enum subject {
    SUBJECT_BUILTIN, /* the ring election of election/ */
    SUBJECT_PROGRAM, /* a program that speaks the node protocol (assets/manual/nodes.md) */
    SUBJECT_SYSTEM,  /* a real system, such as etcd (assets/manual/systems.md) */
    SUBJECT_SERVICE, /* copies of a service, and the store of their lock (assets/manual/locks.md) */
    SUBJECT_COUNT
};

/* Fails to compile if an array that is indexed by enum subject lacks the last subject. */
#define SUBJECT_TABLE_CHECK(table)                                                                 \
    _Static_assert(sizeof(table) / sizeof((table)[0]) == SUBJECT_COUNT,                            \
                   #table " needs a row for each subject")

struct subject_info {
    /* Its word in the headings of the dashboard's help, as in "[keys: ring]". */
    const char *help_word;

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
    /* It is measured by the work that its nodes print (trace/work.h), and roles follow from that.
     * Ask subject_info[].reports_work. */
    bool reports_work;

    /* ---- how it runs ---- */

    /* It can run in virtual time, where the same seed and commands give the same run. */
    bool can_be_simulated;
    /* It runs by the machine's clock: never faster or in steps, and never the same way twice. */
    bool runs_in_real_time;
    /* Each node is a process that header.programs.command starts. */
    bool runs_command;
    /* Its processes read and write the lines of the node protocol. */
    bool speaks_node_protocol;
    /* Each node has namespaces and a log of its own, and a command can be run inside it. */
    bool has_sandbox;
    /* The cluster takes time to form.  The run proper begins with EVENT_READY, and from then on
     * clients may write. */
    bool has_start_up;
};

extern const struct subject_info subject_info[SUBJECT_COUNT];
