// The page: begins the dashboard as its address says.
import { openCode } from './code.js';
import { isEmbedded } from './input.js';
import { openLink } from './link.js';
import { notice } from './told.js';

let ringHash = '#'; // to which closing the editor leads back

function open() {
  notice('');
  if (openCode(location.hash)) return;
  ringHash = location.hash || '#';
  openLink(location.hash);
  // A screen reader keeps letters for itself until the ring has the focus.
  if (!isEmbedded) document.getElementById('screen').focus({ focusVisible: false });
}

// The Back button of an article is not ours.
addEventListener('click', event => {
  const to = event.target.closest('a[href^="#"]:not([target])')?.getAttribute('href');
  if (!to) return;
  event.preventDefault();
  location[isEmbedded ? 'replace' : 'assign'](to === '#' ? ringHash : to);
});

addEventListener('hashchange', open);
open();
