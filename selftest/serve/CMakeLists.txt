raftlab_unit_test(disk_test DEPS serve
                  SOURCES data_folder_test.cc delta_test.cc disk_test.cc outlet_test.cc peer_frames_test.cc
                          server_clock_test.cc)
raftlab_check(serve ABOUT tools/serve COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/serve_test.sh $<TARGET_FILE:raftlab_serve>)
set(faults_test ${CMAKE_CURRENT_SOURCE_DIR}/faults_test.py $<TARGET_FILE:raftlab_serve> $<TARGET_FILE:linearize_command>)
raftlab_check(serve_some_faults LONG COMMAND ${faults_test} 60)
raftlab_check(serve_faults SOAK COMMAND ${faults_test} 1800)

# Clients.
raftlab_unit_test(redis_test SOURCES request_reader_test.cc stored_value_test.cc DEPS serve)
set(python python3 -B)
set(here ${CMAKE_CURRENT_SOURCE_DIR})
set(serve $<TARGET_FILE:raftlab_serve>)
raftlab_check(serve_commands ABOUT tools/serve COMMAND ${python} ${here}/commands_test.py ${serve})
raftlab_check(serve_bad_input ABOUT tools/serve handout/pages/serve.md ${pictures}
              COMMAND ${python} ${here}/bad_input_test.py ${serve})
set(same_as_redis NEEDS redis-server COMMAND ${python} ${here}/same_as_redis_test.py ${serve})
raftlab_check(serve_same_as_redis ABOUT tools/serve ${same_as_redis} 3 25)
raftlab_check(serve_same_as_redis_lab3 LONG ${same_as_redis} 3 500 2)
raftlab_check(serve_same_as_redis_lab4 LONG ${same_as_redis} 4 200 3)
set(real_clients COMMAND ${python} ${here}/real_clients_test.py ${serve})
raftlab_check(serve_redis_tools ABOUT tools/serve NEEDS redis-cli redis-benchmark ${real_clients} tools)
raftlab_check(serve_python_client ABOUT tools/serve ${real_clients} python)
raftlab_check(serve_node_clients LONG NEEDS node npm ${real_clients} node ${PROJECT_BINARY_DIR}/npm)

# Disks and peers.
raftlab_check(serve_data ABOUT tools/serve COMMAND ${python} ${here}/data_test.py ${serve})
