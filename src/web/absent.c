/* What a page does not have: threads, real systems, log files.  Whoever asks learns where it is. */
#include "web/page.h"

#pragma clang diagnostic ignored "-Wunused-parameter"

const struct builtin systems[] = { { NULL, NULL, NULL, 0, NULL } };
const int system_count = 0;

static enum err refuse(const char *what, struct err_info *info) {
    return err_say(info, ERR_USAGE, "a page has no %s; " PAGE_ADVICE, what);
}

enum err threads_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info) {
    return refuse("threads", info);
}

enum err live_open(const struct trace_header *header, const char *command,
                   struct launcher *launcher, struct cluster **out, struct err_info *info) {
    return refuse("threads", info);
}

bool systems_meant(const struct programs *programs) {
    return programs->state[0] != '\0';
}

enum err systems_complete(struct settings *settings, bool *has_clients, struct err_info *info) {
    return refuse("real systems", info);
}

enum err follow_open(struct engine *engine, const struct options *line,
                     struct trace_header *header) {
    return refuse("log files", &engine->info);
}

enum err logs_read(struct log_reader **out, const char *rules, const char *const *paths, int count,
                   struct err_info *info) {
    *out = NULL;
    return refuse("log files", info);
}

/* ---- what is closed without having been open, and what follows an opening ------------------- */

void exec_job_close(struct exec_job *self) {}
void log_reader_close(struct log_reader *self) {}
void log_recording_close(struct log_recording *self) {}
void account_close(struct account *self) {}

/* clang-format off */
struct exec_job *exec_job_open(uint8_t node, const char *command,
                           struct err_info *info) { UNREACHABLE(); }
int exec_job_status(struct exec_job *self) { UNREACHABLE(); }
void exec_job_output(const struct exec_job *self, struct text *path) { UNREACHABLE(); }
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
enum err systems_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info) { UNREACHABLE(); }
void follow_close(struct follow *self) { UNREACHABLE(); }
enum engine_answer follow_next(struct engine *engine, struct event *out) { UNREACHABLE(); }
int64_t follow_now_us(const struct follow *self) { UNREACHABLE(); }
bool follow_renew(struct engine *engine, struct trace_header *header) { UNREACHABLE(); }
bool follow_say(const struct follow *self, uint8_t member, struct text *out) { UNREACHABLE(); }
void cluster_close(struct cluster *self) { UNREACHABLE(); }
enum cluster_answer cluster_take(struct cluster *self, int64_t until_us,
                                 struct event *out) { UNREACHABLE(); }
bool cluster_wait(struct cluster *self, int64_t until_us) { UNREACHABLE(); }
bool cluster_has_own_clocks(struct cluster *self) { UNREACHABLE(); }
int64_t cluster_now_us(struct cluster *self) { UNREACHABLE(); }
void cluster_submit(struct cluster *self, const struct command *commands,
                    int count) { UNREACHABLE(); }
void cluster_pause(struct cluster *self, bool paused) { UNREACHABLE(); }
void cluster_speed(struct cluster *self, uint32_t permille, int64_t change_us,
                   uint32_t then) { UNREACHABLE(); }
void cluster_run_for(struct cluster *self, int64_t us) { UNREACHABLE(); }
void cluster_rest(struct cluster *self) { UNREACHABLE(); }
void cluster_stop(struct cluster *self) { UNREACHABLE(); }
/* clang-format on */
