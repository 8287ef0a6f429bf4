/* Describes the settings and commands shared by real systems and services. */
#include "systems/subject/report/sandbox_report.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"
#include "report/captions.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/run_record.h"
#include "report/sections.h"
#include "report/timeline.h"
#include "runtime/io/writer.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/power_loss.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/report/configuration_report.h"
#include "systems/subject/trace/system_state.h"

void sandbox_customize_phrases(struct report_phrases *phrases) {
    const char **meaning = phrases->setting;
    meaning[SETTING_SEED] = NULL;
    meaning[SETTING_CONFIG] = "The tester's own configuration files.";
    meaning[SETTING_HOP] = "The delay that the test bench added to each packet.";
    meaning[SETTING_MOVABLE_CLOCKS] = "The processes were traced, so that their clocks could jump.";
    meaning[SETTING_MOVABLE_ADDRESSES] = "The nodes were configured for addresses that can change.";
    meaning[SETTING_SWITCHOVER_FIRST] =
        "Whether the first node was asked to hand over leadership before the clients started.";

    phrases->setting_comment[SETTING_FAILOVER] =
        "This is the time allowed for a failover, not a measurement.";
    phrases->node_part = "the manager or server";
}

void sandbox_add_settings(struct document *document, const struct run_record *record) {
    const struct trace_header *header = &record->header;
    const struct system_setup *setup = system_setup(header);
    if (setup->system_version[0] != '\0')
        document_add(document, BLOCK_ROW, "system\t%s\t%s, and its version.", setup->system_version,
                     programs_are_service(&header->programs) ? "The store"
                                                             : "The software under test");
    if (setup->driver[0] != '\0')
        document_add(document, BLOCK_ROW,
                     "driver\t%s\tThe client library of the test bench's own clients.",
                     setup->driver);
    if (setup->driver_timeout_us > 0)
        document_add(document, BLOCK_ROW,
                     "driver timeout\t%s\tHow long these clients waited for a reply.",
                     summary_time(setup->driver_timeout_us).data);

    sections_add_setting_rows(document, header);
    configuration_add_tables(document, record);
}

/* The effect of each command, as a phrase that follows the node names. */
static const char *const effects[SYSTEM_COMMAND_NONE] = {
    [SYSTEM_COMMAND_CRASH_MANAGER] =
        "had only the manager killed, as with `kill -9`, while the other processes kept running",
    [SYSTEM_COMMAND_CRASH_SERVER] = "had only the server killed",
    [SYSTEM_COMMAND_STOP_MANAGER] = "had only the manager shut down gracefully",
    [SYSTEM_COMMAND_STOP_SERVER] = "had only the server shut down gracefully",
    [SYSTEM_COMMAND_PAUSE_MANAGER] = "had only the manager paused",
    [SYSTEM_COMMAND_PAUSE_SERVER] = "had only the server paused",
    [SYSTEM_COMMAND_CALL] = "received a request to run this action of the system's adapter",
    [SYSTEM_COMMAND_BLOCK] = "got a firewall rule that blocked these packets",
    [SYSTEM_COMMAND_UNBLOCK] = "had this firewall rule removed",
    [SYSTEM_COMMAND_UNRESOLVE] = "could no longer be found by host name",
    [SYSTEM_COMMAND_RESOLVE] = "could be found by host name again",
    [SYSTEM_COMMAND_READDRESS] = "had a new IP address assigned for the next start",
};

void sandbox_describe_command(const struct command *command, const struct command_context *context,
                              struct text *out) {
    const enum system_command_kind kind = system_command_kind(command);
    switch (kind) {
    case SYSTEM_COMMAND_READ:
        text_append(out, "The clients began to read back all acknowledged writes");
        break;
    case SYSTEM_COMMAND_SEARCH_LOG:
        text_append(out, "The logs were searched for a text");
        break;
    case SYSTEM_COMMAND_COMPARE:
    case SYSTEM_COMMAND_CHECK_MEMBERS:
        text_append(out, "A health check of the members began");
        break;
    case SYSTEM_COMMAND_RESET:
        caption_append_links(command, context->leader, out);
        text_append(out, ", any open TCP connection was reset at both ends");
        break;
    case SYSTEM_COMMAND_BLOCK:
    case SYSTEM_COMMAND_UNBLOCK:
    case SYSTEM_COMMAND_UNRESOLVE:
    case SYSTEM_COMMAND_RESOLVE:
    case SYSTEM_COMMAND_READDRESS:
        caption_append_effect(command->nodes, context->leader, effects[kind], out);
        break;
    case SYSTEM_COMMAND_NONE:
        text_append(out, "This had no effect");
        break;
    default:
        caption_append_effect(set_intersect(command->nodes, context->live), context->leader,
                              effects[kind], out);
    }
}

bool sandbox_record_event(struct run_record *record, const struct event *event) {
    if (system_event_kind(event) == SYSTEM_EVENT_POWER_LOSS) {
        struct text label = text_local(400);
        power_loss_describe_event(event, &label);
        timeline_add_mark(&record->timeline, event->t_us, MARK_NOTE, label.data);
    }

    /* If another node powered this one on, the start is not the effect of a `revive`. */
    return event->kind == EVENT_START && event->node < NODES_MAX &&
           system_state(&record->state)->node[event->node].is_powered_on_by_peer;
}

static void write_client(const struct system_setup *setup, struct writer *out) {
    writer_begin(out, "client", '{');
    writer_put(out, "custom", setup->has_custom_client);
    writer_put(out, "name", setup->driver[0] != '\0' ? setup->driver : NULL);
    writer_measured(out, "timeout_us",
                    setup->driver_timeout_us > 0 ? setup->driver_timeout_us : SUMMARY_UNMEASURED);
    writer_end(out);
}

void sandbox_write_setup(const struct finished_run *run, struct writer *out) {
    const struct system_setup *setup = system_setup(run->header);
    writer_put(out, "system", setup->system_version);
    writer_put(out, "timeouts", setup->timeouts);
    if (setup->has_clients)
        write_client(setup, out);
    configuration_write_json(run, out);
}
