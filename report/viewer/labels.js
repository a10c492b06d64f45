// The words on the lanes, which keep out of each other's way. A label claims its room when it is placed, and is left
// out if it finds none. All labels are painted at the end, so no arrow crosses them out.

/* global theme, ui, GUTTER, axisHeight */
/* exported beginLabels, reserve, writeWhereFree, writeInside, paintLabels, shortened */

let labels = [];  // {text, x, y, style, box}; a box is [left, top, right, bottom]
let shapes = [];  // boxes of bands and bars: only their own labels may cover them

const meet = (a, b) => a[0] < b[2] && a[2] > b[0] && a[1] < b[3] && a[3] > b[1];

function beginLabels() { labels = []; shapes = []; }
function reserve(...box) { shapes.push(box); }

function widthOf(g, text, font = "12px") {
  g.font = `${font} ${theme.text}`;
  return g.measureText(text).width;
}

// The text, or as much of its beginning as fits.
function shortened(g, text, room, font) {
  const width = widthOf(g, text, font);
  if (width <= room) return text;
  let length = Math.ceil(text.length * room / width);
  while (length > 0 && widthOf(g, `${text.slice(0, length)}…`, font) > room) --length;
  return length > 0 ? `${text.slice(0, length)}…` : "";
}

// Paints at once, for places that no other text can have.
function write(g, text, x, y, { colour = theme.ink, font = "12px", align = "left", halo = theme.paper } = {}) {
  g.font = `${font} ${theme.text}`;
  g.textAlign = align;
  if (halo) {
    g.lineWidth = 4; g.lineJoin = "round"; g.strokeStyle = halo;
    g.strokeText(text, x, y);
  }
  g.fillStyle = colour;
  g.fillText(text, x, y);
}

function place(g, text, places, style, avoided) {
  const width = widthOf(g, text, style.font), gap = avoided.length ? 6 : 0;  // two labels must not read as one
  for (const [x, y] of places) {
    const left = style.align === "center" ? x - width / 2 : x, box = [left - 2, y - 10, left + width + 2, y + 3];
    if (left < GUTTER || left + width > ui.width || box[1] < axisHeight() || box[3] > ui.height) continue;
    const apart = [box[0] - gap, box[1], box[2] + gap, box[3]];
    if (labels.some((it) => meet(it.box, apart)) || avoided.some((it) => meet(it, box))) continue;
    labels.push({ text, x, y, style, box });
    return true;
  }
  return false;
}
// Each takes the first of these places that is free, and returns false if there is none.
const writeWhereFree = (g, text, places, style) => place(g, text, places, style, shapes);
const writeInside = (g, text, places, style) => place(g, text, places, style, []);

function paintLabels(g) {
  for (const { text, x, y, style } of labels) write(g, text, x, y, style);
}
