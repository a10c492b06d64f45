// The scenarios of this page, and their runs. The page owns their texts, and the server runs a whole text each time.

/* global run, ui, $, Machine, unpack, readRun, useRun, takeTexts, measure, makeRoom, clampView, goTo, refresh */
/* global Script, script, takeScript, stage, notify, showProblem, dress, flightsAt, slowRun, showInspector */
/* exported setup, game, remember, resume, addStep, takeOver, switchBranch, inTurn, saveBranch, awaitsVariables */

// All changes of `game` go through inTurn(), so none can come between an await and the next line.
/* eslint require-atomic-updates: off */

// From tools/play/document.py: {isLive}. A recording also has the link `back`. A live page also has `session`,
// `stage`, the `name` of its file, the `run` of a test or null, and a `library` of {name, text}.
const setup = JSON.parse($("setup").textContent);

const STORAGE_KEY = "raftlab-play-1", WATCH_PAUSE = 700;  // milliseconds
const WORK_NANOS = 100000;  // a machine's lines bear times a little after the event that made it work
const OWN_PHASE = "Your own steps.";
const WITHOUT_SERVER = "You can still step through this run, and copy its text from Edit.";

const game = {
  branches: [],  // {name, text}; the run of a test has the text null
  index: 0,
  sources: { code: "", file: null },  // as the server has last named them
  report: null,  // of the run on the page; null before the first one
  get branch() { return this.branches[this.index]; },
};

// ---- Requests to tools/play/server.py. ----

class Refusal extends Error {
  constructor(message, fields) { super(message); Object.assign(this, fields); }
}

async function request(route, body) {
  const options = body ? { method: "POST", body: JSON.stringify(body) } : {};
  const response = await fetch(route + location.search, options).catch(() => null);
  if (!response) throw new Refusal(`./lab play has ended, or its port is no longer forwarded. ${WITHOUT_SERVER}`);
  const kind = response.headers.get("Content-Type") || "";
  if (response.status === 403 && kind.startsWith("text/plain")) {
    throw new Refusal(`${await response.text()} ${WITHOUT_SERVER}`);
  }
  if (!kind.startsWith("application/json")) {
    throw new Refusal(`The program that forwards the port answers with status ${response.status}. ` +
                      `Is ./lab play still running? ${WITHOUT_SERVER}`);
  }
  const reply = await response.json();
  if (!response.ok) throw new Refusal(reply.problem, { detail: reply.detail, isTaken: response.status === 409 });
  return reply;
}

// Each step builds on the result of the one before it. So quick clicks wait for their turn, and none is lost.
let lastTurn = Promise.resolve();
function inTurn(work) {
  document.body.classList.add("busy");
  const turn = lastTurn = lastTurn.then(work).catch((error) => {
    if (error.detail) showProblem(error); else notify(error.message, "bad");
  }).then(() => { document.body.classList.toggle("busy", turn !== lastTurn); });
  return turn;
}

async function fetchRun(text, variables = false) {
  const { data, report } = await request("run", { text, variables });
  const [rows, texts] = await Promise.all(data.split(" ").map(unpack));
  return { recording: readRun(rows), texts, report };
}

// A typing error must not cost the run on the page.
async function fetchReadableRun(text) {
  const fetched = await fetchRun(text), { kind, reason, fileLine } = new Script(fetched.recording).ending;
  if (kind === "unreadable") throw new Refusal(reason, { fileLine });
  return fetched;
}

// Puts the cursor at the end of this step, or as near to it as the run has come.
function showStep(step) {
  takeScript();
  stage.stop();
  if (script.ending.kind !== "broken") run.flags = [];
  for (const { message } of flightsAt(run.lines.length - 1)) message.awaitsPlayer = script.isScenario;
  Object.assign(ui, { fold: false, zoom: 0.9, hover: null });
  ui.places = measure(ui);
  makeRoom();
  clampView();
  if (script.isScenario) goTo(script.ends[Math.min(step, script.lastBegun)]);
  else goTo(run.fail >= 0 ? run.offence : ui.list[0] || 0);
}

function showRun({ recording, texts, report }, step) {
  useRun(recording);
  takeTexts(texts);
  game.report = report;
  ui.selected = ui.selected instanceof Machine && run.machines[ui.selected.number] || null;
  showProblem(null);
  notify("");
  showStep(step);
  setTimeout(() => loadVariablesIfIdle(recording), IDLE_PAUSE);
}

// ---- Variables. They cost more than the run itself, so they follow it. ----

const IDLE_PAUSE = 400;  // milliseconds
const MOST_LINES_UNASKED = 5000;  // the variables of a longer run would delay the next step

const isLoadingVariables = new WeakMap();  // by run

async function loadVariables(shown) {
  if (shown !== run) return;  // the next step has come first
  try {
    const { recording } = await fetchRun(game.branch.text, true);
    // They are listed by the lines of their run. After a save in the editor, that may be another run.
    if (recording.lines.length === shown.lines.length) shown.variables = recording.variables;
  } catch (error) {
    notify(error.message, "bad");
  }
  isLoadingVariables.set(shown, false);
  // The ring stays, because a new one would lose a click that has just begun.
  if (!stage.motion) stage.drawGrid(ui.cursor);
  showInspector();
}

// The grid and the report use the variables, too.
function loadVariablesIfIdle(shown) {
  if (shown === run && !slowRun.current && shown.lines.length <= MOST_LINES_UNASKED) awaitsVariables();
}

// Asks for the variables of the run on the page, once. Returns whether they are still to come.
function awaitsVariables() {
  if (game.report === null) return false;
  if (!isLoadingVariables.has(run)) {
    const shown = run;
    isLoadingVariables.set(shown, true);
    lastTurn.then(() => loadVariables(shown));
  }
  return isLoadingVariables.get(run);
}

