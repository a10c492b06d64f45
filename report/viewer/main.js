// Reads the run, and moves about in it.

let run, theme;
const ui = {
  lanes: [], laneHeight: 0, width: 0, height: 0,
  places: null, x: 0, zoom: 1,  // where each line is, the first place in view, and pixels for each place
  cursor: 0, selected: null, hover: null,  // a line; a message or machine
  key: null,  // of the boxes that the reader has chosen (facts.h)
  list: [], filter: [],
  fold: false, routine: false, clock: false, theme: "light",
  speaks: false,  // all messages have words, not only those of the story
};
const lanes = $("lanes"), overview = $("overview");
// The page of ./lab play keeps the lanes, and replaces these two parts.
const hooks = {
  begin() {},  // when the run has been read
  drawPanels() { showStates(); showService(); showLog(); showDetail(); },
};

// ---- Drawing. ----

function fit(canvas) {
  const scale = devicePixelRatio || 1, { clientWidth: width, clientHeight: height } = canvas;
  Object.assign(canvas, { width: width * scale, height: height * scale });
  const g = canvas.getContext("2d");
  g.setTransform(scale, 0, 0, scale, 0, 0);
  return [g, width, height];
}
function setSize(width, height) {
  Object.assign(ui, { width, height });
  ui.laneHeight = (height - axisHeight() - curveHeight()) / ui.lanes.length;
}
// Gives the lanes the room that their labels and panels need. If the window lacks it, the page scrolls.
function makeRoom() {
  const lane = run.machines.some(hasBoxes) ? 64 : run.tables.length ? 32 : 25;
  ui.width = lanes.clientWidth;
  document.body.classList.toggle("service", hasServicePanel());
  document.body.classList.toggle("boxed", run.machines.some(hasBoxes));
  document.body.style.setProperty("--lanes", run.machines.length);
  document.body.style.setProperty("--lane", `${lane}px`);
  document.body.style.setProperty("--axis", `${axisHeight() + curveHeight()}px`);
}
// Draws the lanes alone, for each frame of a movement.
function draw() {
  const [g, width, height] = fit(lanes);
  setSize(width, height);
  drawLanes(g);
  drawOverview(...fit(overview));
}
// The lanes in view, as the text of an SVG file.
function figure(width, height, themes) {
  const { cursor } = ui;
  setSize(width, height);
  ui.cursor = NaN;
  const text = svgOf(width, height, themes, drawLanes);
  ui.cursor = cursor;
  return text;
}
function saveFigure() {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([figure(lanes.clientWidth, lanes.clientHeight, [ui.theme])], { type: "image/svg+xml" }));
  link.download = `${run.about.test}.svg`;
  link.click();
}

function drawAll() {
  for (const [key, on] of [["c", ui.fold], ["h", ui.routine], ["r", ui.clock]]) document.querySelector(`[data-key="${key}"]`).classList.toggle("on", on);
  draw();
  hooks.drawPanels();
}
let isAsked = false;
function refresh() {
  if (isAsked) return;
  isAsked = true;
  requestAnimationFrame(() => { isAsked = false; drawAll(); });
}

function dress() {
  document.documentElement.className = ui.theme;
  const style = getComputedStyle(document.documentElement), value = (name) => style.getPropertyValue(`--${name}`).trim();
  theme = Object.fromEntries(["paper", "panel", "ink", "soft", "faint", "line", "red", "text"].map((name) => [name, value(name)]));
  theme.onColour = value("on-colour");
}

// ---- The view. ----

