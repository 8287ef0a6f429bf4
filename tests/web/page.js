#!/usr/bin/env node
// Tests the page in Chromium: keyboard, mouse and touch input, embedding in an article, and accessibility.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { runTests, LAPTOP, open, PHONE, serve, shows, text, until } from './lib.js';

const FAST = '#--seed 7 --speed 10';

async function led(address = FAST, device = LAPTOP) {
  const page = await open(address, device);
  await shows(page, '★ A leads');
  return page;
}

const tap = (page, word) => page.getByRole('button', { name: word }).last().tap();
const focused = page => page.evaluate(() => document.activeElement.id);
const paper = page =>
  page.evaluate(() => getComputedStyle(document.documentElement).backgroundColor);
// The clock in the title, in seconds.  It reads "12.3 s", and after a minute "1:03.6".
async function clock(page) {
  const [, time] = await shows(page, /^[^\n]* ([\d:]+\.\d+)( s)? *\n/);
  return time.split(':').reduce((seconds, part) => seconds * 60 + Number(part), 0);
}

async function swipe(page, [fromX, fromY], [toX, toY]) {
  const chromium = await page.context().newCDPSession(page);
  let timestamp = Date.now() / 1000; // the finger stops before it is lifted: no inertial scrolling
  const touch = (type, ...touchPoints) =>
    chromium.send('Input.dispatchTouchEvent', { type, touchPoints, timestamp: timestamp += 0.1 });
  await touch('touchStart', { x: fromX, y: fromY });
  await touch('touchMove', { x: (fromX + toX) / 2, y: (fromY + toY) / 2 });
  await touch('touchMove', { x: toX, y: toY });
  await touch('touchEnd');
}

// In the page: the longest straight lines without a paler pixel, in cells.
function longestLines() {
  const canvas = document.querySelector('canvas'), { width, height } = canvas;
  const { data } = canvas.getContext('2d').getImageData(0, 0, width, height);
  const cells = name =>
    parseFloat(canvas.parentNode.style.getPropertyValue(name)) * devicePixelRatio;
  const longest = step => {
    const run = new Uint16Array(width * height);
    run.forEach((_, at) => run[at] = data[4 * at + 3] === 255 ? (run[at - step] ?? 0) + 1 : 0);
    return run.reduce((a, b) => Math.max(a, b));
  };
  return { across: longest(1) / cells('--col'), down: longest(width) / cells('--row') };
}

