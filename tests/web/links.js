#!/usr/bin/env node
// Tests the parsing of the URL fragment, which is untrusted.
import assert from 'node:assert/strict';
import { runTests, open, shows, text } from './lib.js';

const LEADS = /★ (.) leads/;

async function follow(page, hash) {
  await page.evaluate(hash => location.hash = hash, hash);
}

await runTests({
  async 'a link names a scenario and a time'() {
    const page = await open('#leader-in-minority --seed 7');
    await shows(page, /seed 7.*leader-in-minority/);
    await follow(page, `–seed 8 -n 4 --scenario "1.5s kill leader; loss 10%" --at 4s`);
    await shows(page, /4 nodes +seed 8.*STOPPED.*4\.000 s/);
    await follow(page, `--scenario 'nodes 3%0Asay <b>Who</b>'\\''s next; A?%0A+1s kill leader'`);
    await shows(page, `<b>Who</b>'s next; A?`);
    await follow(page, `ringleader --seed 9 -n 3 --scenario '3s kill leader' --at 6s -- raft`);
    await shows(page, /seed 9 +raft.*STOPPED.*6\.000 s/);
    assert.equal(await text(page, '#notice span'), '');
  },

  async 'a link that is broken or too new says so, and shows what can be read'() {
    const page = await open('#no-such-lesson');
    await shows(page, /cannot be shown in full.*no-such-lesson/, '#notice');
    await shows(page, LEADS);
    for (const [hash, message, where, seen] of [
      ['--seed 3 --nodes 99', /from 2 to 10/, '#notice', /5 nodes +seed 3/],
      ['--seed 4 --hologram 3d --at 1s', /--hologram is left out/, '#notice', /seed 4.*1\.000 s/],
      [`--seed 5 --scenario '1s kill A; 2s ki`, /incomplete/, '#notice', /seed 5/],
      [`--seed 6 --scenario '1s teleport A'`, /--scenario:1:4: /, '#notice', /seed 6/],
      ['leader-in-minority --engine threads', /has no threads/, '#notice', /leader-in-minority/],
      ['no-such --seed 9 --at 2s -- bogus', /no-such.*bogus/, '#notice', /seed 9.*2\.000 s/],
      ['--seed 8 --at 999999m %E2%8', /--at: `999999m`/, '#notice', /seed 8/],
    ]) {
      await follow(page, hash);
      await shows(page, seen);
      await shows(page, message, where);
    }
  },

  async 'a link writes nothing, presses nothing and hangs nothing'() {
    const page = await open(`#--seed 2 --trace t --rec=r.svg --keys k --set progress=p /dev/stdin`);
    await shows(page, '--trace --rec --keys --set progress /dev/stdin is left out', '#notice');
    await follow(page, 'run split-brain');
    await shows(page, 'run is left out', '#notice');
    await follow(page, '--seed 3 --at 1000000s');
    await shows(page, 'any key stops here');
    assert.equal(await page.evaluate(() => localStorage.length), 0);
    await page.keyboard.press('2');
    await shows(page, 'STOPPED');
  },
});
