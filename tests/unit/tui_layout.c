/* Which line and page gets which part of the screen, for every size. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tui/draw/draw.h"

static void every_row_belongs_to_one(void **state) {
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        for (int rows = 1; rows <= CELLS_ROWS_MAX; rows++) {
            for (int reader = 0; reader <= 8; reader += 4) {
                struct layout l;
                layout_compute(rows, 80, nodes, reader, &l);
                if (l.too_small) continue;
                const struct rect all[] = { l.title,    l.status,  l.body,  l.lesson,
                                            l.timeline, l.message, l.footer };
                int row = 0;
                for (size_t i = 0; i < sizeof all / sizeof all[0]; i++) {
                    if (all[i].rows == 0) continue;
                    assert_int_equal(all[i].row, row);
                    assert_int_equal(all[i].cols, 80);
                    row += all[i].rows;
                }
                assert_int_equal(row, rows);
                assert_true(l.body.rows >= nodes); /* a line for each is always there */
            }
        }
    }
}

static void three_rows_more_than_nodes_and_thirty_columns_are_enough(void **state) {
    for (uint8_t nodes = NODES_MIN; nodes <= NODES_MAX; nodes++) {
        struct layout l;
        layout_compute(nodes + 3, 30, nodes, 0, &l);
        assert_false(l.too_small);
        layout_compute(nodes + 2, 30, nodes, 0, &l);
        assert_true(l.too_small);
        layout_compute(nodes + 3, 29, nodes, 0, &l);
        assert_true(l.too_small);
        assert_int_equal(l.rows_needed, nodes + 3);
        assert_int_equal(l.cols_needed, 30);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_row_belongs_to_one),
        cmocka_unit_test(three_rows_more_than_nodes_and_thirty_columns_are_enough),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
