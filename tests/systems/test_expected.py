"""`survey --expected` and `--update`, end to end."""

# slow: it waits for many small clusters.
# workers: 3

import json
import re
from xml.etree import ElementTree

import pytest
from lib import FAIL, INCONCLUSIVE, NOTEBOOK, PASS, USAGE, wait_for

FORGETFUL = f"-n 2 --expected known -- {NOTEBOOK} forgetful"  # it loses its writes in `kill-all`


def verdicts(output):
    return dict(re.findall(r"^  ([a-z-]+) .*  ([A-Z]+)$", output, re.MULTILINE))


def test_an_update_makes_a_failing_survey_pass_until_it_gets_worse(cli):
    known = cli.directory / "known"
    (cli.directory / "target").write_text("# reviewed\nkill skip  # it has no failover\n")
    known.symlink_to("target")

    updated = cli(f"survey --only kill,kill-all --update {FORGETFUL}")
    assert updated.returncode == PASS
    assert re.search(r"^\+ kill-all +lost-writes<=\d+  downtime<=\d+s$", updated.stdout, re.MULTILINE)
    assert known.is_symlink()
    assert known.read_text().startswith("# reviewed\nkill skip  # it has no failover\nkill-all ")

    # A busy machine can stretch any number, so only the kind of failure is kept.
    known.write_text(re.sub(r"<=\w+", "", known.read_text()))
    accepted = cli(f"survey --only kill,kill-all {FORGETFUL}")
    assert accepted.returncode == PASS
    assert verdicts(accepted.stdout) == {"kill": "SKIP", "kill-all": "XFAIL"}
    assert not list(cli.directory.glob("ringleader-failure-*"))

    known.write_text("kill-all lost-writes<=1\n")
    worse = cli(f"survey --only kill-all {FORGETFUL}")
    assert worse.returncode == FAIL
    assert re.search(r"FAIL  kill-all: lost-writes \d+, expected at most 1\n", worse.stdout)
    assert "To see the failure: ringleader ringleader-failure-1/kill-all.jsonl" in worse.stdout


def test_every_format_and_merged_shards_know_the_results(cli):
    (cli.directory / "known").write_text("kill skip\nkill-all lost-writes\nfollower-partition split-brain\n")
    for shard in 1, 2:
        done = cli(f"survey --only kill,kill-all,follower-partition --shard {shard}/2 --format json {FORGETFUL}")
        assert done.returncode == PASS
        (cli.directory / f"{shard}.json").write_text(done.stdout)

    def merged(options):
        done = cli(f"explain 1.json 2.json {options}")
        assert done.returncode == PASS
        return done.stdout

    text = merged("--report report.md")
    assert verdicts(text) == {"kill": "SKIP", "kill-all": "XFAIL", "follower-partition": "XPASS"}
    assert "XPASS accepted, but did not occur: split-brain in follower-partition" in text
    assert re.search(r"\| kill-all .*XFAIL", cli.read("report.md"))

    result = json.loads(merged("--format json"))
    assert (result["passed"], result["failed"], result["xfailed"], result["xpassed"]) == (0, 0, 1, 1)
    assert [run.get("expectation") for run in result["runs"]] == [None, "xpass", "xfail"]

    suite = ElementTree.fromstring(merged("--format junit"))
    assert (suite.get("failures"), suite.get("errors"), suite.get("skipped")) == ("0", "0", "2")
    assert suite.find("testcase[@name='kill-all']/skipped").get("message").startswith("XFAIL: lost-writes")

    tap = re.findall(r"^((?:not )?ok) \d - (\S+) # (\w+)", merged("--format tap"), re.MULTILINE)
    assert tap == [("ok", "kill", "SKIP"), ("ok", "follower-partition", "TODO"), ("not ok", "kill-all", "TODO")]


@pytest.mark.parametrize("update", ["", "--update"])
def test_an_inconclusive_row_is_neither_accepted_nor_updated(cli, update):
    (cli.directory / "known").write_text("kill no-failover lost-writes\n")

    # The deadline that `kill` misses is only assumed.
    assert cli(f"survey --only kill {update} {FORGETFUL}").returncode == INCONCLUSIVE
    assert cli.read("known") == "kill no-failover lost-writes\n"


def test_an_interrupted_update_writes_only_the_finished_rows(cli):
    options = "--only kill,kill-all --update --set wait-timeout=10m -j 2"  # `kill` never fails over
    with cli.start(f"survey {options} {FORGETFUL}"):
        wait_for(lambda: "XFAIL" in cli.read("stdout"))
        (cli.directory / "known").write_text("kill downtime<=1s  # written meanwhile\n")

    assert re.fullmatch(r"kill downtime<=1s  # written meanwhile\nkill-all .*\n", cli.read("known"))


def test_errors_have_their_position_and_start_nothing(cli):
    lines = ["partiton", "kill lost-write", "pause downtime <= 1s", "wipe downtime<=1", "reset no-failover<=1"]
    lines += ["store-kill", "link-cut-2 skip", "upgrade skip", "link-cut-2", "crash \x1b[2J"]
    (cli.directory / "known").write_text("\n".join(lines))
    done = cli(f"survey --update {FORGETFUL}")

    assert (done.returncode, done.stdout, cli.read("known")) == (USAGE, "", "\n".join(lines))
    assert re.findall(r"^known:(\d+:\d+): ", done.stderr, re.MULTILINE) == "1:1 2:6 3:16 4:6 5:7 6:1 9:1 10:7".split()
    assert "unknown row `partiton`; did you mean `partition`?" in done.stderr
    assert "\x1b" not in done.stderr

    (cli.directory / "known").write_text("kill app-downtime<=5s\n")
    unmeasured = cli(f"survey {FORGETFUL}")
    assert unmeasured.returncode == USAGE
    assert "known:1:6: `app-downtime` requires an application" in unmeasured.stderr

    missing = cli(f"survey --expected missing -- {NOTEBOOK}")
    assert (missing.returncode, "add --update" in missing.stderr) == (USAGE, True)
