// Entry point: launches the dashboard from the page's URL.
import { isEmbedded } from './input.js';
import { openLink } from './link.js';

function open() {
  openLink(location.hash);
  // A screen reader intercepts letter keys until the dashboard has the focus.
  if (!isEmbedded) document.getElementById('screen').focus({ focusVisible: false });
}

addEventListener('hashchange', open);
open();
