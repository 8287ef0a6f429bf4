/* Parses and prints lists of forwarded ports. */
#include "systems/subject/trace/port_list.h"

#include <string.h>

/* Reads a port number, and moves *at past it. */
static bool parse_port(const char **at, uint16_t *out) {
    const size_t digits = strspn(*at, "0123456789");
    uint64_t number;
    if (!text_parse_uint(*at, digits, &number) || number == 0 || number > UINT16_MAX)
        return false;

    *at += digits;
    *out = (uint16_t)number;
    return true;
}

bool port_list_parse(struct port_list *self, const char *text, bool allows_node_ports,
                     struct err_info *info) {
    do {
        struct forwarded_port port = {};
        bool is_valid = parse_port(&text, &port.number);
        if (is_valid && allows_node_ports && *text == ':') {
            text++;
            is_valid = parse_port(&text, &port.node_port);
        }

        if (!is_valid || (*text != ',' && *text != '\0'))
            return err_describe(info, false, "expected a port from 1 to 65535%s",
                                allows_node_ports ? ", or PORT:NODE_PORT" : "");
        if (port_list_has(self, port.number))
            return err_describe(info, false, "port %u is specified twice", port.number);
        if (self->count == PORT_LIST_MAX)
            return err_describe(info, false, "at most %d ports are allowed", PORT_LIST_MAX);

        self->ports[self->count++] = port;
    } while (*text++ == ',');

    return true;
}

void port_list_print(const struct port_list *self, struct text *out) {
    for (int i = 0; i < self->count; i++) {
        text_appendf(out, "%s%u", i > 0 ? "," : "", self->ports[i].number);
        if (self->ports[i].node_port != 0)
            text_appendf(out, ":%u", self->ports[i].node_port);
    }
}

bool port_list_has(const struct port_list *self, unsigned long number) {
    for (int i = 0; i < self->count; i++) {
        if (self->ports[i].number == number)
            return true;
    }

    return false;
}
