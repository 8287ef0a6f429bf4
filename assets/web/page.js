// The page: begins the dashboard as its address says.
import { openCode } from './code.js';
import { openLink } from './link.js';
import { notice } from './told.js';

function open() {
  notice('');
  if (!openCode(location.hash)) openLink(location.hash);
}

addEventListener('hashchange', open);
open();
