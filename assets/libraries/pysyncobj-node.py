# PySyncObj, a Raft library for Python, as a node. The library is unchanged: it gets its transport,
# its clock and its random numbers from ringleader.
#
#     sudo apt install python3-pysyncobj
#     ringleader test -n 3..5 -- /usr/bin/python3 pysyncobj-node.py
#
# Version 0.3.11 fails: it keeps its term and its vote only in memory, even with a journal. With
# the argument --store this program stores them for it, and the test passes.
import base64
import json
import pickle
import random
import sys

import pysyncobj.node
import pysyncobj.syncobj
import pysyncobj.transport

ROLES = ["follower", "candidate", "leader"]

# The library's own transport is TCP. It counts votes and not voters, which is safe only there.
SURVIVES = ["no-duplicate", "no-reorder"]


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}))


class Address(pysyncobj.node.Node):
    def __hash__(self):
        """The library keeps its peers in a set, whose order must be the same in every process."""
        return int.from_bytes(self.id.encode(), "big")


class Transport(pysyncobj.transport.Transport):
    """Holds messages back until what they depend on is stored."""

    def __init__(self):
        super().__init__(None, None, None)
        self.outbox = []

    def send(self, node, message):
        self.outbox.append((node.id, message))
        return True

    def flush(self):
        for dest, message in self.outbox:
            data = base64.b64encode(pickle.dumps(message)).decode()
            send(dest, type=message["type"], term=message.get("term"), data=data)
        self.outbox.clear()

    def deliver(self, sender, body):
        self._onMessageReceived(Address(sender), pickle.loads(base64.b64decode(body["data"])))


class Node:
    """One incarnation of a node. Names that begin with _SyncObj__ are private to the library."""

    def __init__(self, name, names, stored):
        peers = [Address(other) for other in names if other != name]
        self.transport = Transport()
        self.raft = pysyncobj.SyncObj(Address(name), peers, pysyncobj.SyncObjConf(autoTick=False),
                                      nodeClass=Address, transport=self.transport)
        for peer in peers:
            self.transport._onNodeConnected(peer)

        self.stored = stored or [0, None]
        self.raft._SyncObj__raftCurrentTerm, self.raft._SyncObj__votedForNodeId = self.stored

    def store(self):
        value = [self.raft._SyncObj__raftCurrentTerm, self.raft._SyncObj__votedForNodeId]
        if value != self.stored:
            send("ringleader", type="store", value=value)
            self.stored = value

    def report(self):
        status = self.raft.getStatus()
        role, leader = ROLES[status["state"]], status["leader"]
        if role == "leader":
            due_s = self.raft._SyncObj__newAppendEntriesTime
        else:
            due_s = self.raft._SyncObj__raftElectionDeadline

        send("ringleader", type="state", role=role, term=status["raft_term"],
             leader=leader and leader.id, wake_in_ms=max(1, int(due_s * 1000) + 1 - now_ms))


pysyncobj.syncobj.monotonicTime = lambda: now_ms / 1000

for line in sys.stdin:
    message = json.loads(line)
    body, now_ms = message["body"], message["now_ms"]
    random.seed(message["seed"])

    if body["type"] == "init":
        node = Node(body["node_id"], body["node_ids"], body["stored"])
        send("ringleader", type="init_ok", in_reply_to=body["msg_id"], survives=SURVIVES)
    elif message["src"] != "ringleader":
        node.transport.deliver(message["src"], body)

    node.raft.doTick(0)
    if "--store" in sys.argv:
        node.store()
    node.transport.flush()
    node.report()
    sys.stdout.flush()
