# shellcheck shell=bash disable=SC2034,SC2154  # the files of the launcher share their variables
# Part of Raftlab, under the MIT License (see LICENSE).
#
# ./lab continues here: it finds the command in commands.txt, provides its packages and targets, and starts its program.

launcher=$root/tools/launcher
for part in help build commands; do
  # shellcheck source=/dev/null
  . "$launcher/$part.sh"
done

if [[ ${1-} == --preset ]]; then
  chosen_preset=${2-}
  [[ -n $chosen_preset ]] || { say "--preset needs the name of a preset in CMakePresets.json."; exit 2; }
  shift 2
fi
preset=${chosen_preset:-release}
build=$root/build/$preset
command=${1-}
if [[ $command == completion ]] && ! asks_for_help "$@"; then exec bash "$launcher/completion.sh" "$root" "${@:2}"; fi
# shellcheck source=/dev/null
[[ ! -f $root/VERSION || -f $root/CMakeLists.txt ]] || . "$root/tools/install/folder/launcher.sh"  # the installed command
# LAB_STAFF begin
# shellcheck source=/dev/null
[[ ! -d $root/build/installed ]] || . "$root/tools/install/package/prebuilt.sh"  # the source of the package raftlab-staff
# LAB_STAFF end
case $command in
  '' | -h | --help | help) show_help; exit 0 ;;
  --version) sed -nE 's/^project\(raftlab VERSION ([0-9.]+).*/Raftlab \1/p' "$root/CMakeLists.txt"; exit ;;
esac
if [[ $command == serve && ! -f $root/tools/serve/CMakeLists.txt ]]; then
  say "this handout has no service yet: ./lab serve comes with lab 3. In a course with lab S, it comes after that lab."
  exit 2
fi
if [[ $command == wordcount && ! -d $root/tools/wordcount ]]; then
  say "this handout has no MapReduce: ./lab wordcount comes with lab M."
  exit 2
fi
if asks_for_help "$@"; then help_of "$@"; exit; fi

[[ $command != install ]] || { bash "$root/lab" install; exit; }

if [[ $(cells_of 2 "$@") != -* ]] || conda_is_chosen || ! python3 -c 'import tomllib' 2>/dev/null; then
  need_compiler || exit 3
fi
complete_update

choose_program "$@"
case $program in
  -m) program=python3 words=(-BPm "${words[@]}") && export PYTHONPATH=$root ;;
  ./*.py) words=("$root/$program" "${words[@]}") program=python3 && export PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$root ;;
  ./*) words=("$root/$program" "${words[@]}") program=bash ;;
  *) make_targets "${program##*/}" || exit 3; program=$build/$program ;;
esac
[[ -z $parses ]] || parse "$program" "${words[@]}" "${@:2}"

# A debugger shows little of an optimised build.
if is_given --gdb && [[ -z $chosen_preset ]]; then preset=debug build=$root/build/debug; fi
install_packages_of "$@" || exit 3
RAFTLAB_LABS=$(labs_for "$command")
mapfile -t targets < <(targets_of "$@")
((${#targets[@]} == 0)) || make_targets "${targets[@]}" || exit 3
if [[ $command == submit ]] && ! is_given --no-tests && [[ $RAFTLAB_LABS != *$'\n'* ]]; then
  targets=("${RAFTLAB_LABS}_tests")
  [[ $preset == release ]] || targets+=("${RAFTLAB_LABS}_server")
  # A grader leaves out a stray source that does not compile. So the files may be fine, although their tests do not build.
  if [[ $preset == *san ]] || ! { make_targets node_host "${RAFTLAB_LABS}_judge" && make_targets "${targets[@]}"; }; then
    say "submit goes on without tests."
    set -- "$@" --no-tests
  fi
fi
export RAFTLAB_ROOT=$root RAFTLAB_BUILD=$build RAFTLAB_LABS LAB_PACKAGES=$packages
export RAFTLAB_LAUNCHER=${launcher%/tools/launcher}/lab RAFTLAB_WORK=${tests_root-$root}
[[ $command != watch ]] || export LAB_PRESET=$chosen_preset
[[ ${chosen_preset:-release} == release || ! $command =~ ^(test|replay|explain|search)$ ]] || export RAFTLAB_REPLAY_PRESET=$preset
[[ $command == test && $preset == release ]] || exec "$program" "${words[@]}" "${@:2}"

suspect=$build/suspect
rm -f "$suspect"
"$program" "$@"
code=$?
[[ ! -s $suspect || $code != 1 ]] || look_for_memory_error
exit "$code"
