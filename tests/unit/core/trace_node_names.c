/* Tests the forms of --names. */
#include "core/trace/node_names.h"

#include "unit/notation.h"

/* Prints the names of A, B and J, or the beginning of the error. */
static void named(const char *names, struct text *out) {
    if (node_names_validate(names) != NULL)
        text_appendf(out, "%.17s", node_names_validate(names));
    else
        node_names_append(names, set_with(set_all(2), NODES_MAX - 1), " ", out);
}

TEST(a_first_name_counts_up_and_a_list_names_as_many_as_it_has) {
    SCRIPT(named, "n0 => n0 n1 n9\n"
                  "zk-1 => zk-1 zk-2 zk-10\n"
                  "db01 => db01 db02 db10\n"
                  "red,green => red green J\n");
}

TEST(invalid_host_names_are_rejected) {
    SCRIPT(named, "node => expected the name\n"
                  "n10 => expected the name\n"
                  "0 => expected the name\n"
                  "red, => a name must begin\n"
                  "a\"b,c => a name must begin\n"
                  "red,Red => duplicate node na\n"
                  "a,b,c,d,e,f,g,h,i,j,k => more names than t\n");
}