const total = () => ui.places.at(-1) + 60;
const room = () => lanes.clientWidth - GUTTER;
function clampView() {
  ui.zoom = Math.min(12, Math.max(room() / total() * 0.98, ui.zoom));
  ui.x = Math.max(-20, Math.min(total() - room() / ui.zoom, ui.x));
}
function zoomBy(factor, at = lanes.clientWidth / 2) {
  const anchor = ui.x + (at - GUTTER) / ui.zoom;
  ui.zoom *= factor; clampView();
  ui.x = anchor - (at - GUTTER) / ui.zoom; clampView(); refresh();
}
function goTo(line) {
  ui.cursor = Math.max(0, Math.min(run.lines.length - 1, line));
  const width = room() / ui.zoom, place = ui.places[ui.cursor];
  if (place < ui.x + width * 0.04 || place > ui.x + width * 0.97) ui.x = place - width / 2;
  clampView(); refresh();
}
const isStop = (i) => ui.fold ? run.story.has(i) : ui.routine || run.lines[i].isHot;
function stepBy(by) {
  let i = ui.cursor + by;
  while (i > 0 && i < run.lines.length - 1 && !isStop(i)) i += by;
  goTo(i);
}
function showWhole() { ui.zoom = 0; ui.x = 0; clampView(); }
// A service often goes wrong long before its test notices, and in one of several groups.
const hasEvidence = () => run.about.evidence_node >= 0;
function showEvidence() {
  const { evidence_node: node, evidence_at_ns: nanos } = run.about;
  ui.cursor = Math.max(0, run.lines.findLastIndex((line) => line.machine === node && line.time <= nanos / 1e9));
  ui.zoom = 1;
  ui.x = ui.places[ui.cursor] - room() * 0.6;
  clampView();
}
function lanesInOrder() {
  if (!hasEvidence()) return run.machines;
  const { group } = run.machines[run.about.evidence_node];
  return [...run.machines].sort((a, b) => (b.group === group) - (a.group === group));
}
// Zooms out until the view has both lines, if it lacks either.
function widenTo(one, other) {
  const left = ui.places[Math.min(one, other)], right = ui.places[Math.max(one, other)], margin = 60;
  if (left > ui.x && right < ui.x + room() / ui.zoom) return;
  ui.zoom = Math.min(ui.zoom, (room() - 2 * margin) / (right - left));
  ui.x = left - margin / ui.zoom;
}
function showFailure() {
  const { fail, offence } = run;
  if (run.about.is_live) return showEnd();
  if (hasEvidence() && !ui.fold) return showEvidence();
  if (fail < 0) {
    ui.cursor = ui.list[0] ?? 0; ui.zoom = 1; ui.x = -20;
  } else {
    const begin = Math.min(...(ui.fold ? run.story : ui.list));
    ui.cursor = offence;
    ui.zoom = Math.max(0.62, Math.min(1.7, room() / (ui.places[offence] - ui.places[begin] + 110)));
    ui.x = ui.places[offence] - (room() - 60) / ui.zoom;
    const written = lineOfWrongWrite(run);
    if (written >= 0) widenTo(run.lines[written].message?.sent ?? written, offence);
  }
  clampView();
}

// Each change of the scale melts into the next, so that the eye can follow an event.
let moving = 0;
function move(change) {
  const from = ui.places, { x, zoom } = ui, mine = ++moving, at = toScreen(ui.cursor);
  ui.places = measure(ui);
  if (change) change(); else { ui.x = ui.places[ui.cursor] - (at - GUTTER) / ui.zoom; clampView(); }
  if (matchMedia("(prefers-reduced-motion: reduce)").matches) return refresh();
  const to = ui.places, toX = ui.x, toZoom = ui.zoom, begin = performance.now(), between = new Float64Array(to.length);
  const tick = (now) => {
    if (mine !== moving) return;
    const part = Math.max(0, Math.min(1, (now - begin) / 400)), smooth = part * part * (3 - 2 * part);
    if (part === 1) { Object.assign(ui, { places: to, x: toX, zoom: toZoom }); return refresh(); }
    for (let i = 0; i < to.length; ++i) between[i] = from[i] + (to[i] - from[i]) * smooth;
    Object.assign(ui, { places: between, zoom: zoom * (toZoom / zoom) ** smooth, x: x + (toX - x) * smooth });
    draw();
    requestAnimationFrame(tick);
  };
  tick(begin);
}

// ---- Keys. ----

let player = 0;
function play() {
  if (player) { clearInterval(player); player = 0; return; }
  if (!ui.list.some((i) => i > ui.cursor)) goTo(ui.list[0]);
  player = setInterval(() => { if (ui.list.some((i) => i > ui.cursor)) press("ArrowDown"); else play(); }, 1100);
}
function stepInList(down) {
  const next = down ? ui.list.find((i) => i > ui.cursor) : ui.list.findLast((i) => i < ui.cursor);
  ui.selected = null;
  if (next !== undefined) goTo(next);
}
function choose(scale) { Object.assign(ui, { fold: false, routine: false, clock: false }, scale); }

