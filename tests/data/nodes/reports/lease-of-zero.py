#!/usr/bin/env python3
# Source:  apache/ratis#898, tikv/tikv#1595: a Raft leader has no lease before its first
#          acknowledgements, and none after it begins to hand over.
import json
import sys

for line in sys.stdin:
    body = json.loads(line)["body"]
    if body["type"] == "init":
        first = body["node_id"] == body["node_ids"][0]
        print(json.dumps({"dest": "ringleader", "body": {"type": "init_ok", "in_reply_to": body["msg_id"]}}))
    state = {"role": "leader", "term": 1, "lease_ms": 0} if first else {"role": "follower"}
    print(json.dumps({"dest": "ringleader", "body": {"type": "state", **state}}), flush=True)
