// Translates keyboard, mouse and touch input into dashboard keys and clicks.
import { cellAt } from './screen.js';

const NAMES = {
  Enter: 'Enter', Escape: 'Esc', ' ': 'Space', Tab: 'Tab', Backspace: 'Backspace', Delete: 'Delete',
  ArrowUp: 'Up', ArrowDown: 'Down', ArrowLeft: 'Left', ArrowRight: 'Right', Home: 'Home',
  End: 'End', PageUp: 'PgUp', PageDown: 'PgDn', F1: 'F1',
};
const WHEEL_PX = 50, WHEEL_ROWS = 3; // for one step of the wheel
const DRAG_PX = 10;
const BLANKS = ' '.repeat(16); // pads the input, so Backspace always deletes something

const [board, screen, line, overlay] =
  ['board', 'screen', 'line', 'overlay'].map(id => document.getElementById(id));
export const isEmbedded = self !== top;
let dashboard, shown = {};

// to: { key(name), click(row, col) }
export function connectInput(to) {
  dashboard = to;
}

// ---- when embedded, input is ignored until the first click

export const isAwake = () => overlay.hidden;

export function sleep() {
  if (!isEmbedded) return;
  overlay.hidden = false;
  board.inert = true;
}

function wake() {
  overlay.hidden = true;
  board.inert = false;
}

overlay.firstChild.textContent =
  `${matchMedia('(pointer: coarse)').matches ? 'Tap' : 'Click'} to play`;
overlay.onclick = () => {
  wake();
  screen.focus({ preventScroll: true });
};
addEventListener('blur', sleep);
sleep();

// ---- text entry
//
// The screen shows the text.  The hidden input exists for phone keyboards, which edit the text
// without key events.  Each edit is converted to Backspace and character keys.

let typed = BLANKS;

const toAscii = text => text.replace(/[“”„]/g, '"').replace(/[‘’]/g, "'")
  .replace(/[–—]/g, '--').replace(/\s/g, ' ').replace(/[^ -~]/g, '');

function type(text) {
  for (const character of text) dashboard.key(NAMES[character] ?? character);
}

function resetInput() {
  line.value = typed = BLANKS;
}

// A phone shows its keyboard only if this is called within a tap.
export function beginTyping() {
  if (document.activeElement === line) return;
  resetInput();
  line.focus({ preventScroll: true });
}

line.oninput = ({ inputType, isComposing }) => {
  // An extra Backspace would close the prompt, and turn later input into commands.
  const [before, now] = [typed, toAscii(line.value)]
    .map(text => inputType?.startsWith('delete') ? text : text.replace(BLANKS, ''));
  let same = 0;
  while (same < before.length && before[same] === now[same]) same++;
  for (let i = same; i < before.length; i++) dashboard.key('Backspace');
  type(now.slice(same));
  typed = toAscii(line.value);
  if (!isComposing && !typed.startsWith(BLANKS)) resetInput();
};

document.addEventListener('paste', event => {
  if (!shown.typing || !isOurs(event.target)) return;
  event.preventDefault();
  type(toAscii(event.clipboardData.getData('text').trim()).slice(0, 200));
  resetInput();
});

export function trackFrame(frame) {
  if (frame.typing && !shown.typing && isOurs(document.activeElement)) beginTyping();
  if (!frame.typing && shown.typing && document.activeElement === line) screen.focus();
  screen.classList.toggle('scrolls', frame.scrolls);
  shown = frame;
}

// ---- keys

function isOurs(target) {
  return isAwake() && (target === document.body || board.contains(target));
}

// AltGr arrives as Ctrl+Alt, and a Mac's Option as Alt with a symbol.  Neither is a shortcut.
function isShortcut({ key, ctrlKey, altKey, metaKey }) {
  const isSymbol = /^[!-~]$/.test(key) && !/\w/.test(key);
  return metaKey || (altKey ? !isSymbol : ctrlKey);
}

let lastKey = '';

// Avoids a focus trap: Shift+Tab leaves the dashboard, and so does Tab after Esc.
function isForBrowser({ key, shiftKey, target }) {
  if (key === 'Tab' && (shiftKey || lastKey === 'Escape')) return true;
  if (target === line) return key.length === 1 || key === 'Backspace';
  return target.matches('button, a') && ['Tab', 'Enter', ' '].includes(key);
}

addEventListener('keydown', event => {
  const name = NAMES[event.key] ?? (/^[!-~]$/.test(event.key) ? event.key : null);
  if (!name || event.isComposing || !isOurs(event.target) || isShortcut(event)) return;
  const passes = isForBrowser(event);
  lastKey = event.key;
  if (passes) return;
  event.preventDefault();
  if (event.target === line) resetInput();
  else if (name === 'Tab') screen.focus();
  dashboard.key(name);
});

// ---- mouse and touch

let wheeledPx = 0, drag = null;

screen.addEventListener('wheel', event => {
  if (!shown.scrolls || event.ctrlKey) return;
  event.preventDefault();
  wheeledPx += event.deltaY * (event.deltaMode === WheelEvent.DOM_DELTA_PIXEL ? 1 : WHEEL_PX);
  if (Math.abs(wheeledPx) < WHEEL_PX) return;
  dashboard.key(wheeledPx < 0 ? 'WheelUp' : 'WheelDown');
  wheeledPx = 0;
}, { passive: false });

// The timeline is thinner than a finger.
function isOnTimeline(event) {
  const off = cellAt(event)[0] - shown.timeline;
  return shown.timeline >= 0 && (off === 0 || (off === 1 && event.pointerType === 'touch'));
}

screen.onpointerdown = event => {
  const [row, col] = cellAt(event), scrubs = isOnTimeline(event);
  drag = { row, col, scrubs, x: event.clientX, y: event.clientY, moved: false };
};

screen.onmousedown = event => {
  if (drag?.scrubs || shown.typing) event.preventDefault(); // selects nothing, keeps the keyboard
};

screen.onpointermove = event => {
  if (!drag || !event.buttons || !event.isPrimary) return;
  const [row, col] = cellAt(event);
  drag.moved ||= Math.hypot(event.clientX - drag.x, event.clientY - drag.y) > DRAG_PX;
  if (drag.moved && drag.scrubs && col !== drag.col) {
    drag.col = col;
    dashboard.click(shown.timeline, col);
  }
  if (drag.scrubs || !shown.scrolls || event.pointerType === 'mouse') return;
  while (Math.abs(row - drag.row) >= WHEEL_ROWS) {
    dashboard.key(row > drag.row ? 'WheelUp' : 'WheelDown');
    drag.row += Math.sign(row - drag.row) * WHEEL_ROWS;
  }
};

screen.onclick = event => {
  const [row, col] = cellAt(event);
  if (shown.typing) {
    line.blur(); // the phone's keyboard may have been dismissed
    beginTyping();
  } else if (!drag?.moved) dashboard.click(drag?.scrubs ? shown.timeline : row, col);
  drag = null;
};
