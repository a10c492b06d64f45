// Draws the machines over time. Colour is the term, and red is the failure. Thickness is the role.
// `g` is a canvas, or the SvgPen of svg.js.

const GUTTER = 92, TICKS = 30;
const TERM_COLOURS = {
  light: ["#8d939c", "#2f6fd0", "#d9821b", "#0f8f86", "#8250c4", "#b8860b", "#3f8f3a", "#c2569a", "#2593c2", "#9a6a43"],
  dark: ["#7d8592", "#6ba3f5", "#f0a64a", "#3fc2b6", "#b08cf0", "#dcb63c", "#7cc46f", "#e789c3", "#5fc1ea", "#c79a72"],
};
const HALF = { leader: 11, candidate: 8, follower: 3, silent: 3 };  // of a band's thickness

const termColour = (term) => {
  const colours = TERM_COLOURS[ui.theme];
  return term ? colours[1 + ((term - 1) % (colours.length - 1))] : colours[0];
};
const axisHeight = () => TICKS + (flagRows() ? 10 + 26 * flagRows() : 0);
const laneOf = (number) => ui.lanes.findIndex((machine) => machine.number === number);
const laneY = (lane) => axisHeight() + ui.laneHeight * (lane + 0.5);
// The last line that the lanes show. ./lab play asks the reader to predict each step, so its lanes end at the cursor.
function horizon() {
  const last = run.lines.length - 1;
  const hidesFuture = run.isScenario && run.lines[last].endsPlayedStep;
  return hidesFuture && ui.cursor < last ? ui.cursor : last;
}
const toScreen = (i) => GUTTER + (ui.places[Math.min(i, horizon())] - ui.x) * ui.zoom;
// A lab with boxes draws its own leaders, in its own colours.
const PLAIN = { role: "follower", term: 0 };
const lookOf = (machine, state) => hasBoxes(machine) ? { ...state, ...PLAIN } : state;
const isDimmed = (i) => ui.fold && !run.story.has(i);

// ---- Shapes. ----

function strokeLine(g, x1, y1, x2, y2) {
  g.beginPath(); g.moveTo(x1, y1); g.lineTo(x2, y2); g.stroke();
}
function hatch(g, x1, y1, x2, y2, gap, colour) {
  g.strokeStyle = colour; g.lineWidth = 1.2;
  g.beginPath();
  for (let sum = Math.ceil((x1 + y1) / gap) * gap; sum < x2 + y2; sum += gap) {  // the lines x + y = sum
    const left = Math.max(x1, sum - y2), right = Math.min(x2, sum - y1);
    g.moveTo(left, sum - left); g.lineTo(right, sum - right);
  }
  g.stroke();
}
function cross(g, x, y, size) {
  strokeLine(g, x - size, y - size, x + size, y + size);
  strokeLine(g, x + size, y - size, x - size, y + size);
}
function arrow(g, x1, y1, x2, y2, head) {
  const angle = Math.atan2(y2 - y1, x2 - x1);
  strokeLine(g, x1, y1, x2, y2);
  if (!head) return;
  g.beginPath(); g.moveTo(x2, y2);
  for (const side of [-0.42, 0.42]) g.lineTo(x2 - head * Math.cos(angle + side), y2 - head * Math.sin(angle + side));
  g.fill();
}

// ---- The time axis. ----

function drawAxis(g, first, last) {
  const top = axisHeight(), { lines } = run;
  g.fillStyle = theme.paper; g.fillRect(0, 0, ui.width, top);
  g.fillStyle = theme.line; g.fillRect(0, TICKS - 1, ui.width, 1);
  let free = GUTTER + 4, broken = 0, before = null, said = "";
  const cursor = Math.min(toScreen(ui.cursor), ui.width - 30);
  const timeAtCursor = cursor >= GUTTER ? timeOf(ui.cursor) : "";  // the cursor has its own label
  for (let i = first; i <= last; ++i) {
    if (lines[i].time === before || !lines[i].isHot || isDimmed(i)) continue;
    const x = toScreen(i), quiet = before === null ? 0 : lines[i].time - before;
    before = lines[i].time;
    const gap = x - 15 * Math.min(2, ui.zoom);
    if (quiet > 0.1 && !ui.clock && gap > Math.max(GUTTER + 15, broken)) {  // the axis is broken where quiet time is folded
      broken = gap + 60;
      g.strokeStyle = theme.soft; g.lineWidth = 1.3;
      for (const side of [-2, 3]) strokeLine(g, gap + side - 2, TICKS + 4, gap + side + 2, TICKS - 6);
    }
    const text = timeOf(i);
    if (text === timeAtCursor) continue;
    if (x < free || x > ui.width - 4 - widthOf(g, text) / 2 || Math.abs(x - cursor) < 26 + widthOf(g, text) || text === said) continue;
    said = text;
    g.fillStyle = theme.line; g.fillRect(x, TICKS, 1, ui.height);
    write(g, text, x, 19, { colour: theme.soft, align: "center" });
    free = x + 42 + widthOf(g, text);
  }
  write(g, run.isShort ? "ns" : "seconds", 14, 19, { colour: theme.soft });
}

