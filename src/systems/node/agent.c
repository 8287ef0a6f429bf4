/* Sends requests to a member's agent, and parses its replies. */
#include "systems/node/agent.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/text.h"
#include "systems/node/sandbox.h"

bool agent_request(int socket, uint64_t request_id, const char *verb, const int stdio_fds[3]) {
    return sandbox_send_fds(socket, text_temp("%" PRIu64 " %s", request_id, verb), stdio_fds, 3);
}

bool agent_parse_reply(const char *line, struct agent_reply *out) {
    const bool has_started = text_starts_with(line, "started ");
    if (!has_started && !text_starts_with(line, "ended "))
        return false;

    char *rest;
    const uint64_t request_id = strtoull(strchr(line, ' '), &rest, 10);
    const int number = (int)strtol(rest, &rest, 10);
    *out = (struct agent_reply){ request_id, has_started ? number : 0, has_started ? 0 : number };

    /* The caller signals the group -pid, and -1 would mean all processes. */
    return request_id != 0 && *rest == '\0' && (!has_started || number > 1);
}
