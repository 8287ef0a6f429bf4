/* What only the answers about a real system say. */
#include "why/why_system.h"

#include <stddef.h>

#include "trace/event.h"
#include "trace/property.h"

/* A remark on what an event of a real system means or how it is known, or NULL.  Such a system
 * is seen only from outside: its members are polled, and clients write to it and read back. */
const char *why_in_system(const struct event *event) {
    switch (event->kind) {
    case EVENT_ROLE:
    case EVENT_LEASE:
    case EVENT_FOLLOW:
        return "the member is asked a few times a second, and this is its answer; its log may say "
               "why";
    case EVENT_STALL:
        return "all its processes are stopped; their clocks keep running";
    case EVENT_READY:
        return "every member answers and one leads: scenarios and costs count from here";
    case EVENT_ACKNOWLEDGED:
        return "each was confirmed to a client; only a later read shows whether they are durable";
    case EVENT_LOST:
        return "each was confirmed to a client, but a later read did not find them";
    case EVENT_READ:
        return "a confirmed write that is missing in such a read counts as gone";
    case EVENT_SEND:
    case EVENT_DELIVER:
    case EVENT_DROP:
        return event->routine ? "routine packets are sampled: about one a second on each link"
                              : NULL;
    case EVENT_VIOLATION:
        /* W1 (durability): a write that was confirmed is not lost. */
        if (event->property != PROPERTY_W1)
            return NULL;
        return "writes were confirmed to clients, but a later read did not find them. A common "
               "cause: a leader confirms before a majority has the write, and is then replaced";
    default:
        return NULL;
    }
}
