"use strict";
// Reads the recording of a run. recording.h explains its rows.
//
// A line of the log is {time, machine, topic, text, isHot}. `text` is a number, as all long texts are:
// textOf() has the words. A line may also have
//   message   the message that leaves or arrives there
//   changes   what it changed: {machine, kind, number, term}

const WHOLE = 50;  // so many changes of a log lie between two complete copies of it

class Machine {
  constructor(number) {
    Object.assign(this, { number, group: "", peers: null, client: null, isCalled: false });
    this.states = [{ line: -1, up: false, paused: false, role: "follower", term: 0, vote: -1, commit: 0, applied: 0, snapshot: 0 }];
    this.logs = [];  // changes: {line, keep, entries, whole}
    this.saves = [{ line: -1, text: "", size: 0 }];
    this.snapshotSavedAt = -1;  // the line of the last save that has changed the snapshot
    this.fibers = [{ line: -1, list: [] }];
    this.adopted = [];
    this.cuts = [];  // stretches in which servers cannot be reached: {from, to, missing, reached, isAlone, isDeaf}
    this.operations = [];
    this.clock = [];  // in a scenario, from each time on: {time, shows, runs}
  }
  get state() { return this.states.at(-1); }
}

class Reader {
  constructor(about) {
    this.run = {
      about, lines: [], machines: [], messages: new Map(), operations: [], bands: [],
      marks: [], order: [], witness: [], suspects: [], culprit: -1, story: new Set(), told: [], texts: [],
      otherRows: [],
    };
    this.facts = new FactReader();
    this.knowsDisks = false;  // an exercise and a live cluster have no rows about disks and fibers
    this.unsavedSnapshots = new Map();  // by machine: the change that its next new snapshot on disk confirms
    this.links = [];  // changes: {line, from, to, on, the peers of both ends}
  }
  get at() { return this.run.lines.length - 1; }
  get lineNow() { return this.run.lines.at(-1); }
  machine(number) {
    const all = this.run.machines;
    while (all.length <= number) all.push(new Machine(all.length));
    return all[number];
  }
  note(machine, values) {
    const last = machine.state;
    if (last.line === this.at) Object.assign(last, values); else machine.states.push({ ...last, ...values, line: this.at });
  }

  // A page that builds on this one, such as that of ./lab play, has rows of its own.
  keepForOthers(kind, values) { this.run.otherRows.push({ kind, values, line: this.at }); }

  // ---- The run and its machines. ----

  line(nanos, machine, topic, text) { this.run.lines.push({ time: nanos / 1e9, machine, topic, text, isHot: false, message: undefined, changes: undefined }); }
  group(name, first, count) {
    for (let i = first; i < first + count; ++i) Object.assign(this.machine(i), { group: name, peers: { first, count } });
  }
  client(machine, number) { this.machine(machine).client = number; }
  band(name, on) {
    const { bands } = this.run;
    if (on) bands.push({ name, from: this.at, to: Infinity }); else bands.find((it) => it.name === name && it.to === Infinity).to = this.at;
  }
  clock(number, nanos, shows, runs) { this.machine(number).clock.push({ time: nanos / 1e9, shows: shows / 1e9, runs }); }
  situation() { /* for ./lab practice and ./lab interview */ }
  saved(number, text, size, isNewSnapshot = size > 0) {
    const machine = this.machine(number), unsaved = this.unsavedSnapshots.get(machine);
    this.knowsDisks = true;
    machine.saves.push({ line: this.at, text, size });
    if (!isNewSnapshot) return;
    machine.snapshotSavedAt = this.at;
    if (!unsaved) return;
    this.change(number, "snapshot", unsaved.value, unsaved.term);
    this.lineNow.isHot = true;
  }
  fibers(number, list) {
    this.knowsDisks = true;
    this.machine(number).fibers.push({ line: this.at, list });
  }
  link(from, to, on) { this.links.push({ line: this.at, from, to, on, peers: [from, to].map((number) => this.machine(number).peers) }); }
  state(number, role, term, vote, commit) {
    const machine = this.machine(number);
    this.note(machine, { role, term, vote, commit: Math.max(commit, machine.state.applied) });
  }
  log(number, keep, unknown, entries) {
    const machine = this.machine(number), list = Array(unknown).fill({ term: 0, text: -1, lost: 0 });
    for (const [term, text, lost] of entries) list.push({ term, text, lost });
    const isWhole = machine.logs.length % WHOLE === 0;
    machine.logs.push({ line: this.at, keep, entries: list, whole: isWhole ? [...logAt(machine, this.at).slice(0, keep), ...list] : null });
  }
  empty(number) {
    this.note(this.machine(number), { role: "follower", term: 0, vote: -1, commit: 0, applied: 0, snapshot: 0 });
    this.log(number, 0, 0, []);
    this.facts.endAll(number, this.at);
  }
  adopted(number, config, shards) { this.machine(number).adopted.push({ line: this.at, config, shards }); }
  // The judge reports a snapshot when the service offers one, and when the server answers InstallSnapshot. Unfinished
  // code ignores both, so the snapshot exists only once the server has saved it.
  hasSavedSnapshot(machine) {
    const { message } = this.lineNow, since = message?.answered === this.at ? message.arrived : this.at;
    return !this.knowsDisks || machine.snapshotSavedAt >= since;
  }
  change(number, kind, value, term) {
    const machine = this.machine(number);
    if (kind === "snapshot" && !this.hasSavedSnapshot(machine)) {
      if (value > (this.unsavedSnapshots.get(machine)?.value ?? machine.state.snapshot)) this.unsavedSnapshots.set(machine, { value, term });
      return;
    }
    if (kind === "snapshot" || kind === "power") this.unsavedSnapshots.delete(machine);
    (this.lineNow.changes ??= []).push({ machine, kind, number: value, term });
    if (kind === "power") this.note(machine, value ? { up: true, paused: false, role: "follower", commit: 0, applied: 0 } : { up: false });
    if (kind === "power" && !value) this.facts.endAll(number, this.at, "bars");
    if (kind === "pause") this.note(machine, { paused: Boolean(value) });
    if (kind === "snapshot") this.note(machine, { snapshot: value });
    if (kind === "applied") this.note(machine, { applied: value, commit: Math.max(value, machine.state.commit) });
  }

