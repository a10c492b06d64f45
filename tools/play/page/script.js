// The steps of a run, from the rows that the engine of tests/play/ adds to its recording.

/* global run, ui */
/* exported Script, script, takeScript, stepName */

// Steps count from 1. Step 0 is the start: all that happens before the first step.
class Script {
  constructor({ otherRows, lines, fail }) {
    const rowsOf = (wanted) => otherRows.filter(({ kind }) => kind === wanted);
    const valuesOf = (kind, absent) => rowsOf(kind).map(({ values }) => values)[0] || absent;
    const [title, plan, seed] = valuesOf("plan", ["", [], ""]);
    const [kind, , fileLine, reason] = valuesOf("ending", [fail < 0 ? "pass" : "broken"]);
    this.isScenario = rowsOf("syntax").length > 0;  // otherwise it is the run of a test
    this.title = title;
    this.seed = seed;
    this.syntax = valuesOf("syntax", [[]])[0].map(([, usage, help]) => ({ usage, help }));
    this.plan = plan.map(([fileLine, text, phase]) => ({ fileLine, text, phase }));
    this.ending = { kind, fileLine, reason };
    this.warnings = rowsOf("warning").map(({ values: [step, sentence] }) => ({ step, sentence }));
    this.begins = [0, ...rowsOf("step").map(({ line }) => line)];
    this.ends = [...this.begins.slice(1), lines.length].map((line) => line - 1);
    // After each completed step.
    this.waiting = rowsOf("waiting").map(({ values: [, list] }) =>
      list.map(([id, isReply, isHeld, name]) => ({ id, isReply, isHeld, name })));
  }

  get lastBegun() { return this.begins.length - 1; }
  stepAt(line) { return this.begins.findLastIndex((begin) => begin <= line); }
  get current() { return this.stepAt(ui.cursor); }
  get hasStopped() { return this.ending.kind !== "pass"; }
  get isLastStepMisfit() {
    return this.ending.kind === "misfit" && this.lastBegun > 0 && this.lastBegun === this.plan.length;
  }
  // A new step follows this one. Nothing can follow the step that has stopped the run.
  get base() { return Math.max(0, Math.min(this.current, this.lastBegun - (this.hasStopped ? 1 : 0))); }
  // Each lab has its own steps and conditions.
  knows(word) { return this.syntax.some(({ usage }) => usage.split(" ")[0] === word); }
}

let script;  // of the global `run`
function takeScript() {
  script = new Script(run);
  for (const line of script.ends) run.lines[line].endsPlayedStep = true;  // for report/viewer/variables.js
}

// The name of a machine in a step.
function stepName(machine) {
  const servers = run.machines.filter((it) => it.peers).length;
  return machine.peers || !servers ? `n${machine.number}` : `c${machine.number - servers}`;
}
