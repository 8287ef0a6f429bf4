// assets/nodes/raft.py in JavaScript, for the lesson on Raft.  Both must give the same traces.

const BEAT = { wake_in_ms: 50 }; // the time between a leader's heartbeats

// Starts a node incarnation.  Returns its message handler, which replies through send(dest, body).
export function raftNode(send) {
  let name, nodes, others, role, leader, votes, term, vote;

  function become(newRole, newLeader) {
    role = newRole;
    leader = newLeader;
    votes = new Set();
  }

  return ({ src: sender, body, seed }) => {
    const kind = body.type, timeout = { wake_in_ms: 150 + seed % 150 };
    let timer = {}; // empty: the running timer is left as it is
    let outgoing = null, to = [];

    if (kind === 'init') {
      [name, nodes] = [body.node_id, body.node_ids];
      others = nodes.filter(node => node !== name);
      become('follower', null);
      [term, vote] = body.stored ?? [0, null];
      timer = timeout;
      send(sender, { type: 'init_ok', in_reply_to: body.msg_id });
    }
    const stored = { term, vote };

    if (body.term > term) {
      become('follower', null);
      [term, vote] = [body.term, null];
    }

    const isCurrent = (body.term ?? term) === term;
    if ((kind === 'wake' && role !== 'leader') || (kind === 'stand' && isCurrent)) {
      become('candidate', null);
      votes.add(name);
      [term, vote] = [term + 1, name];
      [timer, outgoing, to] = [timeout, 'ask', others];
    } else if (kind === 'ask' && isCurrent && (vote === null || vote === sender)) {
      vote = sender;
      [timer, outgoing, to] = [timeout, 'vote', [sender]];
    } else if (kind === 'vote' && isCurrent && role === 'candidate') {
      votes.add(sender);
    } else if (kind === 'beat' && isCurrent) {
      become('follower', sender);
      timer = timeout;
    } else if (kind === 'resign' && role === 'leader') {
      become('follower', null);
      [timer, outgoing, to] = [timeout, 'stand', [others[seed % others.length]]];
    }

    if (votes.size > nodes.length / 2 || (kind === 'wake' && role === 'leader')) {
      become('leader', name);
      [timer, outgoing, to] = [BEAT, 'beat', others];
    }

    if (term !== stored.term || vote !== stored.vote)
      send('ringleader', { type: 'store', value: [term, vote] });
    for (const node of to) send(node, { type: outgoing, term });
    send('ringleader', { type: 'state', role, term, leader, ...timer });
  };
}
