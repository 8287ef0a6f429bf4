// Starts the program, which pack.py has put into the page: each run in a worker (worker.js).
import { watchdog } from './guard.js';
import example from './raft.node.js';

// `-- raft` is the editor's example with the message names of assets/nodes/raft.py, so that a
// scenario or a link means the same here as in a terminal.
const NAMES = {
  RequestVote: 'ask', VoteGranted: 'vote', AppendEntries: 'beat', TimeoutNow: 'stand',
};
const raft = example.replace(/'(\w+)'/g, (quoted, name) => `'${NAMES[name] ?? name}'`);

const textOf = id => document.getElementById(id).textContent;

// Undoes base85() of pack.py.  A last group of n characters holds n - 1 bytes.
function fromBase85(encoded) {
  const text = `${encoded.replaceAll('~', '<')}wwww`; // w is the highest digit
  const words = new DataView(new ArrayBuffer(4 * Math.ceil(encoded.length / 5)));
  for (let at = 0; at < encoded.length; at += 5) {
    let word = 0;
    for (let i = at; i < at + 5; i++) word = word * 85 + text.charCodeAt(i) - 35;
    words.setUint32(at / 5 * 4, word);
  }
  return words.buffer.slice(0, Math.floor(encoded.length * 4 / 5));
}

// Promises the bytes that pack.py has packed into this element.
function unpack(id) {
  const packed = new Response(fromBase85(textOf(id)));
  return new Response(packed.body.pipeThrough(new DecompressionStream('gzip'))).arrayBuffer();
}

async function prepare() {
  const script = new Blob([await unpack('worker')], { type: 'text/javascript' });
  const module = await WebAssembly.compile(await unpack('program'));
  return { module, workerUrl: URL.createObjectURL(script) };
}

const prepared = prepare();

// Runs `ringleader WORDS...`.
//   rows, cols        of the screen
//   preferred, rests  as if prefer() and rest() had been called before it begins
//   files             { name: text or bytes } that it finds
//   programs          { name: source text } that nodes can run, beside raft.  With any, all that
//                     is heard is a stranger's, for that code can forge it
//   logged(line), failed({ text, line })  such code has called console.log, or has thrown
//   frame(frame)      a screen, as src/web/web_display.c writes it
//   said(text, fd)    it has printed something
//   saved(name, bytes)
//   ended(code, why)  its exit code; or null, and why it broke down.  Not after stop().
export function start(words, {
  rows = 24, cols = 80, preferred = [], rests = false, files = {}, programs = {}, ...hear
}) {
  const isOwn = Object.keys(programs).length > 0, dog = watchdog(why => end(null, why));
  const options = { rows, cols, preferred, rests, files, programs: { raft, ...programs }, isOwn };
  let stopped = false, worker = null;
  const stop = () => {
    stopped = true;
    dog(false);
    worker?.terminate();
  };
  const end = (code, why) => {
    if (stopped) return;
    stop();
    hear.ended?.(code, why);
  };
  const tell = (...order) => prepared.then(() => worker?.postMessage(order), () => {});
  const onMessage = ({ data: [news, ...rest] }) => {
    if (stopped) return;
    if (news === 'frame') {
      hear.frame?.(JSON.parse(rest[0]));
      tell('shown');
    } else if (news === 'ended') end(...rest);
    else if (news === 'busy') dog(...rest);
    else if (['said', 'saved', 'logged', 'failed'].includes(news))
      hear[news]?.(...rest);
  };
  prepared.then(({ module, workerUrl }) => {
    if (stopped) return;
    worker = new Worker(workerUrl);
    worker.onerror = error => end(null, error.message ?? 'the browser starts no worker');
    worker.onmessage = onMessage;
    worker.postMessage(['start', module, words, options]);
  }).catch(error => end(null, String(error)));
  return {
    key: name => tell('key', name), // one of code_names, a character, or ^L
    click: (row, col) => tell('key', 'Click', row, col),
    size: (rows, cols) => tell('size', rows, cols),
    prefer: names => tell('prefer', names), // see page_prefers()
    rest: rests => tell('rest', rests), // its clock stands, and it does nothing
    stop,
  };
}
