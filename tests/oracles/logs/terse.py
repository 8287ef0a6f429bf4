#!/usr/bin/env python3
"""terse.py ARGUMENT... - prints each statement of `explain` on one line, with the lines that it names."""
import json
import subprocess
import sys
from pathlib import Path


def place(line):
    return f"{Path(line['file']).name.replace('.log', '')}:{line['line']}"


def lines(statement):
    return f"({place(statement['first_line'])} to {place(statement['last_line'])})"


def show_incident(kind, incident):
    nodes = [f"{key}={incident[key]}" for key in ("node", "other", "old_leader", "new_leader") if incident.get(key)]
    length = "no length" if incident["length_s"] is None else f"{incident['length_s']:g} s"
    near = [f"{key}={incident[key]['name']}" for key in ("cause", "came_before", "meanwhile") if key in incident]
    print(f"{kind}:", *nodes, lines(incident), length, *near)


def show(answer):
    for lead in answer["leaders"]:
        print("led:", lead["node"], lines(lead), *[key for key in ("hearsay", "ended", "next_start") if lead.get(key)])
    for kind in ("open", "two_leaders", "failovers", "elections", "without_leader"):
        for incident in answer[kind]:
            show_incident(kind, incident)
    for trouble in answer["troubles"]:
        print("trouble:", trouble["says"], f"x{trouble['times']}", lines(trouble), trouble["advice"] or "no advice")
    for clock in answer["clocks"]:
        print("clock:", clock["node"], "varies" if clock["varies"] else f"{clock['ahead_s']:+.1f} s", lines(clock))
    for step in answer["backward_stamps"]:
        print(f"backwards: {step['back_s']:g} s", lines(step))
    if answer["other_groups"]:
        print("group:", answer["group"], "and not", *answer["other_groups"])


show(json.loads(subprocess.check_output(["ringleader", "explain", "--format", "json", *sys.argv[1:]])))
