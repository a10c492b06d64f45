// Lets the cluster run by itself, slowly enough to watch. This is one step `run`, whose time grows with each beat. So
// the page always shows a whole scenario, and the student can stop, act or save at any moment.

/* global run, ui, $, script, stage, game, inTurn, addStep, fetchRun, showRun, linesThrough */
/* exported slowRun */

const BEAT_MILLIS = 100;  // of virtual time
const SHORTEST_BEAT = 600;  // real milliseconds
const LONGEST_STEP_MILLIS = 60000;  // as docs/scenarios.md states

const slowRun = {
  current: null,  // {step, millis} while the cluster runs; `step` is the number of the growing step

  showButton() {
    $("slow").classList.toggle("main", Boolean(this.current));
    $("slow").firstChild.textContent = this.current ? "Stop running " : "Keep running, slowly ";
  },

  stop() {
    this.current = null;
    this.showButton();
  },

  async toggle() {
    if (this.current) return this.stop();
    const current = this.current = { step: -1, millis: 0 };
    this.showButton();
    const pause = (millis) => new Promise((resolve) => { setTimeout(resolve, millis); });
    while (this.current === current) {
      await Promise.all([pause(SHORTEST_BEAT), inTurn(() => this.current === current && this.beat(current))]);
      while (stage.motion) await pause(50);
    }
  },

  async beat(current) {
    try {
      const isAtGrowingStep = current.step === script.plan.length && current.step === script.base;
      if (current.step >= 0 && !isAtGrowingStep) return this.stop();  // the student has gone back
      if (isAtGrowingStep && current.millis < LONGEST_STEP_MILLIS) await this.lengthen(current);
      else await this.begin(current);
      if (script.hasStopped) this.stop();
    } catch (error) {
      this.stop();
      throw error;
    }
  },

  async begin(current) {
    await addStep(`run ${BEAT_MILLIS}ms`);
    Object.assign(current, { step: script.plan.length, millis: BEAT_MILLIS });
  },

  async lengthen(current) {
    const { step } = current, millis = current.millis + BEAT_MILLIS, shownUntil = run.lines[ui.cursor].time;
    const text = [...linesThrough(step).slice(0, -1), `run ${millis}ms`, ""].join("\n");
    const fetched = await fetchRun(text);
    Object.assign(current, { millis });
    Object.assign(game.branch, { text });
    showRun(fetched, step);
    stage.move(run.lines.findLastIndex(({ time }) => time <= shownUntil), ui.cursor);
  },
};
