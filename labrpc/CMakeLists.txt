raftlab_library(labrpc QUICK DEPS sim labgob absl::strings absl::str_format absl::time)
