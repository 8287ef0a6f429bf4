/* The shape of a real system's cluster: how many nodes it has, of which kinds, and whether several
 * of them lead.  The settings and the head of the system's file decide it together. */
#pragma once

#include "core/base/error.h"
#include "core/scenario/setting.h"
#include "systems/subject/session/system_file.h"

/* Fills in `nodes`, `kinds` and `leaders` where *settings does not give them, and checks that the
 * file supports them.  A file without a head supports all.  ERR_USAGE; *blamed is then the setting
 * whose line is at fault, or else left as it is. */
enum err cluster_shape_complete(const struct system_file *file, struct settings *settings,
                                enum setting *blamed, struct err_info *info);