  table(...values) { this.facts.addTable(...values); }
  fact(...values) { this.facts.set(...values); }

  // ---- Messages. ----

  // The end of the last line.
  endOf(length) { return { text: this.lineNow.text, length }; }
  moved(id, part, values = {}) {
    const message = this.run.messages.get(id);
    if (message) Object.assign(message, values, { [part]: this.at });
    this.lineNow.message = message;
  }
  sent(id, from, to, method, place, length) {
    this.run.messages.set(id, { id, from, to, method, place, args: this.endOf(length), kind: "other", term: 0, count: 0, entries: [] });
    this.moved(id, "sent");
    if (this.run.machines[to]) this.run.machines[to].isCalled = true;
  }
  copy(id, of) {
    const original = this.run.messages.get(of);
    if (original) this.run.messages.set(id, { ...original, id, arrived: undefined, answered: undefined, replied: undefined, lost: undefined });
  }
  arrived(id) { this.moved(id, "arrived"); }
  answered(id, length) { this.moved(id, "answered", { reply: this.endOf(length) }); }
  replied(id) { this.moved(id, "replied"); }
  lost(id, why) { this.moved(id, "lost", { why }); }
  request(id, kind, term, count, entries) { Object.assign(this.run.messages.get(id), { kind, term, count, entries }); }
  words(id, round, text) {
    const message = this.run.messages.get(id);
    Object.assign(message, message.answered === undefined ? { round, words: text } : { replyWords: text });
  }
  reply(id, replyTerm, yes) { Object.assign(this.run.messages.get(id), { replyTerm, yes }); }

  // ---- The clients of a service. ----

  operation(number, text, index) {
    const operation = { machine: number, text, index, began: this.at, returned: Infinity, result: "" };
    this.machine(number).operations.push(operation);
    this.run.operations.push(operation);
  }
  returned(number, result) { Object.assign(this.machine(number).operations.at(-1), { returned: this.at, result }); }
  operands(number, key, value) {
    const operation = this.machine(number).operations.at(-1);
    Object.assign(operation, { key, value: value || operation.value });
  }
  order(list) { this.run.order = list; }
  break(culprit, witness) {
    const { run } = this;
    run.witness = [...new Set([...run.witness, ...witness])];
    if (culprit >= 0) run.culprit = culprit; else run.suspects.push(...witness);
  }

  // ---- The end. ----

