// Replaces node processes in the browser with Raft nodes that reply synchronously.
import { raftNode } from './raft.js';

// Matches Python's spacing, because traces record the text of messages.
const json = value => JSON.stringify(value, null, 1).replace(/,\n */g, ', ').replace(/\n */g, '');

// The functions that src/web/web_programs.c calls.
export function programCalls(memory) {
  const nodes = new Map();
  let count = 0, lines, reply;
  const send = (dest, body) => lines.push(`${json({ dest, body })}\n`);
  return {
    program_start() {
      nodes.set(++count, raftNode(send));
      return count;
    },
    program_write(number, at, length) {
      lines = [];
      nodes.get(number)(JSON.parse(memory.text(at, length)));
      reply = new TextEncoder().encode(lines.join(''));
      return reply.length;
    },
    program_read: (out, bytes) => memory.bytes(out, bytes).set(reply),
    program_end: number => nodes.delete(number),
  };
}
