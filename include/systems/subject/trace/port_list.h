/* The values of --publish and --host-port. */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/text.h"

enum { PORT_LIST_MAX = 16 };

struct port_list {
    uint8_t count;
    struct forwarded_port {
        uint16_t number;    /* on the machine's loopback interface */
        uint16_t node_port; /* to which a published port leads; 0: not specified */
    } ports[PORT_LIST_MAX];
};

/* Adds the items of a list such as "7000,7001:26379".  Returns false, with the reason in *info, if
 * an item is malformed or its port is in the list already, or if the list is full. */
bool port_list_parse(struct port_list *self, const char *text, bool allows_node_ports,
                     struct err_info *info);
/* Appends the list as port_list_parse() reads it. */
void port_list_print(const struct port_list *self, struct text *out);

bool port_list_has(const struct port_list *self, unsigned long number);
