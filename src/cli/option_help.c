/* Completes the help of options and settings with their defaults. */
#include "cli/option_help.h"

#include <string.h>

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
#include "runtime/session/setup.h"

/* ---- settings ---- */

/* Adds the value of a setting, without its name. */
static void add_value(const struct settings *settings, enum setting setting, struct text *out) {
    struct text line = text_local(100);
    setting_print(settings, setting, &line);
    text_add(out, line.data + strlen(setting_word(setting)) + 1);
}

/* Does the command give this setting a default of its own?  Then it is in *own. */
static bool has_own_default(const struct subcommand *command, enum setting setting,
                            struct settings *own) {
    settings_init(own);
    if (command->own_defaults != NULL)
        command->own_defaults(own);
    return settings_have(own, setting);
}

static void add_hop_default(const struct settings *usual, struct text *out) {
    const struct timers timers = timers_derive(usual->nodes, usual->quorum, &usual->timers);
    text_addf(out, " %s; for programs %s; in the dashboard slow enough to watch",
              short_duration(timers.hop_us).data, short_duration(PROGRAM_HOP_US).data);
}

/* Adds what follows the word "default" for a setting, unless it has none.  `command` may be NULL.
 */
static void add_usual_default(const struct subcommand *command, enum setting setting,
                              struct text *out) {
    struct settings usual;
    settings_init(&usual);

    switch (setting) {
    case SETTING_NODES:
        /* A command that takes no --quorum does not run the built-in election. */
        if (command == NULL || (command->settings & SETTING_BIT(QUORUM)) != 0)
            text_addf(out, " %d", usual.nodes);
        break;
    case SETTING_SEED:
        text_add(out, ": a random one");
        break;
    case SETTING_HOP:
        add_hop_default(&usual, out);
        break;
    case SETTING_HEARTBEAT:
    case SETTING_LEASE:
    case SETTING_VOTE_TIMEOUT:
    case SETTING_PRE_VOTE_INTERVAL:
    case SETTING_HOP_TIMEOUT:
        text_add(out, ": derived from the other timers");
        break;
    case SETTING_NAMES:
        text_addf(out, ": the letters from %s on", node_name(0));
        break;
    case SETTING_OVERLAP:
        text_addf(out, ": %d hops, at least %s", OVERLAP_HOPS, short_duration(OVERLAP_MIN_US).data);
        break;
    case SETTING_QUORUM:
    case SETTING_DRIFT:
    case SETTING_ENGINE:
        text_add_char(out, ' ');
        add_value(&usual, setting, out);
        break;
    default:
        break;
    }
}

static void add_setting_default(const struct subcommand *command, enum setting setting,
                                struct text *out) {
    struct text said = text_local(OPTION_HELP_BYTES);
    struct settings own;

    const bool has_own = command != NULL && has_own_default(command, setting, &own);
    if (!has_own) {
        add_usual_default(command, setting, &said);
    } else if (setting < SETTING_OWN) {
        text_add_char(&said, ' ');
        add_value(&own, setting, &said);
    }

    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        const struct subject_settings *part = subject_settings_of(*each);
        if (part->add_default != NULL)
            part->add_default(setting, has_own, &said);
    }

    for (int i = 0; command == NULL && command_set.list[i] != NULL; i++) {
        if (!has_own_default(command_set.list[i], setting, &own))
            continue;

        text_addf(&said, "%s in %s ", said.length > 0 ? ";" : "", command_set.list[i]->name);
        add_value(&own, setting, &said);
    }

    if (said.length > 0)
        text_addf(out, " (default%s)", said.data);
}

/* ---- options ---- */

void option_help_add(const struct subcommand *command, const struct option_row *row,
                     struct text *out) {
    if (row->help == NULL)
        option_row_join_words(row, out);
    else
        text_add(out, row->help);

    if (row->type == TAKES_SETTING)
        add_setting_default(command, (enum setting)row->min, out);
    else if (row->preset != NULL && row->program_preset != NULL)
        text_addf(out, " (default %s; for programs %s)", row->preset, row->program_preset);
    else if (row->preset != NULL)
        text_addf(out, " (default %s)", row->preset);
}
