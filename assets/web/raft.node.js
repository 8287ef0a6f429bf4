// Raft's leader election, without the
// log. Each node runs this code when it
// starts, and again after a crash.

// Term and vote survive a crash: see
// saveVote().
me.term = stored ? stored[0] : 0;
me.votedFor = stored ? stored[1] : null;
becomeFollower(null);
resetElectionTimer();

// Called for each message, and with the
// type 'wake' when the timer runs out.
function receive(message, from) {
  // Messages of older terms are stale.
  if (message.term < me.term) return;

  // A newer term ends whatever we did.
  if (message.term > me.term) {
    saveVote(message.term, null);
    becomeFollower(null);
  }

  switch (message.type) {
    case 'wake':
      return onTimeout();
    case 'RequestVote':
      return onRequestVote(from);
    case 'VoteGranted':
      return onVoteGranted(from);
    case 'AppendEntries':
      return onHeartbeat(from);
    case 'resign':
      return onResign();
    case 'TimeoutNow':
      return startElection();
  }
}

// A leader sends its next heartbeat.
// Any other node has missed the leader.
function onTimeout() {
  if (me.role === 'leader') {
    sendHeartbeats();
  } else {
    startElection();
  }
}

// Begin a new term, vote for ourselves,
// and ask all other nodes for votes.
function startElection() {
  saveVote(me.term + 1, name);
  me.role = 'candidate';
  me.leader = null;
  me.votes = { [name]: true };
  sendWithTerm(others, 'RequestVote');
  resetElectionTimer();
}

// A node has one vote in each term, and
// gives it to the first that asks. It
// answers only if it grants the vote.
function onRequestVote(from) {
  const isFree = me.votedFor === null;
  if (isFree || me.votedFor === from) {
    saveVote(me.term, from);
    sendWithTerm(from, 'VoteGranted');
    resetElectionTimer();
  }
}

// A candidate wins with the votes of
// more than half of all nodes.
function onVoteGranted(from) {
  if (me.role !== 'candidate') return;
  me.votes[from] = true;
  const voters = Object.keys(me.votes);
  const half = nodes.length / 2;
  if (voters.length > half) {
    me.role = 'leader';
    me.leader = name;
    me.votes = {};
    sendHeartbeats();
  }
}

// Raft's heartbeat is an AppendEntries
// message that has no entries.
function sendHeartbeats() {
  sendWithTerm(others, 'AppendEntries');
  wakeIn(50);
}

function onHeartbeat(leader) {
  becomeFollower(leader);
  resetElectionTimer();
}

// A leader that resigns tells another
// node to start an election at once.
function onResign() {
  if (me.role !== 'leader') return;
  becomeFollower(null);
  const i = random(others.length);
  sendWithTerm(others[i], 'TimeoutNow');
  resetElectionTimer();
}

function becomeFollower(leader) {
  me.role = 'follower';
  me.leader = leader;
  me.votes = {};
}

// The vote must be on disk before any
// message tells of it.
function saveVote(term, votedFor) {
  me.term = term;
  me.votedFor = votedFor;
  store([term, votedFor]);
}

// The timeout is random, so that two
// nodes seldom ask at the same time.
function resetElectionTimer() {
  wakeIn(150 + random(150));
}

function sendWithTerm(to, type) {
  send(to, { type, term: me.term });
}
