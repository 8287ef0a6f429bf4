/* Reads /proc/net, as proc_net(5) describes it.  A list of sockets costs the kernel a walk through
 * those of the whole machine, so it is read only after a counter has shown a retransmission. */
#include "systems/network/unanswered.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"

#define LOOK_EVERY_US (250 * US_PER_MS)
#define WORTH_TELLING_US (2 * US_PER_S)
enum { WORDS_MAX = 20, LINE_BYTES = 512 };

/* Cuts a line into its first words.  Those that it lacks are "". */
static void split(char *line, const char *words[WORDS_MAX]) {
    char *rest = NULL;
    for (int i = 0; i < WORDS_MAX; i++) {
        const char *word = strtok_r(i == 0 ? line : NULL, " \n", &rest);
        words[i] = word != NULL ? word : "";
    }
}

/* Returns how many segments the sandbox has sent again. */
static uint64_t count_retransmissions(void) {
    enum { RETRANSMITTED_WORD = 12 }; /* "RetransSegs" in the line of headings, which counts as 0 */
    const char *words[WORDS_MAX];
    char line[LINE_BYTES];
    uint64_t count = 0;
    FILE *file = fopen("/proc/net/snmp", "re");

    while (file != NULL && fgets(line, sizeof line, file) != NULL) {
        split(line, words);
        if (text_equal(words[0], "Tcp:"))
            count = strtoull(words[RETRANSMITTED_WORD], NULL, 10);
    }

    if (file != NULL)
        fclose(file);
    return count;
}

/* Returns the inode of the socket in a line of /proc/net/tcp if it waits, and otherwise 0. */
static uint64_t waiting_socket(char *line) {
    enum { STATE_WORD = 3, RETRIES_WORD = 6, INODE_WORD = 9 };
    enum { ESTABLISHED = 1, SYN_SENT = 2 };
    const char *words[WORDS_MAX];
    split(line, words);

    const unsigned long state = strtoul(words[STATE_WORD], NULL, 16);
    if ((state != ESTABLISHED && state != SYN_SENT) || strtoul(words[RETRIES_WORD], NULL, 16) == 0)
        return 0;
    return strtoull(words[INODE_WORD], NULL, 10);
}

/* Returns `known` if that socket still waits, or else another that does, or 0. */
static uint64_t find_waiting(uint64_t known) {
    static const char *const paths[] = { "/proc/net/tcp", "/proc/net/tcp6" };
    char line[LINE_BYTES];
    uint64_t found = 0;

    for (size_t i = 0; i < COUNT_OF(paths) && (found == 0 || found != known); i++) {
        FILE *file = fopen(paths[i], "re");
        while (file != NULL && fgets(line, sizeof line, file) != NULL) {
            const uint64_t socket = waiting_socket(line);
            if (socket != 0 && (found == 0 || socket == known))
                found = socket;
        }

        if (file != NULL)
            fclose(file);
    }

    return found;
}

enum unanswered_news unanswered_look(struct unanswered *self, int64_t now_us) {
    if (now_us - self->looked_us < LOOK_EVERY_US)
        return UNANSWERED_NOTHING;

    const uint64_t retransmitted = count_retransmissions();
    const bool may_wait = self->socket != 0 || retransmitted != self->retransmitted;
    const uint64_t socket = may_wait ? find_waiting(self->socket) : 0;
    const bool was_reported = self->is_reported;
    self->looked_us = now_us;
    self->retransmitted = retransmitted;

    if (socket != self->socket) {
        self->socket = socket;
        self->since_us = now_us;
        self->is_reported = false;
        return was_reported ? UNANSWERED_OVER : UNANSWERED_NOTHING;
    }

    self->is_reported = socket != 0 && now_us - self->since_us >= WORTH_TELLING_US;
    return self->is_reported && !was_reported ? UNANSWERED_BEGUN : UNANSWERED_NOTHING;
}
