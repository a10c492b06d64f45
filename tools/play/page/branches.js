// The scenarios of this page, and their runs. The page owns their texts, and the server runs a whole text each time.

/* global run, ui, $, Machine, unpack, readRun, useRun, takeTexts, measure, makeRoom, clampView, goTo */
/* global Script, script, takeScript, stage, notify, showProblem, dress, flightsAt, slowRun, showInspector */
/* global remember, recall, showLibrary, showSteps */
/* exported setup, game, resume, addStep, takeOver, switchBranch, inTurn, saveBranch, awaitsVariables */

// All changes of `game` go through inTurn(), so none can come between an await and the next line.
/* eslint require-atomic-updates: off */

// From tools/play/document.py: {isLive}. A recording also has the link `back`. A live page also has `session`,
// `stage`, the `name` of its file, and the `run` of a test or null.
const setup = JSON.parse($("setup").textContent);

const WATCH_PAUSE = 700;  // milliseconds
const WORK_NANOS = 100000;  // a machine's lines bear times a little after the event that made it work
const OWN_PHASE = "Your own steps.";
const WITHOUT_SERVER = "You can still step through this run, and copy its text from Edit.";

const game = {
  branches: [],  // {name, text, draft}; the run of a test has the text null, and a draft is an unfinished edit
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
  const { data, report, story } = await request("run", { text, variables });
  const [rows, texts] = await Promise.all(data.split(" ").map(unpack));
  return { recording: readRun(rows), texts, report, story };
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
  remember();  // a hidden tab draws nothing
  setTimeout(() => loadVariablesIfIdle(recording), IDLE_PAUSE);
}

// ---- Variables. They cost more than the run itself, so they follow it. ----

const IDLE_PAUSE = 400;  // milliseconds
const MOST_LINES_UNASKED = 5000;  // the variables of a longer run would delay the next step

const isLoadingVariables = new WeakMap();  // by run

async function loadVariables(shown) {
  if (shown !== run) return;  // the next step has come first
  try {
    const { recording, report, story } = await fetchRun(game.branch.text, true);
    // They are listed by the lines of their run. After a save in the editor, that may be another run.
    if (shown === run && recording.lines.length === shown.lines.length) {
      Object.assign(shown, { variables: recording.variables, terminalStory: story, told: recording.told });
      ui.list = recording.told.map((it) => it.line);  // the variables add events to the story
      if (!script.isScenario) showSteps();
      game.report = report;
    }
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
  const { base, plan, isLastStepMisfit } = script;
  const replacesMisfit = isLastStepMisfit && base === plan.length - 1;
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

// A last step that did not fit has not happened, so the test leaves it out.
async function saveBranch(name, replace) {
  const { plan, isLastStepMisfit } = script;
  const played = isLastStepMisfit ? [...linesThrough(plan.length - 1), ""].join("\n") : game.branch.text;
  const { path, command, text, addsSeed } = await request("save", { name, text: played, replace });
  const saved = `Saved as ${path}${isLastStepMisfit ? ", without the step that did not fit" : ""}.`;
  try {
    game.sources = await fetchSources();  // this save is no change in the editor
    const fetched = await fetchRun(text);
    Object.assign(game.branch, { name, text });
    showRun(fetched, script.current);
  } catch (error) {
    if (error.detail) showProblem(error);  // the file is saved, even if the code does not compile
  }
  const seed = addsSeed ? ` It keeps seed ${script.seed}, because another seed may end differently.` : "";
  const failure = hasFailed() ? " It fails, as it does here." : "";
  notify(`${saved}${seed}${failure} Run it:\n${command}`);
}

// ---- Reloads, and saves in the editor. ----

const hasFailed = () => !["pass", "impossible"].includes(script.ending.kind);
const areKnown = (sources) => JSON.stringify(sources) === JSON.stringify(game.sources);

async function fetchSources() {
  const { library, ...sources } = await request("sources");
  showLibrary(library);
  return sources;
}

async function takeSources() {
  const sources = await fetchSources();  // an earlier turn may have saved the file
  if (areKnown(sources)) return;
  const hasNewText = sources.file !== null && sources.file !== game.sources.file;
  // Whoever looks at a failure wants to see how far the new code comes.
  const isAtEnd = script.lastBegun > 0 ? script.current === script.lastBegun : script.hasStopped;
  const step = isAtEnd ? Infinity : script.current;
  game.sources = sources;
  if (hasNewText) addBranch(`${setup.name}, from your editor`, sources.file);
  notify("Building your code…");
  showRun(await fetchRun(game.branch.text), step);
  notify(`${hasNewText ? "The file has changed." : "Your code has changed."} ${outcomeOfRerun()}`);
}

function outcomeOfRerun() {
  if (script.isScenario) return hasFailed() ? "The steps fail." : "The steps pass.";
  if (hasFailed()) return "The test fails.";
  if (run.about.verdict !== "pass") return "The test is skipped with this seed.";
  return `The test passes with this seed. Try the others:\n./lab test ${run.about.test}`;
}

async function watchSources() {
  try {
    if (!areKnown(await fetchSources())) await inTurn(takeSources);
  } catch (error) {
    notify(error.message, "bad");
  }
  setTimeout(watchSources, WATCH_PAUSE);
}

// Opens what the command line has named, or what the page showed before a reload.
async function resume() {
  const sources = await fetchSources(), stored = recall();
  if (stored) {
    Object.assign(game, { branches: stored.branches, index: stored.index, sources: stored.view.sources });
  } else {
    game.sources = sources;
    if (setup.run) addBranch(setup.run.test, null);
    else addBranch(setup.name || "a new cluster", sources.file || newScenario());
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
