# The reports of labs 1 and 3, on made-up calls.
raftlab_unit_test(kv_reports_test DEPS kvraft_test_support kvserver_test_support local_host kvraft_program)
