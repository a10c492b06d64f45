# Part of Raftlab, under the MIT License (see LICENSE).
#
# Compiler and libraries from conda-forge, for a system where apt cannot install them. ./lab sources this file, and
# gives it `root` and `say`. A tree that has used conda-forge once keeps it: build/.conda names the environment.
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

# conda_packages: prints the packages of environment.yml, one per line.
conda_packages() {
  sed -nE '/^dependencies:/,$ s/^ *- *([^[:space:]#]+).*/\1/p' "$root/environment.yml" |
    if [[ $(uname -m) == aarch64 ]]; then sed 's/_linux-64/_linux-aarch64/'; else cat; fi
}

# conda_prefix: prints the environment's folder. Root's sandbox runs as another user, who cannot read root's home.
conda_prefix() {
  local folder=${XDG_CACHE_HOME:-${HOME-}/.cache}/raftlab
  ((EUID != 0)) || folder=/var/lib/raftlab
  echo "$(realpath -m -- "${LAB_CONDA_DIR:-$folder}")/conda-$(conda_packages | sha256sum | cut -c 1-8)"
}

# conda_create PREFIX: makes the environment, unless another command has just made it. Replaces an unfinished one.
conda_create() (
  local prefix=$1 tool packages
  if [[ $prefix == *[^[:alnum:]/._+@-]* ]]; then
    say "conda-forge's compiler does not work in $prefix: set LAB_CONDA_DIR to a path without spaces and special signs."
    return 1
  fi
  tool=$(conda_tool) || { say "the environment $prefix is missing, and there is no micromamba, mamba or conda."; return 1; }
  umask 022
  if ! { mkdir -p "${prefix%/*}" && exec 9>"$prefix.lock"; } 2>/dev/null; then
    say "cannot write to ${prefix%/*}: set LAB_CONDA_DIR to another folder."
    return 1
  fi
  flock -n 9 || { say "waiting for another command, which makes $prefix"; flock 9; }
  [[ ! -f $prefix/.complete ]] || return 0
  say "installing compiler and libraries from conda-forge in $prefix (once; about 2 GB)"
  rm -rf "$prefix"
  mapfile -t packages < <(conda_packages)
  # A home may be small or read-only. So outside of it, the downloads and the tool's own files go beside the environment.
  if [[ $prefix != "${HOME-}"/* ]]; then
    export CONDA_PKGS_DIRS=${CONDA_PKGS_DIRS:-${prefix%/*}/packages} XDG_CACHE_HOME=${prefix%/*}/cache
    export MAMBA_ROOT_PREFIX=${prefix%/*}/mamba
  fi
  # micromamba fails unless it can list the environment in ~/.conda. The user's settings, such as a proxy, stay in force.
  if [[ ! -w ${HOME-} ]]; then
    [[ ! -f ${HOME-}/.condarc ]] || export CONDARC=${CONDARC:-$HOME/.condarc}
    export HOME=${prefix%/*}
  fi
  # With --quiet, micromamba would hide its errors too.
  "$tool" create --yes --prefix "$prefix" --override-channels --channel conda-forge "${packages[@]}" >"$prefix.log" 2>&1 &&
    touch "$prefix/.complete" && return 0
  tail -n 15 "$prefix.log" >&2
  say "${tool##*/} could not make the environment; see its message above, and $prefix.log. It needs the network, and space in ${prefix%/*}."
  return 1
)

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
  if [[ ! -f $prefix/.complete ]]; then
    [[ -z ${LAB_NO_INSTALL-} ]] || { say "the environment $prefix is missing, and LAB_NO_INSTALL is set."; return 1; }
    conda_create "$prefix" || return 1
  fi
  if [[ $used != "$prefix" ]]; then
    for cache in "$root"/build/*/CMakeCache.txt; do
      rm -rf "$cache" "${cache%/*}/build.ninja" "${cache%/*}/CMakeFiles"
    done
    mkdir -p "$root/build" && echo "$prefix" >"$root/build/.conda" || return 1
  fi
  conda_activate "$prefix"
}
