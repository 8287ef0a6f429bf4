/* The parts of an account that need the log lines themselves, and so are not in that of a trace.
 * Each function requires that the chronicle has its analysis. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/duration_range.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/report/account.h"

struct wording;

/* Appends how a lead ended, if a line says more than its kind of ending does: "lost contact with
 * the majority".  Returns false, and appends nothing, if none does. */
bool evidence_ending(struct wording *self, size_t lead);
/* Returns the words for how a lead began.  `analysis` may be NULL. */
const char *evidence_beginning(const struct analysis *analysis, size_t lead);
/* Files a sentence of the finding on the last node that read its own name in the lock, if any. */
void evidence_lock_holder(struct wording *self, uint8_t except);
/* Appends " (see FILE:LINE)" for the end of a lead, or for the beginning of its partition. */
void evidence_cite(struct wording *self, size_t lead, bool partition);
/* Files a sentence of the finding on a possible cause of the first incident, if there is one.  That
 * is a warning shortly before it, or else a recent failure of a node other than the leader. */
void evidence_precursor(struct wording *self, size_t lead);
/* Files a sentence of the finding on the last election, if the logs end without its outcome. */
void evidence_last_attempt(struct wording *self);

/* For logs in which no leader is known: files the last line that shows that there was one. */
void evidence_some_leader(struct wording *self);
/* Files what the logs of this system in particular cannot tell, and which settings were assumed. */
void evidence_unknowns(struct wording *self);
/* Files what else the logs contain, what could not be read, and how much was. */
void evidence_notes(struct wording *self);

/* Returns the line in which a leader stepped down for want of contact, or NULL. */
const struct entry *evidence_step_down(const struct analysis *analysis, size_t lead);
/* Appends where a series of lines is: " (a.log:7; 3 lines until 10:00:12)". */
void evidence_series(struct wording *self, const struct entry *line, uint64_t times,
                     struct span during);
/* Appends where a line is: "a.log:7". */
void evidence_place(struct wording *self, const struct entry *line);

/* How long a node had no leader; without an upper bound if no line shows the end. */
struct duration_range evidence_wait_length(const struct wait *wait);
/* Files a time in which one node had no leader as a finding. */
void evidence_tell_wait(struct wording *self, const struct wait *wait);
/* Files the last such time, too, if no line shows its end and it is not the one that was `told`. */
void evidence_tell_last_wait(struct wording *self, const struct wait *told);
/* Files the cells of one of analysis->waits. */
void evidence_file_wait(struct wording *self, size_t item, struct account_texts *cells);

/* Returns how often the last leader has logged its win in the same words, at different times. */
uint64_t evidence_repeated_wins(const struct analysis *analysis);

/* Files as a finding that a leader heard a second one, if one did. */
void evidence_rival(struct wording *self);
/* Files as a finding that a node gave up a lead which no other line shows, if one did. */
void evidence_unplaced_step_down(struct wording *self);

/* Of logs without a leader: files whom each of several replicas tried to follow. */
void evidence_all_seek(struct wording *self);
