// A minimal WASI runtime (clock, random numbers, in-memory files), and blocking waits through
// Asyncify.  It does not use the DOM, so tests can run it in Node.js.

const ERRNO = { badf: 8, exist: 20, noent: 44, nosys: 52, spipe: 70 };
const KIND = { terminal: 2, directory: 3, file: 4 };
const OPEN = { create: 1, exclusive: 4, truncate: 8 };
const ROOT_FD = 3, RIGHT_WRITE = 64n;
const encoder = new TextEncoder(), decoder = new TextDecoder();

class Exit {
  constructor(code) {
    this.code = code;
  }
}

// Accesses the program's memory through fresh views, because the memory may grow.
class Memory {
  memory = null;
  bytes = (at, length) => new Uint8Array(this.memory.buffer, at >>> 0, length);
  text = (at, length) => decoder.decode(this.bytes(at, length));
  get = at => new DataView(this.memory.buffer).getUint32(at >>> 0, true);
  put(at, value) {
    const view = new DataView(this.memory.buffer);
    if (typeof value === 'bigint') view.setBigUint64(at >>> 0, value, true);
    else view.setUint32(at >>> 0, value, true);
    return 0;
  }
}

// Returns the two WASI calls that pass a string list: the arguments or the environment.
function listCalls(name, words, memory) {
  const encoded = words.map(word => encoder.encode(word + '\0'));
  return {
    [name + '_sizes_get'](count, bytes) {
      memory.put(count, encoded.length);
      return memory.put(bytes, encoded.reduce((sum, word) => sum + word.length, 0));
    },
    [name + '_get'](pointers, at) {
      encoded.forEach((word, i) => {
        memory.put(pointers + 4 * i, at);
        memory.bytes(at, word.length).set(word);
        at += word.length;
      });
      return 0;
    },
  };
}

// A file is the first `length` of its bytes.
const newFile = (bytes = new Uint8Array()) => ({ bytes, length: bytes.length });

function append(file, bytes) {
  if (file.length + bytes.length > file.bytes.length) {
    const more = new Uint8Array(2 * (file.length + bytes.length));
    more.set(file.bytes);
    file.bytes = more;
  }
  file.bytes.set(bytes, file.length);
  file.length += bytes.length;
}

