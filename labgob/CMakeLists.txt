# Students' servers need no JSON, so it is a library of its own.
file(GLOB sources CONFIGURE_DEPENDS *.cc)
list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/json.cc)
raftlab_library(labgob QUICK SOURCES ${sources}
                DEPS absl::status absl::statusor absl::strings absl::str_format Boost::headers)
raftlab_library(labgob_json SOURCES json.cc
                DEPS absl::status absl::statusor absl::strings Boost::headers nlohmann_json::nlohmann_json ZLIB::ZLIB)
target_compile_options(${raftlab_prefix}labgob_json PRIVATE ${raftlab_quick_to_compile})
