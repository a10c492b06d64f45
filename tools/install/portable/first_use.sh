# Part of Raftlab, under the MIT License (see LICENSE).
#
# Completes an unpacked portable archive. ./lab sources this file from libexec/raftlab/, and gives it `root` and `say`.
# Every step can be repeated, so a rerun recovers from any failure. The state is in these files:
#
#   unchecked.sha256       exists from the unpacking of an archive until its files are verified
#   files.sha256           the same list afterwards, from which an upgrade knows the obsolete files
#   chosen-folder          the last LAB_CONDA_DIR
#   share/raftlab/.tools   a link to the environment's programs; it is made last
# shellcheck shell=bash disable=SC2154

top=${root%/share/raftlab}
own=$top/libexec/raftlab
clangd='clangd-22'  # its folder, beside the compiler's
printf -v raftlab %q "$top/bin/raftlab"  # for messages
# shellcheck source=/dev/null
. "$own/conda.sh"
# shellcheck source=/dev/null
. "$own/facts.sh"

conda_tool() { echo "$own/micromamba"; }

portable_is_ready() { [[ ! -e $own/unchecked.sha256 && -f $root/.tools/../.complete ]]; }

portable_check_system() {
  local glibc
  if [[ $(uname -s) != Linux ]]; then
    say "this archive needs Linux; your course's website shows how to start it on a Mac or on Windows."
  elif [[ $(uname -m) != "$processor" ]]; then
    say "this archive is for $processor, but this machine is $(uname -m); get raftlab-linux-$(uname -m).tar.gz from your course."
  elif ! glibc=$(getconf GNU_LIBC_VERSION 2>/dev/null) || ! printf '%s\n' 'glibc 2.28' "$glibc" | sort -CV; then
    say "this archive needs glibc 2.28 or later, but this system has ${glibc:-another C library}."
  elif [[ ! -w $own ]] && portable_is_ready; then
    say "Raftlab is ready to use, and only the owner of $top can move its compiler."
  elif [[ ! -w $own ]]; then
    say "the installation in $top is unfinished or unreadable; ask its owner to run \`$raftlab install\`."
  else
    return 0
  fi
  return 1
}

# portable_accept_files: verifies the files of a new archive, and removes those that only the previous one had.
portable_accept_files() (
  cd "$top" || return 1
  if ! sha256sum --check --status "$own/unchecked.sha256" 2>/dev/null; then
    say "the files in $top are incomplete; check that the disk is not full, and download and unpack the archive again."
    return 1
  fi
  if [[ -f $own/files.sha256 ]]; then
    cut -c 67- "$own/files.sha256" | grep -vxFf <(cut -c 67- "$own/unchecked.sha256") | xargs -r -d '\n' rm -f --
  fi
  mv -f "$own/unchecked.sha256" "$own/files.sha256"
)

