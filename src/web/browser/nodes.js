// What the page has in place of processes: nodes of Raft that answer each line at once.
import { raftNode } from './raft.js';

// With the blanks that Python writes, because a trace keeps the text of messages.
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
    program_tell(number, at, length) {
      lines = [];
      nodes.get(number)(JSON.parse(memory.text(at, length)));
      reply = new TextEncoder().encode(lines.join(''));
      return reply.length;
    },
    program_hear: (out, bytes) => memory.bytes(out, bytes).set(reply),
    program_end: number => nodes.delete(number),
  };
}
