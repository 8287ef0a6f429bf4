#include "systems/outside.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "systems/sandbox.h"

static void add_variable(struct text *out, const char *name, const char *value) {
    if (value[0] == '\0') return;
    text_addf(out, "%s=", name);
    text_add(out, value);
    text_add_char(out, '\0');
}

void outside_variables(const struct host *host, const struct system_config *config,
                       const char *shared, uint8_t id, struct text *out) {
    const struct node_set all = set_all(host->header.elect.nodes);
    char address[24];
    snprintf(address, sizeof address, SANDBOX_NETWORK "%d", id + 1);
    add_variable(out, "NODE", node_name(id));
    add_variable(out, "NODES", short_set(all).at);
    add_variable(out, "PEERS", short_set(set_without(all, id)).at);
    add_variable(out, "IP", address);
    add_variable(out, "NUMBER", address + strlen(SANDBOX_NETWORK));
    add_variable(out, "SHARED_DIR", shared);
    add_variable(out, "RINGLEADER_LOGS", host->header.log_folder);
    add_variable(out, "TIMEOUTS", host->header.programs.timeouts);
    add_variable(out, "PATH", config->path);
    add_variable(out, "TMPDIR", "/run");
    add_variable(out, "PYTHONUNBUFFERED", "1");
    add_variable(out, "no_proxy", "*");
    add_variable(out, "NO_PROXY", "*");
    add_variable(out, "RINGLEADER_DIR", host->launcher->folder);
#define X(job) add_variable(out, MEMBER_VARIABLE(job), config->command[JOB_##job]);
    MEMBER_JOBS(X)
#undef X
}

enum err outside_keep_logs(struct host *host, struct err_info *info) {
    const char *folder = host->header.log_folder;
    for (uint8_t id = 0; folder[0] != '\0' && id < host->header.elect.nodes; id++) {
        char path[sizeof host->header.log_folder + 16];
        snprintf(path, sizeof path, "%s/%s.log", folder, node_name(id));
        FILE *file = fopen(path, "ae"); /* with the rights of any file that a person asks for */
        if (file == NULL || fclose(file) != 0 ||
            !process_keep_log(&host->node[id].process, host->launcher, path))
            return err_say(info, ERR_WRITE, "cannot write %s: %s", path, strerror(errno));
    }
    return ERR_NONE;
}

void outside_note_time(struct host *host, int64_t *zero_us) {
    enum { SLIP_US = 100000 };
    struct command note = { .kind = COMMAND_NOTE };
    struct text text = text_in(note.note, sizeof note.note);
    const int64_t day_us = sys_day_us(), moved_us = day_us - host->sim.ring.now_us - *zero_us;
    if (host->header.log_folder[0] == '\0' || (moved_us > -SLIP_US && moved_us < SLIP_US)) return;
    *zero_us += moved_us;
    text_add(&text, "the time is ");
    calendar_add_date(&text, day_us, true);
    text_add_char(&text, 'T');
    calendar_add_time(&text, day_us, 3);
    text_add_char(&text, 'Z');
    ring_command(&host->sim.ring, &note);
}
