// Shows the facts of a lab (facts.js) that hold at the cursor: in the panels of the machines, and in the panel of the
// whole service.

/* global run, ui, theme, $, escapeHtml, termColour, timeOf, unit, nodeName, reveal, stateAt */
/* global SERVICE, tablesOf, factsOf, factsAt, newestOf, byName */
/* exported keyInFocus, boxesHtml, factWordsHtml, allFactsHtml, showService, hasServicePanel, factLegend */

const MOST_FACT_ROWS = 200;  // of one table

const factsNow = (tables, machine) => tables.flatMap((table) => factsAt(table, machine, ui.cursor));
const wordsOf = (fact) => `${fact.label} ${fact.text}`.trim();

// ---- The panel of a machine. ----

// The machine's bars and rows, in one line.
function factWordsHtml(machine) {
  const bars = factsNow(tablesOf("bars"), machine.number).map(({ label, colour, isFirm }) =>
    `<span class="role" style="${isFirm ? `background:${termColour(colour)};color:${theme.onColour}` : `padding:0;color:${termColour(colour)}`}">${escapeHtml(label)}</span>`);
  const rows = factsNow(tablesOf("rows"), machine.number).map(({ label, text }) =>
    `<span><span class="soft">${escapeHtml(label)}</span> ${escapeHtml(text)}</span>`);
  return [...bars, ...rows].join("");
}

// The first key that some server lacks, or has in an open box.
function firstOpenKey(table) {
  const servers = run.machines.filter((machine) => machine.peers).map((machine) => ({
    gone: table.inSnapshot ? stateAt(machine, ui.cursor).snapshot : 0,
    boxes: new Map(factsAt(table, machine.number, ui.cursor).map((fact) => [fact.key, fact.isFirm])),
  }));
  const keys = [...new Set(servers.flatMap(({ boxes }) => [...boxes.keys()]))].sort(byName);
  return keys.find((key) => servers.some(({ gone, boxes }) => !boxes.get(key) && !(gone && +key <= gone)));
}

// The key whose text all panels show: the reader's choice, the one of the failure, or the last one that has changed.
function keyInFocus(table) {
  if (ui.key !== null) return ui.key;
  if (ui.cursor === run.offence && run.about.index > 0) return String(run.about.index);
  const open = ui.cursor === run.offence && run.about.verdict === "liveness" && firstOpenKey(table);
  if (open) return open;
  const newest = newestOf([...table.byMachine.keys()].flatMap((machine) => factsOf(table, machine).filter((fact) => fact.from <= ui.cursor)));
  return newest ? newest.key : null;
}

function boxHtml(fact, isInFocus) {
  const colour = termColour(fact.colour);
  const style = `border-color:${colour};${fact.isFirm ? `background:${colour};color:${theme.onColour}` : `color:${colour}`}`;
  return `<span class="entry ${isInFocus ? "focus" : ""}" style="${style}" data-box="${escapeHtml(fact.key)}" title="${escapeHtml(fact.text)}">${escapeHtml(fact.label)}</span>`;
}

// The boxes around the key in focus, and its text. `snapshot` is the last index of the machine's snapshot.
function boxesHtml(table, key, machine, snapshot, room) {
  const gone = table.inSnapshot ? snapshot : 0;
  const facts = factsAt(table, machine.number, ui.cursor).filter((fact) => !gone || +fact.key > gone);
  const before = facts.filter((fact) => byName(fact.key, key) < 0).length, shown = gone ? room - 4 : room;
  const first = Math.max(0, Math.min(facts.length - shown, before - (shown >> 1)));
  const more = (count, next) => count > 0 ? `<span class="more" data-box="${escapeHtml(next.key)}">${count} more</span>` : "";
  const inFocus = facts.find((fact) => fact.key === key);
  const missing = key === null ? "nothing seen yet" : gone && +key <= gone ? "" : `${table.name.toLowerCase().replace(/s$/, "")} ${key}: nothing seen`;
  return `<div class="entries boxes">${gone ? `<span class="more">${escapeHtml(table.inSnapshot)} ${gone}</span>` : ""}${more(first, facts[first - 1])}
    ${facts.slice(first, first + shown).map((fact) => boxHtml(fact, fact === inFocus)).join("")}${more(facts.length - first - shown, facts[first + shown])}</div>
    <div class="told ${inFocus ? "" : "soft"}">${escapeHtml(inFocus ? inFocus.text : missing)}</div>`;
}

// ---- Whole tables. ----

// `cellsOf` gives the two texts of a row. A long table shows the rows around its newest one.
function tableHtml(table, facts, cellsOf) {
  const newest = newestOf(facts), first = Math.max(0, facts.indexOf(newest) - MOST_FACT_ROWS / 2), shown = facts.slice(first, first + MOST_FACT_ROWS);
  const rows = shown.map((fact) => {
    const [name, text] = cellsOf(fact).map(escapeHtml);
    return `<p class="fact ${fact.from === ui.cursor ? "at" : ""} ${fact.isFirm ? "firm" : ""}" data-line="${fact.from}"><b>${name}</b> <span>${text}</span></p>`;
  });
  const rest = shown.length < facts.length ? `<small>and ${facts.length - shown.length} more</small>` : "";
  return `<h2 title="${escapeHtml(table.help)}">${escapeHtml(table.name)}</h2>${rows.join("") || "<small>none</small>"}${rest}`;
}

// For the details of a chosen machine.
const allFactsHtml = (machine) => run.tables.filter((table) => table.byMachine.has(machine.number)).map((table) =>
  tableHtml(table, factsAt(table, machine.number, ui.cursor), (fact) => table.form === "boxes" ? ["", fact.text] : [fact.label, fact.text])).join("");

const hasServicePanel = () => tablesOf("rows").some((table) => table.byMachine.has(SERVICE));

// The rows of the service, and the bars and last pins of all machines.
function showService() {
  if (!hasServicePanel()) return;
  const tables = run.tables.filter((table) => table.form === "rows" ? table.byMachine.has(SERVICE) : table.form !== "boxes" && table.byMachine.size);
  $("service").innerHTML = `<small>the service at ${timeOf(ui.cursor)} ${unit()}, as the test sees it</small>` + tables.map((table) => {
    if (table.form === "rows") return tableHtml(table, factsAt(table, SERVICE, ui.cursor), (fact) => [fact.label, fact.text]);
    const facts = run.machines.flatMap((machine) => factsAt(table, machine.number, ui.cursor));
    return tableHtml(table, facts, (fact) => [nodeName(fact.machine), `${wordsOf(fact)}${table.form === "pins" ? `, at ${timeOf(fact.from)}` : ""}`]);
  }).join("");
  reveal($("service"));
}

// Rows for the page's help: [picture, words].
function factLegend() {
  const pictures = {
    rows: '<path d="M4 6h56M4 11h40M4 16h48" stroke="#8d939c" stroke-width="2"/>',
    boxes: '<rect x="4" y="2" width="18" height="18" rx="3" fill="#2f6fd0"/><rect x="28" y="3" width="16" height="16" rx="3" fill="none" stroke="#d9821b" stroke-width="2"/>',
    bars: '<rect y="8" width="62" height="6" rx="2" fill="#0f8f86"/>',
    pins: '<path d="m25 5h12l-6 11z" fill="#0f8f86"/>',
  };
  return run.tables.filter((table) => table.help && table.byMachine.size).map((table) => [pictures[table.form], `${table.name}: ${table.help}`]);
}
