# ./lab wordcount: the student's MapReduce as real processes, on real files.
file(GLOB sources CONFIGURE_DEPENDS *.cc)
add_executable(raftlab_wordcount ${sources})
target_link_libraries(raftlab_wordcount PRIVATE raftlab_flags command_line labrpc labgob sim)
target_include_directories(raftlab_wordcount PRIVATE ..)
target_compile_options(raftlab_wordcount PRIVATE ${raftlab_quick_to_compile})
target_precompile_headers(raftlab_wordcount REUSE_FROM raftlab_precompiled)
raftlab_loads_servers(raftlab_wordcount)
