"""Checks the lines that `run` prints during a run, and `explain -vv` for a trace."""
import re

import runs
from events import event_errors, is_expectation, violation_errors
from sentences import Sentences


def gives_up(reported, name):
    return reported.is_a("role", name) and reported.before.node[name].role == "candidate" != reported.now.node[name].role


QUOTES = Sentences(
    (r'Node <node>: "I am (?:the leader!|(a primary)\.)"',
     lambda s, name, many: s.is_a("lease", name) and name in s.now.claimants() and bool(many) == s.cluster.has_many_leaders),
    (r'Node <node>: "I am no longer (?:the leader|(a primary))[:.].*"', lambda s, name, many: s.is_a("role", name) and
     name in s.before.claimants() - s.now.claimants() and bool(many) == s.cluster.has_many_leaders),
    (r'Node <node>: "I give up[:.].*"', gives_up),
    (r'Node <node>: "Node <node> is the leader\."', lambda s, name, leader: name in s.now.running() and s.now.follows_winner(name, leader)),
    (r'Node <node>: "I (?:vote for|follow) <node>\."', lambda s, name, leader: s.is_a("follow", name, leader=leader)),
    (r'Node <node>: "I am starting a pre-vote\."', lambda s, name: s.is_a("pre_vote", name)),
    (r'Node <node>: "I request your votes in term <term>\."',
     lambda s, name, term: s.is_a("role", name, role="candidate", term=term)),
    (r'Node <node>: "Periodic work: <count> write<s> so far in term <term>\."',
     lambda s, name, count, term: s.is_a("leader_write", name, count=count, term=term)),
    (r'Node <node>: "My role is now `([\w-]+)`[:.].*"', lambda s, name, role: s.is_a("role", name, role=role)),
    (r'Node <node>: "I am (?:an? )?([\w-]+)[:.].*"', lambda s, name, role: s.is_a("role", name, role=role)),
    (r"(ok|FAILED) +(.*): (?:not )?met", lambda s, word, text: is_expectation(s, text, word == "ok")),
)


def order_errors(lines):
    """A node is called the leader only after it has reported that role."""
    winners = set()
    for printed, text in lines:
        if winner := re.match(r'Node (.): "I am (?:the leader|a primary)', text):
            winners.add(winner[1])
        if (named := re.search(r'"Node (.) is the leader', text)) and named[1] not in winners:
            yield f"false: `{printed} s  {text}` comes before {named[1]} says so"


def check(run, cluster):
    yield from violation_errors(cluster)

    output = run.output or runs.ringleader("explain", "-vv", run.trace).stdout
    narration = re.split(r"^(?:PASS|FAIL|INCONCLUSIVE|CUT|ERROR) ", output, flags=re.M)[0]
    lines = re.findall(r"^ *(\d+\.\d{3}) s  (?:--- )?(.*)", narration, flags=re.M)
    for printed, text in lines:
        is_quote = text.startswith(("Node ", "ok ", "FAILED "))
        yield from event_errors(cluster, printed, text, *[QUOTES] * is_quote)

    yield from order_errors(lines)
    if sum(text.startswith("VIOLATION") for _, text in lines) != len(cluster.violations):
        yield "false: not every violation is printed"
