/* Interprets key bindings and key presses. */
#include "tui/widgets/key.h"

#include <string.h>

#include "core/base/require.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/terminal/keycodes.h"

int key_get_codes(const struct key_binding *key, int out[KEY_CODES_MAX]) {
    const char *const names[] = { key->label, key->aliases };
    int count = 0;
    for (int i = 0; i < 2 && names[i] != NULL; i++) {
        for (const char *at = names[i]; *at != '\0'; at += *at == ' ') {
            const size_t length = strcspn(at, " ");
            const bool is_range = length == 3 && at[1] == '-';
            const int first = is_range ? at[0] : key_code_by_name(at, length);
            const int last = is_range ? at[2] : first;
            /* A name that is not a key, such as "arrows", adds nothing. */
            REQUIRE(count + last - first < KEY_CODES_MAX);
            for (int code = first; code != CODE_NONE && code <= last; code++)
                out[count++] = code;

            at += length;
        }
    }

    return count;
}

int key_scroll_lines(const struct dashboard *d) {
    enum { WHEEL_LINES = 3 };
    const int page_rows = d->rows / 3 > 1 ? d->rows / 3 : 1;
    switch (d->last_key) {
    case CODE_HOME:
        return -INT16_MAX;
    case CODE_END:
        return INT16_MAX;
    case CODE_PAGE_UP:
        return -page_rows;
    case CODE_PAGE_DOWN:
    case ' ':
        return page_rows;
    case CODE_WHEEL_UP:
        return -WHEEL_LINES;
    case CODE_WHEEL_DOWN:
        return WHEEL_LINES;
    case CODE_UP:
    case CODE_LEFT:
    case CODE_BACKTAB:
    case 'k':
        return -1;
    default:
        return 1;
    }
}

int key_for_node(uint8_t node) {
    return '0' + (node + 1) % 10;
}

bool key_select_node(struct dashboard *d, uint8_t *node) {
    const int nodes = d->view->node_count;
    int to = (*node + nodes + key_scroll_lines(d)) % nodes;
    if (d->last_key >= '0' && d->last_key <= '9')
        /* The keys 1 to 9 are the nodes 0 to 8, and the key 0 is node 9. */
        to = (d->last_key - '0' + 9) % 10;
    if (to >= nodes)
        return status_message_error(d, "there is no such node");

    *node = (uint8_t)to;
    return true;
}
