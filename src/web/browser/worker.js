// Runs the program in a worker thread, controlled by messages from run.js.
import { programCalls } from './nodes.js';
import { main } from './system.js';

const send = postMessage.bind(self);
const keys = [];
let size, preferred, isShown = true, wake = () => {};
let pausedMs = 0, pausedAtMs = null; // excluded from the program's clock

const commands = {
  key(name, row, col) {
    keys.push({ name, row, col });
    wake();
  },
  size(rows, cols) {
    size = { rows, cols };
    commands.key('Resize');
  },
  prefer(names) {
    preferred = names;
    commands.key('Resize'); // for another frame
  },
  shown() {
    isShown = true;
  },
  pause(paused) {
    if (paused) pausedAtMs ??= performance.now();
    else if (pausedAtMs !== null) {
      pausedMs += performance.now() - pausedAtMs;
      pausedAtMs = null;
      wake();
    }
  },
  async start(module, words, { rows, cols, files, ...initial }) {
    size = { rows, cols };
    preferred = initial.preferred;
    commands.pause(initial.paused);
    const options = {
      files,
      printed: (text, fd) => send(['printed', text, fd]),
      saved: (name, bytes) => send(['saved', name, bytes]),
      nowMs: () => (pausedAtMs ?? performance.now()) - pausedMs,
      page: memory => ({
        ...displayCalls(memory),
        ...programCalls(memory),
      }),
    };
    try {
      send(['ended', await main(module, words, options), '']);
    } catch (error) {
      send(['ended', null, String(error)]);
    }
  },
};

// While paused, only a key ends the wait.
function wait(ms) {
  return new Promise(resolve => {
    const dueMs = keys.length > 0 ? 0 : pausedAtMs !== null ? -1 : ms;
    const timer = dueMs < 0 ? 0 : setTimeout(resolve, dueMs);
    wake = () => {
      clearTimeout(timer);
      resolve();
    };
  });
}

function displayCalls(memory) {
  return {
    wait,
    key(at, bytes, row, col) {
      const key = keys.shift();
      if (!key) return false;
      new TextEncoder().encodeInto(key.name, memory.bytes(at, bytes).fill(0).subarray(0, -1));
      memory.put(row, key.row);
      memory.put(col, key.col);
      return true;
    },
    size: (rows, cols) => memory.put(rows, size.rows) + memory.put(cols, size.cols),
    prefers: (at, length) => preferred.includes(memory.text(at, length)),
    ready: () => isShown,
    frame(at, length) {
      isShown = false;
      send(['frame', memory.text(at, length)]);
    },
  };
}

onmessage = ({ data: [command, ...rest] }) => commands[command](...rest);
