#!/bin/bash
# Calls api.py once, as `curl -f` would.
exec 3<> /dev/tcp/127.0.0.1/3000 || exit
printf 'GET /orders HTTP/1.0\r\n\r\n' >&3
read -r _ status reason <&3
[ "$status" = 200 ] || { echo "error: $status $reason"; exit 1; }
