// Draws the servers on a ring, the clients beside it, and each message in flight as a chip on its link.

/* global run, ui, $, escapeHtml, termColour, stateAt, hasBoxes, titleOf, stepName, partners */
/* exported drawRing, centreOf, translation */

// In the units of the viewBox in play.html.
const NODE_RADIUS = 47, RING_HEIGHT = 296, CLIENTS_X = -264, CHIP_HALF = 12, CHIP_GAP = 62;

const serversOf = () => run.machines.filter((machine) => machine.peers);
const clientsOf = () => run.machines.filter((machine) => !machine.peers);
const translation = ({ x, y }) => `translate(${x}px, ${y}px)`;

// Returns {x, y, scale}.
function centreOf(number) {
  const machine = run.machines[number], servers = serversOf(), clients = clientsOf();
  if (!machine.peers) {
    const y = ((clients.indexOf(machine) + 0.5) / clients.length - 0.5) * 300 - 45;
    return { x: CLIENTS_X, y, scale: Math.min(0.8, 2.8 / clients.length) };
  }
  const angleOf = (k) => 2 * Math.PI * k / servers.length, angle = angleOf(servers.indexOf(machine));
  // An odd ring has no server at its bottom, so it is stretched to the full height.
  const depth = 1 - Math.cos(angleOf(servers.length >> 1));
  return {
    x: clients.length ? 75 + 190 * Math.sin(angle) : 245 * Math.sin(angle),
    y: depth ? RING_HEIGHT * ((1 - Math.cos(angle)) / depth - 0.5) : 0,
    scale: Math.min(1, 7 / servers.length),
  };
}

// ---- Machines and links. ----

function roleOf(machine, state, line) {
  if (!state.up) return "crashed";
  if (state.paused) return "paused";
  if (machine.peers) return hasBoxes(machine) ? "up" : state.role;
  return machine.operations.some((it) => it.began <= line && line < it.returned) ? "waits" : "idle";
}

// Its own vote, and those that have reached it.
function countVotes(candidate, term, line) {
  const isVote = (it) => it.kind === "vote" && it.from === candidate.number && it.term === term && it.yes;
  const votes = [...run.messages.values()].filter((message) => isVote(message) && message.replied <= line);
  return new Set([candidate.number, ...votes.map(({ to }) => to)]).size;
}

function voteText(machine, { up, role, term, vote }, line) {
  if (!up) return "";
  if (role === "candidate") return `${countVotes(machine, term, line)} of ${machine.peers.count} votes`;
  return vote >= 0 && vote !== machine.number ? `voted n${vote}` : "";
}

// Stands outside of the ring, where no link covers it.
function voteSvg(words, { x, y }) {
  if (!words) return "";
  const isAtSide = Math.abs(x) > 180;
  const [dx, dy] = isAtSide ? [Math.sign(x) * 22, -60] : [x < 0 ? -102 : 102, Math.sign(y) * 24];
  return `<text class="aside" x="${dx}" y="${dy}">${words}</text>`;
}

function nodeSvg(machine, line) {
  const state = stateAt(machine, line), centre = centreOf(machine.number), role = roleOf(machine, state, line);
  const hasTerm = machine.peers && !hasBoxes(machine);
  const shape = (name, r) =>
    `<rect class="${name}" x="${-r}" y="${-r}" width="${2 * r}" height="${2 * r}" rx="${machine.peers ? r : 14}"/>`;
  const mark = ui.selected === machine ? "selected" : partners.has(machine.number) ? "partner" : "";
  const votes = hasTerm ? voteSvg(voteText(machine, state, line), centre) : "";
  const term = `<text class="term" y="28">term ${state.term}</text>${votes}`;
  return `<g class="node ${role} ${mark}" data-node="${machine.number}"
      style="--term:${termColour(hasTerm ? state.term : 0)};transform:${translation(centre)} scale(${centre.scale})">
    ${shape("halo", NODE_RADIUS + 7)}${shape("shape", NODE_RADIUS)}
    <text class="name" y="${hasTerm ? -12 : 0}">${stepName(machine)}</text>
    <text y="${hasTerm ? 9 : 22}">${role}</text>${hasTerm ? term : ""}</g>`;
}

