/* Where the program ends and the page begins: functions of src/web/browser/system.js. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "runtime/io/writer.h"
#include "tui/model/dashboard.h"

/* Ends a sentence about what a page cannot do. */
#define PAGE_ADVICE "for that, get ringleader's source and type `make run`"

#ifdef __wasm__
#define OF_PAGE(name) __attribute__((import_module("page"), import_name(name)))
#else
#define OF_PAGE(name)
#endif

/* Returns when a key is there, or after so long; -1: for ever.  Meanwhile the program is unwound
 * (--asyncify in web.mk), so no caller of this may be reached through a pointer. */
OF_PAGE("wait") void page_wait(int ms);
/* Takes the next key: its name (code_names, or "Click"), with a NUL.  False: none is there. */
OF_PAGE("key") bool page_key(char *name, size_t bytes, int *row, int *col);
/* Gives the size of the screen, in cells. */
OF_PAGE("size") void page_size(int *rows, int *cols);
/* what: "light", "contrast", "forced" (colours), "calm" (reduced motion) or "touch". */
OF_PAGE("prefers") bool page_prefers(const char *what, size_t length);
/* Has the page shown the last frame? */
OF_PAGE("ready") bool page_is_ready(void);
/* json: see frame_write() in web_display.c. */
OF_PAGE("frame") void page_frame(const char *json, size_t length);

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
 * changes with time alone.  The description of the page is renewed only if `keyed` says that a key
 * was pressed since the last frame. */
void spoken_write(const struct dashboard *d, bool keyed, struct writer *json);
