// The introduction, the row of buttons, and the list behind "more".  src/web/web_controls.c chooses
// the buttons.
import { beginTyping, isEmbedded } from './input.js';

const SIGNS = { Up: '↑', Down: '↓', Left: '←', Right: '→' };

// What "more" shows first, by heading and key.  All other keys are folded away below these.
const GROUPS = {
  Faults: ['K', 'r', 'p', 'h', 'k', 'i', 's'],
  Time: ['Space', ',', 'n'],
  Views: ['y', 'e', 'L'],
};

const [bar, steady, further, ways, course, full, more, all, intro, start, dismiss] =
  'bar steady further ways course full more all intro start dismiss'.split(' ')
    .map(id => document.getElementById(id));
const [allWays, list] = all.children;
const fingers = matchMedia('(pointer: coarse)');
let shown = { buttons: [], more: [] }, written = '', isDismissed = isEmbedded;

function element(tag, ...children) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

// A button that is of no use keeps its place, and the focus if it has it.
function give(button, key, isUseful = key !== '') {
  button.dataset.key = key;
  button.setAttribute('aria-disabled', !isUseful);
  return button;
}

const sign = key => element('kbd', SIGNS[key] ?? key);
const keyButton = (key, ...words) => give(element('button', sign(key), ...words), key);

function showSteady({ buttons, asked, quiz }) {
  steady.classList.toggle('quiz', quiz);
  buttons.forEach(([key, word, isUseful], place) => {
    const button = steady.children[place] ?? steady.appendChild(element('button'));
    button.replaceChildren(...key ? [sign(key), word && element('span', word)] : []);
    button.classList.toggle('asked', place === asked);
    give(button, key, isUseful);
  });
}

// Those of a frame that have no button of their own.
function otherKeys({ buttons, course, more }) {
  const elsewhere = [course, ...buttons.map(([key]) => key)];
  return more.filter(([keys]) => !keys.every(key => elsewhere.includes(key)));
}

// As a terminal's footer: as many as there is space for.  "more" has them, too, for the Tab key.
function showFurther(frame) {
  const rows = otherKeys(frame).filter(([, word]) => word);
  further.replaceChildren(...rows.map(([keys, word]) => element('span', ...keys.map((key, i) => {
    const button = i + 1 < keys.length ? keyButton(key) : keyButton(key, element('span', word));
    return Object.assign(button, { tabIndex: -1 });
  }))));
}

export function showButtons(frame) {
  const now = JSON.stringify([frame.buttons, frame.more, frame.asked, frame.begun]);
  shown = frame;
  intro.hidden = isDismissed || frame.lesson;
  if (now === written) return;
  written = now;
  showSteady(frame);
  showFurther(frame);
  for (const button of [course, start]) {
    button.disabled = false; // before the first frame it has no key to press
    give(button, frame.course).textContent = `${frame.begun ? 'Continue' : 'Start'} the course`;
  }
}

// Of several keys in a row a finger needs the arrows and digits.  The others are other names for
// those, or do what a tap on the screen does.
function keysOf([keys]) {
  if (!fingers.matches || keys.length === 1) return keys;
  return keys.filter(key => key in SIGNS || /^\d$/.test(key));
}

function listRow(row) {
  const [, word, help] = row, keys = keysOf(row);
  const words = element('span', word || help, word && help ? element('small', help) : '');
  if (keys.length === 0) return '';
  if (keys.length === 1) return element('li', keyButton(keys[0], words));
  return element('li', ...keys.map(key => keyButton(key)), words);
}

// The keys of the view or dialog that is open, then GROUPS, then the rest behind a fold.
function listParts(rows) {
  const own = rows.filter(([, , , isOwn]) => isOwn), parts = [element('ul', ...own.map(listRow))];
  const rest = new Set(rows.filter(row => !own.includes(row)));

  for (const [heading, keys] of Object.entries(GROUPS)) {
    const group = keys.flatMap(key => [...rest].filter(([[first], word]) => first === key && word));
    if (group.length === 0) continue;
    const buttons = group.map(([[key], word, title]) =>
      Object.assign(keyButton(key, element('span', word)), { title }));
    parts.push(element('h2', heading), element('p', ...buttons));
    for (const row of group) rest.delete(row);
  }

  const fold = element('details', element('summary', 'All other commands'),
                       element('ul', ...[...rest].map(listRow)));
  return rest.size > 0 ? [...parts, fold] : parts;
}

// The list stays as it was when it was opened: nothing moves under a finger.
more.onclick = () => {
  full.href = location.href;
  allWays.replaceChildren(...[...ways.children].map(way => way.cloneNode(true)));
  for (const way of allWays.children) way.removeAttribute('id');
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
