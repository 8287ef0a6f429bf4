# A node that exits on its first `wake`.
read -r init
echo '{"dest":"ringleader","body":{"type":"state","wake_in_ms":0}}'
read -r wake
exit 2
