/* The protocol between a member's init process and its agent.
 *
 * The agent is the verb `agent` of a Python adapter (adapters/ringleader/agent.py).  It loads the
 * adapter once, and then runs the verbs that poll the role, query the server and act as clients.
 * It is in the node's sandbox, so it pauses, dies and is partitioned with the node.  `start` and
 * the actions stay with the supervisor, since disk faults must apply to the servers that they
 * start.
 *
 * The agent's stdin is a SOCK_SEQPACKET socket.  Each message is a request, `ID VERB`, with the
 * verb's stdin, stdout and stderr attached.  For each, the agent prints one of these lines:
 *
 *     started ID PID    the verb has its own process and session, and is or will be a child of init
 *     ended ID STATUS   the verb ran in a thread, and has ended
 */
#pragma once

#include <stdint.h>
#include <sys/types.h>

struct agent_reply {
    uint64_t request_id; /* never 0 */
    pid_t pid;           /* 0 if the verb has ended */
    int status;          /* if it has ended */
};

/* Sends a request without blocking.  `request_id` must not be 0.  The caller still owns the
 * descriptors.  Returns false if the agent is gone, or has stopped reading. */
bool agent_request(int socket, uint64_t request_id, const char *verb, const int stdio_fds[3]);

/* Returns false for any other line, such as one that the adapter prints while it is imported. */
bool agent_parse_reply(const char *line, struct agent_reply *out);
