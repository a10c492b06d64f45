// The facts that a lab's tests have put into the picture. facts.h explains tables, keys and forms.
//
// Each fact is {table, machine, key, label, text, colour, isFirm, from, to}. It holds from the line `from` until just
// before the line `to`.

/* global run */
/* exported FactReader, SERVICE, tablesOf, factsOf, factsAt, hasBoxes, newestOf, byName */

const SERVICE = -1;
const byName = new Intl.Collator("en", { numeric: true }).compare;

// Collects the rows, which may come in any order of lines.
class FactReader {
  constructor() {
    this.tables = new Map();
    this.changes = [];
  }
  addTable(name, form, help, inSnapshot) {
    if (!this.tables.has(name)) this.tables.set(name, { name, form, help, inSnapshot, byMachine: new Map() });
  }
  // Without a label, the fact ends.
  set(name, machine, line, key, label, text, colour, isFirm) {
    const table = this.tables.get(name);
    this.changes.push({ table, machine, key, label, text, colour: Math.max(0, colour), isFirm, from: line, to: Infinity });
  }
  // Ends the machine's facts of this form, or all of them.
  endAll(machine, line, form) { this.changes.push({ machine, from: line, form, endsAll: true }); }

  // Returns the tables.
  finish() {
    const open = new Map();  // the facts that hold, by machine, and then by table and key
    for (const change of this.changes.sort((a, b) => a.from - b.from)) {
      if (!open.has(change.machine)) open.set(change.machine, new Map());
      if (change.endsAll) this.endFacts(open.get(change.machine), change);
      else if (change.table) this.replaceFact(open.get(change.machine), change);
    }
    return [...this.tables.values()];
  }
  endFacts(facts, { from, form }) {
    for (const [id, fact] of facts) {
      if (form && fact.table.form !== form) continue;
      fact.to = from;
      facts.delete(id);
    }
  }
  replaceFact(facts, fact) {
    const { table, machine } = fact, id = `${table.name}\n${fact.key}`;
    if (facts.has(id)) facts.get(id).to = fact.from;
    facts.delete(id);
    if (fact.label === undefined) return;
    if (!table.byMachine.has(machine)) table.byMachine.set(machine, []);
    const all = table.byMachine.get(machine), last = all[all.length - 1];
    const goesOn = table.form === "bars" && last && last.to === fact.from && last.key === fact.key && last.label === fact.label && last.text === fact.text;
    if (goesOn) last.to = Infinity; else all.push(fact);
    facts.set(id, goesOn ? last : fact);
  }
}

const tablesOf = (...forms) => run.tables.filter((table) => forms.includes(table.form));
// All facts that the machine ever has, in the order of their first lines.
const factsOf = (table, machine) => table.byMachine.get(machine) || [];
const factsAt = (table, machine, line) =>
  factsOf(table, machine).filter((fact) => fact.from <= line && line < fact.to).sort((a, b) => byName(a.key, b.key));
// Then the lab describes its servers, and the picture shows no role, term or log of Raft.
const hasBoxes = (machine) => Boolean(machine.peers) && tablesOf("boxes").length > 0;
// The fact that has begun last, or null.
const newestOf = (facts) => facts.reduce((newest, fact) => newest && newest.from > fact.from ? newest : fact, null);
