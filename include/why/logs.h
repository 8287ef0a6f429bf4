/* why/logs.h - the same answers where only log files tell (trace/logged.h): how all stands, and
 * from which line that is known.  Pure.
 */
#ifndef WHY_LOGS_H
#define WHY_LOGS_H

#include "trace/view.h"
#include "why/beliefs.h"

/* Who leads, in few words, and two remarks on that; "" where there is none. */
struct situation {
    enum tone tone;
    char says[3][BELIEFS_TEXT_BYTES];
};
void logs_situation(const struct view *view, const struct names *names, int64_t now_us,
                    struct situation *out);

/* What there is to say of a member beside the word for how it stands: "follows b"; may be nothing.
 */
void logs_remark(const struct view *view, const struct names *names, uint8_t node,
                 struct text *out);
#define LOGS_CUT_OFF "probably cut off" /* is said beside that */
/* The member's term; TERM_NONE also where the last that it has logged is probably over. */
uint32_t logs_term(const struct state *state, uint8_t node);
/* When it wrote, or another wrote of hearing it: "last in logs 3 s ago", "in logs just now", "not
 * in logs yet".  live: the logs are followed, and it is "heard of". */
void logs_add_heard(const struct view *view, uint8_t node, int64_t now_us, bool live,
                    struct text *out);
/* "Times are by the clock of a; in the end b's is 2.3 s fast." */
void logs_add_clocks(const struct trace_header *header, const struct names *names,
                     struct text *out);

/* How the member stands.  The first line is the answer. */
void why_member(const struct view *view, uint8_t node, int64_t now_us, struct why *out);
/* What happened, when, from which line that is known, and how. */
void why_logged(const struct trace_header *header, const struct event *event, struct why *out);

#endif
