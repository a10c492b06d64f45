# raftlab_test_folders(RESULT FOLDER): patterns for the folders with the sources of one lab's tests, as in handout/layout.py.
# A lab with many tests has a folder for each stage, such as tests/raft/2a/.
function(raftlab_test_folders result folder)
  set(folders "" /[0-9a-z][a-z] /support /support/* /diagnosis /situations)
  list(TRANSFORM folders PREPEND ${folder})
  set(${result} "${folders}" PARENT_SCOPE)
endfunction()
