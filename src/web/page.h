/* Where the program ends and the page begins: functions of src/web/browser/system.js. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "runtime/io/writer.h"
#include "tui/model/dashboard.h"

/* Ends a sentence about what a page cannot do. */
#define NATIVE_BUILD_ADVICE "for that, get ringleader's source and type `make run`"

#ifdef __wasm__
#define JS_IMPORT(name) __attribute__((import_module("page"), import_name(name)))
#else
#define JS_IMPORT(name)
#endif

/* Returns when a key is there, or after so long; -1: for ever.  Meanwhile the program is unwound
 * (--asyncify in web.mk), so no caller of this may be reached through a pointer. */
JS_IMPORT("wait") void page_wait(int ms);
/* Takes the next key: its name (code_names, or "Click"), with a NUL.  False: none is there. */
JS_IMPORT("key") bool page_key(char *name, size_t bytes, int *row, int *col);
/* Gives the size of the screen, in cells. */
JS_IMPORT("size") void page_size(int *rows, int *cols);
/* what: "light", "contrast", "forced" (colours), "calm" (reduced motion) or "touch". */
JS_IMPORT("prefers") bool page_prefers(const char *preference, size_t length);
/* Has the page shown the last frame? */
JS_IMPORT("ready") bool page_is_ready(void);
/* json: see frame_write() in web_display.c. */
JS_IMPORT("frame") void page_frame(const char *json, size_t length);

/* ---- parts of a frame (web_controls.c) */

/* "buttons": always four [KEY, WORD, USEFUL], each kind of thing in a place of its own;
 * "asked": the place of the button that a lesson waits for, or -1;
 * "quiz": the buttons are the answers to a question;
 * "course": the KEY for it, or "" while there is none;
 * "begun": a lesson of the course is done;
 * "more": all that is of use now, [[KEY...], WORD, HELP, OWN], where OWN says that the key belongs
 * to a view or dialog that the user has opened.  A KEY is a name of code_name(). */
void buttons_write(struct dashboard *d, struct writer *json);

/* "says": sentences about the current state.  A screen reader speaks the new ones, so none of them
 * changes with time alone.  The description of the page is renewed only if `was_key_pressed` says
 * that a key was pressed since the last frame. */
void screen_reader_write(const struct dashboard *d, bool was_key_pressed, struct writer *json);
