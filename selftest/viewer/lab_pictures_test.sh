#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   lab_pictures_test.sh RAFTLAB_STAFF BUILD
#
# Tests the facts that labs put into the picture of a run (viewer/facts.h), in a headless browser.
set -uo pipefail
staff=$1 build=$2
# shellcheck source=selftest/viewer/pages.sh
. "$(dirname "$0")/pages.sh"

# draw_passing PAGE LAB TEST: the picture must not change the hash.
draw_passing() {
  draw "$1" "$3" 1 "$build/tests/$2_tests"
  local plain
  plain=$("$build/tests/$2_tests" --replay "$3" --seed 1 | grep '^pass: .*hash') || fail "$3 does not pass"
  grep -qF -- "$plain" "$work/said" || fail "$3 has another hash with a picture"
}

# draw_bug PAGE LAB BUG TEST
draw_bug() {
  local server
  server=$("$staff" mutants --build-only "$3") || fail "the known bug $3 was not built"
  draw "$1" "$4" 1 "$build/grading/$2_tests_loaded" --server "$server"
}

# Client 0 dies with an ephemeral node, which client 1 watches.
draw_passing tree coord Coord5C.SessionEnds
ask tree "const cut = run.lines.findIndex((it) => it.topic === 'CRSH');
  say('start', textAt(0, '#service')); say('before', textAt(cut - 1, '#service')); say('after', textAt(Infinity, '#service'));
  $(<"$(dirname "$0")/made_up_run.js"); showMadeUpRun();
  say('opening', ui.cursor); say('head', textAt(1, 'header')); say('rows', textAt(1, '#service')); say('later', textAt(2, '#service'));
  document.querySelector('[data-box]').click(); say('key', ui.key);
  textAt(1, '#states'); let images = document.querySelectorAll('img').length;
  ui.selected = run.machines[0]; textAt(1, '#detail'); images += document.querySelectorAll('img').length;
  say('markup', images + figure(900, 300, ['light']).split('<img').length - 1)"
said tree start '.*Sessions none .*Nodes[^/]* none'
said tree before '.*client 0 open client 1 open .*client 1 watches /home0/.*Nodes.* /home0/.*ephemeral of client 0'
said tree after '.*client 0 ended with zxid .*Watches none .*kDeleted of /home0/.*Nodes[^/]* /home0 [^/]*'
said tree opening 1
said tree head '.* seen.*Where to look: step.*The rule: rule.* id.* source.*'
said tree rows '.*node9.*node10.*client 0 bar.*client 0 pin.*'
said tree later '.*rows node9[^0]* bars none .*'
said tree key 'box.*'
said tree markup 0

# The history is checked at the end of the test, but the page opens at the wrong answer.
draw_bug event coord Z55_event_after_the_answer Coord5C.NoGap
ask event "say('opening', isOffenceInView() && ui.cursor === run.operations.find((it) => it.index === run.culprit).returned);
  say('client', textAt(ui.cursor, '.machine.changed'))"
said event opening true
said event client '.*watches /.*'

# These clients reach only observers, so they are not cut off.
draw_passing observers coord Coord5D.Observers
ask observers "const cuts = run.machines.filter((it) => it.client !== null).flatMap((it) => it.cuts).filter((it) => it.to > it.from);
  say('cuts', cuts.length > 0 && cuts.every((it) => !it.isAlone))"
said observers cuts true

holders="const holders = (line) => run.machines.filter((it) => factsAt(tablesOf('bars')[0], it.number, line).length).length;"
draw_passing lock coord Coord5D.StandsStill
ask lock "$holders say('most', run.lines.reduce((most, _, i) => Math.max(most, holders(i)), 0))"
said lock most 1
draw_bug holders coord Z76_holds_until_told Coord5D.CutOff
ask holders "say('panels', textAt(ui.cursor, '#states'))"
said holders panels '.*cut off holds the lock.*holds the lock.*'

draw_passing slots paxos PaxosPB.Forget
ask slots "say('start', textAt(0, '#states')); say('end', textAt(Infinity, '#states'));
  ui.key = '1'; say('first', textAt(Infinity, '#states'))"
said slots start '.*(nothing seen yet.*){3}'
said slots end '.*forgotten through [0-9]+.*slot [0-9]+: promised [0-9]+/n[0-9], accepted [^ ]+ with [0-9]+/n[0-9].*'
said slots end '.*, decided .*'
said slots first '.*(slot 1: nothing seen.*){3}'

draw_passing log paxos PaxosPC.TwoLeaders
ask log "const end = textAt(Infinity, '#states'); say('end', end); say('leaders', end.split('leads with ballot').length - 1)"
said log end '.*promised [0-9]+/n[0-9].*slot [0-9]+: accepted .*decided .*'
said log leaders 1

# The workers of the first two attempts at map 1 crash.
draw_passing attempts mapreduce JobMB.TakeOver
ask attempts "const [table] = tablesOf('bars');
  const bars = (line) => run.machines.flatMap((it) => factsAt(table, it.number, line)).map((it) => it.label).join('; ');
  say('bars', bars(run.lines.findIndex((_, i) => bars(i).includes('attempt 3')))); say('files', textAt(Infinity, '#service'))"
said attempts bars 'map 1, attempt 3'
said attempts files '.*out-0.*out-1.*'

draw_passing sectors storage LogSA.TornWrite
ask sectors "const cut = run.lines.findIndex((it) => it.topic === 'CRSH'), [table] = tablesOf('boxes');
  const boxes = (line) => factsAt(table, 0, line).map((it) => it.text.split(': ').pop()).join('; ');
  say('before', boxes(cut - 1)); say('after', boxes(cut))"
said sectors before '.*synced; written, and not synced.*'
said sectors after '.*survived the power cut; its last write is lost; not synced, but.*'

finish
