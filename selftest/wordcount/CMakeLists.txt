if(LAB_SOLUTION)
  raftlab_check(wordcount ABOUT tools/wordcount electives/handout/pages/M?.md NEEDS python3
                COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/wordcount_test.py $<TARGET_FILE:raftlab_wordcount>)
endif()
