raftlab_library(labrpc INTO sim)
