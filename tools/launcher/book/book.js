// Part of Raftlab, under the MIT License (see LICENSE).
//
// The book's buttons, and the reader's place in it. It runs before the page is drawn, so that the theme does not flash.

const root = document.documentElement;
const THEME = "raftlab-theme";

function withStorage(use) {
  try {
    return use(localStorage);
  } catch {
    return null;  // a browser may deny storage to a page from a disk
  }
}

function switchTheme() {
  root.dataset.theme = root.dataset.theme === "dark" ? "light" : "dark";
  withStorage((storage) => storage.setItem(THEME, root.dataset.theme));
}

// Opens the folds around the target of a link, and a fold that is the whole of its section. Hints stay folded.
function reveal(anchor) {
  const target = document.getElementById(anchor);
  for (let fold = target?.closest("details"); fold; fold = fold.parentElement.closest("details")) fold.open = true;
  if (target?.nextElementSibling?.matches("details:not(.hints)")) target.nextElementSibling.open = true;
  target?.scrollIntoView();
}

function markSectionInView() {
  const links = [...document.querySelectorAll(".sections a")];
  const hasBegun = (link) => {
    const heading = document.getElementById(link.getAttribute("href").slice(1));
    return heading && !heading.closest("details:not([open])") && heading.getBoundingClientRect().top < innerHeight / 4;
  };
  const last = links.filter(hasBegun).pop();
  for (const link of links) link.classList.toggle("in-view", link === last);
}

const anchorOfAddress = () => decodeURIComponent(location.hash.slice(1));
const prefersDark = matchMedia("(prefers-color-scheme: dark)").matches;
root.dataset.theme = withStorage((storage) => storage.getItem(THEME)) ?? (prefersDark ? "dark" : "light");

addEventListener("click", ({ target }) => {
  if (target.closest(".theme")) switchTheme();
  else if (target.closest(".menu")) root.classList.toggle("has-menu");
  else if (target.closest("a, main")) root.classList.remove("has-menu");
});
addEventListener("hashchange", () => reveal(anchorOfAddress()));
addEventListener("scroll", markSectionInView);
// The figures have their heights only now. After a reload or a step back, the browser restores the position itself.
addEventListener("load", () => {
  const place = document.querySelector(".sidebar .current") ?? document.querySelector(".sidebar [aria-current]");
  if (place) document.querySelector(".sidebar").scrollTop = place.offsetTop - innerHeight / 2;
  if (performance.getEntriesByType("navigation")[0]?.type === "navigate") {
    reveal(anchorOfAddress() || root.dataset.start);
  }
  markSectionInView();
});
