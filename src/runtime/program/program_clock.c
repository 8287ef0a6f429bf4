/* Measures a program's time, excluding CPU starvation.
 *
 * Starvation is measured in two ways, and the larger value is used.  The kernel's accounting is
 * exact for every thread, but misses processes that live only between two readings (as in a shell
 * script) and time stolen by a hypervisor.  Sampling whether the program is runnable catches those,
 * but sees only the first thread of each process.
 */
#include "runtime/program/program_clock.h"

#include "core/base/time.h"
#include "runtime/program/process.h"
#include "runtime/threads/cpu_meter.h"
#include "runtime/threads/sys.h"

void program_clock_restart(struct program_clock *self, const struct process *process) {
    program_clock_close(self);
    self->process = process;
    cpu_meter_open_process(&self->meter, process->pid);
    (void)process_is_busy(process, &self->last_cpu_ns);
    self->start_ns = sys_real_ns();
    self->last_read_ns = self->start_ns;
}

int64_t program_clock_read_ns(struct program_clock *self) {
    const int64_t read_before_ns = self->last_read_ns, used_before_ns = self->last_cpu_ns;
    self->last_read_ns = sys_real_ns();
    const bool is_runnable = process_is_busy(self->process, &self->last_cpu_ns);
    const int64_t elapsed_ns = self->last_read_ns - read_before_ns;
    const int64_t ran_ns = time_min(time_max(self->last_cpu_ns - used_before_ns, 0), elapsed_ns);

    self->ran_ns += ran_ns;
    self->waited_ns += cpu_meter_read_wait_ns(&self->meter);
    if (is_runnable)
        self->runnable_ns += elapsed_ns - ran_ns;

    /* Never less than the CPU time: threads that only wait for each other are not starved. */
    const int64_t excluded_ns = time_max(self->waited_ns, self->runnable_ns);
    return time_max(self->last_read_ns - self->start_ns - excluded_ns, self->ran_ns);
}

void program_clock_close(struct program_clock *self) {
    cpu_meter_close(&self->meter);
    *self = (struct program_clock){ .process = NULL };
}
