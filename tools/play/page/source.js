// A click on a file name with a line number shows the student's code around that line.

/* global $, escapeHtml, request, notify */
/* exported linkSources, bindSources */

const SOURCE_PLACE = /([\w./+-]+\.(?:cc|cpp|cxx|h|hh|hpp|inc):\d+)/;

// Places stand in many kinds of sentences, so they are found in the finished text.
function linkSources(element) {
  const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT), texts = [];
  while (walker.nextNode()) texts.push(walker.currentNode);
  for (const text of texts.filter((it) => SOURCE_PLACE.test(it.data) && !it.parentElement.closest("[data-source]"))) {
    text.replaceWith(...text.data.split(SOURCE_PLACE).map((part, k) => {
      if (k % 2 === 0) return part;
      const link = Object.assign(document.createElement("span"), { textContent: part });
      link.dataset.source = part;
      return link;
    }));
  }
}

async function showSource(place) {
  const [, file, number] = /^(.*):(\d+)$/.exec(place);
  const { first, lines } = await request("source", { file, line: Number(number) });
  $("listing").querySelector("h2").textContent = place;
  $("listing").querySelector("pre").innerHTML = lines.map((text, k) =>
    `<span class="${first + k === Number(number) ? "at" : ""}"><i>${first + k}</i>${escapeHtml(text)}</span>`).join("");
  if (!$("listing").open) $("listing").showModal();
}

function bindSources() {
  // A place may lie inside a button, which must not get this click.
  $("detail").addEventListener("click", (event) => {
    const link = event.target.closest("[data-source]");
    if (!link || !link.dataset.source) return;
    event.stopPropagation();
    showSource(link.dataset.source).catch((error) => notify(error.message, "bad"));
  }, { capture: true });
}
