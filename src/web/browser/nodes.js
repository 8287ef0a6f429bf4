// What the page has in place of processes: nodes of Raft that answer each line at once.
import { raftNode } from './raft.js';

// With the blanks that Python writes, because a trace keeps the text of messages.
const json = value => JSON.stringify(value, null, 1).replace(/,\n */g, ', ').replace(/\n */g, '');

// The functions that src/web/web_programs.c calls.
export function programCalls(memory) {
  const lives = new Map();
  let count = 0, lines, answer;
  const send = (dest, body) => lines.push(`${json({ dest, body })}\n`);
  return {
    program_start() {
      lives.set(++count, raftNode(send));
      return count;
    },
    program_tell(number, at, length) {
      lines = [];
      lives.get(number)(JSON.parse(memory.text(at, length)));
      answer = new TextEncoder().encode(lines.join(''));
      return answer.length;
    },
    program_hear: (out, bytes) => memory.bytes(out, bytes).set(answer),
    program_end: number => lives.delete(number),
  };
}
