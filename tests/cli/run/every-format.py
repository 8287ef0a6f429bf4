#!/usr/bin/env python3
"""Runs a pass, a failure and an interruption through run and test, in each format.

Each output is parsed. Its verdict must match the exit code, and its metrics must match its trace
and the other formats. `explain` must report the same for the saved JSON and the
trace, except that an interrupted run is inconclusive. Surveys need a cluster, so they are recordings.
"""
import gzip
import json
import os
import re
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

TIMEOUT_S = 300
RECORDED = Path('tests/data/systems/recorded').resolve()
VERDICTS = {0: 'PASS', 1: 'FAIL', 3: 'INCONCLUSIVE', 130: 'ERROR'}
METRICS = {'failover_us': 'failover', 'downtime_us': 'downtime', 'split_brain_us': 'split brain',
           'lost_writes': 'lost write'}
SCENARIOS = {'easy': '1s partition A | B C D E\n+0s expect leader B within 5s\n',
             'split': 'quorum none\n1s partition A | B C D E\n3s heal\n8s end\n',
             'endless': '1000000s end\n'}


@dataclass
class Case:
    command: str
    exit: int
    run: str  # the run whose metrics are compared
    trace: str = None  # of that run
    trigger: tuple = None  # (glob, bytes): SIGINT is sent once a matching file contains the bytes
    has_metrics: str = 'text json junit tap'  # the formats that show the metrics of that run


RUN = 'run --engine sim --seed 1 --jobs 1'
TEST = 'test -n 3 --jobs 1 --only scenarios,random'
CASES = [
    Case(f'{RUN} ../easy.ring --trace ../easy.jsonl', 0, 'easy', '../easy.jsonl'),
    Case(f'{RUN} ../split.ring', 1, 'split', 'ringleader-failure-1/split.jsonl'),
    Case(f'{RUN} ../easy.ring ../endless.ring --trace ../%.jsonl', 130, 'easy',
         '../easy.jsonl', trigger=('endless.jsonl', b'')),
    Case(f'{TEST} --seeds 1..20', 0, 'leader-dies', has_metrics='json junit tap'),
    Case('test --only scenarios --break vote-timeout', 1, 'leader-dies',
         'ringleader-failure-1/leader-dies.jsonl'),
    Case(f'{TEST} --time 60m --keep ../all', 130, 'leader-dies', '../all/leader-dies.jsonl',
         trigger=('all/leader-dies.ring', b''), has_metrics='json junit tap'),
]


# ---- readers: each returns the overall verdict and the metrics of one run ----

def metrics_in_text(text):
    line = re.search(r'.*(failover|no new leader).* · .*', text)
    if line is None:
        return None

    def find(name):
        found = re.search(rf'{name} >?([\d.]+ m?s)|([\d,]+) {name}', line[0])
        return found[1] or found[2] if found else '0'

    metrics = {key: find(name) for key, name in METRICS.items()}
    lost = re.search(r'([\d,]+) of [\d,]+ acknowledged writes? lost', text)
    return {**metrics, 'lost_writes': lost[1]} if lost else metrics  # the line omits it if the reason has it


def metrics_in_table(text, run):
    rows = [re.split(r'(?: \(\d+ s\))?  +', line.strip()) for line in text.splitlines()]
    heads, cells = (next((row for row in rows if row[0] == first), []) for first in ('fault', run))
    cells = [cell.lstrip('>') if head == 'downtime' else cell for head, cell in zip(heads, cells)]  # a lower bound
    return {key: cell.rstrip('+') if cell[0].isdigit() else '0' for key, name in METRICS.items()
            for head, cell in zip(heads, cells) if head.startswith(name)}


def read_text(text, run):
    verdicts = re.findall(r'^(PASS|FAIL|INCONCLUSIVE|ERROR) ', text, re.M)
    return verdicts[-1], metrics_in_table(text, run) or metrics_in_text(text)


def read_json(text, run):
    results = json.loads(text)
    assert results['verdict'] == VERDICTS[results['exit']]

    summary, = (entry['summary'] for entry in results['runs'] if entry['name'] == run)
    return results['verdict'], {key: summary[key] for key in METRICS}


def read_junit(text, run):
    suite = ElementTree.fromstring(text)
    tests, failures, errors = (len(list(suite.iter(tag))) for tag in ('testcase', 'failure', 'error'))
    assert [tests, failures, errors] == [int(suite.get(key)) for key in ('tests', 'failures', 'errors')]

    test = suite.find(f'testcase[@name="{run}"]')
    output = '\n'.join(part.get('message') or part.text for part in test)
    return 'FAIL' if failures else 'INCONCLUSIVE or ERROR' if errors else 'PASS', metrics_in_text(output)


TAP_TO_JSON = r'''
    my ($parser, @tests) = TAP::Parser->new({ tap => join '', <STDIN> });
    while (my $line = $parser->next) {
        die $line->raw if $line->is_unknown;
        push @tests, { name => $line->description, ok => $line->is_ok ? 1 : 0 } if $line->is_test;
        $tests[-1]{yaml} = $line->data if $line->is_yaml;
    }
    die $parser->parse_errors if $parser->parse_errors;
    print encode_json(\@tests);
'''


def read_tap(text, run):
    tests = json.loads(subprocess.check_output(
        ['perl', '-MTAP::Parser', '-MJSON::PP', '-e', TAP_TO_JSON], input=text.encode()))
    verdicts = ['PASS'] + [test['yaml']['verdict'] for test in tests if not test['ok']]

    summary, = (test['yaml']['summary'] for test in tests if test['name'] == f'- {run}')
    return verdicts[-1], {key: json.loads(summary[key]) for key in METRICS}


