# shellcheck shell=bash disable=SC2034,SC2154,SC2317  # ./lab shares its variables and functions with this file
# Part of Raftlab, under the MIT License (see LICENSE).
#
# The installed command `raftlab` is ./lab, which then reads this file. A student's command continues in ./lab, with
# the view of the student's folder as its root (view.py). A command of the staff goes to the package raftlab-staff.

share=$root
programs=${share%/share/raftlab}/lib/raftlab/programs
staff=${share%/share/raftlab}/lib/raftlab-staff
command_line="raftlab $*"
installs_nothing=${LAB_NO_INSTALL-}
LAB_NO_INSTALL=1
conda_is_chosen() { false; }
clone='' me=raftlab
[[ ! -d $share/.clone ]] || { clone=$(cd "$share/.clone" && pwd -P) me=./lab; }

# The compiler's folder also has CMake, ninja and Python, if they are from conda-forge.
use_tools() {
  local tools
  [[ -f $programs/package.cmake ]] || return 0
  tools=$(sed -n 's,^set(compiler "\(.*\)/[^/]*")$,\1,p' "$programs/package.cmake")
  [[ $tools == /usr/bin ]] || export PATH=$tools:$PATH
}
use_tools

# need_from_clone TARGET...: a package has all its files. A clone builds them when they are needed first.
need_from_clone() {
  [[ -n $clone ]] && printf '%s\n' "$@" | grep -qvxFf <(cat "$programs/built" 2>/dev/null) || return 0
  LAB_NO_INSTALL=$installs_nothing bash "$clone/lab" --preset release build-for-folder "$@" || exit
  use_tools
}

python() { PYTHONPATH=$share PYTHONUTF8=1 RAFTLAB_FOLDER=$folder python3 -BPm tools.install.folder "$@"; }
is_in_help() { grep -qF -e "  ./lab $command " "$1" || grep -qxF -e "  ./lab $command" "$1"; }

