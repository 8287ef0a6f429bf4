# A late write, when nobody is left who knew the term of its writer
nodes 5
quorum active
hop 10ms

say D and E are cut off before A is elected, so they never hear of term 1. Then
say A freezes just before it writes, and B and C die.
+0s  partition A B C | D E
+0s  expect leader A within 10s
+0s  pause A before-write
+1s  kill B C
+0s  expect leader D within 20s

+1H  say D and E have elected D. If D led in term 1 as well, nobody could tell its
say writes from the late one of A. Now A wakes.
+0s  resume A
+0s  expect write refused within 10s

say Refused. The list of active nodes remembers which terms were given, so D
say leads in term 2.
