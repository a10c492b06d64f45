// The words of the page: the caption, the list of steps, and the details of the step, the failure or the selection.

/* global run, ui, $, Machine, escapeHtml, plural, timeOf, sentenceOf, reveal, machineHtml, messageHtml */
/* global textOf, nodeName, titleOf, script, setup, game, OWN_PHASE, awaitsVariables */
/* global linkSources, newsOf, newsBetween, heartbeatHint, lineBeforeStep, lineOfWrongWrite */
/* exported showCaption, showSteps, showInspector, notify, showProblem */

const MOST_NEWS = 60, LONG_HEADLINE = 120;
// The endings that break no rule of the protocol.
const STOPS = {
  misfit: {
    badge: "does not fit",
    advice: "Try another step. If this one should work, your code is unfinished or wrong: ./lab test says more.",
  },
  unexpected: { badge: "not as expected", advice: "No rule is violated, but the scenario does not pass." },
  impossible: { badge: "cannot happen", advice: "This design rules out the bad case, so the scenario ends here." },
  unreadable: { badge: "cannot be read", advice: "Correct the line in your editor, or with Edit." },
};

// Names such as n0, and paths, keep their case.
const asSentence = (text) => text.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase());

// An element that stays keeps the keyboard's focus, and its open parts.
const shownHtml = new WeakMap();
function setHtml(element, html) {
  if (shownHtml.get(element) !== html) element.innerHTML = html;
  shownHtml.set(element, html);
}

function notify(words, look = "") { Object.assign($("notice"), { textContent: asSentence(words), className: look }); }

// Covers the run, which is that of older code. Null shows the run again.
function showProblem(problem) {
  $("problem").hidden = !problem;
  if (!problem) return;
  $("problem").querySelector("h1").textContent = asSentence(problem.message);
  $("problem").querySelector("pre").textContent = problem.detail;
  notify("Your steps are kept.");
}

// ---- The caption. ----

const endingLook = () => script.ending.kind === "broken" ? "broken" : "stopped";
const isAtEnding = () => script.hasStopped && ui.cursor >= (script.isScenario ? run.lines.length - 1 : run.offence);

function endingCaption() {
  const { kind, reason, fileLine } = script.ending, { verdict, headline } = run.about;
  if (kind === "broken") {
    const subline = headline.rule ? `The rule: ${headline.rule}` : headline.more;
    return { badge: verdict, headline: asSentence(headline.event), subline };
  }
  const where = script.lastBegun ? `Step ${script.lastBegun}` : `Line ${fileLine}`;
  return { badge: STOPS[kind].badge, headline: `${where}: ${reason}`, subline: STOPS[kind].advice };
}

function stepCaption() {
  const { current, plan, ends, waiting, title, isScenario, hasStopped } = script;
  const isPassedTest = !isScenario && run.about.verdict === "pass";
  const badge = hasStopped ? "no rule violated yet" : isPassedTest ? "the test passes" : "no rule violated";
  if (!isScenario || ui.cursor !== ends[current]) {
    const where = current ? `Inside step ${current}: ${plan[current - 1].text}` : `At ${timeOf(ui.cursor)} s`;
    return { badge, headline: asSentence(eventSentence(ui.cursor)), subline: where };
  }
  const count = (waiting[current] || []).length;
  const traffic = count ? `${plural(count, "One message waits", "messages wait")}.`
    : `No message waits. ${heartbeatHint(ui.cursor)}`;
  if (!plan.length) return { badge, headline: "Time and messages are paused until you act.", subline: traffic };
  if (!current) {
    const preview = hasStopped ? ` The run stops in step ${script.lastBegun}: press End to go there.` : "";
    return { badge, headline: title || "The start", subline: `Press ↓ or Next for the first step.${preview}` };
  }
  const { text, phase } = plan[current - 1], step = `Step ${current}: ${text}`;
  const warnings = script.warnings.filter((it) => it.step === current).map(({ sentence }) => `Warning: ${sentence}`);
  if (warnings.length) return { badge, headline: step, subline: warnings.join(" ") };
  const hasGoneOn = /^stop\s/i.test(text);  // a step that stops the run has the caption of its ending
  if (hasGoneOn) return { badge, headline: step, subline: "The condition is not met, so the scenario continues." };
  if (!phase || phase === OWN_PHASE) return { badge, headline: step, subline: traffic };
  return { badge, headline: phase, subline: step };
}

function showCaption() {
  const { badge, headline, subline } = isAtEnding() ? endingCaption() : stepCaption();
  Object.assign($("outcome"), { textContent: badge, className: isAtEnding() ? endingLook() : "" });
  Object.assign($("headline"), { textContent: headline, className: headline.length > LONG_HEADLINE ? "long" : "" });
  $("subline").textContent = subline;
  const { title, seed } = script.isScenario || !setup.run ? script : { title: setup.run.test, seed: setup.run.seed };
  document.title = $("title").textContent = `${title || "./lab play"}${seed ? `, seed ${seed}` : ""}`;
}

