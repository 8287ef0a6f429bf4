// ioredis on Sentinel: npm install && ringleader with redis --timeouts short -- node --test
const assert = require('node:assert');
const { execFile } = require('node:child_process');
const { afterEach, beforeEach, test } = require('node:test');
const { setTimeout } = require('node:timers/promises');
const { promisify } = require('node:util');
const Redis = require('ioredis');

// Executes statements. It must not block, or the driver would not see the failover happen.
const ringleaderDo = (statements) => promisify(execFile)('ringleader', ['do', statements]);

beforeEach((t) => ringleaderDo(`--note=${t.name.slice(0, 1000)}`));
afterEach(() => ringleaderDo('repair'));

// Resolves to 'OK' if an order is saved within 10 s of a failover, and otherwise to 'blocked'.
async function saveAfterPowerLoss(options) {
  const sentinels = process.env.REDIS_SENTINELS.split(',')
    .map((address) => address.split(':'))
    .map(([host, port]) => ({ host, port: Number(port) }));
  const shop = new Redis({ sentinels, name: process.env.REDIS_MASTER, ...options });
  shop.on('error', (error) => console.log(error.message));
  try {
    await shop.set('order', 'placed');
    await ringleaderDo('kill leader; expect leader in others');
    const deadline = setTimeout(10_000, 'blocked', { ref: false });
    return await Promise.race([shop.set('order', 'paid'), deadline]);
  } finally {
    shop.disconnect();
  }
}

test('with timeouts, orders are saved after a power loss', async () => {
  // connectTimeout matters too: the old master's Sentinel is down, and the default is 10 s.
  assert.equal(await saveAfterPowerLoss({ socketTimeout: 1000, connectTimeout: 1000 }), 'OK');
});

test('by default, ioredis keeps waiting for the old master', async () => {
  assert.equal(await saveAfterPowerLoss({}), 'blocked');
});