const KEYS = {
  ArrowLeft: (shift) => { if (shift) { ui.x -= room() / 4 / ui.zoom; clampView(); } else stepBy(-1); },
  ArrowRight: (shift) => { if (shift) { ui.x += room() / 4 / ui.zoom; clampView(); } else stepBy(1); },
  ArrowUp: () => stepInList(false),
  ArrowDown: () => stepInList(true),
  "+": () => zoomBy(1.35, toScreen(ui.cursor)),
  "=": () => zoomBy(1.35, toScreen(ui.cursor)),
  "-": () => zoomBy(1 / 1.35, toScreen(ui.cursor)),
  " ": play,
  0: () => move(showWhole),
  f: () => move(showFailure),
  c: () => { choose({ fold: run.fail >= 0 && !ui.fold }); move(ui.fold ? showFailure : null); },
  h: () => { choose({ routine: !ui.routine }); move(); },
  r: () => { choose({ clock: !ui.clock }); move(); },
  s: saveFigure,
  d: () => { ui.theme = ui.theme === "dark" ? "light" : "dark"; dress(); },
  "/": () => $("filter").focus(),
  "?": () => $("help").open ? $("help").close() : $("help").showModal(),
  Escape: () => { ui.selected = ui.key = null; ui.lanes = run.machines; move(); },
};
function press(key, shift) {
  const action = KEYS[key.length === 1 ? key.toLowerCase() : key];
  if (!action) return false;
  action(shift);
  refresh();
  return true;
}
addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || event.target === $("filter") || $("help").open) return;
  if (press(event.key, event.shiftKey)) event.preventDefault();
});
document.querySelectorAll("[data-key]").forEach((button) => button.addEventListener("click", () => press(button.dataset.key)));

// ---- The mouse. ----

// The message at this point of the lanes: {message, isReply}, or null.
function messageAt(x, y) {
  let best = null, distance = 7;
  const first = firstFrom(ui.places, ui.x - 300 / ui.zoom), last = firstFrom(ui.places, ui.x + room() / ui.zoom);
  for (let i = first; i <= last; ++i) {
    const { message } = run.lines[i];
    if (!message || i !== message.sent && i !== message.answered) continue;
    const isReply = i === message.answered, ends = isShown(message, isReply) && endsOf(message, isReply);
    if (!ends) continue;
    const [x1, y1, x2, y2] = ends, dx = x2 - x1, dy = y2 - y1;
    const part = Math.max(0, Math.min(1, ((x - x1) * dx + (y - y1) * dy) / (dx * dx + dy * dy || 1)));
    const far = Math.hypot(x - x1 - part * dx, y - y1 - part * dy);
    if (far < distance) { distance = far; best = { message, isReply }; }
  }
  return best;
}
function lineAt(x) {
  let line = firstFrom(ui.places, ui.x + (Math.max(GUTTER, Math.min(ui.width, x)) - GUTTER) / ui.zoom);
  while (line > 0 && !isStop(line)) --line;
  return line;
}
// Shows only this machine, or adds it to the chosen ones, or takes it away.
function chooseLane(machine) {
  const all = ui.lanes.length === run.machines.length;
  ui.lanes = all ? [machine] : run.machines.filter((it) => ui.lanes.includes(it) !== (it === machine));
  if (!ui.lanes.length) ui.lanes = run.machines;
}

