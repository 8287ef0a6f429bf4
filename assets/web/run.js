// Starts the program, which pack.py has put into the page: each run in a worker (worker.js).
import { watchdog } from './guard.js';
import raft from './raft.node.js';

const textOf = id => document.getElementById(id).textContent;

// For browsers that lack Uint8Array.fromBase64.
function fromBase64(encoded) {
  const text = atob(encoded), bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}

async function compile() {
  const packed = (Uint8Array.fromBase64 ?? fromBase64)(textOf('program'));
  const bytes = new Response(packed).body.pipeThrough(new DecompressionStream('gzip'));
  return WebAssembly.compile(await new Response(bytes).arrayBuffer());
}

const compiled = compile();
const workerUrl = URL.createObjectURL(new Blob([textOf('worker')], { type: 'text/javascript' }));

// Runs `ringleader WORDS...`.
//   rows, cols        of the screen
//   preferred, rests  as if prefer() and rest() had been called before it begins
//   files             { name: text or bytes } that it finds
//   programs          { name: source text } that nodes can run, beside raft.  With any, all that
//                     is heard is a stranger's, for that code can forge it
//   logged(line), failed({ text, line })  such code has called console.log, or has thrown
//   frame(frame)      a screen, as src/web/web_display.c writes it
//   said(text, fd)    it has printed something
//   saved(name, bytes), link(line)
//   ended(code, why)  its exit code; or null, and why it broke down.  Not after stop().
export function start(words, {
  rows = 24, cols = 80, preferred = [], rests = false, files = {}, programs = {}, ...hear
}) {
  const worker = new Worker(workerUrl);
  const isOwn = Object.keys(programs).length > 0, dog = watchdog(why => end(null, why));
  const options = { rows, cols, preferred, rests, files, programs: { raft, ...programs }, isOwn };
  let stopped = false;
  const stop = () => {
    stopped = true;
    dog(false);
    worker.terminate();
  };
  const end = (code, why) => {
    if (stopped) return;
    stop();
    hear.ended?.(code, why);
  };
  const tell = (...order) => compiled.then(() => worker.postMessage(order), () => {});
  compiled.then(
    module => worker.postMessage(['start', module, words, options]),
    error => end(null, String(error)));
  worker.onerror = error => end(null, error.message ?? 'the browser starts no worker');
  worker.onmessage = ({ data: [news, ...rest] }) => {
    if (stopped) return;
    if (news === 'frame') {
      hear.frame?.(JSON.parse(rest[0]));
      tell('shown');
    } else if (news === 'ended') end(...rest);
    else if (news === 'busy') dog(...rest);
    else if (['said', 'saved', 'link', 'logged', 'failed'].includes(news))
      hear[news]?.(...rest);
  };
  return {
    key: name => tell('key', name), // one of code_names, a character, or ^L
    click: (row, col) => tell('key', 'Click', row, col),
    size: (rows, cols) => tell('size', rows, cols),
    prefer: names => tell('prefer', names), // see page_prefers()
    rest: rests => tell('rest', rests), // its clock stands, and it does nothing
    stop,
  };
}
