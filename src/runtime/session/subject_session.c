/* Selects the subject of a run, and rejects features that it does not support. */
#include "runtime/session/subject_session.h"

#include <stddef.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"

static bool matches_settings(const struct subject *subject, const struct settings *settings) {
    const struct subject_session *session = subject_session_of(subject);
    if (session->matches != NULL)
        return session->matches(settings);

    return text_equal(settings->programs.command, subject->name);
}

const struct subject *subject_select(const struct settings *settings) {
    const struct subject *selected = subjects_all()[0];
    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        if (matches_settings(*each, settings))
            selected = *each;
    }

    return selected;
}

enum err subject_reject_simulation(const struct subject *subject, struct err_info *info) {
    if (!subject->runs_in_real_time)
        return err_describe(info, ERR_USAGE, "`%s` cannot be simulated", subject->name);

    return err_describe(info, ERR_USAGE,
                        "a real system runs only in real time: in the dashboard, `run`, "
                        "`survey` and `test`");
}

enum err log_dir_open(struct log_dir logs, const char *run, struct trace_header *header,
                      struct err_info *info) {
    const struct subject_session *subject = subject_session_of(header->subject);
    if (logs.path == NULL)
        return ERR_NONE;
    if (subject->open_logs == NULL)
        return err_describe(info, ERR_USAGE,
                            "only real systems have logs (ringleader list systems)");

    return subject->open_logs(logs, run, header, info);
}
