# Two leaders die in a row, and the last node has seen neither of them
nodes 3
quorum active
hop 10ms

say C is killed before the first election, so it has stored no term. A will lead
say and die, and then B. When C is revived, it is alone. In which term may it
say lead?
+0s  kill C
+0s  expect leader A within 10s
+1H  kill A
+0s  expect leader B within 10s
+1H  kill B
+0s  revive C
+0s  expect leader C within 10s

say It leads in term 3. The shared resource has seen term 2, and would reject a
say write of term 1. The membership records which terms have been used.
+0s  expect term leader >= 3 within 0s
+0s  expect stable for 1s

needs a quorum of the live nodes only
