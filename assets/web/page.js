// The page: begins the dashboard as its address says.
import { openCode } from './code.js';
import { begin } from './dashboard.js';

function open() {
  if (openCode(location.hash)) return;
  begin(decodeURIComponent(location.hash.slice(1)).split(' ').filter(Boolean));
}

addEventListener('hashchange', open);
open();
