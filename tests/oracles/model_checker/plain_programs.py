#!/usr/bin/env python3
"""An unoptimized reference model checker for node programs, to cross-check `ringleader test --only model -- PROGRAM`.

It was written from assets/manual/nodes.md and from what the model checker prints, without reading
src/runtime/program, and shares no code with it. No symmetry, no reduction, whole states are compared.

Links are FIFO. One holds `channel` messages, and none twice in a row; more are lost, and so are
those to a node that is down. The first on a link may be lost, or arrive twice. A timer that runs may fire
at any time. A node may be killed between two replies or between two lines of one, and revived at
any time. A move to a term above `terms` is not followed. It checks election-safety (a term has one leader) and
vote-and-term (a node's term never falls). A program that exits ends the search with node-protocol.

    plain_programs.py -n 3 --set terms=1 -- python3 raft.py
"""
import argparse
import collections
import functools
import json
import subprocess
import sys

Node = collections.namedtuple("Node", "up incarnation stored memory timer role term")
# links[a * n + b]: the bodies in flight from a to b; leaders: every (term, node) that has led
State = collections.namedtuple("State", "nodes links leaders kills losses duplicates resigns")


def text(value):
    return json.dumps(value, sort_keys=True)


def put(values, at, value):
    return values[:at] + (value,) + values[at + 1:]


class Violation(Exception):
    pass


