# The leader is paused just before a write, and resumes too late

say A leader checks its lease, and then it writes. In between it can be paused,
say for example by garbage collection or by a debugger. That happens now.
+0s  pause leader before-write

say The leader is paused just before its write. It has already checked its
say lease, and will not check again. The others wait until their votes expire.
+0s  expect leader in others within 20P

+1H  say The new leader writes, too, and each write carries the term of its writer.
say Now resume the old leader (select it with its digit, and press s).
ask resume all

say The old leader wrote at once, in its old term. The shared resource has seen
say a higher term and rejected the write. A lease alone cannot prevent such a
say write, because a pause can always come between the check and the write.
+0s  expect write refused within 20P
+0s  expect agreement within 20P
