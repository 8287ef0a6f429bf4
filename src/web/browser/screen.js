// Renders the dashboard's cells: text as selectable DOM nodes, and line characters on a canvas.
//
// A cell is a whole number of the device's pixels wide and high, so lines meet in every font.

const BOLD = 1, DIM = 2, REVERSE = 4, UNDERLINE = 8; // tui/draw/theme.h
const STROKE_WIDTH = 9, STROKE_HEIGHT = 19; // the cell of tui/draw/screenshot.c
const DIM_ALPHA = 0.7;
const WIDTH_EM = 0.59, HEIGHT_EM = 1.22; // of a cell
// Columns and rows for the full main page, and the minimum for showing the ring.
const FULL_SIZE = [120, 31], MIN_SIZE = [46, 24];
const DEFAULT_REM = 15 / 16, MIN_PX = 11.2;

const screen = document.getElementById('screen');
const rows = screen.querySelector('div'), canvas = screen.querySelector('canvas');
const context = canvas.getContext('2d');
const sheet = document.head.appendChild(document.createElement('style'));
const forced = matchMedia('(forced-colors: active)');

let cell = { width: 1, height: 1 }; // in the device's pixels
let fontPx = 0, fitted = {};
let styles = [], inks = [], strokes = {}, keyStyle = 0;
let glyphs = new Map(); // canvases of one cell, by character and style
let last = []; // the lines of the last frame

// A frame can be forged (run.js): nothing but a colour gets into the style sheet.
const hex = number => '#' + (number & 0xffffff).toString(16).padStart(6, '0');

// Returns the font size: larger than the default if there is space, smaller only to fit the ring.
function fontFor(width, height) {
  const fitting = ([cols, rows]) => Math.min(width / cols / WIDTH_EM, height / rows / HEIGHT_EM);
  const defaultPx = DEFAULT_REM * parseFloat(getComputedStyle(document.documentElement).fontSize);
  return Math.max(fitting(FULL_SIZE), Math.min(defaultPx, fitting(MIN_SIZE)));
}

// Letters are spaced to the cell, whatever the font.
function setLetterSpacing(widthPx) {
  const probe = document.createElement('span');
  probe.textContent = 'x'.repeat(100);
  screen.style.letterSpacing = 0;
  screen.append(probe);
  screen.style.letterSpacing = `${widthPx - probe.getBoundingClientRect().width / 100}px`;
  probe.remove();
}

// Fits the cells to the space there is.  Returns { rows, cols }.
//   keepsFont  a phone's keyboard has reduced the space temporarily
export function fit({ keepsFont }) {
  const { width, height } = screen.getBoundingClientRect(), ratio = devicePixelRatio;
  const available = [width, height, ratio, !keepsFont].join();
  if (available === fitted.available) return fitted.size;
  if (!keepsFont || !fontPx) fontPx = fontFor(width, height);
  const pixels = em =>
    Math.max(Math.floor(fontPx * em * ratio + 0.001), Math.round(MIN_PX * em * ratio));
  cell = { width: pixels(WIDTH_EM), height: pixels(HEIGHT_EM) };
  const cols = Math.floor(width * ratio / cell.width + 0.001);
  const size = { cols, rows: Math.floor(height * ratio / cell.height + 0.001) };
  screen.style.fontSize = `${cell.width / WIDTH_EM / ratio}px`;
  screen.style.setProperty('--col', `${cell.width / ratio}px`);
  screen.style.setProperty('--row', `${cell.height / ratio}px`);
  screen.style.setProperty('--left', `${(width * ratio - cols * cell.width >> 1) / ratio}px`);
  setLetterSpacing(cell.width / ratio);
  canvas.width = cols * cell.width;
  canvas.height = size.rows * cell.height;
  canvas.style.width = `${canvas.width / ratio}px`;
  canvas.style.height = `${canvas.height / ratio}px`;
  redraw();
  fitted = { available, size };
  return size;
}

// Returns the [row, col] of a pointer event.
export function cellAt({ clientX, clientY }) {
  const { left, top } = canvas.getBoundingClientRect(), ratio = devicePixelRatio;
  return [(clientY - top) * ratio / cell.height, (clientX - left) * ratio / cell.width]
    .map(Math.floor);
}

// ---- colours

function ruleOf([ink, paper, attributes], style) {
  let [fore, back] = forced.matches ? ['CanvasText', 'Canvas'] : [hex(ink), hex(paper)];
  const filled = attributes & REVERSE || paper !== styles[0][1];
  if (attributes & REVERSE) [fore, back] = [back, fore];
  inks[style] = fore;
  return `#screen .l${style}{color:${fore};${filled ? `background:${back};` : ''}`
    + (attributes & BOLD ? 'font-weight:bold;' : '')
    + (attributes & DIM ? `opacity:${DIM_ALPHA};` : '')
    + (attributes & UNDERLINE ? 'text-decoration:underline}' : '}');
}

