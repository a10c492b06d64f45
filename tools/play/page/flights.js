// The messages that are on their way at a line of the recording.
//
// A flight is a request or its reply: {key, message, isReply, from, to, left, arrived}. The last two are lines. A
// flight that waits for the player also has `isHeld`, and its `name` in a step.

/* global run, script, LONGEST_WAY */
/* exported flightsAt, findWaves */

const MOST_WAVES = 8;  // in the motion of one step

function flightOf(message, isReply) {
  const { id, from, to, sent, arrived, answered, replied } = message;
  const way = isReply ? { from: to, to: from, left: answered, arrived: replied } : { from, to, left: sent, arrived };
  return { key: `${id}${isReply ? "r" : ""}`, message, isReply, ...way };
}

function waitingAfter(step) {
  const recorded = (script.waiting[step] || []).filter(({ id }) => run.messages.has(id));
  return recorded.map(({ id, isReply, isHeld, name }) =>
    ({ ...flightOf(run.messages.get(id), isReply), isHeld, name }));
}

// Between two steps, the engine says what waits. At all other lines, the recording shows it.
function flightsAt(line) {
  const step = script.stepAt(line);
  if (line === script.ends[step] && script.waiting[step]) return waitingAfter(step);
  const keysAfter = (number) => new Set(waitingAfter(number).map(({ key }) => key));
  const before = keysAfter(step - 1);
  const after = script.waiting[step] ? keysAfter(step) : before;  // the step that stops the run has no list
  const isOnWay = ({ key, message, left, arrived }) => {
    if (left === undefined || left > line) return false;
    if (left < script.begins[step] && !before.has(key)) return false;
    if (arrived !== undefined) return line < arrived;
    if (message.lost <= line) return false;
    // The recording has a loss only when the caller gives up, which may be seconds later.
    return after.has(key) || run.lines[line].time - run.lines[left].time < LONGEST_WAY;
  };
  const all = [...run.messages.values()].flatMap((message) => [flightOf(message, false), flightOf(message, true)]);
  return all.filter((flight) => run.machines[flight.to] && isOnWay(flight));
}

// Divides the lines after `from` into waves, and returns the last line of each. No message both leaves and arrives
// in one wave, so the viewer sees each on its way. Of a long stretch, only some waves stay.
function findWaves(from, to) {
  const ends = [];
  let begin = from;
  for (let line = from + 1; line <= to; ++line) {
    const { message } = run.lines[line];
    if (!message) continue;
    const { left, arrived } = flightOf(message, line === message.replied);
    if (line !== arrived || left <= begin) continue;
    begin = line - 1;
    ends.push(begin);
  }
  const stride = Math.ceil(ends.length / MOST_WAVES);
  return [...ends.filter((_, k) => k % stride === 0), to];
}
