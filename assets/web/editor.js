// A text field for code.  Its own letters are invisible: a copy behind it has colours and numbers.

const INDENT = '  ';
const WORDS = 'const|let|function|if|else|return|for|of|while|switch|case|new|null|true|false';
const TOKENS = new RegExp(`(//.*)|('[^']*'|"[^"]*"|\\b\\d+\\b)|\\b(${WORDS})\\b`);

export function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

// split() gives plain text and the three groups of TOKENS in turn.
const coloured = (line) => line.split(TOKENS).flatMap((text, i) =>
  !text ? [] : i % 4 ? element('span', { className: `t${i % 4}` }, text) : text);

// Makes an editor of a sheet that holds an empty element and a textarea.  changed() follows each
// edit.
export function editor(sheet, changed) {
  let [copy, field] = sheet.children, lastKey = 'Escape';

  function draw() {
    const lines = field.value.split('\n'), rows = [...copy.children];
    lines.forEach((line, i) => {
      const row = rows[i] ?? copy.appendChild(element('div'));
      row.className = '';
      if (row.textContent !== line) row.replaceChildren(...coloured(line));
    });
    for (const row of rows.slice(lines.length)) row.remove();
  }

  // Only execCommand keeps the browser's undo.
  function replace(from, to, text) {
    field.focus({ preventScroll: true });
    field.setSelectionRange(from, to);
    if (document.execCommand(text ? 'insertText' : 'delete', false, text)) return;
    field.setRangeText(text, from, to, 'end');
    sheet.oninput();
  }

  const lineBegin = () => field.value.slice(0, field.selectionStart).lastIndexOf('\n') + 1;

  function indent(isBack) {
    const { selectionStart: start, selectionEnd: end, value } = field, from = lineBegin();
    if (start === end && !isBack) return replace(start, end, INDENT);
    const to = (value + '\n').indexOf('\n', Math.max(start, end - 1)), old = value.slice(from, to);
    const text = isBack ? old.replace(/^ {1,2}/gm, '') : old.replace(/^/gm, INDENT);
    if (text === old) return;
    replace(from, to, text);
    const caret = Math.max(from, start + text.length - old.length);
    field.setSelectionRange(...start === end ? [caret, caret] : [from, from + text.length]);
  }

  // Tab indents once something was typed or clicked here, and not after Esc: whoever only passes
  // through is not caught.
  sheet.addEventListener('focusout', () => { lastKey = 'Escape'; });
  sheet.onclick = () => { lastKey = ''; };
  sheet.onkeydown = (event) => {
    if (event.key === 'Tab' && lastKey !== 'Escape' && !event.ctrlKey) {
      event.preventDefault();
      indent(event.shiftKey);
    } else if (!['Shift', 'Tab'].includes(event.key)) lastKey = event.key;
  };

  // A phone's keyboard tells no keys, but this.
  sheet.onbeforeinput = (event) => {
    const { selectionStart: start, selectionEnd: end } = field;
    const before = field.value.slice(lineBegin(), start), blanks = /^ */.exec(before)[0];
    const opens = /[{[(] *$/.test(before);
    if (event.inputType === 'insertLineBreak' && (blanks || opens)) {
      event.preventDefault();
      replace(start, end, `\n${blanks}${opens ? INDENT : ''}`);
    } else if (event.data === '}' && before === blanks && blanks.endsWith(INDENT)) {
      event.preventDefault();
      replace(start - INDENT.length, end, '}');
    }
  };

  sheet.oninput = () => {
    draw();
    changed();
  };

  return {
    get value() {
      return field.value;
    },
    // Another text, and no way back to this one: the browser's undo goes with the old field.
    open(text) {
      field.replaceWith(field = Object.assign(field.cloneNode(), { value: text }));
      draw();
    },
    // The same as an edit, which can be undone.
    replaceAll(text) {
      replace(0, field.value.length, text);
      field.setSelectionRange(0, 0);
      field.blur();
      sheet.scrollTop = 0;
    },
    // Until the next edit; line counts from 1.
    mark(line) {
      const row = copy.children[line - 1];
      if (!row) return;
      row.classList.add('wrong');
      // scrollIntoView() would scroll an article around the page, too
      sheet.scrollTop = row.offsetTop - copy.offsetTop - sheet.clientHeight / 2;
    },
  };
}
