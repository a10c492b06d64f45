# The reports of labs 1 and 3, on made-up calls.
set(judged cluster/clerk_watch.cc cluster/pause_budget.cc cluster/shown.cc kvserver/call_log.cc kvserver/lock_mistake.cc
  kvserver/wrong_result.cc kvraft/early_answer.cc kvraft/kv_trail.cc kvraft/late_answer.cc kvraft/write_path.cc kvraft/wrong_answer.cc)
list(TRANSFORM judged PREPEND ${PROJECT_SOURCE_DIR}/tests/)
raftlab_unit_test(kv_reports_test
  SOURCES clerk_watch_test.cc lab1_reports_test.cc lab3_reports_test.cc pause_budget_test.cc ${judged}
  DEPS labrpc labgob sim linearizability)
