# Part of Raftlab, under the MIT License (see LICENSE).
#
# Compiler and libraries from conda-forge, for a system where apt cannot install them. ./lab sources this file, and
# gives it `root`, `say` and `show_steps`. A tree that has used conda-forge once keeps it: build/.conda names the environment.
#
#   LAB_CONDA=1      uses conda-forge even if apt would work
#   LAB_CONDA_DIR    the folder for environments and their downloads; all trees with the same environment.yml share one
# shellcheck shell=bash disable=SC2154

# conda_tool: prints the program that makes environments. In a shell, these names are often functions, so the
# variables of their setup count, too.
conda_tool() {
  local tool
  for tool in micromamba "${MAMBA_EXE-}" mamba conda "${CONDA_EXE-}"; do
    type -P -- "$tool" && return 0
  done
  return 1
}

conda_is_chosen() { [[ ${LAB_CONDA-} == 1 || -f $root/build/.conda ]]; }

# conda_packages: prints the packages of environment.yml for this processor, one per line.
conda_packages() {
  local for_arm=''
  [[ $(uname -m) != aarch64 ]] || for_arm='/\[not aarch64\]/d; s/_linux-64/_linux-aarch64/;'
  sed -nE "$for_arm"'/^dependencies:/,$ s/^ *- *([^[:space:]#]+).*/\1/p' "$root/environment.yml"
}

# conda_prefix: prints the environment's folder. Root's sandbox runs as another user, who cannot read root's home.
conda_prefix() {
  local folder=${XDG_CACHE_HOME:-${HOME-}/.cache}/raftlab
  ((EUID != 0)) || folder=/var/lib/raftlab
  echo "$(realpath -m -- "${LAB_CONDA_DIR:-$(conda_usable_folder "$folder")}")/conda-$(conda_packages | sha256sum | cut -c 1-8)"
}

# conda_usable_folder FOLDER: prints this folder if its path works for the compiler in every locale, and otherwise one that does.
conda_usable_folder() {
  local LC_ALL=C
  if [[ $(realpath -m -- "$1") != *[^[:alnum:]/._+@-]* ]]; then echo "$1"; else conda_spare_folder; fi
}

# conda_spare_folder: anyone can take a name in /var/tmp, so a folder there counts only if this user has made it.
conda_spare_folder() {
  local folder=/var/tmp/raftlab-$EUID
  ((EUID != 0)) || { echo /var/lib/raftlab && return; }
  until mkdir -m 755 "$folder" 2>/dev/null || [[ ! -L $folder && (-O $folder || ! -e $folder) ]]; do folder+=+; done
  echo "$folder"
}

# conda_free_megabytes FOLDER and conda_used_megabytes FOLDER print nothing if they cannot tell.
conda_free_megabytes() { df --block-size=MB --output=avail "$1" 2>/dev/null | tr -dc 0-9; }
conda_used_megabytes() { du --block-size=MB --summarize "$1" 2>/dev/null | cut -d M -f 1; }

# conda_progress LOG: copies its input to the log, and prints the progress every three seconds. The tools draw their
# own progress bars only in a terminal, amid a hundred lines of other output. A caller may set conda_package_count.
conda_progress() {
  local line linked=0 began=$SECONDS shown=$SECONDS fetched
  while :; do
    if IFS= read -r -t 1 line; then line+=$'\n'; elif (($? <= 128)); then break; fi  # above 128 is the timeout
    printf %s "$line" 2>/dev/null >>"$1"
    [[ $line != Linking* ]] || ((++linked))
    ((SECONDS >= shown + 3)) || continue
    shown=$SECONDS
    if ((linked > 0)); then
      echo "lab: installing package $linked${conda_package_count:+ of $conda_package_count}, $((SECONDS - began)) s"
    else
      fetched=$(conda_downloads -printf '%s+')
      echo "lab: downloading and unpacking${fetched:+, $(((${fetched}0) / 1000000)) MB}, $((SECONDS - began)) s"
    fi
  done
}

# conda_downloads ACTION...: applies find's action to the downloaded packages, if Raftlab has chosen their folder.
conda_downloads() {
  find "${CONDA_PKGS_DIRS-}" -maxdepth 5 -type f \( -name '*.conda' -o -name '*.tar.bz2' \) "$@" 2>/dev/null
}

# conda_explain TOOL PREFIX: names the cause of a failed installation.
conda_explain() {
  local folder=${2%/*} log=$2.log free
  free=$(conda_free_megabytes "$folder")
  # On a full disk, the log may lack the error.
  if ((${free:-100} < 100)) || grep -qiE 'no space left|quota exceeded|fail(ed|ure) writing|write failed' "$log"; then
    say "the disk or quota of $folder is full; free some space or set LAB_CONDA_DIR to another folder, and rerun the command."
  elif grep -qiE 'certificate (problem|verify)|peer certificate|no CA cert|SSL CA cert' "$log"; then
    say "cannot verify conda-forge's certificate; check the clock and the system's CA certificates, and rerun the command (see $log)."
  elif grep -qiE 'download error|incorrect download|failed to download|transfer finalized|HTTPError' "$log"; then
    say "the download from conda-forge failed; check your network, and rerun the command (see $log)."
  else
    tail -n 15 "$log" >&2
    say "${1##*/} could not make the environment; see its message above, and $log. It needs the network, and space in $folder."
  fi
}

