# What transcripts ask `explain` about, and look at.  The built-in scenario of this name is for people, and may change.
nodes 5
quorum majority

0s      expect leader in A B within 10s
+200ms  partition A B | C D E
+0s     expect no leader in A B within 10s
+0s     expect leader in C D E within 10s
+0s     expect agreement in C D E within 10s
+500ms  expect no leader in A B within 0s
+0s     heal
+0s     expect agreement within 10s
+0s     expect stable for 1s