let drag = null;
const fingers = new Map();  // {x, y} of each pointer that is down, by its id
function pinch() {
  const [one, other] = fingers.values();
  return { middle: (one.x + other.x) / 2, spread: Math.max(1, Math.hypot(one.x - other.x, one.y - other.y)) };
}
lanes.addEventListener("pointerdown", ({ offsetX: x, offsetY: y, pointerId, isPrimary }) => {
  if (isPrimary) fingers.clear();
  fingers.set(pointerId, { x, y });
  if (fingers.size > 1) { drag = null; return; }
  drag = { x, from: ui.x, hasMoved: false, scrubs: y < axisHeight() };
  lanes.setPointerCapture(pointerId);
  if (drag.scrubs) { ui.cursor = lineAt(x); refresh(); }
});
lanes.addEventListener("pointermove", ({ offsetX: x, offsetY: y, pointerId }) => {
  if (fingers.has(pointerId)) {
    const before = fingers.size > 1 && pinch();
    fingers.set(pointerId, { x, y });
    if (before) return zoomBy(pinch().spread / before.spread, before.middle);
  }
  if (drag?.scrubs) { ui.cursor = lineAt(x); return refresh(); }
  if (drag) {
    drag.hasMoved ||= Math.abs(x - drag.x) > 3;
    if (drag.hasMoved) { ui.x = drag.from - (x - drag.x) / ui.zoom; clampView(); refresh(); }
    return;
  }
  const found = x > GUTTER ? messageAt(x, y) : null, tip = $("tip");
  if (ui.hover !== (found?.message ?? null)) { ui.hover = found?.message ?? null; requestAnimationFrame(draw); }
  lanes.style.cursor = y < axisHeight() ? "ew-resize" : found || x < GUTTER ? "pointer" : "default";
  tip.hidden = !found;
  if (!found) return;
  tip.textContent = [titleOf(found.message, found.isReply), found.isReply ? found.message.replyWords : found.message.words].filter(Boolean).join(": ");
  tip.style.left = `${Math.min(x + 14, ui.width - 300)}px`; tip.style.top = `${y + 16}px`;
});
lanes.addEventListener("pointercancel", ({ pointerId }) => { fingers.delete(pointerId); drag = null; });
lanes.addEventListener("pointerup", ({ offsetX: x, offsetY: y, pointerId }) => {
  fingers.delete(pointerId);
  const wasClick = drag && !drag.hasMoved && !drag.scrubs;
  drag = null;
  if (!wasClick) return;
  if (x < GUTTER) { chooseLane(ui.lanes[Math.floor((y - axisHeight()) / ui.laneHeight)]); return move(); }
  const found = messageAt(x, y);
  ui.selected = found?.message ?? null;
  goTo(found ? (found.isReply ? found.message.answered : found.message.sent) : lineAt(x));
});
lanes.addEventListener("wheel", (event) => {
  event.preventDefault();
  const sideways = event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY);
  if (sideways) { ui.x += (event.deltaX || event.deltaY) / ui.zoom; clampView(); refresh(); } else zoomBy(Math.exp(-event.deltaY * 0.0016), event.offsetX);
}, { passive: false });
for (const kind of ["pointerdown", "pointermove"]) overview.addEventListener(kind, (event) => {
  if (!event.buttons) return;
  ui.x = ((event.offsetX - GUTTER) / (overview.clientWidth - GUTTER - 24)) * total() - room() / ui.zoom / 2;
  clampView(); refresh();
});
$("rows").addEventListener("wheel", (event) => { event.preventDefault(); stepBy(Math.sign(event.deltaY)); }, { passive: false });
for (const panel of ["rows", "detail", "service"]) $(panel).addEventListener("click", (event) => {
  const onVariable = clickVariables(event);
  if (onVariable) return goTo(onVariable.line ?? ui.cursor);
  const row = event.target.closest("[data-line]");
  if (!row) return;
  ui.selected = panel === "rows" ? run.lines[row.dataset.line].message ?? null : null;
  goTo(+row.dataset.line);
});
$("states").addEventListener("click", (event) => {
  const panel = event.target.closest("[data-machine]"), key = event.target.closest("[data-box]")?.dataset.box;
  if (key !== undefined) ui.key = key === ui.key ? null : key;
  else if (panel && !event.target.closest("[data-do]")) ui.selected = run.machines[panel.dataset.machine];
  refresh();
});
$("evidence").addEventListener("click", () => { $("evidence").classList.toggle("open"); refresh(); });
$("filter").addEventListener("input", () => { ui.filter = $("filter").value.split(/[\s,]+/).filter(Boolean); refresh(); });
$("filter").addEventListener("keydown", (event) => { if (event.key === "Escape" || event.key === "Enter") $("filter").blur(); });

// ---- The beginning. ----

