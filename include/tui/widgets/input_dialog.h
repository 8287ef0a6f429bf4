/* The text input dialog.  Only one line is edited at a time. */
#pragma once

#include "tui/model/dashboard.h"
#include "tui/widgets/key.h"
#include "tui/widgets/line_editor.h"
#include "tui/widgets/page.h"

/* Opens `page`, a PAGE_INPUT, to edit *edited.  `changed` is called after each edit. */
void input_open(struct dashboard *d, const struct page *page, struct line_editor *edited,
                void (*changed)(struct dashboard *d));
/* Inserts a character.  Returns false if no line is being edited. */
bool input_insert_char(struct dashboard *d, int code);
/* The keys that edit the line; every PAGE_INPUT has them. */
extern const struct key_binding input_keys[];
