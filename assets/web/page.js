// The page: the dashboard's screen, and keys for it.
import { start } from './run.js';

const screen = document.getElementById('screen');
const NAMES = { Escape: 'Esc', ' ': 'Space', PageUp: 'PgUp', PageDown: 'PgDn' };
const run = start(decodeURIComponent(location.hash.slice(1)).split(' ').filter(Boolean), {
  rows: 30,
  cols: 100,
  frame({ lines }) {
    screen.textContent = lines.map(line => line.map(([text]) => text).join('')).join('\n');
  },
  said: text => screen.append(text),
  ended: (code, why) => screen.append(why),
});
addEventListener('keydown', ({ key }) => run.key(NAMES[key] ?? key.replace('Arrow', '')));
