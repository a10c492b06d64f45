raftlab_unit_test(disk_test DEPS serve)
raftlab_check(serve COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/serve_test.sh $<TARGET_FILE:raftlab_serve>)
raftlab_check(serve_faults LONG COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/faults_test.py $<TARGET_FILE:raftlab_serve>
                                        $<TARGET_FILE:linearize_command> 1800)