await runTests({
  async 'wide and joined letters keep to their columns'() {
    const page = await open("#--scenario 'say 跟随者 and تابع هنا'");
    await shows(page, /跟随者[^]*تابع هنا/);
    const widthOf = async (words) =>
      (await page.locator('#screen span', { hasText: words }).last().boundingBox()).width;
    assert.ok(Math.abs(await widthOf('跟随者') / 6 - await widthOf('تابع هنا') / 8) < 0.1);
  },

  async 'K kills the leader, the next one is elected, and a screen reader announces it'() {
    const page = await led();
    await page.keyboard.press('K');
    await shows(page, '★ B leads');
    await shows(page, /A is killed[^]*B requests votes[^]*B leads term 2/, '[aria-live]');
    const announced = await text(page, '#announcements'), since = await clock(page);
    await until('time to pass', async () => await clock(page) > since + 2);
    assert.equal(await text(page, '#announcements'), announced);
    await page.keyboard.press('3');
    await shows(page, 'C: follower, term 2, follows B', '#announcements');
    await page.keyboard.type('1,');
    await shows(page, 'In the past, at', '#announcements');
    await page.keyboard.type('ny');
    await shows(page, 'why does B lead?', '#announcements');
    await page.keyboard.press('q');
    await shows(page, /^(?![^]*─ why)/);
  },

  async 'shortcuts stay the browser\'s, AltGr types, and the keyboard is not caught'() {
    const page = await led();
    const isTaken = options => page.evaluate(options => !document.body.dispatchEvent(
      new KeyboardEvent('keydown', { bubbles: true, cancelable: true, ...options })), options);
    assert.equal(await isTaken({ key: 'k', ctrlKey: true }), false);
    assert.equal(await isTaken({ key: 'ArrowLeft', altKey: true }), false);
    assert.equal(await isTaken({ key: '?', ctrlKey: true, altKey: true }), true);
    await shows(page, 'explain why this happened');
    await page.keyboard.press('Enter');
    await page.keyboard.press('Tab');
    await shows(page, '▸B');
    await page.keyboard.press('Shift+Tab');
    assert.equal(await focused(page), 'more');
    await page.getByText('C', { exact: true }).click();
    await shows(page, '▸C');
  },

  async 'a phone shows a ring that can be read, and touch input partitions it, goes back and opens the explanation'() {
    const page = await led(FAST, PHONE);
    const places = () => page.locator('#primary button').evaluateAll(
      buttons => buttons.map(button => button.getBoundingClientRect().toJSON()));
    await shows(page, /╭ E ● follower ─*╮ +╭ B/);
    const before = await places();
    assert.ok(before.length === 4 && before.every(box => box.width >= 44 && box.height >= 44));
    assert.ok(await page.$eval('#screen', it => parseFloat(getComputedStyle(it).fontSize)) > 12.5);
    await tap(page, 'partition');
    await tap(page, 'apply');
    await shows(page, '★ C leads');
    await tap(page, 'heal');
    await tap(page, 'back');
    await shows(page, 'PAST');
    assert.deepEqual(await places(), before);
    await until('a swipe along the timeline', async () => { // its row moves with the text below it
      const line = await page.locator('#screen').getByText(/[★✂]/).last().boundingBox();
      if (line !== null) await swipe(page, [200, line.y + 5], [10, line.y + 5]);
      return /^(?![^]*C leads)[^]*PAST/.test(await text(page));
    });
    await tap(page, 'why?');
    await shows(page, '─ why');
    await page.keyboard.type('q:help\n');
    await shows(page, / 1–\d+ of/);
    await until('a swipe to scroll', async () => { // a browser learns late that it may not pan
      await swipe(page, [180, 400], [180, 200]);
      return / \d\d–\d+ of/.test(await text(page));
    });
  },

  async 'touch input browses the history, opens events, and offers the key that a lesson asks for'() {
    const page = await led(FAST, PHONE);
    await shows(page, /"I am the[^]*leader!"/);
    for (const word of ['back', 'now', 'kill leader', 'more', 'events']) {
      await tap(page, word);
      if (word === 'back') await shows(page, 'PAST');
      if (word === 'kill leader') await shows(page, 'A is killed');
    }
    await shows(page, /─ events [^…]*$/);
    const lesson = await open("#--scenario '+0s kill A; say Bring it back.; ask revive A'", PHONE);
    await shows(lesson, 'tap "revive A"');
    await shows(lesson, '★ B leads'); // or else A might be back in time to win
    await tap(lesson, 'revive A');
    await shows(lesson, /A [●○] follower/);
  },

  async 'a phone has revive while a node is down, a short "more", and no names of keys'() {
    const page = await led(FAST, PHONE);
    await tap(page, 'kill leader');
    await shows(page, '★ B leads');
    await page.getByText('C', { exact: true }).tap();
    await shows(page, '▸C');
    await shows(page, /^kill leader\s+partition\s+revive\s+why\?$/, '#primary');
    assert.doesNotMatch(await text(page), /\br revives/);
    await tap(page, 'more');
    await shows(page, /Faults[^]*Time[^]*Views[^]*All other commands/, '#all');
    assert.ok(await page.locator('#all :is(button, a):visible').count() <= 12);
    await page.getByText('All other commands').tap();
    assert.doesNotMatch(await text(page, '#all'), /\b(Space|Tab|Enter|Esc)\b/);
    await tap(page, 'Close');
    await tap(page, 'revive');
    await shows(page, 'A ● follower');
  },

  async 'a phone types a statement, though its keyboard sends no key events'() {
    const page = await led(FAST, PHONE);
    const chromium = await page.context().newCDPSession(page);
    const compose = text => chromium.send('Input.imeSetComposition',
      { text, selectionStart: text.length, selectionEnd: text.length });
    await tap(page, 'more');
    await page.getByText('All other commands').tap();
    await page.evaluate(() => addEventListener('click', () => {
      self.withinTap ??= document.activeElement.id;
    }));
    await tap(page, 'statement');
    assert.equal(await page.evaluate(() => self.withinTap), 'line');
    await compose('kilt');
    await shows(page, ':kilt');
    await page.keyboard.insertText('kill');
    await page.keyboard.insertText(' C');
    await shows(page, ':kill C');
    await tap(page, 'run');
    await shows(page, 'C ✖ down');
  },

  async 'the page says what it is, and its course works by touch, and saves and resets progress'() {
    const page = await open(`${await serve()}/ringleader.html#--speed 10`, PHONE);
    const goOnTo = words => until(words, async () => {
      const screen = await text(page), asked = await text(page, '#announcements');
      assert.doesNotMatch(screen, /\b([Pp]ress|Enter|Esc)\b/);
      if (screen.includes(words)) return true;
      if (!screen.includes('tap "')) return false;
      await page.locator('#primary .requested').tap();
      await until('another sentence', async () => await text(page, '#announcements') !== asked);
    });
    await shows(page, 'elect a leader', '#intro');
    await tap(page, 'Start the course');
    await shows(page, 'lesson 1 of 9, page 1 of 8');
    assert.equal(await page.isVisible('#intro'), false);
    await goOnTo('what do you think?');
    await tap(page, 'the heartbeats stop');
    await goOnTo('you were right');
    await goOnTo('That was a failover');
    await until('it to be kept', () => page.evaluate(() => localStorage.length > 0));

    await page.reload();
    await tap(page, 'Continue the course');
    await shows(page, 'lesson 2 of 9, page 1');
    await tap(page, 'more');
    await tap(page, 'examples');
    await shows(page, /✓ What a leader is/);
    const top = async words =>
      (await page.locator('#screen').getByText(words).boundingBox()).y;
    const row = await top('How many votes');
    assert.ok(row - await top('Terms number') >= 44);
    await page.touchscreen.tap(180, row + 40);
    await shows(page, 'lesson 3 of 9');

    await page.keyboard.type(':forget\n');
    await shows(page, 'your progress is reset');
    await page.goto(page.url().split('#')[0]);
    await shows(page, 'Start the course', 'body');
  },

  async 'in an article it captures no input until it is clicked, and pauses off screen'() {
    const frame = (id, more) => `<iframe id=${id} name=${id} src="ringleader.html${FAST}" ${more}
      width=640 height=400></iframe><p style="height: 200vh"></p>`;
    const article = frame('upper', 'sandbox=allow-scripts') + frame('lower', '');
    const page = await open(`${await serve({ '/a.html': article })}/a.html`);
    const [upper, lower] = ['upper', 'lower'].map(name => page.frame(name));
    await shows(upper, '★ A leads');
    await page.keyboard.press('K');
    assert.equal(await focused(page), '');
    await upper.getByText('Click to play').click();
    assert.doesNotMatch(await text(upper), /down/);
    await page.keyboard.press('K');
    await shows(upper, '★ B leads');
    assert.doesNotMatch(await text(lower), /leads/);
    await page.mouse.wheel(0, 1800);
    await shows(lower, '★ A leads');
    await until('it to sleep', () => upper.evaluate(() => !document.getElementById('overlay').hidden));
    const passes = async () => {
      const since = await clock(lower);
      await until('time to pass', async () => await clock(lower) > since + 3);
      return clock(upper);
    };
    await until('the upper clock to stand', async () => await passes() === await passes());
  },

  async 'lines meet at an odd pixel ratio, and S downloads a picture'() {
    const odd = { viewport: { width: 901, height: 707 }, deviceScaleFactor: 1.25 };
    const page = await led(FAST, odd);
    await page.keyboard.press('Space');
    await shows(page, 'STOPPED');
    const { across, down } = await page.evaluate(longestLines);
    assert.ok(across > 20 && down > 5, `${across} by ${down} cells`);
    await page.keyboard.type(':save-screen');
    const [download] = await Promise.all([page.waitForEvent('download'), page.keyboard.press('Enter')]);
    assert.match(await readFile(await download.path(), 'utf8'), /^<svg[^]*A leads/);
  },

  async 'a report is downloaded, and :quit is refused'() {
    const page = await led(FAST);
    await page.keyboard.type(':report run.html');
    const [download] = await Promise.all([page.waitForEvent('download'), page.keyboard.press('Enter')]);
    assert.match(await readFile(await download.path(), 'utf8'), /<html[^]*How to repeat it/);
    await page.keyboard.type(':quit\n');
    await shows(page, 'close the tab to quit');
  },

  async 'it is dark or light as the system is, until a theme is chosen'() {
    const page = await led(FAST, { ...LAPTOP, colorScheme: 'dark' });
    const gold = () => page.getByText('A leads').first().evaluate(it => getComputedStyle(it).color);
    const dark = await gold();
    await page.emulateMedia({ colorScheme: 'light' });
    await until('other colours', async () => await gold() !== dark);
    assert.equal(await paper(page), 'rgb(255, 255, 255)');
    await page.keyboard.type(':theme dark\n');
    await until('dark paper', async () => await paper(page) === 'rgb(16, 20, 24)');
  },

  async 'with reduced motion no message travels, and the election is shown'() {
    const page = await led('#--seed 7 --speed 2', { ...LAPTOP, reducedMotion: 'reduce' });
    await page.evaluate(() => new MutationObserver(() => {
      self.travels ||= /[♥◉]\ufe0e? [A-E] ●/.test(document.getElementById('screen').innerText);
    }).observe(document.body, { subtree: true, childList: true }));
    await page.keyboard.press('K');
    await shows(page, '★ B leads');
    assert.equal(await page.evaluate(() => self.travels), false);
  },
});
