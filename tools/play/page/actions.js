// The buttons that make steps. An action is {label, step, key}; a step that ends in a space is a draft to complete.

/* global run, ui, $, Machine, escapeHtml, stateAt, logAt, titleOf */
/* global script, stepName, waitingAfter, serversOf, commandOf, setHtml */
/* exported partners, showActions, actionOfKey, stepOfLabel */

// The numbers of the machines that take part in a goal. If there are none, the goal takes all that it reaches.
const partners = new Set();

const action = (label, step, key = "") => ({ label, step, key });
const namesOf = (machines) => machines.map(stepName).join(" ");
const chosenOf = (machines) => machines.filter((machine) => partners.has(machine.number));
// Leaves out the steps of other labs, and those that a condition has replaced by false.
const offered = (actions) => actions.filter((it) => it && script.knows(it.step.replace(/^expect /, "").split(" ")[0]));

const CLUSTER_ACTIONS = [
  action("Deliver all", "deliver all", "a"), action("Settle", "settle", "w"), action("Drop all", "drop all"),
  action("Run 100 ms", "run 100ms", "n"), action("Run 1 s", "run 1s"), action("Heal", "heal", "h"),
];

// A value that no earlier step has used: a, b, ..., z, a1, b1, ...
function freshValue() {
  const used = new Set(script.plan.slice(0, script.base).flatMap(({ text }) => text.split(/\s+/)));
  for (let k = 0; ; ++k) {
    const value = "abcdefghijklmnopqrstuvwxyz"[k % 26] + (Math.floor(k / 26) || "");
    if (!used.has(value)) return value;
  }
}

function serverActions(server, state) {
  const name = stepName(server), value = freshValue();
  const applied = logAt(server, ui.cursor).slice(0, state.applied).map(commandOf).findLast(Boolean);
  return [
    state.role === "leader" ? action("Heartbeat", `heartbeat ${name}`, "t") : action("Timeout", `timeout ${name}`, "t"),
    action(`Submit ${value}`, `submit ${name} ${value}`, "s"),
    action(`Propose ${value}`, `propose ${name} 1 ${value}`, "s"),
    action("Learn slot 1", "learn 1"),
    action("Crash", `crash ${name}`, "x"),
    state.paused ? action("Resume", `resume ${name}`, "p") : action("Pause", `pause ${name}`, "p"),
    action("Reconnect", `heal ${name}`),
    state.role === "leader" && action("Expect leader", `expect leader ${name}`),
    applied && action(`Expect ${applied} applied`, `expect applied ${applied} on ${name}`),
    action("Expect decided…", "expect decided 1 "),
  ];
}

function clientActions(client) {
  const name = stepName(client), value = freshValue();
  return [
    action(`Put ${value}`, `put ${name} k ${value}`, "s"), action(`Append ${value}`, `append ${name} k ${value}`),
    action("Get", `get ${name} k`, "g"), action("Finish", `finish ${name}`, "f"),
    action("Timeout", `timeout ${name}`, "t"), action("Reconnect", `heal ${name}`),
    action("Expect returned…", `expect returned ${name} `),
  ];
}

// These buttons show their steps, so that one sees what the choice of partners does.
function goalActions(machine) {
  const name = stepName(machine), servers = chosenOf(serversOf()), side = [machine, ...chosenOf(run.machines)];
  const plain = (step, key) => action(step, step, key);
  const goal = (verb, word, key) =>
    plain(`${verb} ${name}${servers.length ? ` ${word} ${namesOf(servers)}` : ""}`, key);
  const rest = run.machines.filter((other) => !side.includes(other));
  const cut = rest.length > 0 && plain(partners.size ? `cut ${namesOf(side)} | ${namesOf(rest)}` : `cut ${name}`, "c");
  if (!machine.peers) return [...serversOf().map((server) => plain(`serve ${name} at ${stepName(server)}`)), cut];
  return [goal("elect", "by", "e"), goal("replicate", "to", "r"), goal("prepare", "at", "e"), goal("accept", "at", "r"),
    cut];
}

