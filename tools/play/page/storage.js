// Keeps the branches and the view in the browser, for a reload and for other tabs.
//
// All tabs share localStorage. So each branch has a key of its own, and a tab writes only the branches that it has
// changed. If two tabs continue the same branch, both versions stay.

/* global ui, Machine, setup, game, notify */
/* exported remember, recall */

const STORAGE_PREFIX = "raftlab-play-";
const SESSION_PREFIX = `${STORAGE_PREFIX}2/${setup.session}/`;
const BRANCH_PREFIX = `${SESSION_PREFIX}branch/`, VIEW_KEY = `${SESSION_PREFIX}view`;

const lastStored = new WeakMap();  // by branch: {key, json}, as this tab has last read or written it

// Keys sort in the order in which they were made.
let lastKeyTime = 0;
function newBranchKey() {
  lastKeyTime = Math.max(lastKeyTime + 1, Date.now());
  return `${BRANCH_PREFIX}${lastKeyTime}-${Math.random()}`;
}

function storeBranch(branch) {
  const json = JSON.stringify(branch), last = lastStored.get(branch);
  if (last && last.json === json) return;
  const isOurs = last && localStorage.getItem(last.key) === last.json;
  const key = isOurs ? last.key : newBranchKey();
  localStorage.setItem(key, json);
  lastStored.set(branch, { key, json });
}

function remember() {
  if (game.report === null) return;
  const selected = ui.selected instanceof Machine ? ui.selected.number : -1;
  try {
    game.branches.forEach(storeBranch);
    const { key } = lastStored.get(game.branch);
    const view = JSON.stringify({ key, sources: game.sources, cursor: ui.cursor, selected, theme: ui.theme });
    sessionStorage.setItem(VIEW_KEY, view);  // for a reload of this tab
    localStorage.setItem(VIEW_KEY, view);  // for a new tab
  } catch {
    notify("This browser stores nothing, so save your steps before a reload.", "bad");
  }
}

// Returns {branches, index, view}, or null if nothing is stored.
function recall() {
  try {
    const keys = Object.keys(localStorage).filter((key) => key.startsWith(STORAGE_PREFIX)).sort();
    // This address now belongs to another command, so no page can ask for them again.
    for (const key of keys.filter((it) => !it.startsWith(SESSION_PREFIX))) localStorage.removeItem(key);
    const view = JSON.parse(sessionStorage.getItem(VIEW_KEY) || localStorage.getItem(VIEW_KEY));
    const stored = readBranches(keys.filter((key) => key.startsWith(BRANCH_PREFIX)), view.key);
    return stored.branches.length ? { ...stored, view } : null;
  } catch {
    return null;
  }
}

// Two tabs may have added the same branch, such as that of a save in the editor. It is listed once.
function readBranches(keys, shownKey) {
  const branches = [];
  let index = 0;
  for (const key of keys) {
    const json = localStorage.getItem(key), branch = JSON.parse(json);
    let place = branches.findIndex(({ text, draft }) => text === branch.text && draft === branch.draft);
    if (place < 0) {
      place = branches.push(branch) - 1;
      lastStored.set(branch, { key, json });
    }
    if (key === shownKey) index = place;
  }
  return { branches, index };
}