# portable_default_folder: root's sandbox runs as another user, who cannot read root's home.
portable_default_folder() {
  if ((EUID == 0)) && [[ $top == "${HOME:-/root}"/* ]]; then echo /var/lib/raftlab; else conda_usable_folder "$top/environments"; fi
}

# portable_create PREFIX: installs the pinned packages. Finished downloads survive a failure, so a rerun resumes.
portable_create() {
  # shellcheck disable=SC2034  # for conda_create
  local folder=${1%/*} free kept needed size conda_home=$1.downloads/home
  local -x CONDA_PKGS_DIRS=$1.downloads
  portable_discard_unfinished "$1"
  free=$(conda_free_megabytes "$folder") kept=$(conda_used_megabytes "$CONDA_PKGS_DIRS")
  # For a while, the downloads and a second copy of each file that names the environment's path need space too.
  needed=$((disk_megabytes * 5 / 4 + download_megabytes))
  if ((${free:-$needed} + ${kept:-0} < needed)); then
    say "the installation needs $needed MB in $folder, which has $free MB free; free some space or set LAB_CONDA_DIR to another folder."
    return 1
  fi
  size="a download of $download_megabytes MB; $((disk_megabytes + header_megabytes)) MB on disk, and $needed MB meanwhile"
  conda_package_count=$(grep -c ^https "$own/packages.txt") conda_create "$1" "$size" --file "$own/packages.txt" && return 0
  portable_discard_unfinished "$1"
  return 1
}

# portable_discard_unfinished PREFIX: micromamba verifies a download, but may trust a half-unpacked copy beside it.
portable_discard_unfinished() {
  rm -rf "$1"
  conda_downloads -print | sed -E 's/[.](conda|tar[.]bz2)$//' | xargs -r -d '\n' rm -rf --
}

# portable_attach PREFIX: points the programs at the environment. Files are replaced whole, in case of an interruption.
portable_attach() {
  local programs=$top/lib/raftlab/programs file options
  # The sandbox mounts a program at another path, so a run path relative to the program would not work.
  while IFS= read -r file; do
    "$1/bin/patchelf" --force-rpath --set-rpath "$1/lib" --output "$own/patched" "$file" &&
      chmod --reference="$file" "$own/patched" && mv -f "$own/patched" "$file" || return 1
  done < <(find "$programs" -type f \( -perm -100 -o -name '*.so' \))
  sed -i "s|^set(compiler .*|set(compiler \"$1/bin/g++\")|" "$programs/package.cmake" || return 1
  read -ra options < <(sed -n 's/^set(precompiled_options \(.*\))$/\1/p' "$programs/package.cmake")
  mkdir -p "$programs/cmake" && cd "$root" &&
    "$1/bin/g++" "${options[@]}" -I. -x c++-header cmake/precompiled.h -o "$programs/cmake/precompiled.h.gch" &&
    ln -s "$1/bin" "$root/.tools"
}

# portable_move_clangd FROM TO: clangd follows the compiler to another folder. Unlike the compiler, it survives a move.
portable_move_clangd() {
  local old
  [[ -L $top/bin/clangd ]] || return 0
  for old in {"$1","$top/environments"}/"$clangd"; do
    [[ -e $2/$clangd || ! -e $old ]] || mv "$old" "$2/" || return 1
  done
  ln -sfn "$2/$clangd/bin/clangd" "$top/bin/clangd"
}

portable_install() (
  local earlier folder name prefix error old
  trap 'exit 130' INT
  umask 022
  exec 8>"$own/lock" || return 1
  flock -n 8 || { say "waiting for another command, which installs Raftlab"; flock 8; }
  earlier=$(cat "$own/chosen-folder" 2>/dev/null)
  folder=$(realpath -m -- "${LAB_CONDA_DIR:-${earlier:-$(portable_default_folder)}}")
  if [[ -e $own/unchecked.sha256 ]]; then
    rm -f "$root/.tools" && portable_accept_files || return 1
  fi
  # An environment cannot be moved, and belongs to one installation, which may therefore delete it.
  name=portable-$(sha256sum <<<"$top" | cut -c 1-6)
  prefix=$folder/$name-$(sha256sum <"$own/packages.txt" | cut -c 1-8)
  if portable_is_ready && [[ $root/.tools -ef $prefix/bin ]]; then return 0; fi
  conda_check_folder "$folder" || return 1
  [[ -f $prefix/.complete ]] || portable_create "$prefix" || return 1
  rm -f "$root/.tools"
  [[ -z ${LAB_CONDA_DIR-} ]] || echo "$folder" >"$own/chosen-folder"
  for old in {"$folder","${earlier:-$(portable_default_folder)}"}/"$name"-* "$top"/environments/portable-*; do
    [[ $old -ef $prefix ]] || rm -rf "$old"
  done
  portable_move_clangd "${earlier:-$(portable_default_folder)}" "$folder" || return 1
  say "precompiling the common headers"
  conda_activate "$prefix"
  if ! error=$(LC_ALL=C portable_attach "$prefix" 2>&1); then
    say "could not finish the installation in $top, which needs another $header_megabytes MB (${error%%$'\n'*}); fix that, and rerun the command."
    return 1
  fi
  say "installed. In your folder, ./lab runs it; elsewhere, use $raftlab."
)

# portable_add_clangd: an editor needs a clangd that understands the compiler's headers. clang-22 has clang's own headers.
portable_add_clangd() (
  local environment prefix
  [[ -w $own ]] || { say "only the owner of $top can add clangd; ask for \`$raftlab install --clangd\`."; return 1; }
  [[ -z ${LAB_NO_INSTALL-} ]] || { say "LAB_NO_INSTALL is set, so clangd was not installed."; return 1; }
  environment=$(readlink "$root/.tools")
  prefix=${environment%/*/bin}/$clangd
  export CONDA_PKGS_DIRS=$prefix.downloads
  conda_home=$prefix.downloads/home conda_contents=clangd conda_create "$prefix" 'about 1 GB' clang-tools=22 clang-22 || return 1
  rm -rf "$prefix".{downloads,lock,log}
  ln -sfn "$prefix/bin/clangd" "$top/bin/clangd" || return 1
  say "tell your editor to use $top/bin/clangd (in VS Code, the setting clangd.path)."
)

portable_resumably() {
  trap '[[ ! -t 2 ]] || echo >&2; say "the installation was interrupted; rerun the command to resume."; exit 130' INT TERM
  "$1" || return 1
  trap - INT TERM
}

# portable_use COMMAND [WORD...]: activates the environment, after installing it if the command needs it.
portable_use() {
  local table=$root/tools/launcher/commands.ini
  if ! portable_is_ready || [[ $1 == install && -n ${LAB_CONDA_DIR-} ]]; then
    [[ $1 != help && $1 != completion ]] || return 0
    if [[ -f $table ]] && ! grep -qxF -- "[commands.$1]" "$table"; then
      say "there is no command $1. \`$raftlab --help\` shows all."
      exit 2
    fi
    portable_check_system || return 1
    if [[ $1 == doctor || -n ${LAB_NO_INSTALL-} ]]; then
      say "this archive is not set up yet; ${LAB_NO_INSTALL:+unset LAB_NO_INSTALL and }run \`$raftlab install\`."
      return 1
    fi
    portable_resumably portable_install || return 1
    [[ $* != install ]] || exit 0
  fi
  [[ $* != 'install --clangd' ]] || { portable_resumably portable_add_clangd && exit 0; } || return 1
  RAFTLAB_TOOLCHAIN=$(readlink "$root/.tools")
  export RAFTLAB_TOOLCHAIN
  unset PYTHONHOME PYTHONPATH  # they belong to another Python
  conda_activate "${RAFTLAB_TOOLCHAIN%/bin}"
}
