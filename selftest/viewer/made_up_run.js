// Part of Raftlab, under the MIT License (see LICENSE).
//
// A recording that no real run gives: it has every form of facts, and markup in every text.

/* global takeRun, run, ui, measure, showHead, showHelp, makeRoom, showFailure */
/* exported showMadeUpRun */

function showMadeUpRun() {
  const bad = "\"'><img src=x>", line = (seconds, machine, topic = "INFO") => ["line", seconds * 1e9, machine, topic, 0];
  const fact = (table, machine, at, key) => ["fact", table, machine, at, key + bad, key + bad, bad, 1, table === "bars"];
  const headline = { event: bad, rule_id: `id${bad}`, rule: `rule${bad}`, source: `source${bad}`, more: bad };
  const about = { test: bad, seed: 1, verdict: "safety", headline, ending: bad, seen: [`seen${bad}`], step: `step${bad}`, index: 0,
    details: [bad], places: [bad], replay: bad, curve: [], likely: -1 };
  const rows = [
    ["group", bad, 0, 1], ["client", 1, 0],
    ...["rows", "boxes", "bars", "pins"].map((form) => ["table", form, form, bad, bad]),
    line(0, 0), ["change", 0, "power", 1, 0], ["change", 1, "power", 1, 0], ["operation", 1, bad, 0],
    line(1, 1), ["returned", 1, bad], ["break", -1, [0]],
    line(2, 1), ["change", 1, "power", 0, 0],
    line(3, -1, "FAIL"),
    // Facts may come late, and in any order.
    ["fact", "rows", -1, 2, `node10${bad}`], fact("rows", -1, 1, "node10"), fact("rows", -1, 1, "node9"),
    fact("rows", 0, 0, "row"), fact("boxes", 0, 1, "box"), fact("bars", 1, 0, "bar"), fact("pins", 1, 1, "pin"),
    ["hot", [0, 1, 2, 3]], ["story", [0, 1, 2, 3], [[0, bad]]], ["marks", []],
  ];
  takeRun(`${JSON.stringify(about)}\n[${rows.map((row) => JSON.stringify(row)).join(",\n")}]`);
  run.texts = [bad];
  ui.places = measure(ui);
  showHead(); showHelp(); makeRoom(); showFailure();
}
