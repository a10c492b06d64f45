// The figures of the lab pages: a part of a run as main.js shows it, or the logs of the servers at some moments.

const FIGURE_WIDTH = 940, MOST_SPEAKERS = 12, LOG_ROW = 62, LEGEND_ROW = 22;
const FOR_BOTH = ["light", "dark"];  // surroundings

// ---- Logs, side by side. ----

function drawEntry(g, x, y, width, text, colour, index, state) {
  const isFirm = index <= state.commit;
  g.fillStyle = g.strokeStyle = colour; g.lineWidth = 1.5;
  g.beginPath(); g.roundRect(x, y, width, 20, 3);
  if (isFirm) g.fill();
  g.stroke();
  write(g, text, x + width / 2, y + 14.5, { colour: isFirm ? theme.onColour : colour, font: "600 12px", align: "center", halo: false });
  if (index <= state.applied) { g.fillStyle = theme.ink; g.fillRect(x + 1, y + 23, width - 2, 2.5); }
}

function drawLog(g, machine, line, x, y, cell) {
  const state = stateAt(machine, line), isAlone = machine.cuts.some((cut) => cut.isAlone && cut.from <= line && cut.to > line);
  const role = state.role === "follower" ? "" : `${state.role}, `;
  write(g, state.up ? `${role}term ${state.term}${isAlone ? ", cut off" : ""}` : "power off", x, y + 17, { colour: termColour(state.term), font: role ? "620 12px" : "12px" });
  if (state.snapshot) drawEntry(g, x, y + 25, cell * state.snapshot - 3, `snapshot ${state.snapshot}`, theme.soft, state.snapshot, state);
  logAt(machine, line).forEach(({ term }, i) => {
    if (i >= state.snapshot) drawEntry(g, x + cell * i, y + 25, cell - 3, String(term || "?"), termColour(term), i + 1, state);
  });
}

const logsBottom = () => TICKS + LOG_ROW * ui.lanes.length;
function drawLogs(g, moments) {
  const width = (FIGURE_WIDTH - GUTTER) / moments.length, longest = Math.max(...moments.flatMap((line) => ui.lanes.map((machine) => logAt(machine, line).length)));
  g.fillStyle = theme.paper; g.fillRect(0, 0, FIGURE_WIDTH, logsBottom() + LEGEND_ROW);
  write(g, "seconds", 14, 19, { colour: theme.soft });
  moments.forEach((line, k) => write(g, line < run.lines.length - 1 ? timeOf(line) : "the end", GUTTER + width * k, 19, { colour: theme.soft }));
  ui.lanes.forEach((machine, lane) => {
    const y = TICKS + LOG_ROW * lane;
    g.fillStyle = theme.line; g.fillRect(0, y, FIGURE_WIDTH, 1);
    write(g, nodeName(machine.number), 14, y + 40, { font: "650 14px" });
    moments.forEach((line, k) => drawLog(g, machine, line, GUTTER + width * k, y, Math.min(27, (width - 12) / longest)));
  });
  write(g, "The number is the entry's term. Filled: committed, as far as the server knows. Underlined: applied.", GUTTER, logsBottom() + 14, { colour: theme.soft });
}

// The ends of the moments with a line of these topics, and of the last moment, as far as the logs have changed.
function findMoments(shown, topics) {
  const seen = new Set(), timeAt = (i) => run.lines[i]?.time;
  const ends = shown.filter((i) => topics.includes(run.lines[i].topic)).map((i) => shown.findLast((k) => timeAt(k) === timeAt(i)));
  return [...ends, shown.at(-1)].filter((i) => {
    const logs = JSON.stringify(ui.lanes.map((machine) => [stateAt(machine, i).snapshot, logAt(machine, i).map(({ term }) => term)]));
    return !seen.has(logs) && seen.add(logs);
  });
}

const figureOfLogs = (moments) => svgOf(FIGURE_WIDTH, logsBottom() + LEGEND_ROW, FOR_BOTH, (g) => drawLogs(g, moments));

// ---- The boxes of one machine, with a row for each line of these topics. ----

function figureOfBoxes(shown, topics) {
  const [table] = tablesOf("boxes"), row = 26, cell = 27, left = 520;
  const lines = shown.filter((i) => topics.includes(run.lines[i].topic)), height = row * lines.length + 2 * LEGEND_ROW;
  return svgOf(FIGURE_WIDTH, height, FOR_BOTH, (g) => {
    g.fillStyle = theme.paper; g.fillRect(0, 0, FIGURE_WIDTH, height);
    lines.forEach((line, k) => {
      const y = 10 + row * k;
      write(g, textOf(run.lines[line].text), 14, y + 14.5, { font: "12px" });
      factsAt(table, ui.lanes[0].number, line).forEach((fact, i) =>
        drawEntry(g, left + cell * i, y, cell - 3, fact.label, termColour(fact.colour), 1, { commit: +fact.isFirm, applied: 0 }));
    });
    write(g, table.help, 14, height - 10, { colour: theme.soft });
  });
}

// ---- Lanes. ----

function figureOfLanes(shown) {
  ui.width = FIGURE_WIDTH;
  const edge = 24, isInView = (message) => message && laneOf(message.from) >= 0 && laneOf(message.to) >= 0;
  ui.fold &&= shown.includes(run.fail);
  run.flags = run.flags.filter(({ line }) => shown.includes(line));
  ui.places = measure(ui);
  ui.speaks = new Set(shown.filter((i) => run.lines[i].isHot).map((i) => run.lines[i].message).filter(isInView)).size <= MOST_SPEAKERS;
  ui.zoom = (FIGURE_WIDTH - GUTTER - 2 * edge) / (ui.places[shown.at(-1)] - ui.places[shown[0]]);
  ui.x = ui.places[shown[0]] - edge / ui.zoom;
  return figure(FIGURE_WIDTH, axisHeight() + curveHeight() + ui.lanes.length * Math.max(44, 110 - 10 * ui.lanes.length), FOR_BOTH);
}

// Shows the text of a figure in place of the page. handout/pages/make_figures asks for it with the options of
// ./lab replay: from, until, node; and log, if it wants the logs of the servers at the moments of these topics.
function showFigure(asked) {
  const from = +asked.get("from"), until = +(asked.get("until") ?? Infinity);
  const shown = [...run.lines.keys()].filter((i) => run.lines[i].time >= from && run.lines[i].time <= until);
  if (asked.has("node")) ui.lanes = asked.get("node").split(",").map((number) => run.machines[number]);
  const text = document.createElement("pre");
  const topics = asked.get("log")?.split(",");
  if (asked.get("figure") !== "moments") text.textContent = figureOfLanes(shown);
  else text.textContent = hasBoxes(ui.lanes[0]) ? figureOfBoxes(shown, topics) : figureOfLogs(findMoments(shown, topics));
  document.body.replaceChildren(text);
}
