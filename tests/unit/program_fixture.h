/* Helpers for running nodes that are short shell scripts. */
#pragma once

#include <signal.h>

#include "core/base/error.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "runtime/program/launcher.h"
#include "runtime/session/subject_program.h"

#include "unit/test.h"

/* `send DEST TYPE [MORE]` writes a message.  `has TEXT` searches the last line that was read. */
#define SHELL                                                                                      \
    "send() { echo '{\"dest\":\"'$1'\",\"body\":{\"type\":\"'$2'\"'\"${3:+,$3}}}\"; }\n"           \
    "has() { case $line in *\"$1\"*) ;; *) false ;; esac; }\n"

static struct launcher launcher;
static bool launcher_is_open;
static struct err_info info;

static inline struct launcher *the_launcher(void) {
    if (!launcher_is_open)
        assert_int_equal(launcher_open(&launcher, "/tmp", &info), ERR_NONE);
    launcher_is_open = true;
    signal(SIGPIPE, SIG_IGN);
    return &launcher;
}

static inline void close_launcher(void) {
    if (launcher_is_open)
        assert_true(launcher_close(&launcher));
    launcher_is_open = false;
}

static inline struct trace_header header_of_programs(uint8_t nodes, int64_t hop_us, uint64_t seed) {
    const struct timers requested = { .hop_us = hop_us, .drift_ppm = DRIFT_PPM_DEFAULT };
    struct trace_header header = { .seed = seed, .ring = { 0, 1, 2, 3 } };
    elect_set_ring(&header.cluster, header.ring, nodes);
    header.subject = &subject_program;
    header.cluster.timers = timers_derive(nodes, QUORUM_NONE, &requested);
    return header;
}
