# shellcheck shell=bash disable=SC2154  # ./lab and folder/launcher.sh share their variables with this file
# Part of Raftlab, under the MIT License (see LICENSE).
#
# The installed `raftlab` reads this file for a command of the staff, and becomes the ./lab of a copy of the source.
# The copy is in the user's cache, because some commands build there. It is a git repository, as releases need one.

unpack() (
  unset "${!GIT_@}"
  export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
  rm -rf "$1" && mkdir -m 700 "$1" && cd "$1" && tar -xzf "$staff/source.tar.gz" --no-same-owner &&
    git init -q -b main && git add --all --force || exit 1
  # If the files are those of a commit, grades and handouts name that commit.
  if [[ $(head -n 1 "$staff/commit") == "tree $(git write-tree)" ]]; then
    git hash-object -w -t commit "$staff/commit" >.git/shallow && git update-ref HEAD "$(<.git/shallow)"
  else
    GIT_AUTHOR_DATE='946684800 +0000' GIT_COMMITTER_DATE='946684800 +0000' \
      git -c user.name=Raftlab -c user.email=raftlab@localhost commit -qm "Raftlab $(<"$share/VERSION")"
  fi || exit 1
  mkdir -p build/installed && cp -Rs --no-preserve=mode "$programs/." "$staff/programs/." build/installed/ || exit 1
  [[ ! -d $staff/practice ]] || cp -R --no-preserve=mode "$staff/practice" build/
)

# Each installation has its own copy.
copies=${XDG_CACHE_HOME:-${HOME-}/.cache}/raftlab
copy=$copies/source-$(<"$share/VERSION")-$({ echo "$staff" && cat "$staff/digest"; } | sha256sum | cut -c 1-8)
if [[ ! -d $copy ]]; then
  if ! { mkdir -p "$copies" && : >>"$copy.lock"; } 2>/dev/null; then
    say "cannot write to $copies. Set XDG_CACHE_HOME to a folder of yours."
    exit 3
  fi
  (flock 9 && { [[ -d $copy ]] || { unpack "$copy.part" && mv "$copy.part" "$copy"; }; }) 9>>"$copy.lock" ||
    { say "cannot unpack the source into $copy; see the message above."; exit 3; }
fi
case $command in
  source) echo "$copy"; exit 0 ;;
  package | selftest | soak | lint) say "$command is for the developers of Raftlab: type ./lab $command in a checkout."; exit 2 ;;
esac
[[ -d $staff/practice || $command == practice ]] || export LAB_NO_PRACTICE=1  # as when the package was made
export RAFTLAB_SECRETS=$staff
exec "$copy/lab" ${chosen_preset:+--preset "$chosen_preset"} "$@"
