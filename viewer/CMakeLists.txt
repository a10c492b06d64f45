# The page that draws a run.
raftlab_library(recording SOURCES recording.cc story.cc DEPS nlohmann_json::nlohmann_json)

find_package(ZLIB REQUIRED)
raftlab_library(viewer SOURCES page.cc DEPS recording labgob_json absl::strings ZLIB::ZLIB)
raftlab_embed(viewer page.html page.css run.js facts.js hindsight.js scale.js labels.js lanes.js flags.js
              fact_lanes.js svg.js panels.js fact_panels.js figures.js live.js main.js)
