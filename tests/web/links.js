#!/usr/bin/env node
// A link is a situation: `w` writes one, and whatever stands behind # is read with care.
import assert from 'node:assert/strict';
import { LAPTOP, claims, open, serve, shows, text, until } from './lib.js';

const LEADS = /★ (.) leads/;

async function press(page, ...keys) {
  for (const key of keys) await page.keyboard.press(key);
}

// Kills the leader, goes back, cuts a node off in a new branch, and looks at the beliefs.
async function play(page, frame = page) {
  const [, leader] = await shows(frame, LEADS);
  await press(page, 'K');
  await shows(frame, `${leader} is killed`);
  await press(page, 'Space');
  await shows(frame, 'STOPPED');
  await press(page, ',', ',', '3', 'i', 'b');
  await shows(frame, /who believes what[^]*✂/);
}

async function showsTheSame(one, other) {
  await until('the same screen', async () => await text(one) === await text(other))
    .catch(async () => assert.equal(await text(other), await text(one)));
}

async function follow(page, hash) {
  await page.evaluate(hash => location.hash = hash, hash);
}

await claims({
  async 'w copies a link that gives the moment back, and Back returns from it'() {
    const page = await open(`${await serve()}/ringleader.html`,
      { ...LAPTOP, permissions: ['clipboard-read', 'clipboard-write'] });
    await play(page);
    await press(page, 'w');
    await shows(page, 'is copied', '#notice');
    const link = await page.evaluate(() => navigator.clipboard.readText());
    assert.equal(link, page.url());
    assert.match(link, /#[-.%A-Za-z0-9]+[A-Za-z0-9]$/);
    const other = await open(link);
    await showsTheSame(page, other);
    assert.doesNotMatch(await text(other), /link is incomplete/);
    await press(other, 'Space', 'b');
    await shows(other, LEADS);
    await page.goBack();
    await shows(page, /^(?![^]*(STOPPED|✂))[^]*leads/);
  },

  async 'in a sandboxed iframe the link is shown, and opens the same in another'() {
    const frameOf = async hash => {
      const host = await serve({ '/': `<iframe src="ringleader.html${hash}" width="1100"
        height="650" sandbox="allow-scripts"></iframe>` });
      const page = await open(`${host}/`);
      return [page, page.frames()[1]];
    };
    const [page, frame] = await frameOf('');
    await frame.click('#veil');
    await play(page, frame);
    await press(page, 'w');
    const [, hash] = await shows(frame, /link to this moment.*\n.*(#\S+)/, '#notice span');
    assert.ok((await frame.evaluate(() => String(getSelection()))).endsWith(hash));
    await showsTheSame(frame, (await frameOf(hash))[1]);
  },

  async 'links can be written by hand'() {
    const page = await open('#leader-in-minority --seed 7');
    await shows(page, /seed 7.*leader-in-minority/);
    await follow(page, `–seed 8 -n 4 --do "1.5s kill leader; loss 10%" --at 4s --view space`);
    await shows(page, /4 nodes +seed 8.*STOPPED.*4\.000 s/);
    await follow(page, `--scenario 'nodes 3%0Asay <b>Who</b>'\\''s next; A?%0A+1s kill leader'`);
    await shows(page, `<b>Who</b>'s next; A?`);
    await follow(page, `ringleader tui --seed 9 -n 3 --do '3s kill leader' --at 6s -- raft`);
    await shows(page, /seed 9 +raft.*STOPPED.*6\.000 s/);
    assert.equal(await text(page, '#notice span'), '');
  },

  async 'links with earlier spellings still work'() {
    const page = await open('#two-worlds');
    await shows(page, 'Why should a leader need');
    await follow(page, `--seed 4 --promise 4s --stand 1s --do '2s stall A' --at 3s`);
    await shows(page, /seed 4[^]*A ‖ paused/);
    assert.equal(await text(page, '#notice span'), '');
  },

  async 'a link that is broken or too new says so, and shows what can be read'() {
    const page = await open('#no-such-lesson');
    await shows(page, /not shown as it was meant.*no-such-lesson/, '#notice');
    await shows(page, LEADS);
    for (const [hash, said, where, seen] of [
      ['--seed 3 --nodes 99', /from 2 to 10/, '#notice', /5 nodes +seed 3/],
      ['--seed 4 --hologram 3d --at 1s', /--hologram is left out/, '#notice', /seed 4.*1\.000 s/],
      [`--seed 5 --do '1s kill A; 2s ki`, /incomplete/, '#notice', /A ✖ down[^]*line 2 of --do/],
      [`--seed 6 --scenario '1s teleport A'`, /--scenario:1:4: /, '#notice', /seed 6/],
      ['no-such --seed 9 --at 2s -- bogus', /no-such.*bogus/, '#notice', /seed 9.*2\.000 s/],
      ['--mark 2-0000 --seed 7 --at 1s', /another version/, '#screen', /seed 7.*1\.000 s/],
      ['--seed 8 --at 999999m %E2%8', /--at: `999999m`/, '#notice', /seed 8/],
    ]) {
      await follow(page, hash);
      await shows(page, seen);
      await shows(page, said, where);
    }
  },

  async 'a link writes nothing, presses nothing and hangs nothing'() {
    const page = await open(`#--seed 2 --trace t --rec=r.svg --keys k --progress p /dev/stdin`);
    await shows(page, '--trace --rec --keys --progress /dev/stdin is left out', '#notice');
    await follow(page, 'run split-brain');
    await shows(page, 'cannot read run', '#notice');
    const presses = [...Array(9).keys()].map(i => `${i + 1}0s press Enter`).join(';');
    await follow(page, `first-election --do '${presses}' --at 110s`);
    await shows(page, 'page 8 of 8');
    await follow(page, '--seed 3 --at 1000000s');
    await shows(page, 'any key stops here');
    assert.equal(await page.evaluate(() => localStorage.length), 0);
    await press(page, '2');
    await shows(page, 'STOPPED');
  },
});
