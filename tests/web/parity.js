#!/usr/bin/env node
// Checks that the WebAssembly build in Chromium gives the same results as the native program.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { ROOT, runTests, open, shows } from './lib.js';

const PROGRAM = process.env.RINGLEADER ?? `${ROOT}build/ringleader`;
const SEEDS = ['1', '0xfedcba9876543210'];
const withoutBuild = (text) => text.replace(/"ringleader [0-9][^"]*"/, '');

function native(words) {
  const { status, stdout } = spawnSync(PROGRAM, words, { encoding: 'utf8', maxBuffer: 1 << 28 });
  return { code: status, out: withoutBuild(stdout) };
}

// Returns a function like native(), for the program in the page.
async function inPage() {
  const page = await open('#--speed 0.01');
  const run = execFileSync('esbuild', [
    '--bundle', '--global-name=runs', `${ROOT}src/web/browser/run.js`,
  ]);
  await page.evaluate(`${run}; window.runs = runs`);
  return async (words) => {
    const { code, out } = await page.evaluate((words) => new Promise((resolve) => {
      let out = '';
      const printed = (text, fd) => { if (fd === 1) out += text; };
      runs.start(words, { printed, ended: (code) => resolve({ code, out }) });
    }), words);
    return { code, out: withoutBuild(out) };
  };
}

function assertSame(words, here, there) {
  const [ours, theirs] = [here.out.split('\n'), there.out.split('\n')];
  theirs.forEach((line, i) => assert.equal(ours[i], line, `${words.join(' ')}: line ${i + 1}
page:   ${ours[i]}\nnative: ${line}`));
  assert.deepEqual([here.code, ours.length], [there.code, theirs.length], words.join(' '));
}

await runTests({
  async 'every built-in scenario gives the same trace, to the byte'() {
    const run = await inPage();
    const names = readdirSync(`${ROOT}assets/scenarios`).filter((name) => name.endsWith('.ring'));
    for (const [name, seed] of names.flatMap((name) => SEEDS.map((seed) => [name, seed]))) {
      const words = ['run', name.slice(0, -5), '--engine', 'sim', '--seed', seed, '--trace', '-'];
      const here = run(words), there = native(words);
      assert.match(there.out, /"type":"verdict"/, words.join(' '));
      assertSame(words, await here, there);
    }
  },

  async 'Raft does what raft.py does'() {
    const run = await inPage();
    for (const name of ['build-raft', 'leader-resigns']) {
      const words = ['run', name, '--engine', 'sim', '--seed', '1', '--trace', '-', '--', 'raft'];
      const here = run(words), there = native(words);
      assert.match(there.out, /"type":"verdict"/, name);
      assertSame(words, await here, there);
    }
  },

  async 'ten minutes are packed, and their first moment comes back'() {
    const page = await open('#--seed 7 --at 600s');
    await shows(page, /STOPPED +1× +600\.000 s|STOPPED.*10:00/);
    await page.keyboard.press('<');
    await shows(page, /PAST.*0\.400 s[^]*A leads term 1[^]*A requests votes/);
  },
});
