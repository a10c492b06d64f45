// What the servers have done, in words.

/* global run, plural, sentenceOf, stateAt, logAt, script, stepName, commandOf, serversOf */
/* exported newsOf, newsBetween, heartbeatHint */

// By the kinds of changes in report/viewer/recording.h. deedsOf() tells the commits.
const NEWS = {
  leads: (state) => `leads term ${state.term}`,
  stands: (state) => `stands for election in term ${state.term}`,
  term: (state) => `follows in term ${state.term}`,
  vote: (state) => `votes for n${state.vote}`,
  took: (_, index) => `takes entries through ${index}`,
  dropped: (_, index) => `loses its entries after ${index}`,
  applied: (_, index) => `applies ${index}`,
  snapshot: (_, index) => `has a snapshot through ${index}`,
  power: (_, isOn) => isOn ? "starts" : "crashes",
  pause: (_, isOn) => isOn ? "pauses" : "resumes",
  operation: () => "begins an operation",
  returned: () => "has its result",
};

// Names the entries that the machine's log has lost at this line, or returns "".
function overwrittenAt(machine, line) {
  const MOST_NAMED = 4;
  const after = logAt(machine, line);
  const isGone = ({ term }, k) => term > 0 && (k >= after.length || after[k].term !== term);
  const gone = logAt(machine, line - 1).flatMap((entry, k) => isGone(entry, k) ? [{ entry, index: k + 1 }] : []);
  if (!gone.length) return "";
  const indices = gone.length === 1 ? `index ${gone[0].index}` : `indices ${gone[0].index} to ${gone.at(-1).index}`;
  const commands = gone.map(({ entry }) => commandOf(entry));
  const hasNames = gone.length <= MOST_NAMED && commands.every(Boolean);
  return `${hasNames ? commands.join(", ") : plural(gone.length, "its entry", "entries")} at ${indices}`;
}

// The last index that the machine applies from this line on, before a message can have told it more.
function endOfApplying(machine, first) {
  let line = first;
  const isInput = ({ message, machine: number }, at) =>
    number === machine.number && message && [message.arrived, message.replied].includes(at);
  while (line + 1 < run.lines.length && !run.lines[line].endsPlayedStep && !isInput(run.lines[line + 1], line + 1)) {
    if (!stateAt(machine, line + 1).up) break;
    ++line;
  }
  return stateAt(machine, line).applied;
}

// The judge learns of a commit from a message, which often leaves after the server has applied the entry. So a commit
// is told at its first sign. `commits` has the index that is told so far, by the number of the machine.
function deedsOf({ machine, kind, number }, line, commits) {
  const deeds = [];
  if (kind === "power") commits[machine.number] = 0;
  const showsCommit = kind === "commit" || kind === "applied" && machine.logs.length > 0 && machine.state.term > 0;
  if (showsCommit && number > commits[machine.number]) {
    commits[machine.number] = kind === "commit" ? number : Math.max(number, endOfApplying(machine, line));
    deeds.push(`commits through ${commits[machine.number]}`);
  }
  if (NEWS[kind]) deeds.push(NEWS[kind](stateAt(machine, line), number));
  const overwritten = kind === "took" && overwrittenAt(machine, line);
  return overwritten ? [`${deeds[0]}, which overwrites ${overwritten}`] : deeds;
}

const commitsAt = (line) => run.machines.map((machine) => stateAt(machine, line).commit);

// What the line has changed, or "".
function newsOf(line, commits = commitsAt(line - 1)) {
  const { changes = [], message = {} } = run.lines[line];
  const deeds = changes.flatMap((change) => deedsOf(change, line, commits));
  if (deeds.length) return `${stepName(changes[0].machine)} ${deeds.join(", and ")}`;
  if (line !== message.answered) return "";
  if (message.words) return sentenceOf(line);  // in the lab's own words
  return message.yes === false ? `n${message.to} refuses ${message.method} of n${message.from}` : "";
}

// The news after the line `since` and through `until`, as {line, words}.
function newsBetween(since, until) {
  // A reply shows what its request has caused, and a follower may apply an entry before that reply leaves.
  const momentOf = (line) => {
    const { message, changes } = run.lines[line];
    return changes && message && message.kind === "append" && line === message.answered ? message.arrived : line;
  };
  const lines = Array.from({ length: Math.max(0, until - since) }, (_, k) => since + 1 + k);
  const commits = commitsAt(since);
  return lines.sort((a, b) => momentOf(a) - momentOf(b))
    .map((line) => ({ line, words: newsOf(line, commits) })).filter(({ words }) => words);
}

// Followers learn of a commit only from a later AppendEntries, which no stopped clock sends. Returns "" if none waits
// for one.
function heartbeatHint(line) {
  const running = serversOf().map((server) => ({ server, ...stateAt(server, line) }))
    .filter(({ up, paused }) => up && !paused);
  const leader = running.filter(({ role }) => role === "leader").sort((a, b) => b.term - a.term)[0];
  if (!leader || !script.knows("heartbeat")) return "";
  const cut = leader.server.cuts.find(({ from, to }) => from <= line && line < to) || { missing: [] };
  const behind = running.filter(({ server, term, commit }) =>
    term === leader.term && commit < leader.commit && !cut.missing.includes(server.number));
  if (!behind.length) return "";
  const names = behind.map(({ server }) => stepName(server)).join(" and "), name = stepName(leader.server);
  return `Only a heartbeat tells ${names} that index ${leader.commit} is committed: ` +
    `click ${name}, Heartbeat, and Settle.`;
}
