# A broken rule: a node votes too early, and two lead
nodes 3
quorum majority
hop 40ms
lease 2s
break wait-after-revive

say This ring breaks one rule on purpose, wait-after-revive: a revived node does
say not wait before it votes. So far all is well, because the rule matters only
say when several things go wrong together.
+0s  expect leader A within 10s

say First, C must be free to vote for another node. Isolate C (press 3 and i),
say and wait until it starts a pre-vote.
ask isolate C
+0s  expect role C pre-candidate within 20s
stop-clock

say A's lease now depends on the vote of B. The next steps must happen within
say that lease, so the clock is stopped. Kill B (press 2 and k) and revive it
say (press r). B then ignores that its vote for A is still valid.
stop-clock
ask kill B
ask revive B
+0s  expect violation lease-within-votes within 10s

say Now let B and C reach each other, but not A. Partition the network (press p
say and then Enter), and watch.
stop-clock
ask partition A | B C
+0s  expect violation single-leader within 10s

say Now there are two leaders. Every rule of the election prevents a failure
say like this one. In a terminal, `ringleader list rules` lists the rules, and
say the model checker, `ringleader test --only model`, finds such failures.
stop-clock
