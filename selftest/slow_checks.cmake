# Lets ctest run a slow check only by its label, as in `ctest -L long`, or by its whole name, as in `ctest -R asan`.
# ctest reads this file with the list slow_checks (declarations.cmake). It has no variable for its own options.
cmake_policy(VERSION 3.25)
file(STRINGS /proc/self/cmdline words)

# asked_with(RESULT OPTION...): the whole words in the values of an option. "^(a|b)$" has a and b.
function(asked_with result)
  set(asked)
  set(previous)
  foreach(word IN LISTS words)
    if(previous IN_LIST ARGN)
      string(REGEX MATCHALL "[^^(|)$]+" parts "${word}")
      list(APPEND asked ${parts})
    endif()
    set(previous "${word}")
  endforeach()
  set(${result} "${asked}" PARENT_SCOPE)
endfunction()

asked_with(configurations -C --build-config)
asked_with(labels -L --label-regex)
asked_with(names -R --tests-regex)
if("--rerun-failed" IN_LIST words AND EXISTS Testing/Temporary/LastTestsFailed.log)
  file(STRINGS Testing/Temporary/LastTestsFailed.log names)
  list(TRANSFORM names REPLACE "^[0-9]+:" "")
endif()
set(not_asked ${slow_checks})
list(REMOVE_ITEM not_asked ${names} "")

# The slow checks are in ctest's list only for the configuration "slow".
if("slow" IN_LIST configurations OR "long" IN_LIST labels OR "soak" IN_LIST labels)
  set(CTEST_CONFIGURATION_TYPE slow)
elseif(NOT not_asked STREQUAL slow_checks)
  set(CTEST_CONFIGURATION_TYPE slow)
  # `-R asan` also matches asan_many_seeds. To repeat failures, ctest takes their numbers, so it needs the whole list.
  if(NOT "--rerun-failed" IN_LIST words)
    set(CTEST_CUSTOM_TESTS_IGNORE ${not_asked})
  endif()
endif()
