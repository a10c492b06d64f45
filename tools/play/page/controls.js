// Keys, clicks and dialogs, and the beginning of the page.

/* global run, ui, $, KEYS, hooks, escapeHtml, goTo, refresh, stepBy */
/* global script, takeScript, stage, flightsAt, partners, showActions, actionOfKey */
/* global setup, game, inTurn, resume, remember, showStep, addStep, takeOver, openBranch, switchBranch, saveBranch */
/* global newScenario, fetchReadableRun, showCaption, showSteps, showInspector, storyLines, asSentence, setHtml */
/* global slowRun, bindSources, stepOfLabel, request */
/* exported showLibrary */

const AUTOPLAY_PAUSE = 2600;  // milliseconds for a step: its motion, and time to read

// ---- Moving through the run. ----

const stops = () => script.isScenario ? script.ends : storyLines();

function stepForward() {
  const from = ui.cursor, next = stops().find((line) => line > from);
  if (next === undefined) return;
  goTo(next);
  stage.move(from, next);
}

const stepBack = () => goTo(Math.max(Math.min(ui.cursor, stops()[0]), ...stops().filter((line) => line < ui.cursor)));

let autoplay = 0;
function stopAutoplay() {
  clearTimeout(autoplay);
  autoplay = 0;
  $("autoplay").textContent = "Play";
}
function continueAutoplay() {
  stepForward();
  if (ui.cursor >= stops().at(-1)) return stopAutoplay();
  autoplay = setTimeout(continueAutoplay, AUTOPLAY_PAUSE);
  $("autoplay").textContent = "Stop";
}
function toggleAutoplay() {
  if (autoplay) return stopAutoplay();
  if (ui.cursor >= stops().at(-1)) goTo(stops()[0]);
  continueAutoplay();
}

// ---- Selecting and acting. ----

function select(machineOrMessage) {
  ui.selected = machineOrMessage || null;
  partners.clear();
  stage.stop();
  refresh();
}

function selectNextMessage() {
  const messages = flightsAt(ui.cursor).map(({ message }) => message);
  select(messages[(messages.indexOf(ui.selected) + 1) % messages.length]);
}

async function act(step, isDraft = false) {
  stopAutoplay();
  slowRun.stop();
  if (isDraft || step.endsWith(" ")) {
    $("typed").value = step;
    return $("typed").focus();
  }
  await addStep(step);
  partners.clear();
  if (script.ending.kind === "broken") select(null);  // the report takes the place of the variables
}

// The step depends on the state, so it is chosen only when its turn has come.
const actByKey = (key, isDraft) => inTurn(() => {
  const chosen = setup.isLive && actionOfKey(key);
  return chosen && act(chosen.step, isDraft);
});

function bindKeys() {
  for (const key of "acefghnprstwx") KEYS[key] = (shift) => actByKey(key, shift);
  for (const key of "012345678") KEYS[key] = () => inTurn(() => select(run.machines[key]));
  Object.assign(KEYS, {
    ArrowDown: stepForward, PageDown: stepForward, ArrowUp: stepBack, PageUp: stepBack,
    ArrowRight: () => { const from = ui.cursor; stepBy(1); stage.move(from, ui.cursor); },
    Home: () => goTo(stops()[0]),
    End: () => goTo(stops().at(-1)),
    " ": toggleAutoplay,
    m: () => inTurn(selectNextMessage),
    k: () => { stopAutoplay(); if (setup.isLive && script.isScenario) slowRun.toggle(); },
    l: () => document.body.classList.toggle("laneless"),
    "/": () => $("typed").focus(),
    Escape: () => { ui.lanes = run.machines; select(null); },
  });
  // The viewer listens on the window, and must not take the letters that somebody types.
  document.addEventListener("keydown", (event) => {
    if (event.target.closest("form, select, dialog")) event.stopPropagation();
    if (event.key === "Escape") $("typed").blur();
  });
}

// By the data attribute of the clicked element.
const CLICKS = {
  node: (number) => select(run.machines[number]),
  flight: (key, event) => {
    select(stage.flights.find((flight) => flight.key === key).message);
    if (event.detail === 2) actByKey("g");  // no dblclick comes, because the first click has replaced the element
  },
  partner: (number) => {
    if (!partners.delete(+number)) partners.add(+number);
    refresh();
  },
  step: (step, event) => inTurn(() => act(step, event.shiftKey)),
  goto: (line) => goTo(+line),
  takeover: () => inTurn(takeOver),
  box: (key) => {
    ui.key = key === ui.key ? null : key;
    refresh();
  },
};

function onClick(event) {
  if (event.target === $("ring")) select(null);
  for (const [name, handle] of Object.entries(CLICKS)) {
    const element = event.target.closest(`[data-${name}]`);
    if (element) handle(element.dataset[name], event);
  }
}

