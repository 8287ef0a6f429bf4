// The one dashboard of the page: it begins, is shown, rests while nobody sees it, and keeps files.
import { listen, showButtons } from './buttons.js';
import { follow, isAwake, sleep, steer } from './input.js';
import { start } from './run.js';
import { fit, paint } from './screen.js';
import { notice, tellNews } from './told.js';

const PREFERENCES = Object.entries({
  light: '(prefers-color-scheme: light)',
  contrast: '(prefers-contrast: more)',
  forced: '(forced-colors: active)',
  calm: '(prefers-reduced-motion: reduce)',
  touch: '(pointer: coarse)',
}).map(([name, query]) => [name, matchMedia(query)]);
const KEPT = ['.config/ringleader/config', '.local/state/ringleader/done']; // tui/model/config.h and progress.h
const SEEN_SHARE = 0.3; // of the ring, before it begins
const ASKED_MS = 5000; // after a key, a file counts as asked for
const NARROW_COLS = 80;

const screen = document.getElementById('screen');
let run = null, size, shown = {}, isSeen = false, keyedMs = -Infinity;

// ---- files

// A sandbox, or a browser's setting, may forbid even to look.
function withStorage(use) {
  try {
    return use(localStorage);
  } catch {
    return null;
  }
}

function keptFiles() {
  const all = KEPT.map(name => [name, withStorage(storage => storage.getItem(name))]);
  return Object.fromEntries(all.filter(([, text]) => text !== null));
}

function download(name, content) {
  const href = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(URL.revokeObjectURL, 60000, href);
}

function save(name, bytes) {
  if (KEPT.includes(name)) {
    const text = new TextDecoder().decode(bytes);
    withStorage(storage => storage.setItem(name, text));
  } else if (!name.startsWith('.') && performance.now() - keyedMs < ASKED_MS) {
    download(name, bytes);
  }
}

// ---- what the browser says

function resize() {
  const before = size;
  size = fit({ keepsFont: shown.typing });
  if (size.rows !== before?.rows || size.cols !== before.cols) run?.size(size.rows, size.cols);
}

// Where a phone's keyboard covers the page and does not shrink it.
function followViewport() {
  const { height, scale } = visualViewport, isZoomed = scale > 1.01;
  document.body.classList.toggle('zoomed', isZoomed);
  document.body.style.setProperty('--seen', shown.typing && !isZoomed ? `${height}px` : '');
  if (shown.typing && !isZoomed) scrollTo(0, 0);
}

const preferred = () => PREFERENCES.filter(([, query]) => query.matches).map(([name]) => name);
const rests = () => !isSeen || document.hidden;
const prefer = () => run?.prefer(preferred());
const rest = () => run?.rest(rests());

new ResizeObserver(resize).observe(screen);
addEventListener('resize', resize); // also for another pixel ratio
visualViewport.addEventListener('resize', followViewport);
for (const [, query] of PREFERENCES) query.addEventListener('change', prefer);
document.addEventListener('visibilitychange', rest);
new IntersectionObserver(entries => {
  const share = entries.at(-1).intersectionRatio;
  isSeen = share >= SEEN_SHARE || (isSeen && share > 0);
  if (!isSeen) sleep();
  rest();
}, { threshold: [0, SEEN_SHARE] }).observe(screen);

// ---- the run

function show(frame) {
  const before = shown;
  shown = frame;
  paint(frame);
  showButtons(frame);
  follow(frame);
  tellNews(frame.says, isAwake());
  if (frame.typing !== (before.typing ?? false)) followViewport();
  if (size.cols < NARROW_COLS && frame.wrong !== (before.wrong ?? '')) notice(frame.wrong);
}

// Begins `ringleader WORDS...` in the place of what is there.  The options are those of start() in
// run.js.
export function begin(words, options) {
  run?.stop();
  run = null;
  keyedMs = -Infinity;
  resize();
  run = start(words, {
    ...options,
    ...size,
    preferred: preferred(),
    rests: rests(),
    files: keptFiles(),
    saved: save,
    frame(frame) {
      show(frame);
      options.frame?.(frame);
    },
  });
}

// name: as in code_names, or a character.
export function key(name) {
  keyedMs = performance.now();
  if (!shown.typing && getSelection().type === 'Range') getSelection().empty(); // its text goes
  run?.key(name);
}

steer({ key, click: (row, col) => run?.click(row, col) });
listen(key);
