// The logs of a cluster as a grid: equal indices stand in one column, under a row of numbers.

/* global run, escapeHtml, termColour, textOf, logAt, stateAt, logDifferences */
/* exported INFERRED_HELP, chooseColumns, indicesHtml, logHtml */

const INFERRED_HELP = "Roles, votes and logs are inferred from messages: a correct server would hold this state. " +
  "A wrong one may hold another: \u2260 marks where the log in its variables differs.";

// Returns the first index at which two logs have different terms, or 0.
function firstConflict(logs, longest) {
  for (let index = 1; index <= longest; ++index) {
    const terms = logs.filter((log) => index <= log.length).map((log) => log[index - 1].term);
    if (new Set(terms.filter(Boolean)).size > 1) return index;  // term 0: no message has shown the entry
  }
  return 0;
}

// Returns `count` indices, in order. Long logs do not fit, so the grid skips indices. It keeps those that tell most:
// the entry of the failure, the first conflict, the first difference from a real log, and the end of each log.
function chooseColumns(servers, line, count) {
  const logs = servers.map((server) => logAt(server, line));
  const ends = logs.map((log) => log.length).sort((a, b) => b - a);
  const differences = servers.flatMap((server) => [...logDifferences(server, line).keys()].slice(0, 1));
  const last = Math.max(count, ...ends, ...differences);
  const telling = [run.about.index, last, firstConflict(logs, last), ...differences.slice(0, 1), ...ends];
  const chosen = new Set(telling.filter((index) => index > 0 && index <= last));
  for (let index = last; chosen.size < count; --index) chosen.add(index);
  return [...chosen].slice(0, count).sort((a, b) => a - b);
}

// A row of the grid. A dotted line stands for skipped indices.
function cellsHtml(columns, htmlOf) {
  const cells = columns.map((index, k) => {
    const followsGap = index > (k ? columns[k - 1] : 0) + 1;
    return `<span class="cell ${followsGap ? "gap" : ""}" data-index="${index}">${htmlOf(index)}</span>`;
  });
  return `<div class="cells">${cells.join("")}</div>`;
}

const indicesHtml = (columns) => `<div class="indices">${cellsHtml(columns, String)}</div>`;

function entryHtml(entry, index, state, labelHtml) {
  if (index <= state.snapshot) {
    return `<span class="entry compacted" title="index ${index}, in the snapshot through ${state.snapshot}">S</span>`;
  }
  if (!entry) return "";
  const looks = { committed: index <= state.commit, applied: index <= state.applied, lost: entry.lost };
  const content = entry.term ? `term ${entry.term}: ${textOf(entry.text)}` : "which no message has shown";
  const loss = entry.lost ? `; an applied entry of term ${entry.lost} was here` : "";
  return `<span class="entry ${Object.keys(looks).filter((name) => looks[name]).join(" ")}"
    style="--term:${termColour(entry.term)}" title="index ${index}, ${escapeHtml(content)}${loss}"
    >${entry.term ? labelHtml(entry) : "?"}</span>`;
}

function differenceHtml(differences, index) {
  if (!differences.has(index)) return "";
  const real = differences.get(index) ? `an entry of term ${differences.get(index)}` : "no entry";
  return `<span class="differs" title="index ${index}: the real log has ${real}">&ne;</span>`;
}

// The server's row at this line of the recording.
function logHtml(server, line, columns, labelHtml = (entry) => entry.term) {
  const log = logAt(server, line), state = stateAt(server, line);
  const differences = logDifferences(server, line);
  return cellsHtml(columns, (index) =>
    entryHtml(log[index - 1], index, state, labelHtml) + differenceHtml(differences, index));
}
