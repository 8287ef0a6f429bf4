# A late write arrives when no live node knows the term of its writer
nodes 5
quorum active
hop 10ms

say D and E are partitioned before A is elected, so they never hear of term 1.
say Then A is paused just before a write, and B and C are killed.
+0s  partition A B C | D E
+0s  expect leader A within 10s
+0s  pause A before-write
+1s  kill B C
+0s  expect leader D within 20s

+1H  say D and E have elected D. If D led in term 1 as well, the resource could not
say tell its writes from A's late one. Now A resumes.
+0s  resume A
+0s  expect write refused within 10s

say A's write was rejected. The membership records which terms were used, so
say D leads in term 2.
