#!/usr/bin/env python3
"""Reads a grading as JSON. Prints its points and what is lost, and pastes each command into a shell: does it show what was seen?"""
import json
import subprocess
import sys

grading = json.load(sys.stdin)
lost = [it for it in grading.get("properties", []) if it["result"] not in ("holds", "blocked")]
names = [f"step-{it['step']}" if it["name"] == "scenario" and it["step"] else it["name"] + "?" * (it["result"] != "fails") for it in lost]
print(f"{grading['points']} of {grading.get('max_points')}, exit {grading['exit']}:", *names)
for command, seen in {(it["command"], it["seen"]) for it in lost}:
    said = subprocess.run(command, shell=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout
    if seen not in said:
        print(f"`{command}` does not show `{seen}`:\n{said}")
