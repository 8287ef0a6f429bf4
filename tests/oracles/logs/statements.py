#!/usr/bin/env python3
"""statements.py DIR... - checks each statement of `ringleader explain` against the log lines that it cites.

Prints the unsupported statements, and exits with 1 if there are any.
"""
import json
import re
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True
from plain_reader import DAY_S, can_produce, lines_of, matches, variants_of_line, rules_for, search, timestamps_at
from recorded import seconds

ROUNDING_S = 0.0021  # times are printed in milliseconds

CLAIMS = {"leader", "leads"}
HAS_LED = {"steps-down", "resigns"}
NAMES = {"follows", "names", "other-leader"}
ENDS = HAS_LED | {"follower", "stop", "crashed", "lost"}
CHANGES = CLAIMS | NAMES | ENDS | {"leaderless", "pre-vote", "candidate", "start"}
PROBLEMS = {"cause", "request", "obstacle", "symptom"}
LISTS_OF_NAMES = ("nodes", "other_groups", "mixed_logs", "unknown_order", "unread", "time_warnings")


class UnsupportedStatement(Exception):
    pass


def require(condition, error_text):
    if not condition:
        raise UnsupportedStatement(error_text)


def place(line):
    return line["file"], line["line"]


def source(line):
    lines = lines_of(line["file"])
    require(1 <= line["line"] <= len(lines), "there is no such line")
    return lines[line["line"] - 1]


def words(text):
    return re.findall(r"[^\W_]+", text)


