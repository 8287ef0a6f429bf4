"""The fence device, on a fake system whose actions use it."""

# threads: it runs under ThreadSanitizer, too.

import re

from lib import PASS

# `babble` sends invalid requests. `aim` uses a slow device, which acts after its caller is down.
SCENARIO = """
    0s   call babble A
    +0s  cut A B
    +0s  call shoot B
    +0s  expect fenced old-leader within 60s
    +0s  expect leader in others within 60s
    +0s  call wake B
    +0s  call watchdog A
    +0s  expect role A follower within 60s
    +0s  expect fenced A within 60s
    +0s  call aim A
    +0s  expect fenced all within 60s
"""


def test_a_node_fences_another_or_itself_without_the_network(cli):
    run = cli.run("-- tests/data/systems/duel.py", SCENARIO)
    summary = cli.explain(run.trace, "-v").partition("trace of ")[2]
    lines = re.findall(r". (?:fences|powers on|is killed|exited unexpectedly).*|is done: .*", summary)

    assert run["exit"] == PASS
    assert sorted(lines) == [
        "A fences B (off)",
        "A fences itself (off)",
        "A fences itself (reboot)",
        "B fences A (off)",
        "B powers on A",
        "is done: [None, None, None, None, None]",
        "is done: it was on, and is off",
        "is done: on",
    ]

    # The failover counts from the cut, and not from the fencing.
    cut = next(event for event in run.events("command") if event["text"] == "cut A B")
    lease = next(event for event in run.events("lease") if event["node"] == "B")
    assert run["summary"]["failover_us"] == lease["t_us"] - cut["t_us"]
