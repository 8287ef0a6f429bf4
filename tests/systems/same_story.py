#!/usr/bin/env python3
"""same_story.py TRACE LOGS: does `ringleader explain LOGS` tell what the run's own trace does?

Prints a line for each claim, with NOT before it if it does not hold, and then exits with 1.
"""
import json
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "oracles/logs"))
from judge import Truth, Verdict
from recorded import read_trace

trace, logs = sys.argv[1:]
said = json.loads(subprocess.check_output(["ringleader", "explain", "--format", "json", logs]))
verdict = Verdict(Truth(read_trace(trace)), said)
claims = {"nothing is false": verdict.false_statements(),
          "nothing is left out": [f"{key}: {one}" for key, some in verdict.omissions().items()
                                  for one in some]}
for claim, wrong in claims.items():
    print(f"NOT {claim}: {'; '.join(wrong)}" if wrong else claim)
sys.exit(any(claims.values()))