# conda_check_folder FOLDER: creates the folder for environments, or says why it is unfit.
conda_check_folder() {
  local LC_ALL=C
  if [[ ${1//[^[:ascii:]]/} == *[^[:alnum:]/._+@-]* ]]; then
    say "conda-forge's compiler needs a path without spaces and special signs, unlike $1; unset LAB_CONDA_DIR, and Raftlab chooses one."
    return 1
  fi
  # The user's cache will also hold students' code and hidden tests.
  local mask=022
  [[ $1 != "$(realpath -m -- "${XDG_CACHE_HOME:-${HOME-}/.cache}/raftlab")" ]] || mask=077
  (umask "$mask" && mkdir -p "$1" 2>/dev/null) && [[ -w $1 ]] && return 0
  say "cannot write to $1: set LAB_CONDA_DIR to another folder."
  return 1
}

# conda_link_settings FROM TO NAME...: links the files that exist. Proxies and certificates are set in them. CONDARC or
# MAMBARC could name only one file each, and micromamba would then ignore all others, including those in /etc/conda.
conda_link_settings() {
  local name
  for name in "${@:3}"; do
    [[ -e $1/$name && ! $1/$name -ef $2/$name ]] || continue
    mkdir -p "$(dirname "$2/$name")" && ln -sfn "$1/$name" "$2/$name"
  done
}

# conda_move_home FOLDER and conda_move_root FOLDER OLD: the tool writes to this folder, and still reads the user's settings.
conda_move_home() {
  mkdir -p "$1"
  [[ -z ${HOME-} ]] ||
    conda_link_settings "$HOME" "$1" .condarc .mambarc .netrc .config/{conda,mamba} .conda/{.condarc,condarc,condarc.d} \
      .mamba/{.mambarc,mambarc,mambarc.d,auth}
  export HOME=$1 XDG_CACHE_HOME=$1/cache
}
conda_move_root() {
  conda_link_settings "$2" "$1" .condarc condarc condarc.d .mambarc
  export MAMBA_ROOT_PREFIX=$1
}

# conda_create PREFIX SIZE PACKAGE...: makes the environment, unless another command has just made it. Replaces an
# unfinished one. SIZE is a phrase for the user. A caller may set conda_home, which then gets the tool's own files,
# and conda_contents, which names the packages to the user.
conda_create() (
  local prefix=$1 size=$2 tool users_root=${MAMBA_ROOT_PREFIX:-${HOME-}/micromamba}
  shift 2
  trap 'exit 130' INT
  conda_check_folder "${prefix%/*}" || return 1
  tool=$(conda_tool) || { say "the environment $prefix is missing, and there is no micromamba, mamba or conda."; return 1; }
  umask 022
  exec 9>"$prefix.lock" || return 1
  flock -n 9 || { say "waiting for another command, which makes $prefix"; flock 9; }
  [[ ! -f $prefix/.complete ]] || return 0
  say "installing ${conda_contents:-compiler and libraries} from conda-forge in $prefix (once; $size)"
  rm -rf "$prefix"
  : >"$prefix.log"
  # A home may be small or read-only. So outside of it, the downloads and the tool's own files go beside the environment.
  if [[ $prefix != "${HOME-}"/* ]]; then
    export CONDA_PKGS_DIRS=${CONDA_PKGS_DIRS:-${prefix%/*}/packages} XDG_CACHE_HOME=${prefix%/*}/cache
    [[ -n ${conda_home-} ]] || conda_move_root "${prefix%/*}/mamba" "$users_root"
  fi
  # micromamba lists each environment in ~/.conda, and fails if it cannot.
  if [[ ! -w ${HOME-} || -n ${conda_home-} ]]; then
    conda_move_home "${conda_home:-$prefix.home}"
    [[ -z ${conda_home-} ]] || conda_move_root "$conda_home/root" "$users_root"
  fi
  # With --quiet, micromamba would hide its errors too.
  "$tool" create --yes --prefix "$prefix" --override-channels --channel conda-forge "$@" 2>&1 |
    conda_progress "$prefix.log" | show_steps ^
  ((PIPESTATUS[0] == 0)) && touch "$prefix/.complete" && return 0
  conda_explain "$tool" "$prefix"
  rm -rf "$prefix"
  return 1
)

# conda_ensure PREFIX: makes the environment of environment.yml if it is missing.
conda_ensure() {
  local specs
  [[ ! -f $1/.complete ]] || return 0
  [[ -z ${LAB_NO_INSTALL-} ]] || { say "the environment $1 is missing, and LAB_NO_INSTALL is set."; return 1; }
  mapfile -t specs < <(conda_packages)
  conda_create "$1" 'about 2 GB' "${specs[@]}"
}

# conda_activate PREFIX: later commands use the environment's programs, and no settings of another compiler.
conda_activate() {
  export PATH=$1/bin:$PATH CXX=$1/bin/g++ CMAKE_PREFIX_PATH=$1 PKG_CONFIG_PATH=$1/lib/pkgconfig
  unset CXXFLAGS LDFLAGS CPATH CPLUS_INCLUDE_PATH LIBRARY_PATH
  [[ -d /usr/share/zoneinfo ]] || export TZDIR=$1/share/zoneinfo
}

# conda_use: makes the environment if it is missing, and activates it. Builds with another compiler start anew.
conda_use() {
  local prefix cache used=''
  prefix=$(conda_prefix)
  [[ ! -f $root/build/.conda ]] || used=$(<"$root/build/.conda")
  # LAB_CONDA_DIR is needed only once.
  [[ -n ${LAB_CONDA_DIR-} || -z $used || ! -d ${used%/*} ]] || prefix=${used%/*}/${prefix##*/}
  conda_ensure "$prefix" || return 1
  if [[ $used != "$prefix" ]]; then
    for cache in "$root"/build/*/CMakeCache.txt; do
      rm -rf "$cache" "${cache%/*}/build.ninja" "${cache%/*}/CMakeFiles"
    done
    mkdir -p "$root/build" && echo "$prefix" >"$root/build/.conda" || return 1
  fi
  conda_activate "$prefix"
}
