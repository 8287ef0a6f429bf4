"""`survey --expected` and `--update`, end to end."""

# alone: it starts two clusters at once.

import re

from lib import FAIL, NOTEBOOK, PASS, wait_for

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


def test_an_interrupted_update_writes_only_the_finished_rows(cli):
    options = "--only kill,kill-all --update --set wait-timeout=10m -j 2"  # `kill` never fails over
    with cli.start(f"survey {options} {FORGETFUL}"):
        wait_for(lambda: "XFAIL" in cli.read("stdout"))
        (cli.directory / "known").write_text("kill downtime<=1s  # written meanwhile\n")

    assert re.fullmatch(r"kill downtime<=1s  # written meanwhile\nkill-all .*\n", cli.read("known"))
