// The panels beside the lanes: what each machine is at the cursor, the log around it, and the details of
// what is chosen.

const $ = (id) => document.getElementById(id);
const escapeHtml = (text) => String(text).replace(/[&<>"']/g, (c) => `&#${c.charCodeAt(0)};`);
const ROW = 21;  // height of a line of the log

// ---- The machines. ----

function entryHtml(entry, index, state) {
  const colour = termColour(entry.term), isFirm = index <= state.commit;
  const style = isFirm ? `background:${colour};border-color:${colour};color:${theme.onColour}` : `border-color:${colour};color:${colour}`;
  const lost = entry.lost ? `an applied entry of term ${entry.lost} was here; ` : "";
  return `<span class="entry ${index <= state.applied ? "applied" : ""} ${lost && "lost"}" style="${style}" title="${lost}index ${index}, ${entry.term ? `term ${entry.term}: ${escapeHtml(textOf(entry.text))}` : "which no message has shown"}">${entry.term || "?"}</span>`;
}

function serverHtml(machine, state) {
  const colour = termColour(state.term), log = logAt(machine, ui.cursor), room = ui.laneHeight >= 58 ? 10 : run.about.is_live ? 4 : 6;
  const look = !state.up ? "padding:0;color:var(--soft)" : state.role === "leader" ? `background:${colour};color:${theme.onColour}` : state.role === "candidate" ? `border-color:${colour};color:${colour}` : `color:${colour};padding:0`;
  const vote = state.vote < 0 ? "no vote yet" : state.vote === machine.number ? "voted for itself" : `voted for ${nodeName(state.vote)}`;
  const hidden = Math.max(state.snapshot, log.length > room ? log.length - room + 1 : 0);
  const config = machine.adopted[lastBefore(machine.adopted, ui.cursor)], group = +machine.group.replace(/\D/g, "");
  const shards = config ? `configuration ${config.config}, shards ${config.shards.flatMap((gid, shard) => gid === group ? [shard] : []).join(" ") || "none"}` : "";
  const isLost = log.some((entry) => entry.lost);
  return `<p><span class="role" style="${look}">${!state.up ? "power off" : state.paused ? "paused" : state.role}</span><span>term ${state.term}</span>${isLost ? '<small class="alarm">lost an applied entry</small>' : `<small>${vote}</small>`}</p>
    ${shards && ui.laneHeight >= 58 ? `<small>${shards}</small>` : ""}
    <div class="entries">${hidden ? `<span class="more">${state.snapshot ? `snapshot ${state.snapshot} ` : ""}${hidden > state.snapshot ? hidden - state.snapshot : ""} +</span>` : ""}${log.slice(hidden).map((entry, k) => entryHtml(entry, hidden + k + 1, state)).join("") || '<span class="more">empty log</span>'}</div>`;
}

function clientHtml(machine) {
  const operation = machine.operations.findLast((it) => it.began <= ui.cursor);
  if (!operation) return "<p><small>has asked for nothing yet</small></p>";
  const isDone = operation.returned <= ui.cursor, place = run.order.indexOf(operation.index);
  const order = operation.index >= 0 && run.culprit === operation.index ? "no order of the operations explains this result" : operation.index >= 0 && place >= 0 ? `number ${place + 1} in a legal order` : "";
  return `<p>${escapeHtml(operation.text)}${isDone ? ` ${escapeHtml(operation.result)}` : ""}</p><small>${isDone ? order : "waits"}</small>`;
}

function showStates() {
  const hasLogs = ui.lanes.some((machine) => machine.logs.length);
  const legend = hasLogs ? '<i class="firm"></i>committed<i></i>not yet<i class="bar"></i>applied' : "";
  $("states").innerHTML = `<p>at ${timeOf(ui.cursor)} ${unit()} ${legend}</p>` + ui.lanes.map((machine, lane) => {
    const changed = run.lines[ui.cursor].machine === machine.number ? "changed" : "", flat = ui.laneHeight < 58 ? "flat" : "";
    const inside = machine.client === null && machine.states.some((it) => it.term) ? serverHtml(machine, stateAt(machine, ui.cursor)) : machine.client === null ? `<p><small>${!stateAt(machine, ui.cursor).up ? "power off" : machine.peers ? "no message yet" : "another client"}</small></p>` : clientHtml(machine);
    return `<div class="machine ${changed} ${flat}" data-machine="${machine.number}" style="top:${axisHeight() + lane * ui.laneHeight}px;height:${ui.laneHeight}px">${inside}${actionsHtml(machine)}</div>`;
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
    const { machine, topic, text } = lines[i], mark = run.marks.includes(i) || topic === "FAIL" ? "mark" : "";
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
  return `${isReply ? "reply to " : ""}${method}, ${nodeName(sender)} to ${nodeName(receiver)}${kind === "other" ? "" : `, term ${isReply ? replyTerm : term}`}`;
}

function messageHtml(message) {
  const place = textOf(message.place);
  const end = message.arrived !== undefined ? `arrived at ${timeOf(message.arrived)}` : message.lost !== undefined ? `${message.why}` : "still on its way";
  const reply = message.answered === undefined ? "" : `<h2>The reply, sent at ${timeOf(message.answered)}</h2>${fieldsHtml(endOf(message.reply))}<p><small>${message.replied !== undefined ? `arrived at ${timeOf(message.replied)}` : message.lost !== undefined ? escapeHtml(message.why) : "still on its way"}</small></p>`;
  return `<h2>${escapeHtml(titleOf(message, false))}</h2><p><small>sent at ${timeOf(message.sent)}${place ? ` by <code>${escapeHtml(place)}</code>` : ""}, ${escapeHtml(end)}</small></p>${fieldsHtml(endOf(message.args))}${reply}`;
}

function machineHtml(machine) {
  const saved = machine.saves[Math.max(0, lastBefore(machine.saves, ui.cursor))], { list } = machine.fibers[Math.max(0, lastBefore(machine.fibers, ui.cursor))];
  return `<h2>${nodeName(machine.number)} at ${timeOf(ui.cursor)} s: on its disk</h2>
    ${saved.line < 0 ? "<small>nothing</small>" : `<p><small>saved at ${timeOf(saved.line)}${saved.size ? `, with a snapshot of ${saved.size} bytes` : ""}</small></p>${fieldsHtml(textOf(saved.text))}`}
    <h2>Its fibers</h2>${list.map((fiber) => `<p><code>${escapeHtml(textOf(fiber))}</code></p>`).join("") || "<small>none waits</small>"}`;
}

function listHtml() {
  const { about, fail } = run;
  const places = about.places.length ? `<h2>Where it happened</h2>${about.places.map((place) => `<p><code>${escapeHtml(place)}</code></p>`).join("")}` : "";
  const details = about.details.length ? `<h2>More</h2>${about.details.map((line) => `<p><small>${escapeHtml(line)}</small></p>`).join("")}` : "";
  return `<h2>${fail >= 0 ? "How it came to this" : "What happened"}</h2><ol>${ui.list.map((i) =>
    `<li data-line="${i}" class="${run.marks.includes(i) || i === fail ? "mark" : i === about.likely ? "likely" : ""} ${i === ui.cursor ? "at" : ""}"><time>${timeOf(i)}</time><span>${escapeHtml(i === fail ? about.headline.event : sentenceOf(i))}</span></li>`).join("")}</ol>
    ${places}${details}${about.replay && `<h2>This run again</h2><p><code>${escapeHtml(about.replay)}</code></p><p><small>In the debugger, from the cursor on:</small><br><code>${escapeHtml(about.replay)} --gdb --from ${run.lines[ui.cursor].time.toFixed(6)}</code></p>`}`;
}

function showDetail() {
  $("detail").innerHTML = ui.selected instanceof Machine ? machineHtml(ui.selected) : ui.selected ? messageHtml(ui.selected) : listHtml();
  $("detail").querySelector(".at")?.scrollIntoView({ block: "nearest" });
}

// ---- The head of the page. ----

function showHead() {
  const { about, fail } = run;
  document.title = `${about.verdict}: ${about.test}${about.replay && `, seed ${about.seed}`}`;
  $("verdict").textContent = about.verdict;
  $("verdict").className = fail < 0 ? "pass" : "";
  $("test").textContent = about.test;
  $("seed").textContent = about.replay && `seed ${about.seed}`;
  $("event").textContent = !about.headline.event ? about.is_live ? "What your servers do now" : `Passed after ${timeOf(run.lines.length - 1)} s of virtual time` : about.headline.event.replace(/, at \d+\.\d+ s,| at \d+\.\d+ s/g, "").replace(/\.$/, "").replace(/^(?!n\d)./, (c) => c.toUpperCase());
  const [rule, more] = about.headline.rule ? [about.headline.rule, about.headline.more] : [about.headline.more, ""];
  const source = about.headline.rule_id && ` <small>${escapeHtml(`${about.headline.rule_id}; ${about.headline.source}`)}</small>`;
  $("rule").innerHTML = escapeHtml(rule) + source;
  $("evidence").textContent = more;
  document.querySelector('[data-key="c"]').hidden = fail < 0;
}
