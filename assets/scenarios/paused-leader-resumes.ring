# The leader freezes just before it writes, and wakes too late

say A leader checks its lease, and then it writes. In between it can be stopped:
say by its system, by a debugger, by the lid of a laptop. That happens now.
+0s  pause leader before-write

say It is frozen, about to write. It has already checked its lease, and will not
say check again. The others wait until that lease is over.
+0s  expect leader in others within 20P

+1H  say The new leader writes, too, and each write carries the term of its writer.
say Now wake the old one: select it by its digit, then press s.
ask resume all

say It wrote at once, in its old term. The resource that they share has seen a
say higher one, and refused. No lease can do that: whoever checks first and acts
say later may be too late.
+0s  expect write refused within 20P
+0s  expect agreement within 20P
