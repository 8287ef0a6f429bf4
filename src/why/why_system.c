/* What only the answers about a real system say. */
#include "why/why_system.h"

#include <stddef.h>

#include "trace/event.h"
#include "trace/property.h"

const char *why_in_system(const struct event *event) {
    switch (event->kind) {
    case EVENT_ROLE:
    case EVENT_LEASE:
    case EVENT_FOLLOW:
        return "ringleader asks each node for its role several times a second, and this was the "
               "answer. The node's log may give the reason";
    case EVENT_PAUSE:
        return "all processes of the node are paused, while its clock keeps running";
    case EVENT_READY:
        return "every node answers, and the lead is settled. Scenarios and measurements begin here";
    case EVENT_ACKNOWLEDGED:
        return "these writes were acknowledged to a client. Only a later read shows whether they "
               "are durable";
    case EVENT_LOST:
        return "these writes were acknowledged to a client, but a later read did not find them";
    case EVENT_SERVED:
        return "these writes are also counted for the node that took them. This is what the "
               "downtime of each client is made of";
    case EVENT_STALE:
        return "each of these reads lacked a write that had been acknowledged before it began. A "
               "later read has found that write, so it was not lost";
    case EVENT_LACKS:
        return "several nodes went on leading, so each was read with no link to the others. If "
               "this "
               "one is kept, what it lacks is lost";
    case EVENT_EXEC:
        return "somebody ran this command inside the node; what it did is known only by its "
               "effects";
    case EVENT_FENCE:
        return "the system itself has asked for this. The log of the node that asked may say why";
    case EVENT_SEARCHED:
        return "an expectation has asked for a text in the logs of the nodes";
    case EVENT_IMPACT:
        return "this shows that a fault has touched something";
    case EVENT_ACTION:
        return "an action is a verb of the system's file. All that it prints is in the node's log";
    case EVENT_MANAGER:
        return "the manager decides on failovers. The node's other processes go on without it";
    case EVENT_SERVER:
        return "the server is the database. It is up to its manager to notice what happens to it";
    case EVENT_READ:
        return "an acknowledged write that such a read does not find counts as lost";
    case EVENT_SEND:
    case EVENT_DELIVER:
    case EVENT_DROP:
        return event->routine ? "routine packets are sampled, about one a second on each link"
                              : NULL;
    case EVENT_VIOLATION:
        if (event->property == PROPERTY_R1)
            return "reads lacked writes that had been acknowledged before. This is common when a "
                   "deposed leader goes on answering";

        /* W1 (durability): a write that was acknowledged is not lost. */
        if (event->property != PROPERTY_W1)
            return NULL;
        return "writes were acknowledged to clients, but a later read did not find them. This is "
               "common when a leader acknowledges a write before a majority has it, and is then "
               "replaced";
    default:
        return NULL;
    }
}
