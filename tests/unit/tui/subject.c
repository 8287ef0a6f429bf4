/* Tests the dashboard with a subject that is defined only by its `struct subject`. */
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/subject.h"
#include "runtime/session/subject_builtin.h"
#include "tui/draw/style.h"
#include "tui/pages/menu_faults.h"
#include "tui/pages/panel_lines.h"
#include "tui/subject_tui.h"

#include "unit/tui_fixture.h"

/* Opens the built-in election under another name, with these dashboard hooks. */
static void open_toy(const struct subject_tui *tui) {
    static struct subject toy;
    static const struct subject *const subjects[] = { &toy, NULL };
    toy = subject_builtin;
    toy.name = "toy";
    toy.tui = tui;
    subjects_register(subjects);
    open_with_leader("");
}

static void add_greeting(struct panel *panel) {
    panel_add_line(panel, STYLE_PLAIN, text_temp("hello from %s", node_name(panel->node)));
}

static void offer_crash(const struct fault_menu *menu) {
    fault_menu_add_statement(menu, "crash {target}", "the toy breaks");
}

TEST(a_subject_line_is_in_the_panels_at_any_size) {
    static const struct subject_tui tui = { .add_panel_lines = add_greeting };
    open_toy(&tui);

    draw_at(40, 120);
    EXPECT_ON_SCREEN("hello from B");
    EXPECT_ON_SCREEN("I am the leader!");
    draw_at(24, 80);
    EXPECT_ON_SCREEN("hello from B");
    draw_at(10, 80);
    EXPECT_ON_SCREEN("hello from B");
}

TEST(a_subject_fault_is_in_the_menu) {
    static const struct subject_tui tui = { .offer_faults = offer_crash };
    open_toy(&tui);

    type("f");
    EXPECT_ON_SCREEN("crash A[...]the toy breaks");
    type("\t\t\n"); /* past `resign` and `drift` */
    advance(0);
    assert_false(d.view->state->node[0].live);
}

TEST(a_subject_without_hooks_has_the_default_help_and_legend) {
    open_toy(NULL);
    draw_at(50, 120);

    type("?");
    EXPECT_ON_SCREEN("follower without a leader, down, paused");
    type("?t");
    EXPECT_ON_SCREEN("vote valid");
}
