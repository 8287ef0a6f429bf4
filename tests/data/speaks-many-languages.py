"""The first node leads, and each says why in another script."""
import json
import sys

WHY = ["我是领导者，因为大家都投了我", "أنا أتبع القائد", "मैं नेता के साथ हूँ", "👑 is A ✅", "a\u202eb",
       "می\u200cروم 👩\u200d💻"]

for line in sys.stdin:
    body = json.loads(line)["body"]
    if body["type"] == "init":
        nodes = body["node_ids"]
        me = nodes.index(body["node_id"])
    state = {"type": "state", "role": "follower" if me else "leader", "leader": nodes[0], "term": 1, "why": WHY[me]}
    print(json.dumps({"dest": "ringleader", "body": state}), flush=True)