const LOSS_LEGEND = ['<path d="M2 11H40M36 7l8 8m0-8-8 8" stroke="#2f6fd0" stroke-width="2"/>',
  "a message is lost on its way to the next lane"];
const RAFT_LEGEND = [
  ['<rect y="2" width="62" height="18" rx="3" fill="#2f6fd0"/>', "a leader; the colour is the term"],
  ['<rect x="1" y="5" width="60" height="12" fill="none" stroke="#2f6fd0" stroke-width="2"/><path d="M6 17 16 5M18 17 28 5M30 17 40 5M42 17 52 5" stroke="#2f6fd0" opacity=".5"/>', "a candidate"],
  ['<rect y="8" width="62" height="6" fill="#2f6fd0" opacity=".5"/>', `a follower. "Silent": ${SILENT_HELP}`],
  ['<path d="M2 11H54" stroke="#2f6fd0" stroke-width="2" stroke-dasharray="5 3"/><path d="m62 11-9-4v8z" fill="#2f6fd0"/>', "asks for a vote"],
  ['<path d="M2 11H54" stroke="#2f6fd0" stroke-width="2"/><path d="m62 11-9-4v8z" fill="#2f6fd0"/><rect x="22" y="6" width="10" height="10" fill="#d9821b"/>', "carries an entry of another term"],
  LOSS_LEGEND,
  ['<rect x="4" y="2" width="18" height="18" rx="3" fill="#d9821b"/><circle cx="46" cy="11" r="5.5" fill="#d9821b"/>', "an entry comes into the log; an entry is applied"],
  ['<rect x="4" y="2" width="18" height="16" rx="3" fill="#d9821b"/><rect x="35" y="3" width="18" height="14" rx="3" fill="none" stroke="#d9821b" stroke-width="2"/><path d="M8 21h10" stroke="currentColor" stroke-width="2"/>',
    `in a log, with its term: committed and applied; not committed. S: in the snapshot. ${INFERRED_HELP}`],
];

function showHelp() {
  const isRaft = (machine) => machine.logs.length > 0 || machine.states.some((state) => state.term > 0);
  const legend = run.about.is_live || run.machines.some(isRaft) ? RAFT_LEGEND : [LOSS_LEGEND];
  $("legend").innerHTML = [...factLegend(), ...legend].map(([picture, words]) => `<svg viewBox="0 0 64 22" width="64" height="22">${picture}</svg><span>${escapeHtml(words)}</span>`).join("");
}

async function unpack(packed) {
  const letters = atob(packed), bytes = new Uint8Array(letters.length);
  for (let i = 0; i < bytes.length; ++i) bytes[i] = letters.charCodeAt(i);
  const text = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Response(text).text();
}

function takeRun(rows) { useRun(readRun(rows)); }
function useRun(next) {
  run = next;
  run.flags = findFlags();
  ui.lanes = lanesInOrder();
  ui.list = run.told.map((it) => it.line);
  if (run.fail >= 0 && !run.marks.length) ui.list = [...new Set([...ui.list, run.offence, run.fail])].sort((a, b) => a - b);
}

const takeTexts = (texts) => { run.texts = JSON.parse(texts); };

// The address may name a state of the page: #t=1.5&theme=dark&scale=clock
async function begin() {
  const asked = new URLSearchParams(location.hash.slice(1));
  const [rows, texts] = await Promise.all($("data").textContent.split(" ").map(unpack));
  takeRun(rows);
  takeTexts(texts);
  ui.theme = asked.get("theme") ?? (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light");
  const scale = asked.get("scale") ?? (run.fail >= 0 && !hasEvidence() ? "fold" : "");
  if (scale) choose({ [scale]: true });
  dress(); showHead(); showHelp(); makeRoom();
  ui.places = measure(ui);
  if (asked.has("figure")) return showFigure(asked);
  showFailure();
  if (asked.has("t")) goTo(Math.max(0, run.lines.findIndex((line) => line.time >= +asked.get("t"))));
  addEventListener("resize", makeRoom);
  new ResizeObserver(() => { if (ui.selected instanceof Machine) goTo(ui.cursor); clampView(); drawAll(); }).observe(lanes);
  refresh();
  hooks.begin();
  if (run.about.is_live) follow();
}
begin();
