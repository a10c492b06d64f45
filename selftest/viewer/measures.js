// Part of Raftlab, under the MIT License (see LICENSE).
//
// Measures the picture of a run from the outside, for the tests of this folder.

/* global ui, run, drawLanes, setSize, measure, choose, toScreen, GUTTER, goTo, drawAll, endsOf, laneY, TICKS */
/* exported findOverlaps, findRepeatedTimes, isOffenceInView, textAt, countColumnsOf, findLostEnds */

// The boxes of all texts that the lanes paint at this size, by the browser's own measure.
function paintedTexts(width, height) {
  const g = document.createElement("canvas").getContext("2d"), texts = [];
  g.fillText = (text, x, y) => {
    const size = g.measureText(text);
    if (text.trim()) texts.push({ text, left: x - size.actualBoundingBoxLeft, right: x + size.actualBoundingBoxRight, top: y - size.actualBoundingBoxAscent, bottom: y + size.actualBoundingBoxDescent });
  };
  setSize(width, height);
  drawLanes(g);
  return texts;
}

// Draws the run in several sizes and scales. Returns the texts that overlap, or "none".
function findOverlaps() {
  const before = { ...ui }, found = [];
  const meet = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  let count = 0;
  for (const [scale, zoom] of [[{ fold: run.fail >= 0 }, 0], [{}, 0.35], [{}, 1], [{ routine: true }, 2], [{ clock: true }, 0.1]]) {
    for (const width of [400, 1100]) {
      choose(scale);
      ui.places = measure(ui);
      ui.zoom = zoom || before.zoom;
      ui.x = ui.places[run.fail >= 0 ? run.offence : run.lines.length >> 1] - (width - GUTTER - 60) / ui.zoom;
      const texts = paintedTexts(width, 120 + 45 * ui.lanes.length);
      count += texts.length;
      texts.forEach((a, i) => found.push(...texts.slice(0, i).filter((b) => meet(a, b)).map((b) => `${a.text} / ${b.text}`)));
    }
  }
  Object.assign(ui, before);
  return count <= 10 * (ui.lanes.length + 1) ? "only the names of the lanes" : found.slice(0, 5).join("; ") || "none";
}

// Puts the cursor on each of the first events. Returns the times that the axis then shows twice, or "none".
function findRepeatedTimes() {
  const before = { ...ui }, repeated = new Set();
  for (const cursor of [...run.lines.keys()].filter((i) => run.lines[i].isHot).slice(0, 40)) {
    Object.assign(ui, { cursor, zoom: 3, x: ui.places[cursor] - 150 });
    const times = paintedTexts(1100, 300).filter(({ bottom }) => bottom < TICKS).map(({ text }) => text);
    for (const time of times.filter((it, i) => times.indexOf(it) < i)) repeated.add(time);
  }
  Object.assign(ui, before);
  return [...repeated].join() || "none";
}

const isOffenceInView = () => ui.cursor === run.offence && toScreen(ui.cursor) > GUTTER && toScreen(ui.cursor) < ui.width;

// The number of places, from left to right, at which the logs and their row of numbers show this index.
function countColumnsOf(index) {
  const cells = [...document.querySelectorAll(`[data-index="${index}"]`)];
  return new Set(cells.map((cell) => Math.round(cell.getBoundingClientRect().left))).size;
}

// Where the arrows of lost messages end.
function findLostEnds() {
  const arrows = [...run.messages.values()].flatMap((message) => [endsOf(message, false), endsOf(message, true)]);
  const isOnLane = (y) => ui.lanes.some((_, lane) => Math.abs(y - laneY(lane)) < 0.4 * ui.laneHeight);
  const lost = arrows.filter(Boolean).filter(([, , , , isLost]) => isLost);
  return [...new Set(lost.map(([, , , y]) => isOnLane(y) ? "on a lane" : "between lanes"))].join();
}

// The words of an element when the reader has chosen this line.
function textAt(line, selector) {
  goTo(line);
  drawAll();
  return document.querySelector(selector).innerText.replace(/\s+/g, " ");
}
