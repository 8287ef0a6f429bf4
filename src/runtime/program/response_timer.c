/* Times a program's response. */
#include "runtime/program/response_timer.h"

#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "runtime/program/program_clock.h"
#include "runtime/program/response.h"

void response_timer_start(struct response_timer *self, const struct process *process,
                          int64_t timeout_ns, int64_t spent_ns) {
    const int64_t max_ns = process->launcher->response_wait_max_ns;
    self->timeout_ns = timeout_ns;
    self->spent_ns = spent_ns;
    self->used_ns = spent_ns;
    self->limit_ns = max_ns > 0 ? max_ns : RESPONSE_REAL_TIME_FACTOR * timeout_ns;
    program_clock_restart(&self->clock, process);
}

enum response_expiry response_timer_check(struct response_timer *self) {
    if (self->timeout_ns == 0)
        return EXPIRY_NONE;

    self->used_ns = self->spent_ns + program_clock_read_ns(&self->clock);
    if (self->used_ns >= self->timeout_ns)
        return EXPIRY_TIMED_OUT;

    const struct launcher *launcher = self->clock.process->launcher;
    const int64_t real_ns = self->spent_ns + self->clock.last_read_ns - self->clock.start_ns;
    if (real_ns < self->limit_ns)
        return EXPIRY_NONE;
    return launcher->assumes_quiet_machine ? EXPIRY_TIMED_OUT : EXPIRY_CPU_STARVED;
}

void response_timer_stop(struct response_timer *self) {
    program_clock_close(&self->clock);
    *self = (struct response_timer){};
}
