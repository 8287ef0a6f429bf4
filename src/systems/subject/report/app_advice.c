/* Formats observations and advice.  Advice implies a cause, so it requires stronger evidence than
 * an observation. */
#include "systems/subject/report/app_advice.h"

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/kinds.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/system_setup.h"

#define COINCIDES_US (2 * US_PER_S)

static struct node_set proxies_of(const struct trace_header *header) {
    return header->programs.kinds.declared[KIND_PROXY];
}

void app_advice_append_observation(const struct app_connection_history *history,
                                   const struct trace_header *header, int64_t resumed_us,
                                   struct text *out) {
    /* Past and present tense. */
    static const char *const phrases[CONNECTION_NONE][2] = {
        [CONNECTION_PROXY_KEEPS] = { "The proxy kept it connected to",
                                     "The proxy keeps it connected to" },
        [CONNECTION_BLOCKED] = { "It waited on its connection to",
                                 "It is still waiting on its connection to" },
        [CONNECTION_IN_USE] = { "It kept sending requests to", "It keeps sending requests to" },
        [CONNECTION_RETRIES] = { "It kept reconnecting to", "It keeps reconnecting to" },
        [CONNECTION_IDLE] = { "It kept an idle connection to", "It keeps an idle connection to" },
        [CONNECTION_ALSO_RETRIES] = { "It reached another node, but also kept connecting to",
                                      "It reaches another node, but also keeps connecting to" },
    };
    const enum connection_symptom symptom = app_connections_main_symptom(history);
    if (symptom == CONNECTION_NONE)
        return;

    const struct app_finding *finding = &history->finding[symptom];
    const bool dominates = app_connections_symptom_dominates(history, symptom);
    const bool is_ongoing =
        resumed_us == TIME_NEVER && dominates && (history->current_symptoms >> symptom & 1) != 0;
    text_appendf(out, "%s %s", phrases[symptom][is_ongoing], node_name(finding->node));
    if (finding->is_old_primary)
        text_append(out, ", the old primary");
    else if (set_has(proxies_of(header), finding->node))
        text_append(out, ", the proxy");
    else if (symptom != CONNECTION_BLOCKED)
        text_append(out, is_ongoing ? ", which does not respond" : ", which did not respond");

    if (dominates && symptom == CONNECTION_RETRIES && finding->is_silent &&
        !history->has_one_address && set_equal(history->contacted, set_of(finding->node)))
        text_append(out,
                    is_ongoing ? ", and has tried no other node" : ", and tried no other node");
    if (!dominates)
        text_appendf(out, ", but only for %s", summary_time(finding->duration_us).data);
    if (symptom == CONNECTION_IDLE && history->idle_closed_us > 0 && resumed_us != TIME_NEVER &&
        resumed_us > history->idle_closed_us - COINCIDES_US &&
        resumed_us < history->idle_closed_us + COINCIDES_US)
        text_append(out, ", and was served again when that connection was closed");
    text_append_char(out, '.');

    if (history->intermediary[0] != '\0')
        text_appendf(out, " Its requests may go through `%s`.", history->intermediary);
}

static void append_advice(const char *advice, struct text *out) {
    if (advice[0] != '\0')
        text_appendf(out, "%s\n", advice);
}

/* Adds advice for an application that sticks to a node that cannot serve it. */
static void append_for_wrong_node(const struct app_connection_history *history,
                                  enum connection_symptom symptom, const struct system_setup *setup,
                                  struct text *out) {
    const struct app_finding *finding = &history->finding[symptom];
    const char *advice = finding->is_old_primary ? setup->advice[ADVICE_APP_OLD_PRIMARY] : "";
    const char *if_silent = finding->is_silent ? setup->advice[ADVICE_APP_SILENT_NODE] : "";

    /* An application that has contacted other addresses knows them, but does not move on. */
    if (advice[0] == '\0' || (if_silent[0] != '\0' && !history->has_one_address))
        advice = if_silent;

    append_advice(advice, out);
    if (history->has_one_address && (advice[0] != '\0' || finding->is_silent))
        append_advice(setup->advice[ADVICE_APP_ONE_ADDRESS], out);
}

void app_advice_append(const struct app_connection_history *history,
                       const struct trace_header *header, struct text *out) {
    const struct system_setup *setup = system_setup(header);
    const enum connection_symptom symptom = app_connections_main_symptom(history);
    if (symptom == CONNECTION_NONE || !app_connections_symptom_dominates(history, symptom))
        return;

    if (symptom == CONNECTION_PROXY_KEEPS)
        append_advice(setup->advice[ADVICE_PROXY_SESSIONS], out);

    /* Behind a pooler, the observed connections are the pooler's, which driver settings do not
     * affect. */
    if (history->intermediary[0] != '\0')
        return;

    if (symptom == CONNECTION_BLOCKED)
        append_advice(setup->advice[ADVICE_APP_BLOCKED], out);
    else if ((symptom == CONNECTION_IN_USE || symptom == CONNECTION_RETRIES) &&
             !set_has(proxies_of(header), history->finding[symptom].node))
        append_for_wrong_node(history, symptom, setup, out);
}