// ---- The list. ----

const listRowHtml = (line, look, number, words) =>
  `<div class="${look}" data-goto="${line}"><i>${number}</i><span>${escapeHtml(words)}</span></div>`;

function planHtml() {
  const { plan, ends, current, lastBegun, hasStopped } = script;
  return [{ text: "the start", phase: "" }, ...plan].map(({ text, phase }, step, all) => {
    const looks = {
      at: step === current, later: step > current, unreached: step > lastBegun,
      [endingLook()]: hasStopped && step === lastBegun,
    };
    const heading = phase && phase !== all[step - 1].phase ? `<h3>${escapeHtml(phase)}</h3>` : "";
    return heading + listRowHtml(ends[step], Object.keys(looks).filter((it) => looks[it]).join(" "), step || "", text);
  }).join("");
}

// The run of a test has no steps, so its story takes their place.
const storyLines = () =>
  [...new Set([...ui.list, run.fail < 0 ? run.lines.length - 1 : run.offence])].sort((a, b) => a - b);

const isRed = (line) => run.marks.includes(line) || line === run.offence;

function storyHtml() {
  const lines = storyLines(), current = lines.findLast((line) => line <= ui.cursor);
  return lines.map((line) => {
    const words = line === run.fail ? run.about.ending : eventSentence(line);
    return listRowHtml(line, `${line === current ? "at" : ""} ${isRed(line) ? "broken" : ""}`, timeOf(line), words);
  }).join("");
}

function showSteps() {
  const options = game.branches.map(({ name }, k) => `<option>Branch ${k + 1}: ${escapeHtml(name)}</option>`);
  setHtml($("branches"), options.join(""));
  Object.assign($("branches"), { selectedIndex: game.index, hidden: options.length < 2 });
  setHtml($("steps"), script.isScenario ? planHtml() : storyHtml());
  reveal($("steps"));
}

// ---- The details. ----

// The last line before the present step, or before the present part of a test's story.
function previousStop() {
  if (script.current > 0) return script.ends[script.current - 1];
  return script.isScenario ? ui.cursor : Math.max(-1, ...storyLines().filter((line) => line < ui.cursor));
}

// The machine's variables are marked if they have changed after this line. A red event of a test, such as a reply,
// only shows a write that has come before it.
function markedSince(machine) {
  if (script.isScenario || !isRed(ui.cursor)) return previousStop();
  const written = lineOfWrongWrite(run);
  const hasWrongWrite = written >= 0 && run.variables.wrongWrite.machine === machine.number;
  return Math.min(previousStop(), lineBeforeStep(machine, ui.cursor), hasWrongWrite ? written - 1 : Infinity);
}

function eventSentence(line) {
  const { machine, message, text } = run.lines[line];
  if (sentenceOf(line) !== textOf(text)) return sentenceOf(line);  // the story tells it
  if (newsOf(line)) return newsOf(line);
  if (!message) return `${nodeName(machine)}: ${textOf(text)}`;
  const fate = line === message.lost ? "Lost" : [message.sent, message.answered].includes(line) ? "Sent" : "Arrived";
  return `${fate}: ${titleOf(message, line >= message.answered)}`;
}

function newsHtml() {
  const news = newsBetween(previousStop(), ui.cursor);
  const rows = news.slice(-MOST_NEWS).map(({ line, words }) =>
    `<p class="news" data-line="${line}">${escapeHtml(words)}</p>`);
  const heading = news.length > MOST_NEWS ? "At the end of this step" : "In this step";
  return `<h2>${heading}</h2>${rows.join("") || '<p class="soft">The messages show no change.</p>'}`;
}

// The page must lead to the same lines as the terminal, so it shows the terminal's story.
function reportHtml() {
  const { headline, seen } = run.about;
  const whole = `<details><summary>The whole report</summary><pre>${escapeHtml(game.report)}</pre></details>`;
  const facts = [headline.more, ...seen].filter(Boolean).map((text) => `<p>${escapeHtml(text)}</p>`).join("");
  let story = run.terminalStory ? `<pre id="story">${escapeHtml(run.terminalStory)}</pre>` : facts;
  if (awaitsVariables()) story = '<p class="stale">Recording your variables…</p>';
  return (story && `<h2>What happened</h2>${story}`) + (game.report ? whole : "");
}

function showInspector() {
  const { selected } = ui, hasReport = isAtEnding() && script.ending.kind === "broken";
  let html = hasReport ? reportHtml() : newsHtml();
  if (selected instanceof Machine) html = machineHtml(selected, markedSince(selected));
  else if (selected) html = messageHtml(selected);
  document.body.classList.toggle("inspecting", Boolean(selected) || hasReport);
  // The old text stays meanwhile, dimmed, so that the panel keeps its scroll position.
  const isStale = selected instanceof Machine && awaitsVariables();
  $("detail").classList.toggle("stale", isStale);
  if (isStale) return;
  setHtml($("detail"), html);
  if (setup.isLive) linkSources($("detail"));
}
