// Where each line stands on the time axis. The scale of the story gives room to events and folds quiet
// time. Of a failed run it also folds what did not lead to the failure. The scale of the clock gives each
// second the same room.

const ROOM = {  // in pixels, by what a line changed
  leads: 26, stands: 26, term: 12, vote: 14, took: 22, dropped: 22, commit: 8, applied: 18, snapshot: 22, power: 26, pause: 22, operation: 14, returned: 56, adopted: 20,
  role: 26, race: 26,
};
const MARK_ROOM = 30, FAIL_ROOM = 46, MESSAGE_ROOM = 9, ROUTINE_ROOM = 6;
const QUIET = 0.0015;  // seconds without an event that counts

function roomOf(line) {
  if (line.topic === "FAIL") return FAIL_ROOM;
  const changes = (line.changes ?? []).map((it) => ROOM[it.kind]);
  return Math.max(0, ...changes, line.message ? MESSAGE_ROOM : 0, line.topic === "TEST" ? 16 : 0);
}

function measure({ fold, routine, clock, lanes }) {
  const { lines, marks, about } = run, places = new Float64Array(lines.length), marked = new Set([...marks, about.likely]);
  const shown = new Set([-1, ...lanes.map((machine) => machine.number)]);
  const isShown = ({ machine, message, changes }) => shown.has(machine) && (changes || !message || shown.has(message.from) && shown.has(message.to));
  const begins = new Map();  // where the room of each line that counts begins
  let x = 0, before = 0;
  lines.forEach((line, i) => {
    const isHot = line.isHot && isShown(line), counts = isHot || routine, told = !fold || run.story.has(i);
    const quiet = counts ? line.time - before : 0;
    const pause = quiet > QUIET ? Math.min(70, 9 * Math.log2(1 + quiet * 250)) : 0;
    const room = isHot || fold && told ? roomOf(line) : routine ? ROUTINE_ROOM : 0.1;
    x += told ? pause : pause * 0.03;
    if (counts) { before = line.time; begins.set(i, x); }
    x += told ? room + (marked.has(i) ? MARK_ROOM : 0) : Math.min(room, 8) * 0.04;
    places[i] = x;
  });
  // What happens just before a line that counts, such as a save, does not stand behind the quiet time.
  for (let i = lines.length - 1, next = -1; i >= 0; --i) {
    if (begins.has(i)) next = i; else if (next >= 0 && lines[next].time - lines[i].time < QUIET) places[i] = begins.get(next);
  }
  if (clock) {
    const end = lines.at(-1).time || 1;
    lines.forEach((line, i) => { places[i] = (line.time / end) * x + i / lines.length; });
  }
  return places;
}

// The first line at this place or after it. REQUIRES: `places` is sorted.
function firstFrom(places, place) {
  let low = 0, high = places.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (places[middle] < place) low = middle + 1; else high = middle;
  }
  return Math.min(low, places.length - 1);
}
