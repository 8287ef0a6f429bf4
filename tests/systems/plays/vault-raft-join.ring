# Without retry_join, a node that has lost its disk stays out until it has left and joined again.
# ringleader run vault-raft-join.ring --timeouts short -- vault retry-join=no tls=yes client=forwarded 'action.audit=vault audit enable file file_path=audit.log'
+0s  block C port 8200 outbound
+1s  expect writes C within 2P    # forwarding uses the port 8201
+0s  heal
+0s  kill C
+0s  wipe C
+0s  revive C
+0s  expect role C sealed within 10P
+0s  expect role C sealed for 1P
+0s  call leave C
+0s  call join C
+0s  expect ready within 10P
+0s  call audit A
+0s  disk A full "audit"
+1s  expect no writes for 2s
+0s  disk A works
+0s  expect writes within 10P
