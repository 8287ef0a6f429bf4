// Random tests and the model check: `ringleader run` and `ringleader check` on a source, and their
// verdicts in words that suit a page.
//
// A verdict is { holds, text, details, line, trace, at }; all but the first two may be missing.
// line: of the source, where it has thrown.  trace: the bytes of a recording that shows it at the
// moment `at`, such as '0.800 s'.
import { start } from './run.js';

export const PROGRAM = 'election.js';
export const TRACE = 'found.jsonl';
const COMPLAINT_LETTERS = 600;
const LIMITS = ['--memory', '256M', '--states', '2000000']; // of a phone, and of patience

// Each is a built-in scenario, or has its text here.
export const STORIES = [
  ['The leader dies', 'leader-dies'],
  ['Two of five nodes are partitioned', 'two-of-five.ring', `+0s partition A B | C D E
    +0s expect no leader in A B for 2s
    +0s expect leader in C D E within 10s`],
  ['Four nodes are partitioned two and two', 'two-and-two.ring', `nodes 4
    +0s partition A B | C D
    +0s expect no leader for 2s
    +0s heal
    +0s expect leader within 10s`],
  ['The leader is partitioned from the majority', 'leader-in-minority'],
  ['All nodes die and return', 'all-die-and-return'],
  ['Messages are lost', 'lossy-ring'],
  ['Each node restarts in turn', 'everyone-restarts'],
];

// What the command line advises, and what a page has to say in its place.
const ADVICE = [
  [/^open it: .*\n?|^\S+:\d+:\d+: | \((--\w+|trace line \d+)\)|^ringleader: /gm, ''],
  [/; fewer nodes, .*/g, ''],
  [/^out of memory.*/, 'The browser is out of memory. Download the code to try it in a terminal.'],
  [/`memory`|"memory"/g, '`me`'],
];
const forPage = (text) => ADVICE.reduce((now, pair) => now.replace(...pair), text).trim();

export function thrown({ text, line }) {
  return { holds: false, text: line ? `Line ${line}: ${text}` : text, line };
}

// Gives a promise of { code, out, trace }, or of { verdict } if the program had nothing to judge.
// An abort of `signal` ends the worker, and the promise stays open.
function command(words, source, { signal, files, progress }) {
  return new Promise((resolve) => {
    let out = '', complaint = '', trace, mistake;
    const lastWords = () => forPage(complaint.split('\x1b[K').at(-1)); // behind the progress
    const run = start([...words, '--trace', TRACE, '--', PROGRAM], {
      files,
      programs: { [PROGRAM]: source },
      said(text, fd) {
        if (fd === 1) out += text;
        else complaint = (complaint + text).slice(-COMPLAINT_LETTERS);
        const states = /\r(\d+) states/.exec(text);
        if (states) progress?.(Number(states[1]));
      },
      saved: (name, bytes) => { trace = bytes; },
      failed: (what) => { mistake = thrown(what); },
      ended(code, why) {
        if (mistake) resolve({ verdict: { ...mistake, trace } });
        else if ([0, 1, 3].includes(code)) resolve({ code, out, trace });
        else resolve({ verdict: { holds: false, text: why || lastWords() } });
      },
    });
    signal.addEventListener('abort', run.stop);
  });
}

// Plays one of STORIES.  `isFatal` in its verdict: the others would end the same way.
export async function test([, name, text], source, signal) {
  const words = ['run', name, '--seed', '1', '-q', '--format', 'json'];
  const files = text ? { [name]: text } : {};
  const { verdict, code, out, trace } = await command(words, source, { signal, files });
  if (verdict) return { ...verdict, isFatal: true };
  if (code === 0) return { holds: true, text: '' };
  const first = forPage(JSON.parse(out).runs[0].failures[0] ?? '');
  return { holds: false, text: first, trace, at: /\bat ([\d.]+ s):/.exec(first)?.[1] };
}

// progress(states) is called some times a second.
export async function check(source, signal, progress) {
  const words = ['check', '-j', '1', ...LIMITS];
  const { verdict, code, out, trace } = await command(words, source, { signal, progress });
  if (verdict) return verdict;
  const details = forPage(out), states = Number(/(\d+) states/.exec(out)?.[1]).toLocaleString('en');
  const found = /^(VIOLATED|FAILED): (.*)/m.exec(details)?.[2];
  const at = [...out.matchAll(/^ *\d+ +([\d.]+ m?s) /gm)].at(-1)?.[1]; // of the last step
  if (code === 1) return { holds: false, text: `Found: ${found}.`, details, trace, at };
  if (code === 3) {
    const text = `The model check did not finish. It found no violation in ${states} states, but \
there are more than a browser can hold. Keep counters and clocks out of \`me\`, or download the \
code and check it in a terminal.`;
    return { holds: null, text, details };
  }
  const text = `The model check found no violation in ${states} states. It tried every order of \
messages and timeouts among three nodes, with one crash and one duplicated message.`;
  if (!/not checked: S1/.test(out))
    return { holds: true, text: `${text} No term has two leaders.`, details };
  return { holds: null, text: `${text} To detect two leaders, it needs me.term.`, details };
}
