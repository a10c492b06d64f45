file(GLOB sources CONFIGURE_DEPENDS *.cc kv/*.cc transactions/*.cc)
raftlab_library(linearizability QUICK SOURCES ${sources}
  DEPS absl::flat_hash_map absl::int128 absl::str_format absl::strings)
