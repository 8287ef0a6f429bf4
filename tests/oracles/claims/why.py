"""The times that `explain --at` gives for the role of a program or of a real system's member, and for whom it follows."""
import re

import runs
from sentences import is_at, require


def began_us(world, now, value_of):
    """Since when the value has been what it is now."""
    since_us = None
    for moment in world.during(0, now.t_us):
        since_us = None if value_of(moment) != value_of(now) else moment.t_us if since_us is None else since_us
    return since_us


def check(run, world):
    if world.subject not in ("program", "system"):
        return

    now = world.at(world.end_us)
    answer = re.sub(r"(?m)^ {6}", "", runs.ringleader("explain", "--at", f"{world.end_us}us", run.trace).stdout)
    for name, facts in re.findall(r"^\S+ s  ([A-J]) .*\n((?:  .*\n)*)", answer, flags=re.M):
        node = now.node[name]
        for word, printed in re.findall(r"^  role +(\S+) since (\S+) s", facts, flags=re.M):
            yield from require(word == node.word and is_first_report(world, printed, name, node), f"{name}: {word} since {printed}", now)
        for whom, printed in re.findall(r"^  follows +(\S+) since (\S+) s", facts, flags=re.M):
            since_us = began_us(world, now, lambda moment: moment.node[name].follows)
            is_named = {"nobody": None, "itself": name}.get(whom, whom) == node.follows
            yield from require(is_named and is_at(printed, since_us), f"{name} follows {whom} since {printed}", now)


def is_first_report(world, printed, name, node):
    """A program is a follower from its start.  Of a real system's member that is known only when it says so."""
    if world.subject == "program":
        return is_at(printed, node.role_since_us)
    reports = world.of("role", node=name, from_us=node.role_since_us)
    return bool(reports) and is_at(printed, reports[0]["t_us"])
