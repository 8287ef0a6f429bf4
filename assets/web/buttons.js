// The row of buttons, and the list behind "more".  src/web/web_controls.c chooses them.
import { beginTyping, isEmbedded } from './input.js';

const SIGNS = { Up: '↑', Down: '↓', Left: '←', Right: '→' };

const [bar, steady, further, ways, course, copy, full, more, all] =
  ['bar', 'steady', 'further', 'ways', 'course', 'copy', 'full', 'more', 'all']
    .map(id => document.getElementById(id));
const [allWays, list] = all.children;
let shown = { buttons: [], more: [] }, written = '';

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

function showSteady(buttons) {
  buttons.forEach(([key, word, isUseful], place) => {
    const button = steady.children[place] ?? steady.appendChild(element('button'));
    button.replaceChildren(...key ? [sign(key), element('span', word)] : []);
    give(button, key, isUseful);
  });
}

// Those of a frame that have no button of their own.
function otherKeys({ buttons, course, link, more }) {
  const elsewhere = [course, link, ...buttons.map(([key]) => key)];
  return more.filter(([keys]) => !keys.every(key => elsewhere.includes(key)));
}

// As a terminal's footer: as many as there is space for.  "more" has them, too, for the Tab key.
function showFurther(frame) {
  const rows = otherKeys(frame).filter(([, word]) => word);
  further.replaceChildren(...rows.map(([keys, word]) => element('span', ...keys.map((key, i) => {
    const button = i + 1 < keys.length ? keyButton(key) : keyButton(key, word);
    return Object.assign(button, { tabIndex: -1 });
  }))));
}

export function showButtons(frame) {
  const now = JSON.stringify([frame.buttons, frame.more]);
  shown = frame;
  if (now === written) return;
  written = now;
  showSteady(frame.buttons);
  showFurther(frame);
  give(course, frame.course);
  give(copy, frame.link);
}

function listRow([keys, word, help]) {
  const words = element('span', word || help, word && help ? element('small', help) : '');
  if (keys.length === 1) return element('li', keyButton(keys[0], words));
  return element('li', ...keys.map(key => keyButton(key)), words);
}

// The list stays as it was when it was opened: nothing moves under a finger.
more.onclick = () => {
  full.href = location.href;
  allWays.replaceChildren(...[...ways.children].map(way => way.cloneNode(true)));
  for (const way of allWays.children) way.removeAttribute('id');
  list.replaceChildren(...otherKeys(shown).map(listRow));
  all.showModal();
  list.scrollTop = 0;
};

// press(name) is called for each button that is pressed.
export function listen(press) {
  bar.onclick = all.onclick = ({ target }) => {
    const button = target.closest('button, a'), key = button?.dataset.key;
    if (button?.getAttribute('aria-disabled') === 'true' || button === more) return;
    if (button || target === all) all.close();
    if (button === full) full.href = location.href;
    if (key === ':' || key === '/') beginTyping();
    if (key) press(key);
  };
}

// Space and Enter stay the ring's after a click, and a phone keeps its keyboard.
bar.onmousedown = event => event.preventDefault();
full.hidden = !isEmbedded;
