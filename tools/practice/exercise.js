// Turns the viewer's page into an exercise. It follows the viewer's scripts, and replaces the head and both lower panels.
// exercises.py explains the fields of an exercise. An event is [line of the picture, time, machine, words].

/* global $, escapeHtml, run, ui, goTo, refresh, reveal, findFlags, measure, clampView, room, makeRoom, KEYS */
/* global stage, exercises, current, exercise */
/* global showHead: writable, showLog: writable, showDetail: writable, showFailure: writable */
/* exported showHead, showLog, showDetail, showFailure */

const NO_RULE = "none";
const { events } = exercise;
const attempt = { event: -1, rule: "", answer: null };
const eventAt = (line) => events.findIndex(([at]) => at === line);

function eventHtml([, time, machine, words], number) {
  const heading = number === exercise.begin && number > 0 ? "<h2>The events above violate no rule. Judge the events from here on.</h2>" : "";
  return `${heading}<div class="event ${number < exercise.begin ? "early" : ""}" data-event="${number}"><span>${number + 1}</span>
    <span>${escapeHtml(time)}</span><b>${escapeHtml(machine)}</b><span>${escapeHtml(words)}</span></div>`;
}

function questionHtml() {
  const choiceHtml = ([id, sentence]) => `<label><input type="radio" name="rule" value="${escapeHtml(id)}">
    <span>${escapeHtml(sentence)} <small>${id === NO_RULE ? "" : escapeHtml(id)}</small></span></label>`;
  return `<form><h2 id="chosen"></h2>${[...exercise.choices, [NO_RULE, "No rule is violated."]].map(choiceHtml).join("")}
    <button id="check" disabled>Check my answer</button></form>`;
}

function judgement() {
  const { event, rule, answer } = attempt, first = `event ${answer.moment + 1}`;
  if (!answer.rule) return rule === NO_RULE ? [true, "Right: no rule is violated."] : [false, "Not right: no rule is violated."];
  const isRule = rule === answer.rule, isEvent = rule !== NO_RULE && answer.accepted.includes(event);
  if (isRule && isEvent) return [true, `Right: ${first} violates this rule.`];
  if (isEvent) return [false, "You have found the event, but it violates a different rule."];
  return [false, isRule ? `You have found the rule, but it is first violated by ${first}.` : `Not right: ${first} violates a rule.`];
}

function answerHtml() {
  const { answer } = attempt, [isRight, words] = judgement();
  const paragraph = (name, text) => text ? `<p>${name && `<b>${name}:</b> `}${escapeHtml(text.replace(/[\w)]$/, "$&."))}</p>` : "";
  const rule = exercise.choices.find(([id]) => id === answer.rule);
  const link = /^https:/.test(answer.address) ? ` <a href="${escapeHtml(answer.address)}">Read the report.</a>` : "";
  const story = answer.story.map(([number, sentence]) => `<li data-event="${number}"><time>event ${number + 1}</time><span>${escapeHtml(sentence)}</span></li>`);
  const next = current < exercises.length ? `<a id="next" href="#${current + 1}">Next exercise</a>` : "";
  return `<div id="onward"><button id="again">Try again</button>${next}</div><h2 id="result" class="${isRight ? "right" : "wrong"}">${words}</h2>
    ${rule ? paragraph(rule[0], rule[1]) : ""}${paragraph("What happened", answer.what)}
    ${paragraph(rule ? "" : `Near event ${answer.moment + 1}`, (answer.more || "").replace(/^./, (c) => c.toUpperCase()))}
    ${paragraph("", answer.remark)}${paragraph("The mistake in the code", answer.mistake)}
    ${answer.project ? `<p><b>${escapeHtml(answer.project)} had this bug.</b>${link}</p>` : ""}
    ${story.length ? `<h2>The story</h2><ol>${story.join("")}</ol>` : ""}
    <p><small>This is a run of the test ${escapeHtml(answer.test)}.</small></p>`;
}

