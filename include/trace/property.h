/* trace/property.h - what must always hold, folded from events alone.
 *
 * The same fixed-size value judges threads, simulator, explorer and a trace
 * read back from disk.  Feed it every event in order; it answers with what that
 * very event broke.  See PROPERTIES for the table; README for the words.
 */
#ifndef TRACE_PROPERTY_H
#define TRACE_PROPERTY_H

#include "trace/event.h"
#include "trace/header.h"

/* symbol, name, title, what has happened when it is broken, what it says */
#define PROPERTIES(X)                                                                              \
    X(S1, "S1", "election safety", "term has 2 leaders",                                           \
      "at most one node becomes leader in a term")                                                 \
    X(S2, "S2", "lease exclusivity", "two leases at once",                                         \
      "at no instant do two nodes hold an unexpired lease")                                        \
    X(S3, "S3", "vote and term", "wrong vote or term",                                             \
      "a node votes for one leader per term; its term never falls; granted terms rise")            \
    X(S4, "S4", "certificate", "lease lacks votes",                                                \
      "every lease rests on the votes of a quorum, given in its term")                             \
    X(S5, "S5", "lease within promises", "lease is too long",                                      \
      "while a lease runs, a quorum's promises to it run")                                         \
    X(S6, "S6", "leader view", "wrong one followed",                                               \
      "a node only follows a leader that has sent it a heartbeat")                                 \
    X(S7, "S7", "channel", "impossible message",                                                   \
      "what arrives was sent, in order, and not across a cut or at a dead node")                   \
    X(S8, "S8", "fencing", "stale write taken",                                                    \
      "a write shows its lease's term; accepted terms never fall, and each has one leader")        \
    X(L1, "L1", "recovery", "no leader in time",                                                   \
      "once faults stop, a connected quorum agrees on a leader in time")                           \
    X(L2, "L2", "start", "start is too slow",                                                      \
      "all start at once: a leader after two rounds of the ring")                                  \
    X(L3, "L3", "stability", "leader disturbed",                                                   \
      "a rejoining node or a dead follower does not disturb a leader")                             \
    X(N1, "N1", "program", "a program fails",                                                      \
      "a node's program keeps to the protocol and does not exit")                                  \
    X(O1, "O1", "outage limit", "outage is too long",                                              \
      "with `max-outage`: somebody can act again within that time")                                \
    X(W1, "W1", "durability", "writes are gone",                                                   \
      "no write that a real system has confirmed is gone")

enum property {
#define X(symbol, name, title, breach, help) PROPERTY_##symbol,
    PROPERTIES(X)
#undef X
    PROPERTY_COUNT
};

const char *property_name(enum property property);
const char *property_title(enum property property);
const char *property_breach(enum property property); /* at most 18 letters */
const char *property_help(enum property property);
bool property_is_liveness(enum property property); /* L1..L3 */
/* PROPERTY_COUNT when there is no such property. */
enum property property_by_name(const char *name);

/* Is the property judged at all in such a ring?  (Policy `none`: not S4, S5, L.  Other people's
 * programs: not S4, S5, S8, L2, L3; and N1 only there.  O1: only who asks for it.  Real systems are
 * asked a few times a second, too seldom for S1, S3 and S6; W1 is theirs.) */
bool property_applies(enum property property, const struct elect_config *elect);

/* ---- what could not be judged ------------------------------------------------------------ */

/* symbol, why */
#define UNJUDGED_REASONS(X)                                                                        \
    X(TERM, "no node tells a term")                                                                \
    X(LEASE, "no node tells a lease")                                                              \
    X(LEADER, "no node tells whom it follows")                                                     \
    X(RECOVER, "give --recover")                                                                   \
    X(LIVENESS, "give --liveness")                                                                 \
    X(STILL, "answers depend on `now_ms` or `seed`, which stand still here")                       \
    X(MANY, "some states have too many ways on to try all")                                        \
    X(SWEEP, "check has no clock for leases")                                                      \
    X(QUORUM, "quorum none")                                                                       \
    X(TIMERS, "the timers break an inequality")                                                    \
    X(FAULTS, "faults last to the end")                                                            \
    X(OVERLAP, "give --overlap")                                                                   \
    X(CLIENT, "give --client")                                                                     \
    X(ALONE, "this system's leaders need no majority")                                             \
    X(WINNERS, "no line tells both of a win and of its term")                                      \
    X(UNPROVEN, "two may have led at once, but the logs do not prove it")                          \
    X(LOGS, "logs do not tell enough")                                                             \
    X(UNSTARTED, "the cluster has not started")                                                    \
    X(UNREAD, "not read back: that takes one leader, a confirmed write and a `read` that works")

enum unjudged_reason {
    UNJUDGED_NOT, /* it was judged, or has no meaning here */
#define X(symbol, says) UNJUDGED_##symbol,
    UNJUDGED_REASONS(X)
#undef X
    UNJUDGED_COUNT
};

/* Why each property was not judged. */
struct unjudged {
    enum unjudged_reason why[PROPERTY_COUNT];
};

const char *unjudged_reason(enum unjudged_reason why); /* not of UNJUDGED_NOT */
/* Of those that had to be?  wanted: a bit each; PROPERTY_COUNT stands for all. */
bool unjudged_any(const struct unjudged *self, uint64_t wanted);
/* "S1, S3 (no node tells a term), L1 (give --recover)"; nothing where all was judged. */
void unjudged_say(const struct unjudged *self, struct text *out);
/* Of two runs: what neither could judge. */
void unjudged_add(struct unjudged *self, const struct unjudged *other);

struct violation {
    enum property property;
    int64_t t_us;
    char detail[EVENT_TEXT_BYTES];
};
enum { VIOLATIONS_MAX = 8 }; /* of one event */

/* Append a violation; when the array is full the last one is replaced.  Its detail begins with the
 * property, then comes what is formatted as by text_addf().  Returns the text, to go on with. */
struct text violation_add(struct violation out[VIOLATIONS_MAX], int *count, enum property property,
                          int64_t t_us, const char *format, ...)
    __attribute__((format(printf, 5, 6)));

#endif
