// Raft's election. Each node runs this when it starts.
[me.term, me.vote] = stored ?? [0, null];
become('follower');
wait();

function receive({ type, term = me.term }, from) {
  if (term < me.term) return; // old news
  if (term > me.term) { vote(term, null); become('follower'); }

  if (type === 'wake' && me.role === 'leader') lead();
  else if (type === 'wake' || type === 'stand') {
    vote(term + 1, name);
    become('candidate', null, { [name]: true });
    tell(others, 'ask');
    wait();
  } else if (type === 'ask' && (me.vote ?? from) === from) {
    vote(term, from);
    tell(from, 'vote');
    wait();
  } else if (type === 'vote' && me.role === 'candidate') {
    me.votes[from] = true;
    if (Object.keys(me.votes).length > nodes.length / 2) lead();
  } else if (type === 'beat') {
    become('follower', from);
    wait();
  } else if (type === 'resign' && me.role === 'leader') {
    become('follower');
    tell(others[random(others.length)], 'stand');
    wait();
  }
}

function vote(term, whom) {
  [me.term, me.vote] = [term, whom];
  store([term, whom]); // Store null for whom, and press Check.
}
function become(role, leader = null, votes = {}) {
  Object.assign(me, { role, leader, votes });
}
function lead() { become('leader', name); tell(others, 'beat'); wakeIn(50); }
function tell(to, type) { send(to, { type, term: me.term }); }
function wait() { wakeIn(150 + random(150)); }
