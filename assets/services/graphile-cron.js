// A cron job of graphile-worker. Each instance tries to queue each minute's job, and PostgreSQL
// lets only the first one do so. Any instance may then run it.
//
//     sudo apt install postgresql python3-psycopg2
//     npm install graphile-worker@0.18.1
//     ringleader survey --store postgres --every 1m --begins 'begin report (?P<job>\S+)' \
//         --ends 'end report (?P<job>\S+)' -- node graphile-cron.js
const { setTimeout: sleep } = require('node:timers/promises');
const { run } = require('graphile-worker');

async function report(payload) {
  const due = payload._cron.ts;
  console.log('begin report', due);
  await sleep(2000);
  console.log('end report', due);
}

run({
  connectionString: process.env.DATABASE_URL ?? 'postgresql://postgres@localhost',
  crontab: '* * * * * report',
  taskList: { report },
});
