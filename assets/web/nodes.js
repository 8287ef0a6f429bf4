// Nodes' programs as functions of JavaScript: the other half of src/web/programs.c.

const encoder = new TextEncoder();

// programs: { name: source text }.  The text's `node()` makes a function from a line to lines.
export function programCalls(programs, memory) {
  const running = [null];
  return {
    has_program: (at, length) => Object.hasOwn(programs, memory.text(at, length)),
    program_start: (at, length) => running.push({ source: programs[memory.text(at, length)] }) - 1,
    program_tell(number, at, length) {
      const one = running[number];
      try {
        one.node ??= Function(`${one.source}\nreturn node`)()();
        const lines = memory.text(at, length).split('\n').flatMap(line => one.node(JSON.parse(line)));
        one.answer = encoder.encode(lines.map(line => JSON.stringify(line) + '\n').join(''));
        return one.answer.length;
      } catch (error) {
        one.answer = encoder.encode(`${error} `);
        return -one.answer.length;
      }
    },
    program_hear(number, out, bytes) {
      memory.bytes(out, bytes).set(running[number].answer.subarray(0, bytes));
    },
    program_end: number => { running[number] = null; },
  };
}
