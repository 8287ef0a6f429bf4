"""Checks the times that `explain --at` prints for a program's role and leader."""
import re

import runs
from sentences import is_at, require


def began_us(cluster, now, value_of):
    """Returns the time since which the value has been unchanged."""
    since_us = None
    for snapshot in cluster.during(0, now.t_us):
        since_us = None if value_of(snapshot) != value_of(now) else snapshot.t_us if since_us is None else since_us
    return since_us


def check(run, cluster):
    if cluster.subject != "program":
        return

    now = cluster.at(cluster.end_us)
    reply = re.sub(r"(?m)^ {6}", "", runs.ringleader("explain", "--at", f"{cluster.end_us}us", run.trace).stdout)
    for name, facts in re.findall(r"^\S+ s  ([A-J]) .*\n((?:  .*\n)*)", reply, flags=re.M):
        node = now.node[name]
        for word, printed in re.findall(r"^  role +(\S+) since (\S+) s", facts, flags=re.M):
            yield from require(word == node.word and is_at(printed, node.role_since_us), f"{name}: {word} since {printed}", now)
        for whom, printed in re.findall(r"^  follows +(\S+) since (\S+) s", facts, flags=re.M):
            since_us = began_us(cluster, now, lambda snapshot: snapshot.node[name].follows)
            is_named = {"nobody": None, "itself": name}.get(whom, whom) == node.follows
            yield from require(is_named and is_at(printed, since_us), f"{name} follows {whom} since {printed}", now)
