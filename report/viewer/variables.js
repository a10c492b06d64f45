// The student's own variables: the fields of one machine at a line of the run, and the history of a field.
// sim/variables/answers.h explains the data.

/* global run, escapeHtml, lastBefore, machineTime */
/* exported hasVariables, lineOfChange, lineBeforeStep, variablesHintHtml, variablesHtml, clickVariables */

const HISTORY_AROUND = 6;  // an open field lists so many changes before the cursor, and after it
const LAST_ITEMS = 4;  // a closed container shows only these, unless all its items fit on one line
const ITEMS_ON_ONE_LINE = 48;  // characters

let openFieldPath = null;  // it stays open on other machines, for comparison

const hasVariables = () => run.variables !== undefined;

// ---- The data. ----

// A step changes variables before its own lines are written. So a change belongs to the last line if that line has
// brought the step's message, and otherwise to the next line.
function lineOfChange(machine, time, lineBefore, lines = run.lines) {
  const SAME_STEP = 0.001;  // seconds
  const before = lines[lineBefore];
  // In ./lab play, the next line would be of the next step, and nothing happens between two steps.
  if (before && before.endsPlayedStep) return lineBefore;
  const isOfMachine = before !== undefined && before.machine === machine;
  const isSameStep = isOfMachine && time - before.time < SAME_STEP;
  return Math.min(isSameStep ? lineBefore : lineBefore + 1, lines.length - 1);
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

// ---- Points in time. sim/variables/scalars.cc has the same words for the terminal. ----

function distanceText(seconds) {
  const millis = Math.abs(seconds) * 1e3;
  if (millis < 0.05) return "now";
  const amount = millis >= 1e4 ? `${(millis / 1e3).toFixed(1)} s` : `${millis.toFixed(millis < 10 ? 1 : 0)} ms`;
  return seconds > 0 ? `in ${amount}` : `${amount} ago`;
}

// The text of a field's value as it reads at this time of the run. The pattern's first half skips strings.
function seenAt(field, time, text) {
  const now = machineTime(run.machines[field.machine], time);
  return text.replace(/"(?:[^"\\]|\\.)*"|@(-?[\d.]+)s/g, (whole, point) => point ? distanceText(point - now) : whole);
}

// ---- The panel. ----

function itemsHtml(changes, sinceLine, showsAll, shown) {
  const items = itemsAfter(changes).map(({ text, line }) => ({ text: shown(text), line }));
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
function changeText(field, change) {
  const MOST_DETAILS = 8;
  const details = change.details.slice(0, MOST_DETAILS).map(([path, words]) =>
    path === field.path ? words : `${path.slice(field.path.length)}: ${words}`);
  if (change.details.length > MOST_DETAILS) details.push(`${change.details.length - MOST_DETAILS} more`);
  return seenAt(field, change.time, details.join("; ")) || "is gone";
}

// `current` is the index of the last change up to the cursor. A jump to another change moves the listed part.
function fieldHistoryHtml(field, current) {
  const { changes } = field;
  const first = Math.max(0, current - HISTORY_AROUND);
  const end = Math.min(changes.length, current + HISTORY_AROUND + 1);
  const jump = (index, html) => `<button class="var-jump ${index === current ? "at" : ""}"
    data-change-line="${changes[index].line}">${html}</button>`;
  const rows = changes.slice(first, end).map((change, k) => jump(first + k,
    `<time>${change.time.toFixed(3)}</time> ${escapeHtml(changeText(field, change))}
     <small>${escapeHtml(change.place)}</small> <small>${escapeHtml(change.cause)}</small>`));
  if (first > 0) rows.unshift(jump(first - 1, `<small>${first} earlier</small>`));
  if (end < changes.length) rows.push(jump(end, `<small>${changes.length - end} later</small>`));
  return `<div class="var-history">${rows.join("")}</div>`;
}

// All that has happened to the field, in one line: its short name, the change, and the file and line of the last write.
// `before` is its last earlier change, if there is one.
function newsLineHtml(field, before, news, shown) {
  const LONGEST_NAME = 20;  // characters
  const parts = field.path.split("."), last = news.at(-1);
  const name = parts.slice(parts.slice(-2).join(".").length > LONGEST_NAME ? -1 : -2).join(".");
  const isPlain = before !== undefined && before.shape === "plain" && last.shape === "plain";
  const words = isPlain ? `${shown(before.text)} -> ${shown(last.text)}`
    : news.map((change) => changeText(field, change)).join("; ");
  const [source] = /[^\s(]+:\d+/.exec(last.place) || [""];
  return `<b>${escapeHtml(name)}</b> <span>${escapeHtml(words)}</span>
    <small data-source="${escapeHtml(source)}">${escapeHtml(source.split("/").at(-1))}</small>`;
}

function variableHtml(field, line, sinceLine) {
  const current = lastBefore(field.changes, line);
  if (current < 0) return "";
  const past = field.changes.slice(0, current + 1);
  const last = past.at(-1);
  const isOpen = field.path === openFieldPath;
  if (last.shape === "absent" && !isOpen) return "";
  const news = past.filter((change) => change.line > sinceLine);
  const shown = (text) => seenAt(field, Math.max(run.lines[line].time, last.time), text);
  const isContainer = last.shape === "sequence" || last.shape === "keyed";
  const isOneLine = news.length > 0 && !isOpen;
  const valueHtml = () => isContainer ? itemsHtml(past, sinceLine, isOpen, shown) : escapeHtml(shown(last.text));
  const content = isOneLine ? newsLineHtml(field, past[current - news.length], news, shown)
    : `<b>${escapeHtml(field.path)}</b> ${valueHtml()}`;
  const origin = escapeHtml(`${field.path}, since ${last.time.toFixed(3)} s: ${last.place}`);
  return `<div class="var ${news.length ? "var-changed" : ""}">
    <button class="${isOneLine ? "var-news" : ""}" data-field="${escapeHtml(field.path)}" aria-expanded="${isOpen}"
      title="${origin}">${content}</button>${isOpen ? fieldHistoryHtml(field, current) : ""}</div>`;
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
