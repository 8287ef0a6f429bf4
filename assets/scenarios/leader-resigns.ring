# The leader hands over: another leads at once, without a timeout

say The leader is about to go down on purpose, perhaps for an update. So it
say resigns: it gives up its lease and tells the ring, with a token of its own.
+0s  resign leader
+0s  expect leader in others within 3R
+0s  expect agreement within 1R

say Whoever had promised it a vote was free as soon as that token passed, and
say the next best stood at once. Now the new leader crashes instead, and tells
say nobody: watch how much longer the others are bound to it.
+0s  kill leader
+0s  expect leader within 20P

say Nobody can tell a dead leader from a slow one. A leader that knows it will
say stop can say so, and save the others the wait.
+0s  revive all
+0s  expect agreement within 20P

suits programs that hand over when they read `resign`
