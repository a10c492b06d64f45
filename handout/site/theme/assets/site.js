// Part of Raftlab, under the MIT License (see LICENSE).
//
// Runs before the script of the theme.

/* global searchWorker */

// The search would take the colons of sim::SleepFor for its own syntax.
window.__search = { transform: (query) => query.replace(/[:^~+*"()<>]/g, " ").trim() };

// A page from a disk may not fetch the search index, or start a worker from a file. Both come as scripts instead.
if (location.protocol === "file:") {
  const script = document.createElement("script");
  script.src = new URL("../search/search_index.js", document.currentScript.src);
  // Material 8 takes the index from here. Later versions load that script themselves.
  window.__search.index = new Promise((resolve) => { script.onload = () => resolve(window.__index); });
  document.head.append(script);
  window.Worker = class extends Worker {
    constructor() { super(URL.createObjectURL(new Blob([searchWorker], { type: "text/javascript" }))); }
  };
}

// A live picture opens as dark or as light as its page.
addEventListener("click", (event) => {
  const link = event.target.closest("a[href*='runs/']");
  if (!link || !link.pathname.endsWith(".html") || link.origin !== location.origin) return;
  const state = new URLSearchParams(link.hash.slice(1));
  state.set("theme", document.body.dataset.mdColorScheme === "slate" ? "dark" : "light");
  link.hash = state;
});

// Only the browser knows the site's address. A folder that begins with it fetches the course's corrections itself.
addEventListener("DOMContentLoaded", () => {
  const file = document.querySelector("a[href$='downloads/course.json']");
  if (!file || !(file.protocol === "https:" || file.hostname === "127.0.0.1")) return;
  const folder = new URL(".", file.href).href.replace(/['$!`]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`);
  for (const code of document.querySelectorAll("pre > code")) {
    if (!code.textContent.includes("--course course.json")) continue;
    code.textContent = code.textContent
      .replace("--course course.json", `--course '${folder}course.json'`)
      // The name may call uname. With a pipe, tar would add its own errors to that of curl.
      .replace(/^tar -C ~ -xzf (.*) &&/, `curl -fLo ~/raftlab.tar.gz "${folder}$1" && tar -C ~ -xzf ~/raftlab.tar.gz &&`);
  }
  for (const note of document.querySelectorAll(".without-address")) note.remove();
});