// ---- Lanes. ----

// The others that cannot be reached, though they are not cut off themselves. Empty if the machine is alone.
function partedFrom(cut) {
  const middle = (cut.from + Math.min(cut.to, run.lines.length - 1)) >> 1;
  return cut.isAlone ? [] : cut.missing.filter((number) => !run.machines[number].cuts.some((it) => (it.isAlone || it.isDeaf) && it.from <= middle && it.to > middle));
}

function cutName(cut) {
  if (cut.isAlone) return "cut off";
  if (cut.isDeaf) return "hears no server";
  const parted = partedFrom(cut);
  return parted.length ? `cut off from ${parted.map(nodeName).join(" ")}` : "";
}

function drawCuts(g, machine, lane) {
  const y = laneY(lane), half = ui.laneHeight / 2;
  for (const cut of machine.cuts) {
    const x1 = Math.max(GUTTER, toScreen(cut.from)), x2 = Math.min(ui.width, toScreen(cut.to)), name = x2 - x1 < 2 ? "" : cutName(cut);
    if (!name) continue;
    g.fillStyle = theme.panel; g.fillRect(x1, y - half + 1, x2 - x1, 2 * half - 1);
    if (cut.isAlone || cut.isDeaf) hatch(g, x1, y - half + 1, x2, y + half, 9, theme.line);
    if (x2 - x1 < widthOf(g, name) + 12 || !stateAt(machine, cut.from + 2).up) continue;
    ui.notes.push([name, [[x1 + 8, y + half - 9], [x1 + 8, y + half - 2]], { colour: theme.soft }]);
  }
}

function drawPause(g, x1, x2, y) {
  hatch(g, x1, y - 12, x2, y + 12, 5, theme.soft);
  if (x2 - x1 > 60) ui.notes.push(["paused", [[x1 + 4, y + 24], [x1 + 4, y - 15]], { colour: theme.soft }]);
}

function drawBand(g, machine, lane, from, to, state) {
  const start = toScreen(from), x1 = Math.max(GUTTER, start), x2 = Math.min(ui.width, toScreen(to)), y = laneY(lane);
  if (x2 < GUTTER || x1 > ui.width) return;
  const width = Math.max(1, x2 - x1), colour = termColour(state.term), half = HALF[state.role];
  if (!state.up || machine.client !== null) {
    g.strokeStyle = theme.faint; g.lineWidth = 1.3; g.setLineDash(state.up ? [] : [2, 5]);
    strokeLine(g, x1, y, x2, y);
    g.setLineDash([]);
    if (state.paused && state.up) drawPause(g, x1, x2, y);
    if (width > 80 && !state.up && from >= 0) ui.notes.push(["power off", [[x1 + 12, y - 8]], { colour: theme.soft }]);
    return;
  }
  const name = { follower: `term ${state.term}`, silent: `led term ${state.term}, then fell silent` }[state.role] ?? `${state.role}, term ${state.term}`;
  reserve(x1, y - half, x2, y + half);
  if (state.role === "leader") {
    g.fillStyle = colour;
    g.beginPath(); g.roundRect(x1, y - half, width, 2 * half, start >= GUTTER ? [4, 0, 0, 4] : 0); g.fill();
    ui.reigns.push({ name, colour, lane, from: x1 + 9, to: x2 + 6 });
  } else if (state.role === "candidate") {
    g.fillStyle = theme.paper; g.fillRect(x1, y - half, width, 2 * half);
    hatch(g, x1, y - half, x1 + width, y + half, 8, colour);
    g.strokeStyle = colour; g.lineWidth = 1.8; g.strokeRect(x1, y - half, width, 2 * half);
    const places = [1, 16, 32, 48, 64].filter((offset) => offset < width - 40).map((offset) => [x1 + offset, y - 13]);
    if (width > 44) ui.notes.push([width > 110 ? name : `term ${state.term}`, places, { colour, font: "550 12px" }]);
  } else {
    g.globalAlpha = 0.5; g.fillStyle = colour; g.fillRect(x1, y - half, width, 2 * half); g.globalAlpha = 1;
    const notes = state.role === "silent" ? ui.notes : ui.asides;
    if (width > 52 && state.term) notes.push([name, [[x1 + 4, y - 8]], { colour, font: "550 12px" }]);
  }
  if (state.paused) drawPause(g, x1, x2, y);
}

