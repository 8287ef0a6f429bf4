# A leader whose lease has run out never competes for the lock again.
# Source: Smana/runlore#250; kubernetes/client-go#1155
# Fails with recovery: ringleader run scenarios/never-rejoins.ring -- python3 store_lock.py never-rejoins
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

0s      expect agreement within 1s
repeat 3
+200ms  isolate leader
+1500ms heal
done
+3s     end
