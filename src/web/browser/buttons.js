// The introduction, the row of buttons, and the list behind "more".  src/web/web_controls.c chooses
// the buttons.
import { beginTyping, isEmbedded } from './input.js';

const ARROWS = { Up: '↑', Down: '↓', Left: '←', Right: '→' };

// What "more" shows first, by heading and key.  All other keys are folded away below these.
const GROUPS = {
  Faults: ['K', 'r', 'p', 'h', 'k', 'i', 's'],
  Time: ['Space', ',', 'n'],
  Views: ['y', 'e', 'L'],
};

const [bar, primary, secondary, links, course, full, more, all, intro, start, dismiss] =
  'bar primary secondary links course full more all intro start dismiss'.split(' ')
    .map(id => document.getElementById(id));
const [allLinks, list] = all.children;
const coarsePointer = matchMedia('(pointer: coarse)');
let shown = { buttons: [], more: [] }, lastState = '', isDismissed = isEmbedded;

function element(tag, ...children) {
  const node = document.createElement(tag);
  node.append(...children);
  return node;
}

// A button that is of no use keeps its place, and the focus if it has it.
function bindKey(button, key, isEnabled = key !== '') {
  button.dataset.key = key;
  button.setAttribute('aria-disabled', !isEnabled);
  return button;
}

const keyLabel = key => element('kbd', ARROWS[key] ?? key);
const keyButton = (key, ...words) => bindKey(element('button', keyLabel(key), ...words), key);

function showPrimary({ buttons, asked, quiz }) {
  primary.classList.toggle('quiz', quiz);
  buttons.forEach(([key, label, isEnabled], place) => {
    const button = primary.children[place] ?? primary.appendChild(element('button'));
    button.replaceChildren(...key ? [keyLabel(key), label && element('span', label)] : []);
    button.classList.toggle('asked', place === asked);
    bindKey(button, key, isEnabled);
  });
}

// Those of a frame that have no button of their own.
function otherKeys({ buttons, course, more }) {
  const elsewhere = [course, ...buttons.map(([key]) => key)];
  return more.filter(([keys]) => !keys.every(key => elsewhere.includes(key)));
}

// As a terminal's footer: as many as there is space for.  "more" has them, too, for the Tab key.
function showSecondary(frame) {
  const rows = otherKeys(frame).filter(([, label]) => label);
  secondary.replaceChildren(...rows.map(([keys, label]) => element('span', ...keys.map((key, i) => {
    const button = i + 1 < keys.length ? keyButton(key) : keyButton(key, element('span', label));
    return Object.assign(button, { tabIndex: -1 });
  }))));
}

export function showButtons(frame) {
  const now = JSON.stringify([frame.buttons, frame.more, frame.asked, frame.begun]);
  shown = frame;
  intro.hidden = isDismissed || frame.lesson;
  if (now === lastState) return;
  lastState = now;
  showPrimary(frame);
  showSecondary(frame);
  for (const button of [course, start]) {
    button.disabled = false; // before the first frame it has no key to press
    bindKey(button, frame.course).textContent = `${frame.begun ? 'Continue' : 'Start'} the course`;
  }
}

// Of several keys in a row a finger needs the arrows and digits.  The others are other names for
// those, or do what a tap on the screen does.
function keysOf([keys]) {
  if (!coarsePointer.matches || keys.length === 1) return keys;
  return keys.filter(key => key in ARROWS || /^\d$/.test(key));
}

function listRow(row) {
  const [, label, help] = row, keys = keysOf(row);
  const words = element('span', label || help, label && help ? element('small', help) : '');
  if (keys.length === 0) return '';
  if (keys.length === 1) return element('li', keyButton(keys[0], words));
  return element('li', ...keys.map(key => keyButton(key)), words);
}

// The keys of the view or dialog that is open, then GROUPS, then the rest behind a fold.
function listParts(rows) {
  const local = rows.filter(([, , , isLocal]) => isLocal), parts = [element('ul', ...local.map(listRow))];
  const rest = new Set(rows.filter(row => !local.includes(row)));

  for (const [heading, keys] of Object.entries(GROUPS)) {
    const group = keys.flatMap(key => [...rest].filter(([[first], label]) => first === key && label));
    if (group.length === 0) continue;
    const buttons = group.map(([[key], label, title]) =>
      Object.assign(keyButton(key, element('span', label)), { title }));
    parts.push(element('h2', heading), element('p', ...buttons));
    for (const row of group) rest.delete(row);
  }

  const details = element('details', element('summary', 'All other commands'),
                       element('ul', ...[...rest].map(listRow)));
  return rest.size > 0 ? [...parts, details] : parts;
}

// The list stays as it was when it was opened: nothing moves under a finger.
more.onclick = () => {
  full.href = location.href;
  allLinks.replaceChildren(...[...links.children].map(link => link.cloneNode(true)));
  for (const link of allLinks.children) link.removeAttribute('id');
  list.replaceChildren(...listParts(otherKeys(shown)));
  all.showModal();
  list.scrollTop = 0;
};

// press(name) is called for each button that is pressed.
export function listen(press) {
  bar.onclick = all.onclick = start.onclick = ({ target }) => {
    const button = target.closest('button, a'), key = button?.dataset.key;
    if (button?.getAttribute('aria-disabled') === 'true' || button === more) return;
    if (button || target === all) all.close();
    if (button === full) full.href = location.href;
    if (key === ':' || key === '/') beginTyping();
    if (key) press(key);
  };
}

// Space and Enter stay the ring's after a click, and a phone keeps its keyboard.
bar.onmousedown = intro.onmousedown = event => event.preventDefault();
dismiss.onclick = () => { intro.hidden = isDismissed = true; };
intro.hidden = isDismissed;
full.hidden = !isEmbedded;
