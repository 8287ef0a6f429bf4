/* Appends the defaults to the help of options and settings. */
#include "cli/option_help.h"

#include "cli/option_row.h"
#include "cli/subcommands.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/checker/program_checker.h"
#include "core/scenario/setting.h"
#include "core/scenario/subject_settings.h"
#include "core/trace/subject.h"
#include "runtime/session/run_header.h"

/* ---- settings ---- */

/* Returns true if `command` overrides the setting's default.  The value is stored in *overrides. */
static bool has_default_override(const struct subcommand *command, enum setting setting,
                                 struct settings *overrides) {
    settings_init(overrides);
    if (command->override_defaults != NULL)
        command->override_defaults(overrides);
    return settings_have(overrides, setting);
}

static void append_hop_default(const struct settings *defaults, struct text *out) {
    const struct timers timers =
        timers_derive(defaults->nodes, defaults->quorum, &defaults->timers);
    text_appendf(out, " %s; for programs %s; in the dashboard slow enough to watch",
                 short_duration(timers.hop_us).data, short_duration(PROGRAM_HOP_US).data);
}

/* Appends the text after the word "default", if the setting has one.  `command` may be NULL. */
static void append_general_default(const struct subcommand *command, enum setting setting,
                                   struct text *out) {
    struct settings defaults;
    settings_init(&defaults);

    switch (setting) {
    case SETTING_NODES:
        /* A command that takes no --quorum does not run the built-in election. */
        if (command == NULL || (command->settings & SETTING_BIT(QUORUM)) != 0)
            text_appendf(out, " %d", defaults.nodes);
        break;
    case SETTING_SEED:
        text_append(out, ": random");
        break;
    case SETTING_HOP:
        append_hop_default(&defaults, out);
        break;
    case SETTING_HEARTBEAT:
    case SETTING_LEASE:
    case SETTING_VOTE_TIMEOUT:
    case SETTING_PRE_VOTE_INTERVAL:
    case SETTING_HOP_TIMEOUT:
        text_append(out, ": derived from the other timers");
        break;
    case SETTING_NAMES:
        text_appendf(out, ": the letters from %s on", node_name(0));
        break;
    case SETTING_OVERLAP:
        text_appendf(out, ": %d hops, at least %s", OVERLAP_HOPS,
                     short_duration(OVERLAP_MIN_US).data);
        break;
    case SETTING_QUORUM:
    case SETTING_DRIFT:
    case SETTING_ENGINE:
        text_append_char(out, ' ');
        setting_describe_value(&defaults, setting, out);
        break;
    default:
        break;
    }
}

static void append_setting_default(const struct subcommand *command, enum setting setting,
                                   struct text *out) {
    struct text text = text_local(OPTION_HELP_BYTES);
    struct settings overrides;

    const bool has_override = command != NULL && has_default_override(command, setting, &overrides);
    if (!has_override) {
        append_general_default(command, setting, &text);
    } else if (setting < SETTING_CUSTOM) {
        text_append_char(&text, ' ');
        setting_describe_value(&overrides, setting, &text);
    }

    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        const struct subject_settings *part = subject_settings_of(*each);
        if (part->append_default != NULL)
            part->append_default(setting, has_override, &text);
    }

    for (int i = 0; command == NULL && command_set.list[i] != NULL; i++) {
        if (!has_default_override(command_set.list[i], setting, &overrides))
            continue;

        text_appendf(&text, "%s in %s ", text.length > 0 ? ";" : "", command_set.list[i]->name);
        setting_describe_value(&overrides, setting, &text);
    }

    if (text.length > 0)
        text_appendf(out, " (default%s)", text.data);
}

/* ---- options ---- */

void option_help_append(const struct subcommand *command, const struct option_row *row,
                        struct text *out) {
    if (row->help == NULL)
        option_row_append_choices(row, out);
    else
        text_append(out, row->help);

    if (row->type == TAKES_SETTING)
        append_setting_default(command, (enum setting)row->min, out);
    else if (row->default_value != NULL && row->program_default != NULL)
        text_appendf(out, " (default %s; for programs %s)", row->default_value,
                     row->program_default);
    else if (row->default_value != NULL)
        text_appendf(out, " (default %s)", row->default_value);
}