// ---- Menus and dialogs. ----

let knowsSnapshots = false;  // the run of a test does not tell which steps its lab has

// `submit` takes the pressed button. If it fails, the dialog stays open with the reason.
function bindDialog(opener, dialog, prepare, submit) {
  const complaint = dialog.querySelector("[role=alert]");
  opener.addEventListener("click", () => {
    slowRun.stop();
    complaint.textContent = "";
    prepare();
    dialog.showModal();
  });
  dialog.addEventListener("submit", (event) => {
    if (event.submitter.formMethod === "dialog") return;
    event.preventDefault();
    inTurn(() => submit(event.submitter).then(() => dialog.close(), ({ message, fileLine, isTaken }) => {
      complaint.textContent = fileLine ? `Line ${fileLine}: ${message}` : asSentence(message);
      $("replace").hidden = !isTaken;
    }));
  });
}

// A menu gives the keyboard back, because the arrows move through the steps.
function bindMenu(menu, choose) {
  menu.addEventListener("change", () => {
    const index = menu.selectedIndex, option = menu.options[index];
    menu.blur();
    slowRun.stop();
    stopAutoplay();
    select(null);
    inTurn(() => choose(index, option));
  });
}

// `files` are the lab's scenarios, as {name, path}.
function showLibrary(files) {
  const fresh = (name, header) => `<option data-header="${header}">new: ${name}</option>`;
  const options = ["<option>Open…</option>", fresh("3 servers", ""), fresh("5 servers", "servers 5")];
  if (knowsSnapshots) options.push(fresh("with snapshots", "option snapshots"));
  for (const { name, path } of files) {
    options.push(`<option data-path="${escapeHtml(path)}">${escapeHtml(name)}</option>`);
  }
  setHtml($("library"), options.join(""));
}

// A file is read only now, because the page or an editor may have replaced it.
async function openFromLibrary(_, { textContent: name, dataset: { header, path } }) {
  $("library").selectedIndex = 0;
  const text = path ? (await request("scenario", { path })).text : newScenario(...header ? [header] : []);
  return openBranch(name, text, 0);
}

// An edit stays with its branch as a draft until it has run or is discarded. So Esc and a reload lose nothing.
function bindEditor() {
  const keepDraft = (branch, text) => {
    branch.draft = text === branch.text ? undefined : text;
    remember();
  };
  let edited;  // a save in the student's own editor may open another branch meanwhile
  bindDialog($("edit"), $("editor"), () => {
    edited = game.branch;
    $("draft").hidden = edited.draft === undefined;
    $("source").value = edited.draft === undefined ? edited.text : edited.draft;
  }, async () => {
    await openBranch("edited", $("source").value, Infinity, fetchReadableRun);
    keepDraft(edited, undefined);
  });
  $("source").addEventListener("input", () => keepDraft(edited, $("source").value));
  $("discard").addEventListener("click", () => keepDraft(edited, undefined));
}

function bindLiveControls() {
  bindMenu($("library"), openFromLibrary);
  bindSources();
  bindMenu($("branches"), switchBranch);
  bindEditor();
  const hideReplace = () => { $("replace").hidden = true; };
  bindDialog($("save"), $("saver"), hideReplace, (button) => saveBranch($("name").value, button === $("replace")));
  $("name").addEventListener("input", hideReplace);
  $("typing").addEventListener("submit", (event) => {
    event.preventDefault();
    const step = $("typed").value.trim();
    $("typed").value = "";
    if (!step) return;
    inTurn(() => act(stepOfLabel(step)).catch((error) => {
      $("typed").value = step;  // to be corrected
      throw error;
    }));
  });
}

// ---- The beginning. ----

hooks.drawPanels = () => {
  showCaption();
  showActions();
  showSteps();
  showInspector();
  stage.follow();
  remember();
};

hooks.begin = () => {
  takeScript();
  knowsSnapshots = script.knows("snapshot");
  document.body.classList.toggle("recorded", !setup.isLive);
  $("inspector").append($("detail"));
  $("help").replaceChildren($("closer"), $("keys").content, $("legend"));
  setHtml($("syntax"), script.syntax.map(({ usage, help }) =>
    `<dt><code>${escapeHtml(usage)}</code></dt><dd>${escapeHtml(help)}</dd>`).join(""));
  bindKeys();
  addEventListener("click", onClick);
  new ResizeObserver(() => goTo(ui.cursor)).observe($("lanes"));  // narrower lanes must still show the cursor
  showStep(0);
  if (setup.isLive) {
    bindLiveControls();
    inTurn(resume);
  } else {
    Object.assign($("back"), { href: setup.back, hidden: false });
  }
};
