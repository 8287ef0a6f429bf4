/* Writes and files the sentences and cells of an account. */
#include "logs/report/wording.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/duration_range.h"
#include "base/node.h"
#include "base/text.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/report/account.h"
#include "logs/report/chronicle.h"

/* Does the text begin with the name of a node that is a bare number, as ZooKeeper's are? */
static bool begins_with_number(const struct wording *self) {
    const size_t digits = strspn(self->text.data, "0123456789");
    for (uint8_t i = 0; i < self->chronicle->nodes && digits > 0; i++) {
        const char *name = self->chronicle->name[i];
        if (strlen(name) == digits && text_starts(self->text.data, name))
            return self->text.data[digits] == ' ';
    }

    return false;
}

void wording_file(struct wording *self, struct account_texts *list) {
    const bool needs_noun = list == &self->account->finding && begins_with_number(self);
    const size_t bytes = self->text.length + (needs_noun ? sizeof "Node " : 1);
    char *copy = malloc(bytes);
    if (copy != NULL)
        (void)snprintf(copy, bytes, "%s%s", needs_noun ? "Node " : "", self->text.data);
    if (copy == NULL || !list_add(list, copy)) {
        free(copy);
        self->no_memory = true;
    }

    self->text = text_in(self->text.data, self->text.bytes);
}

const char *wording_name(const struct wording *self, uint8_t node) {
    return node < NODES_MAX ? self->chronicle->name[node] : "the leader";
}

void wording_add_name(const char *name, struct text *out) {
    enum { WHOLE_BYTES_MAX = 72, END_BYTES = 30 };
    const size_t length = strlen(name);
    if (length <= WHOLE_BYTES_MAX) {
        text_addf(out, "%s", name);
        return;
    }

    /* The tail must not begin within a character of UTF-8. */
    const char *tail = name + length - END_BYTES;
    while ((*tail & 0xC0) == 0x80)
        tail++;
    text_addf(out, "%.*s…%s", (int)text_fit(name, END_BYTES), name, tail);
}

void wording_names(struct wording *self, struct node_set nodes) {
    for (int i = 0, count = set_count(nodes); i < count; i++) {
        text_add_separator(&self->text, i, count, " and ");
        SAY(self, "%s", wording_name(self, set_first(nodes)));
        nodes = set_without(nodes, set_first(nodes));
    }
}

void wording_time(struct wording *self, const char *prefix, struct span at) {
    chronicle_add_time(self->chronicle, prefix, &at, &self->text);
}

void wording_second(struct wording *self, const char *prefix, int64_t t_us) {
    text_add(&self->text, prefix);
    chronicle_add_instant(self->chronicle, t_us, 0, &self->text);
}

void wording_length(struct wording *self, const char *prefix, struct duration_range length) {
    text_add(&self->text, prefix);
    chronicle_add_length(self->chronicle, length, &self->text);
}

void wording_duration(struct wording *self, const char *prefix, int64_t length_us) {
    wording_length(self, prefix, (struct duration_range){ length_us, length_us, false });
}

void wording_unknown(struct wording *self, const char *before, struct node_set nodes,
                     const char *after) {
    if (set_is_empty(nodes))
        return;

    SAY(self, "%s", before);
    wording_names(self, nodes);
    SAY(self, "%s", after);
    wording_file(self, &self->account->unknown);
}
