// Helpers for the web page tests: Chromium, polling, and TAP output.
//
//     #!/usr/bin/env node
//     import { runTests, open, shows } from './lib.js';
//     await runTests({
//       async 'a leader is elected'() { await shows(await open('#--seed 7'), /★ . leads/); },
//     });
//
// A test fails if it throws, or if one of its pages throws, logs an error or makes a network request.
// TEST_NAME=TEXT runs only the tests whose name contains TEXT; TIMEOUT_MS=5000 shortens the timeout.
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';

export const ROOT = fileURLToPath(new URL('../../', import.meta.url));
export const PAGE = `${ROOT}build/web/ringleader.html`;
// Devices, for open().
export const LAPTOP = { viewport: { width: 1280, height: 720 } };
export const PHONE = {
  viewport: { width: 360, height: 740 }, deviceScaleFactor: 3, isMobile: true, hasTouch: true,
};

const TIMEOUT_MS = Number(process.env.TIMEOUT_MS ?? 60000);
const POLL_MS = 25;

let browser;
let problems = []; // of the current test
let servers = [];

function skip(why) {
  console.log(process.env.CI ? `1..1\nnot ok 1 - ${why}` : `1..0 # SKIP ${why}`);
  process.exit(0);
}

// playwright-core, from build/browser.  Tests run in parallel, so a lock guards the installation.
function playwright() {
  const place = `${ROOT}build/browser/`;
  const install = `cmp -s "$0/package-lock.json" installed || { cp "$0"/package*.json . &&
    timeout 120 npm ci --ignore-scripts --no-audit --no-fund --fetch-retries=1 > npm.log 2>&1 &&
    cp package-lock.json installed; }`;
  mkdirSync(place, { recursive: true });
  const npm = spawnSync('flock', ['lock', 'sh', '-c', install, `${ROOT}tests/web`], { cwd: place });
  if (npm.status !== 0) skip('npm cannot install playwright-core');
  return createRequire(place)('playwright-core');
}

function launch() {
  const find = 'command -v chromium || command -v chromium-browser || command -v google-chrome';
  const executablePath = spawnSync('sh', ['-c', find], { encoding: 'utf8' }).stdout.trim();
  if (executablePath === '') skip('chromium is not installed');
  return playwright().chromium.launch({ executablePath });
}

// Serves the page as /ringleader.html, and `files` ({ '/name': html }), on localhost until the test ends.
// Returns the base URL without a trailing slash.
export async function serve(files = {}) {
  const all = { '/ringleader.html': readFileSync(PAGE), '/favicon.ico': '', ...files };
  const server = createServer((request, response) => {
    response.writeHead(request.url in all ? 200 : 404, { 'content-type': 'text/html' });
    response.end(all[request.url]);
  });
  await new Promise((listens) => server.listen(0, '127.0.0.1', listens));
  servers.push(server);
  return `http://127.0.0.1:${server.address().port}`;
}

function watch(context) {
  context.on('weberror', (error) => problems.push(`the page threw: ${error.error().stack}`));
  context.on('console', (message) => {
    if (message.type() === 'error') problems.push(`the page logged: ${message.text()}`);
  });
  context.on('request', (request) => {
    if (request.isNavigationRequest() || /^(blob|data):/.test(request.url())) return;
    problems.push(`the page asked for ${request.url()}`);
  });
}

// Opens a Playwright Page in a fresh browser context, which is closed when the test ends.
//   address  '' or '#…' opens the page from disk; or a whole address, see serve()
//   device   options of browser.newContext()
export async function open(address = '', device = LAPTOP) {
  const context = await browser.newContext(device);
  context.setDefaultTimeout(TIMEOUT_MS);
  watch(context);
  const page = await context.newPage();
  await page.goto(/^(#|$)/.test(address) ? pathToFileURL(PAGE) + address : address);
  return page;
}

// Polls `probe` until it returns a truthy value, and returns that value.
export async function until(what, probe) {
  for (const end = Date.now() + TIMEOUT_MS; Date.now() < end; await pause(POLL_MS)) {
    const seen = await probe();
    if (seen) return seen;
    if (problems.length > 0) break;
  }
  throw new Error(`timed out waiting for ${what}`);
}

// Returns the text of an element of a Page or Frame.  The screen has one line per row.
export async function text(page, selector = '#screen') {
  const probe = selector => document.querySelector(selector)?.innerText ?? '';
  return (await page.evaluate(probe, selector)).replaceAll('\ufe0e', '');
}

// Waits until the element's text matches `pattern`, a RegExp or a substring.  Returns the match.
export async function shows(page, pattern, selector = '#screen') {
  let last = '';
  const matches = async () => {
    last = await text(page, selector);
    return typeof pattern === 'string' ? last.includes(pattern) && [pattern] : last.match(pattern);
  };
  return until(pattern, matches).catch((error) => {
    throw new Error(`${error.message} in ${selector}:\n${last}`);
  });
}

async function runTest(test) {
  problems = [];
  await test().catch((error) => problems.push(error.stack));
  for (const context of browser.contexts()) await context.close();
  for (const server of servers) server.close().closeAllConnections();
  servers = [];
  return problems.length === 0;
}

// Runs the tests, given as { name: async function }, sequentially.
export async function runTests(all) {
  const selected = Object.entries(all).filter(([name]) => name.includes(process.env.TEST_NAME ?? ''));
  browser = await launch();
  console.log(`1..${selected.length}`);
  for (const [index, [name, test]] of selected.entries()) {
    const passed = await runTest(test);
    console.log(`${passed ? 'ok' : 'not ok'} ${index + 1} - ${name.replaceAll('#', '\\#')}`);
    for (const problem of problems) console.log(problem.replace(/^/gm, '# '));
    if (!passed) process.exitCode = 1;
  }
  await browser.close();
}