function drawBands(g, machine, lane) {
  const states = machine.states.filter(({ line }) => line <= horizon()).map((state) => lookOf(machine, state));
  const look = (it) => `${it.role} ${it.term} ${it.up} ${it.paused}`;
  for (let i = 0, next; i < states.length; i = next) {
    for (next = i + 1; next < states.length && look(states[next]) === look(states[i]);) ++next;
    drawBand(g, machine, lane, states[i].line, next < states.length ? states[next].line : run.lines.length - 1, states[i]);
  }
}

function drawOperations(g, machine, lane) {
  const y = laneY(lane), half = Math.min(11, ui.laneHeight / 2 - 3);
  for (const it of machine.operations) {
    const x1 = Math.max(GUTTER, toScreen(it.began)), x2 = Math.min(ui.width, toScreen(it.returned));
    if (x2 < GUTTER || x1 > ui.width || x2 - x1 < 0.5) continue;
    const isAccused = it.index >= 0 && (run.witness.includes(it.index) || run.culprit === it.index);
    g.globalAlpha = run.keys.size && !run.keys.has(it.key) ? 0.35 : 1;
    g.fillStyle = theme.panel; g.strokeStyle = isAccused ? theme.red : theme.soft; g.lineWidth = isAccused ? 2.2 : 1.2;
    const isRunning = it.returned > horizon();
    g.setLineDash(isRunning ? [4, 3] : []);
    g.beginPath(); g.roundRect(x1, y - half, x2 - x1, 2 * half, 4); g.fill(); g.stroke();
    g.setLineDash([]);
    reserve(x1, y - half, x2, y + half);
    if (x2 - x1 < 12) continue;
    const result = isRunning ? "" : ` ${it.result}`, name = it.text.replace(/\(.*/, "");
    const room = x2 - x1 - (it.returned === run.offence ? 24 : 10), fits = (words) => words && widthOf(g, words) < room;
    const text = [it.text + result, it.value && `${name} ${it.value}`, it.text].find(fits) ?? (room > 90 ? shortened(g, it.text, room) : fits(name) && name);
    if (text) writeInside(g, text, [[x1 + 5, y + 4]], { halo: theme.panel });
    const place = run.fail < 0 ? run.order.indexOf(it.index) : -1;
    if (place >= 0 && it.index >= 0 && ui.laneHeight > 50) ui.notes.push([String(place + 1), [[x1 + 2, y - half - 5]], { colour: theme.soft, font: "650 11px" }]);
  }
  g.globalAlpha = 1;
}

// A box with the entry's index, or a slim one where the index has no room.
function drawNewEntry(g, index, x, y) {
  const style = { colour: theme.onColour, font: "650 11px", align: "center", halo: g.fillStyle };
  const width = writeInside(g, index, [[x + 0.5, y + 4]], style) ? Math.max(17, widthOf(g, index, style.font) + 5) : 6;
  g.beginPath(); g.roundRect(x + 0.5 - width / 2, y - 8, width, 16, 3); g.fill(); g.stroke();
}

// Where a log, the service or the power changed.
function drawPoints(g, first, last) {
  for (let i = first; i <= last; ++i) {
    if (isDimmed(i)) continue;
    for (const { machine, kind, number, term } of run.lines[i].changes ?? []) {
      const lane = laneOf(machine.number), x = toScreen(i), y = laneY(lane);
      if (lane < 0) continue;
      if (kind === "adopted" || ["took", "applied"].includes(kind) && ui.zoom > 0.3) ui.points.push({ lane, x });
      g.fillStyle = termColour(lookOf(machine, { term }).term); g.strokeStyle = theme.paper; g.lineWidth = 1.5;
      if (kind === "took" && ui.zoom > 0.3) {
        drawNewEntry(g, String(number), x, y);
      } else if (kind === "applied" && ui.zoom > 0.3) {
        g.beginPath(); g.arc(x, y, 5, 0, 7); g.fill(); g.stroke();
      } else if (kind === "snapshot") {
        g.fillStyle = theme.ink;
        g.fillRect(x - 5, y + 14, 10, 3); g.fillRect(x - 5, y + 19, 10, 3);
        ui.notes.push([String(number), [[x + 8, y + 23]], { font: "11px" }]);
      } else if (kind === "power" && !number) {
        g.strokeStyle = theme.ink; g.lineWidth = 2.4;
        cross(g, x, y, 6);
      } else if (kind === "adopted") {
        g.fillStyle = theme.ink; g.fillRect(x - 1, y - 15, 2, 30);
        ui.notes.unshift([`configuration ${machine.adopted[lastBefore(machine.adopted, i)].config}`, [[x + 4, y + 25], [x + 4, y - 16]], { font: "11px" }]);
      }
    }
    const { topic, machine } = run.lines[i];
    if (topic === "DISK" && ui.zoom > 1.1 && laneOf(machine) >= 0) {
      const x = toScreen(i), y = laneY(laneOf(machine)) + 14;
      g.fillStyle = theme.soft; g.fillRect(x - 1.5, y, 3, 3);
      if (ui.speaks) ui.notes.push(["saves", [[x + 5, y + 5], [x + 5, y + 8]], { colour: theme.soft, font: "11px" }]);
    }
  }
}

// Writes into each leader's band, where no point covers the words.
function drawReigns(g) {
  for (const { name, colour, lane, from, to } of ui.reigns) {
    const style = { colour: theme.onColour, font: "620 12.5px", halo: colour }, width = widthOf(g, name, style.font) + 14;
    const stops = ui.points.filter((it) => it.lane === lane && it.x >= from - 10 && it.x < to).map((it) => it.x);
    let free = from;
    for (const stop of [...stops, to]) {
      if (stop - free > width && writeInside(g, name, [[free, laneY(lane) + 4.5]], style)) break;
      free = stop + 19;
    }
  }
}

// ---- Messages. ----

const halfOf = (number, i) => {
  const machine = run.machines[number], state = lookOf(machine, stateAt(machine, i));
  return machine.client !== null ? 10 : !state.up ? 2 : HALF[state.role];
};

// The ends on the screen: [x1, y1, x2, y2, true if it is lost]. Null if a lane is hidden.
function endsOf(message, isReply) {
  const [from, to, leave, arrive] = isReply ? [message.to, message.from, message.answered, message.replied] : [message.from, message.to, message.sent, message.arrived];
  const start = laneOf(from), end = laneOf(to);
  if (start < 0 || end < 0 || leave === undefined || leave > horizon()) return null;
  const down = end > start ? 1 : -1, x1 = toScreen(leave), y1 = laneY(start) + down * halfOf(from, leave);
  if (arrive <= horizon()) return [x1, y1, toScreen(arrive), laneY(end) - down * (halfOf(to, arrive) + 1), false];
  // It ends on the border before its receiver's lane. On any lane, the cross would read as that machine's loss.
  return [x1, y1, x1 + 16 * Math.max(0.5, Math.min(1.4, ui.zoom)), laneY(end) - down * ui.laneHeight / 2, true];
}

const matters = (message, isReply) => Boolean(run.lines[isReply ? message.answered : message.sent]?.isHot);

const isInFocus = (message) => ui.selected === message || run.lines[ui.cursor]?.message === message;

function isShown(message, isReply) {
  if (isInFocus(message) || ui.routine) return true;
  if (!matters(message, isReply)) return false;
  return !ui.fold || run.story.has(isReply ? message.answered : message.sent) && run.story.has(isReply ? message.replied ?? message.answered : message.arrived ?? message.sent);
}

// A message that has left just before the end of the run is not lost, unless its link is cut.
const LONGEST_WAY = 0.03;  // seconds
function isOnItsWay(message, isReply) {
  if (message.awaitsPlayer) return true;  // in ./lab play, for as long as the player likes
  const [from, to, leave] = isReply ? [message.to, message.from, message.answered] : [message.from, message.to, message.sent];
  const end = (isReply ? message.replied : message.arrived) ?? message.lost;
  if (end > horizon()) return true;
  const isCut = run.machines[from].cuts.some((cut) => cut.from <= leave && leave < cut.to && cut.missing.includes(to));
  return message.lost === undefined && !isCut && run.lines.at(-1).time - run.lines[leave].time < LONGEST_WAY;
}

const isRefusal = (message) => message.yes === false && message.kind !== "snapshot";

function drawMessage(g, message, isReply) {
  if (!isShown(message, isReply)) return;
  const ends = endsOf(message, isReply);
  if (!ends) return;
  const [x1, y1, x2, y2, isLost] = ends;
  if (Math.max(x1, x2) < GUTTER - 40 || Math.min(x1, x2) > ui.width + 40) return;
  const isChosen = ui.selected === message || ui.hover === message;
  const isTold = run.story.has(isReply ? message.answered : message.sent);
  g.globalAlpha = isChosen ? 1 : !matters(message, isReply) ? 0.25 : isReply ? 0.6 : 0.9;
  const colour = message.round ? termColour(message.round) : message.kind === "other" ? theme.soft : termColour(isReply ? message.replyTerm : message.term);
  g.strokeStyle = g.fillStyle = colour;
  g.lineWidth = isChosen ? 3 : isTold && !isReply && ui.fold ? 2.2 : isReply ? 1.1 : 1.6;
  g.setLineDash(message.kind === "vote" && !isReply ? [5, 3.5] : isReply && isRefusal(message) ? [1.5, 3] : []);
  const ceases = isLost && !isOnItsWay(message, isReply);
  arrow(g, x1, y1, x2, y2, ceases ? 0 : isReply ? 6 : 8);
  g.setLineDash([]);
  g.lineWidth = 1.8;
  if (ceases) {
    cross(g, x2, y2, 3.5);
    reserve(x2 - 4, y2 - 4, x2 + 4, y2 + 4);
  }
  if (!isReply && ui.zoom > 0.55) {  // the entries ride on their message, in the colours of their terms
    // They stay near the sender, so that they lie on no other lane.
    const part = Math.min(isLost ? 0.5 : 0.36, 0.35 * ui.laneHeight / Math.abs(y2 - y1));
    message.entries.forEach((term, k) => {
      const x = x1 + (x2 - x1) * part + (k - (message.entries.length - 1) / 2) * 9, y = y1 + (y2 - y1) * part;
      g.fillStyle = termColour(term); g.strokeStyle = theme.paper; g.lineWidth = 1.5;
      g.beginPath(); g.rect(x - 4, y - 4, 8, 8); g.fill(); g.stroke();
    });
  }
  g.globalAlpha = 1;
  if ((ui.speaks || ui.fold && isTold || isChosen || ui.isSparse && message.words && !isReply) && !isLost && Math.hypot(x2 - x1, y2 - y1) > 50) ui.speech.push([message, isReply, x1, y1, x2, y2, colour]);
}

const speechOf = (message, isReply) => {
  const { kind, count, method, args, reply } = message;
  const words = isReply ? message.replyWords : message.words;
  if (words !== undefined) return words;
  if (kind === "other") {  // short fields say more than the name of the type: "Pull number: 2, shard: 8"
    const fields = fieldsOf(endOf(isReply ? reply : args)).map((field) => field.join(": ")), text = isReply ? fields[0].replace(/^\w*: (?=k[A-Z])/, "") : fields.join(", ");
    return `${isReply ? "" : method.replace(/^.*\./, "")} ${text.length < 24 ? text : ""}`.trim();
  }
  if (isReply) return isRefusal(message) ? "no" : kind === "vote" ? "yes, my vote" : "yes";
  return { vote: "vote for me?", snapshot: "take this snapshot", append: count ? `take ${plural(count, "this entry", "entries")}` : "I lead" }[kind];
};

function drawSpeech(g) {
  for (const [message, isReply, x1, y1, x2, y2, colour] of ui.speech) {
    const text = speechOf(message, isReply);
    const font = isReply ? "12px" : "600 12px", width = widthOf(g, text, font);
    // A request has its words at the left, and a reply at the right, so that neither covers the other arrow.
    const places = (isReply ? [1, -1] : [-1, 1]).flatMap((side) => [0.3, 0.5, 0.4, 0.7, 0.6, 0.2, 0.8].map((part) =>
      [x1 + (x2 - x1) * part + (side < 0 ? -6 - width : 6), y1 + (y2 - y1) * part + 4]));
    if (text) writeWhereFree(g, text, places, { colour, font });
  }
}

// ---- The curve. ----

// How often the failure comes if all chance after a moment is drawn anew.
const curveHeight = () => run.about.curve.length ? 52 : 0;
function drawCurve(g) {
  const { curve } = run.about, bottom = ui.height - 6, top = ui.height - curveHeight() + 10;
  if (!curve.length) return;
  g.fillStyle = theme.paper; g.fillRect(0, ui.height - curveHeight(), ui.width, curveHeight());
  g.fillStyle = theme.line; g.fillRect(0, ui.height - curveHeight(), ui.width, 1);
  const points = curve.map(({ at_ns: at, part }) => [toScreen(run.lines.findIndex((line) => line.time * 1e9 >= at)), bottom - (bottom - top) * part]);
  g.strokeStyle = theme.red; g.lineWidth = 2;
  g.beginPath();
  points.forEach(([x, y], i) => { if (i) g.lineTo(x, y); else g.moveTo(x, y); });
  g.stroke();
  writeInside(g, "runs that fail if all later random choices are new", [[GUTTER + 6, top + 6]], { colour: theme.soft });
}

// ---- All of it. ----

function drawNames(g) {
  g.fillStyle = theme.paper; g.fillRect(0, axisHeight(), GUTTER - 2, ui.height);
  if (curveHeight()) write(g, "how likely", 14, ui.height - 22, { colour: theme.soft, font: "12px" });
  ui.lanes.forEach((machine, lane) => {
    const y = laneY(lane), isFirst = ui.lanes[lane - 1]?.group !== machine.group;
    g.fillStyle = isFirst ? theme.faint : theme.line; g.fillRect(0, axisHeight() + lane * ui.laneHeight, GUTTER, 1);
    write(g, nodeName(machine.number), 14, y + 5, { font: "650 14px" });
    const room = GUTTER - 22 - widthOf(g, nodeName(machine.number), "650 14px");
    if (isFirst && machine.group) write(g, shortened(g, machine.group.replace(/^(the|group) /, ""), room, "10px"), GUTTER - 4, y + 5, { colour: theme.soft, font: "10px", align: "right" });
  });
}

function drawCursor(g) {
  const x = toScreen(ui.cursor);
  if (!(x >= GUTTER && x <= ui.width)) return;  // also of a figure, which has no cursor
  g.fillStyle = theme.ink; g.fillRect(x - 0.75, TICKS - 6, 1.5, ui.height);
  const text = timeOf(ui.cursor);
  g.font = `650 12px ${theme.text}`;
  const width = g.measureText(text).width + 12, left = Math.min(ui.width - width - 2, x - width / 2);
  g.beginPath(); g.roundRect(left, 5, width, 19, 4); g.fill();
  write(g, text, left + 6, 19, { colour: theme.paper, font: "650 12px", halo: false });
}

const SPARSE = 30;  // messages in view; then the requests that a lab has put into words show them
const MOST_MESSAGES = 4000;  // further out, one in so many is enough to see where the traffic is

// Between narrow lanes, nobody could tell to which lane a note belongs.
function writeNotes(g, notes) {
  if (ui.laneHeight >= 34) for (const [text, places, style] of notes) writeWhereFree(g, text, places, style);
}

function drawLanes(g) {
  const last = Math.min(horizon(), firstFrom(ui.places, ui.x + (ui.width - GUTTER) / ui.zoom + 40));
  const first = Math.max(0, firstFrom(ui.places, ui.x - 60 / ui.zoom) - 1);
  Object.assign(ui, { speech: [], reigns: [], points: [], notes: [], asides: [] });  // labels that wait until all shapes are known
  beginLabels();
  ui.lanes.forEach((_, lane) => reserve(0, laneY(lane) - 4, ui.width, laneY(lane) + 4));
  reserve(0, ui.height - curveHeight(), ui.width, ui.height);
  const flags = placeFlags(g);
  g.fillStyle = theme.paper; g.fillRect(0, 0, ui.width, ui.height);
  drawAxis(g, first, last);
  for (const { name, from, to } of run.bands) {
    const x1 = Math.max(GUTTER, toScreen(from)), x2 = Math.min(ui.width, toScreen(to));
    if (x2 <= x1) continue;
    g.fillStyle = theme.panel; g.fillRect(x1, axisHeight(), x2 - x1, ui.height);
    ui.notes.push([name, [[x1 + 6, axisHeight() + 14], [x1 + 6, axisHeight() + 28]], { colour: theme.soft }]);
  }
  ui.lanes.forEach((machine, lane) => {
    g.fillStyle = theme.line; g.fillRect(0, axisHeight() + lane * ui.laneHeight, ui.width, 1);
    drawCuts(g, machine, lane);
  });
  ui.lanes.forEach((machine, lane) => drawBands(g, machine, lane));
  const thinBars = ui.lanes.map((machine, lane) => drawBars(g, machine, lane));
  ui.lanes.forEach((machine, lane) => drawOperations(g, machine, lane));
  drawMessages(g, first, last);
  if (last - first < 20000 || ui.fold) drawPoints(g, first, last);
  drawReigns(g);
  ui.lanes.forEach((machine, lane) => drawFactLabels(g, machine, lane, thinBars[lane]));
  writeNotes(g, ui.notes);
  drawSpeech(g);
  writeNotes(g, ui.asides);
  drawCurve(g);
  drawCursor(g);
  drawFlags(g, flags);
  paintLabels(g);
  drawNames(g);
}

function drawMessages(g, first, last) {
  const messages = new Set();
  for (let i = first; i <= last; ++i) {
    const { message } = run.lines[i];
    if (message && (ui.routine || isInFocus(message) || matters(message, false) || matters(message, true))) messages.add(message);
  }
  const step = Math.ceil(messages.size / MOST_MESSAGES);
  ui.isSparse = messages.size <= SPARSE;
  let count = 0;
  for (const message of messages) {
    if (count++ % step !== 0 && !run.story.has(message.sent)) continue;
    drawMessage(g, message, false);
    if (message.answered !== undefined) drawMessage(g, message, true);
  }
}

function drawOverview(g, width, height) {
  const total = ui.places.at(-1) + 60, scale = (width - GUTTER - 24) / total, row = (height - 12) / ui.lanes.length;
  const x = (i) => GUTTER + ui.places[Math.max(0, Math.min(i, run.lines.length - 1))] * scale;
  ui.lanes.forEach((machine, lane) => machine.states.map((it) => lookOf(machine, it)).forEach((state, i, states) => {
    if (!state.up) return;
    const isLeader = state.role === "leader", thickness = isLeader ? Math.max(2, row - 1) : 1.5, end = states[i + 1]?.line ?? Infinity;
    g.globalAlpha = isLeader ? 1 : 0.25;
    g.fillStyle = termColour(state.term);
    g.fillRect(x(state.line), 6 + lane * row + (row - thickness) / 2, Math.max(isLeader ? 1 : 0, x(end) - x(state.line)), thickness);
  }));
  g.globalAlpha = 1;
  ui.lanes.forEach((machine, lane) => firmBarsOf(machine).forEach(({ from, to, colour }) => {
    g.fillStyle = termColour(colour);
    g.fillRect(x(from), 6.5 + lane * row, Math.max(1, x(to) - x(from)), Math.max(2, row - 1));
  }));
  if (run.fail >= 0) { g.fillStyle = theme.red; g.fillRect(x(run.offence) - 1, 0, 2.5, height); }
  const left = Math.max(2, GUTTER + ui.x * scale), end = Math.min(width - 2, GUTTER + (ui.x + (ui.width - GUTTER) / ui.zoom) * scale);
  g.fillStyle = theme.ink; g.globalAlpha = 0.07; g.fillRect(left, 0, end - left, height); g.globalAlpha = 1;
  g.strokeStyle = theme.ink; g.lineWidth = 1.5; g.strokeRect(left, 1, end - left, height - 2);
}
