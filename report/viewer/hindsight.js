// Conclusions that need the whole run: cuts, silent leaders, repeated requests, and the event that broke the rule.

/* global lastBefore, machineTime */
/* exported findCuts, endSilentReigns, drawToldMessages, coolRepeats, findOffence */

// `needed` are the machines that it talks to, and `down` the links that are cut at this line, as "from to".
function noteCut({ number, cuts }, needed, down, line) {
  const missing = needed.filter((other) => down.has(`${number} ${other}`)), reached = needed.filter((other) => !missing.includes(other));
  const isDeaf = reached.length > 0 && reached.every((other) => down.has(`${other} ${number}`));
  const open = cuts.length && cuts.at(-1).to === Infinity && cuts.at(-1);
  if (open && open.isDeaf === isDeaf && String(open.missing) === String(missing)) return;
  if (open) open.to = line;
  if (missing.length || isDeaf) cuts.push({ from: line, to: Infinity, missing, reached, isAlone: !reached.length, isDeaf });
}

// A server talks to its peers. A client talks to all servers, also to those outside a cluster, such as observers.
function findCuts({ machines }, links) {
  const down = new Set(), servers = machines.filter((it) => it.client === null && (it.peers || it.isCalled)).map((it) => it.number);
  const listOf = (peers) => peers ? Array.from({ length: peers.count }, (_, i) => peers.first + i) : [];
  for (const { line, from, to, on, peers } of links) {
    if (on) down.delete(`${from} ${to}`); else down.add(`${from} ${to}`);
    [machines[from], machines[to]].forEach((machine, end) => {
      const needed = machine.client === null ? listOf(peers[end]).filter((other) => other !== machine.number) : servers;
      noteCut(machine, needed, down, line);
    });
  }
}

// A leader may step down without a message that shows it. So it counts as a leader only while it makes a leader's calls.
const SILENCE = 1;  // seconds
const isOfLeader = (method) => method.startsWith("Raft.") && !/^Raft\.(RequestVote|PreVote)\b/.test(method);

// The stretches of lines in which the machine has made no such call for so long, by its own clock: [from, to].
function findSilences(run, machine, calls) {
  const { lines } = run, look = (state) => `${state.role} ${state.term} ${state.up} ${state.paused}`;
  const changes = machine.states.filter((state, k, all) => k && look(state) !== look(all[k - 1])).map((state) => Math.max(0, state.line));
  return [...calls, ...changes].sort((a, b) => a - b).flatMap((line, k, all) => {
    const to = k + 1 < all.length ? all[k + 1] : lines.length;
    let from = line;
    const end = machineTime(machine, lines[line].time) + SILENCE;
    while (from < to && machineTime(machine, lines[from].time) < end) ++from;
    return from < Math.min(to, lines.length - 1) ? [[from, to]] : [];  // a full recording has a gap before its last line
  });
}

function endSilentReigns(run) {
  const calls = run.machines.map(() => []);
  for (const { from, method, sent } of run.messages.values()) if (isOfLeader(method) && calls[from]) calls[from].push(sent);
  for (const machine of run.machines.filter((it) => it.peers && it.peers.count > 1)) {
    for (const [from, to] of findSilences(run, machine, calls[machine.number])) {
      const { states } = machine, first = lastBefore(states, from), last = lastBefore(states, to), resumed = { ...states[last], line: to };
      if (states[first].role !== "leader" || !states[first].up || states[first].paused) continue;
      const silent = [{ ...states[first], line: from }, ...states.slice(first + 1, last + 1)].map((state) => ({ ...state, role: "silent" }));
      machine.states = [...states.slice(0, first + 1), ...silent.filter((state) => state.line < to), ...to < run.lines.length ? [resumed] : [], ...states.slice(last + 1)];
    }
  }
}

// The lanes leave out routine messages. But a heartbeat of the story is not routine, and each message has two ends.
function drawToldMessages({ lines, told, marks, story }) {
  for (const line of [...story, ...told.map((it) => it.line), ...marks]) {
    if (!lines[line].message) continue;
    const { sent, arrived, answered, replied } = lines[line].message;
    for (const end of line >= answered ? [answered, replied] : [sent, arrived]) {
      if (end === undefined) continue;
      lines[end].isHot = true;
      story.add(end);
    }
  }
}

// A request with the words of the last one between the same machines is routine, unless something comes of it.
function coolRepeats({ lines, messages, story }) {
  const last = new Map();
  for (const { from, to, words, yes, sent, arrived, answered, replied } of messages.values()) {
    const own = [sent, arrived, answered, replied].filter((i) => i !== undefined), isRepeat = words && last.get(`${from} ${to}`) === words;
    last.set(`${from} ${to}`, words);
    if (isRepeat && yes !== false && !own.some((i) => lines[i].changes || story.has(i))) for (const i of own) lines[i].isHot = false;
  }
}

const ABOUT_HISTORY = ["linearizability", "illegal"];  // verdicts

// The line at which the page opens. A wrong answer is often found long after it was given.
function findOffence({ lines, marks, fail, operations, suspects, culprit, about }) {
  if (fail < 0) return fail;
  if (marks.length) return lines[marks.at(-1)].time < lines[fail].time ? marks.at(-1) : fail;
  const blamed = suspects.length ? suspects : ABOUT_HISTORY.includes(about.verdict) ? [culprit] : [];
  const returns = operations.filter((it) => it.index >= 0 && blamed.includes(it.index)).map((it) => it.returned);
  return returns.length ? Math.min(fail, Math.max(...returns)) : fail;
}
