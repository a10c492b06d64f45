// The student's own variables: the fields of one machine at a line of the run, and the history of a field.
// sim/variables/answers.h explains the data.

/* global run, escapeHtml, lastBefore */
/* exported hasVariables, lineBeforeStep, variablesHintHtml, variablesHtml, clickVariables */

const HISTORY_AROUND = 6;  // an open field lists so many changes before the cursor, and after it
const LAST_ITEMS = 4;  // a closed container shows only these, unless all its items fit on one line
const ITEMS_ON_ONE_LINE = 48;  // characters

let openFieldPath = null;  // it stays open on other machines, for comparison

const hasVariables = () => run.variables !== undefined;

// ---- The data. ----

// A step changes variables before its own lines are written. So a change belongs to the last line if that line has
// brought the step's message, and otherwise to the next line.
function lineOfChange(machine, time, lineBefore) {
  const SAME_STEP = 0.001;  // seconds
  const before = run.lines[lineBefore];
  // In ./lab play, the next line would be of the next step, and nothing happens between two steps.
  if (before && before.endsPlayedStep) return lineBefore;
  const isOfMachine = before !== undefined && before.machine === machine;
  const isSameStep = isOfMachine && time - before.time < SAME_STEP;
  return Math.min(isSameStep ? lineBefore : lineBefore + 1, run.lines.length - 1);
}

function readFieldChange(machine, [nanos, lineBefore, shape, text, [begin, removed, added], details, place, cause]) {
  const time = nanos / 1e9;
  const line = lineOfChange(machine, time, lineBefore);
  return { time, line, shape, text, begin, removed, added, details, place, cause };
}

// The data is read at its first use, because it is as large as the rest of the run.
function recordedVariables() {
  const { variables } = run;
  if (variables.fields) return variables;
  const { note, fields } = variables.json ? JSON.parse(variables.json) : { note: variables.whyMissing, fields: [] };
  variables.note = note;
  variables.fields = fields.map(([machine, path, changes]) =>
    ({ machine, path, changes: changes.map((change) => readFieldChange(machine, change)) }));
  return variables;
}

// The line before the machine's latest changes up to `line`. At most lines, a machine changes nothing.
function lineBeforeStep(machine, line) {
  if (!hasVariables()) return line;
  const own = recordedVariables().fields.filter((field) => field.machine === machine.number);
  const latest = own.map(({ changes }) => changes[lastBefore(changes, line)]).filter(Boolean);
  return Math.max(0, ...latest.map((change) => change.line)) - 1;
}

// The items of a container after these changes, each with the line that brought it.
function itemsAfter(changes) {
  const items = [];
  for (const { begin, removed, added, line } of changes) {
    items.splice(begin, removed, ...added.map((text) => ({ text, line })));
  }
  return items;
}

// ---- The panel. ----

function itemsHtml(changes, sinceLine, showsAll) {
  const items = itemsAfter(changes);
  const isKeyed = changes.at(-1).shape === "keyed";
  const oneLine = items.map((item) => item.text).join(", ");
  if (oneLine.length <= ITEMS_ON_ONE_LINE) return escapeHtml(isKeyed ? `{${oneLine}}` : `[${oneLine}]`);
  const hidesItems = !showsAll && items.length > LAST_ITEMS + 1;
  const first = hidesItems ? items.length - LAST_ITEMS : 0;
  const rows = items.slice(first).map(({ text, line }, k) => {
    const index = isKeyed ? "" : `<small>[${first + k}]</small> `;
    return `<span class="var-item ${line > sinceLine ? "var-new" : ""}">${index}${escapeHtml(text)}</span>`;
  });
  return `size ${items.length}${hidesItems ? " <small>click for all items</small>" : ""}${rows.join("")}`;
}

