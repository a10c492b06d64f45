# The fault model of lab S, and the disks of ./lab serve under it.
raftlab_unit_test(fault_model_test DEPS serve_base storage_test_support local_host storage_program
                  ALONE simulated_disk_test.cc
                  LONG ServeDisk.ThePowerFailsWhileLongFilesGrowAndShrink)
raftlab_check(storage_handouts ABOUT electives/tests/storage electives/handout/pages/S?.md tools/serve/disk
              NEEDS python3 COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/handouts_test.py)
