// A flawed election: a node that hears
// no leader makes itself the leader.
// Partition the network, and there are
// two leaders. Can you repair it?

// The first node has the shortest
// timeout, so it usually wins.
const rank = nodes.indexOf(name);
const timeoutMs = 100 + 50 * rank;
wakeIn(timeoutMs);

// Called for each message, and with the
// type 'wake' when the timer runs out.
function receive(message, from) {
  if (message.type === 'wake') {
    me.role = 'leader';
    me.leader = name;
    send(others, { type: 'Heartbeat' });
    wakeIn(50);
  }

  if (message.type === 'Heartbeat') {
    me.role = 'follower';
    me.leader = from;
    wakeIn(timeoutMs);
  }
}
