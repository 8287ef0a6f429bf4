// Screen reader announcements, and the notice box.

const MAX_SENTENCES = 40;
const log = document.getElementById('announcements'), box = document.getElementById('notice');
let current = [];

function announce(sentence) {
  log.appendChild(document.createElement('p')).textContent = sentence;
  if (log.children.length > MAX_SENTENCES) log.firstChild.remove();
}

// Announces the sentences that the previous frame did not have.
export function announceNew(sentences, isActive) {
  const added = sentences.filter(sentence => sentence && !current.includes(sentence));
  current = sentences;
  if (isActive) added.forEach(announce);
}

// Shows plain text above the ring until it is dismissed.  '' hides the notice.
export function notice(text) {
  box.firstChild.textContent = text;
  box.hidden = !text;
  if (text && !current.includes(text)) announce(text);
}

box.lastChild.onclick = () => {
  notice('');
  document.getElementById('screen').focus();
};
