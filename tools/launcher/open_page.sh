#!/usr/bin/env bash
# Part of Raftlab, under the MIT License (see LICENSE).
#
# open_page.sh FILE: opens the page in the browser of a user at a terminal.
page=$1
[[ -t 1 ]] || exit 0
# VS Code sets BROWSER in a container. Without a screen, xdg-open would start a browser in the terminal.
if [[ -n ${BROWSER-} ]]; then
  "$BROWSER" "$page" >/dev/null 2>&1 &
elif [[ -n ${DISPLAY-}${WAYLAND_DISPLAY-} ]] && command -v xdg-open >/dev/null; then
  xdg-open "$page" >/dev/null 2>&1 &
fi