  hot(list) { for (const line of list) this.run.lines[line].isHot = true; }
  story(lines, told) { Object.assign(this.run, { story: new Set(lines), told: told.map(([line, sentence]) => ({ line, sentence })) }); }
  variables(json, whyMissing) { this.run.variables = { json, whyMissing, realLogs: [], wrongWrite: null }; }
  real_log(...values) { this.run.variables.realLogs.push(values); }
  wrong_write(machine, nanos, lineBefore, sentence, place) {
    this.run.variables.wrongWrite = { machine, time: nanos / 1e9, lineBefore, sentence, place };
  }
  marks(list) { this.run.marks = list; }
}

// Reads the rows of page.h. Of a long run, a hundred thousand rows at once would cost much more than parts of them.
function readRun(text) {
  const PART = 200_000, end = text.indexOf("\n"), reader = new Reader(JSON.parse(text.slice(0, end)));
  for (let from = end + 2, to; from < text.length; from = to + 1) {
    to = text.indexOf("\n", from + PART);
    if (to < 0) to = text.length;
    for (const [kind, ...values] of JSON.parse(`[${text.slice(from, to - 1)}]`)) {
      if (kind in reader) reader[kind](...values); else reader.keepForOthers(kind, values);
    }
  }
  const { run } = reader;
  run.fail = run.lines.findLastIndex((line) => line.topic === "FAIL");
  run.offence = findOffence(run);
  const keys = run.operations.filter((it) => run.witness.includes(it.index)).map((it) => it.key);
  run.keys = new Set(keys.includes(undefined) ? [] : keys);  // operations on other keys are dimmed
  run.tables = reader.facts.finish();
  findCuts(run, reader.links);
  endSilentReigns(run);
  tellWrongWrite(run);
  drawToldMessages(run);
  coolRepeats(run);
  run.isScenario = run.otherRows.some(({ kind }) => kind === "step");
  run.isShort = (run.lines.at(-1)?.time ?? 0) < 0.001;  // a history with times in nanoseconds
  return run;
}

// The words of a text, if the page has read them yet.
const textOf = (number) => run.texts[number] ?? "";
const endOf = ({ text, length }) => textOf(text).slice(Math.max(0, textOf(text).length - length));

// The last of `list` that begins at this line or before. REQUIRES: sorted by line, or by the other key.
function lastBefore(list, line, key = "line") {
  let low = 0, high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (list[middle][key] <= line) low = middle + 1; else high = middle;
  }
  return low - 1;
}
// A scenario stops the clocks of the machines (tests/play/clocks.h). Only their timers depend on this time.
function machineTime({ clock }, time) {
  const last = clock[lastBefore(clock, time, "time")];
  return !last ? time : last.shows + (last.runs ? time - last.time : 0);
}
const stateAt = (machine, line) => machine.states[Math.max(0, lastBefore(machine.states, line))];
function logAt(machine, line) {
  const last = lastBefore(machine.logs, line);
  if (last < 0) return [];
  let first = last;
  while (!machine.logs[first].whole) --first;
  const log = machine.logs[first].whole.slice();
  for (let i = first + 1; i <= last; ++i) {
    log.length = machine.logs[i].keep;
    log.push(...machine.logs[i].entries);
  }
  return log;
}

// ---- Names and times. ----

const nodeName = (number) => number < 0 ? "the test" : run.machines[number].client === null ? `n${number}` : `client ${run.machines[number].client}`;
const plural = (count, one, many) => count === 1 ? one : `${count} ${many}`;
const timeOf = (i) => {
  const { time } = run.lines[Math.max(0, i)];
  return run.isShort ? String(Math.round(time * 1e9)) : time.toFixed(3);
};
const unit = () => run.isShort ? "ns" : "s";
// The sentence that the story has for a line, or the words that the lab has for its message.
function sentenceOf(i) {
  const { message, text, changes } = run.lines[i], sentence = run.told.find((it) => it.line === i)?.sentence ?? textOf(text);
  if (!message?.words || changes && !run.marks.includes(i) || i === message.lost) return sentence;
  const isReply = i === message.answered || i === message.replied, words = isReply ? message.replyWords && `${message.replyWords} (to: ${message.words})` : message.words;
  const [sender, receiver] = (isReply ? [message.to, message.from] : [message.from, message.to]).map(nodeName);
  return !words ? sentence : i === message.sent || i === message.answered ? `${sender} to ${receiver}: ${words}` : `${receiver} hears from ${sender}: ${words}`;
}
