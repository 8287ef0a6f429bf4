#!/usr/bin/env bash
#
# ioredis sends commands to a new server after it has rejected them with "Command timed out".
#
# A client with commandTimeout issues five INCRs while its Redis 7.2.11 is unresponsive or down, and
# all five are rejected.  Only then does an empty Redis start at the same address.  The table shows
# the counter on that new server, for ioredis 5.11.1 and 6.2.0 alike:
#
#                                          the old server hung   the old server was down
#   commandTimeout alone                   5                     5
#   autoResendUnfulfilledCommands: false   0                     5
#   enableOfflineQueue: false              5                     0
#   both                                   0                     0
#
# Surprising because a timeout usually leaves open only whether the first attempt took effect.  Here
# the driver itself makes a later attempt, when the caller has long given up, retried or compensated,
# and it tells nobody.  The timer rejects the promise, but leaves the command in the driver's queues.
# In the second column, the commands had never been sent when they were rejected.
#
# What helps: both options together, since each covers only one of the two queues.
#
# Needs bash, micromamba, Node.js and npm, and installs into a temporary folder, which is removed at
# the end.  Exits with 0 if the behaviour is as described, 1 if not, 2 if it could not be checked.

set -u
folder=$(mktemp -d) && cd "$folder" || exit 2
trap 'cd / && rm -rf "$folder"' EXIT

MAMBA_ROOT_PREFIX=$folder/mamba micromamba create -q -y -p "$folder/env" --override-channels \
    -c conda-forge redis-server==7.2.11 < /dev/null > /dev/null || exit 2

cat > count.js << 'END'
const { spawn } = require('node:child_process');
const { once } = require('node:events');
const Redis = require('ioredis');

const servers = [];
process.on('exit', () => servers.forEach((server) => server.kill('SIGKILL')));

function startServer() {
  const args = ['--port', '0', '--unixsocket', 'socket', '--save', ''];
  servers.push(spawn('env/bin/redis-server', args, { stdio: 'ignore' }));
  return servers.at(-1);
}

const next = (client, event) => new Promise((resolve) => client.once(event, resolve));

async function count(options, fault) {
  const old = startServer();
  const client = new Redis({ path: 'socket', commandTimeout: 200, ...options });
  client.on('error', () => {});
  await next(client, 'ready');

  const closed = next(client, 'close');
  old.kill(fault === 'hung' ? 'SIGSTOP' : 'SIGKILL');
  if (fault === 'down') await closed;
  const results = await Promise.allSettled([1, 2, 3, 4, 5].map(() => client.incr('counter')));
  if (results.some((result) => result.status !== 'rejected')) process.exit(2);

  old.kill('SIGKILL');
  await closed;
  const replacement = startServer();
  await next(client, 'ready');
  const counter = Number(await client.get('counter'));

  client.disconnect();
  replacement.kill('SIGKILL');
  await once(replacement, 'exit');
  return counter;
}

(async () => {
  const noResend = { autoResendUnfulfilledCommands: false };
  const noQueue = { enableOfflineQueue: false };
  const counts = [];
  for (const options of [{}, noResend, noQueue, { ...noResend, ...noQueue }])
    for (const fault of ['hung', 'down']) counts.push(await count(options, fault));
  console.log(...counts);
})();
END

changed=0
expected='5 5 0 5 5 0 0 0'
for version in 5.11.1 6.2.0; do
    npm install --silent --ignore-scripts --no-audit --no-fund --prefix . "ioredis@$version" || exit 2
    seen=$(NO_COLOR=1 timeout 120 node count.js) || exit 2
    echo "ioredis $version: $seen, expected $expected"
    [ "$seen" = "$expected" ] || changed=1
done
exit "$changed"