# find_folder: prints the student's folder, also from a subfolder.
find_folder() {
  local here
  for here in "${RAFTLAB_FOLDER:-$PWD}" "$(pwd -P)"; do
    while [[ -n $here && ! -f $here/raftlab.json ]]; do here=${here%/*}; done
    [[ -z $here ]] || { (cd "$here" && pwd -P); return; }
  done
}

need_folder() {
  [[ -z $folder ]] || return 0
  say "this is not a folder of Raftlab. Go to yours, or make one: $me start 2A my-raft"
  [[ ! -f MANIFEST.sha256 && ! -f CMakePresets.json ]] || say "in a handout or a checkout, type ./lab $*"
  exit 2
}

# ---- The command's home. ----

folder=$(find_folder)
unset RAFTLAB_FOLDER
case $command in
  '' | -h | --help | help)
    {
      cat "$share/tools/install/folder/help.txt"
      cat <(sed -e '1,/^$/d' -e '/lab install/d' "$share/tools/runner/help.txt") \
        <([[ ! -d $staff ]] || cat "$share/tools/install/folder/staff_help.txt") | sed -E 's,^  \./lab (.*)  ( +[^ ]),  raftlab \1\2,; s,\./lab,raftlab,'
    } | if [[ -n $clone ]]; then sed -E '1,2d; s,^  raftlab (.*[^ ])(  +[^ ]),  ./lab \1  \2,; s,raftlab ,./lab ,'; else cat; fi
    exit 0 ;;
  --version) echo "Raftlab $(<"$share/VERSION")"; exit 0 ;;
  install) say "Raftlab is installed already."; exit 0 ;;
  start) python "$@"; exit ;;
  next | upgrade) asks_for_help "$@" || need_folder "$@"; python "$@"; exit ;;
esac

if asks_for_help "$@" && is_in_help "$share/tools/runner/help.txt"; then
  help_of "$@" | sed "s,\./lab,$me,g"
  exit 0
fi

if [[ $command == practice && " $*" != *" --out"* ]]; then
  (($# > 1)) || [[ -z $folder ]] || set -- "$1" "$(sed -n 's/^ *"stage": "\(.*\)".*/\1/p' "$folder/raftlab.json")"
  [[ -z $clone ]] || exec bash "$clone/lab" "$@"
  [[ -d $staff && ! -d $share/handout/practice ]] || exec bash "$share/tools/runner/practice.sh" "$share/handout/practice" "${@:2}"
fi

if ! is_in_help "$share/tools/runner/help.txt" || [[ $command == practice || " $*" == *" --submission"* ]] ||
   [[ -z $folder && -d $staff && ($command == list || " $*" == *" --course"*) ]]; then
  # shellcheck disable=SC1091
  [[ ! -d $staff ]] || source "$staff/unpack.sh"
  if [[ $command == practice || " $*" == *" --submission"* ]] ||
     { is_in_help "$share/tools/install/folder/staff_help.txt" && ! is_in_help "$share/tools/runner/help.txt"; }; then
    say "$me $* is a command of the staff: it comes with ${clone:-the package raftlab-staff}${clone:+/lab}."
    exit 2
  fi
fi

choose_program "$@"
is_built=1
[[ $program != ./* ]] || is_built=''
program=$programs/$program
if [[ -z $folder ]]; then
  [[ -n $is_built && -z $clone ]] || need_folder "$@"
  [[ $program != */runner/raftlab || $command == submit ]] || parse "$program" "$@"
  [[ $command == linearize ]] || need_folder "$@"
  [[ $program == */runner/raftlab ]] || shift
  exec "$program" "$@"
fi

# ---- A student's folder. ----

answer=$(python enter) || exit
{ read -r root && read -r stage && read -r current_lab && read -r own && mapfile -t own_labs; } <<<"$answer"
build=$root/build/$preset
tests_root=$folder

labs() { printf '%s\n' "${own_labs[@]}"; }
touch_changed() { :; }
if [[ $command == status || $command == linearize ]]; then
  need_from_clone "${program##*/}"
elif [[ -n $is_built ]]; then
  need_from_clone "${program##*/}" "${own_labs[@]/%/_for_folder}"
elif [[ $command == watch ]]; then  # a save must not interrupt the first build
  need_from_clone raftlab "${own_labs[@]/%/_for_folder}"
fi

# make_targets TARGET...: a program of the package needs no build.
make_targets() {
  [[ " $* " != *" node_host "* ]] || need_from_clone node_host
  if compgen -G "${programs//[][*?\\]/\\&}/*/$1" >/dev/null && (($# == 1)); then
    build=$programs
  else
    build=$root/build/$preset
    hold "$preset" "builds in build/$preset" && configure && build_targets "$@" && let_go
  fi
}

# need_stages: reads the names of a command. Ends it if one is a lab, a stage or a test that this folder has not received.
# The tool would take such a word for a part of a test's name.
need_stages() {
  local word name manifest first
  while IFS= read -r word; do
    ! grep -rqsF --include='*.cc' "LAB_TEST(${word%%.*}," "$folder/tests" || continue
    name=${word^^} && name=${name#LAB}
    [[ ! $word =~ ^[A-Z][a-z]+([0-9A-Z][A-Z])(\.|$) ]] || name=${BASH_REMATCH[1]}
    [[ $name =~ ^[0-9A-Z][A-Z]?$ ]] || continue
    manifest=$(cd "$share" && grep -l "\"name\": \"$name" -- */lab.json) || continue
    ! grep -q "\"name\": \"$name" "$root/$manifest" || continue
    first=$(grep -m1 -o "\"name\": \"${name}[A-Z]*" "$share/$manifest") && first=${first##*\"}
    if [[ $name == "$first" ]]; then name="stage $name"; else name="lab $name"; fi
    say "this folder has no $name; its current stage is $stage. \`$me next $first\` adds stage $first."
    exit 2
  done
}

# Without a name, a command is about the current stage.
case $command in
  test | list | build)
    parse "$program" "$@"
    need_stages < <(values_of NAMES)
    [[ $command == list ]] || is_given NAMES || set -- "$@" "$stage" ${own:+"$own"} ;;
  read) (($# > 1)) || set -- "$@" "$stage" ;;
  replay | explain)
    parse "$program" "$@"
    need_stages < <(values_of TEST) ;;
  submit)
    RAFTLAB_PARSE_ONLY=1 "$program" "$@" "$stage" &>/dev/null
    (($? != 100)) || set -- "$@" "$stage"
    parse "$program" "$@"
    need_stages < <(values_of STAGE) ;;
  wordcount)
    labs | grep -qx mapreduce ||
      { say "this folder has no MapReduce: $me wordcount comes with stage MA."; exit 2; } ;;
  serve)
    if [[ " $*" != *" --lab"* ]]; then
      [[ -f $share/tools/serve/labs/$current_lab.cc ]] || { say "stage $stage has no service: $me serve runs labs 2 to 5."; exit 2; }
      set -- "$@" --lab "${stage%?}"
    fi
    [[ " $*" == *" --data"* ]] || set -- "$@" --data "$folder/disks" ;;
esac
if [[ $preset == *san && ($command == serve || $command == wordcount || " $* " == *" --isolated "*) ]]; then
  say "the installed Raftlab has sanitizers only for servers in the test's own process, so not for serve, wordcount or --isolated."
  exit 2
fi
