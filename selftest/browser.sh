# Part of Raftlab, under the MIT License (see LICENSE).
#
# For tests that load pages in a headless browser. $chromium is empty if there is no browser.

# shellcheck source=selftest/checks.sh
. "$(dirname "${BASH_SOURCE[0]}")/checks.sh"

# This build of Chromium has no user interface, so it starts in a third of the time.
chromium=$(command -v chromium-headless-shell)

# load PAGE[#STATE] [SCRIPT]: loads the page, runs its own script and then SCRIPT. Writes the page's DOM to $work/dom, and
# the console's lines to $work/console.
load() {
  local file=${1%%#*} state=
  [[ $1 == *#* ]] && state=#${1#*#}
  cp "$file" "$work/page.html"
  [[ $# == 1 ]] || printf '<script>\n{ %s }\n</script>\n' "$2" >>"$work/page.html"
  timeout 120 "$chromium" --no-sandbox --disable-gpu --disable-dev-shm-usage --window-size=1400,900 \
    --user-data-dir="$work/profile" --enable-logging=stderr --virtual-time-budget=5000 \
    --dump-dom "file://$work/page.html$state" >"$work/dom" 2>"$work/stderr" </dev/null ||
    fail "$1: Chromium ended with $?: $(tail -n 3 "$work/stderr")"
  grep ':CONSOLE' "$work/stderr" >"$work/console"
}

# ask_page PAGE SCRIPT: loads the picture of a run (report/viewer/), and runs the script when the page has been drawn. say(NAME,
# VALUE) adds an answer to the page. On a busy machine, Chromium may end before that, so this tries again.
ask_page() {
  local script="const say = (name, value) => { document.body.dataset[name] = value; };
    (async () => { while (!run?.texts.length) await new Promise((next) => setTimeout(next, 20)); drawAll(); $2; drawAll(); say('asked', true); })();"
  for _ in 1 2 3 4 5; do
    load "$1" "$script"
    ! grep -qF 'data-asked="true"' "$work/dom" || return 0
  done
}

# has NAME TEXT: expects the text in the page.
has() { grep -qF -- "$2" "$work/dom" || fail "$1: wanted in the page: $2"; }

# quiet NAME SCRIPTS: expects that the page has this number of scripts, and that the console is empty.
quiet() {
  [[ $(grep -c '<script' "$work/dom") == "$2" ]] || fail "$1: wanted $2 scripts"
  [[ ! -s $work/console ]] || fail "$1: the console says: $(head -n 3 "$work/console" | cut -c 1-300)"
}
