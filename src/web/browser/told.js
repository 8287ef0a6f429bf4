// What the page says beside the ring: to a screen reader, and in a notice for everybody.

const KEPT_SENTENCES = 40;
const told = document.getElementById('told'), box = document.getElementById('notice');
let standing = [];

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

// Shows plain text above the ring until it is dismissed.  '' takes it away.
export function notice(text) {
  box.firstChild.textContent = text;
  box.hidden = !text;
  if (text && !standing.includes(text)) tell(text);
}

box.lastChild.onclick = () => {
  notice('');
  document.getElementById('screen').focus();
};
