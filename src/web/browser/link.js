// Parses the URL fragment as a dashboard command line.  The fragment is untrusted, so it may only
// configure the simulation and the view.
import { launch } from './dashboard.js';
import { notice } from './announce.js';

const FLAGS = 'readonly ascii'.split(' ');
const WITH_VALUE = `nodes quorum seed break engine names overlap recover max-downtime scenario at
  speed theme`.split(/\s+/);
const SETTINGS = `hop heartbeat lease vote-timeout pre-vote-interval hop-timeout drift unsafe ring
  leader-sends`.split(/\s+/);
const NAME = /^(?!run$)\w[\w.-]*$/; // of a scenario, or `course`: no path
const QUOTED_MAX = 200, WORDS_MAX = 100;

// ---- parsing

// A % that encodes nothing stays, as in `loss 10%`.
function decode(text) {
  return text.replace(/(%[\da-f]{2})+/gi, codes => {
    const bytes = Uint8Array.from(codes.slice(1).split('%'), code => parseInt(code, 16));
    return new TextDecoder().decode(bytes);
  });
}

// Splits a line like a shell.  Reports an unterminated quote in `problems`.
function split(line, problems) {
  const unquote = (part, single, double, escaped) => {
    const quoted = single ?? double;
    if (quoted?.length === part.length - 1) problems.push('it seems to be incomplete');
    return double?.replace(/\\(["\\])/g, '$1') ?? single ?? escaped;
  };
  const part = /'([^']*)'?|"((?:\\[^]|[^"])*)"?|\\([^])/g;
  const words = line.replaceAll('\0', '').match(RegExp(`(?:${part.source}|\\S)+`, 'g')) ?? [];
  if (words.length > WORDS_MAX) problems.push('it has too many words');
  return words.slice(0, WORDS_MAX).map(word => word.replace(part, unquote));
}

// { names: scenarios, options: [[name, value or undefined]], program: `--` and what follows it }
function read(words, problems) {
  const names = [], options = [], ignored = [];
  if (words[0] === 'ringleader') words.shift();
  while (words.length > 0 && words[0] !== '--') {
    // Slides make a dash of two hyphens.
    const word = words.shift().replace(/^[–—]/, '--').replace(/^-n(?=\d|$)/, '--nodes=');
    let [, name, value] = /^--([^=]*)(?:=([^]+)?)?$/.exec(word) ?? [];
    if (name === 'set') {
      for (const item of (value ?? words.shift() ?? '').split(',')) {
        const [setting] = item.split('=');
        if (SETTINGS.includes(setting)) options.push([name, item]);
        else ignored.push(`--set ${setting}`);
      }
    } else if (WITH_VALUE.includes(name)) options.push([name, value ?? words.shift() ?? '']);
    else if (FLAGS.includes(name)) options.push([name]);
    else if (NAME.test(word)) names.push(word);
    else {
      ignored.push(name === undefined ? word : `--${name}`);
      if (name && value === undefined && !words[0]?.startsWith('-')) words.shift();
    }
  }
  if (ignored.length > 0) {
    const all = ignored.join(' ');
    const quoted = all.length > QUOTED_MAX ? `${all.slice(0, QUOTED_MAX - 3)}...` : all;
    problems.push(`${quoted} is left out, because a link may ` +
      'not use it, or it is from a newer version');
  }
  return { names, options, program: words };
}

// ---- launching

// Returns `link` without the part that the error `message` blames, or null if nothing is left.
function reduceLink(link, message) {
  const { names, options, program } = link, blamed = /^--([\w-]+)/.exec(message)?.[1];
  const others = options.filter(([name]) => name !== blamed);
  if (others.length < options.length) return { ...link, options: others };
  const known = names.filter(name => !message.split(/[\s`:]/).includes(name));
  if (known.length < names.length) return { ...link, names: known };
  if (program.length > 0) return { ...link, program: [] };
  if (options.length > 0) return { names, options: [], program: [] };
  return names.length > 0 ? { ...link, names: [] } : null;
}

function attempt(link, problems) {
  const options = link.options.map(option => `--${option.join('=')}`);
  let output = '', hasStarted = false;
  notice(problems.length > 0 ? `This link cannot be shown in full: ${problems.join('; ')}.` : '');
  launch([...link.names, ...options, ...link.program], {
    frame: () => hasStarted = true,
    printed: text => output += text,
    ended(code, reason) {
      const message = output.replace(/^(.*warning: .*\n|ringleader: )/gm, '').trim();
      const reduced = !hasStarted && code !== null && reduceLink(link, message);
      if (reduced) attempt(reduced, [...new Set([...problems, message.split('\n')[0]])]);
      else notice(message || reason || 'ringleader has ended: reload the page.');
    },
  });
}

// Launches the dashboard for `hash`, dropping any invalid parts.
export function openLink(hash) {
  const problems = [];
  attempt(read(split(decode(hash.slice(1)), problems), problems), problems);
}
