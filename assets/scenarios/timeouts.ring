# Timeouts: what silence can and cannot tell a node
nodes 3
quorum majority
hop 40ms

say A node notices a failure only when messages stop coming. It gives up after a
say set time, which is called a timeout. The bar of each vote shows such a
say timeout, and every heartbeat restarts it.
+0s  expect leader A within 10s
+0s  expect agreement within 10s

say A is about to be paused, like a program on a laptop that is closed. What
say will B and C do?
choice wait, because A is alive
choice elect another leader

say Pause A (press 1 and s), and watch the bars of B and C run out in slow
say motion.
slow 5
stop-clock
ask pause A
+0s  expect role B pre-candidate within 10s
answer 2

say The clock is stopped at the timeout, and B starts a pre-vote. B and C have
say heard nothing from A, exactly as if it had been killed. From outside, a
say paused node looks the same as one that is down or isolated.
stop-clock

say A timeout is only a guess, and this one was wrong, because A is alive. But B
say and C cannot know that, so they elect B.
+0s  expect leader B within 10s
+0s  expect agreement within 10s

say A was the leader when it was paused, and has heard nothing since. What
say happens when it resumes?
choice two nodes lead for a moment
choice A does not lead

say Resume A (press 1 and s).
slow 4
ask resume A
+0s  expect no leader in A for 1H
+0s  expect agreement within 10s
answer 2

say A checked its clock before it did anything else. Its lease had expired, so
say it did not lead even for a moment. Then it heard from B, and followed it.
+0s  expect leader B within 0s

say Short timeouts detect a failure sooner, but raise more false alarms. Here a
say false alarm costs some time, but never causes two leaders.
say Next: how the lease guarantees that.

needs ranked nodes, of which the first in the alphabet wins
