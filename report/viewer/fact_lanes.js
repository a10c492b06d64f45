// Draws the bars and pins of a lab (facts.js) on the lanes.

/* global ui, theme, GUTTER, laneY, horizon, toScreen, termColour, tablesOf, factsOf, reserve, writeWhereFree, shortened, widthOf */
/* exported drawBars, drawFactLabels, firmBarsOf */

const BAR_ROWS = 3, BAR_STEP = 4;  // of thin bars, below the lane

const allOf = (form, machine) => tablesOf(form).flatMap((table) => factsOf(table, machine.number));
const firmBarsOf = (machine) => allOf("bars", machine).filter((bar) => bar.isFirm);

// The bars in view, each with its ends on the screen.
const placeBars = (bars) => bars
  .filter(({ from }) => from <= horizon())
  .map((bar) => ({ ...bar, x1: Math.max(GUTTER, toScreen(bar.from)), x2: Math.min(ui.width, toScreen(bar.to)) }))
  .filter(({ x1, x2 }) => x2 >= x1);

// Returns the thin bars, for drawFactLabels.
function drawBars(g, machine, lane) {
  const y = laneY(lane), ends = Array(BAR_ROWS).fill(0), bars = placeBars(allOf("bars", machine));
  for (const bar of bars) {
    const { x1, x2 } = bar, colour = termColour(bar.colour);
    g.fillStyle = colour;
    if (bar.isFirm) {
      g.beginPath(); g.roundRect(x1, y - 11, Math.max(3, x2 - x1), 22, 4); g.fill();
      reserve(x1, y - 11, x2, y + 11);
      const width = widthOf(g, bar.label, "620 12.5px");
      if (x2 - x1 > width + 17) ui.reigns.push({ name: bar.label, colour, lane, from: x1 + 9, to: x2 + 6 });
      else if (x2 - x1 > 10) ui.notes.push([bar.label, [[x1, y - 15], [x2 - width, y - 15]], { colour, font: "600 12px" }]);
    } else {
      const row = Math.max(0, ends.findIndex((end) => end <= x1));
      ends[row] = Math.max(ends[row], x2);
      bar.y = y + 13 + BAR_STEP * row;
      g.fillRect(x1, bar.y, Math.max(2, x2 - x1), 2.5);
      reserve(x1, bar.y, x2, bar.y + 2);
    }
  }
  return bars.filter((bar) => !bar.isFirm);
}

function drawFactLabels(g, machine, lane, thinBars) {
  const y = laneY(lane);
  for (const { from, label, colour } of allOf("pins", machine).reverse()) {
    const x = toScreen(from), style = { colour: termColour(colour), font: "600 12px" };
    if (from > horizon() || x < GUTTER || x > ui.width) continue;
    g.fillStyle = style.colour; g.strokeStyle = theme.paper; g.lineWidth = 1.5;
    g.beginPath(); g.moveTo(x, y - 9); g.lineTo(x - 6, y - 20); g.lineTo(x + 6, y - 20); g.lineTo(x, y - 9); g.stroke(); g.fill();
    reserve(x - 5, y - 20, x + 5, y - 9);
    const text = shortened(g, label, 260, style.font), left = x - 18 - widthOf(g, text, style.font);
    writeWhereFree(g, text, [[x + 9, y - 15], [left + 9, y - 15], [left, y - 15]], style);
  }
  for (const bar of thinBars) {
    const below = Array.from({ length: BAR_ROWS }, (_, row) => [bar.x1 + 3, bar.y + 12.5 + BAR_STEP * row]);
    const places = [...below.filter((place) => place[1] < y + ui.laneHeight / 2 + 6), [bar.x1 + 3, y - 15]];
    if (bar.x2 - bar.x1 > 30) writeWhereFree(g, bar.label, places, { colour: termColour(bar.colour), font: "11px" });
  }
}
