// The failure on the lanes: a flag above each event that belongs to it.

/* global run, ui, theme, GUTTER, TICKS, axisHeight, laneOf, laneY, toScreen, sentenceOf, strokeLine */
/* global horizon, lineOfWrongWrite, write, widthOf, shortened, reserve */
/* exported findFlags, placeFlags, drawFlags */

const FLAG_FONT = "620 13px", FLAG_PADDING = 9, FLAG_GAP = 8, RING = 15;

function flagRows() {
  const inOneRow = ui.width < 700 ? 1 : 2;
  return run.fail < 0 ? 0 : Math.min(3, Math.ceil(run.flags.length / inOneRow));
}

// The events that contradict each other, and the one that made the failure likely. The last comes first.
function findFlags() {
  const { marks, offence, about } = run;
  const flags = marks.map((line, k) => ({ line, words: `${marks.length > 1 ? `${k + 1}  ` : ""}${sentenceOf(line)}`, colour: "red" }));
  if (!marks.length) flags.push({ line: offence, words: about.ending, colour: "red" });
  if (about.likely >= 0) flags.push({ line: about.likely, words: `likely since: ${sentenceOf(about.likely)}`, colour: "ink" });
  const written = lineOfWrongWrite(run);
  if (written >= 0 && !flags.some(({ line }) => line === written)) {
    flags.push({ line: written, words: "the first write that went wrong", colour: "ink" });
  }
  return flags.sort((a, b) => b.line - a.line);
}

// The lane of a flag's event, or -1. A reply may make a leader, whose lane then has the flag.
function laneOfFlag(line) {
  const { machine, changes = [] } = run.lines[line], elected = changes.find((it) => it.kind === "leads");
  return laneOf(elected ? elected.machine.number : machine);
}

// Moves the flags of a row to the right, as far as the left edge demands. The rightmost comes first.
function fitRow(row) {
  let start = FLAG_GAP;
  for (const flag of [...row].reverse()) {
    flag.left = Math.max(flag.left, start);
    start = flag.left + flag.width + FLAG_GAP;
  }
}

// Places each flag above its event, in the first row with room for it. Keeps labels away from the rings.
function placeFlags(g) {
  const isInView = ({ line }) => line <= horizon() && toScreen(line) >= GUTTER - 4 && toScreen(line) <= ui.width + 4;
  const flags = run.fail < 0 ? [] : run.flags.filter(isInView);
  const rows = Array.from({ length: flagRows() }, () => []), most = Math.ceil(flags.length / rows.length);
  const startOf = (row) => (row.length ? row[row.length - 1].left : ui.width) - FLAG_GAP;
  for (const flag of flags) {
    const words = shortened(g, flag.words, (ui.width - FLAG_GAP) / most - FLAG_GAP - 2 * FLAG_PADDING, FLAG_FONT);
    const x = toScreen(flag.line), lane = laneOfFlag(flag.line), width = widthOf(g, words, FLAG_FONT) + 2 * FLAG_PADDING;
    const wanted = Math.min(ui.width - FLAG_GAP, Math.max(lane < 0 ? x - 6 : x + RING, GUTTER + width));
    const open = rows.filter((it) => it.length < most);
    const row = open.find((it) => startOf(it) >= wanted) || open.reduce((a, b) => startOf(b) > startOf(a) ? b : a);
    row.push({ ...flag, words, x, lane, width, left: Math.min(startOf(row), wanted) - width, top: TICKS + 7 + 26 * rows.indexOf(row) });
    if (lane >= 0) reserve(x - RING, laneY(lane) - RING, x + RING, laneY(lane) + RING);
  }
  rows.forEach(fitRow);
  return rows.flat();
}

function drawFlags(g, flags) {
  for (const { line, colour, x, lane, left, width, top } of flags) {
    const foot = Math.max(left + 6, Math.min(left + width - 6, x)), y = laneY(lane);
    g.strokeStyle = theme[colour]; g.lineWidth = 1.6;
    if (lane >= 0) {
      g.beginPath(); g.moveTo(foot, top + 20); g.lineTo(foot, axisHeight() - 3); g.lineTo(x, axisHeight() - 3); g.lineTo(x, y - RING); g.stroke();
      g.lineWidth = 2.6; g.beginPath(); g.arc(x, y, RING, 0, 7); g.stroke();
    } else if (line !== run.fail) {
      strokeLine(g, x, top + 20, x, ui.height);
    }
  }
  for (const { words, colour, left, width, top } of flags) {
    g.fillStyle = theme[colour]; g.beginPath(); g.roundRect(left, top, width, 22, 5); g.fill();
    write(g, words, left + FLAG_PADDING, top + 15.5, { colour: colour === "ink" ? theme.paper : theme.onColour, font: FLAG_FONT, halo: false });
  }
}
