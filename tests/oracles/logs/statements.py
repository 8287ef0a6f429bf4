#!/usr/bin/env python3
"""statements.py FOLDER... - holds each statement of `ringleader explain` against its lines.

Prints each statement about the logs in a FOLDER that they do not bear out, and then exits with 1.
"""
import json
import re
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True
from plain_reader import DAY_S, can_say, lines_of, matches, readings_of, rules_for, search, stamps_at
from recorded import seconds

ROUNDING_S = 0.0021  # times are printed in milliseconds

CLAIMS = {"leader", "leads"}
HAS_LED = {"steps-down", "resigns"}
NAMES = {"follows", "names", "rival"}
ENDS = HAS_LED | {"follower", "stop", "crashed", "lost"}
CHANGES = CLAIMS | NAMES | ENDS | {"leaderless", "pre-vote", "candidate", "start"}
PROBLEMS = {"cause", "request", "obstacle", "symptom"}
LISTS_OF_NAMES = ("nodes", "other_groups", "mixed_logs", "unknown_order")


class Unfounded(Exception):
    pass


def require(condition, complaint):
    if not condition:
        raise Unfounded(complaint)


def place(line):
    return line["file"], line["line"]


def source(line):
    lines = lines_of(line["file"])
    require(1 <= line["line"] <= len(lines), "there is no such line")
    return lines[line["line"] - 1]


def words(text):
    return re.findall(r"[^\W_]+", text)