// A flat file system, in which a slash is an ordinary character.
function fileCalls({ files: initial = {}, printed, saved }, memory) {
  const files = new Map(Object.entries(initial).map(([name, content]) =>
    [name, newFile(encoder.encode(content))]));
  const terminal = () => ({ kind: KIND.terminal, decoder: new TextDecoder() });
  const open = [terminal(), terminal(), terminal(), { kind: KIND.directory }];
  const nameAt = (at, length) => memory.text(at, length).replace(/^(\.?\/)+|^\.$/, '');
  const notifySaved = name => saved?.(name, files.get(name).bytes.slice(0, files.get(name).length));
  const stat = (at, kind, length = 0) => {
    memory.bytes(at, 64).fill(0)[16] = kind;
    return memory.put(at + 32, BigInt(length));
  };
  const withOpen = call => (fd, ...rest) => open[fd] ? call(open[fd], ...rest, fd) : ERRNO.badf;
  // move(handle, bytes, fd) reads or writes one iovec, and returns the byte count
  const inParts = move => withOpen((handle, parts, count, out, fd) => {
    let total = 0;
    for (let at = parts; at < parts + 8 * count; at += 8)
      total += move(handle, memory.bytes(memory.get(at), memory.get(at + 4)), fd);
    return memory.put(out, total);
  });
  return {
    fd_prestat_get: (fd, out) =>
      fd === ROOT_FD ? memory.put(out, 0) + memory.put(out + 4, 1) : ERRNO.badf,
    fd_prestat_dir_name: (fd, at) => (memory.bytes(at, 1).set(encoder.encode('/')), 0),
    fd_fdstat_get: withOpen(({ kind }, out) => {
      memory.bytes(out, 24).fill(0)[0] = kind;
      if (kind !== KIND.terminal) memory.bytes(out + 8, 16).fill(255); // every right
      return 0;
    }),
    fd_filestat_get: withOpen(({ kind, file }, out) => stat(out, kind, file?.length)),
    path_filestat_get(fd, flags, at, length, out) {
      const name = nameAt(at, length);
      if (name === '') return stat(out, KIND.directory);
      return files.has(name) ? stat(out, KIND.file, files.get(name).length) : ERRNO.noent;
    },
    path_open(fd, lookup, at, length, how, rights, inherited, flags, out) {
      const name = nameAt(at, length), exists = files.has(name);
      if (!exists && !(how & OPEN.create)) return ERRNO.noent;
      if (exists && how & OPEN.exclusive) return ERRNO.exist;
      if (!exists || how & OPEN.truncate) files.set(name, newFile());
      const free = (open.indexOf(null) + 1 || open.length + 1) - 1;
      const writes = (rights & RIGHT_WRITE) !== 0n;
      open[free] = { kind: KIND.file, name, file: files.get(name), at: 0, writes };
      return memory.put(out, free);
    },
    path_rename(fd, at, length, toFd, toAt, toLength) {
      const from = nameAt(at, length), to = nameAt(toAt, toLength);
      if (!files.has(from)) return ERRNO.noent;
      files.set(to, files.get(from)).delete(from);
      notifySaved(to);
      return 0;
    },
    path_unlink_file: (fd, at, length) => files.delete(nameAt(at, length)) ? 0 : ERRNO.noent,
    path_create_directory: () => 0,
    fd_sync: () => 0,
    fd_read: inParts((handle, into) => {
      if (!handle.file) return 0;
      const end = Math.min(handle.at + into.length, handle.file.length);
      const part = handle.file.bytes.subarray(handle.at, end);
      into.set(part);
      handle.at += part.length;
      return part.length;
    }),
    fd_write: inParts((handle, bytes, fd) => {
      if (handle.file) append(handle.file, bytes);
      else if (bytes.length > 0) printed?.(handle.decoder.decode(bytes, { stream: true }), fd);
      return bytes.length;
    }),
    fd_seek: withOpen((handle, offset, whence, out) => {
      if (!handle.file) return ERRNO.spipe;
      handle.at = Number(offset) + [0, handle.at, handle.file.length][whence];
      return memory.put(out, BigInt(handle.at));
    }),
    fd_close: withOpen((handle, fd) => {
      open[fd] = null;
      if (handle.writes && files.has(handle.name)) notifySaved(handle.name);
      return 0;
    }),
  };
}

function systemCalls(words, options, memory) {
  const nowMs = options.nowMs ?? (() => performance.now());
  const calls = {
    ...listCalls('args', ['ringleader', ...words], memory),
    ...listCalls('environ', ['HOME=/'], memory),
    ...fileCalls(options, memory),
    clock_time_get: (clock, precision, out) =>
      memory.put(out, BigInt(Math.round((clock === 0 ? Date.now() : nowMs()) * 1000)) * 1000n),
    random_get: (at, length) => (crypto.getRandomValues(memory.bytes(at, length)), 0),
    proc_exit(code) {
      throw new Exit(code);
    },
  };
  return new Proxy(calls, { get: (known, name) => known[name] ?? (() => ERRNO.nosys) });
}

// Runs `ringleader WORDS...` and returns its exit code.
//   module  a WebAssembly.Module
//   files   initial files, as { name: text }
//   printed(text, fd), saved(name, bytes)  callbacks for output and for written files
//   nowMs() its monotonic clock
//   page(memory)  returns the functions of src/web/web_imports.h; wait(ms) returns a promise
export async function main(module, words, options) {
  const memory = new Memory(), page = options.page(memory);
  let program, waiting = null;
  const wait = ms => {
    if (waiting) {
      waiting = null;
      program.asyncify_stop_rewind();
    } else {
      waiting = page.wait(ms);
      program.asyncify_start_unwind(program.unwound());
    }
  };
  const imports = {
    wasi_snapshot_preview1: systemCalls(words, options, memory),
    page: new Proxy({ ...page, wait }, { get: (known, name) => known[name] ?? (() => 0) }),
  };
  program = (await WebAssembly.instantiate(module, imports)).exports;
  memory.memory = program.memory;
  try {
    for (program._start(); waiting; program._start()) {
      program.asyncify_stop_unwind();
      await waiting;
      program.asyncify_start_rewind(program.unwound());
    }
    return 0;
  } catch (thrown) {
    if (thrown instanceof Exit) return thrown.code;
    throw thrown;
  }
}
