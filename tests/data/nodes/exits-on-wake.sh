# A node that starts, and exits as soon as it is woken.
read -r init
echo '{"dest":"ringleader","body":{"type":"state","wake_in_ms":0}}'
read -r wake
exit 2
