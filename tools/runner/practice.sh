#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
#   practice.sh FOLDER [STAGE]
#
# `./lab practice`: opens the page FOLDER/STAGE.html, which has the exercises of the stage. It needs no build.
set -uo pipefail
shopt -s nullglob
folder=$1
shift

stages=()
for page in "$folder"/*.html; do stages+=("$(basename "$page" .html)"); done

refuse() { echo "lab: $*" >&2 && exit 2; }

((${#stages[@]} > 0)) || refuse "this copy of Raftlab has no exercises."
(($# == 1)) || refuse "name one stage, as in \`./lab practice ${stages[-1]}\`. These have exercises: ${stages[*]}."
page=$folder/${1^^}.html
[[ $1 != */* && -f $page ]] || refuse "there are no exercises for $1. These stages have some: ${stages[*]}."

echo "The exercises of ${1^^} are in this page. Open it in your browser:
  $page"
bash "$(dirname "$0")/../launcher/open_page.sh" "$page"
