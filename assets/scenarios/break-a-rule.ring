# Break a rule yourself: a node forgets its promise, and two lead
nodes 3
quorum majority
hop 40ms
lease 2s
break wait-after-revive

say In this ring one rule is broken, "abstain": that a node which returns from
say the dead has to wait. All is well so far: a rule is only missed when a lot
say goes wrong at once.
+0s  expect leader A within 10s

say First, C must be free to vote.
say Press 3 and i to cut it off, and wait until it stands for election.
ask isolate C
+0s  expect role C pre-candidate within 20s
stop-clock

say The lease of A now rests on the vote of B alone. The rest must happen within
say that lease, so the clock is stopped.
say Press 2 and k, then r: B dies, returns, and has forgotten what it promised.
stop-clock
ask kill B
ask revive B
+0s  expect violation S5 within 10s

say Now let B and C find each other, without A: press p and then Enter, and
say watch.
stop-clock
ask partition A | B C
+0s  expect violation S2 within 10s

say Two leaders. Behind each rule there is a failure like this one. The command
say `ringleader list rules` names them, and `ringleader check` finds them.
stop-clock
