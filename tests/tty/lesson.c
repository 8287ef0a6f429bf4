/* Tests that the first lesson can be completed by following its instructions, on a real terminal
 * and real threads.  Each key is pressed when the panel asks for it. */
#include "tty/lib_pty.h"

static struct pty pty;

static void when(const char *instruction, const char *keys) {
    ok(pty_shows(&pty, instruction), "it says: %s", instruction);
    pty_type(&pty, keys);
}

/* Waits for the page to complete before sending the keys. */
static void after(const char *page, const char *keys) {
    ok(pty_shows(&pty, page), "it says: %s", page);
    when("Enter to continue", keys);
}

int main(void) {
    pty_start(&pty, &(struct pty_options){}, (const char *const[]){ "first-election", NULL });
    when("Each box is a node", "k"); /* too early, so Enter undoes it */
    when("undoes your experiment", "\r");
    after("Each box is a node", "\r");
    ok(pty_shows(&pty, "watch ..."), "the election is watched");
    after("The node with the star leads", "\r");
    after("This message is the heartbeat", "\r");
    when("your turn: press .", "...");
    when("Enter to continue", "\r");
    when("what do you think?", "3");
    when("your turn: kill leader", "K");
    after("you were right", "\r"); /* after the other nodes have elected a leader */
    after("Nobody told B and C", "\r");
    when("Enter begins lesson 2", "\r");
    when("Leaders are numbered", "L");
    ok(pty_shows(&pty, "✓ first-election"), "the lesson is done");
    when("▸ terms", "qq"); /* the next lesson was started but is not done */
    const int status = pty_end(&pty);
    ok(status == 0, "q leaves with 0 (%#x)", (unsigned)status);
    ok(pty_modes_restored(&pty), "the terminal is as it was");
    pty_close(&pty);
    return tap_end();
}
