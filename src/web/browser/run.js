// Runs the program that pack.py embedded in the page, with one worker (worker.js) per run.

// Returns a promise of the decompressed content of element `id`.
function unpack(id) {
  const bytes = atob(document.getElementById(id).textContent);
  const packed = new Response(Uint8Array.from(bytes, byte => byte.charCodeAt(0)));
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
//   preferred         initial value for prefer()
//   paused            initial value for pause()
//   files             initial files, as { name: text }
//   frame(frame)      a screen, as src/web/web_display.c writes it
//   printed(text, fd) output of the program
//   saved(name, bytes)
//   ended(code, reason)  the exit code, or null and the crash reason.  Not called after stop().
export function start(words, {
  rows = 24, cols = 80, preferred = [], paused = false, files = {}, ...handlers
}) {
  const options = { rows, cols, preferred, paused, files };
  let stopped = false, worker = null;
  const stop = () => {
    stopped = true;
    worker?.terminate();
  };
  const end = (code, reason) => {
    if (stopped) return;
    stop();
    handlers.ended?.(code, reason);
  };
  const post = (...command) => prepared.then(() => worker?.postMessage(command), () => {});
  const onMessage = ({ data: [event, ...rest] }) => {
    if (stopped) return;
    if (event === 'frame') {
      handlers.frame?.(JSON.parse(rest[0]));
      post('shown');
    } else if (event === 'ended') end(...rest);
    else handlers[event]?.(...rest);
  };
  prepared.then(({ module, workerUrl }) => {
    if (stopped) return;
    worker = new Worker(workerUrl);
    worker.onerror = error => end(null, error.message ?? 'the browser starts no worker');
    worker.onmessage = onMessage;
    worker.postMessage(['start', module, words, options]);
  }).catch(error => end(null, String(error)));
  return {
    key: name => post('key', name), // one of code_names, a character, or ^L
    click: (row, col) => post('key', 'Click', row, col),
    size: (rows, cols) => post('size', rows, cols),
    prefer: names => post('prefer', names), // see page_prefers()
    pause: paused => post('pause', paused), // stops the program and its clock
    stop,
  };
}
