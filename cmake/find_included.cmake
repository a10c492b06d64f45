# cmake -DROOT=TREE -DRESULT=FILE -P find_included.cmake
#
# For each lab, FILE sets LAB_includes to the libraries whose headers the tests in tests/LAB/ include. FILE keeps its date
# if nothing has changed. FILE.d lists the files that were read.
cmake_minimum_required(VERSION 3.25)
include(${CMAKE_CURRENT_LIST_DIR}/test_sources.cmake)

file(GLOB manifests ${ROOT}/*/lab.json ${ROOT}/electives/*/lab.json)
set(text "")
set(read)
foreach(manifest ${manifests})
  string(REGEX MATCH "^(.*)/([^/]*)/lab.json$" ignored ${manifest})
  set(lab ${CMAKE_MATCH_2})
  raftlab_test_folders(folders ${CMAKE_MATCH_1}/tests/${lab})
  list(TRANSFORM folders APPEND /*.h OUTPUT_VARIABLE headers)
  list(TRANSFORM folders APPEND /*.cc OUTPUT_VARIABLE sources)
  file(GLOB files ${headers} ${sources})
  list(APPEND read ${files})
  set(libraries)
  foreach(file ${files})
    file(STRINGS ${file} lines REGEX "^#include \"(tests|linearizability)/")
    list(APPEND libraries ${lines})
  endforeach()
  list(FILTER libraries EXCLUDE REGEX "^#include \"tests/(play|explain)/")  # not libraries: programs link their objects
  list(TRANSFORM libraries REPLACE "^#include \"linearizability/.*" linearizability)
  list(TRANSFORM libraries REPLACE "^#include \"tests/(harness|cluster|oracles)/.*" "test_\\1")
  list(TRANSFORM libraries REPLACE "^#include \"tests/([^/]*)/.*" "\\1_test_support")
  list(REMOVE_DUPLICATES libraries)
  list(REMOVE_ITEM libraries ${lab}_test_support)
  list(SORT libraries)
  string(APPEND text "set(${lab}_includes ${libraries})\n")
endforeach()
file(CONFIGURE OUTPUT ${RESULT} @ONLY CONTENT "@text@")

set(rule ${RESULT}: ${read})
list(TRANSFORM rule REPLACE "([ #])" "\\\\\\1")
list(JOIN rule " " rule)
file(WRITE ${RESULT}.d "${rule}\n")
