// Colours each source when it first comes into view. Prism only cuts the text into tokens, so no text becomes markup.
/* global Prism */

// Yields [text, classes] for the leaves of Prism's tree of tokens.
function* leavesOf(tokens, classes) {
  for (const token of [tokens].flat()) {
    if (typeof token === 'string') {
      yield [token, classes];
    } else {
      yield* leavesOf(token.content, [token.type, token.alias || []].flat().map((name) => 't-' + name).join(' '));
    }
  }
}

function colour(listing) {
  const lines = [...listing.querySelectorAll(':scope > span')];
  const source = lines.map((line) => line.textContent).join('');
  const largest = 200000;  // characters; Prism's patterns may take very long on a huge file
  if (source.length > largest) return;
  const pieces = lines.map(() => document.createDocumentFragment());
  let number = 0;
  for (const [text, classes] of leavesOf(Prism.tokenize(source, Prism.languages.cpp), '')) {
    for (const piece of text.match(/[^\n]*\n|[^\n]+/g) || []) {
      const span = Object.assign(document.createElement('span'), {className: classes, textContent: piece});
      pieces[number].append(classes ? span : piece);
      if (piece.endsWith('\n')) ++number;
    }
  }
  lines.forEach((line, i) => line.replaceChildren(pieces[i]));
}

if (Prism.tokenize) {  // a build without Prism has no colours
  const observer = new IntersectionObserver((entries) => {
    for (const {isIntersecting, target} of entries) {
      if (!isIntersecting) continue;
      observer.unobserve(target);
      colour(target);
    }
  }, {rootMargin: '1000px'});
  for (const listing of document.querySelectorAll('.cxx')) observer.observe(listing);
}
