# An exercise: build Raft's election in four steps
#
# Write a node, in any language. `ringleader help nodes` describes what it reads
# and writes. In Python you can start from a program that runs:
#
#     ringleader new node node.py
#     ringleader run --engine sim build-raft -- python3 node.py
#
# Run it after each step: the first line that fails shows how far you have come.
# When all pass, `ringleader test -- python3 node.py` looks for rarer bugs.
# In every step, each `state` must have `role`, `term` and `leader`, and all that
# the node knows as `memory`.
suits programs that elect as Raft does
nodes 5
quorum majority
hop 10ms

say This is an exercise. For its tasks: ringleader new scenario build-raft.ring
say To try your node: ringleader run --engine sim build-raft -- python3 node.py

# Step 1: Votes
# A node has a role, a term and a vote; it begins as a follower in term 0.
# Its timer runs for 150 to 300 ms, chosen at random each time.
# - When the timer runs out, a follower or candidate becomes a candidate in the
#   next term, votes for itself, asks all others, and restarts the timer.
# - Every message carries its sender's term. A lower term is ignored.
#   A higher term first makes the node a follower in that term, with no
#   vote cast and no leader; then the message is handled.
# - A node votes once per term, for the first that asks, and restarts its timer.
# - A candidate leads when more than half of all nodes have voted for it. A
#   message may arrive twice.
# For now a leader stays leader: it does nothing, whatever it reads.
+0s  partition A B | C D E
+0s  expect no leader in A B for 1s
+0s  expect leader in C D E within 5s
+0s  expect term 1 within 0s
+0s  heal
+0s  kill leader
+0s  expect leader in others within 5s

# Step 2: Heartbeats
# So far the others keep electing, because they never learn who has won.
# - A leader sends a heartbeat to all others, at once and then every 50 ms.
# - A follower or candidate that reads one follows its sender, names it as its
#   `leader`, and restarts the timer.
+0s  revive all
+0s  expect agreement within 5s
+0s  expect stable for 1s
+0s  kill leader
+0s  expect agreement within 5s
+0s  expect term 2 within 0s

# Step 3: Old leaders
# A leader that was partitioned or paused comes back, and does not know that
# another has been elected.
# - Now a leader reads messages, too. A higher term makes it a follower,
#   like any other node; it then uses the follower's timer again.
# - The old leader's heartbeats have a lower term, so the others ignore them.
+0s  revive all
+0s  expect agreement within 5s
+0s  isolate leader
+0s  expect leader in others within 5s
+0s  heal
+0s  expect agreement within 5s
+0s  pause leader
+500ms expect agreement within 5s
+0s  resume all
+0s  expect agreement within 5s

# Step 4: Crashes
# A node that crashes begins again with `init`, and knows nothing but what it
# has stored. It can crash between any two lines that it writes.
# - Whenever term or vote change, `store` both, before you send anything.
# - At `init` take them from `stored`.
+0s  expect agreement within 5s
+0s  kill all
+100ms revive all
+0s  expect agreement within 5s

requires node-protocol
