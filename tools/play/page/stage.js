// The ring and the logs. All other parts of the page show the cursor at once; these two follow it, wave by wave.

/* global run, ui, $, escapeHtml, textOf, stateAt, hasBoxes, tablesOf, keyInFocus, boxesHtml, factWordsHtml */
/* global INFERRED_HELP, chooseColumns, indicesHtml, logAt, logHtml, logDifferences */
/* global stepName, flightsAt, findWaves, drawRing, centreOf, translation, serversOf, clientsOf */
/* exported stage, commandOf */

const CELL_WIDTH = 50, OPERATION_WIDTH = 72, GRID_MARGIN = 68;  // pixels, as in play.css
const SLOWEST_HOP = 280, LONGEST_MOTION = 2000;  // milliseconds

// ---- The logs. ----

// The command of an entry, if it is a plain word. Otherwise "".
const commandOf = (entry) => (/^"(\w+)"$/.exec(textOf(entry.text)) || ["", ""])[1];

// The client's operation in an entry of a service, as in "Append b", or "". The student chooses the form of an entry.
// But it has the value of a write as a word of its own, and most forms name the kind.
function operationIn(entry) {
  const text = textOf(entry.text), stringsIn = (words) => words.match(/"(?:[^"\\]|\\.)*"/g) || [];
  const isOneString = text.startsWith('"');
  const values = isOneString ? text.split(/\\x\w\w|\\\w|\W/).map((word) => `"${word}"`) : stringsIn(text);
  const calls = run.operations.map((it) => ({ kind: /^\w*/.exec(it.text)[0], words: stringsIn(it.text) }));
  const writes = calls.filter(({ words }) => words.length === 2 && words.every((word) => values.includes(word)));
  const write = writes.find(({ kind }) => text.toLowerCase().includes(kind.toLowerCase())) || writes[0];
  if (/(\b|k)(get|read)\b/i.test(isOneString ? text : text.replace(/"[^"]*"/g, ""))) return "Get";
  if (write) return `${write.kind} ${write.words[1].slice(1, -1)}`;
  return calls.some(({ kind, words }) => kind === "Get" && values.includes(words[0])) ? "Get" : "";
}

function entryLabelHtml(entry) {
  const LONGEST_OPERATION = 9;  // characters
  const operation = clientsOf().length ? operationIn(entry) : "";
  if (operation) {
    const isLong = operation.length > LONGEST_OPERATION;
    return `<i>${escapeHtml(isLong ? `${operation.slice(0, LONGEST_OPERATION - 1)}…` : operation)}</i>`;
  }
  const command = commandOf(entry), fits = command.length > 0 && command.length <= 3;
  if (!fits) return `t${entry.term}`;
  return `${command.length > 2 ? `<i>${command}</i>` : command}<sub>${entry.term}</sub>`;
}

const machineRowHtml = (machine, line, look, html) =>
  `<div class="${look} ${stateAt(machine, line).up ? "" : "off"}"><b>${stepName(machine)}</b><div>${html}</div></div>`;

function logsHtml(line) {
  const width = clientsOf().length ? OPERATION_WIDTH : CELL_WIDTH;
  const count = Math.max(3, Math.floor(($("inspector").clientWidth - GRID_MARGIN) / width));
  const columns = chooseColumns(serversOf(), line, count);
  const rowOf = (server) => machineRowHtml(server, line, "log", logHtml(server, line, columns, entryLabelHtml));
  const differs = serversOf().some((server) => logDifferences(server, line).size > 0);
  const hasEntries = (server) => [line, run.lines.length - 1].some((moment) => logAt(server, moment).length > 0);
  if (!differs && !serversOf().some(hasEntries))
    return `<small title="${INFERRED_HELP}">Roles are inferred from messages. None has carried a log entry.</small>`;
  const heading = differs ? "Inferred from messages. <b>≠: your real log differs here.</b>"
    : "Logs and roles are inferred from messages.";
  const terms = clientsOf().length ? "colour: term" : "a<sub>1</sub>, t1: of term 1";
  return `<small title="${INFERRED_HELP}">${heading}</small>
    <div><b></b>${indicesHtml(columns)}</div>${serversOf().map(rowOf).join("")}
    <small>${terms} · filled: committed · underlined: applied</small>`;
}

// A lab without Raft's log describes its servers by facts (viewer/facts.h).
function slotsHtml(line) {
  const boxesOf = (server) => tablesOf("boxes").map((table) =>
    boxesHtml(table, keyInFocus(table), server, stateAt(server, line).snapshot, 10));
  const rows = serversOf().map((server) =>
    machineRowHtml(server, line, "boxed", `<p>${factWordsHtml(server)}</p>${boxesOf(server).join("")}`));
  return `<small>Inferred from messages.</small>${rows.join("")}`;
}

function operationHtml(client, line) {
  const operation = client.operations.findLast(({ began }) => began <= line);
  if (!operation) return "";
  const result = operation.returned <= line ? operation.result || "returned" : "waits";
  return machineRowHtml(client, line, "", `<p>${escapeHtml(operation.text)} <b>${escapeHtml(result)}</b></p>`);
}

// ---- Motion. ----

const chipOf = ({ key }) => $("chips").querySelector(`[data-flight="${key}"]`);
const insideOf = (number) => ({ transform: `${translation(centreOf(number))} scale(0.5)`, opacity: 0.2 });
const missingIn = (others) => (flight) => !others.some(({ key }) => key === flight.key);
const allFinished = (animations) => Promise.all(animations.map((animation) => animation.finished));

const stage = {
  flights: [],  // those that the ring shows
  motion: null,  // {to}, while the stage is on its way to that line

  draw(line) {
    this.flights = flightsAt(line);
    drawRing(line, this.flights);
    this.drawGrid(line);
  },

  drawGrid(line) {
    $("grid").classList.toggle("operations", clientsOf().length > 0);
    const operations = clientsOf().map((client) => operationHtml(client, line));
    $("grid").innerHTML = (serversOf().some(hasBoxes) ? slotsHtml(line) : logsHtml(line)) + operations.join("");
  },

  // Shows the cursor, unless a motion leads there.
  follow() {
    if (this.motion && this.motion.to === ui.cursor) return;
    this.stop();
    this.draw(ui.cursor);
  },

  stop() { this.motion = null; },

  async move(from, to) {
    this.stop();
    if (from >= to || matchMedia("(prefers-reduced-motion: reduce)").matches) return;
    const motion = this.motion = { to }, waves = findWaves(from, to);
    const duration = Math.min(SLOWEST_HOP, LONGEST_MOTION / waves.length / 2);
    this.draw(from);
    for (const line of waves) {
      const before = this.flights;
      await allFinished(before.filter(missingIn(flightsAt(line))).map((flight) => {
        const end = flight.arrived <= line ? insideOf(flight.to) : { opacity: 0 };  // a lost message fades
        return chipOf(flight).animate([end], { duration, easing: "ease-in", fill: "forwards" });
      }));
      if (this.motion !== motion) return;
      this.draw(line);
      await allFinished(this.flights.filter(missingIn(before)).map((flight) =>
        chipOf(flight).animate([{ ...insideOf(flight.from), offset: 0 }], { duration, easing: "ease-out" })));
      if (this.motion !== motion) return;
    }
    this.stop();
  },
};
