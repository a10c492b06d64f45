# shellcheck shell=bash disable=SC2034,SC2154  # the files of the launcher share their variables
# Part of Raftlab, under the MIT License (see LICENSE).
#
# Configures and builds in the folder $build, with the preset $preset.

# show_build TARGETS: shows ninja's steps. For an error, shows only the compiler's own output.
show_build() {
  local line skip='' begun='' step='^\[[0-9]+/[0-9]+\] '
  while IFS= read -r line || [[ -n $line ]]; do
    [[ $line != *'] Re-checking globbed'* ]] || continue  # ninja does this even if nothing has changed
    [[ $line != *'] Re-checking the includes'* ]] || continue
    [[ $line != '-- GLOB mismatch!' ]] || continue        # no error: a source file is new or gone
    if [[ $line =~ $step && -z $begun ]]; then begun=1 && echo "lab: building $1"; fi
    # The line after "FAILED: " is the compiler's whole command.
    if [[ $line != 'FAILED: '* && ($line != 'ninja: '* || $line == 'ninja: error: '*) && -z $skip ]]; then printf '%s\n' "$line"; fi
    [[ $line == 'FAILED: '* ]] && skip=1 || skip=''
  done | show_steps "$step|^lab: building "
}

# complete_update: if an update was unpacked here, adds its code to the student's files. The update brings this program.
complete_update() {
  local plans=("$root"/.update/*.json)
  [[ -f ${plans[0]} ]] || return 0
  hold update "completes an update" || exit 3
  rm -f "$root"/build/*/CMakeFiles/*/*.pch  # clang refuses its precompiled header if the date of a file has changed
  # If the update has to wait, the compiler's messages may still help.
  [[ ! -d $root/.update ]] || env -C "$root/.update" python3 -BE -m handout.update "$root" || (($? < 128)) || exit 130
  let_go
}

# touch_changed: the files of an update are older than the build. So ninja needs a new date on those that have changed.
touch_changed() (
  cd "$root" || return
  now=$(sed '/^#/d' MANIFEST.sha256 | cut -c 67- | xargs -d '\n' sha256sum 2>/dev/null)
  if [[ -f $build/sources.sha256 ]]; then
    grep -vxFf "$build/sources.sha256" <<<"$now" | cut -c 67- | xargs -rd '\n' touch -c
  else
    rm -rf "$build" && mkdir -p "$build"
  fi
  echo "$now" >"$build/sources.sha256"
)

configure() {
  local log=$build/configure.log
  [[ ! -f $root/MANIFEST.sha256 ]] || touch_changed
  [[ -f $build/build.ninja ]] && return 0
  if ! (cd "$root" && cmake --list-presets) | grep -qF "\"$preset\""; then
    say "there is no preset $preset; CMakePresets.json has them."
    exit 2
  fi
  say "configuring $build"
  mkdir -p "$build"
  if ! (cd "$root" && cmake --preset "$preset") >"$log" 2>&1; then
    cat "$log" >&2
    say "cmake could not configure the build (preset $preset); see its message above."
    return 1
  fi
}

# build_targets TARGET...: prints nothing if nothing has changed.
build_targets() {
  local ninja=(ninja -C "$build" ${CMAKE_BUILD_PARALLEL_LEVEL:+-j "$CMAKE_BUILD_PARALLEL_LEVEL"})
  "${ninja[@]}" "$@" 2>&1 | show_build "$*" && return 0
  say "the build failed: repair the first error above, then type the command again."
  return 1
}

# make_targets TARGET...: builds them with the present preset, after any other command that builds there.
make_targets() { hold "$preset" "builds in build/$preset" && configure && build_targets "$@" && let_go; }

# look_for_memory_error: a run of ./lab test may show signs of one, such as an impossible value. The tool has then written
# the test program and its options for that run into the file $suspect.
look_for_memory_error() {
  local words
  say "AddressSanitizer now looks for a memory error in a run that failed. Its first build takes some minutes; Ctrl-C ends it."
  read -ra words <"$suspect"
  preset=asan build=$root/build/asan
  make_targets "${words[0]}" || return
  RAFTLAB_REPLAY_PRESET=asan "$build/tests/${words[0]}" "${words[@]:1}" >"$build/report.txt" 2>"$build/details.txt"
  (($? < 128)) || return # interrupted
  if grep -q AddressSanitizer "$build/details.txt"; then
    sed -n '/^[a-z-]*: /,$p' "$build/report.txt" # the report, without the log before it
    say "AddressSanitizer's own words are in build/asan/details.txt."
  else
    say "AddressSanitizer has found no error. It cannot find a variable that was never set."
  fi
}
