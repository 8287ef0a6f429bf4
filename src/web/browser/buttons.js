// The intro, the button bar and the "more" dialog.  src/web/web_controls.c picks the buttons.
import { beginTyping, isEmbedded } from './input.js';

const ARROWS = { Up: '↑', Down: '↓', Left: '←', Right: '→' };

// The keys that "more" shows first, by heading.  All others are collapsed below them.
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

// Uses aria-disabled, so that a disabled button keeps its place and the focus.
function bindKey(button, key, isEnabled = key !== '') {
  button.dataset.key = key;
  button.setAttribute('aria-disabled', !isEnabled);
  return button;
}

const keyLabel = key => element('kbd', ARROWS[key] ?? key);
const keyButton = (key, ...words) => bindKey(element('button', keyLabel(key), ...words), key);

function showPrimary({ buttons, requested, quiz }) {
  primary.classList.toggle('quiz', quiz);
  buttons.forEach(([key, label, isEnabled], place) => {
    const button = primary.children[place] ?? primary.appendChild(element('button'));
    button.replaceChildren(...key ? [keyLabel(key), label && element('span', label)] : []);
    button.classList.toggle('requested', place === requested);
    bindKey(button, key, isEnabled);
  });
}

// Returns the keys of a frame that have no dedicated button.
function otherKeys({ buttons, course, more }) {
  const elsewhere = [course, ...buttons.map(([key]) => key)];
  return more.filter(([keys]) => !keys.every(key => elsewhere.includes(key)));
}

// Shows as many keys as fit, like a terminal footer.  Tab reaches them through "more".
function showSecondary(frame) {
  const rows = otherKeys(frame).filter(([, label]) => label);
  secondary.replaceChildren(...rows.map(([keys, label]) => element('span', ...keys.map((key, i) => {
    const button = i + 1 < keys.length ? keyButton(key) : keyButton(key, element('span', label));
    return Object.assign(button, { tabIndex: -1 });
  }))));
}

export function showButtons(frame) {
  const now = JSON.stringify([frame.buttons, frame.more, frame.requested, frame.started]);
  shown = frame;
  intro.hidden = isDismissed || frame.lesson;
  if (now === lastState) return;
  lastState = now;
  showPrimary(frame);
  showSecondary(frame);
  for (const button of [course, start]) {
    button.disabled = false; // before the first frame it has no key to press
    bindKey(button, frame.course).textContent = `${frame.started ? 'Continue' : 'Start'} the course`;
  }
}

// On a touch screen, reduces a row of keys to arrows and digits.  The rest are aliases or taps.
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

// Returns the keys of the open view or dialog, then GROUPS, then the collapsed rest.
function listParts(rows) {
  const local = rows.filter(([, , , isLocal]) => isLocal);
  const parts = [element('ul', ...local.map(listRow))];
  const rest = new Set(rows.filter(row => !local.includes(row)));

  for (const [heading, keys] of Object.entries(GROUPS)) {
    const group = keys.flatMap(key =>
      [...rest].filter(([[first], label]) => first === key && label));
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

// The list is built only on opening, so that nothing moves during a tap.
more.onclick = () => {
  full.href = location.href;
  allLinks.replaceChildren(...[...links.children].map(link => link.cloneNode(true)));
  for (const link of allLinks.children) link.removeAttribute('id');
  list.replaceChildren(...listParts(otherKeys(shown)));
  all.showModal();
  list.scrollTop = 0;
};

// Calls press(name) for each button press.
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

// Keep the focus on the dashboard, so Space and Enter reach it and a phone's keyboard stays open.
bar.onmousedown = intro.onmousedown = event => event.preventDefault();
dismiss.onclick = () => { intro.hidden = isDismissed = true; };
intro.hidden = isDismissed;
full.hidden = !isEmbedded;