// ---- Branches. ----

const newScenario = (...lines) => ["play 1", `lab ${setup.stage}`, ...lines, ""].join("\n");

function addBranch(name, text) {
  const known = game.branches.findIndex((branch) => branch.text === text);
  game.index = known >= 0 ? known : game.branches.push({ name, text }) - 1;
}

async function openBranch(name, text, step, fetcher = fetchRun) {
  const fetched = await fetcher(text);
  addBranch(name, text);
  showRun(fetched, step);
}

async function switchBranch(index) {
  const fetched = await fetchRun(game.branches[index].text);
  game.index = index;
  showRun(fetched, Infinity);
}

// The lines of the branch through this step, with their comments.
function linesThrough(step) {
  const lines = game.branch.text.trimEnd().split("\n");
  if (step > 0) return lines.slice(0, script.plan[step - 1].fileLine);
  const header = script.plan.length ? lines.slice(0, script.plan[0].fileLine - 1) : lines;
  return header.filter((line) => !/^\s*say\b/i.test(line));
}

// A step in the past starts a branch, and the old future stays. Only a last step that did not fit is replaced.
async function addStep(step) {
  if (game.branch.text === null) await takeOver();
  const { base, plan, ending } = script;
  const replacesMisfit = ending.kind === "misfit" && base === plan.length - 1;
  // The author's sentence would be wrong for the new step.
  const leavesPhase = base > 0 && !["", OWN_PHASE].includes(plan[base - 1].phase);
  const text = [...linesThrough(base), ...leavesPhase ? [`say ${OWN_PHASE}`] : [], step, ""].join("\n");
  const fetched = await fetchReadableRun(text), startsBranch = base < plan.length && !replacesMisfit;
  if (startsBranch) addBranch(`from step ${base + 1}: ${step}`, text); else game.branch.text = text;
  showRun(fetched, base + 1);
  if (startsBranch) notify("This is a new branch. The menu above the steps has the old one.");
  stage.move(script.ends[Math.min(base, script.lastBegun)], ui.cursor);
}

// Continues the run of a test by hand, from the cursor on.
function takeOver() {
  const { test, seed, strategy, stop_at: stopAt } = setup.run;
  const nanosAt = (line) => Math.round(run.lines[line].time * 1e9);
  // All events of the chosen moment still happen, and the failure must not be one of them.
  const latest = nanosAt(run.fail >= 0 ? run.offence : run.lines.length - 1) - WORK_NANOS;
  const nanos = Math.max(0, Math.min(nanosAt(ui.cursor), latest));
  const options = `strategy ${strategy}${stopAt ? ` stop-at ${stopAt}` : ""}`;
  const text = newScenario(`from ${test} seed ${seed} at ${nanos}ns ${options}`);
  return openBranch(`taken over at ${(nanos / 1e9).toFixed(3)} s`, text, 0, fetchReadableRun);
}

async function saveBranch(name, replace) {
  const { path, command } = await request("save", { name, text: game.branch.text, replace });
  game.branch.name = name;
  notify(`Saved as ${path}. Run it:\n${command}`);
  refresh();
}

// ---- Reloads, and saves in the editor. ----

function remember() {
  if (game.report === null) return;
  const { branches, index, sources } = game, selected = ui.selected instanceof Machine ? ui.selected.number : -1;
  const view = { cursor: ui.cursor, selected, theme: ui.theme };
  try {
    localStorage.setItem(STORAGE_KEY, JSON.stringify({ session: setup.session, branches, index, sources, view }));
  } catch {
    notify("This browser stores nothing, so save your steps before a reload.", "bad");
  }
}

function recall() {
  try {
    const stored = JSON.parse(localStorage.getItem(STORAGE_KEY));
    return stored.session === setup.session ? stored : null;
  } catch {
    return null;  // nothing is stored
  }
}

async function takeSources(sources) {
  const hasNewText = sources.file !== null && sources.file !== game.sources.file;
  // Whoever looks at a failure wants to see how far the new code comes.
  const isAtEnd = script.lastBegun > 0 ? script.current === script.lastBegun : script.hasStopped;
  const step = isAtEnd ? Infinity : script.current;
  game.sources = sources;
  if (hasNewText) addBranch(`${setup.name}, from your editor`, sources.file);
  notify("Building your code…");
  showRun(await fetchRun(game.branch.text), step);
  notify(hasNewText ? "The file has changed and was rerun." : "The same steps have run on your new code.");
}

async function watchSources() {
  try {
    const sources = await request("sources");
    if (JSON.stringify(sources) !== JSON.stringify(game.sources)) await inTurn(() => takeSources(sources));
  } catch (error) {
    notify(error.message, "bad");
  }
  setTimeout(watchSources, WATCH_PAUSE);
}

// Opens what the command line has named, or what the page showed before a reload.
async function resume() {
  const stored = recall();
  if (stored) {
    Object.assign(game, { branches: stored.branches, index: stored.index, sources: stored.sources });
  } else {
    game.sources = await request("sources");
    if (setup.run) addBranch(setup.run.test, null);
    else addBranch(setup.name || "a new cluster", game.sources.file || newScenario());
  }
  setTimeout(watchSources, WATCH_PAUSE);
  showRun(await fetchRun(game.branch.text), 0);
  if (stored) restoreView(stored.view);
}

function restoreView({ cursor, selected, theme }) {
  Object.assign(ui, { selected: run.machines[selected] || null, theme });
  dress();
  goTo(cursor);
}
