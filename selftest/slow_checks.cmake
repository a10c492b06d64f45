# ctest reads this file before its list of tests. The slow checks are in that list only for the configuration "slow".
# Choose it if the command selects tests by label or by name, as `ctest -L long` does. ctest has no variable for its options.
file(STRINGS /proc/self/cmdline selections REGEX "^(-L$|-R|--label-regex|--tests-regex|--rerun-failed)")
if(selections)
  set(CTEST_CONFIGURATION_TYPE slow)
endif()
