// The panels beside the lanes: what each machine is at the cursor, the log around it, and the details of
// what is chosen.

const $ = (id) => document.getElementById(id);
const escapeHtml = (text) => String(text).replace(/[&<>"']/g, (c) => `&#${c.charCodeAt(0)};`);
const ROW = 21;  // height of a line of the log

const SILENT_HELP = "It was the leader, but has sent no heartbeat for a second. It may have stepped down.";

// Scrolls the panel to its row at the cursor. The page itself stays where it is.
function reveal(panel) {
  const row = panel.querySelector(".at")?.getBoundingClientRect(), { top, bottom } = panel.getBoundingClientRect();
  if (row) panel.scrollTop += Math.min(0, row.top - top - 8) || Math.max(0, row.bottom - bottom + 8);
}

// ---- The machines. ----

const isFlat = () => ui.laneHeight < 58;
const boxRoom = () => Math.floor((Math.min($("states").clientWidth, 460) - 80) / 26);

function roleHtml(state) {
  const colour = termColour(state.term), name = !state.up ? "power off" : state.paused ? "paused" : state.role;
  const look = !state.up ? "padding:0;color:var(--soft)" : state.role === "leader" ? `background:${colour};color:${theme.onColour}` : state.role === "candidate" ? `border-color:${colour};color:${colour}` : `color:${colour};padding:0`;
  return `<span class="role" style="${look}" ${name === "silent" ? `title="${SILENT_HELP}"` : ""}>${name}</span>`;
}

const hasLog = (machine) => !hasBoxes(machine) && machine.states.some((state) => state.term);

// The grid of each cluster, by the cluster's name: its columns, and its first server in view.
function chooseGrids() {
  const count = !isFlat() ? boxRoom() + 1 : run.about.is_live ? 4 : Math.max(3, boxRoom() - 4);
  const servers = ui.lanes.filter(hasLog), grids = new Map();
  for (const name of new Set(servers.map((server) => server.group))) {
    const members = servers.filter((server) => server.group === name);
    grids.set(name, { columns: chooseColumns(members, ui.cursor, count), first: members[0], isOnTop: grids.size === 0 });
  }
  return grids;
}

// The indices of the top cluster stand above the lanes. A flat panel has no room for those of another cluster.
function gridRowHtml(machine, { columns, first, isOnTop }) {
  if (isOnTop) return logHtml(machine, ui.cursor, columns);
  if (isFlat()) return `<span class="more">last index ${logAt(machine, ui.cursor).length}</span>`;
  return `<div>${machine === first ? indicesHtml(columns) : ""}${logHtml(machine, ui.cursor, columns)}</div>`;
}

function shardsText(machine) {
  const config = machine.adopted[lastBefore(machine.adopted, ui.cursor)], group = +machine.group.replace(/\D/g, "");
  return config ? `config ${config.config}: shards ${config.shards.flatMap((gid, shard) => gid === group ? [shard] : []).join(" ") || "none"}` : "";
}

function cutHtml(machine, state) {
  const cut = state.up && machine.cuts.findLast((it) => it.from <= ui.cursor && ui.cursor < it.to), name = cut && cutName(cut);
  if (!name) return "";
  return `<span class="cut" title="${name}">${cut.isAlone || cut.isDeaf ? name : `reaches ${cut.reached.map(nodeName).join(" ")}`}</span>`;
}

function serverHtml(machine, state, grid) {
  const log = logAt(machine, ui.cursor), shards = shardsText(machine), cut = cutHtml(machine, state);
  const vote = state.vote < 0 ? "no vote yet" : state.vote === machine.number ? "voted for itself" : `voted for ${nodeName(state.vote)}`;
  const note = log.some((entry) => entry.lost) ? '<small class="alarm">lost an applied entry</small>' : cut || `<small>${state.snapshot ? `snapshot ${state.snapshot}, ` : ""}${vote}</small>`;
  const head = `<p>${roleHtml(state)}<span>term ${state.term}</span>${note}</p>`;
  if (shards && isFlat() && !run.about.is_live) return `${head}<span class="more shards">${shards}</span>`;
  return `${head}${shards && ui.laneHeight >= 84 ? `<small>${shards}</small>` : ""}${gridRowHtml(machine, grid)}`;
}

// A server that its lab describes. `keys` has the key in focus for each table of boxes.
function boxedServerHtml(machine, state, keys) {
  const head = `${state.up && !state.paused ? "" : roleHtml({ ...state, ...PLAIN })}${factWordsHtml(machine)}${cutHtml(machine, state)}`;
  return `${head && `<p>${head}</p>`}${tablesOf("boxes").map((table, k) => boxesHtml(table, keys[k], machine, state.snapshot, boxRoom() - 2)).join("")}`;
}

function clientHtml(machine, state) {
  const operation = machine.operations.findLast((it) => it.began <= ui.cursor);
  const facts = `${state.up && !state.paused || machine.states.length === 1 ? "" : roleHtml({ ...state, ...PLAIN })}${cutHtml(machine, state)}${factWordsHtml(machine)}`;
  if (!operation) return `<p>${facts}<span class="soft">has asked for nothing yet</span></p>`;
  const isDone = operation.returned <= ui.cursor, place = run.order.indexOf(operation.index);
  const order = operation.index >= 0 && run.culprit === operation.index ? "no order of the operations explains this result" : operation.index >= 0 && place >= 0 ? `number ${place + 1} in a legal order` : "";
  const words = escapeHtml(isDone ? `${operation.text} ${operation.result || "returned"}` : operation.text), waits = isDone || !state.up && facts ? "" : '<span class="soft">waits for</span>';
  const line = `${waits}<span class="long" title="${words}">${words}</span>`;
  return isFlat() && ui.laneHeight < 38 ? `<p>${facts}${line}</p>` : `<p>${line}</p>${facts ? `<p>${facts}</p>` : isDone ? `<small>${order}</small>` : ""}`;
}

function panelHtml(machine, keys, grids) {
  const state = stateAt(machine, ui.cursor);
  if (machine.client !== null) return clientHtml(machine, state);
  if (hasBoxes(machine)) return boxedServerHtml(machine, state, keys);
  if (hasLog(machine)) return serverHtml(machine, state, grids.get(machine.group));
  const words = !state.up ? "power off" : state.paused ? "paused" : machine.isCalled ? "runs; click to see its fibers" : machine.peers ? "no message yet" : "another client";
  return `<p>${factWordsHtml(machine) || `<span class="soft">${words}</span>`}</p>`;
}

function statesHeadHtml([grid]) {
  const moment = `at ${timeOf(ui.cursor)} ${unit()}`;
  if (ui.lanes.some(hasBoxes)) {
    return `<p>${moment} · ${escapeHtml(tablesOf("boxes")[0].name.toLowerCase())}, inferred from messages</p>`;
  }
  if (!grid) return `<p>${moment}</p>`;
  return `<p title="${INFERRED_HELP}">inferred ${moment} <i class="firm"></i>committed<i class="bar"></i>applied</p>
    <div class="ruler ${isFlat() ? "flat" : ""}" style="top:${axisHeight()}px">${indicesHtml(grid.columns)}</div>`;
}

function showStates() {
  const keys = tablesOf("boxes").map(keyInFocus), grids = chooseGrids();
  $("states").classList.toggle("wraps", ui.laneHeight >= 36);
  $("states").innerHTML = statesHeadHtml(grids.values()) + ui.lanes.map((machine, lane) => {
    const looks = [run.lines[ui.cursor].machine === machine.number && "changed", isFlat() && "flat", (machine.client !== null || hasBoxes(machine)) && "lines"];
    return `<div class="machine ${looks.filter(Boolean).join(" ")}" data-machine="${machine.number}" data-name="${nodeName(machine.number)}" style="top:${axisHeight() + lane * ui.laneHeight}px;height:${ui.laneHeight}px">${panelHtml(machine, keys, grids)}${actionsHtml(machine)}</div>`;
  }).join("");
}

// ---- The lines around the cursor. ----

// `VOTE ROLE n0 n2 granted`: any of these topics, any of these machines, and all other words.
function matches(line) {
  const topics = ui.filter.filter((word) => /^[A-Z]{4}$/.test(word)), machines = ui.filter.filter((word) => /^n\d+$/.test(word));
  const texts = ui.filter.filter((word) => !topics.includes(word) && !machines.includes(word));
  return (!topics.length || topics.includes(line.topic)) && (!machines.length || machines.includes(`n${line.machine}`)) && texts.every((word) => textOf(line.text).toLowerCase().includes(word.toLowerCase()));
}
const isOwnLine = (line) => ["TERM", "VOTE", "ROLE", "LOGS", "COMT", "SNAP", "TIMR", "INFO", "WARN"].includes(line.topic);
const isListed = (line, i) => i === ui.cursor || (ui.filter.length ? matches(line) : ui.routine || line.isHot || isOwnLine(line) || line.topic === "DISK") && (line.machine < 0 || laneOf(line.machine) >= 0);

function showLog() {
  const { lines } = run, room = Math.max(1, Math.floor(($("rows").clientHeight - 16) / ROW)), rows = [ui.cursor];
  for (let i = ui.cursor - 1; i >= 0 && rows.length <= room * 0.6; --i) if (isListed(lines[i], i)) rows.unshift(i);
  for (let i = ui.cursor + 1; i < lines.length && rows.length < room; ++i) if (isListed(lines[i], i)) rows.push(i);
  for (let i = rows[0] - 1; i >= 0 && rows.length < room; --i) if (isListed(lines[i], i)) rows.unshift(i);
  $("rows").innerHTML = rows.map((i) => {
    const { machine, topic, text } = lines[i], mark = run.marks.includes(i) || i === run.offence || topic === "FAIL" ? "mark" : "";
    return `<div class="row ${i === ui.cursor ? "at" : ""} ${mark}" data-line="${i}"><span>${timeOf(i)}</span><span>${machine < 0 ? "test" : nodeName(machine)}</span><span>${topic}</span><span>${escapeHtml(textOf(text))}</span></div>`;
  }).join("");
}

// ---- Details. ----

// Splits `Args{term: 3, entries: [...]}` into its fields.
function fieldsOf(text) {
  const inner = /^\w+\{(.*)\}$/s.exec(text)?.[1] ?? text, fields = [""];
  let depth = 0, quoted = false;
  for (let i = 0; i < inner.length; ++i) {
    const c = inner[i];
    if (c === "\\" && quoted) { fields[fields.length - 1] += c + (inner[++i] ?? ""); continue; }
    if (c === '"') quoted = !quoted;
    if (!quoted && "{[(".includes(c)) ++depth;
    if (!quoted && "}])".includes(c)) --depth;
    if (c === "," && !quoted && depth === 0) fields.push(""); else fields[fields.length - 1] += c;
  }
  return fields.map((field) => /^\s*(\w+): (.*)$/s.exec(field)?.slice(1) ?? ["", field]);
}
const fieldsHtml = (text) => `<dl>${fieldsOf(text).map(([name, value]) => `<dt>${escapeHtml(name)}</dt><dd>${escapeHtml(value)}</dd>`).join("")}</dl>`;

function titleOf({ method, from, to, kind, term, replyTerm }, isReply) {
  const [sender, receiver] = isReply ? [to, from] : [from, to];
  return `${isReply ? "reply to " : ""}${method}, ${nodeName(sender)} to ${nodeName(receiver)}${kind === "other" || kind === "repeat" ? "" : `, term ${isReply ? replyTerm : term}`}`;
}

function messageHtml(message) {
  const place = textOf(message.place);
  const end = message.arrived !== undefined ? `arrived at ${timeOf(message.arrived)}` : message.lost !== undefined ? `${message.why}` : "still on its way";
  const reply = message.answered === undefined ? "" : `<h2>The reply, sent at ${timeOf(message.answered)}</h2>${fieldsHtml(endOf(message.reply))}<p><small>${message.replied !== undefined ? `arrived at ${timeOf(message.replied)}` : message.lost !== undefined ? escapeHtml(message.why) : "still on its way"}</small></p>`;
  return `<h2>${escapeHtml(titleOf(message, false))}</h2><p><small>sent at ${timeOf(message.sent)}${place ? ` by <code>${escapeHtml(place)}</code>` : ""}, ${escapeHtml(end)}</small></p>${fieldsHtml(endOf(message.args))}${reply}`;
}

function machineHtml(machine, sinceLine = lineBeforeStep(machine, ui.cursor)) {
  const saved = machine.saves[Math.max(0, lastBefore(machine.saves, ui.cursor))], { list } = machine.fibers[Math.max(0, lastBefore(machine.fibers, ui.cursor))];
  return `<h2>${nodeName(machine.number)} at ${timeOf(ui.cursor)} ${unit()}</h2>${variablesHtml(machine, ui.cursor, sinceLine)}${allFactsHtml(machine)}<h2>On its disk</h2>
    ${saved.line < 0 ? "<small>nothing</small>" : `<p><small>saved at ${timeOf(saved.line)}${saved.size ? `, with a snapshot of ${saved.size} bytes` : ""}</small></p>${fieldsHtml(textOf(saved.text))}`}
    <h2>Its fibers</h2>${list.map((fiber) => `<p><code>${escapeHtml(textOf(fiber))}</code></p>`).join("") || "<small>none waits</small>"}`;
}

function listHtml() {
  const { about, fail } = run;
  const places = about.places.length ? `<h2>Where it happened</h2>${about.places.map((place) => `<p><code>${escapeHtml(place)}</code></p>`).join("")}` : "";
  const details = about.details.length ? `<h2>More</h2>${about.details.map((line) => `<p><small>${escapeHtml(line)}</small></p>`).join("")}` : "";
  return `<h2>${fail >= 0 ? "What led to the failure" : "What happened"}${variablesHintHtml()}</h2><ol>${ui.list.map((i) =>
    `<li data-line="${i}" class="${run.marks.includes(i) || i === fail || i === run.offence ? "mark" : i === about.likely ? "likely" : ""} ${i === ui.cursor ? "at" : ""}"><time>${timeOf(i)}</time><span>${escapeHtml(i === fail ? about.headline.event : sentenceOf(i))}</span></li>`).join("")}</ol>
    ${places}${details}${about.replay && `<h2>This run again</h2><p><code>${escapeHtml(about.replay)}</code></p><p><small>In the debugger, from the cursor on:</small><br><code>${escapeHtml(about.replay)} --gdb --from ${run.lines[ui.cursor].time.toFixed(6)}</code></p>`}`;
}

function showDetail() {
  $("detail").innerHTML = ui.selected instanceof Machine ? machineHtml(ui.selected) : ui.selected ? messageHtml(ui.selected) : listHtml();
  reveal($("detail"));
}

// ---- The head of the page. ----

function showHead() {
  const { about, fail } = run;
  document.title = `${about.verdict}: ${about.test}${about.replay && `, seed ${about.seed}`}`;
  $("verdict").textContent = about.verdict;
  $("verdict").className = fail < 0 ? "pass" : "";
  $("test").textContent = about.test;
  $("seed").textContent = about.replay && `seed ${about.seed}`;
  $("event").textContent = !about.headline.event ? about.is_live ? "What your servers do now" : `Passed after ${timeOf(run.lines.length - 1)} s of virtual time` : about.headline.event.replace(/\.$/, "").replace(/^(?!n\d)./, (c) => c.toUpperCase());
  $("event").className = $("event").textContent.length > 130 ? "long" : "";
  const [rule, more] = about.headline.rule ? [about.headline.rule, about.headline.more] : [about.headline.more, ""];
  const source = about.headline.rule_id && ` <small>${escapeHtml(`${about.headline.rule_id}; ${about.headline.source}`)}</small>`;
  $("rule").innerHTML = (source && "<b>The rule:</b> ") + escapeHtml(rule) + source;
  $("evidence").textContent = [more.replace(/\w$/, "$&."), ...about.seen ?? []].join(" ").trim();
  const write = wrongWriteTexts().join("; "), guess = about.step ? `<b>Where to look:</b> ${escapeHtml(about.step)}` : "";
  $("step").innerHTML = write ? `<b>The first write that went wrong:</b> ${escapeHtml(write)}<br>${guess}` : guess;
  if (hasEvidence()) {
    const lines = about.evidence.map((line) => (line.startsWith(" ") ? " &mdash;" : "<br>") + escapeHtml(line));
    $("step").innerHTML = `${guess}<br><b>Your variables:</b><small>${lines.join("")}</small>`;
  }
  document.querySelector('[data-key="c"]').hidden = fail < 0;
}