class Answer:
    def __init__(self, logs, said, text):
        self.logs, self.said, self.text = logs, said, text
        self.rules = rules_for(said["system"])

    # ---- one line

    def check_quote(self, line):
        """A quote may be cut in a word at either end, and JSON is quoted in another order."""
        whole = " ".join([source(line), *readings_of(source(line))])
        require(line["text"] and all(word in whole for word in words(line["text"])),
                "the quote is not from its line")

    def check_time(self, line, stamp, writer=None):
        if stamp is None:
            # Behind other words, a time may be a part of the message.
            require(not re.match(r"\W?\d{4}-\d\d-\d\d[ T]\d", source(line)), "the time is left out")
            return

        offsets_s = [one["ahead_s"] for one in self.said["clocks"] if writer in (None, one["node"])]
        if not offsets_s or writer is None or self.said["backward_stamps"]:
            offsets_s.append(0)

        for written in stamps_at(*place(line), stamp[:4]):
            for offset_s in offsets_s:
                off_s = seconds(stamp) + offset_s - written
                if abs(off_s if written > DAY_S else (off_s + 1) % DAY_S - 1) < ROUNDING_S:
                    return
        raise Unfounded("the time is not that of its line")

    def check_meaning(self, line, meanings):
        require(any(rule.means & meanings and matches(rule, source(line)) for rule in self.rules),
                "no rule gives the line that meaning")

    def rules_behind(self, told):
        return [rule for rule in self.rules if rule.block == told.get("name")
                and (not rule.block or can_say(rule, told["says"]))]

    def check_event(self, told, kinds):
        self.check_quote(told["line"])
        self.check_time(told["line"], told["at"], told["node"])
        require(any(matches(rule, source(told["line"])) for rule in self.rules_behind(told)
                    if rule.means & kinds), "no rule says that of the line")

    # ---- two lines

    def check_period(self, told):
        first, last = told["first_line"], told["last_line"]
        self.check_quote(first)
        self.check_quote(last)
        writer = None if "other" in told else told["node"]
        self.check_time(first, told["from"], writer)

        # A stamp of whole seconds may seem to lie before the first line.  It is then rounded up.
        is_coarse = told["from"] and any(stamp % 1 == 0 and 0 < seconds(told["from"]) - stamp < 1
                                         for stamp in stamps_at(*place(last), told["from"][:4]))
        if not (is_coarse and told["until"] == told["from"]):
            self.check_time(last, told["until"], writer)

    def check_length(self, told):
        length_s = max(seconds(told["until"]) - seconds(told["from"]), 0)
        require(abs(told["length_s"] - length_s) < ROUNDING_S, "the length is not that of its lines")

    # ---- statements

    def check_lead(self, told):
        """A line that names its own writer as the leader is a claim, too."""
        claims = CLAIMS | HAS_LED | {"follows"}
        self.check_period(told)
        self.check_meaning(told["first_line"], claims)
        self.check_meaning(told["last_line"], ENDS if told["ended"] else claims)
        require(any((one["node"], one["line"]["file"]) == (told["node"], told["first_line"]["file"])
                    for one in self.said["timeline"]), "the line is another node's")

    def check_overlap(self, told):
        self.check_period(told)
        if told["length_s"] is not None:
            self.check_length(told)
        for node in (told["node"], told["other"]):
            require(any(lead["node"] == node and lead["from"] <= told["from"] and told["until"] <= lead["until"]
                        for lead in self.said["leaders"]), "no lead of that node covers it")

    def check_change(self, told):
        self.check_event(told, CHANGES)
        self.check_quote(told["last_line"])
        self.check_time(told["last_line"], told["until"], told["node"])

    def check_problem(self, told):
        self.check_event(told, PROBLEMS)
        self.check_period(told)
        rules = self.rules_behind(told)
        says = next(rule.says for rule in rules if matches(rule, source(told["line"])))
        rules = [rule for rule in rules if rule.says == says]
        named = {place(told[key]) for key in ("line", "first_line", "last_line")}
        found = {(log, number) for log in self.logs for rule in rules for number in search(rule, log)}
        require(named <= found, "no rule says that of the line")

        # The sentence is counted for each peer.  A line that other blocks match, too, or in a file of
        # several writers, may count elsewhere.
        alike = [one for one in self.said["problems"] if (one["name"], one["node"]) == (told["name"], told["node"])
                 and any(can_say(rule, one["says"]) and matches(rule, source(one["line"])) for rule in rules)]
        file = told["line"]["file"]
        rivals = [rule for rule in self.rules if rule.block and rule.says != says]
        if told is alike[0]:
            sure = {(log, number) for log, number in found if log == file
                    and not any(rule.has_least for rule in rules)
                    and Path(log).name.split(".")[0] == told["node"]
                    and not any(matches(rule, lines_of(log)[number - 1]) for rule in rivals)}
            require(len(sure) <= sum(one["times"] for one in alike), "the count is not that of the lines")

        writes = {one["line"]["file"] for one in self.said["timeline"] + alike if one["node"] == told["node"]}
        possible = {(log, number) for log, number in found if log in writes} | named
        if "{who}" in says and told["peer"] not in self.said["nodes"]:
            possible = {(log, number) for log, number in possible
                        if all(word in lines_of(log)[number - 1] for word in words(told["peer"]))}
        require(len(named) <= told["times"] <= len(possible), "the count is not that of the lines")

    def check_clock(self, told):
        for key, sign in (("first_line", ">"), ("last_line", "<")):
            self.check_quote(told[key])
            self.check_meaning(told[key], {word for rule in self.rules for word in rule.means
                                           if word[0] == sign})

    def check_step(self, told):
        self.check_quote(told["first_line"])
        self.check_quote(told["last_line"])
        before, after = (stamps_at(*place(told[key]), "2000") for key in ("first_line", "last_line"))
        require(any(abs(a - b - told["back_s"]) < ROUNDING_S for a in before for b in after),
                "the stamps do not run backwards by that much")

    # ---- the whole answer

    def check_order(self):
        """A log may have its newest line first."""
        numbers = {}
        for told in self.said["timeline"]:
            numbers.setdefault((told["line"]["file"], told["node"]), []).append(told["line"]["line"])
        for some in numbers.values():
            require(sorted(some) in (some, some[::-1]), "the lines of a log are out of order")

    def places_in(self, text):
        files = {Path(log).name: log for log in self.logs}
        found = re.findall(r"([\w.@-]+\.log(?:\.\w+)*):(\d+)(?:\s+to\s+(\d+)\b(?![.:]\w))?", text)
        return {(files.get(name), int(number)) for name, *numbers in found
                for number in numbers if number}

    def check_text(self):
        for file, number in self.places_in(self.text):
            require(file and 1 <= number <= len(lines_of(file)), "there is no such line")

        counts = re.match(r"(\d+) leads?(?: with (\d+) overlaps?)?, (\d+) events?, (\d+) known", self.text)
        require(counts and [int(count or 0) for count in counts.groups()]
                == [len(self.said[key]) for key in ("leaders", "overlaps", "timeline", "problems")],
                "the first line does not count the lists")

    def checks(self):
        """(what is checked, function, its arguments)"""
        of_list = {"leaders": self.check_lead, "overlaps": self.check_overlap,
                   "timeline": self.check_change, "problems": self.check_problem,
                   "clocks": self.check_clock, "backward_stamps": self.check_step}
        for key, rows in self.said.items():
            if key in of_list:
                yield from ((f"{key}[{i}]", of_list[key], one) for i, one in enumerate(rows))
            elif isinstance(rows, list):
                yield key, require, key in LISTS_OF_NAMES, "this test does not know the list"
        yield "timeline", self.check_order
        yield "text", self.check_text

    def complaints(self):
        for what, check, *arguments in self.checks():
            try:
                check(*arguments)
            except Unfounded as complaint:
                yield f"{what}: {complaint}"


def explain(folder):
    """The logs in a folder, and the answer for them as JSON and as text."""
    logs = sorted(str(file) for file in Path(folder).glob("*.log*"))
    said, text = (subprocess.run(["ringleader", "explain", *options, *logs], encoding="utf-8",
                                 stdin=subprocess.DEVNULL, capture_output=True).stdout
                  for options in (["--format", "json"], []))
    return logs, json.loads(said or "{}"), text


def main():
    wrong = []
    for folder in sys.argv[1:] or sys.exit(__doc__):
        logs, said, text = explain(folder)
        complaints = Answer(logs, said, text).complaints() if said.get("system") else ["no answer"]
        wrong += [f"{folder}: {one}" for one in complaints]
    print("\n".join(wrong) or "each statement rests on its lines")
    return bool(wrong)


if __name__ == "__main__":
    sys.exit(main())