// The field's own path stands above, so a detail repeats only the rest of its path.
function fieldChangeHtml(field, change) {
  const MOST_DETAILS = 8;
  const details = change.details.slice(0, MOST_DETAILS).map(([path, words]) =>
    path === field.path ? words : `${path.slice(field.path.length)}: ${words}`);
  if (change.details.length > MOST_DETAILS) details.push(`${change.details.length - MOST_DETAILS} more`);
  return `${escapeHtml(details.join("; ") || "is gone")} <small>${escapeHtml(change.place)}</small>`;
}

// `current` is the index of the last change up to the cursor. A jump to another change moves the listed part.
function fieldHistoryHtml(field, current) {
  const { changes } = field;
  const first = Math.max(0, current - HISTORY_AROUND);
  const end = Math.min(changes.length, current + HISTORY_AROUND + 1);
  const jump = (index, html) => `<button class="var-jump ${index === current ? "at" : ""}"
    data-change-line="${changes[index].line}">${html}</button>`;
  const rows = changes.slice(first, end).map((change, k) => jump(first + k,
    `<time>${change.time.toFixed(3)}</time> ${fieldChangeHtml(field, change)}
     <small>${escapeHtml(change.cause)}</small>`));
  if (first > 0) rows.unshift(jump(first - 1, `<small>${first} earlier</small>`));
  if (end < changes.length) rows.push(jump(end, `<small>${changes.length - end} later</small>`));
  return `<div class="var-history">${rows.join("")}</div>`;
}

function newChangesHtml(field, changes) {
  const MOST_CHANGES = 3;
  const rows = changes.slice(-MOST_CHANGES).map((change) => fieldChangeHtml(field, change));
  if (changes.length > MOST_CHANGES) rows.unshift(`<small>${changes.length - MOST_CHANGES} earlier changes</small>`);
  return rows.map((row) => `<div class="var-change">${row}</div>`).join("");
}

function variableHtml(field, line, sinceLine) {
  const current = lastBefore(field.changes, line);
  if (current < 0) return "";
  const past = field.changes.slice(0, current + 1);
  const last = past.at(-1);
  const isOpen = field.path === openFieldPath;
  if (last.shape === "absent" && !isOpen) return "";
  const news = past.filter((change) => change.line > sinceLine);
  const isContainer = last.shape === "sequence" || last.shape === "keyed";
  const value = isContainer ? itemsHtml(past, sinceLine, isOpen) : escapeHtml(last.text);
  const origin = escapeHtml(`since ${last.time.toFixed(3)} s: ${last.place}`);
  return `<div class="var ${news.length ? "var-changed" : ""}">
    <button data-field="${escapeHtml(field.path)}" aria-expanded="${isOpen}" title="${origin}">
      <b>${escapeHtml(field.path)}</b> ${value}</button>
    ${isOpen ? fieldHistoryHtml(field, current) : newChangesHtml(field, news)}</div>`;
}

function variablesHintHtml() {
  const hasData = hasVariables() && run.variables.json !== "";
  return hasData ? " <small>Click on a server's state for its real variables.</small>" : "";
}

// The fields of the machine after `line`. The changes after `sinceLine` are marked.
function variablesHtml(machine, line, sinceLine = line - 1) {
  if (!hasVariables()) return "";
  const { fields, note } = recordedVariables();
  if (!fields.length) return `<h2>Its variables</h2><p><small>${escapeHtml(note)}</small></p>`;
  const own = fields.filter((field) => field.machine === machine.number);
  const rows = own.map((field) => variableHtml(field, line, sinceLine)).join("");
  const remark = note || (rows ? "" : "None at this moment: the machine is off, or has not started yet.");
  return `<h2>Its variables <small>click one for its history</small></h2>
    ${remark && `<p><small>${escapeHtml(remark)}</small></p>`}<div class="variables">${rows}</div>`;
}

// Returns null for a click on something else. Otherwise the caller draws again, at the result's `line` if it has one.
function clickVariables(event) {
  const button = event.target.closest("[data-change-line], [data-field]");
  if (!button) return null;
  const { changeLine, field } = button.dataset;
  if (changeLine !== undefined) return { line: Number(changeLine) };
  openFieldPath = field === openFieldPath ? null : field;
  return {};
}
