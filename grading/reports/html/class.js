// Rows are sorted by data-v of their cells. Numbers sort as numbers, and empty cells come last.
const value = (row, column) => row.cells[column].dataset.v;

const compare = (a, b) => {
  const x = Number(a), y = Number(b);
  return Number.isNaN(x) || Number.isNaN(y) ? a.localeCompare(b, undefined, {numeric: true}) : x - y;
};

function sort(table, header, direction) {
  const column = header.cellIndex;
  const sign = direction === 'descending' ? -1 : 1;
  const body = table.tBodies[0];
  const rows = [...body.rows];
  rows.sort((a, b) => {
    const x = value(a, column), y = value(b, column);
    if (x === '' || y === '') return (x === '') - (y === '');
    return sign * compare(x, y);
  });
  body.append(...rows);
  for (const other of table.tHead.rows[0].cells) other.removeAttribute('aria-sort');
  header.setAttribute('aria-sort', direction);
}

const grades = document.getElementById('grades');
const box = document.getElementById('filter');
const found = document.getElementById('found');

// These states are also parts of other words, as in Kv1B.LateCopy and missing-file.
const STATES = ['late', 'missing'];
const matches = (text, word) => STATES.includes(word) ? text.split(' ').includes(word) : text.includes(word);

function filter() {
  const words = box.value.toLowerCase().split(/\s+/).filter(Boolean);
  let shown = 0;
  for (const row of grades.tBodies[0].rows) {
    row.hidden = !words.every((word) => matches(row.dataset.text, word));
    if (!row.hidden) ++shown;
  }
  found.textContent = shown + ' of ' + grades.tBodies[0].rows.length + ' students';
}

// The address, and back.
function remember() {
  const state = new URLSearchParams();
  const header = grades.querySelector('th[aria-sort]');
  if (header) {
    state.set('sort', header.dataset.key);
    state.set('dir', header.getAttribute('aria-sort') === 'descending' ? 'desc' : 'asc');
  }
  if (box.value) state.set('filter', box.value);
  history.replaceState(null, '', '#' + state);
}

function recall() {
  const state = new URLSearchParams(location.hash.slice(1));
  for (const header of grades.tHead.rows[0].cells) {
    const names = [header.dataset.key, ...header.dataset.stages?.split(' ') ?? []];
    if (!names.includes(state.get('sort'))) continue;
    sort(grades, header, state.get('dir') === 'desc' ? 'descending' : 'ascending');
  }
  box.value = state.get('filter') ?? '';
  filter();
}

for (const table of document.querySelectorAll('table.sorts')) {
  for (const header of table.tHead.rows[0].cells) {
    const button = document.createElement('button');
    button.type = 'button';
    button.append(...header.childNodes);
    header.append(button);
    button.addEventListener('click', () => {
      const first = header.dataset.first;
      const second = first === 'ascending' ? 'descending' : 'ascending';
      sort(table, header, header.getAttribute('aria-sort') === first ? second : first);
      if (table === grades) remember();
    });
  }
}
if (grades) {  // the page of the tests has no table of submissions
  document.querySelector('.find').hidden = false;
  box.addEventListener('input', () => { filter(); remember(); });
  addEventListener('hashchange', () => {
    recall();
    grades.scrollIntoView();
  });
  recall();
}