function showAnswer() {
  const answer = attempt.answer = JSON.parse(atob(exercise.answer)), lineOf = (number) => events[number][0];
  for (const number of answer.accepted) $("events").querySelector(`[data-event="${number}"]`).classList.add("mark");
  for (const number of answer.rule ? answer.evidence : [answer.moment]) $("events").querySelector(`[data-event="${number}"]`).classList.add("evidence");
  if (answer.rule) {  // the viewer's flags
    Object.assign(run, { fail: lineOf(answer.moment), offence: lineOf(answer.moment), marks: [...answer.evidence.slice(-2), answer.moment].map(lineOf) });
    run.told = answer.story.map(([number, sentence]) => ({ line: lineOf(number), sentence }));
    run.flags = findFlags();
    ui.places = measure(ui);
    makeRoom();
  }
  $("question").innerHTML = answerHtml();
  $("question").scrollTop = 0;
  $("again").addEventListener("click", () => location.reload());  // the answer has also changed the lanes
  goTo(lineOf(answer.moment));
}

showHead = () => {
  document.title = `Practice ${stage}, exercise ${current}`;
  $("verdict").hidden = $("filter").hidden = document.querySelector('[data-key="c"]').hidden = true;
  $("test").textContent = `Practice ${stage}`;
  $("seed").innerHTML = exercises.map((_, i) => `<a href="#${i + 1}" ${i + 1 === current ? 'aria-current="page"' : ""}>${i + 1}</a>`).join("");
  $("event").textContent = "Which event is the first to violate a rule?";
  const machines = exercise.only_clients ? "The list has the operations of all clients." : exercise.servers > 1 ? `There are ${exercise.servers} servers.` : "";
  $("rule").textContent = `Click this event, and choose the rule. Some runs violate no rule. ${machines} ${exercise.note}`;
  if (exercise.only_clients) ui.lanes = run.machines.filter((machine) => machine.client !== null);
  ui.list = events.map(([line]) => line);
};

// The run opens at the first event to judge.
showFailure = () => {
  ui.cursor = events[exercise.begin][0];
  ui.zoom = Math.max(0.7, Math.min(2, room() / (ui.places[ui.places.length - 1] - ui.places[ui.cursor] + 90)));
  ui.x = ui.places[ui.cursor] - 20;
  clampView();
};

let listedCursor = -1;
showLog = () => {
  if (listedCursor === ui.cursor) return;
  const number = eventAt(ui.cursor), isFirst = listedCursor < 0;
  listedCursor = ui.cursor;
  for (const row of $("events").querySelectorAll(".event")) row.classList.toggle("at", !isFirst && Number(row.dataset.event) === number);
  if (isFirst) $("events").scrollTop = exercise.begin && $("events").querySelector("h2").offsetTop - 50; else reveal($("events"));
  if (!isFirst && !attempt.answer) attempt.event = number;
};

showDetail = () => {
  if (attempt.answer) return;
  $("chosen").textContent = attempt.event < 0 ? "Click an event. Which rule does it violate?" : `Which rule does event ${attempt.event + 1} violate?`;
  $("check").disabled = !attempt.rule || attempt.rule !== NO_RULE && attempt.event < 0;
};

document.querySelector("footer").innerHTML = `<section id="events" aria-label="The events">${events.map(eventHtml).join("")}</section>
  <aside id="question" aria-live="polite">${questionHtml()}</aside>`;
document.querySelector("footer").addEventListener("click", ({ target }) => {
  const row = target.closest("[data-event]");
  if (!row) return;
  const line = events[row.dataset.event][0];
  listedCursor = Infinity;  // a click chooses the event, even if the cursor is there already
  ui.selected = run.lines[line].message || null;
  goTo(line);
});
$("question").addEventListener("change", ({ target }) => { attempt.rule = target.value; refresh(); });
$("question").addEventListener("keydown", (event) => event.stopPropagation());
$("question").addEventListener("submit", (event) => { event.preventDefault(); showAnswer(); });
for (const key of ["c", "/"]) delete KEYS[key];
