// What the page says beside the ring: to a screen reader, and in a notice for everybody.

const KEPT_SENTENCES = 40;
const told = document.getElementById('told'), box = document.getElementById('notice');
let standing = [], timer = 0;

function tell(sentence) {
  told.appendChild(document.createElement('p')).textContent = sentence;
  if (told.children.length > KEPT_SENTENCES) told.firstChild.remove();
}

// Tells those of a frame's sentences that the frame before did not have.
export function tellNews(sentences, isHeard) {
  const news = sentences.filter(sentence => sentence && !standing.includes(sentence));
  standing = sentences;
  if (isHeard) news.forEach(tell);
}

// A notice that would go by itself goes with the next key.
export function hurryNotice() {
  if (timer !== 0) notice('');
}

// Shows plain text above the ring until it is dismissed, or for `forMs`.  '' takes it away.
export function notice(text, forMs = 0) {
  clearTimeout(timer);
  box.firstChild.textContent = text;
  box.hidden = !text;
  if (text && !standing.includes(text)) tell(text);
  timer = forMs > 0 ? setTimeout(notice, forMs, '') : 0;
}

box.lastChild.onclick = () => {
  notice('');
  document.getElementById('screen').focus();
};