READERS = {'json': read_json, 'text': read_text, 'junit': read_junit, 'tap': read_tap}


# ---- running ----

def is_triggered(directory, pattern, content):
    try:
        return any(content in path.read_bytes() for path in directory.glob(pattern))
    except OSError:  # temporary files come and go
        return False


def execute(case, fmt, directory):
    """Returns the exit code and the output.  The command runs in directory/work."""
    for name in 'work', 'tmp':
        (directory / name).mkdir(parents=True)
    for name, lines in SCENARIOS.items():
        (directory / f'{name}.ring').write_text(lines)

    command, *words = case.command.split()
    with open(directory / 'out', 'w') as out, open(directory / 'errors', 'w') as errors:
        process = subprocess.Popen(['ringleader', command, '--format', fmt, *words],
                                   cwd=directory / 'work', stdout=out, stderr=errors,
                                   env={**os.environ, 'TMPDIR': str(directory / 'tmp')})
    try:
        deadline = time.monotonic() + TIMEOUT_S
        while case.trigger and process.poll() is None and not is_triggered(directory, *case.trigger):
            assert time.monotonic() < deadline, f'never seen: {case.trigger}'
            time.sleep(0.1)
        if case.trigger:
            process.send_signal(signal.SIGINT)
        code = process.wait(TIMEOUT_S)
    finally:
        process.kill()

    code = 128 - code if code < 0 else code
    output = (directory / 'out').read_text('utf-8')
    assert code == case.exit, f'{fmt}: exit {code}\n{output}{(directory / "errors").read_text("utf-8")}'
    return code, output


def explain(path, fmt, directory):
    done = subprocess.run(['ringleader', 'explain', '--format', fmt, path], cwd=directory / 'work',
                          capture_output=True, encoding='utf-8', timeout=TIMEOUT_S)
    return done.returncode, done.stdout


# ---- comparing ----

def is_same_number(shown, exact):
    """Compares a displayed number to its last digit. Text output has no number for "none"."""
    if not isinstance(shown, str):
        return shown == exact

    digits, _, unit = shown.replace(',', '').partition(' ')
    last_digit = {'': 1, 'ms': 10**3, 's': 10**6}[unit] // 10**len(digits.partition('.')[2])
    return abs(int(digits.replace('.', '')) * last_digit - (exact or 0)) < last_digit


def compare(fmt, outcome, run, expected_exit, expected_metrics):
    code, output = outcome
    assert code == expected_exit, f'{fmt}: exit {code}, not {expected_exit}\n{output}'

    verdict, metrics = READERS[fmt](output, run)
    assert VERDICTS[code] in verdict, f'{fmt}: {verdict}, but exit {code}\n{output}'
    for key, expected in expected_metrics.items():
        assert metrics and is_same_number(metrics[key], expected), f'{fmt}: {key} is not {expected}\n{output}'


def check(case, outcomes):
    """`outcomes` maps each format to its directory and the future of its result."""
    saved_dir, saved = outcomes['json']
    _, saved_metrics = read_json(saved.result()[1], case.run)
    explain_exit = 3 if case.trigger else case.exit
    trace_exit = 0 if case.trigger else case.exit  # a later run was interrupted

    for fmt, (directory, future) in outcomes.items():
        metrics = saved_metrics if fmt in case.has_metrics else {}
        compare(fmt, future.result(), case.run, case.exit, metrics)
        compare(fmt, explain('../out', fmt, saved_dir), case.run, explain_exit, metrics)
        if case.trace:
            compare(fmt, explain(case.trace, fmt, directory), case.trace, trace_exit, metrics)

        left = os.listdir(directory / 'work') + os.listdir(directory / 'tmp')
        assert left == ['ringleader-failure-1'] * (case.exit == 1), f'{fmt}: has left {left}'

    show(case.command.split()[0], case.exit, saved_metrics)


def check_survey(name, expected_exit, has_metrics='text json junit tap'):
    saved, directory = RECORDED / f'survey-{name}.json', Path(name).resolve()
    (directory / 'work').mkdir(parents=True)
    (directory / 'work/trace').write_bytes(gzip.decompress(saved.with_suffix('.jsonl.gz').read_bytes()))
    _, saved_metrics = read_json(saved.read_text('utf-8'), 'kill-all')

    for fmt in READERS:
        metrics = saved_metrics if fmt in has_metrics else {}
        compare(fmt, explain(saved, fmt, directory), 'kill-all', expected_exit, metrics)
        compare(fmt, explain('trace', fmt, directory), 'trace', expected_exit, metrics)
    show('survey', expected_exit, saved_metrics)


def show(command, code, metrics):
    """The transcript shows that there was something to compare."""
    facts = [f'{key} {number}' for key, number in metrics.items() if number]
    print(f'{command}: {VERDICTS[code]}', f'exit {code}', *facts, sep=', ')


def main():
    signal.signal(signal.SIGINT, signal.default_int_handler)  # or children may inherit "ignore"

    with ThreadPoolExecutor(len(CASES) * len(READERS)) as pool:
        def start(case, fmt):
            directory = Path(f'{CASES.index(case)}-{fmt}').resolve()
            return directory, pool.submit(execute, case, fmt, directory)

        outcomes = [{fmt: start(case, fmt) for fmt in READERS} for case in CASES]
        for case, case_outcomes in zip(CASES, outcomes):
            check(case, case_outcomes)

    check_survey('pass', 0)
    check_survey('fail', 1)
    check_survey('interrupted', 3, has_metrics='json tap')


main()
