"""Predicates for the situations that `test` tracks, keyed by their description."""
from collections import Counter


def takeovers(cluster):
    """Returns the elections that ringleader counts: the first lease of each leadership.  Raising the term does not
    count.
    """
    return [event for event in cluster.of("lease") if cluster.before(event["seq"]).node[event["node"]].lease_until_us is None]


def at_some(kind, test):
    """`test` receives the snapshot before an event, the event's node, and the event."""
    return lambda cluster: any(test(cluster.before(event["seq"]), event.get("node"), event) for event in cluster.of(kind))


def ever(test):
    return lambda cluster: any(map(test, cluster.during(0, cluster.end_us)))


def dropped(*reasons):
    return lambda cluster: any(event["reason"] in reasons for event in cluster.of("drop"))


def has_lapsed(now, name):
    return name in now.claimants() - now.leaders() and now.node[name].lease_until_us is not None


def expires_in_minority(now, name, event):
    linked = {other for other in now.node if now.reaches(name, other) and now.reaches(other, name)}
    return event["role"] == "follower" and has_lapsed(now, name) and now.cuts and len(linked & now.members) < now.quorum()


def outlasts_one_way_cuts(now, name, _):
    """Returns true if a leader has led for longer than a lease since links were last cut or healed."""
    if not now.one_way_cuts():
        return False
    last = [command for command in now.cluster.commands if command.seq <= now.seq and command.word in ("cut", "hold", "partition", "isolate", "heal")][-1]
    return (now.t_us - last.t_us > now.cluster.header["timers_us"]["lease"] and
            all(name in then.claimants() for then in now.cluster.during(last.t_us, now.t_us) if last.seq <= then.seq <= now.seq))


def has_fast_and_slow(now, *_):
    drift = {name: float(command.rest[0].rstrip("%")) for command in now.cluster.commands if command.word == "drift" and command.seq <= now.seq
             for name in command.nodes}
    return min(drift.values(), default=0) < 0 < max(drift.values(), default=0)


def has_duplicate(cluster):
    originals = {event["id"]: event.get("copy_of") or event["id"] for event in cluster.of("send")}
    return any(count > 1 for count in Counter(originals.get(event["id"], event["id"]) for event in cluster.of("deliver")).values())


def has_overtaking(cluster):
    links = {}
    for event in cluster.of("deliver"):
        links.setdefault((event["from"], event["to"]), []).append(event["id"])
    return any(ids != sorted(ids) for ids in links.values())


def keeps_later_vote(now, _, event):
    return (event["message"] == "resignation" and event["from"] != event["origin"] == now.names(event["from"]) and
            now.node[event["from"]].term > event["term"])


SITUATIONS = {
    "a leader was elected with a node down": lambda cluster: any(cluster.before(event["seq"]).down() for event in takeovers(cluster)),
    "the lease of a leader in a minority partition expired": at_some("role", expires_in_minority),
    "a leader stayed in place although some links worked one way only": at_some("lease", outlasts_one_way_cuts),
    "two nodes were candidates at the same time": ever(lambda now: len(now.where(lambda node: node.role == "candidate")) > 1),
    "a node got a lease before the old leader noticed that its own had expired":
        at_some("lease", lambda now, name, _: any(has_lapsed(now, other) for other in now.claimants() - {name})),
    "a message returned to its sender and had no effect": dropped(
        "not-follower", "voted-meanwhile", "gave-way", "no-quorum", "not-leading", "other-term", "spent-term", "too-late", "overtaken"),
    "a higher-priority node discarded a lower-priority candidate": dropped("worse"),
    "a candidate gave up without a quorum":
        at_some("role", lambda now, name, event: now.node[name].role == "candidate" and "too few nodes voted" in event["why"]),
    "a node that was free to vote asked for a higher term": at_some("role", lambda now, name, event: "needs a higher term" in event["why"]),
    "a lease was granted by a bare quorum":
        at_some("lease", lambda now, name, event: len(event["votes"]) == now.quorum() < len(now.node)),
    "a membership change had to wait": at_some("membership", lambda now, name, event: event["pending"]),
    "the membership was empty": ever(lambda now: not now.members),
    "a revived node rejoined the membership":
        at_some("membership", lambda now, _, event: any(now.node[name].incarnation > 1 for name in set(event["members"]) - now.members)),
    "all nodes were down at the same time": ever(lambda now: now.down() == set(now.node)),
    "the resource rejected a late write": at_some("write", lambda now, name, event: not event["accepted"]),
    "a leader paused between checking its lease and writing":
        at_some("pause", lambda now, name, _: now.cluster.of("leader_write", node=name, from_us=now.t_us, until_us=now.t_us)),
    "a paused leader resumed after its lease had expired": at_some("resume", lambda now, name, _: has_lapsed(now, name)),
    "a leader resigned and released its voters": lambda cluster: cluster.of("release"),
    "a late resignation did not end a vote of a later term": at_some("send", keeps_later_vote),
    "both copies of a message were delivered": has_duplicate,
    "a message was delivered after a later one": has_overtaking,
    "a link lost a message": dropped("loss"),
    "a message was lost to a partition or a cut link": dropped("partition"),
    "a running node was skipped because it did not reply": at_some("skip", lambda now, _, event: event["skipped"] in now.running()),
    "a newer message replaced a pending one": dropped("superseded"),
    "a lease was granted while one clock ran fast and another slow": at_some("lease", has_fast_and_slow),
}
