// The page: begins the dashboard as its address says.
import { begin } from './dashboard.js';

function open() {
  begin(decodeURIComponent(location.hash.slice(1)).split(' ').filter(Boolean));
}

addEventListener('hashchange', open);
open();
