// Too simple: who hears no leader leads. Cut the ring in two, and it has two
// leaders. Whom should a node ask first?
const patienceMs = 100 + 50 * nodes.indexOf(name); // the first has the least
wakeIn(patienceMs);

function receive({ type }, from) {
  if (type === 'wake') {
    me.role = 'leader';
    me.leader = name;
    send(others, { type: 'beat' });
    wakeIn(50);
  } else if (type === 'beat') {
    me.role = 'follower';
    me.leader = from;
    wakeIn(patienceMs);
  }
}
