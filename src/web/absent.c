/* What a page does not have: threads, real systems, log files.  Whoever asks learns where it is. */
#include "web/page.h"

#pragma clang diagnostic ignored "-Wunused-parameter"

const struct builtin systems[] = { { NULL, NULL, NULL, 0, NULL } };
const int system_count = 0;

static enum err refuse(const char *what, struct err_info *info) {
    return err_say(info, ERR_USAGE, "a page has no %s; " PAGE_ADVICE, what);
}

enum err engine_threads_open(const struct trace_header *header, struct engine **out,
                             struct err_info *info) {
    return refuse("threads", info);
}

bool systems_meant(const struct programs *programs) {
    return programs->state[0] != '\0';
}

enum err systems_complete(struct settings *settings, bool *has_clients, struct err_info *info) {
    return refuse("real systems", info);
}

enum err engine_follow_open(const struct options *line, struct trace_header *header,
                            struct engine **out, struct err_info *info) {
    return refuse("log files", info);
}

enum err logs_read(struct log_reader **out, const char *rules, const char *const *paths, int count,
                   struct err_info *info) {
    *out = NULL;
    return refuse("log files", info);
}

/* ---- what is closed without having been open, and what follows an opening ------------------- */

void errand_close(struct errand *self) {}
void log_reader_close(struct log_reader *self) {}
void log_recording_close(struct log_recording *self) {}
void account_close(struct account *self) {}

/* clang-format off */
struct errand *errand_open(uint8_t node, const char *command,
                           struct err_info *info) { UNREACHABLE(); }
int errand_status(struct errand *self) { UNREACHABLE(); }
void errand_output(const struct errand *self, struct text *path) { UNREACHABLE(); }
enum err log_reader_path(struct log_reader *self, const char *path,
                         struct err_info *info) { UNREACHABLE(); }
enum err log_reader_descriptor(struct log_reader *self, const char *path, int fd, const char *head,
                               size_t head_bytes, struct err_info *info) { UNREACHABLE(); }
enum err log_reader_check(const struct log_reader *self, struct err_info *info) { UNREACHABLE(); }
const struct facts *log_reader_facts(struct log_reader *self) { UNREACHABLE(); }
enum err account_open(struct account *self, const struct facts *facts,
                      const struct account_options *options,
                      struct err_info *info) { UNREACHABLE(); }
enum err log_recording_open(struct log_recording *self,
                            const struct account *account) { UNREACHABLE(); }
bool log_recording_next(struct log_recording *self, struct event *out) { UNREACHABLE(); }
/* clang-format on */
