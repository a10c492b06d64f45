// Part of Raftlab, under the MIT License (see LICENSE).
//
// Measures the picture of a run from the outside, for the tests of this folder.

/* global ui, run, drawLanes, setSize, measure, choose, toScreen, GUTTER, goTo, drawAll */
/* exported findOverlaps, isOffenceInView, textAt */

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

const isOffenceInView = () => ui.cursor === run.offence && toScreen(ui.cursor) > GUTTER && toScreen(ui.cursor) < ui.width;

// The words of an element when the reader has chosen this line.
function textAt(line, selector) {
  goTo(line);
  drawAll();
  return document.querySelector(selector).innerText.replace(/\s+/g, " ");
}
