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

ANSWER_LINES_MAX = 40
ROUNDING_S = 0.0021  # times are printed in milliseconds
DISORDER_S = 3  # threads write their lines this much out of order
NEARBY_S = 60

CLAIMS = {"leader", "leads"}
HAS_LED = {"steps-down", "resigns"}
NAMES = {"follows", "names", "rival"}
ENDS = HAS_LED | {"follower", "stop", "crashed", "lost"}
MISSES = ENDS | {"leaderless", "pre-vote", "candidate", "missed"}
SHOWS = CLAIMS | NAMES | HAS_LED | {"lost"}
UNSEATS = {"cause", "request"}

# What the first and the last line of each kind of incident may mean.
INCIDENTS = {"open": (MISSES, MISSES),
             "two_leaders": (CLAIMS | HAS_LED, SHOWS | ENDS),
             "failovers": (MISSES, CLAIMS | NAMES),
             "elections": (MISSES, CLAIMS | NAMES),
             "without_leader": (MISSES, MISSES | CLAIMS | NAMES)}
LISTS_OF_NAMES = ("nodes", "other_groups")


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

    def check_event(self, told, kinds=None):
        self.check_quote(told["line"])
        self.check_time(told["line"], told["at"], told["node"])
        require(any(matches(rule, source(told["line"])) for rule in self.rules_behind(told)
                    if kinds is None or rule.means & kinds), "no rule says that of the line")

    # ---- two lines

    def check_period(self, told):
        first, last = told["first_line"], told["last_line"]
        self.check_quote(first)
        self.check_quote(last)
        self.check_time(first, told["from"], told.get("first_by"))

        # A stamp of whole seconds may seem to lie before the first line.  It is then rounded up.
        is_coarse = any(stamp % 1 == 0 and 0 < seconds(told["from"]) - stamp < 1
                        for stamp in stamps_at(*place(last), told["from"][:4]))
        if not (is_coarse and told["until"] == told["from"]):
            self.check_time(last, told["until"], told.get("last_by"))

    def check_length(self, told):
        length_s = max(seconds(told["until"]) - seconds(told["from"]), 0)
        require(abs(told["length_s"] - length_s) < ROUNDING_S, "the length is not that of its lines")

        (file, first), (other, last) = place(told["first_line"]), place(told["last_line"])
        if file == other and len(self.logs) >= len(self.said["nodes"]):
            # A line without letters is only the stamp of a viewer, which may be in any zone.
            step = 1 if first < last else -1
            stamps = [stamps_at(file, number, told["from"][:4])
                      for number in range(first, last + step, step)
                      if re.search("[A-Za-z]", lines_of(file)[number - 1])]
            require(all(max(b) > min(a) - DISORDER_S for a, b in zip(stamps, stamps[1:])),
                    "the length lies across stamps that run backwards")

    # ---- statements

    def check_lead(self, told):
        self.check_period(told)
        self.check_meaning(told["first_line"], SHOWS)
        self.check_meaning(told["last_line"], ENDS if told["ended"] else SHOWS)
        require(not told["ended"] or told["last_by"] == told["node"], "another's line ends the lead")
        if told["first_by"] != told["node"]:
            self.check_meaning(told["first_line"], NAMES | {"lost"})
        if "next_start" in told:
            self.check_event(told["next_start"], {"start"})

    def check_incident(self, told, kind):
        first, last = INCIDENTS[kind]
        is_unannounced = kind == "failovers" and told["length_s"] is None
        self.check_period(told)
        self.check_meaning(told["first_line"], first | SHOWS if is_unannounced else first)
        self.check_meaning(told["last_line"], last)
        if told["length_s"] is not None:
            self.check_length(told)
        if "new_leader" in told:
            require(any((lead["node"], lead["first_line"]) == (told["new_leader"], told["last_line"])
                        for lead in self.said["leaders"]), "no lead of the new leader begins there")

        for key, kinds in (("other_claim", SHOWS | ENDS), ("cause", UNSEATS),
                           ("came_before", UNSEATS), ("meanwhile", UNSEATS | {"obstacle"})):
            if key in told:
                self.check_event(told[key], kinds)

        if "cause" in told:
            ends = [place(lead["last_line"]) for lead in self.said["leaders"] if lead["ended"]]
            require(place(told["cause"]["line"]) == place(told["first_line"]) in ends,
                    "the cause is not the line that ends the lead")
        if "came_before" in told:
            self.check_before(told["came_before"], told, is_unannounced)
        if "meanwhile" in told:
            at = seconds(told["meanwhile"]["at"])
            require(at >= seconds(told["from"]) - DISORDER_S
                    and (kind == "open" or at <= seconds(told["until"]) + DISORDER_S),
                    "it did not come meanwhile")

    def check_before(self, trouble, told, is_unannounced):
        """Within a file, the order of lines counts as well as that of stamps."""
        file, number = place(trouble["line"])
        for time, line in [("from", "first_line")] + [("until", "last_line")] * is_unannounced:
            earlier_s = seconds(told[time]) - seconds(trouble["at"])
            is_above = file == told[line]["file"] and number < told[line]["line"]
            if abs(earlier_s) <= NEARBY_S and (earlier_s > -1 or is_above):
                return
        raise Unfounded("it did not come shortly before")

    def check_trouble(self, told):
        self.check_event(told, UNSEATS | {"obstacle", "symptom"})
        self.check_period(told)
        rules = self.rules_behind(told)
        says = next(rule.says for rule in rules if matches(rule, source(told["line"])))
        rules = [rule for rule in rules if rule.says == says]
        named = {place(told[key]) for key in ("line", "first_line", "last_line")}
        found = {(log, number) for log in self.logs for rule in rules for number in search(rule, log)}
        require(named <= found, "no rule says that of the line")

        # A line that other blocks match, too, or in a file of several writers, may count elsewhere.
        file = told["line"]["file"]
        rivals = [rule for rule in self.rules if rule.block and rule.says != says]
        sure = {(log, number) for log, number in found if log == file
                and not any(rule.has_least for rule in rules)
                and Path(log).name.split(".")[0] == told["node"]
                and not any(matches(rule, lines_of(log)[number - 1]) for rule in rivals)}
        writes = {one["line"]["file"] for one in self.said["timeline"] if one["node"] == told["node"]}
        possible = {(log, number) for log, number in found if log in {file, *writes}} | named
        require(len(named | sure) <= told["times"] <= len(possible),
                "the count is not that of the lines")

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

    def gravest(self):
        said = self.said
        rank = (said["open"] or said["two_leaders"]
                or said["failovers"] + said["elections"] + said["without_leader"])
        return [one for one in rank
                if (one["length_s"] or 0) == max(other["length_s"] or 0 for other in rank)]

    def places_in(self, text):
        files = {Path(log).name: log for log in self.logs}
        found = re.findall(r"([\w.@-]+\.log(?:\.\w+)*):(\d+)(?:\s+to\s+(\d+)\b(?![.:]\w))?", text)
        return {(files.get(name), int(number)) for name, *numbers in found
                for number in numbers if number}

    def check_text(self):
        require(len(self.text.splitlines()) <= ANSWER_LINES_MAX, "the answer is too long")
        for file, number in self.places_in(self.text):
            require(file and 1 <= number <= len(lines_of(file)), "there is no such line")

        opening, gravest = self.places_in(self.text.split("\n\n")[0]), self.gravest()
        require(not gravest or any({place(one["first_line"]), place(one["last_line"])} <= opening
                                   for one in gravest), "the gravest incident is not the first")

    def checks(self):
        """(what is checked, function, its arguments)"""
        of_list = {"leaders": self.check_lead, "troubles": self.check_trouble,
                   "clocks": self.check_clock, "backward_stamps": self.check_step,
                   "timeline": self.check_event}
        for key, rows in self.said.items():
            if key in INCIDENTS:
                yield from ((f"{key}[{i}]", self.check_incident, one, key) for i, one in enumerate(rows))
            elif key in of_list:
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
                  for options in (["-v", "--format", "json"], []))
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
