#!/usr/bin/env python3
"""terse.py ARGUMENT... - prints each statement of `explain` but the timeline on one line."""
import json
import subprocess
import sys
from pathlib import Path


def place(line):
    return f"{Path(line['file']).name.replace('.log', '')}:{line['line']}"


def lines(statement):
    return f"({place(statement['first_line'])} to {place(statement['last_line'])})"


def show(response):
    for lead in response["leaders"]:
        print("led:", lead["node"], lines(lead), *["ended"] * lead["ended"])
    for overlap in response["overlaps"]:
        length = "no length" if overlap["length_s"] is None else f"{overlap['length_s']:g} s"
        print("overlap:", overlap["other"], overlap["node"], lines(overlap), length,
              *["if the clocks agree"] * overlap["assumes_clocks_agree"])
    for problem in response["problems"]:
        print("problem:", problem["name"], "of", problem["node"], *filter(None, [problem["peer"]]), f"x{problem['times']}", lines(problem))
    for log in response["mixed_logs"]:
        print("mixed:", log)
    for clock in response["clocks"]:
        print("clock:", clock["node"], "varies" if clock["varies"] else f"{clock['ahead_s']:+.1f} s", lines(clock))
    for step in response["backward_timestamps"]:
        print(f"backwards: {step['back_s']:g} s", lines(step))
    if response["other_groups"]:
        print("group:", response["group"], "and not", *response["other_groups"])


show(json.loads(subprocess.check_output(["ringleader", "explain", "--format", "json", *sys.argv[1:]])))