function colour() {
  if (styles.length === 0) return;
  const [ink, paper] = styles[0];
  sheet.textContent = styles.map(ruleOf).join('') + `:root{--ink:${hex(ink)};--paper:${hex(paper)};`
    + `--key:${hex(styles[keyStyle][0])};color-scheme:${ink > paper ? 'dark' : 'light'}}`;
  redraw();
}
forced.addEventListener('change', colour);

// ---- lines

// A line that cannot be centred exactly is drawn for a cell one pixel larger, and clipped.
function renderGlyph(character, style) {
  const [weight, path] = strokes[character], { width, height } = cell;
  const glyph = Object.assign(document.createElement('canvas'), cell);
  const ink = glyph.getContext('2d'), scaled = new Path2D();
  const thin = Math.max(1, Math.round(width / 10));
  ink.lineWidth = weight === STROKE_WIDTH ? width : thin * weight;
  const even = length => length + (length + ink.lineWidth) % 2;
  const scale = new DOMMatrix().scale(even(width) / STROKE_WIDTH, even(height) / STROKE_HEIGHT);
  scaled.addPath(new Path2D(path), scale);
  ink.strokeStyle = inks[style];
  ink.globalAlpha = styles[style][2] & DIM ? DIM_ALPHA : 1;
  ink.stroke(scaled);
  glyphs.set(character + style, glyph);
  return glyph;
}

// External text carries its width.  All other text has one column per character.
const columnsOf = ([text, , , columns]) => Number(columns ?? text.length);

const isLine = ([text, , , columns]) => columns === undefined && text[0] in strokes;

function strokeRow(pieces, row) {
  let col = 0;
  context.clearRect(0, row * cell.height, canvas.width, cell.height);
  for (const piece of pieces) {
    const [text, style] = piece, end = col + columnsOf(piece);
    for (; isLine(piece) && col < end; col++) {
      const glyph = glyphs.get(text[0] + style) ?? renderGlyph(text[0], style);
      context.drawImage(glyph, col * cell.width, row * cell.height);
    }
    col = end;
  }
}

function redraw() {
  glyphs = new Map();
  last.forEach(strokeRow);
}

// ---- text

// Forces text presentation of characters that are also emoji.
const AS_TEXT = { '♥': '♥\ufe0e', '✖': '✖\ufe0e', '✂': '✂\ufe0e' };

function classOf([text, style, clickable, columns]) {
  const kind = columns ? ' foreign' : text[0] in strokes ? ' line' : text < '\x80' ? '' : ' sign';
  return `l${style}${kind}${clickable ? ' clicks' : ''}`;
}

function newSpan() {
  const span = document.createElement('span');
  span.append('');
  return span;
}

function writeRow(div, pieces, before) {
  let span = div.firstChild;
  pieces.forEach((piece, i) => {
    const [text] = piece, old = before[i]?.[0], name = classOf(piece);
    span ??= div.appendChild(newSpan());
    if (!before[i] || name !== classOf(before[i])) span.className = name;
    if (!before[i] || columnsOf(piece) !== columnsOf(before[i]))
      span.style.width = `calc(${columnsOf(piece)} * var(--col))`;
    if (text !== old) span.firstChild.data = text.length === 1 ? AS_TEXT[text] ?? text : text;
    span = span.nextSibling;
  });
  for (let i = pieces.length; i < before.length; i++) div.lastChild.remove();
}

// Returns a signature of the positions and styles of a row's line characters.
const linesOf = pieces =>
  pieces.map(piece => isLine(piece) ? piece[0] + piece[1] : columnsOf(piece)).join();

// Shows a frame of src/web/web_display.c, and touches only what has changed.
export function paint(frame) {
  if (frame.styles) {
    ({ styles, strokes, keyStyle } = frame);
    colour();
  }
  frame.lines.forEach((pieces, row) => {
    const before = last[row] ?? [];
    const div = rows.children[row] ?? rows.appendChild(document.createElement('div'));
    writeRow(div, pieces, before);
    if (linesOf(pieces) !== linesOf(before)) strokeRow(pieces, row);
  });
  while (rows.children.length > frame.lines.length) rows.lastChild.remove();
  last = frame.lines;
  context.clearRect(0, last.length * cell.height, canvas.width, canvas.height);
}