function linkSvg(one, other, line) {
  if (![one, other].every((machine) => stateAt(machine, line).up)) return "";
  const isCut = (from, to) =>
    from.cuts.some((cut) => cut.from <= line && line < cut.to && cut.missing.includes(to.number));
  const a = centreOf(one.number), b = centreOf(other.number), path = `<path d="M${a.x} ${a.y}L${b.x} ${b.y}"/>`;
  const forth = isCut(one, other), back = isCut(other, one);
  if (!forth && !back) return path;
  const isOneWay = other.peers && forth !== back;
  const way = isOneWay ? (forth ? [one, other] : [other, one]).map(stepName).join("›") : "";
  return `<g class="severed">${path}<text x="${(a.x + b.x) / 2}" y="${(a.y + b.y) / 2 + 7}">✕${way}</text></g>`;
}

// ---- Messages. ----

function chipLabel({ message, isReply }) {
  const { kind, count, method, yes } = message;
  if (isReply) return yes === undefined ? "reply" : yes ? "yes" : "no";
  if (kind === "append") return count ? `+${count}` : "beat";
  return { vote: "vote?", snapshot: "snapshot" }[kind] || method.replace(/^\w+\./, "").slice(0, 10);
}

// The oldest flight of a link is nearest to its receiver. With oncoming traffic, all keep right.
function chipPlace(flight, flights) {
  const queue = flights.filter((other) => other.from === flight.from && other.to === flight.to);
  const isTwoWay = flights.some((other) => other.from === flight.to && other.to === flight.from);
  const from = centreOf(flight.from), to = centreOf(flight.to);
  const length = Math.hypot(to.x - from.x, to.y - from.y), rank = queue.indexOf(flight);
  if (!length) return { x: from.x - 90, y: from.y - 30 + 14 * rank, angle: 0 };  // a call to itself
  const angle = Math.atan2(to.y - from.y, to.x - from.x), margin = NODE_RADIUS + 36;
  const gap = Math.min(CHIP_GAP, Math.max(30, length - 2 * margin) / Math.max(1, queue.length - 1));
  // Opposite servers' links cross in the centre, where their chips would cover each other.
  const isDiameter = serversOf().length > 2 && 2 * Math.abs(flight.from - flight.to) === serversOf().length;
  const along = (isDiameter ? 0.34 : 0.47) * length + ((queue.length - 1) / 2 - rank) * gap;
  const aside = isTwoWay ? CHIP_HALF + 2 + 18 * Math.abs(Math.sin(angle)) : 0;  // a chip is wider than high
  return {
    x: from.x + along * Math.cos(angle) - aside * Math.sin(angle),
    y: from.y + along * Math.sin(angle) + aside * Math.cos(angle),
    angle,
  };
}

function chipSvg(flight, flights) {
  const { key, message, isReply, isHeld } = flight;
  const spot = chipPlace(flight, flights);
  const label = (isHeld ? "‖ " : "") + chipLabel(flight), half = 8 + 4.5 * label.length;
  const edge = Math.min(half / Math.abs(Math.cos(spot.angle)), CHIP_HALF / Math.abs(Math.sin(spot.angle)));
  const colour = termColour(message.round || (isReply ? message.replyTerm : message.term));
  return `<g class="chip ${isReply ? "reply" : ""} ${ui.selected === message ? "selected" : ""}" data-flight="${key}"
      style="--term:${colour};transform:${translation(spot)}"><title>${escapeHtml(titleOf(message, isReply))}</title>
    <path d="M${-edge - 16} 0H${edge + 11}m0-4.5l9 4.5l-9 4.5z" style="transform:rotate(${spot.angle}rad)"/>
    <rect x="${-half}" y="${-CHIP_HALF}" width="${2 * half}" height="${2 * CHIP_HALF}" rx="${CHIP_HALF}"/>
    <text y="5">${escapeHtml(label)}</text></g>`;
}

function drawRing(line, flights) {
  const linksOf = (server) => run.machines.slice(server.number + 1).map((other) => linkSvg(server, other, line));
  $("links").innerHTML = serversOf().flatMap(linksOf).join("");
  $("nodes").innerHTML = run.machines.map((machine) => nodeSvg(machine, line)).join("");
  $("chips").innerHTML = flights.map((flight) => chipSvg(flight, flights)).reverse().join("");
}
