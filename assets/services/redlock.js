// Redlock for Node.js. using() renews the lock during the work, and aborts the signal if it cannot.
//
//     sudo apt install redis-server python3-redis
//     npm install @sesamecare-oss/redlock ioredis
//     ringleader survey --store redis --lease 5s --works 'processing batch' -- node redlock.js
const { setTimeout: sleep } = require('node:timers/promises');
const { Redlock } = require('@sesamecare-oss/redlock');
const Redis = require('ioredis');

const redlock = new Redlock([new Redis(process.env.REDIS_URL ?? 'redis://localhost')]);

async function work(signal) {
  for (let batch = 1; !signal.aborted; batch++) {
    console.log('processing batch', batch);
    await sleep(100);
  }
  throw signal.error;
}

async function main() {
  for (;;) {
    // It also fails after ten attempts to take a lock that another instance holds.
    await redlock.using(['job'], 5000, work).catch((error) => console.log(error.message));
  }
}

main();
