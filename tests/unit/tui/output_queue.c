/* Tests the queue between curses and the terminal, with a pipe as the terminal. */
#include <fcntl.h>
#include <unistd.h>

#include "core/base/error.h"
#include "tui/terminal/output_queue.h"

#include "unit/test.h"

enum { READ_BYTES = 10000 };

TEST(a_frame_of_any_size_arrives_whole_and_in_order) {
    static char frame[3 << 20], arrived[sizeof frame + READ_BYTES];
    for (size_t i = 0; i < sizeof frame - 1; i++)
        frame[i] = (char)('!' + i % 89);

    int terminal[2];
    struct err_info info = {};
    assert_int_equal(pipe(terminal), 0);
    assert_int_equal(fcntl(terminal[1], F_SETFL, O_NONBLOCK), 0);
    assert_int_equal(output_queue_open(&info), ERR_NONE);

    for (int round = 0; round < 2; round++) { /* the second round reuses the drained queue */
        output_queue_append(frame);
        for (size_t length = 0; length < sizeof frame - 1;) {
            output_queue_send(terminal[1]);
            output_queue_send(terminal[1]); /* the pipe is full by now */

            const ssize_t count = read(terminal[0], arrived + length, READ_BYTES);
            assert_true(count > 0);
            length += (size_t)count;
        }
        assert_false(output_queue_has_pending());
        assert_memory_equal(arrived, frame, sizeof frame);
    }

    output_queue_close();
    close(terminal[0]);
    close(terminal[1]);
}
