# A leader that is killed is replaced, and one that is alone steps down.
nodes   3
quorum  majority
seed    7

0s      expect leader A within 1s
+100ms  kill leader
+0s     expect leader in others within 3s
+0s     revive A
+0s     delay 5ms A > B
repeat 2
    +50ms   cut A > C
    +50ms   heal
done
+100ms  partition A | B | C
+0s     expect no leader within 3s
+0s     end
