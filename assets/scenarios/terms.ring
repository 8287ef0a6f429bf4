# Terms number the leaders, so old messages are harmless
nodes 3
quorum majority
hop 40ms

say Leaders are numbered, and the number is called a term. It only rises, and a
say node votes for at most one leader in each term. A is elected first, so it
say leads term 1.
+0s  expect leader A within 10s
+0s  expect agreement within 10s

say Kill the leader (press K), and watch the terms in the boxes.
ask kill leader
+0s  expect leader B within 10s
+0s  expect agreement within 10s
+0s  expect term B C >= 2 within 0s

say B took the next number, and C voted for it. Every message carries the term
say of its sender. If a message of term 1 arrived now, B and C would see that it
say is out of date, and ignore it.

say Revive A (press r). After a crash a node knows only what it has stored on
say its disk: its term and its last vote. So A starts in term 1.
stop-clock
ask revive A

say A comes first in the alphabet, and led before. What happens next?
stop-clock
choice A takes over again
choice A follows B

say Continue, and watch A's box. A revived node first waits until any vote that
say it gave before the crash has expired. Then it answers B's heartbeat.
slow 3
stop-clock
wait key
+0s  expect term A >= 2 within 10s
+0s  expect agreement within 10s

say A saw a higher term than its own, adopted it, and voted for B. The alphabet
say only decides between candidates. It never removes a working leader.
answer 2
+0s  expect leader B within 0s

say Now B will die. Who leads next, and in which term?
choice A, in term 1 again
choice A, in term 3

say Kill the leader (press K).
ask kill leader
+0s  expect leader A within 10s
+0s  expect term A >= 3 within 0s
answer 2

say No term is used twice, so of two leaders the later one always has the higher
say term. Nodes can therefore tell old from new without a clock.
+0s  expect agreement within 10s

say Next: how many votes a leader needs, and why.

needs ranked nodes, of which the first in the alphabet wins
