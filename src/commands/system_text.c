/* What the general commands print only for real systems. */
#include "base/text.h"
#include "commands/reference.h"
#include "commands/report.h"
#include "io/builtin.h"
#include "io/manual.h"
#include "io/print.h"
#include "io/writer.h"
#include "run/systems.h"
#include "trace/writes.h"

void report_writes(struct writer *out, const struct outcome *outcome, bool on_terminal) {
    const struct write_cost cost = writes_cost(&outcome->writes, 0, outcome->t_us);
    if (outcome->writes.confirmed > 0) {
        struct text writes = text_local(600);
        writes_say(&outcome->writes, &writes);
        writer_text(out, on_terminal ? "\n      writes: %s\n      " : "; writes: %s; ", writes.at);
        if (cost.pause_us == 0) writer_text(out, "longest outage 0");
        else
            writer_text(out, "longest outage %s (no durable write)",
                        short_seconds(cost.pause_us).at);
    }
    if (!outcome->header.has_clients) return;
    writer_begin(out, "writes", '{');
    writer_put(out, "confirmed", outcome->writes.confirmed);
    writer_put(out, "gone", outcome->writes.gone);
    writer_put(out, "outage_us", cost.pause_us);
    writer_put(out, "outage_from_us", cost.pause_from_us);
    writer_put(out, "two_writers_us", cost.two_us);
    writer_end(out);
}

void list_systems(struct manual *out) {
    for (const struct builtin *row = systems; row->name != NULL; row++) {
        struct text version = text_local(300), install = text_local(300);
        systems_describe(row->name, &version, &install);
        print(out->out, "%-15s %s\n   version: %s\n   install: %s\n", row->name, row->title,
              version.at, install.at);
    }
}
