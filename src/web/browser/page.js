// The page: begins the dashboard as its address says.
import { isEmbedded } from './input.js';
import { openLink } from './link.js';

function open() {
  openLink(location.hash);
  // A screen reader keeps letters for itself until the ring has the focus.
  if (!isEmbedded) document.getElementById('screen').focus({ focusVisible: false });
}

addEventListener('hashchange', open);
open();
