#!/usr/bin/env python3
"""panel.py NODE < SCREEN - prints the title and the lines of a node's panel, in one line."""

import re
import sys

rows = sys.stdin.read().splitlines()
title = re.compile(f"[╭┏][ ▸]{sys.argv[1]} .*?[╮┓]")
top, box = next((i, found) for i, row in enumerate(rows) if (found := title.search(row)))

lines = []
for row in rows[top:]:
    if row[box.start()] in "╰┗":
        break
    inside = re.sub(r"[─━╌]+(\[\d\])?", "", row[box.start() + 1 : box.end() - 1])
    lines.append(" ".join(inside.split()))
print(*filter(None, lines), sep=" | ")