class ResultChecker:
    def __init__(self, logs, result, text):
        self.logs, self.result, self.text = logs, result, text
        self.rules = rules_for(result["system"])

    # ---- one line

    def check_quote(self, line):
        """A quote may be cut in a word at either end, and JSON is quoted in another order."""
        whole = " ".join([source(line), *variants_of_line(source(line))])
        require(line["text"] and all(word in whole for word in words(line["text"])),
                "the quote is not from its line")

    def check_time(self, line, timestamp, writer=None):
        if timestamp is None:
            # Behind other words, a time may be a part of the message.
            require(not re.match(r"\W?\d{4}-\d\d-\d\d[ T]\d", source(line)), "the time is left out")
            return

        offsets_s = [one["ahead_s"] for one in self.result["clocks"] if writer in (None, one["node"])]
        if not offsets_s or writer is None or self.result["backward_timestamps"]:
            offsets_s.append(0)

        for written in timestamps_at(*place(line), timestamp[:4]):
            for offset_s in offsets_s:
                off_s = seconds(timestamp) + offset_s - written
                if abs(off_s if written > DAY_S else (off_s + 1) % DAY_S - 1) < ROUNDING_S:
                    return
        raise UnsupportedStatement("the time is not that of its line")

    def check_meaning(self, line, meanings):
        require(any(rule.means & meanings and matches(rule, source(line)) for rule in self.rules),
                "no rule gives the line that meaning")

    def rules_behind(self, statement):
        return [rule for rule in self.rules if rule.block == statement.get("name")
                and (not rule.block or can_produce(rule, statement["description"]))]

    def check_event(self, statement, kinds):
        self.check_quote(statement["line"])
        self.check_time(statement["line"], statement["at"], statement["node"])
        require(any(matches(rule, source(statement["line"])) for rule in self.rules_behind(statement)
                    if rule.means & kinds), "no rule says that of the line")

    # ---- two lines

    def check_period(self, statement):
        first, last = statement["first_line"], statement["last_line"]
        self.check_quote(first)
        self.check_quote(last)
        writer = None if "other" in statement else statement["node"]
        self.check_time(first, statement["from"], writer)

        # A timestamp of whole seconds may seem to lie before the first line.  It is then rounded up.
        is_coarse = statement["from"] and any(timestamp % 1 == 0 and 0 < seconds(statement["from"]) - timestamp < 1
                                         for timestamp in timestamps_at(*place(last), statement["from"][:4]))
        if not (is_coarse and statement["until"] == statement["from"]):
            self.check_time(last, statement["until"], writer)

    def check_length(self, statement):
        length_s = max(seconds(statement["until"]) - seconds(statement["from"]), 0)
        require(abs(statement["length_s"] - length_s) < ROUNDING_S, "the length is not that of its lines")

    # ---- statements

    def check_lead(self, statement):
        """A line that names its own writer as the leader is a claim, too."""
        claims = CLAIMS | HAS_LED | {"follows"}
        self.check_period(statement)
        self.check_meaning(statement["first_line"], claims)
        self.check_meaning(statement["last_line"], ENDS if statement["ended"] else claims)
        require(any((one["node"], one["line"]["file"]) == (statement["node"], statement["first_line"]["file"])
                    for one in self.result["timeline"]), "the line is another node's")

    def check_overlap(self, statement):
        self.check_period(statement)
        if statement["length_s"] is not None:
            self.check_length(statement)
        for node in (statement["node"], statement["other"]):
            require(any(lead["node"] == node and lead["from"] <= statement["from"] and statement["until"] <= lead["until"]
                        for lead in self.result["leaders"]), "no lead of that node covers it")

    def check_change(self, statement):
        self.check_event(statement, CHANGES)
        self.check_quote(statement["last_line"])
        self.check_time(statement["last_line"], statement["until"], statement["node"])

    def check_problem(self, statement):
        self.check_event(statement, PROBLEMS)
        self.check_period(statement)
        rules = self.rules_behind(statement)
        says = next(rule.says for rule in rules if matches(rule, source(statement["line"])))
        rules = [rule for rule in rules if rule.says == says]
        named = {place(statement[key]) for key in ("line", "first_line", "last_line")}
        found = {(log, number) for log in self.logs for rule in rules for number in search(rule, log)}
        require(named <= found, "no rule says that of the line")

        # The sentence is counted for each peer.  A line that other blocks match, too, or in a file of
        # several writers, may count elsewhere.
        alike = [one for one in self.result["problems"] if (one["name"], one["node"]) == (statement["name"], statement["node"])
                 and any(can_produce(rule, one["description"]) and matches(rule, source(one["line"])) for rule in rules)]
        file = statement["line"]["file"]
        competitors = [rule for rule in self.rules if rule.block and rule.says != says]
        if statement is alike[0]:
            sure = {(log, number) for log, number in found if log == file
                    and not any(rule.has_least for rule in rules)
                    and Path(log).name.split(".")[0] == statement["node"]
                    and not any(matches(rule, lines_of(log)[number - 1]) for rule in competitors)}
            require(len(sure) <= sum(one["times"] for one in alike), "the count is not that of the lines")

        writes = {one["line"]["file"] for one in self.result["timeline"] + alike if one["node"] == statement["node"]}
        possible = {(log, number) for log, number in found if log in writes} | named
        if "{who}" in says and statement["peer"] not in self.result["nodes"]:
            possible = {(log, number) for log, number in possible
                        if all(word in lines_of(log)[number - 1] for word in words(statement["peer"]))}
        require(len(named) <= statement["times"] <= len(possible), "the count is not that of the lines")

    def check_clock(self, statement):
        for key, sign in (("first_line", ">"), ("last_line", "<")):
            self.check_quote(statement[key])
            self.check_meaning(statement[key], {word for rule in self.rules for word in rule.means
                                           if word[0] == sign})

    def check_step(self, statement):
        self.check_quote(statement["first_line"])
        self.check_quote(statement["last_line"])
        before, after = (timestamps_at(*place(statement[key]), "2000") for key in ("first_line", "last_line"))
        require(any(abs(a - b - statement["back_s"]) < ROUNDING_S for a in before for b in after),
                "the timestamps do not run backwards by that much")

    # ---- the whole result

    def check_order(self):
        """A log may have its newest line first."""
        numbers = {}
        for statement in self.result["timeline"]:
            numbers.setdefault((statement["line"]["file"], statement["node"]), []).append(statement["line"]["line"])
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

        counts = re.match(r"(\d+) leadership periods?(?: with (\d+) overlaps?)?, (\d+) events?, (\d+) known", self.text)
        require(counts and [int(count or 0) for count in counts.groups()]
                == [len(self.result[key]) for key in ("leaders", "overlaps", "timeline", "problems")],
                "the first line does not count the lists")

    def checks(self):
        """(what is checked, function, its arguments)"""
        of_list = {"leaders": self.check_lead, "overlaps": self.check_overlap,
                   "timeline": self.check_change, "problems": self.check_problem,
                   "clocks": self.check_clock, "backward_timestamps": self.check_step}
        for key, rows in self.result.items():
            if key in of_list:
                yield from ((f"{key}[{i}]", of_list[key], one) for i, one in enumerate(rows))
            elif isinstance(rows, list):
                yield key, require, key in LISTS_OF_NAMES, "this test does not know the list"
        yield "timeline", self.check_order
        yield "text", self.check_text

    def errors(self):
        for what, check, *arguments in self.checks():
            try:
                check(*arguments)
            except UnsupportedStatement as error_text:
                yield f"{what}: {error_text}"


def explain(directory):
    """Returns the logs in a directory, and the result for them as JSON and as text."""
    logs = sorted(str(file) for file in Path(directory).glob("*.log*"))
    result, text = (subprocess.run(["ringleader", "explain", *options, *logs], encoding="utf-8",
                                 stdin=subprocess.DEVNULL, capture_output=True).stdout
                  for options in (["--format", "json"], []))
    return logs, json.loads(result or "{}"), text


def main():
    problems = []
    for directory in sys.argv[1:] or sys.exit(__doc__):
        logs, result, text = explain(directory)
        errors = ResultChecker(logs, result, text).errors() if result.get("system") else ["no answer"]
        problems += [f"{directory}: {one}" for one in errors]
    print("\n".join(problems) or "each statement is supported by its lines")
    return bool(problems)


if __name__ == "__main__":
    sys.exit(main())