function messageActions({ name, isHeld, isReply }) {
  return [
    action("Deliver", `deliver ${name}`, "g"), action("Drop", `drop ${name}`, "x"),
    isHeld ? action("Release", `release ${name}`, "p") : action("Hold", `hold ${name}`, "p"),
    !isReply && action("Duplicate", `duplicate ${name}`),
  ];
}

// The actions of the selected machine or message, in the state that a new step would find.
function selectedActions() {
  const { selected } = ui;
  if (!(selected instanceof Machine)) {
    const flight = waitingAfter(script.base).find(({ message }) => message === selected);
    return { name: flight ? flight.name : "", steps: flight ? offered(messageActions(flight)) : [], goals: [] };
  }
  const name = stepName(selected), state = stateAt(selected, script.ends[script.base]);
  if (!state.up) return { name, steps: [action("Restart", `restart ${name}`, "x")], goals: [] };
  const steps = selected.peers ? serverActions(selected, state) : clientActions(selected);
  return { name, steps: offered(steps), goals: offered(goalActions(selected)) };
}

function actionOfKey(key) {
  if (!script.isScenario) return undefined;
  const { steps, goals } = selectedActions();
  return [...steps, ...goals, ...CLUSTER_ACTIONS].find((it) => it.key === key);
}

// Typed words such as "crash" mean the button with this label. Any other words are a step themselves.
function stepOfLabel(words) {
  const steps = script.isScenario ? selectedActions().steps : [];
  const button = steps.find(({ label }) => label.toLowerCase() === words.toLowerCase());
  const keepsValues = button && words.split(" ").slice(1).every((word) => button.label.split(" ").includes(word));
  return keepsValues ? button.step : words;  // "submit A" is not the button "Submit a"
}

// ---- HTML. ----

function buttonHtml({ label, step, key }) {
  const { help = "" } = script.syntax.find(({ usage }) => usage.split(" ")[0] === step.split(" ")[0]) || {};
  return `<button data-step="${escapeHtml(step)}" title="${escapeHtml(`${step}\n${help}`)}"
    >${escapeHtml(label)} <kbd>${key.toUpperCase()}</kbd></button>`;
}

function goalsHtml(goals) {
  const toggles = run.machines.filter((machine) => machine !== ui.selected).map((machine) =>
    `<button data-partner="${machine.number}" aria-pressed="${partners.has(machine.number)}"
      >${stepName(machine)}</button>`);
  return `<div class="buttons"><b></b><span class="soft kind" title="A goal delivers all the messages needed to reach it."
    >to the end</span>${goals.map(buttonHtml).join("")}<span class="soft">only with</span>${toggles.join("")}</div>`;
}

function chosenHtml() {
  const hint = (words) => `<span class="soft">${escapeHtml(words)}</span>`;
  if (!script.isScenario) {
    return `${hint("Go to any moment. From there, you can drive the cluster in place of the test.")}
      <button class="main" data-takeover>Take over here</button>`;
  }
  if (!ui.selected) return hint("Click a server to act on it and to see its variables, or click a message.");
  const { name, steps, goals } = selectedActions();
  if (!name) return hint(`${titleOf(ui.selected, false)}: this message is not pending after step ${script.base}.`);
  const kind = goals.length ? '<span class="soft kind" title="Any messages it causes stay pending.">one event</span>' : "";
  return `<div class="buttons"><b>${escapeHtml(name)}</b>${kind}${steps.map(buttonHtml).join("")}</div>
    ${goals.length ? goalsHtml(goals) : ""}`;
}

function showActions() {
  setHtml($("chosen"), chosenHtml());
  setHtml($("everyone"), CLUSTER_ACTIONS.map(buttonHtml).join(""));
  $("everyone").hidden = $("slow").hidden = $("typing").hidden = !script.isScenario;
  $("edit").disabled = $("save").disabled = !script.isScenario;
}
