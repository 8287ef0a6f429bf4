# Terms number the leaders, so that old news does no harm
nodes 3
quorum majority
hop 40ms

say Leaders are numbered, and the number is called a term. It only rises, and in
say one term a node votes for one leader, never for two. A is elected first, so
say it leads term 1.
+0s  expect leader A within 10s
+0s  expect agreement within 10s

say Press K to kill the leader, and watch the terms in the boxes.
ask kill leader
+0s  expect leader B within 10s
+0s  expect agreement within 10s
+0s  expect term B C >= 2 within 0s

say B took the next number, and C voted for it. Every message carries its
say sender's term. If one of term 1 turned up now, B and C would see that it
say is old, and ignore it.

say A has the better name, and led before. What happens when it returns?
choice A takes over again
choice A follows B

say Press 1 and r: a digit or a tap selects a node, r revives it. A knows only
say what it kept on its disk, its term and last vote. So it wakes up in term 1.
stop-clock
ask revive A

say Press Enter, and watch A's box. A node that returns first waits until any
say promise that it may have given is over. Then it listens to B's heartbeat.
slow 3
stop-clock
wait key
+0s  expect term A >= 2 within 10s
+0s  expect agreement within 10s

say A saw a higher term than its own, adopted it, and voted for B. A better
say name counts among candidates, never against a leader.
answer 2
+0s  expect leader B within 0s

say Now B will die. Who leads next, and in which term?
choice A, in term 1 again
choice A, in term 3

say Press K to kill the leader.
ask kill leader
+0s  expect leader A within 10s
+0s  expect term A >= 3 within 0s

say No number is used twice, so of two leaders the later has the higher term.
say That is all a term is, and it needs no clock.
answer 2
+0s  expect agreement within 10s

say Next: how many votes does a leader need, and why so many?

needs ranks: the best name that can lead does
