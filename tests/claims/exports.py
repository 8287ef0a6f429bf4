"""The screens of `export` in ANSI and SVG."""
import html
import re

import runs
from sentences import require


def check(run, world):
    def export(*options):
        return runs.ringleader("export", run.trace, *options).stdout

    t_us = run.random.choice([event["t_us"] for event in world.of("command")] + [0])

    # dashboard.py checks the screen as text.  The other formats must have the same words.
    form = run.random.choice(["ansi", "svg"])
    text, other = (export("--format", each, "--at", f"{t_us + 1}us") for each in ("text", form))
    other = re.sub(r"\x1b\[[\d;]*m", "", other) if form == "ansi" else html.unescape("".join(re.findall(r"<text.*?</text>", other, flags=re.S)))
    letters = [re.sub(r"[^A-Za-z\d]", "", re.sub(r"</?t(ext|span)[^>]*>", "", each)) for each in (text, other)]
    yield from require(letters[0] == letters[1], f"the screen as {form}", letters)
