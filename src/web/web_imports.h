/* The interface to the web page: functions imported from src/web/browser/system.js. */
#pragma once

#include <stddef.h>

#include "runtime/io/writer.h"
#include "tui/model/dashboard.h"

/* Appended to messages about features that the browser version does not have. */
#define NATIVE_BUILD_ADVICE "for that, get ringleader's source and type `make run`"

#ifdef __wasm__
#define JS_IMPORT(name) __attribute__((import_module("page"), import_name(name)))
#else
#define JS_IMPORT(name)
#endif

/* Waits up to `ms` (-1: no limit) for a key.  The stack is unwound meanwhile (--asyncify in
 * web.mk), so no caller may be reached through a function pointer. */
JS_IMPORT("wait") void page_wait(int ms);
/* Reads the NUL-terminated name of the next key, which is a result of key_code_name() or "Click".
 * Returns false if no key is queued. */
JS_IMPORT("key") bool page_key(char *name, size_t bytes, int *row, int *col);
/* Gets the size of the screen, in cells. */
JS_IMPORT("size") void page_size(int *rows, int *cols);
/* Queries a user preference: "light", "contrast", "forced" (colours), "reducedMotion" (reduced
 * motion) or "touch". */
JS_IMPORT("prefers") bool page_prefers(const char *preference, size_t length);
/* Returns true if the page has displayed the last frame, so that it can accept another. */
JS_IMPORT("ready") bool page_is_ready(void);
/* Sends a frame (one rendered screen, as JSON); see frame_write() in web_display.c. */
JS_IMPORT("frame") void page_frame(const char *json, size_t length);

/* ---- parts of a frame (web_controls.c) ---- */

/* Writes these members of a frame, in which a KEY is a name from key_code_name():
 *     "buttons"  four [KEY, LABEL, IS_ENABLED], in fixed positions by function
 *     "requested"    the index of the button that a lesson waits for, or -1
 *     "quiz"     the buttons are the choices of a question
 *     "course"   the KEY that opens the course, or ""
 *     "started"    a lesson of the course has been completed
 *     "more"     all useful keys, as [[KEY...], LABEL, HELP, IS_LOCAL], where IS_LOCAL
 *                means that the key belongs to an open view or dialog */
void buttons_write(struct dashboard *d, struct writer *json);

/* Writes the frame's "announcements" member: sentences about the current state.  A screen reader
 * announces each new sentence, so none may change merely because time passes.  The description of
 * the dashboard's top page is updated only after a key press. */
void screen_reader_write(const struct dashboard *d, bool was_key_pressed, struct writer *json);
