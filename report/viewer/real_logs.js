// What the judge has read from the real variables of a Raft: its logs, and the first write that went wrong.
// tests/oracles/diagnosis/wrong_write.h and inspector.h explain the rows.

/* global run, hasVariables, lineOfChange, lastBefore, logAt, stateAt */
/* exported logDifferences, lineOfWrongWrite, tellWrongWrite, wrongWriteTexts */

// Returns {base, runs}, or null if the real log is unknown.
function realLogAt(server, line) {
  if (!hasVariables()) return null;
  const { variables } = run;
  variables.logsByServer = variables.logsByServer || run.machines.map(({ number }) =>
    variables.realLogs.filter(([machine]) => machine === number).map(([, nanos, lineBefore, base, runs]) =>
      ({ line: lineOfChange(number, nanos / 1e9, lineBefore), base, runs })));
  const logs = variables.logsByServer[server.number], last = logs[lastBefore(logs, line)];
  return last && last.base >= 0 ? last : null;
}

// The real term at each index where the inferred log has another one. The term 0 stands for "no entry".
function logDifferences(server, line) {
  const differences = new Map(), real = realLogAt(server, line), state = stateAt(server, line);
  if (!real || !state.up) return differences;
  const inferred = logAt(server, line), terms = real.runs.flatMap(([term, count]) => Array(count).fill(term));
  const last = Math.max(inferred.length, real.base + terms.length);
  for (let index = Math.max(real.base, state.snapshot) + 1; index <= last; ++index) {
    const term = terms[index - real.base - 1] || 0, entry = inferred[index - 1];
    const isUnknown = entry && !entry.term && term > 0;  // no message has shown it
    if (!isUnknown && term !== (entry ? entry.term : 0)) differences.set(index, term);
  }
  return differences;
}

// Returns -1 if the run has no such write. The run need not be the page's yet.
function lineOfWrongWrite({ variables, fail, lines }) {
  const write = fail >= 0 && variables && variables.wrongWrite;
  return write ? lineOfChange(write.machine, write.time, write.lineBefore, lines) : -1;
}

// The header names this write and its cause. So both join the story, even if the cause is a routine heartbeat.
function tellWrongWrite(recording) {
  const line = lineOfWrongWrite(recording);
  if (line < 0) return;
  const { sent, arrived, answered, replied } = recording.lines[line].message || {};
  for (const i of [line, sent, arrived, answered, replied].filter((it) => it !== undefined)) {
    recording.story.add(i);
    recording.lines[i].isHot = true;
  }
}

// The sentence and the place, or nothing.
function wrongWriteTexts() {
  const write = hasVariables() && run.fail >= 0 && run.variables.wrongWrite;
  return write ? [`n${write.machine} at ${write.time.toFixed(3)} s: ${write.sentence}`, write.place] : [];
}
