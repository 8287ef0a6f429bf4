"""Computes the failovers of a run, as defined in include/core/trace/failovers.h."""
import re
from collections import namedtuple

from cluster import FOREVER

Failover = namedtuple("Failover", "is_by_fault length_us")


def is_repair(command):
    is_reset = command.rest[:1] in (["works"], ["resync"]) or bool(re.fullmatch(r"0\D*", "".join(command.rest[-1:])))
    return command.word in ("revive", "resume", "heal", "plug", "unblock") or is_reset


def linked(snapshot, name):
    """Returns the node and its peers with a two-way link, running or not."""
    return frozenset(other for other in snapshot.node if snapshot.reaches(name, other) and snapshot.reaches(other, name))


def has_majority(snapshot, name):
    reached = snapshot.side(name) if snapshot.cluster.subject == "built-in" else linked(snapshot, name)
    return 2 * len(reached & snapshot.voters()) > len(snapshot.voters())


def is_behind_firewall(snapshot, name):
    passing = {other for other in snapshot.voters() if not snapshot.has_rule_between(name, other)}
    return 2 * len(passing) <= len(snapshot.voters()) or snapshot.has_rule_between(name, "external")


class Leadership:
    """The faults that have affected a leader since it took over."""

    def __init__(self, snapshot, name, is_left_over):
        self.name, self.grace_us = name, snapshot.cluster.header["timers_us"]["vote_timeout"]
        self.unlinked = frozenset() if is_left_over else frozenset(snapshot.node) - linked(snapshot, name)
        self.cut_us = {}  # the links that it has lost since, and when
        self.lost_us = None
        self.fault = None  # (from_us, until_us) of the last one that affected it
        self.is_leaving = False
        self.is_only_blocked = False  # affected only by firewall rules
        self.faulted_us = None  # the last fault of any kind
        self.took_over_us = None  # set if it ended a failover, until the next fault
        self.is_repaired = False
        self.follow(snapshot, None)

    def is_affected(self):
        return self.fault is not None and self.fault[1] == FOREVER

    def follow_links(self, now):
        missing = frozenset(now.node) - linked(now, self.name)
        self.unlinked &= missing
        self.cut_us = {other: self.cut_us.get(other, now.t_us) for other in missing - self.unlinked}

    def follow(self, now, command):
        node, leads = now.node[self.name], self.name in now.acting()
        asked = command.word if command and self.name in command.nodes else None
        is_shaken = (asked in ("resign", "reset", "crash-manager", "crash-server", "stop-manager", "stop-server", "pause-manager", "pause-server") or
                     asked == "call" and command.rest == ["resign"])
        self.follow_links(now)
        if command and command.word not in ("note", "read"):
            self.faulted_us = now.t_us
            self.is_repaired |= is_repair(command) and self.lost_us is None
            self.took_over_us = self.took_over_us if is_repair(command) else None
        self.is_leaving = (self.is_leaving or asked == "shutdown") and node.status != "down"
        is_failing = (node.status != "up" and node.cause != "fence" or node.disk in ("hangs", "full") or self.is_leaving or
                      bool(self.cut_us) and not has_majority(now, self.name))
        is_blocked = self.name in now.voters() and bool(now.rules()) and is_behind_firewall(now, self.name)

        is_new = not self.is_affected() or self.is_only_blocked and is_failing
        if (is_failing or is_shaken or is_blocked) and is_new and (leads or self.lost_us is None):
            self.fault, self.is_only_blocked = (now.t_us, FOREVER), not is_failing and not is_shaken
        if self.is_affected() and not is_failing and not is_blocked:
            self.fault = (self.fault[0], now.t_us)
        self.lost_us = None if leads else now.t_us if self.lost_us is None else self.lost_us

    def has_not_lasted(self, now_us):
        if self.took_over_us is None or self.lost_us in (None, now_us):
            return False
        led_us = self.lost_us - self.took_over_us
        return now_us - self.lost_us > led_us or led_us < self.grace_us and not self.is_repaired

    def survives(self, now, elected):
        if self.lost_us is not None:
            return False
        if elected == self.name:
            return self.is_affected()
        return not self.is_affected() and has_majority(now, self.name) and not has_majority(now, elected)

    def failover_to(self, now, successor):
        """Returns None for a second leader if the first is unaffected."""
        lost_us = now.t_us if self.lost_us is None else self.lost_us
        if self.fault and lost_us <= self.fault[1] + self.grace_us:
            found = Failover(True, now.t_us - self.fault[0])
        elif (successor not in self.cut_us and now.cluster.subject != "built-in" and
              any(cut_us == self.faulted_us <= lost_us and has_majority(now, other) for other, cut_us in self.cut_us.items())):
            found = Failover(True, now.t_us - self.faulted_us)
        else:
            found = Failover(successor in self.cut_us, now.t_us - min(self.cut_us.get(successor, lost_us), lost_us))
        return found if found.length_us > 0 or self.lost_us is not None else None


def failovers(snapshots, can_commit):
    """Returns the failovers in order.  can_commit(snapshot) returns the serving leaders."""
    if snapshots and snapshots[0].cluster.has_many_leaders:
        return []

    found, leadership = [], None
    commands = {command.seq: command for command in snapshots[0].cluster.commands} if snapshots else {}
    for before, now in zip(snapshots[:1] + snapshots, snapshots):
        command = commands.get(now.seq) if now.seq != before.seq else None
        goes_on = leadership is not None and leadership.has_not_lasted(now.t_us)
        if leadership:
            leadership.follow(now, command)
            goes_on &= leadership.took_over_us is not None

        elected = [name for name in now.acting() - before.acting() if before.node[name].status == "up"]
        left_over = sorted(can_commit(now)) if leadership is None or leadership.lost_us is not None else []
        successor = next(iter(elected + left_over), None)
        if successor is None or leadership and leadership.survives(now, successor):
            continue

        ended = None
        if goes_on:
            unfinished = found.pop()
            ended = unfinished._replace(length_us=unfinished.length_us + now.t_us - leadership.took_over_us)
        elif leadership and successor != leadership.name and (elected or leadership.lost_us < now.t_us):
            ended = leadership.failover_to(now, successor)

        leadership = Leadership(now, successor, is_left_over=not elected)
        if ended:
            found.append(ended)
            leadership.took_over_us = now.t_us
    return found
