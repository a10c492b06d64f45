#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   run_pages_test.sh RAFTLAB_STAFF BUILD
#
# Tests the pictures of runs (viewer/) in a headless browser. The logs that a page derives must agree with each other, and
# with what the servers have applied. A failed run must open at its failure. Keys, clicks and the filter must work.
set -uo pipefail
staff=$1 build=$2
# shellcheck source=selftest/viewer/pages.sh
. "$(dirname "$0")/pages.sh"

# All servers must have applied the same terms. Those in a snapshot may be unknown (0).
agree='const terms = [], servers = run.machines.filter((it) => it.peers);
  say("agree", servers.every((machine) => logAt(machine, Infinity).slice(0, machine.state.applied).every(({ term }, i) =>
    term === 0 ? i < machine.state.snapshot : (terms[i] ??= term) === term)) && terms.length > 20);'

draw pass Raft2B.Backup 1 "$build/tests/raft_tests"
ask pass "$agree say('repeated', findRepeatedTimes());
  const first = ui.cursor; press('ArrowRight'); say('moved', ui.cursor > first);
  press('ArrowDown'); say('told', ui.list.includes(ui.cursor));
  press('h'); say('routine', isListed(run.lines.find((it) => it.topic === 'SEND'), 0));
  press('d'); say('dark', document.documentElement.className);
  ui.selected = run.lines.find((it) => it.message?.kind === 'vote').message"
has pass 'data-agree="true"'
said pass repeated none
has pass 'data-moved="true"'
has pass 'data-told="true"'
has pass 'data-routine="true"'
has pass 'Passed after'
has pass '<dt>last_log_term</dt>'
has pass '<code>raft/'

# The same drawing as a figure, for light and dark surroundings.
ask pass "const drawn = new DOMParser().parseFromString(figure(900, 300, ['light', 'dark']), 'image/svg+xml');
  say('figures', [...drawn.documentElement.querySelectorAll('g')].map((it) => it.querySelectorAll('path').length > 20).join())
  say('words', drawn.documentElement.textContent.includes('leader, term'))"
has pass 'data-figures="true,true"'
has pass 'data-words="true"'

# The logs at some moments, which the lab pages show: each as long as the log that the page derives.
ask pass "const moments = findMoments([...run.lines.keys()], ['ROLE']), drawn = figureOfLogs(moments.slice(-2));
  say('moments', moments.length > 2 && moments.at(-1) === run.lines.length - 1);
  say('entries', drawn.includes('the end') && (drawn.match(/<path/g) ?? []).length > 100)"
has pass 'data-moments="true"'
has pass 'data-entries="true"'

draw crashes Raft2C.Figure8 1 "$build/tests/raft_tests"
ask crashes "$agree ui.selected = run.machines[0]; goTo(run.fail < 0 ? run.lines.length - 1 : run.fail)"
has crashes 'data-agree="true"'
has crashes 'Its fibers'
has crashes 'voted_for'

draw snapshots Raft2D.Swarm 1 "$build/tests/raft_tests"
ask snapshots "$agree"
has snapshots 'data-agree="true"'

# A server that saves nothing: it votes twice, before and after a crash.
server=$("$staff" mutants --build-only P18_nothing_saved) || fail "the known bug P18 was not built"
draw failure Raft2C.Figure8 1 "$build/grading/raft_tests_loaded" --server "$server"
ask failure "say('cursor', ui.cursor === run.fail && isOffenceInView()); say('marks', run.marks.length); say('list', ui.list.length <= 30);
  say('red', document.querySelectorAll('li.mark').length);
  press('c'); say('unfolded', !ui.fold); press('c');
  const filter = document.getElementById('filter'); filter.value = 'VOTE n0'; filter.dispatchEvent(new Event('input'));
  say('filtered', run.lines.filter(isListed).every((it) => it.topic === 'VOTE' && it.machine === 0 || it.topic === 'FAIL'))"
has failure '<title>safety: Raft2C.Figure8, seed 1'
has failure 'voted twice in term'
for answer in cursor=true marks=2 list=true red=2 unfolded=true filtered=true; do
  has failure "data-${answer%=*}=\"${answer#*=}\""
done

# Figure 8: a leader sends an entry of an old term. Some of these messages are lost, and the logs differ in length.
server=$("$staff" mutants --build-only R14_old_term_committed_by_counting) || fail "the known bug R14 was not built"
draw figure8 Raft2B.Figure8StepByStep 1 "$build/grading/raft_tests_loaded" --server "$server"
ask figure8 "say('story', textAt(ui.cursor, '#detail')); say('states', textAt(ui.cursor, '#states'));
  say('columns', [1, 2].map(countColumnsOf)); say('lost', findLostEnds());
  say('arrived', [...run.messages.values()].some((it) => it.count && it.to === 3 && run.story.has(it.arrived)))"
said figure8 story '.*sends n[0-9] entry 2 of term 1, in term [2-9].*'
said figure8 states 'inferred .*'
said figure8 columns 1,1
said figure8 lost 'between lanes'
said figure8 arrived true

# This leader hears nobody. It steps down, and no message with a newer term ever reaches it.
draw deaf Raft2E.DeafLeader 1 "$build/tests/raft_tests"
ask deaf "say('leaders', textAt(Infinity, '#states').split('leader').length - 1); say('end', textAt(Infinity, '#states'))"
said deaf leaders 1
said deaf end '.*hears no server.*'

draw clients Kv3A.ManyClients 1 "$build/tests/kvraft_tests"
ask clients "$agree
  const done = run.operations.filter((it) => it.returned < Infinity);
  say('done', done.length > 20 && done.every((it) => run.order.includes(it.index)))"
has clients 'data-agree="true"'
has clients 'data-done="true"'

draw shards Shard4B.JoinLeave 1 "$build/tests/shardkv_tests"
ask shards "say('groups', [...new Set(run.machines.map((it) => it.group))].join()); goTo(Infinity)"
has shards 'data-groups="the controller,group 100,'
has shards ': shards '

draw warmup Kv1B.ManyClients 1 "$build/tests/kvserver_tests"
ask warmup "say('operations', run.operations.length > 20 && run.operations.every((it) => it.result))"
has warmup 'data-operations="true"'

for page in "$work"/*.html; do
  (($(stat -c %s "$page") < 5000000)) || fail "$page is larger than 5 MB"
done

finish