class Search:
    def __init__(self, options):
        self.options = options
        self.n = options.nodes
        self.names = [chr(ord("A") + i) for i in range(self.n)]
        self.processes = {}  # the latest of each node

    def exchange(self, i, sender, body, **more):
        line = dict(src=sender, dest=self.names[i], now_ms=0, seed=0, body=body, **more)
        process = self.processes[i]
        print(json.dumps(line, separators=(",", ":")), file=process.stdin, flush=True)
        lines = []
        while not lines or (lines[-1][0], lines[-1][1]["type"]) != ("ringleader", "state"):
            line = json.loads(process.stdout.readline() or "null")
            if line is None:
                raise Violation("node-protocol")
            lines.append((line["dest"], line["body"], text(line["body"])))
        return lines

    def end(self, i):
        if i in self.processes:
            self.processes.pop(i).communicate()

    @functools.lru_cache(maxsize=None)
    def init_reply(self, i, stored, incarnation):
        self.end(i)
        self.processes[i] = subprocess.Popen(
            self.options.program, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        return self.exchange(i, "ringleader", dict(
            type="init", msg_id=1, node_id=self.names[i], node_ids=self.names, ringleader=1,
            stored=json.loads(stored), incarnation=incarnation))

    @functools.lru_cache(maxsize=None)
    def reply(self, i, memory, sender, body):
        return self.exchange(i, sender, json.loads(body), memory=json.loads(memory))

    def killed(self, state, i):
        node = state.nodes[i]._replace(up=False, memory=None, timer=False, role="follower")
        links = tuple(() if at % self.n == i else link for at, link in enumerate(state.links))
        return state._replace(nodes=put(state.nodes, i, node), links=links, kills=state.kills - 1)

    def sent(self, state, i, to, body):
        at = i * self.n + to
        link = state.links[at]
        if not state.nodes[to].up or len(link) >= self.options.channel or link[-1:] == (body,):
            return state
        return state._replace(links=put(state.links, at, link + (body,)))

    def require(self, name, passed):
        if not passed and name in (self.options.property or [name]):
            raise Violation(name)

    def reported(self, state, i, body):
        old, leaders = state.nodes[i], state.leaders
        term = body.get("term", old.term)
        term = (term, "") if isinstance(term, int) else term and tuple(term)
        self.require("vote-and-term", term is None or old.term is None or term >= old.term)
        role = body.get("role", old.role if term == old.term else "follower")
        if role == "leader" and term is not None:
            self.require("election-safety", all(led != term or who == i for led, who in leaders))
            leaders |= {(term, i)}
        timer = body["wake_in_ms"] is not None if "wake_in_ms" in body else old.timer
        node = old._replace(memory=text(body["memory"]), timer=timer, role=role, term=term)
        return state._replace(nodes=put(state.nodes, i, node), leaders=leaders)

    def performed(self, state, i, lines, may_crash=True):
        """Computes the states after a crash at each prefix of a reply, and after the whole reply."""
        term = lines[-1][1].get("term") or 0
        if (term if isinstance(term, int) else term[0]) > self.options.terms:
            return
        for dest, body, body_text in lines:
            if may_crash and state.kills:
                yield self.killed(state, i)
            if dest != "ringleader":
                state = self.sent(state, i, self.names.index(dest), body_text)
            elif body["type"] == "store":
                node = state.nodes[i]._replace(stored=text(body["value"]))
                state = state._replace(nodes=put(state.nodes, i, node))
            elif body["type"] == "state":
                yield self.reported(state, i, body)

    def deliver(self, state, i, sender, body):
        return self.performed(state, i, self.reply(i, state.nodes[i].memory, sender, body))

    def started(self, state, i, may_crash=True):
        node = state.nodes[i]._replace(up=True, incarnation=state.nodes[i].incarnation + 1)
        state = state._replace(nodes=put(state.nodes, i, node))
        return self.performed(state, i, self.init_reply(i, node.stored, node.incarnation), may_crash)

    def moves(self, state):
        for i, node in enumerate(state.nodes):
            if not node.up:
                yield from self.started(state, i)
                continue
            if state.kills:
                yield self.killed(state, i)
            if node.timer:
                woken = state._replace(nodes=put(state.nodes, i, node._replace(timer=False)))
                yield from self.deliver(woken, i, "ringleader", '{"type": "wake"}')
            if state.resigns and node.role == "leader":
                asked = state._replace(resigns=state.resigns - 1)
                yield from self.deliver(asked, i, "ringleader", '{"type": "resign"}')
        for at, link in enumerate(state.links):
            if not link:
                continue
            sender, to = self.names[at // self.n], at % self.n
            rest = state._replace(links=put(state.links, at, link[1:]))
            yield from self.deliver(rest, to, sender, link[0])
            if state.duplicates:
                twice = state._replace(duplicates=state.duplicates - 1)
                yield from self.deliver(twice, to, sender, link[0])
            if state.losses:
                yield rest._replace(losses=state.losses - 1)

    def verdict(self):
        options = self.options
        unborn = Node(True, 0, "null", None, False, "follower", None)
        state = State((unborn,) * self.n, ((),) * self.n**2, frozenset(), options.kills,
                      options.losses, options.duplicates, options.resigns)
        try:
            for i in range(self.n):
                (state,) = self.started(state, i, may_crash=False)
            seen, queue = {state}, collections.deque([state])
            while queue:
                if len(seen) > options.states:
                    return "stopped"
                for state in self.moves(queue.popleft()):
                    if state not in seen:
                        seen.add(state)
                        queue.append(state)
            return "holds"
        except Violation as violation:
            return str(violation)
        finally:
            for i in range(self.n):
                self.end(i)


def search(arguments):
    """Returns "holds", "stopped" or a violated property. The arguments are those of the model checker."""
    parser = argparse.ArgumentParser()
    parser.add_argument("-n", "--nodes", type=int, default=3)
    defaults = dict(kills=1, losses=0, duplicates=1, resigns=0, terms=2, channel=2,
                    states=10**7)
    for name, default in defaults.items():
        parser.add_argument("--" + name, type=int, default=default)
    parser.add_argument("--property", action="append", choices=["election-safety", "vote-and-term"])
    parser.add_argument("program", nargs="+")

    words, rest = [], iter(arguments)
    for word in rest:
        words += ["--" + item for item in next(rest).split(",")] if word == "--set" else [word]
    return Search(parser.parse_args(words)).verdict()


if __name__ == "__main__":
    print(search(sys.argv[1:]))
