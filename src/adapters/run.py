"""Runs `python3 -m ringleader` without importing from the current directory."""

import runpy

runpy.run_module("ringleader", run_name="__main__", alter_sys=True)
