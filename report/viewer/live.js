// A cluster that still runs: the page asks for its last seconds again and again, and its buttons act on the
// servers.

// The query of the page's address has the token, which each request needs.
const ask = (path, body) => fetch(path + location.search, { method: body ? "POST" : "GET", body });

// True while the newest event is chosen. Whoever looks at another one wants the picture to stand still.
const isFollowing = () => ui.cursor >= run.lines.length - 1 && !ui.selected;

async function follow() {
  const asked = performance.now();
  try {
    const data = await (await ask("/run")).text();
    if (isFollowing()) showNewest(data);
  } catch {
    $("verdict").textContent = "ended";
    return;
  }
  setTimeout(follow, Math.max(300, 4 * (performance.now() - asked)));
}

function showNewest(data) {
  const chosen = ui.lanes.length === run.machines.length ? [] : ui.lanes.map((machine) => machine.number);
  const [rows, texts] = data.split("\n\n");
  takeRun(rows);
  takeTexts(texts);
  if (chosen.length) ui.lanes = chosen.map((number) => run.machines[number]);
  ui.places = measure(ui);
  showEnd();
  showHead(); drawAll();
  $("detail").scrollTop = $("detail").scrollHeight;
}
function showEnd() {
  ui.selected = null;
  ui.cursor = run.lines.length - 1;
  ui.x = Infinity;
  clampView();
}

// What one can do to a server.
function actionsHtml(machine) {
  if (!run.about.is_live) return "";
  const { number, peers, cuts, state } = machine, missing = cuts.at(-1)?.to === Infinity ? cuts.at(-1).missing : [];
  const button = (action, words, isOn = false) => `<button data-do="${action}" class="${isOn ? "on" : ""}">${words}</button>`;
  const links = Array.from({ length: peers.count }, (_, i) => peers.first + i).filter((other) => other !== number);
  return `<div class="actions">${state.up ? button(`kill ${number}`, "kill") : button(`restart ${number}`, "restart")}
    ${state.up ? button(`${state.paused ? "continue" : "pause"} ${number}`, "pause", state.paused) : ""}
    ${links.map((other) => button(`${missing.includes(other) ? "mend" : "cut"} ${number} ${other}`, `cut n${other}`, missing.includes(other))).join("")}</div>`;
}
// The buttons are drawn anew all the time, so a click would often end on another element than it began on.
$("states").addEventListener("pointerdown", (event) => {
  const action = event.target.closest("[data-do]")?.dataset.do;
  if (action) ask("/", action);
});
