/* Questions about the setup of a real system or a service. */
#include "systems/subject/trace/setup.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/header.h"

bool programs_are_service(const struct programs *programs) {
    const struct system_setup *setup = programs_setup(programs);
    return setup->store[0] != '\0' || setup->works[0] != '\0' || setup->begins[0] != '\0';
}

struct node_set header_store(const struct trace_header *header) {
    const uint8_t nodes = header->elect.nodes;
    return set_minus(set_all(nodes), set_all((uint8_t)(nodes - system_setup(header)->store_nodes)));
}

void header_add_system(const struct trace_header *header, struct text *out) {
    const struct system_setup *setup = system_setup(header);
    if (setup->system[0] != '\0')
        text_addf(out, "%s, %s timeouts", setup->system, setup->timeouts);
}
