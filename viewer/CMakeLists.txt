# The page that draws a run.
raftlab_library(recording INTO labgob_json SOURCES last_inputs.cc recording.cc story.cc)
raftlab_library(viewer INTO labgob_json SOURCES page.cc)
raftlab_embed(labgob_json page.html page.css run.js facts.js hindsight.js scale.js labels.js lanes.js flags.js
              fact_lanes.js svg.js logs.js real_logs.js panels.js fact_panels.js variables.js variables.css figures.js live.js
              main.js)
