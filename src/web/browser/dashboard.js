// Launches and displays the dashboard, pauses it while hidden, and stores its files.
import { listen, showButtons } from './buttons.js';
import { trackFrame, isAwake, sleep, connectInput } from './input.js';
import { start } from './run.js';
import { fit, paint } from './screen.js';
import { notice, announceNew } from './announce.js';

const PREFERENCES = Object.entries({
  light: '(prefers-color-scheme: light)',
  contrast: '(prefers-contrast: more)',
  forced: '(forced-colors: active)',
  reducedMotion: '(prefers-reduced-motion: reduce)',
  touch: '(pointer: coarse)',
}).map(([name, query]) => [name, matchMedia(query)]);
// See tui/model/user_config.h and progress.h.
const PERSISTENT_FILES = ['.config/ringleader/config', '.local/state/ringleader/done'];
const VISIBLE_RATIO = 0.3; // of the screen, needed to start
const DOWNLOAD_WINDOW_MS = 5000; // only a file saved this soon after a key is downloaded
const NARROW_COLS = 80;

const screen = document.getElementById('screen');
let run = null, size, shown = {}, isVisible = false, lastKeyMs = -Infinity;

// ---- files

// A sandbox or browser setting may make any access to localStorage throw.
function withStorage(use) {
  try {
    return use(localStorage);
  } catch {
    return null;
  }
}

function storedFiles() {
  const all = PERSISTENT_FILES.map(name => [name, withStorage(storage => storage.getItem(name))]);
  return Object.fromEntries(all.filter(([, text]) => text !== null));
}

function download(name, content) {
  const href = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(URL.revokeObjectURL, 60000, href);
}

function save(name, bytes) {
  if (PERSISTENT_FILES.includes(name)) {
    const text = new TextDecoder().decode(bytes);
    withStorage(storage => storage.setItem(name, text));
  } else if (!name.startsWith('.') && performance.now() - lastKeyMs < DOWNLOAD_WINDOW_MS) {
    download(name, bytes);
  }
}

// ---- browser events

function resize() {
  const before = size;
  size = fit({ keepsFont: shown.typing });
  if (size.rows !== before?.rows || size.cols !== before.cols) run?.size(size.rows, size.cols);
}

// Handles phone keyboards that cover the page instead of resizing it.
function followViewport() {
  const { height, scale } = visualViewport, isZoomed = scale > 1.01;
  document.body.classList.toggle('zoomed', isZoomed);
  document.body.style.setProperty('--viewport', shown.typing && !isZoomed ? `${height}px` : '');
  if (shown.typing && !isZoomed) scrollTo(0, 0);
}

const preferred = () => PREFERENCES.filter(([, query]) => query.matches).map(([name]) => name);
const paused = () => !isVisible || document.hidden;
const prefer = () => run?.prefer(preferred());
const pause = () => run?.pause(paused());

new ResizeObserver(resize).observe(screen);
addEventListener('resize', resize); // also for another pixel ratio
visualViewport.addEventListener('resize', followViewport);
for (const [, query] of PREFERENCES) query.addEventListener('change', prefer);
document.addEventListener('visibilitychange', pause);
new IntersectionObserver(entries => {
  const ratio = entries.at(-1).intersectionRatio;
  isVisible = ratio >= VISIBLE_RATIO || (isVisible && ratio > 0);
  if (!isVisible) sleep();
  pause();
}, { threshold: [0, VISIBLE_RATIO] }).observe(screen);

// ---- the run

function show(frame) {
  const before = shown;
  shown = frame;
  paint(frame);
  showButtons(frame);
  trackFrame(frame);
  announceNew(frame.announcements, isAwake());
  if (frame.typing !== (before.typing ?? false)) followViewport();
  if (size.cols < NARROW_COLS && frame.error !== (before.error ?? '')) notice(frame.error);
}

// Replaces the current run with `ringleader WORDS...`.  For the options, see start() in run.js.
export function launch(words, options) {
  run?.stop();
  run = null;
  lastKeyMs = -Infinity;
  resize();
  run = start(words, {
    ...options,
    ...size,
    preferred: preferred(),
    paused: paused(),
    files: storedFiles(),
    saved: save,
    frame(frame) {
      show(frame);
      options.frame?.(frame);
    },
  });
}

// Sends a key: a name from code_names, or a character.
export function key(name) {
  lastKeyMs = performance.now();
  if (!shown.typing && getSelection().type === 'Range') getSelection().empty(); // it is redrawn
  run?.key(name);
}

connectInput({ key, click: (row, col) => run?.click(row, col) });
listen(key);
